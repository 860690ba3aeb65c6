"""Programs in Python and Node.js pay bills while nodes and programs are killed, paused and cut off.

Each bill is paid exactly once, as the command reads it from the records and the balances, and
watchers with a checkpoint file miss none. One careless payer makes a new id after its crash: the
same judgement must find it out. Faults begin while payments are under way; --seed repeats them.

    exactly_once.py --payments 10000 --payers 16 --rounds 40 --longest 8
"""
import collections
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import time

import harness
import isolate
import python_package
import typescript_package
from harness import check, wait_for
from lab_client import CONTRACT, Access
from nemesis import Fault, Nemesis

CLIENTS = os.path.join(harness.ROOT, "tests", "clients")

PLACES = ["east", "west"]  # where the programs run, each a network of its own
NODE_FAULTS = ["kill", "pause", "isolate", "kill_all", "deaf", "no_clients", "mute", "stop", "slow"]
CUT = (1000, 0, 0)
PATIENCE_S = 300


class Program:
    """A client that is started again whenever it has been killed."""

    def __init__(self, name, command, journal, fates, environment):
        self.name, self.command, self.journal = name, command, journal
        self.fates = list(fates)  # the last argument of its first lives: where it kills itself
        self.environment, self.order, self.lives = environment, None, 0
        self.notes, self.positions = [], []
        self.file = open(journal, "a+", encoding="utf-8")
        self.start()

    def start(self):
        self.lives += 1
        self.process = subprocess.Popen([*self.command, *self.fates[:1]], stdin=subprocess.PIPE,
                                        env=self.environment, bufsize=0, start_new_session=True)
        self.struck = False
        self.tell(self.order)

    def strike(self, number):
        self.struck |= number == signal.SIGKILL
        self.process.send_signal(number)

    def tell(self, order):
        self.order = order
        try:
            if order is not None:
                self.process.stdin.write(b"%d\n" % order)
        except BrokenPipeError:
            pass  # its next life is told

    def look_after(self):
        code = self.process.poll()
        if code is not None:
            self.process.stdin.close()
            if code != -signal.SIGKILL:
                raise AssertionError(f"{self.name} has ended by itself, with {code}")
            if not self.struck:
                del self.fates[:1]
            self.start()
        at = self.file.tell()
        while (line := self.file.readline()).endswith("\n"):
            self.notes.append(json.loads(line))
            if "position" in self.notes[-1]:
                self.positions.append(self.notes[-1]["position"])
            at = self.file.tell()
        self.file.seek(at)

    def end(self):
        self.process.kill()
        self.process.wait()


class Town:
    """The programs."""

    def __init__(self, bench, net, library):
        self.bench, self.net = bench, net
        self.environment = dict(os.environ, PYTHONPATH=library)
        self.payers, self.watchers = [], []
        self.profile = bench.lab.path("programs.json")
        with open(bench.lab.profile, encoding="utf-8") as f:
            profile = {**json.load(f), **bench.client()}
        with open(self.profile, "w", encoding="utf-8") as f:
            json.dump(profile, f)

    def program(self, name, script, place, fates, *arguments):
        """None among the arguments stands for its journal."""
        journal = os.path.join(self.bench.folder, name + ".journal")
        command = [*(self.net.within(place) if self.net else []),
                   sys.executable if script.endswith(".py") else "node",
                   os.path.join(self.bench.folder, "programs", script), self.profile,
                   *(journal if a is None else a for a in arguments)]
        return Program(name, command, journal, fates, self.environment)

    def found(self, count, first_position):
        """Whatever the machine's speed, each way in each language is killed after it has paid."""
        for i in range(count):
            language, way = ("py", "mjs")[i % 2], ("bytes", "id")[i // 2 % 2]
            name = f"{language}.{way}.{i}"
            fates = ["sent", "saved", "prepared"][:1 + i // 4]
            self.payers.append(self.program(name, "payer." + language, PLACES[i % 3 % 2], fates,
                                            name, None, way))
        for language, place in zip(("py", "mjs"), PLACES):
            name = "watcher." + language
            self.watchers.append(self.program(name, name, place, [str(first_position + 5)], None,
                                              os.path.join(self.bench.folder, name + ".json")))

    def paid(self):
        return sum(len(p.positions) for p in self.payers)

    def wait(self, condition, what):
        def progress():
            programs = self.payers + self.watchers
            for program in programs:
                program.look_after()
            return {p.name: len(p.positions) for p in programs}
        # A fault must strike while bills are still open.
        wait_for(progress, what, lambda _: condition(), PATIENCE_S, longest_pause=0.005)


# ---- faults ----

def strike_programs(town, nemesis, draw, number):
    """Kills some, pauses some, and cuts one place off. Returns what ends all that."""
    share = max(1, len(town.payers) // 5)
    chosen = draw.sample(town.payers, 2 * share)
    watchers = draw.sample(town.watchers, 2)
    killed, paused = chosen[:share] + watchers[:1], chosen[share:] + watchers[1:]
    for programs, sent in ((killed, signal.SIGKILL), (paused, signal.SIGSTOP)):
        for program in programs:
            program.strike(sent)
        nemesis.counts["programs " + sent.name] += len(programs)
    if town.net:
        place = draw.choice(PLACES)
        cut = {(node, place): CUT for node in nemesis.nodes}  # requests arrive, answers do not
        if number % 2:
            cut |= {(place, node): CUT for node in nemesis.nodes}
        nemesis.links.append([None, cut])
        nemesis.set_links()
        nemesis.counts["places cut off"] += 1

    def end():
        for program in paused:
            program.strike(signal.SIGCONT)
        if town.net:
            nemesis.links.clear()
            nemesis.set_links()
    return end


def one_round(town, nemesis, args, number):
    """Gives out the next bills, and strikes when the first of them are paid."""
    draw = random.Random(f"round/{args.seed}/{number}")
    kinds = NODE_FAULTS if town.net else ["kill", "pause", "kill_all", "stop"]
    kind = kinds[number % len(kinds)]
    target = nemesis.resolve("leader" if number < 3 or draw.random() < 0.6
                             else draw.choice(nemesis.nodes))
    each = args.payments // args.payers
    before, due = each * number // args.rounds, each * (number + 1) // args.rounds
    for payer in town.payers:
        payer.tell(due)
    moment = args.payers * (before + (due - before) * draw.uniform(0.05, 0.4))
    town.wait(lambda: town.paid() >= moment, "payments go on")
    nemesis.counts["rounds that met open bills"] += town.paid() < due * args.payers
    seconds = draw.uniform(0.3, 1) * args.longest
    end_programs = strike_programs(town, nemesis, draw, number)
    end_nodes = nemesis.begin(Fault(0, seconds, kind, target, draw.randrange(1 << 30)))
    if kind == "no_clients":
        nemesis.links.append([None, {pair: CUT for place in PLACES
                                     for pair in ((target, place), (place, target))}])
        nemesis.set_links()
    until = time.monotonic() + seconds
    town.wait(lambda: time.monotonic() > until, "time passes")
    end_nodes()
    end_programs()
    nemesis.look_after()


# ---- the judgement: by the command alone ----

def none(text, faults):
    check(not faults, text + "".join(f"\nFOUND: {fault}" for fault in faults[:10]))


def cents(bill):
    return 100 + bill % 100


def read_payments(bench):
    """Payer -> bill -> [(position, amount)]."""
    paid = collections.defaultdict(lambda: collections.defaultdict(list))
    for record in bench.lines("ledger", "watch", "--contract", CONTRACT):
        if record["end"] != "accepted":
            raise AssertionError(f"a payment is not accepted: {record}")
        (_, _, _, _, (payer,), _, (bill,), amount), = record["effects"]
        paid[payer][int(bill.removeprefix("bill."))].append((record["position"], amount))
    return paid


def faults_of(bench, payer, paid):
    found = [f"bill {bill} was never due" for bill in paid if bill >= payer.order]
    told = payer.positions
    for bill in range(payer.order):
        if len(paid[bill]) != 1:
            found.append(f"bill {bill} is paid {len(paid[bill])} times")
        elif paid[bill] != [(told[bill], f"{cents(bill) / 100:.2f} EUR")]:
            found.append(f"bill {bill} is {paid[bill]}; the payer was told position {told[bill]}")
    owed = sum(map(cents, range(payer.order)))
    balance = int(bench.json("account", "show", f"{CONTRACT}/wallet[{payer.name}]")["quanta"])
    if balance != -owed:
        found.append(f"the balance is off by {balance + owed} cents")
    return found


def gaps_of(watcher, positions):
    """After a crash the one record that was being handled may come again, and no other."""
    at, may_repeat = 0, False
    for note in watcher.notes:
        if "started" in note:
            may_repeat = at > 0
            continue
        if positions[at:at + 1] == [note["position"]]:
            at += 1
        elif not may_repeat or positions[at - 1] != note["position"]:
            return [f"it was handed {note['position']}, not {positions[at:at + 1]}"]
        may_repeat = False
    return [] if at == len(positions) else [f"it has seen {at} of {len(positions)}"]


def judge(bench, town, careless):
    bench.wait_level()
    paid = read_payments(bench)
    check(set(paid) == {p.name for p in town.payers}, "nobody else has paid")
    found = faults_of(bench, careless, paid[careless.name])
    check(found == ["bill 1 is paid 2 times", "the balance is off by -101 cents"],
          f"who makes a new id after a crash is found out: {found}")
    payers = [p for p in town.payers if p is not careless]
    found = [f"{p.name}: {fault}" for p in payers for fault in faults_of(bench, p, paid[p.name])]
    none("each bill is paid once, as its payer was told; balances agree", found)
    again = [sum(bool(n.get("duplicate")) for n in p.notes) for p in payers]
    check(all(again), f"each payer has sent what was recorded already: {sum(again)} times in all")
    positions = sorted(position for bills in paid.values() for times in bills.values()
                       for position, _ in times)
    town.wait(lambda: all(positions[-1] in w.positions[-1:] for w in town.watchers),
              "the watchers reach the end")
    for watcher in town.watchers:
        found = gaps_of(watcher, positions)
        none(f"{watcher.name} has missed nothing in {watcher.lives} lives", found)
    return payers


def set_up(bench, args, why):
    names, net = harness.lab_module.INSTITUTIONS[:3], None
    try:
        if why:
            raise OSError(why)
        net = isolate.Net(os.path.join(args.build, "tests", "integration", "wire"),
                          names + PLACES, args.seed)
    except OSError as error:
        print(f"SKIP: nobody is cut off: {error}")
    bench.up(3, 500, ["--no-start", *(f"--host={net.addresses[n]}" for n in names if net)], False)
    for name in names:
        if net:
            bench.lab.facts["nodes"][name]["within"] = net.within(name)
        bench.start(name)
    bench.wait_well(120)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    return net


def main(bench, args):
    """Payments by both libraries under faults of nodes and of the programs; see the file's head."""
    if args.payers < 4 or args.payments < args.payers * (args.rounds + 8):
        raise ValueError("at least 4 payers, each with 8 bills more than there are rounds")
    library = python_package.installed(args.build)
    installed = typescript_package.installed(args.build)
    os.rmdir(bench.folder)  # enter() begins the test again, without a way to any registry
    why = isolate.enter()
    programs = shutil.copytree(os.path.join(CLIENTS, "libraries"), bench.folder + "/programs")
    os.symlink(os.path.join(installed, "node_modules"), os.path.join(programs, "node_modules"))
    net = set_up(bench, args, why)
    nemesis = Nemesis(bench, Access(bench.lab.folder, bench.folder), net, {})
    town = Town(bench, net, library)
    try:
        town.found(args.payers, len(bench.lines("ledger", "watch")))
        for number in range(args.rounds):
            one_round(town, nemesis, args, number)
        careless = town.program("careless", "payer.py", PLACES[0], ["sent"], "careless", None,
                                "careless")
        town.payers.append(careless)
        careless.tell(3)
        town.wait(lambda: all(len(p.positions) == p.order for p in town.payers), "all is paid")
        none("no node died that was not killed", nemesis.deaths)
        payers = judge(bench, town, careless)
    finally:
        for program in town.payers + town.watchers:
            program.end()
    print(f"faults: {dict(nemesis.counts)}")
    print(f"{sum(p.order for p in payers)} payments from {len(payers)} processes in "
          f"{sum(p.lives for p in payers)} lives, seed {args.seed}: each exactly once")


if __name__ == "__main__":
    harness.main(main, strict_reads=False, payments=240, payers=4, rounds=3, longest=1.2, seed=1)
