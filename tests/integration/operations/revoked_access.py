"""Who has left gets in no more: certificates that ended or were revoked, keys of officers and
institutions. On open connections, too, and on every node."""
import datetime
import json
import os
import time

import grpc
import harness
import lab_client
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from harness import check, note

SECONDS = 8


def certify(bench, name, seconds, key=None):
    """A client of energie, certified for so long: credentials, and the certificate's file."""
    def read(*path):
        with open(bench.lab.path(*path), "rb") as f:
            return f.read()
    ca = x509.load_pem_x509_certificate(read("energie", "keys", "ca.crt"))
    ca_key = serialization.load_pem_private_key(read("energie", "keys", "ca.key"), None)
    key, now = key or ec.generate_private_key(ec.SECP256R1()), datetime.datetime.utcnow()
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    identity = f"concordat://{profile['origin']}/energie/client/{name}"
    subject = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)])
    made = (x509.CertificateBuilder().subject_name(subject).issuer_name(ca.subject)
            .public_key(key.public_key()).serial_number(x509.random_serial_number())
            .not_valid_before(now - datetime.timedelta(hours=1))
            .not_valid_after(now + datetime.timedelta(seconds=seconds))
            .add_extension(x509.BasicConstraints(False, None), True)
            .add_extension(x509.SubjectAlternativeName(
                [x509.UniformResourceIdentifier(identity)]), False)
            .sign(ca_key, hashes.SHA256())).public_bytes(serialization.Encoding.PEM)
    path = os.path.join(bench.folder, name + ".crt")
    with open(path, "wb") as f:
        f.write(made)
    return grpc.ssl_channel_credentials(
        b"".join(read(c) for c in profile["ca"]),
        key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8,
                          serialization.NoEncryption()), made), path


def lines(access, credentials):
    """A connection to each node with this certificate; it answers."""
    access.credentials = credentials
    opened = [lab_client.Line(access, node) for node in access.nodes]
    for line in opened:
        line.status(20)
    return opened


def check_cut(opened, seconds, what):
    """No node answers any more; a new connection does not help."""
    deadline = time.time() + seconds
    left = list(opened)
    while left and time.time() < deadline:
        try:
            left[0].status(5)
            time.sleep(0.2)
        except lab_client.Refused:
            left.pop(0)
    check(not left, f"{what}: no node answers, on no open connection")


def keys_change(bench):
    """An officer goes, and a governance key is exchanged for its next one."""
    new = {}
    for name in ("officer2", "governance2"):
        new[name] = os.path.join(bench.folder, name + ".key")
        bench.run("key", "new", name, "--out", new[name])
    old = {"officer": bench.lab.path("ville", "keys", "officer-officer.key.pub"),
           "governance": bench.lab.path("ville", "keys", "governance.key.pub")}
    last = bench.run("key", "revoke", "ledger.ville", "--key", old["governance"], "--as", "ville",
                     code=1)
    check("add the next one first" in last.stderr, "the last governance key stays")
    bench.run("key", "add", "ledger.ville.officer", "--key", new["officer2"] + ".pub",
              "--as", "ville")
    bench.run("key", "revoke", "ledger.ville.officer", "--key", old["officer"], "--as", "ville")
    done = bench.run("party", "add", "late", "--key", new["governance2"] + ".pub",
                     "--as", "ville.officer", code=1)
    check("KEY_REVOKED" in done.stderr, "an officer's key that was ended registers nobody")
    bench.run("key", "add", "ledger.ville", "--key", new["governance2"] + ".pub", "--as", "ville")
    note("an institution has its next governance key")


def main(bench, args):
    """A ledger at level 2 ends certificates and keys."""
    del args
    bench.up(3)
    access = lab_client.Access(bench.lab.folder, bench.folder)
    soon, _ = certify(bench, "short", SECONDS)
    opened = lines(access, soon)
    check_cut(opened, SECONDS + 30, "a certificate has ended")
    key = ec.generate_private_key(ec.SECP256R1())
    stolen, earlier = certify(bench, "laptop", 86400, key)
    renewed, path = certify(bench, "renewed", 2 * 86400, key)
    opened = lines(access, stolen) + lines(access, renewed)
    size = bench.size()
    for file, signer, words in ((path, "ville", "only energie can revoke"),
                                (bench.lab.path("ville", "node", "node.crt"), "ville", "a node's"),
                                (bench.lab.path("ville", "keys", "ca.crt"), "ville", "ca revoke")):
        said = bench.run("certificate", "revoke", file, "--as", f"{signer}.officer", code=(1, 2))
        check(words in said.stderr and bench.size() == size, f"nothing is recorded: {words}")
    said = bench.run("certificate", "revoke", path, "--as", "energie.officer").stderr
    check(f"{earlier} (client laptop) has the same key" in said, "the other certificate is named")
    check_cut(opened, 30, "a renewed certificate was revoked, and its predecessor with it")
    check_cut([lab_client.Line(access, node) for node in access.nodes], 30, "nor on a new one")
    keys_change(bench)
    bench.run("ledger", "audit", bench.nodes[0], profile=bench.officer())
    note("the audit finds nothing wrong")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
