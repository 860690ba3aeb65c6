"""The manager of a contract with her people list, her bank and the commands between them."""
import datetime
import json
import os
import re
from pathlib import Path
from typing import Any

import contract_versions
import pain_rules
import play_bank
import unregistered_list
from reading_gaps import excuse_all

SOLAR, OWN, SUPPLIER = "solar.roquefort", "pmo.roquefort", "supplier.surplus"
Payments = dict[str, play_bank.Payment]  # by IBAN
HOMES = {"tax.office": "ville", "council.dam": "ville", "tax.collector": "social",
         "bank.gateway": "energie", "association.board": "ville", "bank.cooperative": "energie"}


def cents(text: str) -> int:
    return int(text.removesuffix(" EUR").replace(".", ""))


def read(path: str) -> bytes:
    with open(path, "rb") as f:
        return f.read()


class Desk:
    """The manager of one contract, her list and her bank. Contracts of one signer that are
    imported separately need different numbers for `account`."""

    def __init__(self, bench: Any, contract: str, own: str, parties: list[str],
                 account: int = 1) -> None:
        self.bench, self.contract, self.own = bench, contract, own
        self.people = self.path("people.csv")
        self.owner = own  # of the stored list
        self.stores_changes = True  # before each command; otherwise the test stores the list
        self.stored: dict[tuple[str, ...], bytes] = {}  # by the option that names the directory
        self.ibans = play_bank.write_people(self.people, own, parties, account=account)
        self.bank = play_bank.Bank(self.ibans[own])
        self.day = datetime.date.today() + datetime.timedelta(5)
        self.next_day()

    def path(self, name: str) -> str:
        return os.path.join(self.bench.folder, f"{self.contract}-{name}")

    def next_day(self) -> datetime.date:
        self.day += datetime.timedelta(1)
        return self.day if pain_rules.is_business_day(self.day) else self.next_day()

    def submit(self, party: str, *events: tuple[str, dict[str, Any]]) -> None:
        with open(self.path("events"), "w", encoding="utf-8") as f:
            f.writelines(json.dumps({"action": action, "args": args}) + "\n"
                         for action, args in events)
        self.bench.run("submit", self.contract, "--events", f.name, "--as", party)

    def store(self, *directory: str) -> None:
        """Stores the list, unless this directory has it already."""
        if self.stored.get(directory) == read(self.people):
            return
        folder = (directory[1] if directory else
                  os.environ.get("CONCORDAT_DIRECTORY", self.bench.lab.path("directory")))
        unregistered_list.replace(self.people, folder, self.contract, self.owner)
        self.bench.run("directory", "store", self.contract, self.people, "--owner", self.owner,
                       *directory)
        self.stored[directory] = read(self.people)

    def run(self, command: str, *arguments: str, **options: Any) -> Any:
        if self.stores_changes:
            at = arguments.index("--directory") if "--directory" in arguments else len(arguments)
            self.store(*arguments[at:at + 2])
        return self.bench.run("bank", command, self.contract, *arguments, **options)

    def list_in(self, name: str, text: str) -> tuple[str, str]:
        """Stores another list in a directory of its own. Returns the option that names it."""
        directory = ("--directory", self.path(name))
        Path(self.path(f"{name}.csv")).write_text(text, "utf-8")
        self.bench.run("directory", "store", self.contract, self.path(f"{name}.csv"), "--owner",
                       self.owner, *directory)
        self.stored[directory] = read(self.people)
        return directory

    def export(self, *arguments: str, out: str = "out", **options: Any) -> Any:
        return json.loads(self.run("export", "--due", str(self.day), "--out", self.path(out),
                                   "--json", *arguments, **options).stdout)

    def book(self, *arguments: str, **options: Any) -> Any:
        return json.loads(self.run("import", "--json", *arguments, **options).stdout)

    def statement(self, **days: datetime.date) -> str:
        return self.bank.write(self.path(f"{len(self.bank.entries)}-{len(days)}.xml"), **days)

    def balance(self, account: str) -> int:
        return int(self.bench.json("account", "show", f"{self.contract}/{account}")["quanta"])

    def records(self) -> int:
        return int(self.bench.json("account", "show", f"{self.contract}/under_way")["at"]["size"])

    def send(self, exported: Any, **options: Any) -> Payments:
        return {p.iban: p for b in exported["batches"]
                for p in self.bank.take(b["file"], **options)}


def ordered(exported: Any) -> dict[str, int]:
    return {o["who"]: cents(o["amount"]) * (1 if b["way"] == "collect" else -1)
            for b in exported["batches"] for o in b["orders"]}


def balances_agree(report: Any) -> bool:
    """Whether an import leaves all of the bank's latest balance assigned."""
    account = report["accounts"][0]
    return bool(account["bank"] == account["ledger"] and account["gap"] == "0.00 EUR")


def wallets(desk: Desk, *parties: str) -> list[int]:
    return [desk.balance(f"wallet[{party}]") for party in parties]


def deploy_community(bench: Any, name: str = SOLAR, template: str = "community",
                     **terms: Any) -> None:
    """A shared kWh costs 0.162 EUR with fee and VAT, and credit is paid out."""
    contract_versions.deploy(bench, template, name=name, effective="2026-07-01", terms={
        "energy_price": "0.13 EUR/kWh", "surplus_price": "0.06 EUR/kWh", "carry_credit": False,
        "payment_days": 3, **terms})


def hand_over(desk: Desk, party: str, day: datetime.date) -> None:
    """Deploys the next version of a community, whose organiser is that party from that day."""
    first, following = Path(desk.bench.folder, f"{desk.contract}.rules"), Path(desk.path("next"))
    last = max(one["version"] for one in desk.bench.lines("contract", "list")
               if one["name"] == desk.contract)
    text = re.sub(r"(?m)^(contract \S+) version .*",
                  rf"\1 version {last + 1} effective {day} replaces {last}",
                  first.read_text("utf-8"))
    Path(f"{following}.rules").write_text(text.replace(f'"{OWN}"', f'"{party}"'), "utf-8")
    policy = first.with_suffix(".access").read_text("utf-8")
    Path(f"{following}.access").write_text(
        re.sub(r"for version \d+", f"for version {last + 1}", policy), "utf-8")
    desk.bench.run("contract", "deploy", f"{following}.rules")


def admit(desk: Desk, *members: str, **price: str) -> None:
    """Each gets one meter, which has her name."""
    desk.submit(OWN, *(("admit", {"owner": who, "meter": who, **price}) for who in members))


def bill(desk: Desk, month: str, made: dict[str, int], used: dict[str, int]) -> None:
    """The month's energy, in kWh by meter, is all of one quarter-hour."""
    def curves(energy: dict[str, int]) -> list[dict[str, Any]]:
        return [{"meter": meter, "energy": [kwh * 10**6] + [0] * 95}
                for meter, kwh in sorted(energy.items())]

    desk.submit("enedis", ("metering_day", {"day": f"{month}-01", "no": 1, "made": curves(made),
                                            "used": curves(used)}))
    desk.bench.run("community", "close", desk.contract, month,
                   *excuse_all(desk.bench.run, desk.contract))


def bill_july(desk: Desk) -> None:
    admit(desk, "roof", price="0.13 EUR/kWh")
    admit(desk, "bakery", "home")
    bill(desk, "2026-07", {"roof": 4000}, {"bakery": 3100, "home": 10})


def register(bench, *parties):
    """Registers parties of one institution; returns a profile with their keys alone."""
    home = HOMES[parties[0]]
    keys = {party: bench.lab.path(f"{party}.key") for party in parties}
    for party, key in keys.items():
        bench.run("key", "new", party, "--out", key)
        bench.run("party", "add", party, "--key", key + ".pub", "--as", f"{home}.officer")
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    profile.update(cert=f"{home}/client/client.crt", key=f"{home}/client/client.key",
                   parties=keys, governance={}, officers={})
    with open(bench.lab.path(f"{parties[0]}.json"), "w", encoding="utf-8") as f:
        json.dump(profile, f)
    return f.name
