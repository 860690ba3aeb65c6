"""Signing keys in SoftHSM: founding, voting, key rotation, and each way of getting it wrong."""
import glob
import json
import os
import pty
import shutil
import subprocess

import harness
from consortium import PARTY, Consortium
from harness import Skip, check, equal, note

MODULE = "/usr/lib/softhsm/libsofthsm2.so"
PIN = "grün 4711"
PROPOSE = ["proposal", "new", "action", "setting_change", "--arg", "name=strict_reads", "--arg"]


class Token:
    def __init__(self, folder):
        self.folder = folder
        (folder / "tokens").mkdir()
        conf = self.write("softhsm2.conf", f"directories.tokendir = {folder}/tokens\n")
        os.environ.update(SOFTHSM2_CONF=conf, HOME=str(folder))
        for label in ("city hall", "other"):
            subprocess.run(["softhsm2-util", "--init-token", "--free", "--label", label, "--pin",
                            PIN, "--so-pin", "officer"], check=True, capture_output=True)
        self.write("pin", f"\ufeff{PIN}\r\n")  # as Notepad saves it

    def write(self, name, text):
        path = self.folder / name
        path.write_text(text, encoding="utf-8")
        path.chmod(0o600)
        return str(path)

    def uri(self, key=None, pin="pin"):
        return ("pkcs11:token=city%20hall" + (f";object={key}" if key else "") +
                (f"?pin-source=file:{self.folder}/{pin}" if pin else ""))

    def tool(self, *words):
        return subprocess.run(["pkcs11-tool", "--module", MODULE, "--token-label", "city hall",
                               "--login", "--pin", PIN, *words], check=True, capture_output=True,
                              text=True).stdout

    def generate(self, label, kind="EC:edwards25519", *options):
        self.tool("--keypairgen", "--key-type", kind, "--label", label, "--usage-sign", *options)


def refused(c, text, *words, env=None):
    done = subprocess.run([c.cli, *map(str, words)], cwd=c.folder, capture_output=True, text=True,
                          stdin=subprocess.DEVNULL, start_new_session=True,
                          env={**os.environ, **(env or {})})
    assert done.returncode in (1, 2) and text in done.stderr and "4711" not in done.stderr, done
    note(done.stderr.strip())


def typed(c, pin, *words):
    """Exit code and screen of a command on a terminal, where each prompt is answered."""
    pid, terminal = pty.fork()
    if pid == 0:
        os.execv(c.cli, [c.cli, *map(str, words)])
    screen = b""
    try:
        while part := os.read(terminal, 4096):
            screen += part
            if screen.endswith(b"PIN of token 'city hall': "):
                os.write(terminal, pin.encode() + b"\n")
    except OSError:  # the command has closed the terminal
        pass
    os.close(terminal)
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), screen.decode()


def found(c, token):
    token.generate("council")
    options = ["--pkcs11", token.uri(), "--pkcs11", "governance=" + token.uri("council")]
    c.found(["hall", "grid", "care"],
            keys_options=lambda name: options if name == "hall" else [])
    for institution in c.institutions:
        c.start(institution.node)
    c.wait_healthy()
    files = ["institution/governance", "institution/officer-clerk", f"parties/{PARTY}"]
    assert all((c.folder / f"hall/{f}.key").read_text().startswith("pkcs11:") for f in files)
    equal(token.tool("--list-objects", "--type", "privkey").count("never extractable"), 3,
          "founded with one existing and two generated keys, none of them extractable")


def vote(c, token):
    hall, grid, _ = (i.profile for i in c.institutions)
    c.run(*PROPOSE, "value=false", profile=grid)
    c.run("proposal", "vote", 1, "yes", "--key", "hall=" + token.uri("council"), profile=hall)
    equal(c.json("proposal", "show", 1, profile=hall)["state"], "executed", "its vote counts")


def rotate(c, token):
    hall = c.institutions[0].profile
    c.run("key", "new", "next", "--pkcs11", token.uri())
    c.run("key", "add", "ledger.hall", "--key", token.uri("next", None), "--as", "hall",
          profile=hall)
    hall.write_text(json.dumps({**json.loads(hall.read_text()),
                                "governance": {"hall": token.uri("next")}}))
    c.run("key", "revoke", "ledger.hall", "--key", token.uri("council"), "--as", "hall",
          profile=hall)
    propose = [*PROPOSE, "value=true", "--profile", hall]
    refused(c, "revoked", *propose, "--key", "hall=" + token.uri("council"))
    c.run(*propose)
    note("the rotated key, a URI in the profile, signs")


def person(c, token):
    hall = c.institutions[0].profile
    token.generate("card", "EC:edwards25519", "--always-auth")
    c.run("party", "write-profile", "lea", "--dir", "lea", profile=hall)
    c.run("key", "new", "lea", "--out", "lea/lea.key", "--pkcs11", token.uri("card"))
    c.run("party", "add", "lea", "--key", "lea/lea.key.pub", "--as", "hall.clerk", profile=hall)
    check("transfer" in c.run("contract", "list", profile="lea/profile.json"),
          "a person signs in with a key that demands the PIN for each signature")

    token.write("lea/lea.key", token.uri("card", None) + "\n")
    code, screen = typed(c, PIN, "access-log", "show", "--profile", c.folder / "lea/profile.json")
    equal((code, screen.count("PIN of")), (0, 1), "she types the PIN once for several signatures")

    quirks = os.path.join(os.path.dirname(os.path.abspath(c.cli)),
                          "../tests/faulty/pkcs11_quirks.so")
    token.write("lea/lea.key", f"{token.uri('card')}&module-path={quirks}\n")
    check("transfer" in c.run("contract", "list", profile="lea/profile.json"),
          "a token with a BIT STRING point, and whose user is logged in already, signs")

    token.write("wrong", "0000\n")
    spy = glob.glob("/usr/lib/*/pkcs11-spy.so")[0]
    token.write("lea/lea.key", f"{token.uri('card', 'wrong')}&module-path={spy}\n")
    refused(c, "wrong PIN", "status", "--profile", "lea/profile.json",
            env={"PKCS11SPY": MODULE, "PKCS11SPY_OUTPUT": "spy.log"})
    equal((c.folder / "spy.log").read_text().count(": C_Login"), 1, "a wrong PIN is sent once")


def prompts(c, token):
    request = c.folder / "request"
    c.run(*PROPOSE, "value=true", "--out", request,
          profile=c.institutions[1].profile)
    keys = [f"--key={token.uri(name, None)}" for name in ("next", "officer-clerk")]
    for pin, expected in (("0000", 1), (PIN, 0)):
        code, screen = typed(c, pin, "request", "sign", request, *keys)
        assert code == expected and screen.count("PIN of") == 1, screen
    note("one prompt serves two keys, and a wrong PIN gets no second one")


def mistakes(c, token):
    token.generate("p256", "EC:prime256v1")
    token.generate("rsa", "rsa:1024")
    token.write("two", f"0000\n{PIN}\n")
    for uri, text in {
        "pkcs11:token=absent;object=next": "token 'absent' is not present",
        "pkcs11:object=next": "tokens match",
        "pkcs11:tokn=other": "invalid PKCS#11 URI",
        "pkcs11:token=other?pin-value=4711": "use pin-source",
        "pkcs11:token=other?module-path=/nonexistent.so": "cannot load",
        token.uri("p256"): "is ECDSA, not Ed25519",
        token.uri("rsa"): "is RSA, not Ed25519",
        token.uri("missing"): "has no private key",
        token.uri(): "several private keys",
        token.uri("next", None): "no terminal",
        token.uri("next", "two"): "one line",
    }.items():
        refused(c, text, "request", "sign", "request", "--key", uri)
    for option in ("governanse=" + token.uri(), token.uri("next")):
        refused(c, "KEY=URI", "founding", "keygen", "new", "--origin", "a.example/b", "--host",
                "localhost", "--no-passphrase", "--pkcs11", option)


def main(bench, args):
    if not shutil.which("softhsm2-util") or not shutil.which("pkcs11-tool"):
        raise Skip("softhsm2 and opensc are not installed; deploy/setup installs them")
    c = Consortium(args.build, os.path.join(bench.folder, "consortium"))
    try:
        token = Token(c.folder)
        found(c, token)
        for step in (vote, rotate, person, prompts, mistakes):
            step(c, token)
    finally:
        c.close()


if __name__ == "__main__":
    harness.main(main)
