"""What the integration tests share: a lab of real nodes in a folder of its own, the command, checks.

Each test is a program: harness.main(test) gives it a Lab and ends with 0, 1 or 77 (skipped).
"""
import argparse
import contextlib
import datetime
import json
import linecache
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import traceback

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
TRANSFER_RULES = os.path.join(ROOT, "contracts", "transfer.rules")
sys.path.append(ROOT)  # for the stories in apps/ and deploy/
os.environ["LC_ALL"] = "C.UTF-8"  # checks look for English words
sys.dont_write_bytecode = True

import earlier_genesis  # noqa: E402
from deploy import labs as lab_module  # noqa: E402

CURRENT_LEVEL = earlier_genesis.CURRENT_LEVEL
FOUNDED_AT = {}  # the folder of a test: the level at which its ledger was founded
CLOCK_TOLERANCE_S = 2  # beyond it, nodes raise an alarm


class Skip(Exception):
    """The machine lacks something; the test prints SKIP and why."""


def check(fact, text):
    """A fact that must hold; says it either way."""
    if not fact:
        raise AssertionError(text)
    print(f"ok: {text}", flush=True)


def equal(actual, expected, text):
    """Like check(), but a failure shows both values."""
    if actual != expected:
        raise AssertionError(f"{text}\n  actual:   {brief(actual)}\n  expected: {brief(expected)}")
    print(f"ok: {text}", flush=True)


def wait_for(read, what, holds=bool, seconds=120, longest_pause=0.25):
    """Polls read() and returns its first value that holds. A timeout shows the last value."""
    began = time.monotonic()
    while not holds(value := read()):
        elapsed = time.monotonic() - began
        if elapsed > seconds:
            raise AssertionError(f"not within {seconds} s: {what}\n  last value: {brief(value)}")
        time.sleep(min(0.01 + elapsed / 10, longest_pause))
    return value


def brief(value, limit=2000):
    text = repr(value)
    return text if len(text) <= limit else f"{text[:limit // 2]} ... {text[-limit // 2:]}"


def failed_values(error):
    """The local variables of the test's statement that raised the error, one per line."""
    trace = error.__traceback__
    lines = []
    for (frame, _), place in zip(traceback.walk_tb(trace), traceback.extract_tb(trace)):
        if frame.f_globals is globals():
            continue
        source = "".join(linecache.getlines(place.filename)[place.lineno - 1:place.end_lineno])
        names = set(re.findall(r"\w+", source))
        lines = [f"  {name} = {brief(value)}\n" for name, value in frame.f_locals.items()
                 if name in names and not callable(value)]
    return "".join(lines)


def note(text):
    """Prints progress; unlike check(), it claims nothing."""
    print(f"    {text}", flush=True)


def skip_part(part, reason):
    """Reports a part of the test that cannot run here; tests/run counts and names it."""
    print(f"SKIP: {part}: {reason}", flush=True)


def real_readings():
    """The path of a real community's meter readings, which are third-party data."""
    name = "data/energy/at_eeg28_15min_2022q4.csv"
    source = "converted from github.com/eegfaktura/eegfaktura-energystore (testing.md)"
    if not os.environ.get("CONCORDAT_SHARED"):
        raise Skip(f"CONCORDAT_SHARED is not set; its {name} is {source}")
    path = os.path.join(os.environ["CONCORDAT_SHARED"], name)
    if not os.path.exists(path):
        raise Skip(f"{path} is missing; it is {source}")
    return path


def sanitized(build):
    """Whether the build watches itself: then times are ten times longer and memory says nothing."""
    try:
        with open(os.path.join(build, "meson-info", "intro-buildoptions.json"),
                  encoding="utf-8") as f:
            options = {o["name"]: o["value"] for o in json.load(f)}
    except OSError:
        return False
    return options.get("b_sanitize", "none") != "none"


def clocks_followed(shown):
    """Whether a node's ledger time agrees with all clocks in its `clock show --json`."""
    offsets = [clock["offset_seconds"] for clock in shown["clocks"]]
    return bool(offsets) and max(map(abs, offsets)) < CLOCK_TOLERANCE_S


class Bench:
    """A lab under test."""

    def __init__(self, build, folder):
        self.build, self.folder = build, folder
        self.further = []  # the benches of further_ledger()
        self.lab = lab_module.Lab(os.path.join(folder, "lab"))
        self.cli = lab_module.binary(build, "concordat")
        self.expected = None  # words in a log that the test itself has caused
        self.level = CURRENT_LEVEL  # at which ledgers are founded
        self.strict_reads = False
        self.auditor_profile = None

    def up(self, nodes=3, election_ms=1000, options=(), apart=True, parties=(), hosts=(),
           **keys):
        """parties: those that the test will register; the clients' certificates name them.
        hosts: the only institutions with nodes; of two, each has two, as in ville and ville2."""
        options = [*options, *(["--apart"] if apart else [])]
        if hosts:
            options.append(f"--hosts={','.join(hosts)}")
        strict, earlier = self.strict_reads and self.level >= 3, {}
        if self.level > CURRENT_LEVEL:
            options.append("--draft")
        elif self.level < CURRENT_LEVEL or not strict or self.is_released:
            earlier = earlier_genesis.environment(self.level, strict)
        if strict:
            options += [f"--manager={party}" for party in parties]
        command = [os.path.join(ROOT, "deploy", "lab"), "up", "--nodes", str(nodes), "--build",
                   self.build, "--dir", self.lab.folder, "--election-ms", str(election_ms), *options,
                   *[f"--set={key}={value}" for key, value in keys.items()]]
        done = subprocess.run(command, text=True, capture_output=True, env=os.environ | earlier)
        if done.returncode != 0:
            raise AssertionError(f"lab up: {done.stdout}{done.stderr}")
        FOUNDED_AT[self.folder] = self.level
        self.lab.load()

    @property
    def is_released(self):
        """Whether the programs are those of tests/compat/released."""
        return os.path.exists(os.path.join(self.build, "..", "built"))

    def further_ledger(self, name):
        """The bench of another lab, in a subfolder. It is stopped and checked with this one."""
        bench = Bench(self.build, os.path.join(self.folder, name))
        bench.level, bench.strict_reads = self.level, self.strict_reads
        os.makedirs(bench.folder, exist_ok=True)
        self.further.append(bench)
        return bench

    def site(self, institution, paths):
        """The address of one site for this lab and others, as in paths={"/care/": bench}."""
        address = lab_module.run([os.path.join(ROOT, "deploy", "lab"), "site", "--dir",
                                  self.lab.folder, "--institution", institution,
                                  *(f"--path={path}={b.lab.folder}" for path, b in paths.items())])
        for bench in (self, *paths.values()):
            bench.lab.load()
        return address.strip()

    def down(self):
        """Stops everything; a node that was told by a sanitizer must not pass unseen."""
        for bench in self.further:
            bench.down()
        if os.path.exists(self.lab.file):
            self.lab.load()
            subprocess.run([os.path.join(ROOT, "deploy", "lab"), "down", "--keep-data", "--dir",
                            self.lab.folder], capture_output=True, text=True)

    def findings(self):
        """What sanitizers or internal errors wrote into the nodes' logs."""
        marks = ("ERROR: AddressSanitizer", "runtime error:", "ERROR: LeakSanitizer",
                 "WARNING: ThreadSanitizer", "internal error at", "concordat: fatal")
        found = [finding for bench in self.further for finding in bench.findings()]
        for name in [*self.lab.facts.get("nodes", {}), *self.lab.gateways()]:
            with contextlib.suppress(OSError):
                with open(self.lab.path(name, "log.txt"), errors="replace") as f:
                    found += [f"{name}: {line.strip()}" for line in f
                              if any(m in line for m in marks) and
                              not (self.expected and self.expected in line)]
        return found

    @property
    def nodes(self):
        return self.lab.nodes()

    def importer(self):
        """This release's office commands need the current level, so on a ledger that is still at
        level 1, readings are imported with release 0.6, as its office would."""
        if self.level > 1 or self.is_released:
            return self.cli
        import releases
        return lab_module.binary(releases.released("3bda9511"), "concordat")

    def run(self, *arguments, code=0, timeout=120, profile=None):
        """The command with this lab's profile; its exit code must be one of code."""
        cli = self.importer() if arguments[:2] == ("community", "import") else self.cli
        command = [cli, *arguments, "--profile", profile or self.lab.profile]
        if self.level < 3 and arguments == ("contract", "deploy", TRANSFER_RULES):
            command.append("--no-policy")  # the tests' usual contract has one, which needs level 3
        done = subprocess.run(command, capture_output=True, text=True, timeout=timeout)
        codes = code if isinstance(code, tuple) else (code,)
        if done.returncode not in codes:
            raise AssertionError(f"{' '.join(map(str, arguments))}: exit {done.returncode}, "
                                 f"not {codes}\n{done.stdout[-3000:]}{done.stderr[-3000:]}")
        return done

    def officer(self, keys="keys", node=None):
        """A profile of an officer who reads everything at this node, by default the first."""
        node = node or self.nodes[0]
        folder = self.lab.path(node, "reviewer")
        self.run("certificate", "new", "reviewer", "--officer", "--force", "--dir", folder,
                 "--institution-dir", self.lab.path(node, keys))
        with open(self.lab.profile, encoding="utf-8") as f:
            profile = json.load(f)
        profile.update(cert=f"{folder}/officer.crt", key=f"{folder}/officer.key")
        with open(self.lab.path(f"reviewer-{node}.json"), "w", encoding="utf-8") as f:
            json.dump(profile, f)
        return f.name

    def auditor(self, *contracts, today=None):
        """A profile that reads these contracts whole, by default all that are deployed. The
        institutions vote for its grants. trial_balance() then uses it."""
        if self.level < 3:
            return self.officer()
        if not self.auditor_profile:
            self.auditor_profile = self.register_auditor()
        until = (today or datetime.date.today()) + datetime.timedelta(days=300)
        for contract in contracts or sorted({c["name"] for c in self.lines("contract", "list")}):
            keys = [f"--key={name}={self.lab.path(name, 'keys', 'governance.key')}"
                    for name in self.lab.institutions()]
            proposal = self.json("proposal", "new", "action", "sight_grant", "--arg=party=auditor",
                                 f"--arg=contract={contract}", "--arg=place=*",
                                 f"--arg=until={until}", keys[0])["proposal"]
            for key in keys[1:len(keys) // 2 + 1]:
                self.run("proposal", "vote", str(proposal["number"]), "yes", key)
        return self.auditor_profile

    def register_auditor(self):
        home = self.nodes[0]
        folder = self.lab.path(home, "auditor")
        self.run("certificate", "new", "auditor", "--party", "auditor", "--dir", folder,
                 "--institution-dir", self.lab.path(home, "keys"))
        self.run("key", "new", "auditor", "--out", f"{folder}/party.key")
        self.run("party", "add", "auditor", "--key", f"{folder}/party.key.pub", "--as",
                 f"{home}.officer")
        with open(self.lab.profile, encoding="utf-8") as f:
            profile = json.load(f)
        profile.update(cert=f"{folder}/client.crt", key=f"{folder}/client.key", parties={},
                       governance={}, officers={})
        with open(self.lab.path("auditor.json"), "w", encoding="utf-8") as f:
            json.dump(profile, f)
        return f.name

    def role(self, party):
        """The profile of one of the lab's parties: its own key and no other, with a plain client
        certificate of the institution that registered it."""
        with open(self.lab.path("genesis.json"), encoding="utf-8") as f:
            home = {p["name"]: p["institution"] for p in json.load(f)["parties"]}[party]
        with open(self.lab.profile, encoding="utf-8") as f:
            profile = json.load(f)
        profile.update(cert=f"{home}/client/client.crt", key=f"{home}/client/client.key",
                       parties={party: profile["parties"][party]}, governance={}, officers={})
        with tempfile.NamedTemporaryFile("w", dir=self.lab.folder, delete=False) as f:
            json.dump(profile, f)
        path = self.lab.path(f"role-{party}.json")
        os.replace(f.name, path)  # a running command may be reading it
        return path

    def client(self):
        """The members of a profile for a plain client of the first node, who reads at any node."""
        folder = self.lab.path(self.nodes[0], "program")
        self.run("certificate", "new", "program", "--force", "--dir", folder,
                 "--institution-dir", self.lab.path(self.nodes[0], "keys"))
        return {"cert": f"{folder}/client.crt", "key": f"{folder}/client.key"}

    def trial_balance(self, *options, node=None):
        """Of all accounts, so by the auditor or by an officer at the node of its institution: a
        client's trial balance leaves out the families that it does not see whole."""
        node = node or self.nodes[0]
        profile = self.auditor_profile or self.officer(node=node)
        trial = self.json("account", "check", "--node", node, *options, profile=profile)
        assert not (self.auditor_profile and trial.get("sifted")), "the auditor lacks a grant"
        return trial

    def json(self, *arguments, **options):
        return json.loads(self.run(*arguments, "--json", **options).stdout)

    def lines(self, *arguments, **options):
        out = self.run(*arguments, "--json", **options).stdout
        return [json.loads(line) for line in out.splitlines() if line]

    def status(self, name=None):
        code, facts = lab_module.status(self.lab, name)
        return code, facts

    def facts(self, seconds=60):
        """What a node says of the ledger; on a busy machine the first question may find none,
        and one question under a sanitizer may take most of the time."""
        deadline = time.time() + seconds
        while time.time() < deadline:
            facts = lab_module.status(self.lab, timeout=seconds)[1]
            if facts:
                return facts
            time.sleep(0.1)
        raise AssertionError(f"no node answers in {seconds} s")

    def size(self):
        """The number of records, by the node that has most. After a recovery, each node in turn
        switches to a migrated state, and reports fewer until it has applied them again."""
        return max(facts["size"] for _, facts in map(self.status, self.nodes) if facts)

    def leader(self, seconds=30):
        deadline = time.time() + seconds
        while time.time() < deadline:
            code, facts = self.status()
            if facts and code != 2:
                for node in facts["nodes"]:
                    if node["role"] == "leader":
                        return node["name"]
            time.sleep(0.1)
        raise AssertionError(f"no leader in {seconds} s")

    def kill(self, name, number=9):
        lab_module.stop_node(self.lab, name, number)

    def start(self, name):
        lab_module.start_node(self.lab, name)

    def wait_well(self, seconds=60):
        lab_module.wait_ready(self.lab, self.nodes, seconds)

    def wait_for_clocks(self):
        """After the clocks have jumped, waits until ledger time has followed at each running node.
        Unlike wait_for_time(), it adds no record."""
        for name in filter(self.lab.pid, self.nodes):
            wait_for(lambda: self.json("clock", "show", "--node", name),
                     f"ledger time at {name} follows the clocks", clocks_followed)

    def wait_for_time(self, moment, contract, party, profile=None):
        """Waits until blocks are stamped with a day or UTC time. After the clocks jump, the ledger
        follows a heartbeat later. Each probe is a `bank_withdraw` that the contract rejects."""
        probe = contract, "bank_withdraw", "--as", party, "--arg=batch=none", "--arg=who=none"
        wait_for(lambda: self.json("submit", *probe, code=1, profile=profile)["time"],
                 f"a block of {moment}", lambda now: now >= str(moment))

    def raise_level(self, *options, seconds=30):
        """Once each node has heard from all others: after a start their links come up one by one."""
        deadline = time.time() + seconds
        for name in self.nodes:
            while time.time() < deadline:
                said = self.run("status", "--json", "--node", name, code=(0, 1, 2, 3)).stdout
                facts = json.loads(said) if said else {}
                if "nodes" in facts and all(n["connected"] and (n["level_known"] or 0) > facts["level"]
                                            for n in facts["nodes"]):
                    break
                time.sleep(0.1)
        self.run("upgrade", "raise", *options)

    def raise_to_current(self):
        for _ in range(self.json("status", code=(0, 1))["level"], CURRENT_LEVEL):
            self.raise_level()

    def wait_migrated(self):
        """After a raise from level 1. Until then, a call without retries may find its node paused."""
        for name in self.nodes:
            self.wait_log(name, "the state has its new layout", 120)
        self.wait_well()
        self.wait_level()

    def wait_level(self, seconds=120):
        """Waits until every node, asked by itself, says the same height and digest."""
        deadline = time.time() + seconds
        heads = []
        while time.time() < deadline:
            heads = []
            for name in self.nodes:
                _, facts = self.status(name)
                heads.append((facts or {}).get("height"), )
                if facts:
                    heads[-1] = (facts["height"], facts["digest"])
            if len(set(heads)) == 1 and heads[0] and heads[0][0] is not None:
                return heads[0]
            time.sleep(0.3)
        raise AssertionError(f"the nodes are not level after {seconds} s: {heads}")

    def wait_alarm(self, name, code, seconds=30):
        deadline = time.time() + seconds
        while time.time() < deadline:
            _, facts = self.status(name)
            if facts and any(a["code"] == code for a in facts["alarms"]):
                return facts
            time.sleep(0.2)
        raise AssertionError(f"no alarm {code} at {name} in {seconds} s")

    def wait_log(self, name, words, seconds=30):
        deadline = time.time() + seconds
        while time.time() < deadline:
            if words in self.log(name):
                return
            time.sleep(0.1)
        raise AssertionError(f"{name} did not say '{words}' in {seconds} s")

    def log(self, name):
        with open(self.lab.path(name, "log.txt"), errors="replace") as f:
            return f.read()


def contract_for(folder, effective="2022-10-01", zone="Europe/Berlin", level=None):
    """The released solar.rules, in force since that day in that zone, without its examples.

    At level 1, by default that of the test's lab, it is the text of the first release."""
    release = "0.1" if (level or FOUNDED_AT.get(folder)) == 1 else "0.6"
    with open(os.path.join(ROOT, "contracts/released", release, "solar.rules"), encoding="utf-8") as f:
        text = f.read().partition("\ntest \"")[0]
    text = re.sub(r"version \d+ effective .*", f"version 1 effective {effective}", text, count=1)
    text = text.replace("from 2026-07-01", f"from {effective}").replace("Europe/Paris", zone)
    path = os.path.join(folder, "solar.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(text)
    return path


def with_command_of(other, build, folder):
    """A build directory in that folder, with the node of `build` and the command of `other`."""
    mixed = os.path.join(folder, "programs")
    os.mkdir(mixed)
    for name, source in {"cli": other, "server": build, "meson-info": build}.items():
        os.symlink(os.path.abspath(os.path.join(source, name)), os.path.join(mixed, name))
    return mixed


def main(test, strict_reads=True, **defaults):
    """A test that reads as an officer or as a whole institution turns strict_reads off."""
    parser = argparse.ArgumentParser(description=test.__doc__)
    parser.add_argument("--build", default=os.environ.get("CONCORDAT_BUILD",
                                                          os.path.join(ROOT, "build")))
    parser.add_argument("--keep", action="store_true", help="leave the folder of the test")
    parser.add_argument("--level", type=int, default=defaults.pop("level", None),
                        help="run ledgers that were founded at this level (default: the current)")
    for name, value in defaults.items():
        name = name.replace("_", "-")
        if isinstance(value, bool):
            parser.add_argument("--" + name, action="store_true", default=value)
        else:
            parser.add_argument("--" + name, type=type(value), default=value)
    args = parser.parse_args()
    folder = tempfile.mkdtemp(prefix="concordat-test-")
    if other := os.environ.get("CONCORDAT_COMMAND_BUILD"):  # tests/run sets it for ThreadSanitizer
        args.build = with_command_of(other, args.build, folder)
    code = 1
    bench = None
    try:
        bench = Bench(args.build, folder)
        args.level = bench.level = args.level or bench.level
        bench.strict_reads = strict_reads
        test(bench, args)
        code = 0
    except Skip as skip:
        print(f"SKIP: {skip}")
        code = 77
    except Exception as error:  # pylint: disable=broad-except
        traceback.print_exc()
        sys.stderr.write(failed_values(error))
        if bench:
            for name in bench.lab.facts.get("nodes", {}):
                print(f"--- the end of {name}'s log\n{lab_module.last_words(bench.lab, name, 25)}")
    finally:
        if bench:
            bench.down()
            findings = bench.findings() if code == 0 else []
            for finding in findings:
                print(f"FOUND: {finding}")
                code = 1
        if args.keep:
            print(f"left in {folder}")
        else:
            shutil.rmtree(folder, ignore_errors=True)
    sys.exit(code)
