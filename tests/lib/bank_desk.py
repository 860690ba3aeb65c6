"""The manager of a contract with her people list, her bank and the commands between them."""
import datetime
import json
import os
from typing import Any

import pain_rules
import play_bank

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
    """The manager of one contract, her list and her bank."""

    def __init__(self, bench: Any, contract: str, own: str, parties: list[str]) -> None:
        self.bench, self.contract, self.own = bench, contract, own
        self.people = self.path("people.csv")
        self.ibans = play_bank.write_people(self.people, own, parties)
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

    def run(self, command: str, *arguments: str, people: str = "", **options: Any) -> Any:
        return self.bench.run("bank", command, self.contract, *arguments, "--people",
                              people or self.people, **options)

    def export(self, *arguments: str, out: str = "out", **options: Any) -> Any:
        return json.loads(self.run("ledger", "export", "--due", str(self.day),
                                   "--out", self.path(out), "--json", *arguments, **options).stdout)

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


def wallets(desk: Desk, *parties: str) -> list[int]:
    return [desk.balance(f"wallet[{party}]") for party in parties]


def bill_july(desk: Desk) -> None:
    desk.submit(OWN, ("admit", {"meter": "roof", "price": "0.13 EUR/kWh"}),
                ("admit", {"meter": "bakery"}), ("admit", {"meter": "home"}))
    desk.submit("enedis", ("metering", {
        "start": "2026-07-01T10:00:00Z", "made": [{"meter": "roof", "energy": "4000 kWh"}],
        "used": [{"meter": "bakery", "energy": "3100 kWh"},
                 {"meter": "home", "energy": "10 kWh"}]}))
    desk.submit(OWN, ("close", {"period": "2026-07-01"}))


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
