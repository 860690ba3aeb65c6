#!/usr/bin/env python3
"""founding_test.py CONCORDAT: keys, certificates, passphrases and founding documents as those who
found a ledger meet them, without any node."""
import json
import os
import pty
import re
import select
import stat
import subprocess
import sys
import tempfile
import time

ORIGIN = "concordat.example/test"
CONTRACT = """rules 1
contract till.test version 1 effective 2026-07-01
"A till"
measure EUR to 0.01
party office = "office"
account w: EUR
on e(x: EUR) signed by office dated day(now, "UTC") {
  clause 1 "Issued"
  issue x into w
}
"""
WRONG = CONTRACT + """test "pays" { when e(x: 2 EUR) by "office"
  then balance(w) == 3 EUR }
"""
NAMES = ["ville", "energie", "social"]


def run(*args, code=0, cwd=None, **options):
    """The command without a terminal; standard output and error together."""
    done = subprocess.run([CONCORDAT, *args], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, cwd=cwd, start_new_session=True,
                          **options)
    if done.returncode != code:
        sys.exit(f"{' '.join(args)}: exit {done.returncode}, not {code}\n{done.stdout}")
    return done.stdout


def typed(*args, answers, cwd=None):
    """The command on a terminal of its own, where a person answers each question."""
    pid, terminal = pty.fork()
    if pid == 0:
        os.chdir(cwd or ".")
        os.execv(CONCORDAT, [CONCORDAT, *args])
    seen, asked = "", 0
    deadline = time.time() + 60
    while time.time() < deadline:
        if select.select([terminal], [], [], 1)[0]:
            try:
                seen += os.read(terminal, 4096).decode()
            except OSError:
                break
        if asked < len(answers) and re.search(answers[asked][0], seen):
            os.write(terminal, (answers[asked][1] + "\n").encode())
            asked, seen = asked + 1, ""
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    os.close(terminal)
    return code, seen


def check(fact, what):
    if not fact:
        sys.exit(f"not so: {what}")


def names_of(certificate):
    out = subprocess.run(["openssl", "x509", "-in", certificate, "-noout", "-ext",
                          "subjectAltName"], capture_output=True, text=True, check=True).stdout
    return sorted(re.findall(r"(?:DNS|IP Address|URI):([^,\s]+)", out))


def certificates(folder):
    keys, node = f"{folder}/keys", f"{folder}/node"
    run("institution", "keygen", "ville", "--origin", ORIGIN, "--dir", keys)
    run("node", "keygen", "ville", "--institution-dir", keys, "--dir", node, "--host", "a.example",
        "--host", "10.0.0.1", "--host", "::1")
    before = names_of(f"{node}/node.crt")
    check(len(before) == 4, f"a certificate names all hosts: {before}")
    renew = ["node", "keygen", "ville", "--institution-dir", keys, "--dir", node, "--renew"]
    run(*renew)
    check(names_of(f"{node}/node.crt") == before, "renewed without --host it names the same")
    run(*renew, "--host", "b.example")
    check("b.example" in names_of(f"{node}/node.crt"), "and with --host others")
    check("a.example" not in names_of(f"{node}/node.crt"), "instead of the former ones")


def requests(folder):
    keys, node = f"{folder}/keys", f"{folder}/apart"
    run("node", "keygen", "apart", "--request", "--institution", "ville", "--origin", ORIGIN,
        "--dir", node, "--host", "apart.example")
    check(not os.path.exists(f"{node}/node.crt"), "a request brings no certificate")
    out = run("certificate", "sign", f"{node}/node.csr", "--institution-dir", keys)
    check("apart.example" in out and f"concordat://{ORIGIN}/ville/node/apart" in out,
          "who signs a request sees for whom")
    check("apart.example" in names_of(f"{node}/node.crt"), "the certificate names the host")
    subprocess.run(["openssl", "verify", "-CAfile", f"{keys}/ca.crt", f"{node}/node.crt"],
                   check=True, capture_output=True)
    run("node", "keygen", "apart", "--institution-dir", keys, "--dir", node, "--renew")
    foreign = f"{folder}/foreign.csr"
    subprocess.run(["openssl", "req", "-new", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=other", "-addext",
                    "subjectAltName=DNS:other.example", "-keyout", f"{folder}/foreign.key", "-out",
                    foreign], check=True, capture_output=True)
    sign = ["certificate", "sign", foreign, "--institution-dir", keys]
    check("--node NAME" in run(*sign, code=2), "another tool's request needs a name")
    run(*sign, "--node", "other")
    check("other.example" in names_of(f"{folder}/foreign.crt"), "and keeps its hosts")
    run("certificate", "new", "chief", "--officer", "--request", "--institution", "ville",
        "--origin", ORIGIN, "--dir", node)
    ask = ["certificate", "sign", f"{node}/officer.csr", "--institution-dir", keys]
    check("--officer" in run(*ask, code=1), "an officer's certificate is not signed unawares")
    run(*ask, "--officer")
    run("certificate", "new", "x", "--request", "--institution", "energie", "--origin", ORIGIN,
        "--dir", node)
    check("energie" in run("certificate", "sign", f"{node}/client.csr", "--institution-dir",
                           keys, code=1), "nor one of another institution")


def passphrases(folder):
    key, secret = f"{folder}/anna.key", f"{folder}/secret"
    code, _ = typed("key", "new", "anna", "--out", key, "--passphrase", answers=[
        ("New passphrase", "größer"), ("again", "kleiner"),
        ("differ(.|\n)*New passphrase", "größer"), ("again", "größer")])
    check(code == 0, "a passphrase is asked for twice, until both are the same")
    with open(key, encoding="utf-8") as f:
        check("ENCRYPTED PRIVATE KEY" in f.read(), "the key is encrypted")
    check(stat.S_IMODE(os.stat(key).st_mode) == 0o600, "and private")
    subprocess.run(["openssl", "pkey", "-in", key, "-passin", "pass:größer", "-noout"], check=True)
    with open(secret, "w", encoding="utf-8") as f:
        f.write("another\ngrößer\n")
    os.chmod(secret, 0o600)
    return secret


def description(folder, contract=None):
    """Keys of three institutions, and the description of their ledger."""
    for n in NAMES:
        run("institution", "keygen", n, "--origin", ORIGIN, "--dir", f"{folder}/{n}")
        run("node", "keygen", n, "--institution-dir", f"{folder}/{n}", "--dir", f"{folder}/{n}",
            "--host", "127.0.0.1")
    run("key", "new", "office", "--out", f"{folder}/office.key")
    spec = {
        "origin": ORIGIN, "zone": "Europe/Paris",
        "institutions": [{"name": n, "ca": [f"{n}/ca.crt"],
                          "governance": [f"{n}/governance.key.pub"]} for n in NAMES],
        "nodes": [{"id": i + 1, "institution": n, "name": n, "peer": f"127.0.0.1:{7102 + 10 * i}",
                   "client": f"127.0.0.1:{7101 + 10 * i}", "certificate": f"{n}/node.crt",
                   "head_key": f"{n}/head.key.pub"} for i, n in enumerate(NAMES)],
        "parties": [{"name": "office", "institution": "ville", "keys": ["office.key.pub"]}],
        "contracts": ["till.rules"],
    }
    with open(f"{folder}/till.rules", "w", encoding="utf-8") as f:
        f.write(contract or CONTRACT)
    with open(f"{folder}/genesis.json", "w", encoding="utf-8") as f:
        json.dump(spec, f)
    return spec


def create(folder, out, code=0):
    return run("genesis", "new", "--from", f"{folder}/genesis.json", "--out", f"{folder}/{out}",
               code=code)


def contracts_are_tried(folder):
    os.makedirs(folder)
    description(folder, CONTRACT.replace("issue x into w", "issue x into nowhere"))
    said = create(folder, "bad.bin", code=2)
    check("till.rules:9:" in said and not os.path.exists(f"{folder}/bad.bin"),
          f"a contract that does not compile is refused, with its place: {said}")
    with open(f"{folder}/till.rules", "w", encoding="utf-8") as f:
        f.write(WRONG)
    check("example" in create(folder, "bad.bin", code=2)
          and not os.path.exists(f"{folder}/bad.bin"), "so is one whose example fails")
    os.makedirs(f"{folder}/twice")
    spec = description(f"{folder}/twice")
    spec["nodes"][1]["peer"] = spec["nodes"][0]["peer"]
    with open(f"{folder}/twice/genesis.json", "w", encoding="utf-8") as f:
        json.dump(spec, f)
    check("is the address of both" in create(f"{folder}/twice", "bad.bin", code=2),
          "and a document in which two nodes have one address")


def shown(folder):
    """Each thing that a signature covers is in the JSON, beside what was there before."""
    os.makedirs(folder)
    description(folder)
    create(folder, "fresh.bin")
    doc = json.loads(run("genesis", "show", f"{folder}/fresh.bin", cwd=folder))
    check(doc["contracts"] == 1 and doc["parties"][0]["keys"] == 1 and
          doc["institutions"][0]["ca_certificates"] == 1, "what scripts read is as it was")
    with open(f"{folder}/office.key.pub", encoding="utf-8") as f:
        check(doc["parties"][0]["public_keys"] == [f.read().strip()], "a party's key")
    der = subprocess.run(["openssl", "x509", "-in", f"{folder}/energie/ca.crt", "-noout",
                          "-fingerprint", "-sha256"], capture_output=True, text=True, check=True)
    want = der.stdout.strip().split("=")[1].replace(":", "").lower()
    check(doc["institutions"][0]["authorities"][0]["sha256"] == want, "an authority")
    check(doc["contract_texts"][0]["name"] == "till.test", "a contract")


def levels(folder):
    """New ledgers have strict reads and level 6, which is no draft: --draft leaves no mark."""
    def made(*options):
        run("genesis", "new", "--from", "genesis.json", "--out", "level.bin", *options, cwd=folder)
        doc = json.loads(run("genesis", "show", "level.bin", cwd=folder))
        return doc["level"], doc["draft"], doc["strict_reads"]

    def sign(name, genesis, code=0):
        with open(f"{folder}/{name}.bin", "wb") as f:
            f.write(genesis)
        return run("genesis", "sign", f"{name}.bin", "--institution", "energie", "--key",
                   "energie/governance.key", "--sig", f"{name}.sig", cwd=folder, code=code)

    check(made("--draft") == made() == (6, False, True), "the current level, with strict reads")
    with open(f"{folder}/level.bin", "rb") as f:
        genesis = f.read()
    head = b"\2\0\0\0\6\0"  # version, level, draft
    sign("level", genesis)
    sign("draft", genesis.replace(head, b"\2\0\0\0\6\1", 1))
    said = run("founding", "show", f"{folder}/draft.bin")
    check("level 6" in said and "DRAFT" in said, "a document that bears the mark keeps it")
    lax = genesis.replace(b"\0\0\0\2\0\0\0\x0d\1strict_reads", b"\0\0\0\1")
    for name, earlier in ("old", genesis.replace(head, b"\2\0\0\0\5\0", 1)), ("lax", lax):
        check("make the genesis again" in sign(name, earlier, code=2),
              f"an earlier release's genesis is not signed: {name}")


def found(folder, secret):
    """The steps of go-live.md that need no node; the test `founding` has all."""
    os.makedirs(folder)
    with open(f"{folder}/till.rules", "w", encoding="utf-8") as f:
        f.write(CONTRACT)

    def keys(name, *more, code=0, **options):
        os.makedirs(f"{folder}/{name}", exist_ok=True)
        return run("founding", "keygen", name, "--origin", ORIGIN, "--host", f"{name}.example",
                   *more, cwd=f"{folder}/{name}", code=code, **options)

    check("--no-passphrase" in keys("ville", code=2), "without a terminal it says what to do")
    keys("ville", "--host", "Not.A.Name", "--no-passphrase", code=2)
    check("two ports" in keys("ville", "--client-port=7102", "--no-passphrase", code=2),
          "one port cannot serve peers and clients")
    check(not os.path.exists(f"{folder}/ville/founding"), "what fails leaves nothing behind")
    ville = keys("ville", "--party", "office", "--passphrase-file", secret)
    keys("energie", "--no-passphrase", "--officer", "bruno")
    keys("social", "--no-passphrase")
    check("new folder" in keys("social", "--no-passphrase", code=2), "each ledger has own keys")
    files = [f"{n}/founding/{n}-founder.json" for n in NAMES]
    join = ["founding", "join", *files, "--zone", "Europe/Paris", "--contract", "till.rules"]
    check("ville" in run(*join, files[0], cwd=folder, code=1), "who is there twice is named")
    keys("twin", "--host", "ville.example", "--no-passphrase")
    check("ville.example:7102 is the address of both" in run(
        *join, "twin/founding/twin-founder.json", cwd=folder, code=2), "nor one address two nodes")
    check("unknown command 'proposal new institution'" in run(
        "proposal", "new", "institution", "remove", "twin", code=2), "the unknown word is named")
    out = run(*join, cwd=folder)
    doc = json.loads(run("genesis", "show", "genesis.bin", cwd=folder))
    check((doc["level"], doc["strict_reads"]) == (6, True), "the current level, with strict reads")
    check(sorted(one["name"] for one in doc["contract_texts"]) ==
          ["registry.directory", "registry.holds", "till.test"], "and with the two registers")
    check('party trustee = "ledger.ville"' in run(
        "founding", "show", "genesis.bin", "--contract=registry.directory", cwd=folder),
        "whose roles belong to the first institution")
    fingerprint = re.search(r"^  ((?:[0-9a-f]{4} ?){8})$", ville, re.M).group(1)
    check(fingerprint in out, "the fingerprint of a file is that of its part of the document")
    with open(f"{folder}/till.rules", "w", encoding="utf-8") as f:
        f.write(CONTRACT.replace('"office"', '"nobody"'))
    check("--party nobody" in run(*join, "--out", "bad.bin", cwd=folder, code=2),
          "a contract whose party is missing is refused")
    with open(f"{folder}/till.rules", "w", encoding="utf-8") as f:
        f.write(WRONG)
    check('"pays"' in run(*join, "--out", "bad.bin", cwd=folder, code=2), "or whose example fails")
    sign = ["founding", "sign", "../genesis.bin"]
    check("--passphrase-file" in run(*sign, "--yes", cwd=f"{folder}/ville", code=2),
          "an encrypted key without a terminal: it says what to do")
    check(typed(*sign, cwd=f"{folder}/ville", answers=[
        ("Type yes", "yes"), ("Passphrase of", "wrong"), ("Passphrase of", "another")])[0] == 0,
          "on a terminal it is asked for")
    os.unlink(f"{folder}/ville/ville.sig")
    for n in NAMES:
        said = run("founding", "sign", "../genesis.bin", "--yes", cwd=f"{folder}/{n}",
                   env=dict(os.environ, CONCORDAT_PASSPHRASE_FILE=secret))
        check(fingerprint in said, "who signs sees the fingerprints")
    finish = ["founding", "finish", "ville.sig", "../energie/energie.sig"]
    check("social" in run(*finish, cwd=f"{folder}/ville", code=1), "who has not signed is named")
    run(*finish, "../social/social.sig", cwd=f"{folder}/ville")
    with open(f"{folder}/ville/founding/profile.json", encoding="utf-8") as f:
        profile = json.load(f)
    check(profile["nodes"][0]["name"] == "ville" and "office" in profile["parties"], "a profile")
    gateway_urls(f"{folder}/ville", [*finish, "../social/social.sig"])
    finished_again(f"{folder}/ville", [*finish, "../social/social.sig"])
    exchanged(folder, files, join)


def finished_again(home, finish):
    """Years later, with the operator's edits and another CA."""
    def read(name):
        with open(f"{home}/founding/{name}", encoding="utf-8") as f:
            return f.read()

    for name in ("node/node.yaml", "gateway/gateway.yaml"):
        with open(f"{home}/founding/{name}", "a", encoding="utf-8") as f:
            f.write("log_level: warn\n")
    node, gateway = read("node/node.yaml"), read("gateway/gateway.yaml")
    run("ca", "keygen", "--institution-dir=founding/institution", "--dir=ca-2", cwd=home)
    run("certificate", "renew", "--institution-dir=ca-2", cwd=home)
    os.mkdir(f"{home}/links")
    os.symlink("../founding/node/node.crt", f"{home}/links/node.crt")
    os.symlink("../founding/node", f"{home}/links/folder")
    said = run("certificate", "renew", "links", "--institution-dir=ca-2", cwd=home, code=2)
    check(said.count("is behind a symbolic link") == 3, "skipped certificates are named")
    check("symbolic link" not in run("certificate", "renew", "links", "founding",
                                     "--institution-dir=ca-2", cwd=home),
          "unless their folder is renewed too")
    finish = [*finish, "--gateway", "https://ville.example"]
    check("copy the current one" in run(*finish, cwd=home, code=2), "a missing CA is named")
    os.rename(f"{home}/ca-2", f"{home}/founding/ca-2")
    run(*finish, cwd=home)
    check(read("ca-2/ca.crt") in read("gateway/ville.crt"), "the gateway gets the current CA")
    check((read("node/node.yaml"), read("gateway/gateway.yaml")) == (node, gateway), "edits stay")
    run(*finish, "--data=/srv/ledger", cwd=home)
    changed = set(read("node/node.yaml").splitlines()) - set(node.splitlines())
    check(changed == {'data: "/srv/ledger"'}, "an option changes only its own line")


def gateway_urls(home, finish):
    """tests/integration/operations/packages.py starts a gateway with the result."""
    check(not os.path.exists(f"{home}/founding/gateway"), "no gateway files without --gateway")
    own = ["--gateway", "https://ville.example/a=b"]
    for value, message in (("social=social.example", "not a gateway URL"),
                           ("social=https://me@social.example", "not a gateway URL"),
                           ("nobody=https://x.example", "'nobody' is not a founder"),
                           ("https://social.example", "'ville' has two URLs")):
        check(message in run(*finish, *own, "--gateway", value, cwd=home, code=2), message)
    said = run(*finish, *own, "--gateway", "social=https://social.example:8443", "--json", cwd=home)
    for path in ("founding", json.loads(said)["gateway"]):
        with open(f"{home}/{path}/profile.json", encoding="utf-8") as f:
            nodes = json.load(f)["nodes"]
        check({n["institution"]: n["gateway"] for n in nodes if "gateway" in n} ==
              {"ville": own[1], "social": "https://social.example:8443"}, f"gateways in {path}")
    with open(f"{home}/founding/gateway/gateway.yaml", encoding="utf-8") as f:
        check("\n# institution_name: " in f.read(), "the institution's details are suggested")


def exchanged(folder, files, join):
    """Who joins the files puts in another key: its owner refuses to sign."""
    run("key", "new", "x", "--out", f"{folder}/x.key")
    with open(f"{folder}/x.key.pub", encoding="utf-8") as f:
        other = f.read().strip()
    with open(f"{folder}/{files[1]}", encoding="utf-8") as f:
        part = json.load(f)
    part["institutions"][0]["governance"] = [other]
    with open(f"{folder}/forged.json", "w", encoding="utf-8") as f:
        json.dump(part, f)
    with open(f"{folder}/till.rules", "w", encoding="utf-8") as f:
        f.write(CONTRACT)
    run(*[a if a != files[1] else "forged.json" for a in join], "--out", "forged.bin", cwd=folder)
    said = run("founding", "sign", "../forged.bin", "--yes", cwd=f"{folder}/energie", code=1)
    check("do not sign" in said, "a key that was exchanged is noticed by its owner")


def two_hosts(folder):
    os.makedirs(folder)

    def keys(name, home, *more, code=0):
        return run("founding", "keygen", name, "--origin", ORIGIN, "--no-passphrase", "--dir", home,
                   *more, cwd=folder, code=code)

    def join(*homes, code=0):
        files = [f"{home}/{home.partition('.')[0]}-founder.json" for home in homes]
        return run("founding", "join", *files, "--zone", "UTC", cwd=folder, code=code)

    def read(path):
        with open(f"{folder}/{path}", encoding="utf-8") as f:
            return f.read()

    for name in ("ville", "social"):
        keys(name, name, "--host", f"{name}.example", "--second-host", f"second.{name}.example")
        keys(name, f"{name}.one", "--host", f"{name}.example")
    keys("social", "social.none", "--no-node")
    keys("energie", "energie", "--no-node")
    keys("ville", "ville.none", "--no-node")
    check("node" in join("ville.none", "social.none", "energie", code=2), "a ledger needs nodes")
    check("takes no host" in keys("x", "x", "--no-node", "--host", "x.example", code=2),
          "a member without a node has no address")
    check("another server" in keys("x", "x", "--host", "x.example", "--second-host", "x.example",
                                   code=2), "two nodes need two servers")
    check("--no-node" in join("ville", "social", code=2), "two founders are told of a third")
    said = join("ville", "social.one", "energie", code=2)
    check("ville would run 2 of the 3" in said and "--second-host" in said, "voters two and one")
    check("social has only one" in said, "who forgot the second host is named")
    check("--second-host" in join("ville.one", "social.one", "energie", code=2), "one and one")
    check("only 1 of 3" in join("ville", "social.none", "energie", code=2), "a single host")
    join("ville", "social", "energie")
    sign = ["founding", "sign", "genesis.bin", "--yes", "--dir"]
    said = run(*sign, "ville", cwd=folder)
    check("hosts       social, ville:" in said and "non-hosting energie:" in said, "who holds data")
    run(*sign, "social", cwd=folder)
    signed = json.loads(run(*sign, "energie", "--json", cwd=folder))
    check((signed["hosts"], signed["non_hosting"]) == (["social", "ville"], ["energie"]), "as JSON")
    check("energie" in json.loads(read(signed["profile"]))["governance"],
          "after two commands, the non-hosting member has a profile for its votes")
    finish = ["founding", "finish", *[f"{name}.sig" for name in NAMES], "--dir"]
    check("runs no node" in run(*finish, "energie", "--gateway", "https://energie.example",
                                cwd=folder, code=2), "it can have no gateway")
    run(*finish, "energie", cwd=folder)
    check(not os.path.exists(f"{folder}/energie/node"), "and gets no node's files")
    run(*finish, "ville", "--listen", "192.0.2.1", "--gateway", "https://ville.example", cwd=folder)
    check("192.0.2.1:7102" in read("ville/node/node.yaml"), "--listen is for the first server")
    second = read("ville/node2/node.yaml")
    check("node: ville2\n" in second and "0.0.0.0:7102" in second, "the second has its own files")
    check(sorted(os.listdir(f"{folder}/ville/node")) == sorted(os.listdir(f"{folder}/ville/node2")),
          "the same as the first")
    nodes = json.loads(read("ville/node2/profile.json"))["nodes"]
    check([(n["name"], "gateway" in n) for n in nodes] ==
          [("ville2", False), ("ville", True), ("social", False), ("social2", False)],
          "its backups ask it first, and the gateway is that of the first node")
    nodes = json.loads(read("ville/gateway/profile.json"))["nodes"]
    check([n["institution"] for n in nodes] == ["ville", "ville", "social", "social"],
          "the gateway can tell that four nodes are two institutions")


def main():
    with tempfile.TemporaryDirectory() as folder:
        certificates(folder)
        requests(folder)
        secret = passphrases(folder)
        contracts_are_tried(f"{folder}/tried")
        shown(f"{folder}/twice")
        levels(f"{folder}/twice")
        found(f"{folder}/found", secret)
        two_hosts(f"{folder}/two")
    print("keys, certificates, passphrases, founding documents: as stated")


CONCORDAT = os.path.abspath(sys.argv[1])
main()
