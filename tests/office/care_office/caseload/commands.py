"""The officers' routine work with the commands of `concordat care`, each role with its own key."""
import collections
import csv
import json
import random
from datetime import date
from pathlib import Path

import play_bank
from care_office import ledger
from care_office.caseload import facts
from care_office.caseload.desk import REPRESENTATIVE, Desk, Entry, Listed, Team, roles
from care_office.caseload.facts import IMPORT_DAY, Client, Setting
from care_office.caseload.model import World
from care_office.facts import START, days
from care_office.ledger import CARE, DOCUMENTS, PAYER, Ledger, Row, cents_of, euros
from care_office.nodes import Nodes
from care_office.registers import CARE_KIND
from town import Role, harness

READS_OWN = "each funder reads its own clients, and no others"
PAID_ONCE = "a file that is imported again with a changed cell pays nothing twice"
IMPORTED_AGAIN = "files imported again with a changed cell"
WAGES = "transfer.lists"
CONTRACTS = {template: settings["name"] for template, settings in ledger.SETTINGS.items()}


def write_sheet(path: Path, rows: list[Row]) -> Path:
    with path.open("w", encoding="utf-8", newline="") as f:
        writer = csv.DictWriter(f, list(rows[0]))
        writer.writeheader()
        writer.writerows(rows)
    return path


def caseload_row(client: Client, setting: Setting) -> Row:
    [budget] = World(setting, []).budgets(client)
    is_represented = client.signer == "representative"
    representative = {"Representative number": client.no, "Representative name": f"Son {client.no}",
                      "Relation": REPRESENTATIVE}
    return {"Client number": client.no, "Client name": f"Client {client.no}",
            **{heading: cell if is_represented else "" for heading, cell in representative.items()},
            "Budget number": budget.id.partition(".")[2], "Law": budget.law,
            "Budget first day": budget.since, "Budget last day": budget.before - days(1),
            "Budget amount": euros(budget.cents), "Spent": euros(client.spent),
            "Paid through": client.paid_through, "Agreement number": client.no,
            "Caregiver number": client.caregiver_no, "Kind": "informal",
            "Caregiver name": f"Carer {client.caregiver_no}",
            "Caregiver IBAN": play_bank.iban("NL", 100 + client.caregiver_no),
            "Hourly rate": euros(client.rate, "EUR/h"), "Care": CARE_KIND,
            "Minutes per month": client.limit or "", "Agreement first day": START}


class Commands(Desk):
    def __init__(self, nodes: Nodes, setting: Setting) -> None:
        super().__init__(nodes, setting)
        self.nodes, self.file = nodes, nodes.town.folder / "scheme" / "scheme.yaml"
        self.caps = {law: {START: facts.FIRST_CAP} for law in facts.LAWS}
        self.draw = random.Random(str(setting))
        self.wages: collections.Counter[str] = collections.Counter()

    def changed(self, rows: list[Row], heading: str, cell: object) -> list[list[Row]]:
        """Every other time, the rows with that cell in one of them."""
        if self.draw.random() < 0.5:
            return []
        self.counts[IMPORTED_AGAIN] += 1
        at = self.draw.randrange(len(rows))
        return [[row | {heading: cell} if n == at else row for n, row in enumerate(rows)]]

    # ---- the start ----

    def write_settings(self) -> None:
        parties = roles(self.setting.arrangement)
        officers = [officer for team in self.teams for officer in team.officers]
        settings = {
            "name": "stad", "zone": "Europe/Amsterdam", "effective": START, "laws": facts.LAWS,
            "contracts": CONTRACTS, "payer": PAYER,
            "terms": {"care-recovery": {"free_part": "1.5 pct"}},
            "funders": {funder: {"officers": {officer: self.setting.end for officer in officers
                                              if officer.startswith(f"{funder}.")}}
                        for funder in self.setting.funders},
            "rates": {law: {"informal": [f"{euros(rate, 'EUR/h')} from {day}"
                                         for day, rate in sorted(caps.items())]}
                      for law, caps in self.caps.items()}}
        if self.setting.arrangement != "one":
            settings["board"] = facts.BOARD
        if self.setting.arrangement == "joint":
            settings |= {role: parties[role] for role in ("office", "city")}
        self.file.parent.mkdir(exist_ok=True)
        self.file.write_text(json.dumps(settings, default=str))

    def apply(self, parties: list[str], *options: str) -> None:
        """If there are several, the first writes a request that the others sign."""
        first, *others = map(self.nodes.role, parties)
        request = self.file.with_name(f"{self.nodes.town.commands}.request")
        first.run("care", "apply", self.file, *options, *[f"--out={request}"] * bool(others))
        for other in others if request.exists() else ():
            other.run("request", "sign", request, "--as", other.name)
        if request.exists():
            first.run("submit", request)

    def found(self) -> None:
        town = self.nodes.town
        self.write_settings()
        town.council.run("care", "apply", self.file)
        for home in (self.file.parent / "keys").iterdir():
            self.nodes.roles[home.name] = Role(town, home.name, home)
        self.apply(self.holders("council", "court"))
        if self.setting.arrangement == "joint":
            self.apply(self.holders("office", "city"))
        for funder in self.setting.funders if self.setting.arrangement != "one" else ():
            self.apply([funder])

    def set_cap(self, cap: facts.Cap) -> None:
        self.caps[cap.law][cap.day] = cap.rate
        self.write_settings()
        is_past = cap.day < self.ledger.today
        self.apply(self.holders("office", "city", *["auditor"] * is_past), "--correct-rates")

    def import_caseload(self) -> None:
        for funder in self.setting.funders:
            role = self.nodes.role(funder)
            rows = [caseload_row(client, self.setting) for client in self.setting.clients
                    if client.funder == funder]
            sheet = write_sheet(role.home / "caseload.csv", rows)
            role.run("care", "import", "caseload", CARE, sheet)
            for again in self.changed(rows, "Agreement number", 99999):  # the old one still runs
                role.run("care", "import", "caseload", CARE, write_sheet(sheet, again), codes=(2,))

    def record_start(self, folder: Path) -> list[Row]:
        """Founds and imports. Leaves the contracts in that folder, and returns their records."""
        self.found()
        self.ledger.go(IMPORT_DAY)
        self.import_caseload()
        for template, name in CONTRACTS.items():
            text = self.nodes.role(PAYER).run("contract", "get", name).stdout
            (folder / f"{template}.rules").write_text(text, "utf-8")
        filters = ["--end=accepted", *(f"--contract={name}" for name in CONTRACTS.values())]
        records = [record for party in {*self.holders("council"), *self.setting.funders}
                   for record in self.nodes.role(party).lines("ledger", "watch", *filters)
                   if record["kind"] == "event" and record["party"] == party]
        return sorted(records, key=lambda record: record["position"])

    # ---- claims ----

    def enter(self, team: Team, entries: list[Entry]) -> None:
        role = self.nodes.role(team.officers[0])
        rows = [{"Agreement": entry.client.agreement, "Date": day, "Minutes": minutes}
                for entry in entries for day, minutes, _ in entry.lines]
        role.run("care", "import", "hours", CARE, write_sheet(role.home / "papers.csv", rows))
        for again in self.changed(rows, "Minutes", 7):
            claims = self.claims(team)
            role.run("care", "import", "hours", CARE, write_sheet(role.home / "papers.csv", again),
                     codes=(1,))
            self.ledger.expect(PAID_ONCE, self.claims(team), claims, again)

    def is_confirmable(self, team: Team, event: str, arguments: Row) -> bool:
        [shown] = self.nodes.role(team.officers[1]).lines("care", "confirm", CARE, "--dry-run",
                                                          f"--claim={arguments['id']}",
                                                          codes=(0, 1))
        return bool(shown["entries"]) or super().is_confirmable(team, event, arguments)

    def confirm(self, team: Team) -> dict[str, int]:
        role = self.nodes.role(team.officers[1])
        [shown] = role.lines("care", "confirm", CARE, "--dry-run", codes=(0, 1))
        role.run("care", "confirm", CARE, *(f"--{name}={shown[name]}"
                                            for name in ("total", "checksum")), codes=(0, 1))
        return {entry["id"]: cents_of(entry["difference"]) for entry in shown["entries"]}

    def recalculate(self, team: Team, clients: list[Client]) -> dict[str, Listed]:
        """Of all the team's claims."""
        [report] = self.nodes.role(team.officers[0]).lines("care", "recalculate", CARE,
                                                           "--reason=News")
        self.ledger.expect("every claim is judged", report["not_judged"], [], team)
        return {one["id"]: Listed(cents_of(one["after"]), tuple(one["causes"]), "to_budget" in one,
                                  one["more_minutes"])
                for one in [*report["more_minutes"], *report["changes"]]}

    def keep_wage_book(self, wages: dict[str, int]) -> None:
        """The payer copies each month's transfers into a contract that knows no references."""
        payer = self.nodes.role(PAYER)
        if not self.wages:
            text = Path(harness.ROOT, "docs/examples/transfer-lists.rules").read_text("utf-8")
            path = self.file.with_name("wages.rules")
            path.write_text(text.replace("pmo.roquefort", PAYER), "utf-8")
            self.nodes.town.council.run("proposal", "new", "contract", path)
        self.wages.update(wages)
        rows = [{"debtor": PAYER, "creditor": who, "amount": euros(cents)}
                for who, cents in wages.items()]
        for version in rows, *self.changed(rows, "amount", "0.07 EUR"):
            payer.run("request", "import", WAGES, write_sheet(payer.home / "wages.csv", version),
                      "--event=pay_all", f"--batch={self.ledger.today}",
                      codes=(0,) if version is rows else (0, 2))
        found = self.ledger.balances(PAYER, WAGES, [f"wallet[{who}]" for who in self.wages])
        self.ledger.expect(PAID_ONCE, dict(zip(self.wages, found, strict=True)), dict(self.wages),
                           "wages")

    # ---- reports ----

    def report(self, reader: str) -> dict[str, Row]:
        [report] = self.nodes.role(reader).lines("care", "report", CARE)
        return {account["funder"]: account for account in report["funders"]}

    def owed(self, funder: str) -> int:
        """The recoveries have made up for what was overpaid."""
        return cents_of(self.report(funder)[funder]["owes"])

    def check_reads(self, world: World) -> None:
        """A client who has moved counts for both funders."""
        expect = self.ledger.expect
        owing = {funder: cents_of(one["owes"]) for funder, one in self.report(PAYER).items()}
        expect("the payer's report equals the model", owing,
               {funder: owed for funder in self.setting.funders if (owed := world.owed(funder))},
               PAYER)
        for team in self.teams:
            for reader in team.officers[0], *team.funders:
                funders = team.funders if reader in team.officers else (reader,)
                own = {budget.id: client for client in self.setting.clients
                       for budget in world.budgets(client) if budget.funder in funders}
                expect(READS_OWN, set(self.ledger.rows(reader, CARE, "budget")), set(own), reader)
                claims = self.ledger.rows(reader, CARE, "claim")
                holders = {row["holder"] for row in claims.values()}
                expect(READS_OWN, holders - {one.party for one in own.values()}, set(), reader)
                if len(self.teams) > 1:
                    expect(READS_OWN, set(self.ledger.rows(reader, DOCUMENTS, "agreement")),
                           {client.agreement for client in own.values()}, reader)
                    expect(READS_OWN, set(self.report(reader)), set(funders), reader)


class Replay(Desk):
    """It starts by sending what the commands have sent to real nodes."""

    def __init__(self, place: Ledger, setting: Setting, records: list[Row]) -> None:
        super().__init__(place, setting)
        self.records = records

    def send(self, day: date) -> None:
        """A record names only the first of its signers."""
        for record in self.records:
            if record["time"].startswith(str(day)):
                is_joint = record["action"] == "set_cap"
                self.ledger.tell(self.holders("office", "city") if is_joint else record["party"],
                                 record["contract"], record["action"], **record["args"])

    def found(self) -> None:
        self.send(START)

    def import_caseload(self) -> None:
        self.send(IMPORT_DAY)
