"""libconcordat: installed and used away from the checkout, then all of it (library.c) against the
vectors and against three nodes that are killed. --pause stops them instead, which takes longer."""
import base64
import contextlib
import datetime
import json
import os
import random
import re
import shlex
import shutil
import signal
import subprocess
import threading
import time

import harness
from harness import check, equal

HERE = os.path.dirname(os.path.abspath(__file__))
try:
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
except ImportError:
    print("SKIP: python3-cryptography is not installed")
    raise SystemExit(77)

SOURCE = os.path.join(harness.ROOT, "clients", "c")
VECTORS = os.path.join(harness.ROOT, "clients", "vectors")
PEM = serialization.Encoding.PEM


def read(*path):
    with open(os.path.join(*path), encoding="utf-8") as f:
        return f.read()


def write(path, text):
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as f:
        f.write(text if isinstance(text, bytes) else text.encode())
    return path


def output(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
    assert done.returncode == 0, f"{command}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    return done.stdout


def install(bench):
    """The environment in which only the installed copy is found, and the library's path."""
    target = os.path.join(bench.folder, "destdir")
    output("meson", "install", "-C", bench.build, "--no-rebuild", "--destdir", target, "--tags",
           "libconcordat,devel,man")
    there = {name: folder for folder, _, names in os.walk(target) for name in names}
    header, page = (read(there[name], name) for name in ("concordat.h", "libconcordat.3"))
    library = os.path.join(there["libconcordat.so.0"], "libconcordat.so.0")
    declared = set(re.findall(r"\b(concordat_\w+)\(", header)) - {"concordat_sign_function"}
    symbols = [line.split()[-2:] for line in output("nm", "-D", library).splitlines()]
    exported = {name.partition("@")[0] for kind, name in symbols if kind not in "UwA"}
    equal({name for name in exported if not name.startswith("__")}, declared,
          f"it exports the {len(declared)} functions of concordat.h, and nothing else")
    check(declared <= set(re.findall(r"\w+", page)), "its manual page names them all")
    equal(declared - set(re.findall(r"\w+", read(HERE, "library_nulls.c"))),
          {"concordat_version"}, "each that has arguments is tested with NULL")
    used = {name.partition("@")[0] for kind, name in symbols if kind == "U"}
    check(not used & {"exit", "_exit", "signal", "sigaction", "stdout", "printf", "puts", "syslog",
                      "tcsetattr"}, "it does not exit, print or handle signals")
    needed = re.findall(r"NEEDED.*\[(.*?)\.so", output("readelf", "-d", library))
    check(not {"librocksdb", "libstdc++", "libzstd", "libyaml-0", "libzip"} & set(needed),
          f"it needs {', '.join(needed)}")
    return dict(os.environ, PKG_CONFIG_LIBDIR=there["concordat.pc"], PKG_CONFIG_PATH="",
                PKG_CONFIG_SYSROOT_DIR=target, LD_LIBRARY_PATH=os.path.dirname(library))


def example(bench, compiler):
    environment = install(bench)
    away = {"cwd": bench.folder, "env": environment}
    shutil.copy(os.path.join(SOURCE, "example.c"), bench.folder)
    flags = output("pkg-config", "--cflags", "--libs", "concordat", **away).split()
    output(*shlex.split(compiler), "-std=c99", "-Wall", "-Wextra", "-Wpedantic", "-Werror",
           "example.c", *flags, "-o", "example", **away)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    said = [output("./example", bench.lab.profile, **away).strip() for _ in range(2)]
    check(said[0].startswith("paid") and said[1] == "paid before; mill has 12.34 EUR",
          f"the example, built with pkg-config, pays once: {said}")


def expired(path, institution):
    """The same certificate, ended yesterday."""
    old = x509.load_pem_x509_certificate(read(path).encode())
    key = serialization.load_pem_private_key(read(institution, "ca.key").encode(), None)
    now, day = datetime.datetime.now(datetime.timezone.utc), datetime.timedelta(days=1)
    new = x509.CertificateBuilder(old.issuer, old.subject, old.public_key(), 1, now - 2 * day,
                                  now - day, list(old.extensions))
    return new.sign(key, hashes.SHA256() if hasattr(key, "curve") else None).public_bytes(PEM)


def furnish(bench):
    """Parties, the contract and profiles, good and bad, in the lab's folder."""
    path = bench.lab.path
    vectors = json.loads(read(VECTORS, "requests.json"))
    profile = json.loads(read(bench.lab.profile))
    for name, key in vectors["keys"].items():
        profile["parties"][name] = write(path(name + ".key"), key["pem"])
        public = base64.b64encode(bytes.fromhex(key["public"])).decode()
        if name != "carl":
            bench.run("party", "add", name, "--key", write(path("pub"), f"ed25519:{public}\n"),
                      "--as", "ville.officer")
    ben = serialization.load_pem_private_key(vectors["keys"]["ben"]["pem"].encode(), None)
    write(path("locked.key"), ben.private_bytes(
        PEM, serialization.PrivateFormat.PKCS8,
        serialization.BestAvailableEncryption(b"open sesame")))
    bench.run("contract", "deploy", os.path.join(VECTORS, "kinds.rules"))
    bench.run("institution", "keygen", "ville", "--origin", profile["origin"], "--dir", path("x"))
    bench.run("certificate", "new", "app", "--institution-dir", path("x"),
              "--dir", path("x", "app"))
    write(path("expired.crt"), expired(path(profile["cert"]), path("ville", "keys")))
    bench.run("certificate", "new", "chief", "--officer", "--dir", path("chief"),
              "--institution-dir", path(bench.nodes[-1], "keys"))
    bare = {name: profile[name] for name in ("origin", "ledger_id", "nodes", "ca")}
    for name, content in {
        "profile": profile,
        "vectors": {**profile, "ledger_id": vectors["ledger_id"]},
        "one_node": {**profile, **bench.client(), "nodes": profile["nodes"][:1]},
        "officer": {**profile, "cert": "chief/officer.crt", "key": "chief/officer.key"},
        "person": {**bare, "person": "anna"},
        "ben": {**bare, "person": "ben", "parties": profile["parties"]},
        "auditor": {**bare, "auditor": "ben", "parties": profile["parties"]},
        "foreign": {**profile, "cert": "x/app/client.crt", "key": "x/app/client.key"},
        "expired": {**profile, "cert": "expired.crt"},
        "unfit": {**profile, "key": "x/app/client.key"},
        "other_ca": {**profile, "ca": ["x/ca.crt"]},
    }.items():
        write(path(name + ".json"), json.dumps(content))
    write(path("marked.json"), "\ufeff" + json.dumps(profile, indent=1).replace("\n", "\r\n"))


class Hands:
    """What library.c asks for."""

    def __init__(self, bench, seed):
        self.bench, self.random, self.turn, self.timer = bench, random.Random(seed), 0, None

    def deploy(self):
        text = read(VECTORS, "kinds.rules").replace(
            "version 1 effective 1970-01-01", "version 2 effective 1970-01-01 replaces 1")
        # At every hour one of the two has another day than the ledger.
        for event, zone in (("added", "+14:00"), ("west", "-12:00")):
            text += (f'on {event}() signed by anna dated day(now, "{zone}") '
                     "{ emit seen { number: 0 } }\n")
        self.bench.run("contract", "deploy", write(self.bench.lab.path("kinds.rules"), text))

    def pause_contract(self):
        self.bench.run("contract", "pause", "kinds.test")

    def resume_contract(self):
        self.bench.run("contract", "resume", "kinds.test", "--grace", "same")

    def spoil(self):
        path = self.bench.lab.path("place")
        place = json.loads(read(path))
        check(set(place) == {"ledger_id", "next_position", "digest", "filter"} and place["digest"],
              "the checkpoint is that of all languages")
        for name, value in (("ledger_id", "0" * 64), ("next_position", -1), ("digest", "0" * 64)):
            write(f"{path}.{name}", json.dumps({**place, name: value}))

    def rest(self):
        if self.timer:
            self.timer.join()
        for pid in filter(None, map(self.bench.lab.pid, self.bench.nodes)):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGCONT)

    def start(self):
        self.rest()
        for name in self.bench.nodes:
            if not self.bench.lab.pid(name):
                self.bench.start(name)

    def lose(self, how):
        """The next node, in the middle of what the program does next."""
        self.start()
        self.timer = threading.Timer(self.random.uniform(0, 0.02), how,
                                     [self.bench.nodes[self.turn % 3]])
        self.turn += 1
        self.timer.start()

    def kill(self):
        self.lose(self.bench.kill)

    def pause(self):
        self.lose(lambda name: os.kill(self.bench.lab.pid(name), signal.SIGSTOP))

    def leave_one(self):
        self.rest()
        running = [name for name in self.bench.nodes if self.bench.lab.pid(name)]
        for name in running[1:]:
            self.bench.kill(name)

    def leave_none(self):
        for name in self.bench.nodes:
            self.bench.kill(name)


def everything(bench, args):
    hands = Hands(bench, args.seed)
    command = [os.path.join(os.path.abspath(bench.build), "tests/integration/clients/library"),
               VECTORS, str(args.payments), "pause" if args.pause else "kill"]
    began = time.monotonic()
    with open(bench.lab.path("stderr"), "wb") as errors, subprocess.Popen(
            command, cwd=bench.lab.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=errors, encoding="utf-8") as program:
        try:
            for line in program.stdout:
                print(f"{time.monotonic() - began:5.1f} {line}", end="", flush=True)
                word, rest = line.rstrip("\n").split(" ", 1)
                assert word in ("say", "do")
                if word == "do":
                    getattr(hands, rest.replace("-", "_"))()
                    print("done", file=program.stdin, flush=True)
        finally:
            hands.rest()
    said = read(bench.lab.path("stderr"))
    check(program.returncode == 0 and said == "",
          f"all of concordat.h, with {args.payments} payments while nodes fail {said}".strip())


def main(bench, args):
    bench.up(3, options=["--zone", "UTC"])  # that of the vectors
    example(bench, args.compiler)
    furnish(bench)
    everything(bench, args)


if __name__ == "__main__":
    harness.main(main, strict_reads=False, compiler="cc", payments=30, pause=False, seed=1)
