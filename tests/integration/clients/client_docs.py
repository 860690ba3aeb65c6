"""Checks the docs of the client libraries against a lab, with packages installed as users do.

The fenced examples of each language are one program, which must print what stands behind each `=>`.
Each row of the table of wrong steps is taken in both languages.
"""
import concurrent.futures
import datetime
import json
import os
import re
import shutil
import subprocess
import sys

import harness
import python_package
import typescript_package
from harness import check, equal

try:
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ed25519
except ImportError as error:
    print(f"SKIP: {error}; deploy/setup installs it")
    sys.exit(77)

CLIENTS = os.path.join(harness.ROOT, "tests", "clients")

# In the order in which their examples build on each other.
PAGES = ("reference/python.md", "reference/typescript.md",
         "how-to/use/submit-exactly-once.md", "reference/clients.md",
         "how-to/use/watch-the-ledger.md", "how-to/use/mirror-into-sql.md",
         "how-to/use/send-many-transfers.md")
PYTHON = "venv/bin/python"
PAY = {"profile": "profile.json", "as": "pmo.roquefort", "timeout": 120,
       "contract": "transfer.roquefort", "event": "pay"}
ARGS = {"debtor": "ann", "creditor": "bob", "amount": "1.00 EUR"}


def read(path):
    with open(path, "rb") as f:
        return f.read()


def write(path, content):
    with open(path, "wb") as f:
        f.write(content)


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=600)
    if done.returncode != 0:
        raise AssertionError(f"{' '.join(command)}: {done.stdout}{done.stderr}")
    return done.stdout


def install(bench):
    """Into the lab's folder, where all that follows happens. Nothing leads to the checkout."""
    wheel = python_package.wheel(bench.build)
    typescript_package.install(bench.build, bench.lab.folder)
    os.chdir(bench.lab.folder)
    os.environ.pop("PYTHONPATH", None)
    # Debian's grpcio and cryptography meet what the wheel requires, so no index is needed.
    run(sys.executable, "-m", "venv", "--system-site-packages", "--without-pip", "venv")
    run(PYTHON, "-m", "pip", "install", "--no-index", wheel)
    places = [run(PYTHON, "-c", "import concordat; print(concordat.__file__)"),
              os.path.realpath("node_modules/concordat")]
    check(all(p.startswith(os.getcwd()) for p in places), "pip and npm have installed the packages")


# ---- examples ----

def example(page, language, path):
    """Writes the program; returns the lines that it must print."""
    text = "\n".join(re.findall(rf"^```{language}\n(.*?)^```", page, re.S | re.M))
    check(text, f"the page has examples in {language}")
    write(path, text.encode())
    return re.findall(r"(?:#|//|/\*) => (.*?)(?: \*/)?$", text, re.M)


def prints(wanted, *command):
    got = run(*command).splitlines()
    check(got == wanted, f"{command[-1]} prints the page's {len(wanted)} lines" +
          ("" if got == wanted else f": {got}, not {wanted}"))


def examples(bench, page):
    os.environ.update(
        PATH=os.path.dirname(bench.cli) + os.pathsep + os.environ["PATH"],
        CONCORDAT_PROFILE=bench.lab.profile, LD_LIBRARY_PATH=os.path.join(bench.build, "clients/c"),
        PKG_CONFIG_PATH=os.path.join(bench.build, "meson-uninstalled"))
    in_c = example(page, "c", "first.c")
    prints(example(page, "sh", "page.sh"), "sh", "-e", "page.sh")
    prints(in_c, "./first")
    prints(example(page, "python", "page.py"), PYTHON, "page.py")
    prints(example(page, "js", "page.mjs"), "node", "page.mjs")
    members = [row["key"][0] for row in bench.lines("row", "list", "solar.community", "member")]
    check({"m1", "m2", "m3"} <= set(members), "the command finds each language's first event")


# ---- wrong steps ----

def profile_with(name, **changes):
    write(name + ".json", json.dumps(json.loads(read("profile.json")) | changes).encode())
    return {"profile": name + ".json"}


def expired_certificate():
    """The lab's own, as its authority would have issued it two days ago for one."""
    own = x509.load_pem_x509_certificate(read("ville/client/client.crt"))
    key = serialization.load_pem_private_key(read("ville/keys/ca.key"), None)
    now, day = datetime.datetime.now(datetime.timezone.utc), datetime.timedelta(days=1)
    made = x509.CertificateBuilder().issuer_name(own.issuer).subject_name(own.subject) \
        .public_key(own.public_key()).serial_number(1) \
        .not_valid_before(now - 2 * day).not_valid_after(now - day)
    for extension in own.extensions:
        made = made.add_extension(extension.value, extension.critical)
    digest = None if isinstance(key, ed25519.Ed25519PrivateKey) else hashes.SHA256()
    write("expired.crt", made.sign(key, digest).public_bytes(serialization.Encoding.PEM))
    return "expired.crt"


def wrong_steps(bench):
    """A row of the table -> [(what differs from a good payment, words of the message)]."""
    run(bench.cli, "institution", "keygen", "ville", "--origin", "other.example", "--dir", "other")
    run(bench.cli, "certificate", "new", "lab", "--institution-dir", "other", "--dir", "foreign")
    run(bench.cli, "key", "new", "stranger", "--out", "stranger.key")
    stranger = profile_with("stranger", parties={"pmo.roquefort": "stranger.key"})
    return {
        "certificate of another ledger": [
            (profile_with("foreign", cert="foreign/client.crt", key="foreign/client.key"), "")],
        "expired certificate": [
            (profile_with("expired", cert=expired_certificate()), "expired")],
        "key does not match the certificate": [
            (profile_with("unfit", key="social/client/client.key"), "")],
        "wrong CA": [
            (profile_with("authority", ca=["other/ca.crt"]), "")],
        "contract not deployed": [({"contract": "transfer.rocfort"}, "transfer.rocfort")],
        "unknown event; unknown, missing or mistyped argument": [
            ({"event": "pey"}, "pay"),
            ({"args": {"debtor": "ann", "kreditor": "bob", "amount": "1.00 EUR"}}, "creditor"),
            ({"args": {"debtor": "ann", "amount": "1.00 EUR"}}, "creditor"),
            ({"args": ARGS | {"debtor": True}}, "debtor"),
            ({"args": ARGS | {"amount": 1.5}}, "amount")],
        "kWh where euros are expected": [({"args": ARGS | {"amount": "12.50 kWh"}}, "kWh")],
        "`not_after` has passed": [({"until": "2020-01-01T00:00:00Z"}, "")],
        "unregistered party or key": [
            (stranger, "UNKNOWN_KEY"), ({"as": "nobody"}, "nobody")],
        "id reused for different content": [
            ({"id": "used", "args": ARGS | {"amount": "2.00 EUR"}}, "")],
        "no quorum": [
            ({"prepared": 1}, ""), ({"id": "unknown", "timeout": 1}, "")],
    }


class Language:
    """A program that takes steps; whatever it writes besides its answers is kept."""

    def __init__(self, name, *command):
        self.name = name
        with open(name + ".errors", "wb") as errors:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                            stderr=errors, text=True, bufsize=1)

    def take(self, step):
        self.process.stdin.write(json.dumps(PAY | {"args": ARGS} | step) + "\n")
        line = self.process.stdout.readline()
        if not line:
            raise AssertionError(f"{self.name}, {step}: {read(self.name + '.errors').decode()}")
        return json.loads(line)


def table(page):
    """Step -> (exception, the words in backticks or bold that its remedy must hold)."""
    rows = page.partition("| Cause | Exception |")[2].partition("\n\n")[0].splitlines()[2:]
    cells = [row[2:-2].split(" | ") for row in rows]
    return {step: (name.strip("`"), re.split(r"`|\*\*", remedy)[1::2])
            for step, name, remedy in cells}


def errors(bench, page, languages):
    rows, steps = table(page), wrong_steps(bench)
    equal(list(rows), list(steps), f"the page has a row for each of {len(steps)} wrong steps")

    def both(step):
        with concurrent.futures.ThreadPoolExecutor() as pool:
            return list(pool.map(lambda language: language.take(step), languages))

    used = both({"id": "used"})
    check(used[0] == used[1] and "position" in used[0], "one id is one request in both languages")
    for row, (name, words) in rows.items():
        if name == "NoQuorum":
            both({"prepare": True})
            for node in bench.nodes[1:]:
                bench.kill(node)
        for step, named in steps[row]:
            for language, told in zip(languages, both(step)):
                check(told.get("class") == name and words and named in told["message"] and
                      all(w in told["remedy"] for w in words) and told["remedy"] in told["message"],
                      f"{language.name}, {row}: {told.get('class')}: {told.get('message', told)}")
    for node in bench.nodes[1:]:
        bench.start(node)
    again = both({"prepared": 120}) + both({"id": "unknown"})
    check(all("position" in told for told in again), "what is sent again is recorded")
    bench.wait_level()
    balance = bench.json("account", "show", "transfer.roquefort/wallet[bob]")["amount"]
    check(balance == "4.00 EUR", f"once, and no wrong step has paid: {balance}")


def main(bench, _args):
    """Installs the wheel and the npm package, and does what the docs say."""
    if harness.sanitized(bench.build):
        raise harness.Skip("the page's command does not link a library with sanitizers")
    texts = [read(os.path.join(harness.ROOT, "docs", name)).decode() for name in PAGES]
    check(all(re.search(r"(#|//|/\*) => ", text) for text in texts), "each page has examples")
    page = "\n".join(texts)
    bench.build = os.path.abspath(bench.build)
    bench.up(3)
    for name in ("community", "transfer"):
        bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", name + ".rules"))
    lists = os.path.join(harness.ROOT, "docs", "examples", "transfer-lists.rules")
    [event] = re.findall(r"^```rules\n(.*?)^```", texts[-1], re.S | re.M)
    check(event in read(lists).decode(), "the page quotes its example contract")
    bench.run("contract", "deploy", lists)
    install(bench)
    examples(bench, page)
    for ending in ("py", "mjs"):
        shutil.copy(os.path.join(CLIENTS, "libraries", "attempt." + ending), ".")
    languages = [Language("Python", PYTHON, "attempt.py"), Language("Node", "node", "attempt.mjs")]
    try:
        errors(bench, page, languages)
        for language in languages:
            language.process.communicate(timeout=120)
            said = read(language.name + ".errors").decode()
            check(not said, f"{language.name} ends by itself, and has printed nothing {said}")
    finally:
        for language in languages:
            language.process.kill()


if __name__ == "__main__":
    harness.main(main)
