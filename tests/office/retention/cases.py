"""One year of work, the same in every year: a new client, member and taxpayer come and go."""
import base64
import datetime
import hashlib
import json
import os
import subprocess
import sys
import time
from datetime import date

import harness
import play_bank
import python_package

YEARS_KEPT = 3
HEARTBEATS_S = 1
MANDATES, DOCUMENTS, REGISTERS = "town.mandates", "town.documents", "town.registers"
CARE, RECOVERY, TAX, ENERGY = "town.care", "town.recovery", "town.tax", "solar.town"
OFFICE, CITY, COURT, AUDITOR, PAYER = "care.office", "city", "court", "auditor", "payer"
MANAGER, GRID, TREASURY = "town.office", "town.grid", "treasury"
REVIEWER, SECOND_REVIEWER, CAREGIVER = "reviewer.1", "reviewer.2", "caregiver"
MARKED, HELD = "zqmarkedperson", "zqheldperson"
NEIGHBORS = 27  # meters of one member, who stays; the community then has 30
USES = {"registry.mandates": MANDATES, "care.office": REGISTERS}
FUNDERS = {"office": OFFICE, "city": CITY}
# Each template, its settings, and who raises its floor.
CONTRACTS = {
    MANDATES: ("mandates", {"parties": {"council": CITY, "court": COURT}}, [CITY, COURT]),
    DOCUMENTS: ("documents", {"parties": {"council": CITY, "court": COURT, "office": OFFICE},
                              "uses": {"registry.mandates": MANDATES}}, [CITY, COURT]),
    REGISTERS: ("care-office", {"parties": FUNDERS | {"auditor": AUDITOR},
                                "uses": {"registry.mandates": MANDATES}}, [OFFICE, CITY]),
    CARE: ("care", {"parties": FUNDERS | {"payer": PAYER},
                    "uses": USES | {"documents.care": DOCUMENTS}}, [OFFICE, CITY]),
    RECOVERY: ("care-recovery", {"parties": FUNDERS | {"payer": PAYER},
                                 "uses": USES | {"care.pgb": CARE}}, [OFFICE, CITY]),
    TAX: ("tax", {"parties": {"office": TREASURY, "council": CITY, "collector": PAYER,
                              "controller": AUDITOR, "bank": PAYER}}, [TREASURY, AUDITOR]),
}
# Who forgets, in the guide's order.
RUNS = [(CARE, REVIEWER), (CARE, PAYER), (RECOVERY, CITY), (RECOVERY, PAYER), (REGISTERS, CITY),
        (REGISTERS, AUDITOR), (REGISTERS, REVIEWER), (DOCUMENTS, OFFICE), (MANDATES, COURT),
        (TAX, TREASURY), (ENERGY, MANAGER)]
MIRROR = """import sys, concordat.mirror
concordat.mirror.Mirror(concordat.Ledger(sys.argv[1]), sys.argv[2], sys.argv[3],
                        partial=True).run()"""


def digest(text):
    return hashlib.sha256(text.encode()).hexdigest()


class Office:
    def __init__(self, town, counts_entries=False):
        self.counts_entries = counts_entries  # then only the first year has taxes
        self.town, self.roles, self.first_year = town, {}, town.today.year
        self.people = {}  # by the year in which they came
        self.sent = []    # the first year's events that count only once
        self.marks, self.rows_of_held = [MARKED.encode()], None
        self.library = python_package.wheel(town.bench.build)
        for party in OFFICE, CITY, COURT, AUDITOR, PAYER, MANAGER, GRID, TREASURY:
            self.role(party)
        for name, (template, settings, _) in CONTRACTS.items():
            self.deploy(name, template, settings)
        self.found_community()
        for who, institution in (REVIEWER, OFFICE), (SECOND_REVIEWER, CITY):
            self.tell(institution, REGISTERS, "appoint", who=who, until="2099-01-01")
        self.tell([CITY, TREASURY], TAX, "set_rate", kind="land", since=f"{self.first_year}-01-01",
                  part="1 pct", free="0 EUR")

    def role(self, party):
        if party not in self.roles:
            self.roles[party] = self.town.enrol(party, "ville")
        return self.roles[party]

    def go(self, day):
        self.town.go(day)
        if self.counts_entries:
            time.sleep(HEARTBEATS_S)  # each probe is a record, and equal years need equally many
        self.role(PAYER).wait_for_today(CARE)

    def ledger_size(self):
        [history] = self.town.council.lines("history", "show")
        return history["oldest_position"] + history["records"]

    def deploy(self, name, template, settings):
        path = self.town.folder / f"{name}.yaml"
        terms = {"keep_years": YEARS_KEPT} | ({"longest_years": 2} if name == MANDATES else {})
        path.write_text(json.dumps(settings | {"name": name, "terms": terms,
                                               "effective": f"{self.first_year}-01-01"}))
        source = path.with_suffix(".rules")
        self.town.council.run("contract", "new", f"{harness.ROOT}/contracts/{template}.rules",
                              "--settings", path, "--out", source)
        self.town.council.run("proposal", "new", "contract", source)

    def found_community(self):
        manager = self.role(MANAGER)
        (manager.home / "town.yaml").write_text(json.dumps({"name": ENERGY, "terms": {
            "keep_readings_years": YEARS_KEPT, "keep_invoices_years": YEARS_KEPT}}))
        manager.run("community", "new", "town", "--dir=.", "--no-key", "--country=AT", "--title=T",
                    f"--grid={GRID}", f"--effective={self.first_year}-01-01", "--shares=ledger")
        self.town.council.run("proposal", "new", "contract", manager.home / "town.rules")
        self.town.council.run("contract", "deploy", f"{harness.ROOT}/contracts/directory.rules")
        self.tell(MANAGER, ENERGY, "admit", owner="producer", meter="roof", price="0.10 EUR/kWh")
        self.send(MANAGER, ENERGY, [("admit", {"owner": "neighbor", "meter": f"n{n:02}"})
                                    for n in range(NEIGHBORS)])

    # ---- requests ----

    def send(self, signer, contract, events, codes=(0,)):
        role = self.role(signer)
        (role.home / "events.jsonl").write_text("".join(
            json.dumps({"action": action, "args": args}, default=str) + "\n"
            for action, args in events))
        return role.run("submit", contract, "--events=events.jsonl", f"--as={signer}", codes=codes)

    def tell(self, signers, contract, event, /, once=False, **args):
        if once and self.town.today.year == self.first_year:
            self.sent.append((signers, contract, event, args))
        if isinstance(signers, str):
            self.send(signers, contract, [(event, args)])
            return
        first, second = map(self.role, signers)
        (first.home / "args.json").write_text(json.dumps(args, default=str))
        request = first.home / "joint.request"
        request.unlink(missing_ok=True)
        first.run("submit", contract, event, "--args=args.json", f"--as={first.name}", "--save",
                  request, codes=(1,))
        second.run("request", "sign", request, "--as", second.name)
        first.run("submit", request)

    def rows(self, reader, contract, table):
        return self.role(reader).lines("row", "list", contract, table)

    # ---- a year ----

    def work_a_year(self, quarter_hours):
        """Returns its amounts."""
        year = self.town.today.year
        first = year == self.first_year
        # The held person comes on top of the two whom each year brings and a later one forgets.
        people = self.people[year] = [*([MARKED, HELD] if first else [f"a{year}"]), f"b{year}"]
        taxed = people if first or not self.counts_entries else []
        self.go(date(year, 2, 1))
        for who in people:
            self.begin_care(who, year)
            self.tell(MANAGER, ENERGY, "admit", owner=who, meter=f"{who}.m", since=f"{year}-02-01")
        for who in taxed:
            self.tell(TREASURY, TAX, "assess", once=True, id=f"T-{who}", payer=who, kind="land",
                      base_day=f"{year}-01-01", base="9000 EUR")
        self.go(date(year, 3, 2))
        for who in people:
            self.claim(who, year)
        for who in taxed:
            self.tell([TREASURY, AUDITOR], TAX, "relieve", id=f"T-{who}", amount="10 EUR",
                      reason=f"{who} is old")
            self.book(TAX, "bank_received", f"T-{who}", "80 EUR")
        self.pay_caregiver(year)
        self.bill_energy(people, year, quarter_hours)
        for who in people:
            self.correct_and_recover(who)
        self.go(date(year, 6, 1))
        if first:
            self.mark_and_hold()
        return self.amounts()

    def book(self, contract, event, who, amount, **more):
        self.tell(MANAGER if contract == ENERGY else PAYER, contract, event, once=True, who=who,
                  ref=digest(f"{self.town.today} {who}")[:32], amount=amount,
                  booked=self.town.today, **more)

    def begin_care(self, who, year):
        since, until = date(year, 2, 1), date(year, 12, 31)
        self.tell(who, MANDATES, "attest", id=f"M-{who}", type="own", holder=who, agent=CAREGIVER,
                  scope="view", since=since, until=until, may_pass_on=False, evidence=digest(who))
        self.tell(who, DOCUMENTS, "register", id=f"A-{who}", no=1, type="agreement",
                  seal=digest(who), since=since)
        self.tell(OFFICE, DOCUMENTS, "agree", id=f"A-{who}", no=1, holder=who, caregiver=CAREGIVER,
                  kind="informal", rate="20 EUR/h", functions=["care"], top_up=False, since=since,
                  until=until)
        self.tell(CITY, CARE, "grant", once=True, id=f"B-{who}", holder=who, law="Wmo", since=since,
                  before=until, amount="900 EUR", any_period=False, short="full",
                  late="hold", hours="cut")
        self.tell(CITY, REGISTERS, "doubt", holder=who, since=until, until=until)
        self.tell(AUDITOR, REGISTERS, "draw", agreement=f"A-{who}", no=2)

    def days(self, year, count):
        return [{"day": date(year, 2, 1 + n), "minutes": 60, "rate": "20 EUR/h", "care": "care"}
                for n in range(count)]

    def claim(self, who, year):
        month = {"agreement_id": f"A-{who}", "since": date(year, 2, 1), "lines": self.days(year, 9)}
        self.tell(CAREGIVER, CARE, "hand_over", once=True, **month)
        self.tell(who, CARE, "submit", once=True, budget_id=f"B-{who}", no=1, attempt=1,
                  before=date(year, 3, 1), handed_over=self.town.today, **month)

    def pay_caregiver(self, year):
        self.tell(PAYER, CARE, "bank_order", batch=f"P{year}", way="pay", due=self.town.today,
                  whom=[CAREGIVER])
        owed = f"{180 * len(self.people[year])} EUR"
        self.book(CARE, "bank_paid", CAREGIVER, owed, batch=f"P{year}")

    def correct_and_recover(self, who):
        claim = f"A-{who}/1/1"
        self.tell(REVIEWER, CARE, "correct_claim", id=claim, no=1, grounds=f"{who} was away",
                  lines=self.days(self.town.today.year, 8))
        self.tell(SECOND_REVIEWER, CARE, "confirm_correction", id=claim, no=1, after="160 EUR")
        self.tell(REVIEWER, RECOVERY, "propose", ref=f"R-{who}", debtor=who, amount="20 EUR",
                  why="error", matter=claim)
        self.tell(SECOND_REVIEWER, RECOVERY, "decide", ref=f"R-{who}", yes=True)
        self.book(RECOVERY, "bank_received", who, "20 EUR")

    def readings(self, people, year, count):
        start = datetime.datetime(year, 2, 2, tzinfo=datetime.timezone.utc)
        meters = sorted([f"{who}.m" for who in people] + [f"n{n:02}" for n in range(NEIGHBORS)])
        return [("metering", {
            "start": f"{start + datetime.timedelta(minutes=15 * n):%FT%TZ}",
            "made": [{"meter": "roof", "energy": "900 kWh"}],
            "used": [{"meter": meter, "energy": f"{1000 + (n * 7919 + k * 104729) % 9000} Wh"}
                     for k, meter in enumerate(meters)]}) for n in range(count)]

    def bill_energy(self, people, year, quarter_hours):
        manager = self.role(MANAGER)
        readings = self.readings(people, year, quarter_hours)
        for first in range(0, quarter_hours, 16):
            self.send(GRID, ENERGY, readings[first:first + 16])
        listed = [MANAGER, "producer", "neighbor", *people]
        (manager.home / "people.csv").write_text("party,name,address,vat,iban\n" + "".join(
            f"{who},Name {who},\"Weg 1, 1010 Wien\",ATU12345675,{play_bank.iban('AT', n)}\n"
            for n, who in enumerate(listed)))
        manager.run("directory", "store", ENERGY, "people.csv", "--register", "--remove-missing")
        manager.run("community", "close", ENERGY, f"{year}-02")
        manager.run("invoice", "write", ENERGY, f"{year}-02", "--out", self.town.folder / "sent")
        manager.run("letter", "write", "statement", ENERGY, "--out", self.town.folder / "sent")
        for who in listed[1:]:
            [account] = manager.lines("account", "show", f"{ENERGY}/wallet[{who}]")
            owes = account["amount"].startswith("-")
            self.book(ENERGY, "bank_received" if owes else "bank_paid", who,
                      account["amount"].lstrip("-"))
        for who in people:
            self.tell(MANAGER, ENERGY, "leave", who=who, last_day=date(year, 2, 28))

    def amounts(self):
        """What must not depend on forgetting."""
        year, manager = self.town.today.year, self.role(MANAGER)
        [books] = manager.lines("community", "report", ENERGY, year)
        claims = [(row["key"], row["row"]["paid"], row["row"]["status"])
                  for row in self.rows(REVIEWER, CARE, "claim") if row["row"]["from"] > str(year)]
        balances = {}
        for reader, contract, families in (
                (PAYER, CARE, "bank payable"), (CITY, CARE, "expense"),
                (PAYER, RECOVERY, "bank receivable"), (TREASURY, TAX, "revenue owed"),
                (MANAGER, ENERGY, "wallet vat_due at_bank")):
            for family in families.split():
                balances |= {account["account"]: account["amount"] for account
                             in self.role(reader).lines("account", "list", f"{contract}/{family}")
                             if not account["amount"].startswith("0.00 ")}
        manager.run("directory", "verify", ENERGY, codes=(0,))
        return {"books": books, "claims": claims, "balances": balances,
                "bank": [self.booked_balance(name) for name in (ENERGY, CARE, RECOVERY, TAX)]}

    def booked_balance(self, contract):
        """What `bank import` compares with the bank's closing balance."""
        role = self.role(MANAGER if contract == ENERGY else PAYER)
        (role.home / "bank.csv").write_text(
            f"date;amount;name;text;balance\n{self.town.today};0.01;Nobody;Test;0.01\n")
        (role.home / "own.csv").write_text(
            f"party,name,iban\n{PAYER},Payer,{play_bank.iban('AT', 99)}\n")
        [report] = role.lines("bank", "import", contract, "bank.csv", "--dry-run",
                              *["--people=own.csv"] * (contract != ENERGY), codes=(1,))
        return report["ledger"]["balance"]

    # ---- retention ----

    def mark_and_hold(self):
        self.marks.append(base64.b64decode(
            self.role(MARKED).lines("key", "list", MARKED)[0]["keys"][0]["key"].split(":")[1]))
        for contract in CONTRACTS:
            self.tell(TREASURY if contract == TAX else CITY, contract, "place_hold", who=HELD)
        self.tell(MANAGER, ENERGY, "place_hold", who=HELD)
        self.rows_of_held = self.rows_naming(HELD)

    def rows_naming(self, who):
        """Of each contract's main table, and the archive."""
        found = [(table, row["key"]) for reader, contract, table in (
            (COURT, MANDATES, "attestation"), (OFFICE, DOCUMENTS, "agreement"),
            (CITY, REGISTERS, "doubt"), (REVIEWER, CARE, "claim"), (REVIEWER, CARE, "budget"),
            (REVIEWER, CARE, "daily"), (PAYER, CARE, "credit"), (CAREGIVER, CARE, "timesheet"),
            (CITY, RECOVERY, "recovery"), (TREASURY, TAX, "bill"), (TREASURY, TAX, "decision"),
            (MANAGER, ENERGY, "document"), (MANAGER, ENERGY, "member"), (GRID, ENERGY, "daily"),
            (MANAGER, ENERGY, "bank_entry"), (MANAGER, "registry.directory", "issued"))
            for row in self.rows(reader, contract, table) if who in json.dumps(row)]
        issued = self.role(MANAGER).home / "directory" / ENERGY / "issued"
        return found + sorted(path.name
                              for path in issued.glob("*.json") if who in path.read_text())

    def raise_floors(self, floor):
        for contract, (_, _, signers) in CONTRACTS.items():
            self.tell(signers, contract, "raise_floor", kind="cases", before=floor)
        for kind in "readings", "invoices":
            self.tell(MANAGER, ENERGY, "raise_floor", kind=kind, before=floor)

    def forget(self):
        for contract, party in RUNS:
            self.role(party).run("row", "forget", contract,
                                 *["--holds-checked"] * (party in (COURT, AUDITOR, REVIEWER,
                                                                   PAYER)))
        self.role(MANAGER).run("directory", "prune", ENERGY)

    def close_forgotten_parties(self):
        for who in self.people.get(self.town.today.year - YEARS_KEPT - 1, []):
            if who != HELD:
                self.town.council.run("party", "close", who, "--as", "ville.officer")

    def repeat_first_year(self):
        """Under new request ids. Only the held person can still sign, and only she is named."""
        closed = set(self.people[self.first_year]) - {HELD}
        for signer, contract, event, args in self.sent:
            if not any(f'{who}"' in json.dumps(args, default=str) for who in closed):
                self.send(signer, contract, [(event, args)], codes=(1,))
        self.send(GRID, ENERGY, self.readings([], self.first_year, 1), codes=(1,))
        manager = self.role(MANAGER)
        for words in (("community", "close", ENERGY, f"{self.first_year + 1}-02"),
                      ("community", "report", ENERGY, self.first_year),
                      ("invoice", "write", ENERGY, f"{self.first_year}-03")):
            refused = manager.run(*words, codes=(1,))
            harness.check("retains its" in refused.stderr,
                          f"`{' '.join(words[:2])}` names the floor")

    def follow_with_mirror(self):
        folder = self.town.folder / "mirror"
        folder.mkdir(exist_ok=True)
        subprocess.run([sys.executable, "-B", "-c", MIRROR,
                        self.role(MANAGER).home / "profile.json",
                        folder / "energy.db", ENERGY], check=True,
                       env={**os.environ, "PYTHONPATH": self.library})

    def places(self):
        bench, folder = self.town.bench, self.town.folder
        return [*(bench.lab.path(name, "data") for name in bench.nodes), folder / "mirror",
                folder / "backups", folder / "audit", self.role(MANAGER).home / "directory"]
