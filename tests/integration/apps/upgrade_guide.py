"""An installation of release 0.6.0 with a community, a care scheme and a tax follows
docs/how-to/operate/upgrade.md. No balance changes, and the work that was open is finished.

The release's own demos fill the ledger. They run without gateways, so no browser is needed.
"""
import datetime
import importlib
import json
import re
import shutil
import sys
import time
from pathlib import Path
from zoneinfo import ZoneInfo

import guide
import harness
import play_bank
import releases
import wall_clock
from harness import check, equal, wait_for

RELEASE_0_6 = "3bda9511"
ZONE = "Europe/Paris"
PROPOSER, VOTER = "ville", "energie"
# Wh in every quarter-hour. The roof supplies all, and no amount needs rounding.
WH = {"c01": 2500, "c02": 5000, "c03": 7500, "p01": 15000}
CENTS_PER_10_KWH = 174  # 0.14 EUR/kWh, a fee of 0.005 EUR/kWh, and 20 % VAT
# 31 % of the demo's bases, less 200 EUR each.
TAX_CENTS = {"TF-1001": 62000, "TF-1003": 48980}
PART_PAID_CENTS, REMINDER_FEE_CENTS, DAYS_TO_PAY = 20000, 750, 45
STRANGERS_IBAN = play_bank.iban("FR", 9)
# `care apply` finds these in the release's demo.
KNOWN_WARNINGS = """
no_warning() {
    ! grep '^concordat: warning: ' "$OUTPUT" |
        grep -v -e 'no strict reads' -e 'too few serving officers' -e 'checks the new accounts'
}"""


def module(name):
    """Of the release, once main() has put its source first on the path."""
    return importlib.import_module(f"apps.{name}")


def story_without_gateways(bench, managers):
    """Founds the ledger, and returns the release's Story, which all its demos then share."""
    demo = module("common.demo")

    class Story(demo.Story):
        def ignore(self, *_arguments, **_options):
            pass

        found = configure_gateway = invite = link = ignore

        def run(self, *words, **options):
            """As the changelog asks of a script."""
            return super().run(*(word for word in words if word != "--strict"), **options)

        def submit(self, signers, contract, event, /, **arguments):
            reply = super().submit(signers, contract, event, **arguments)
            self.facts[event] = {"arguments": arguments, "reply": reply}  # the latest of each
            return reply

    story = Story(None, Path(bench.lab.folder), Path(bench.build), [])
    story.zone_override = story._zone = ZONE
    story.lab("up", "--build", bench.build, "--zone", ZONE, "--apart",
              "--election-ms=3000", "--invitation-days=30", "--directory", "--requests",
              *(f"--manager={party}" for party in managers))
    bench.lab.load()
    (story.folder / "directory").mkdir(mode=0o700)
    return story


class Office:
    """An application's contract, the party that keeps its people list, and its bank."""

    def __init__(self, story, app, contract, party, iban):
        self.story, self.contract, self.party = story, contract, party
        self.bank = play_bank.Bank(iban)
        self.people = []  # whose dues are compared
        story.files = module("common.demo").ROOT / "apps" / app / "demo"

    def run(self, *arguments):
        return self.story.run(*arguments, party=self.party)

    def order(self, *options):
        """Exports one bank file, which is due in three weeks."""
        out = self.story.folder / f"orders-{time.monotonic_ns()}"
        self.run("bank", "export", self.contract, "--out", out, *options,
                 f"--due={self.story.today() + datetime.timedelta(21)}")
        [path] = out.glob("*.xml")
        return path

    def book_statement(self):
        path = self.story.folder / f"statement-{time.monotonic_ns()}.xml"
        self.run("bank", "import", self.contract, self.bank.write(str(path)))

    def dues(self, party):
        return json.loads(self.run("dues", "show", self.contract, party, "--json"))["cases"]

    def open_cents(self, party):
        return sum(case["open_cents"] for case in self.dues(party))


class Community(Office):
    """Of the first month's invoices, one is paid, one is open, and one has an open debit order."""

    def __init__(self, story):
        energy, people = module("energy.story"), module("energy.demo.people")
        super().__init__(story, "energy", energy.CONTRACT, energy.MANAGER,
                         people.roles()["organiser"]["iban"])
        self.months = [module("care.story").month(story, offset) for offset in (-2, -1, 0)]
        story.register(self.party)
        story.deploy("community", effective=self.months[0])
        readings = story.write("readings.csv", f"ts,{','.join(WH)}\n" + "".join(
            f"{start},{','.join(map(str, WH.values()))}\n"
            for month in (0, 1) for start in self.starts(month)))
        survey = module("energy.demo.readings").Survey(list(WH), {}, [])
        self.demo = energy.Community(story, survey, story.folder / "documents")
        self.demo.admit()
        self.people = [f"{self.contract}.m{number}" for number, _ in self.demo.members.values()]
        self.paid, self.unpaid, self.debited, _ = self.people
        self.run("community", "import", "readings", self.contract, readings, "--plausible",
                 "--points", self.demo.people, "--as", self.party)
        self.demo.bill(self.months[0])
        [invoice] = self.demo.invoices[self.paid]
        self.bank.receive(story.today(), self.invoice_cents("c01", 0),
                          self.demo.members["c01"][1]["iban"], invoice["number"])
        self.book_statement()
        self.open_order = self.order("--only=collect", f"--except={self.unpaid}")

    def starts(self, month):
        instant = module("energy.demo.readings").instant
        return range(*(instant(day, ZoneInfo(ZONE)) for day in self.months[month:month + 2]), 900)

    def invoice_cents(self, meter, month):
        cents = len(self.starts(month)) * WH[meter] * CENTS_PER_10_KWH / 10_000
        assert cents == int(cents)
        return int(cents)

    def go_on(self):
        [batch] = self.bank.read(self.open_order)
        again = self.story.folder / "again"
        self.run("bank", "export", self.contract, "--batch", batch.name, "--out", again)
        equal((again / self.open_order.name).read_bytes(), self.open_order.read_bytes(),
              "the archive returns the bank file of 0.6.0")
        equal([debit.cents for debit in self.bank.take(self.open_order)],
              [self.invoice_cents("c03", 0)], "it debits one invoice")
        self.book_statement()
        equal(self.open_cents(self.debited), 0, "which a statement settles")
        bills = self.demo.bill(self.months[1])
        second = [self.invoice_cents(meter, 1) for meter in ("c01", "c02", "c03")]
        equal([bill["bought_gross_cents"] for bill in bills], second, "the next month is invoiced")
        second[1] += self.invoice_cents("c02", 0)
        equal([debit.cents for debit in self.bank.take(self.order("--only=collect"))], second,
              "and is collected together with the invoice that was open")


class Care(Office):
    """One claim is paid, one is approved, one is held, and a month's hours await approval."""

    def __init__(self, story):
        self.demo = care = module("care.story")
        super().__init__(story, "care", care.CARE, care.PAYER, play_bank.iban("NL", 1))
        care.enable_checks = story.ignore  # needs gateways
        care.set_up(story)
        self.people = [care.ELS, care.LINDE, care.NOOR, care.DAAN]
        self.bank.take(self.order("--only=pay", f"--except={care.LINDE}"))
        self.book_statement()

    def saturdays_cents(self, offset):
        """Three hours of day care at 48 EUR on each."""
        first, following = (self.demo.month(self.story, n) for n in (offset, offset + 1))
        days = (first + datetime.timedelta(n) for n in range((following - first).days))
        return sum(3 * 4800 for day in days if day.isoweekday() == 6)

    def go_on(self):
        story, care = self.story, self.demo
        story.submit(care.MOTHER, self.contract, "submit", budget_id="B-1041", no=2, attempt=1,
                     before=care.month(story, 0), handed_over=story.today(),
                     **story.facts["hand_over"]["arguments"])
        equal([(-paid.cents, paid.iban) for paid in self.bank.take(self.order("--only=pay"))],
              [(self.saturdays_cents(-2) + self.saturdays_cents(-1), play_bank.iban("NL", 4))],
              "hours that 0.6.0 received are approved, and paid with the claim that was open")


class Tax(Office):
    """One bill is paid, one is paid in part, and two are open."""

    def __init__(self, story):
        tax = module("tax.story")
        super().__init__(story, "tax", tax.CONTRACT, tax.OFFICE, tax.IBAN)
        tax.set_up(story)
        self.people = [f"annecy.c{number}" for number in (1001, 1002, 1003)]
        self.bank.receive(story.today(), TAX_CENTS["TF-1003"], STRANGERS_IBAN, "TF-1003")
        self.bank.receive(story.today(), PART_PAID_CENTS, STRANGERS_IBAN, "TF-1001")
        self.book_statement()

    def bills(self):
        return {case["id"]: case["open_cents"]
                for party in self.people for case in self.dues(party) if case["open_cents"]}

    def go_on(self):
        rest = TAX_CENTS["TF-1001"] - PART_PAID_CENTS
        equal(self.bills()["TF-1001"], rest, "a tax bill of 0.6.0 is open in part")
        self.bank.receive(self.bank.told + datetime.timedelta(1), rest, STRANGERS_IBAN, "TF-1001")
        self.book_statement()
        equal(sorted(self.bills()), ["TF-1002", "TF-1004"], "a payment of the rest settles it")

    def check_reminders(self, bench, clock):
        before = self.bills()
        clock.advance(DAYS_TO_PAY + 10)
        bench.wait_for_clocks()
        wanted = {bill: cents + REMINDER_FEE_CENTS for bill, cents in before.items()}
        wait_for(self.bills, f"the bills are {wanted}", lambda bills: bills == wanted, 60)
        equal(bench.lines("timer", "list", "--refused", profile=bench.auditor_profile), [],
              "the timers of 0.6.0 charge each overdue bill one fee, and none is refused")


class Books:
    """What no step of the guide may change, as the release reports it."""

    def __init__(self, bench, story, offices):
        self.bench, self.offices = bench, offices
        claim = story.facts["submit"]["reply"]
        self.receipt, self.policy = bench.lab.path("old.receipt"), bench.lab.path("old.policy")
        story.run("receipt", "get", claim["party"], claim["request_id"], "--out", self.receipt,
                  party=claim["party"])
        bench.run("ledger", "get-policy", "--out", self.policy)
        bench.auditor()
        self.recorded = self.read()
        for office in offices:
            check(any(map(office.open_cents, office.people)), f"{office.contract} has open dues")
        check(self.recorded["timers"], "timers are waiting")
        harness.note(f"{sum(line['accounts'] for line in bench.trial_balance()['lines'])} accounts")

    def read(self):
        bench, auditor = self.bench, self.bench.auditor_profile
        trial = bench.trial_balance()
        assert trial["balanced"]
        facts = {"timers": bench.lines("timer", "list", profile=auditor)}
        for line in trial["lines"]:
            family = f"{line['contract']}/{line['family']}"
            accounts = bench.lines("account", "list", family, profile=auditor)
            assert len(accounts) == line["accounts"], family
            facts[f"trial balance of {family}"] = line
            facts[f"accounts of {family}"] = [account | {"height": None} for account in accounts]
        for office in self.offices:
            for party in office.people:
                facts[f"dues of {party}"] = office.dues(party)
        return facts

    def check_unchanged(self, when):
        now = self.read()
        equal({name: (self.recorded.get(name), now.get(name)) for name in self.recorded | now
               if self.recorded.get(name) != now.get(name)}, {},
              f"{when}: balances, dues and timers are unchanged")
        self.bench.run("receipt", "verify", self.receipt, "--policy", self.policy)
        for office in self.offices:
            office.run("directory", "verify", office.contract)
        harness.note("the old receipt, the people lists and the archives verify")


def upgrade_programs(bench, story, books, build):
    """The guide's rolling upgrade. The release's command stays in use until the nodes are done."""
    versions = dict.fromkeys(bench.nodes, releases.version_of(bench.build))
    for _ in bench.nodes:
        node = bench.json("upgrade", "status", code=(0, 1))["next"]
        node = node or min(set(bench.nodes) - {bench.leader()})
        releases.run_as(bench, node, build)
        versions[node] = releases.version_of(build)
        releases.check_versions(bench, versions, 0 if len(set(versions.values())) == 1 else 1)
        books.check_unchanged(f"with {node} upgraded")
    bench.build = build
    bench.cli = story.cli = harness.lab_module.binary(build, "concordat")
    books.check_unchanged("with the new command")
    bench.raise_to_current()
    books.check_unchanged("at the newest feature level")


def follow(bench, step):
    """One institution runs a step's commands, and another votes. Returns what they printed."""
    def blank(match):  # so that a failure still names the page's line
        return "\n" * match[0].count("\n")

    only_step = [(rf"(?s)\A.*?\n## Upgrade the contracts\n.*?\n(?=### {step}\. )", blank),
                 (r"(?s)(?<=\S)\n+#+ [^\n]*\n\n.*", "\n")]  # from the next step on
    proposer, voter = (bench.lab.path(name, "profile.json") for name in (PROPOSER, VOTER))
    guide.run(bench, "how-to/operate/upgrade.md", only_step,
              f"export CONCORDAT_PROFILE={proposer}{KNOWN_WARNINGS}")
    numbers = [str(line["number"]) for line in bench.lines("proposal", "list", profile=voter)]
    if numbers:
        bench.run("proposal", "vote", *numbers, "yes", profile=voter)
        wait_for(lambda: not bench.lines("proposal", "list"), "the proposals are decided")
    return Path(bench.folder, ".output").read_text("utf-8")


def templates(bench):
    """The template line of each contract that has one."""
    names = {line["name"] for line in bench.lines("contract", "list")}
    sources = {name: bench.run("contract", "get", name).stdout for name in names}
    return {name: found[1] for name, source in sources.items()
            if (found := re.search(r"(?m)^// Template: (.*)", source))}


def upgrade_contracts(bench, story, books):
    before = templates(bench)
    settings = (story.folder / "scheme.yaml").read_text("utf-8")
    Path(bench.folder, "rijnstad.yaml").write_text(settings, "utf-8")
    shutil.copy(story.folder / "people.csv", bench.folder)
    for step in 2, 3:
        follow(bench, step)
        books.check_unchanged(f"after step {step}")
    check("warning" not in follow(bench, 4), "no upgrade is unfinished")
    after = templates(bench)
    equal(sorted(after[name].split()[1] for name in before if before[name] != after[name]),
          ["care", "care-office", "care-recovery", "community", "documents", "mandates", "tax"],
          f"of {len(before)} contracts from templates, those with a new version are upgraded")


def main(bench, _args):
    current, bench.build = bench.build, releases.released(RELEASE_0_6)
    bench.cli = harness.lab_module.binary(bench.build, "concordat")
    sys.path.insert(0, str(Path(bench.build).parent / "source"))
    clock = wall_clock.Clock(current, bench.folder)
    care = module("care.story")
    story = story_without_gateways(
        bench, [module("energy.story").MANAGER, care.OFFICE, care.CITY, care.PAYER])
    offices = [Community(story), Care(story), tax := Tax(story)]
    books = Books(bench, story, offices)

    upgrade_programs(bench, story, books, current)
    upgrade_contracts(bench, story, books)

    for office in offices:
        office.go_on()
    now = books.read()
    check(all(any(now[name] != old for name, old in books.recorded.items()
                  if name.startswith(f"accounts of {office.contract}/")) for office in offices),
          "the comparison sees that this work has changed balances in each contract")
    tax.check_reminders(bench, clock)
    check(bench.trial_balance()["balanced"], "the books still balance")
    bench.wait_level()


if __name__ == "__main__":
    harness.main(main)
