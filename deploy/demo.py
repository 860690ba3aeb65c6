#!/usr/bin/env python3
"""Concordat in five minutes: three institutions settle a month of a solar community.

Builds, starts the nodes of a city, an energy supplier and a social service on this machine, deploys
contracts/solar.rules, imports a month of readings, kills the leader in the middle of it, closes the
month and shows a household's bill. It ends with the address of the pages and that household's code;
at a terminal they stay up until you press Enter. Everything it starts it stops, unless you say
--keep.

This is the older contract `solar`. New communities use `community`, with PDF files and direct
debits: start with `deploy/demo energy`, or `deploy/demo energy --lyon` if the producers sell.
"""
import argparse
import ast
import datetime
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import zoneinfo

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(0, ROOT)
from apps.common.demo import Failure, build_programs  # noqa: E402
from apps.energy.demo import people  # noqa: E402
from apps.energy.demo.readings import (  # noqa: E402
    generate, import_and_kill_leader, instant, month_bounds, survey, wait_for_agreement)

LAB = os.path.join(ROOT, "deploy", "lab")
CONTRACT, ORGANISER, GRID = "solar.roquefort", "pmo.roquefort", "enedis"
ZONE = zoneinfo.ZoneInfo("Europe/Paris")  # as the contract says
EPILOG = """examples:
  deploy/demo                        with generated readings of last month
  deploy/demo --data november.xlsx   with yours, as the grid operator gives them or as a table
  deploy/demo --data november/*.csv  one file a meter
  deploy/demo --keep                 leaves the nodes running and says how to use them
"""


def say(text=""):
    print(text, flush=True)


def step(text):
    say(f"\n== {text}")


def run(*command, quiet=False):
    done = subprocess.run(command, text=True, stdout=subprocess.PIPE if quiet else None)
    if done.returncode != 0:
        if quiet:
            sys.stderr.write(done.stdout)
        raise Failure(f"`{' '.join(command)}` ended with code {done.returncode}")
    return done.stdout


def write_contract(path, first_day):
    """The contract as shipped, as the first version on this ledger, in force not after the data."""
    with open(os.path.join(ROOT, "contracts", "solar.rules"), encoding="utf-8") as f:
        text = f.read()
    found = re.search(r"version \d+ effective (\d{4}-\d\d-\d\d)( replaces \d+)?", text)
    effective = min(found.group(1), first_day.isoformat())
    text = text.replace(found.group(0), f"version 1 effective {effective}", 1)
    with open(path, "w", encoding="utf-8") as f:
        f.write(text)
    write_policy(path, 1)
    return effective


def write_policy(contract, version):
    """The delivered read policy, beside that version of the contract."""
    with open(os.path.join(ROOT, "contracts", "solar.access"), encoding="utf-8") as f:
        text = re.sub(r"for version \d+", f"for version {version}", f.read(), count=1)
    with open(contract.removesuffix(".rules") + ".access", "w", encoding="utf-8") as f:
        f.write(text)


# ---- the steps ----

class Demo:
    def __init__(self, args):
        self.args = args
        self.folder = tempfile.mkdtemp(prefix="concordat-demo-")
        self.lab = os.path.join(self.folder, "lab")
        self.cli = os.path.join(args.build, "cli", "concordat")
        self.listing = os.path.join(self.folder, "points.csv")
        self.people = os.path.join(self.folder, "people.csv")

    def concordat(self, *arguments, quiet=False):
        return run(self.cli, *arguments, "--profile", os.path.join(self.lab, "profile.json"),
                   quiet=quiet)

    def build(self):
        build_programs(pathlib.Path(self.args.build))
        say(f"built in {os.path.relpath(self.args.build)}")

    def found(self):
        run(LAB, "up", "--nodes", "3", "--strict-reads", "--gateways", "--dir", self.lab,
            "--gateway-host", "localhost", "--build", self.args.build)

    def readings(self):
        paths = self.args.data
        if not paths:
            paths = [os.path.join(self.folder, "readings.csv")]
            generate(paths[0], ZONE)
            say("these readings are GENERATED: an invented community, not anybody's data")
        found = survey(self.cli, paths)
        self.points, self.slots = found.points, len(found.starts)
        self.first, self.last = found.starts[0], found.starts[-1]
        # This list stays with the organiser: the ledger need not know real ids.
        with open(self.listing, "w", encoding="utf-8") as f:
            f.write("id,point\n")
            f.writelines(f"{meter},{point}\n" for point, meter in found.ids.items())
        day = datetime.datetime.fromtimestamp
        say(f"{' '.join(paths)}: {self.slots} slots of {len(self.points)} points, "
            f"{day(self.first, ZONE):%Y-%m-%d %H:%M} to {day(self.last, ZONE):%Y-%m-%d %H:%M}")
        return paths

    def deploy(self):
        first_day = datetime.datetime.fromtimestamp(self.first, ZONE).date().replace(day=1)
        path = os.path.join(self.folder, "solar.rules")
        effective = write_contract(path, first_day)
        say(f"contracts/solar.rules, in force from {effective}, signed by all three institutions")
        self.concordat("contract", "test", path)
        self.concordat("contract", "deploy", path)

    def admit(self):
        path = os.path.join(self.folder, "admit.jsonl")
        with open(path, "w", encoding="utf-8") as f:
            for i, point in enumerate(self.points):
                arguments = {"meter": point}
                if point[0] == "p":
                    arguments["price"] = f"0.{12 + i % 4}000 EUR/kWh"
                f.write(json.dumps({"action": "admit", "args": arguments}) + "\n")
        self.concordat("submit", CONTRACT, "--events", path, "--as", ORGANISER, quiet=True)
        producers = sum(p[0] == "p" for p in self.points)
        say(f"{len(self.points) - producers} members and {producers} producers are admitted")

    def load(self, paths):
        command = [self.cli, "community", "import", "readings", *paths, "--contract", CONTRACT, "--as", GRID,
                   *(["--points", self.listing] if os.path.getsize(self.listing) > 10 else []),
                   "--profile", os.path.join(self.lab, "profile.json")]
        if not import_and_kill_leader(command, pathlib.Path(self.lab), self.slots,
                                      lambda text: say(f"\n-- {text}")):
            raise Failure("the import did not end well")

    def wait_level(self):
        height, digest = wait_for_agreement(self.cli, pathlib.Path(self.lab))
        say(f"all three nodes: height {height}, digest {digest}")

    def close(self):
        day, _ = month_bounds(datetime.datetime.fromtimestamp(self.first, ZONE).date())
        closed = []
        while instant(day, ZONE) <= self.last:
            _, following = month_bounds(day)
            if instant(following, ZONE) > time.time():
                say(f"{day:%Y-%m} is not over yet and stays open")
            else:
                self.concordat("submit", CONTRACT, "close", "--as", ORGANISER, "--arg",
                               f"period={day.isoformat()}")
                closed.append(f"{day:%Y-%m}")
            day = following
        return closed

    def list_people(self):
        """Names, addresses and bank accounts are not on the ledger; these are invented."""
        parties = {"organiser": ORGANISER, "supplier": "supplier.surplus",
                   "tax_office": "tax.office"}
        rows = [{"party": parties[role], **row} for role, row in people.roles().items()]
        rows += [{"party": point, **row} for point, (_, row) in people.members(self.points).items()]
        people.write(self.people, rows)
        stored = pathlib.Path(self.lab, "ville/gateway/directory", CONTRACT)
        stored.mkdir(parents=True, exist_ok=True)
        shutil.copy(self.people, stored / f"{ORGANISER}.csv")
        say(f"invented names and bank accounts, for --people and the pages: {self.people}")

    def bill(self, household, month):
        page = os.path.join(self.args.build, "demo-bill.html")
        command = ["bill", CONTRACT, month, "--member", household, "--people", self.people]
        self.concordat(*command)
        self.concordat(*command, "--html", page, quiet=True)
        say(f"to read and print, with the reason for each line: {os.path.relpath(page)}")

    def propose(self, closed):
        """For the council's page: the city would lower the fee, from the month after next."""
        path = os.path.join(self.folder, "solar.rules")
        with open(path, encoding="utf-8") as f:
            text = f.read()
        start = month_bounds(month_bounds(datetime.datetime.now(ZONE).date())[1])[1]
        text = re.sub(r"version 1 effective \S+", f"version 2 effective {start} replaces 1", text)
        text = re.sub(r"(term member_fee: .*)", rf"\1, 0.00400 EUR/kWh from {start}", text)
        with open(path, "w", encoding="utf-8") as f:
            f.write(text)
        write_policy(path, 2)
        self.concordat("proposal", "new", "contract", path, "--note", "A lower fee for members",
                       "--key", f"ville={self.lab}/ville/keys/governance.key",
                       *(["--backtest", closed[-1]] if closed else []))

    def invite(self, household):
        with open(os.path.join(self.lab, "lab.json"), encoding="utf-8") as f:
            if not json.load(f)["pages"]:
                say("there are none: npm could not build them; `pages/build build/pages` says why")
                return
        letter = json.loads(self.concordat("party", "invite", household, "--as", "ville.officer",
                                           "--json", quiet=True))
        say(f"At {letter['address'].partition('#')[0]} sign in\n"
            f"  as the community's manager  with the key file {self.lab}/parties/{ORGANISER}.key\n"
            f"                              and sign readings with {self.lab}/parties/{GRID}.key\n"
            f"  as council or operator      with the token in {self.lab}/gateway.token\n"
            f"                              and vote with {self.lab}/energie/keys/governance.key\n"
            f"  as household {household:14} with the code {letter['code']}, or simply open\n\n"
            f"  {letter['address']}\n\n"
            "The manager prints the bills and orders the direct debits; the people list is stored\n"
            "already. The council votes on the lower fee, the operator checks the nodes, and the\n"
            "household reads its bill: one invoice from each seller.\n")
        if self.args.keep:
            return
        if not (sys.stdin.isatty() and sys.stdout.isatty()):
            say("this is no terminal, so the pages end here; --keep leaves them running")
            return
        try:
            input("The pages are there until you press Enter. ")
        except (EOFError, KeyboardInterrupt):
            say()

    def show(self, household, closed):
        step(f"The account of household {household}")
        self.concordat("statement", "show", f"{CONTRACT}/wallet[{household}]", "--limit", "1000")
        step("The trial balance")
        self.concordat("account", "check")
        step("The nodes")
        subprocess.run([self.cli, "status", "--profile", os.path.join(self.lab, "profile.json")])
        if closed:
            step(f"The bill of household {household} for {closed[-1]}")
            self.bill(household, closed[-1])

    def run(self):
        began = time.time()
        if not self.args.no_build:
            step("Set up and build")
            self.build()
        step("Found a ledger: ville, energie, social, each with its own keys and node")
        self.found()
        step("Readings")
        paths = self.readings()
        step("Deploy the contract")
        self.deploy()
        step("Admit members and producers")
        self.admit()
        self.list_people()
        step("Import the readings, signed by the grid operator")
        self.load(paths)
        self.wait_level()
        step("Close the month")
        closed = self.close()
        say(f"closed: {', '.join(closed) or 'nothing'}")
        household = next((p for p in self.points if p[0] == "c"), self.points[0])
        self.show(household, closed)
        step("Propose a new version, on which the institutions have yet to vote")
        self.propose(closed)
        say(f"\ndone in {time.time() - began:.0f} s")
        step("The pages")
        self.invite(household)

    def end(self):
        kept = os.path.exists(os.path.join(self.lab, "lab.json")) and self.args.keep
        if kept:
            relative = os.path.relpath(self.cli)
            say(f"\nthe nodes go on. Use them:\n"
                f"  export CONCORDAT_PROFILE={self.lab}/profile.json\n"
                f"  {relative} status\n"
                f"  {relative} rows {CONTRACT} member\n"
                f"  {relative} watch --from 0 | tail\n"
                f"stop them and remove everything:\n"
                f"  deploy/lab down --dir {self.lab} && rm -r {self.folder}")
            return
        if os.path.exists(os.path.join(self.lab, "lab.json")):
            subprocess.run([LAB, "down", "--dir", self.lab], stdout=subprocess.DEVNULL)
        shutil.rmtree(self.folder, ignore_errors=True)
        say("everything that was started is stopped and removed")


def list_stories() -> str:
    lines = ["", "other uses, as deploy/demo STORY [--help]:"]
    for path in sorted(pathlib.Path(ROOT, "apps").glob("*/story.py")):
        summary = ast.get_docstring(ast.parse(path.read_bytes())) or ""
        lines.append(f"  {path.parent.name:10} " + summary.partition("\n")[0])
    return "\n".join(lines)


def main():
    parser = argparse.ArgumentParser(prog="deploy/demo", description=__doc__,
                                     epilog=EPILOG + list_stories(),
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--data", metavar="FILE", nargs="+",
                        help="your readings instead of generated ones")
    parser.add_argument("--keep", action="store_true", help="leave the nodes running")
    parser.add_argument("--build", default=os.path.join(ROOT, "build"), help="build directory")
    parser.add_argument("--no-build", action="store_true", help="use the programs as they are")
    args = parser.parse_args()
    args.build = os.path.abspath(args.build)
    demo = Demo(args)
    for number in (signal.SIGHUP, signal.SIGTERM):  # a terminal that is closed leaves no nodes
        signal.signal(number, signal.default_int_handler)
    try:
        demo.run()
        return 0
    except Failure as failure:
        print(f"demo: {failure}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("demo: interrupted", file=sys.stderr)
        return 1
    finally:
        demo.end()


if __name__ == "__main__":
    sys.exit(main())
