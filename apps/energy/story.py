"""An energy community bills its members: from meter files to invoices and direct debits.

Three institutions import two months of readings while their leader is killed. The first month is
invoiced: three households pay at once, and direct debits are ordered for the others. The second is
invoiced, and left for the manager to collect in the web UI. Names, prices and the bank are
invented, also with --data.

With --lyon, a French operation bills last month instead: the producers sell, Enedis applies the
key, and a correction gives credit notes. Its members, their numbers and Enedis are invented.

The documents stay in BUILD/demo-energy until the next run; with --dir, they are in DIR/documents.

examples:
  deploy/demo energy
  deploy/demo energy --lyon
  deploy/demo energy --data november/*.csv --keep
"""
import argparse
import json
import math
import shutil
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

from apps.common.demo import Failure, Story, main, short_path
from apps.energy.demo import bank, lyon_story, people, readings

CONTRACT, MANAGER = "solar.roq", "roq.office"
ZONE = "Europe/Paris"
EARLY_PAYERS = 3
QUARTER_HOURS_PER_DAY = 96
# What the importer asks for when a file is ambiguous.
FILE_OPTIONS = ("unit", "stamped", "dates", "decimal", "step", "steps", "meter-id", "column",
                "mapping", "leave-out")


def add_options(parser: argparse.ArgumentParser) -> None:
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--lyon", action="store_true",
                        help="a French operation with a key, selling producers and e-invoices")
    choice.add_argument("--data", metavar="FILE", nargs="+", type=Path,
                        help="your grid operator's files instead of generated readings")
    for name in FILE_OPTIONS:
        parser.add_argument(f"--{name}", action="append", default=[], dest=name, metavar="VALUE",
                            help="for --data, as in `concordat community import readings`")


class Community:
    """The manager's work, done with her key alone."""

    def __init__(self, story: Story, survey: readings.Survey, out: Path) -> None:
        self.story = story
        self.survey = survey
        self.members = people.members(survey.points)
        self.out = out  # for the documents; admit() empties it
        self.people = self.out / "members.csv"
        self.due: str | None = None  # of the latest invoices
        self.invoices: dict[str, list[Any]] = {}  # of all months so far, by party

    def admit(self) -> None:
        producers = sum(point.startswith("p") for point in self.members)
        self.story.step(f"Admit {len(self.members) - producers} households and "
                        f"{producers} producers")
        rows = [{"member number": role, **row} for role, row in people.roles().items()]
        for point, (number, row) in self.members.items():
            row = {"member number": str(number), **row, "meter": self.survey.ids.get(point, point)}
            if point.startswith("p"):
                row["price"] = f"0.{10 + number % 4}"
            rows.append(row)
        shutil.rmtree(self.out, ignore_errors=True)
        self.out.mkdir()
        people.write(self.people, rows)
        self.story.run("community", "import", "members", CONTRACT, self.people,
                       party=MANAGER)

    def import_readings(self, source: list[str | Path]) -> None:
        story, log = self.story, self.out / "import.log"
        command: list[str | Path] = [
            story.cli, "community", "import", "readings", CONTRACT, *source, "--as",
            MANAGER,
            "--points", self.people, "--profile", story.folder / f"as-{MANAGER}/profile.json"]
        if story.args.data:  # the demo bills the ledger's shares, whatever the file has
            command.append("--ignore-allocation")
        days = math.ceil(len(self.survey.starts) / QUARTER_HOURS_PER_DAY)
        with log.open("w", encoding="utf-8") as file:
            if not readings.import_and_kill_leader(command, story.folder, days, story.detail, file):
                raise Failure(f"the import failed:\n{log.read_text(encoding='utf-8')}")
        height, digest = readings.wait_for_agreement(story.cli, story.folder)
        story.detail(f"all three nodes agree: height {height}, digest {digest[:16]}")
        if story.args.data:
            story.detail(f"totals, gaps and unread columns: {short_path(log)}")

    def bill(self, month: date) -> list[Any]:
        """Closes the month, and returns the bills of the members who get an invoice."""
        period = f"{month:%Y-%m}"
        drafts = self.story.run("invoice", "write", CONTRACT, period, "--draft", "--json",
                                party=MANAGER)
        incomplete = sorted({issue["meter"] for line in drafts.splitlines()
                             for issue in json.loads(line)["readings"]})
        self.story.run("community", "close", CONTRACT, period,
                       *(f"--excuse={meter}" for meter in incomplete), party=MANAGER)
        output = self.story.run("invoice", "write", CONTRACT, period,
                                "--out", self.out / period, "--json", party=MANAGER)
        bills = [json.loads(line) for line in output.splitlines()]
        buyers = [bill for bill in bills if bill["bought"]]
        total = Decimal(sum(bill["bought_gross_cents"] for bill in buyers)) / 100
        self.story.step(f"Bill {period}: {len(buyers)} invoices for {total:.2f} EUR, and "
                        f"{sum(len(bill['sold']) for bill in bills)} credit notes for producers"
                        + (f"; {len(incomplete)} meters with gaps" if incomplete else ""))
        for bill in buyers:
            self.invoices.setdefault(bill["party"], []).extend(bill["bought"])
        if buyers:
            [invoice] = buyers[0]["bought"]
            self.due = invoice["due"]
            self.story.detail(f"{buyers[0]['name']}, {Decimal(invoice['gross_cents']) / 100:.2f} "
                              f"EUR: {short_path(self.out / period / invoice['file'])}.pdf")
        return buyers

    def book_transfers(self, payers: list[str]) -> None:
        """The statement cannot show the direct debits: they are due after today, and a payment
        with a future date would be in a member's wallet but not yet in today's books."""
        story = self.story
        rows = {f"{CONTRACT}.m{number}": row for number, row in self.members.values()}
        transfers = [bank.Transfer(rows[party]["name"], rows[party]["iban"],
                                   Decimal(invoice["gross_cents"]) / 100, invoice["number"])
                     for party in payers for invoice in self.invoices[party]]
        story.step(f"Book a simulated bank's statement of today: {len(transfers)} invoices are "
                   "paid by transfer")
        statement = self.out / "statement.xml"
        account = people.roles()["organiser"]["iban"]
        statement.write_text(bank.statement_for(account, story.today(), transfers), "utf-8")
        story.run("bank", "import", CONTRACT, statement, party=MANAGER)
        story.detail(f"bank and ledger agree: {short_path(statement)}")

    def order_debits(self, excepted: list[str]) -> None:
        story = self.story
        export = story.query("bank", "export", CONTRACT, "--only=collect",
                             f"--due={self.due}", "--out", self.out,
                             *(f"--except={party}" for party in excepted), party=MANAGER)
        debits = sum(len(batch["orders"]) for batch in export["batches"])
        story.step(f"Order {debits} direct debits, due on {export['batches'][0]['due']}")
        for file in sorted(self.out.glob("DD*.xml")):
            story.detail(short_path(file))

    def collect(self, left_count: int) -> None:
        """Leaves the first debtors to the manager. If there is anybody else, one is debited."""
        debtors = [party for party in sorted(self.invoices) if party.startswith(f"{CONTRACT}.m")]
        left, others = debtors[:left_count], debtors[left_count:]
        if len(others) > 1:
            self.book_transfers(others[:-1][:EARLY_PAYERS])
        if others:
            self.order_debits(excepted=left)

    def settle(self, months: list[date]) -> None:
        """Leaves the manager the last month to collect or, of a single month, one household."""
        if len(months) == 1:
            self.bill(months[0])
            self.collect(left_count=1)
        elif months:
            for month in months[:-1]:
                self.bill(month)
            self.collect(left_count=0)
            self.bill(months[-1])

    def invite(self) -> None:
        story = self.story
        for role, prefix, task in (("household", "c", "sees her energy and downloads her invoice"),
                                   ("producer", "p", "sees what its roof has earned")):
            points = [point for point in self.members if point.startswith(prefix)]
            if points:
                number, row = self.members[points[0]]
                story.invite(role, f"{CONTRACT}.m{number}", hint=f"{row['name']} {task}")
        story.invite("manager", MANAGER, hint="collects the unpaid invoices and pays the producers")
        story.link("operator", "#/operator",
                   hint=f"checks the nodes, with the token in {story.folder}/gateway.token")


def set_up(story: Story) -> None:
    out = story.folder / "documents" if story.args.dir else story.build / "demo-energy"
    if story.args.lyon:
        lyon_story.set_up(story, ZONE, out)
        return
    zone = ZoneInfo(story.zone_override or ZONE)
    story.found(ZONE, managers=[MANAGER], invitations=[CONTRACT])
    paths = story.args.data or [story.folder / "readings.csv"]
    if not story.args.data:
        readings.generate(paths[0], zone, months=2)
    source = [*paths, *(f"--{name}={value}" for name in FILE_OPTIONS
                        for value in getattr(story.args, name))]
    if story.zone_override:
        source.append(f"--zone={story.zone_override}")
    survey = readings.survey(story.cli, source)
    days = sorted({datetime.fromtimestamp(start, zone).date() for start in survey.starts})
    months = sorted({day.replace(day=1) for day in days})

    story.brand("energy", "Ville de Roquefort", "#17624a", "1 place de la Mairie, 12250 Roquefort")
    story.register(MANAGER)
    story.deploy("community", effective=months[0])
    community = Community(story, survey, out)
    community.admit()
    story.step(f"Import {'your' if story.args.data else 'generated'} readings, "
               f"{days[0]} to {days[-1]}")
    community.import_readings(source)
    if months[-1] == story.today().replace(day=1):
        story.detail(f"{months.pop():%Y-%m} is not over, so it is not billed yet")
    community.settle(months)
    community.invite()
    story.facts.update(documents=community.out, months=months)


if __name__ == "__main__":
    main(set_up, __doc__, add_options)
