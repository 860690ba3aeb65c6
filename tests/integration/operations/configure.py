"""concordat-configure on a folder without a server; systemd_instances.py and
tests/platforms/go_live.py have servers."""
import base64
import json
import shutil
import subprocess
from pathlib import Path

import harness
from consortium import HOST, ORIGIN, PARTY, Consortium, Institution, Node, eventually, new_addresses
from harness import check, equal

PROGRAM = Path(harness.ROOT, "deploy/concordat-configure")
SETTINGS = """server: none
backups: none
url: https://ledger.ville.example
node:
  metrics: ~
gateway:
  listen: {listen}
  metrics: ~
  invitations: [solar.roq]
  directory: lists
  pages: none
  desk: {desk}
  institution_name: "Hôtel de ville: n° 1"
  institution_phone: 0536490000
"""
WRONG = [  # what is appended, and what the message says
    ("sever: x\n", "did you mean `server`?"),
    ("url: https://other.example\n", "also given in line 3"),
    ("  institution_color: #7a1f3d\n", "in quotes if it starts with #"),
    ("\tsign_out_s: 60\n", "indent with spaces"),
    ("  require_passkeys: true\n", "did you mean `require_passkey`?"),
    ("  sign_out_s: 30 min\n", "must be a number"),
    ("  origins: *\n", "in quotes"),
    ("other_gateways: {energy: https://e.example}\n", "these are energie, social, ville"),
    ("staff: {Anna B: {account: a}}\n", "lower-case"),
    ("staff: {anna: {account: a}, ben: {account: a}}\n", "anna has the same"),
    ("tokens: {billing: {party: x}}\n", "did you mean `parties`?"),
    ("proxy: {certificate: tls.crt, private_key: tls.key}\n", "tls.crt is missing"),
    ("mail: [smtp.example]\n", "`key: value`")]


class Operator:
    def __init__(self, bench, ledger, folder=None):
        self.bench, self.ledger = bench, ledger
        self.ville = ledger.institutions[0]
        self.folder = folder or self.ville.folder
        self.settings = self.folder / "settings.yaml"
        self.right = SETTINGS.format(listen=new_addresses()[0], desk=bench.cli)
        self.path = ":".join(str(Path(bench.build, name).resolve())
                             for name in ("cli", "server", "gateway")) + ":/usr/bin"

    def run(self, *options, text=None, code=0):
        if text is not None:
            self.settings.write_bytes(text if isinstance(text, bytes) else text.encode())
        done = subprocess.run([PROGRAM, self.folder, *options], env={"PATH": self.path},
                              capture_output=True, text=True, check=False)
        assert done.returncode == code, f"{text}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout + done.stderr

    def files(self):
        return {path: path.read_bytes() for path in self.folder.rglob("*") if path.is_file()
                and "data" not in path.parts and path.name != "settings.yaml"
                and path.suffix not in (".nodes", ".authorities", ".log")}

    def read(self, name):
        return (self.folder / name).read_text(encoding="utf-8")

    def problems(self):
        report = subprocess.check_output([
            Path(self.bench.build, "gateway/concordat-gateway"), "--diagnose",
            "--config", self.folder / "gateway/gateway.yaml"])
        return [one["text"] for one in json.loads(report)["findings"] if one["level"] == "problem"]


def first_runs(op):
    op.ville.node.configure(workers=3)
    op.run()
    check("  workers: 3\n" in op.read("settings.yaml"),
          "the first settings keep the operator's own")
    op.run(text=op.right)
    equal(op.problems(), [], "the gateway's files are complete, and its registrar is registered")
    gateway = op.read("gateway/gateway.yaml")
    check("phone: 0536490000" in gateway and "job_failover" not in gateway,
          "gateway.yaml has the settings, and trusts no other institution's node")
    op.run(text=op.right + "  invitations_only: true\n  signed_changes: false\nprotections: off\n")
    equal(op.read("gateway/gateway.yaml"), gateway, "the keys of release 0.6 are ignored")
    before = op.files()
    windows = op.right.replace("\n", "\r\n")
    for text in (op.right, windows, windows.encode("utf-8-sig"), windows.encode("utf-16"),
                 "---\n" + op.right.replace("\n", "  # note\n")):
        equal(op.run(text=text), "", "the same settings, saved in another way, change nothing")
    said = op.run("--dry-run", text=op.right + "  sign_out_s: 600\ntokens: {app: {}}\n")
    check("+ sign_out_s: 600" in said and "certificate of app" in said, "a dry run previews")
    equal(op.files(), before, "and changes nothing")


def wrong_settings(op):
    before, line = op.files(), op.right.count("\n") + 1
    for wrong, words in WRONG:
        said = op.run(text=op.right + wrong, code=2)
        check(f"settings.yaml:{line}: " in said and words in said, said.strip())
        equal(op.files(), before, "nothing has changed")
    for key, words in ("job_failovr", "did you mean `job_failover`?"), ("zzz", "unknown key"):
        said = op.run("--dry-run", text=f"{op.right}  {key}: true\n", code=2)
        check(f"settings.yaml:{line}: " in said and words in said, f"a dry run: {said.strip()}")
    check("as UTF-8" in op.run(text=op.right.encode("cp1252"), code=2), "Windows-1252 is refused")
    with open(op.folder / "gateway/gateway.yaml", "a", encoding="utf-8") as file:
        file.write("stall_s: 7\n")
    check("- stall_s: 7" in op.run(text=op.right, code=1), "an edit by hand is not overwritten")
    op.run("--force")
    equal(op.files(), before, "unless the operator says so")


def readers(op):
    def parties(name):
        return subprocess.check_output(["openssl", "x509", "-noout", "-text", "-in",
                                        op.folder / f"gateway/{name}/client.crt"], text=True)
    staff = "staff:\n  anna: {account: '007', parties: [%s]}\n  ben: {account: b}\n"
    op.run(text=op.right + staff % PARTY + "tokens: {app: {}}\n")
    token = op.read("gateway/staff/anna/token").strip()
    check(f"007 anna:{token}\n" in op.read("proxy/staff.map") and PARTY in parties("staff/anna"),
          "a staff member gets a certificate, a token and a line in the proxy's map")
    equal(op.problems(), [], "all tokens work")
    op.run(text=op.right + (staff % "").partition("  ben")[0])
    check(PARTY not in parties("staff/anna") and token in op.read("proxy/staff.map"),
          "she loses a party, and keeps her token")
    check(not (op.folder / "gateway/staff/ben").exists() and "ben" not in op.read("proxy/staff.map")
          and not (op.folder / "gateway/tokens/app").exists(), "removed readers leave nothing")
    op.run(text=op.right + "  check_documents: [permits]\n")
    equal(op.problems(), [], "public checks get their party and keys")


def follow_the_ledger(op):
    ledger, ville = op.ledger, op.ville
    ledger.run("certificate", "renew", ville.folder, "--days", 100)
    check("renew and install all certificates" in op.run(),
          "certificates are renewed before they expire")
    equal(op.run(), "", "once")
    new_ca = ville.folder / "ca-2"
    ledger.run("ca", "keygen", "--institution-dir", ville.ca, "--dir", new_ca)
    ledger.run("ca", "add", new_ca / "ca.crt", "--as", "ville", profile=ville.profile)
    ledger.run("certificate", "renew", ville.folder, "--institution-dir", new_ca)
    ledger.run("--config", ville.node.config, "--reload", program=ledger.daemon)
    ledger.run("ca", "revoke", ville.ca / "ca.crt", "--as", "ville", profile=ville.profile)
    op.run(text=op.right + "tokens: {later: {}}\n")
    equal(op.read("gateway/ville.crt"), op.read("ca-2/ca.crt"), "the gateway trusts the new CA")
    eventually(lambda: equal(op.problems(), [], "old and new credentials work after a rotation"))
    key = op.read("gateway/registrar/officer.key.pub").strip()
    op.run(text=op.right.replace("  invitations: [solar.roq]\n", ""))
    keys = ledger.run("key", "list", "ledger.ville.desk", profile=ville.profile)
    check(key not in keys and "registrar" not in op.read("gateway/gateway.yaml")
          and not (op.folder / "gateway/registrar").exists(),
          "the registrar is revoked and deleted")


def join_later(op):
    """docs/how-to/govern/add-remove-institutions.md"""
    ledger, members = op.ledger, list(op.ledger.institutions)
    folder, received = ledger.folder / "sigra", ledger.folder / "received"
    node = Node("sigra", folder / "node", *new_addresses())
    ledger.run("founding", "keygen", "sigra", "--origin", ORIGIN, "--host", HOST, "--dir", folder,
               "--client-port", node.client.split(":")[1], "--peer-port", node.peer.split(":")[1],
               "--officer", "sam", "--party", "sigra.office", "--no-passphrase")
    new = Operator(op.bench, ledger, folder)
    check("--join" in new.run(code=2), "a folder without a profile points to --join")
    received.mkdir()
    for name in "node/genesis.bin", "node/genesis.sig", "profile.json":
        check(f"lacks {Path(name).name}" in new.run("--join", received, code=2),
              f"{name} is asked for")
        shutil.copy(op.folder / name, received)
    check("does not go with" in new.run("--join", received, code=2), "and so are the CAs")
    for path in op.folder.glob("authorities/*.crt"):
        shutil.copy(path, received)
    told = new.run("--join", received)
    key = base64.b64decode(new.read("institution/governance.key.pub").partition(":")[2]).hex()
    check(json.loads(op.read("profile.json"))["ledger_id"] in told and key in told,
          "she is told what to confirm")
    check("ville: https://ledger.ville.example" in new.read("settings.yaml"), "and the gateways")
    new.settings.write_text("server: none\nbackups: none\nnode: {metrics: ~}\n")
    ledger.decide(members[:2], "institution", "add", "sigra", "--ca", folder / "institution/ca.crt",
                  "--governance-key", folder / "institution/governance.key.pub")
    ledger.institutions.append(Institution("sigra", folder, folder / "institution", node))
    check("as a standby" in new.run("--dry-run"), "a dry run previews")

    def vote_on(step):
        said = new.run("--wait=3", code=3)
        check(step in said and step not in new.run("--wait=0", code=3), f"once: propose {step}")
        for member in members[:2]:
            eventually(lambda one=member: ledger.run(
                "proposal", "vote", said.split("proposal vote ")[1].split()[0], "yes",
                profile=one.profile))

    vote_on("as a standby")
    check("this node to join" in new.run("--wait=0", code=3), "the node's files are written")
    written = node.config.read_text()
    ledger.start(node)
    node.config.write_text(written)
    ledger.wait_healthy()
    vote_on("as a voter")
    new.run()
    equal(ledger.wait_healthy()["voters"], 4, "the newcomer's node is a voter")
    ledger.run("key", "new", "ida", "--out", "ida.key")
    ledger.run("party", "add", "ida", "--key", "ida.key.pub", "--as", "sigra.sam",
               profile=folder / "officer.json")
    ledger.run("key", "list", "sigra.office", profile=folder / "profile.json")
    for name in "settings.yaml", "configured.json":
        (folder / name).unlink()
    check("Review" in new.run(), "a folder whose node is not in the genesis gets first settings")
    check("only a test ledger" in op.run("--remove", code=2), "a real ledger is never removed")


def main(bench, _args):
    """An institution's folder follows its settings and the ledger."""
    ledger = Consortium(bench.build, Path(bench.folder, "ledger"))
    ledger.found(["ville", "energie", "social"])
    try:
        for institution in ledger.institutions:
            ledger.start(institution.node)
        ledger.wait_healthy()
        ville = ledger.institutions[0]
        ledger.run("backup", "new", "backups", "--config", ville.node.config, profile=ville.profile)
        check("no records yet" in ledger.run("backup", "verify", "backups"),
              "the first backup of a new ledger is verified")
        op = Operator(bench, ledger)
        for part in (first_runs, wrong_settings, readers, follow_the_ledger, join_later):
            part(op)
    finally:
        for process in ledger.processes:
            process.kill()
            process.wait()


if __name__ == "__main__":
    harness.main(main)
