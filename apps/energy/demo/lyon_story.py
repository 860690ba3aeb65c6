"""`deploy/demo energy --lyon`: last month of a French operation in which the producers sell."""
import json
import shutil
from collections import Counter
from datetime import timedelta
from fractions import Fraction
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

from apps.common.demo import Failure, Story, short_path
from apps.energy.demo import lyon_sites as sites
from apps.energy.demo.enedis import Enedis

CONTRACT, MANAGER = "solar.lyon", "lyon.office"
CORRECTED_DAY = 10  # or the next one, if that is a Sunday
# An invoice rounds up to three lines before VAT, and then its VAT, by half a cent each.
ROUNDING_CENTS = Fraction("2.4")


def party(member: int) -> str:
    return f"{CONTRACT}.m{member}"


def euros(cents: int) -> str:
    return f"{cents / 100:.2f}"


class Operation:
    """The work of the PMO's manager, done with her key alone."""

    def __init__(self, story: Story, zone: str, out: Path) -> None:
        self.story = story
        self.zone = zone
        self.out = out
        self.people = out / "members.csv"
        self.month = (story.today().replace(day=1) - timedelta(days=1)).replace(day=1)
        self.period = f"{self.month:%Y-%m}"
        self.enedis = Enedis(sites.SITES, self.month, ZoneInfo(zone))
        self.bills: dict[str, Any] = {}  # as last written, by party

    def run(self, *arguments: str | Path) -> str:
        return self.story.run(*arguments, party=MANAGER)

    def found(self) -> None:
        self.story.step("Set up a French operation in which the producers sell")
        home = self.story.folder / "lyon"
        self.run("community", "new", "lyon", "--country=FR",
                 "--seller=producers", "--title=Soleil des Tisseurs", f"--zone={self.zone}",
                 f"--effective={self.month}", f"--fee={sites.FEE}", "--surplus-price=0",
                 f"--monthly-fee={sites.MONTHLY_FEE}", "--no-key", "--dir", home)
        self.story.run("contract", "deploy", home / "lyon.rules")

    def admit(self) -> None:
        self.story.step("Admit five households, one with its own roof, a bakery, a school and two "
                        "producers")
        shutil.copytree(self.story.files / "lyon", self.out)
        self.run("community", "import", "prices", CONTRACT, self.out / "calendar.csv")
        self.run("community", "import", "members", CONTRACT, self.people,
                 f"--arg=key_since={self.month}")
        self.story.detail("the key offers the school 40 % and the bakery 20 %, and the rest by "
                          f"rank: {short_path(self.people)}")

    def import_files(self, files: list[Path], *options: str) -> None:
        self.run("community", "import", "readings", CONTRACT, *files, "--points", self.people,
                 "--as", MANAGER, *options)

    def share(self) -> None:
        story, folder, keys = self.story, self.out / "enedis", self.out / "keys"
        story.step(f"Import generated Enedis curves of {self.period}; the school's has five-minute "
                   "steps")
        readings = self.enedis.write_readings(folder)
        self.import_files(readings)
        self.run("community", "write-keys", CONTRACT, self.period, "--out", keys)
        story.step(f"Write the coefficients for Enedis: {short_path(keys)}")
        self.enedis.allocate(keys)
        self.import_files(readings + self.enedis.write_shares(folder), "--shares=operator")
        kwh = sum(wh for curve in self.enedis.shares.values() for wh in curve) / 1000
        story.step(f"Import the shares that a simulated Enedis computes from them: {kwh:.3f} kWh")

    def issue(self) -> list[Any]:
        """Closes the month, writes and checks its documents, and returns the new ones."""
        known = {one["number"] for bill in self.bills.values() for one in bill["bought"]}
        self.run("community", "close", CONTRACT, self.period)
        output = self.run("invoice", "write", CONTRACT, self.period, "--lang=fr",
                          "--out", self.out / self.period, "--xml", self.out / "xml", "--json")
        self.bills = {bill["party"]: bill for bill in map(json.loads, output.splitlines())}
        self.check_amounts()
        return [one for bill in self.bills.values() for one in bill["bought"]
                if one["number"] not in known]

    def check_amounts(self) -> None:
        billed: Counter[tuple[str, str | None]] = Counter()
        for buyer, bill in self.bills.items():
            for document in bill["bought"]:
                billed[buyer, document["seller"]] += document["gross_cents"]
        expected = {(party(buyer), None if seller == sites.PMO else party(seller)): 100 * amount
                    for (buyer, seller), amount in sites.amounts(self.enedis).items()}
        for pair in billed.keys() | expected.keys():
            cents = expected.get(pair, Fraction(0))
            if abs(billed[pair] - cents) > ROUNDING_CENTS:
                raise Failure(f"{pair[1] or MANAGER} has billed {pair[0]} {euros(billed[pair])} "
                              f"EUR, but Enedis's shares give {euros(round(cents))} EUR")

    def show(self, document: Any) -> None:
        seller = self.bills[document["seller"]]["name"] if document["seller"] else "the PMO's fees"
        path = self.out / self.period / f"{document['file']}.pdf"
        self.story.detail(f"{euros(document['gross_cents']):>6} EUR, {seller}: {short_path(path)}")

    def bill(self) -> None:
        invoices = self.issue()
        total = sum(one["gross_cents"] for one in invoices)
        self.story.step(f"Bill {self.period}: {len(invoices)} invoices for {euros(total)} EUR, "
                        "checked against those shares. The school's:")
        for document in self.bills[party(sites.SCHOOL)]["bought"]:
            self.show(document)
        self.story.detail(f"all as e-invoices for a platform: {short_path(self.out / 'xml')}")

    def collect(self) -> None:
        due = self.bills[party(sites.SCHOOL)]["bought"][-1]["due"]
        export = json.loads(self.run("bank", "export", CONTRACT, "--only=collect", f"--due={due}",
                                     "--out", self.out, "--json"))
        [batch] = export["batches"]
        [file] = self.out.glob("DD*.xml")
        self.story.step(f"Order {len(batch['orders'])} direct debits, each for all of a member's "
                        f"invoices: {short_path(file)}")

    def correct(self) -> None:
        """The coefficients stay as they were sent, so the other members' shares do too."""
        day = self.month.replace(day=CORRECTED_DAY)
        day += timedelta(days=day.isoweekday() == 7)
        self.enedis.lower(sites.prm(sites.BAKERY), day.day, wh=36)
        self.enedis.allocate(self.out / "keys")
        folder = self.out / "enedis-corrected"
        self.import_files(self.enedis.write_readings(folder) + self.enedis.write_shares(folder),
                          "--reason=Corrected by Enedis")
        notes = self.issue()
        self.story.step(f"Enedis corrects {day}, when the bakery was closed: {len(notes)} credit "
                        "notes, such as")
        self.show(notes[0])

    def keep_books(self) -> None:
        """The command fails unless the books agree with the ledger's accounts."""
        self.run("community", "report", CONTRACT, "--lang=fr", "--out", self.out / "books")
        self.story.step("Write the books, which agree with the ledger: "
                        f"{short_path(self.out / 'books')}")

    def invite(self) -> None:
        for role, member, task in (("household", sites.HOUSEHOLD, "sees her share and her sellers"),
                                   ("producer", sites.COMPANY, "sees what it has sold")):
            name = self.bills[party(member)]["name"]
            self.story.invite(role, party(member), hint=f"{name} {task}")
        self.story.invite("manager", MANAGER, hint="changes the key and pays the producers")


def set_up(story: Story, zone: str, out: Path) -> None:
    story.found(zone, managers=[MANAGER], invitations=[CONTRACT])
    story.configure_gateway(institution_name="Quartier des Tisseurs, Lyon")
    story.register(MANAGER)
    shutil.rmtree(out, ignore_errors=True)
    operation = Operation(story, story.zone_override or zone, out)
    operation.found()
    operation.admit()
    operation.share()
    operation.bill()
    operation.collect()
    operation.correct()
    operation.keep_books()
    operation.invite()
    story.facts.update(documents=out, months=[operation.month])
