"""One year of work, the same in every year: clients, a caregiver, members and taxpayers come and
go."""
import datetime
import hashlib
import json
from datetime import date

import harness
import play_bank
from reading_gaps import excuse_all
from retention.cast import (AUDITOR, CARE, CITY, DOCUMENTS, ENERGY, FIRST_YEAR, GRID, LIST_OWNERS,
                            MANAGER, MANDATES, OFFICE, PAYER, RECOVERY, REGISTERS, REVIEWER,
                            SECOND_REVIEWER, TAX, TREASURY, caseload_of, names, people_of)
from retention.institutions import NEIGHBORS, Institutions

DAY_EUR = 20
CASELOAD_HEADINGS = ("Client number;Date of death;Budget number;Law;Budget first day;"
                     "Budget last day;Budget amount;Agreement number;Caregiver number;"
                     "Formal/informal;Hourly rate;Kinds of care;Agreement first day\n")


def digest(text):
    return hashlib.sha256(text.encode()).hexdigest()


def days(year, count):
    return [{"day": date(year, 2, 1 + n), "minutes": 60, "rate": f"{DAY_EUR} EUR/h", "care": "care"}
            for n in range(count)]


def meters_of(members):
    return sorted([f"{who}.m" for who in members] + [f"n{n:02}" for n in range(NEIGHBORS)])


def day_of_curves(members, year):
    """The day before those of `readings`, with one quarter-hour at noon."""
    def curve(meter, mwh):
        return {"meter": meter, "energy": [-1] * 48 + [mwh] + [-1] * 47}

    return "metering_day", {"day": date(year, 2, 1), "no": 1, "made": [curve("roof", 900_000_000)],
                            "used": [curve(meter, 2_000_000) for meter in meters_of(members)]}


def readings(members, year, count):
    start = datetime.datetime(year, 2, 2, tzinfo=datetime.timezone.utc)
    meters = meters_of(members)
    return [("metering", {
        "start": f"{start + datetime.timedelta(minutes=15 * n):%FT%TZ}",
        "made": [{"meter": "roof", "energy": "900 kWh"}],
        "used": [{"meter": meter, "energy": f"{1000 + (n * 7919 + k * 104729) % 9000} Wh"}
                 for k, meter in enumerate(meters)]}) for n in range(count)]


def claim_of(client):
    return f"A-{client.name}/1/1"


class Office(Institutions):
    def __init__(self, *args, **options):
        self.sent = []  # the first year's events that count only once
        self.bookings = 0
        self.has_caseloads = False
        super().__init__(*args, **options)

    def tell_once(self, signer, contract, event, /, **args):
        if self.town.today.year == FIRST_YEAR:
            self.sent.append((signer, contract, event, args))
        self.tell(signer, contract, event, **args)

    def book(self, contract, event, who, amount, **more):
        self.bookings += 1
        self.tell_once(MANAGER if contract == ENERGY else PAYER, contract, event, who=who,
                       ref=digest(str(self.bookings))[:32], amount=amount,
                       booked=self.town.today, **more)

    def store_list(self, contract, people):
        """Last year's people are left out, so only their earlier versions stay."""
        owner = self.role(LIST_OWNERS[contract])
        people = ["producer", "neighbor"] * (contract == ENERGY) + people
        (owner.home / "people.csv").write_text("party,name,address,vat,iban,email,note\n" + "".join(
            f"{who},Name {who},\"Weg 1, 1010 Wien\",ATU12345675,{play_bank.iban('AT', n)},"
            f"{who}@town.example,Exempt from VAT\n"
            for n, who in enumerate([LIST_OWNERS[contract], *people])))
        owner.run("directory", "store", contract, "people.csv", "--remove-missing",
                  "--owner", LIST_OWNERS[contract])

    def empty_lists(self):
        for contract in LIST_OWNERS:
            self.store_list(contract, [])

    def write(self, contract, *words):
        self.role(LIST_OWNERS[contract]).run(*words, "--out", self.town.folder / "sent")

    # ---- a year ----

    def begin_cases(self, taxes=True):
        year = self.town.today.year
        people = people_of(year)
        self.clients = [person for person in people if "client" in person.kinds]
        self.members, self.taxpayers = names(people, "member"), names(people, "taxpayer") * taxes
        self.go(date(year, 2, 1))
        for client in self.clients:
            self.begin_care(client.name, client.caregiver, year)
        self.send(MANAGER, ENERGY, [("admit", {"owner": who, "meter": f"{who}.m",
                                               "since": self.town.today}) for who in self.members])
        for who in self.taxpayers:
            self.tell_once(TREASURY, TAX, "assess", id=f"T-{who}", payer=who, kind="land",
                           base_day=f"{year}-01-01", base="9000 EUR")
        self.store_list(ENERGY, self.members)
        if self.has_caseloads:
            self.import_caseload(year)
            people += caseload_of(year)
        self.store_list(CARE, names(people, "client") + names(people, "caregiver"))
        self.store_list(TAX, self.taxpayers)

    def settle_cases(self, quarter_hours, has_curves=False):
        year = self.town.today.year
        self.go(date(year, 3, 2))
        for caregiver in dict.fromkeys(client.caregiver for client in self.clients):
            clients = [client for client in self.clients if client.caregiver == caregiver]
            for client in clients:
                self.claim(client, year)
            self.pay(caregiver, f"{9 * DAY_EUR * len(clients)} EUR")
        if self.has_caseloads:
            self.settle_caseload(year)
        for client in self.clients:
            self.correct_claim(client, 1, 8)
            self.recover(client)
        if self.taxpayers:
            self.collect_taxes(year)
        if has_curves:
            self.send(GRID, ENERGY, [day_of_curves(self.members, year)])
        self.bill_energy(year, quarter_hours)

    def begin_scheme(self):
        """A year before the other services, with two funders and the office's caseload."""
        year = FIRST_YEAR - 1
        self.apply_scheme([OFFICE, CITY])
        self.has_caseloads = True
        self.import_caseload(year)
        self.store_list(CARE, [person.name for person in caseload_of(year)])
        self.go(date(year, 3, 2))
        self.settle_caseload(year)

    def import_caseload(self, year, died=""):
        rows = []
        for person in caseload_of(year):
            who = self.role(person.name).name
            if person.caregiver:
                rows.append(f"id:{who};{died * person.dies};id:B-{who};Wmo;{year}-02-01;"
                            f"{year}-12-30;900;id:A-{who};id:{person.caregiver};informal;"
                            f"{DAY_EUR};care;{year}-02-01\n")
        funder = self.role(person.funder)
        (funder.home / "caseload.csv").write_text(CASELOAD_HEADINGS + "".join(rows))
        funder.run("care", "import", "caseload", CARE, "caseload.csv", "--as", person.funder,
                   "--reason=She has died")

    def settle_caseload(self, year):
        *clients, caregiver = caseload_of(year)
        for client in clients:
            self.claim(client, year)
        self.pay(caregiver.name, f"{9 * DAY_EUR * len(clients)} EUR")
        self.import_caseload(year, died=str(self.town.today))

    def begin_care(self, who, caregiver, year):
        since, until = date(year, 2, 1), date(year, 12, 31)
        self.role(caregiver)
        self.tell(who, MANDATES, "attest", id=f"M-{who}", type="own", holder=who, agent=caregiver,
                  scope="view", since=since, until=until, may_pass_on=False, evidence=digest(who))
        self.tell(who, DOCUMENTS, "register", id=f"A-{who}", no=1, type="agreement",
                  seal=digest(who), since=since)
        self.tell(OFFICE, DOCUMENTS, "agree", id=f"A-{who}", no=1, holder=who, caregiver=caregiver,
                  kind="informal", rate=f"{DAY_EUR} EUR/h", functions=["care"], top_up=False,
                  since=since, until=until)
        self.tell_once(CITY, CARE, "grant", id=f"B-{who}", holder=who, law="Wmo", since=since,
                       before=until, amount="900 EUR", any_period=False, short="full", late="hold",
                       hours="cut")
        self.tell(CITY, REGISTERS, "doubt", holder=who, since=until, until=until)
        self.tell(AUDITOR, REGISTERS, "draw", agreement=f"A-{who}", no=2)

    def claim(self, client, year):
        month = {"agreement_id": f"A-{client.name}", "since": date(year, 2, 1),
                 "lines": days(year, 9)}
        self.tell_once(client.caregiver, CARE, "hand_over", **month)
        self.tell_once(client.name, CARE, "submit", budget_id=f"B-{client.name}", no=1, attempt=1,
                       before=date(year, 3, 1), handed_over=self.town.today, **month)

    def pay(self, caregiver, amount):
        """In a bank file of her own, so that no hold on a stranger keeps her name."""
        self.role(PAYER).run("bank", "export", CARE, f"--due={self.town.today}", "--out",
                             self.town.folder / "sent")
        [batch] = (row["key"][0] for row in self.rows(PAYER, CARE, "bank_item")
                   if row["key"][1] == caregiver)
        self.write(CARE, "letter", "write", "remittance", CARE)
        self.book(CARE, "bank_paid", caregiver, amount, batch=batch)

    def enter_correction(self, client, no, count, codes=(0,)):
        return self.tell(REVIEWER, CARE, "correct_claim", codes=codes, id=claim_of(client), no=no,
                         grounds=f"{client.name} had {count} days", lines=days(client.year, count))

    def correct_claim(self, client, no, count):
        self.enter_correction(client, no, count)
        self.tell(SECOND_REVIEWER, CARE, "confirm_correction", id=claim_of(client), no=no,
                  proposal=no, after=f"{count * DAY_EUR} EUR")

    def recover(self, client):
        who, amount = client.name, f"{DAY_EUR} EUR"
        self.tell(REVIEWER, RECOVERY, "propose", ref=f"R-{who}", debtor=who, amount=amount,
                  why="error", matter=claim_of(client))
        self.tell(SECOND_REVIEWER, RECOVERY, "decide", ref=f"R-{who}", yes=True)
        self.book(RECOVERY, "bank_received", who, amount)

    def collect_taxes(self, year):
        self.write(TAX, "letter", "write", "tax-notice", TAX, year)
        for who in self.taxpayers:
            self.tell([TREASURY, AUDITOR], TAX, "relieve", id=f"T-{who}", amount="10 EUR",
                      reason=f"{who} is old")
            self.book(TAX, "bank_received", f"T-{who}", "80 EUR")

    def bill_energy(self, year, quarter_hours):
        manager = self.role(MANAGER)
        metered = readings(self.members, year, quarter_hours)
        for first in range(0, quarter_hours, 16):
            self.send(GRID, ENERGY, metered[first:first + 16])
        manager.run("community", "close", ENERGY, f"{year}-02", *excuse_all(manager.run, ENERGY))
        self.write(ENERGY, "invoice", "write", ENERGY, f"{year}-02")
        self.write(ENERGY, "letter", "write", "statement", ENERGY)
        wallets = {account["account"]: account["amount"]
                   for account in manager.lines("account", "list", f"{ENERGY}/wallet")}
        for who in "producer", "neighbor", *self.members:
            [amount] = (amount for name, amount in wallets.items() if name.endswith(f"[{who}]"))
            self.book(ENERGY, "bank_received" if amount.startswith("-") else "bank_paid", who,
                      amount.lstrip("-"))
        self.send(MANAGER, ENERGY, [("leave", {"who": who, "last_day": date(year, 2, 28)})
                                    for who in self.members])

    # ---- disputes, years later ----

    def transfer_day(self, contract, who, batch):
        self.tell(PAYER, contract, "bank_order", batch=batch, way="pay", due=self.town.today,
                  whom=[who])
        self.book(contract, "bank_paid", who, f"{DAY_EUR} EUR", batch=batch)

    def reopen_claim(self, client):
        """She had ten days, and her caregiver was paid for nine. She also gets back the day that
        was recovered from her; her party stays open while it is owed."""
        self.correct_claim(client, 2, 10)
        batch = f"W{digest(client.name)[:8]}"
        self.transfer_day(CARE, client.caregiver, batch)
        self.tell(PAYER, RECOVERY, "follow_correction", ref=f"R-{client.name}")
        self.transfer_day(RECOVERY, client.name, batch)

    def correct_bill(self, who, no, codes=(0,)):
        return self.tell([TREASURY, AUDITOR], TAX, "correct_bill", codes=codes, id=f"T-{who}",
                         no=no, reason="a larger plot", base=f"{9000 + 500 * no} EUR",
                         supplement=f"S{no}-{who}")

    def reopen_bill(self, taxpayer):
        self.correct_bill(taxpayer.name, 1)
        self.book(TAX, "bank_received", f"S1-{taxpayer.name}", "5 EUR")

    def repeat_first_year(self, closed):
        """Under new request ids. Those whose parties are closed can no longer sign, and a
        rejection would record their names again."""
        for signer, contract, event, args in self.sent:
            if not any(who in signer + json.dumps(args, default=str) for who in closed):
                self.send(signer, contract, [(event, args)], codes=(1,))
        self.send(GRID, ENERGY, readings([], FIRST_YEAR, 1), codes=(1,))
        for words in (("community", "close", ENERGY, f"{FIRST_YEAR + 1}-02"),
                      ("community", "report", ENERGY, FIRST_YEAR),
                      ("invoice", "write", ENERGY, f"{FIRST_YEAR}-03")):
            refused = self.role(MANAGER).run(*words, codes=(1,))
            harness.check("retains its" in refused.stderr,
                          f"`{' '.join(words[:2])}` names the floor")

    # ---- amounts ----

    def amounts(self):
        """What must not depend on forgetting."""
        year = self.town.today.year
        [books] = self.role(MANAGER).lines("community", "report", ENERGY, year)
        claims = [(row["key"], row["row"]["paid"], row["row"]["status"])
                  for row in self.rows(REVIEWER, CARE, "claim") if row["row"]["from"] > str(year)]
        balances = {}
        for reader, contract, families in (
                (PAYER, CARE, "bank payable"), (PAYER, RECOVERY, "bank receivable"),
                (TREASURY, TAX, "revenue owed"), (PAYER, TAX, "bank_in"),
                (MANAGER, ENERGY, "wallet vat_due at_bank")):
            for family in families.split():
                balances |= {account["account"]: account["amount"] for account
                             in self.role(reader).lines("account", "list", f"{contract}/{family}")
                             if not account["amount"].startswith("0.00 ")}
        for contract, owner in LIST_OWNERS.items():
            self.role(owner).run("directory", "verify", contract)
        return {"books": books, "claims": claims, "balances": balances,
                "bank": [self.preview_import(name) for name in (ENERGY, CARE)]}

    def preview_import(self, contract):
        """What `bank import` makes of a stranger's payment."""
        role = self.role(LIST_OWNERS[contract])
        (role.home / "bank.csv").write_text(
            f"date;amount;name;text;balance\n{self.town.today};0.01;Nobody;Test;0.01\n")
        [report] = role.lines("bank", "import", contract, "bank.csv", "--dry-run", codes=(1,))
        return report["left"], report["ledger_only"], report["accounts"]
