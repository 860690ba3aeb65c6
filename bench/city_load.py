"""Enters the city of city_model.py into a ledger, and compares the ledger with the model."""
import argparse
import copy
import ctypes.util
import datetime
import hashlib
import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import city_model as model
import district  # type: ignore[import]
from city_traffic import PAYMENTS, TAX, Traffic, expect
from cryptography.hazmat.primitives.asymmetric import ed25519  # type: ignore[import]

ROOT = Path(__file__).resolve().parents[1]
BATCH, IN_FLIGHT = 500, 3
PROGRESS_S, STALL_S = 5, 120
REMINDED_AFTER = datetime.timedelta(55)  # 45 days to pay and 7 for the statement are over
SODIUM = ctypes.PyDLL(ctypes.util.find_library("sodium"))


def seed(party: str) -> bytes:
    return hashlib.sha256(party.encode()).digest()


def public_key(party: str) -> bytes:
    """Several times faster than through OpenSSL."""
    public, secret = ctypes.create_string_buffer(32), ctypes.create_string_buffer(64)
    SODIUM.crypto_sign_ed25519_seed_keypair(public, secret, seed(party))
    return public.raw


class Keys(dict[str, Any]):
    """Residents' keys are derived from their names instead of being stored."""

    def __missing__(self, party: str) -> Any:
        return ed25519.Ed25519PrivateKey.from_private_bytes(seed(party))


class City:
    def __init__(self, bench: Any, clock: Any, args: argparse.Namespace) -> None:
        self.bench, self.clock, self.args = bench, clock, args
        self.size = model.Size.at(args.scale)
        self.town = district.District(bench, strict=True, nodes=args.nodes,
                                      election_ms=args.election_ms)
        self.town.cosigned = False  # else each request waits for the next signed tree head
        self.town.keys = Keys(self.town.keys)
        parties = ("tax.office", "bank.gateway", "pmo.roquefort", district.CITY)
        self.office = district.Reader(self.town, "ville", self.town.certificate(
            "ville", "office", *(f"--party={party}" for party in parties)))
        self.via = {node: copy.copy(self.town) for node in bench.nodes}
        for node, town in self.via.items():
            town.clerk = town.certified(node, "ville", "client")
        self.traffic = Traffic(self.via[bench.leader()], self.size, args.rate)
        self.shown = time.monotonic()
        self.tax_day = district.day(2)
        self.late = sum(not model.pays_in_time(i) for i in range(self.size.bills))
        self.town.open_care()
        self.town.register("ville", "tax.office", "council.dam", "bank.gateway")
        self.town.register("energie", "grid.city")
        for path in ("contracts/tax.rules", "bench/payments.rules"):
            bench.run("contract", "deploy", str(ROOT / path))
        self.town.do("council.dam tax.office", TAX, "set_rate", {
            "kind": "land", "since": self.tax_day, "part": "1.25 pct", "free": "500 EUR"})

    def progress(self, what: str, done: int, total: int) -> None:
        if time.monotonic() - self.shown >= PROGRESS_S:
            self.shown = time.monotonic()
            self.args.progress(f"{what}: {done:,} of {total:,}")

    def wait(self, what: str, count: Callable[[], int], total: int, stall_s: int = STALL_S) -> None:
        """Fails only when the count stops growing."""
        best, since = -1, time.monotonic()
        while (done := count()) < total:
            if done > best:
                best, since = done, time.monotonic()
            if time.monotonic() - since > stall_s:
                raise AssertionError(f"{what}: stalled at {done} of {total}")
            self.progress(what, done, total)
            time.sleep(0.25)

    def bulk(self, signer: str, contract: str, action: str, indexes: Sequence[int],
             event: Callable[[int], Mapping[str, object]]) -> None:
        """One signature per batch; the next batches are built while the nodes apply one.
        The nodes receive them in turn, so that none falls behind on a shared machine."""
        towns = list(self.via.values())

        def send(at: int) -> int:
            town = towns[at // BATCH % len(towns)]
            town.do(signer, contract, action, *map(event, indexes[at:at + BATCH]), batch=BATCH)
            return at

        pool = ThreadPoolExecutor(IN_FLIGHT)
        try:
            for at in pool.map(send, range(0, len(indexes), BATCH)):
                self.progress(action, at, len(indexes))
        finally:
            pool.shutdown(cancel_futures=True)

    def head(self) -> Any:
        return district.patiently(self.office, "Contracts/List").at

    def advance(self, day: datetime.date) -> None:
        """To early morning, so that the next phase ends on the same day."""
        morning = datetime.datetime.combine(day, datetime.time(1), datetime.timezone.utc)
        self.clock.go((morning.timestamp() + 2 - time.time()) / 86400)
        self.wait("clock", lambda: int(self.head().time_ns >= morning.timestamp() * 1e9), 1)

    def residents(self) -> None:
        self.bulk("ledger.ville.officer", "ledger", "party_add", range(self.size.residents),
                  lambda i: {"party": model.resident(i),
                             "key": public_key(model.resident(i))})

    def care(self) -> None:
        holders = [model.resident(i) for i in range(self.size.budgets)]
        for at in range(0, len(holders), 50):
            self.town.register("social", f"guardian{at}")
            self.town.cases(f"guardian{at}", *holders[at:at + 50])
            self.progress("care budgets", at, len(holders))

    def community(self, n: int) -> None:
        contract, organiser = f"solar.q{n}", f"pmo.q{n}"
        self.town.register("ville", organiser)
        for name in ("solar.access", "solar.rules"):
            text = (ROOT / "contracts/released/0.6" / name).read_text(encoding="utf-8")
            Path(self.bench.folder, name).write_text(
                text.replace("roquefort", f"q{n}").replace("enedis", "grid.city"), encoding="utf-8")
        self.bench.run("contract", "deploy", f"{self.bench.folder}/solar.rules")
        made, used = model.readings(n, 0)
        self.town.do(organiser, contract, "admit", *({"meter": m} for m in used),
                     *({"meter": m, "price": "0.12 EUR/kWh"} for m in made))
        month = district.day(-40).replace(day=1)
        midnight = datetime.datetime.combine(month, datetime.time(), district.ZONE)
        slots = []
        for slot in range(model.SLOTS):
            sides = [[{"meter": m, "energy": f"{wh} Wh"} for m, wh in meters.items()]
                     for meters in model.readings(n, slot)]
            slots.append({"start": midnight + datetime.timedelta(minutes=15 * slot),
                          "made": sides[0], "used": sides[1]})
        self.town.do("grid.city", contract, "metering", *slots, legal=month, batch=24)
        self.town.do(organiser, contract, "close", {"period": month}, legal=month)

    def energy(self) -> None:
        for n in range(self.size.communities):
            self.community(n)
            self.progress("communities", n + 1, self.size.communities)

    def bills(self) -> None:
        self.advance(self.tax_day)
        everyone = range(self.size.bills)
        self.bulk("tax.office", TAX, "assess", everyone, lambda i: {
            "id": model.bill(i), "payer": model.resident(i), "kind": "land",
            "base_day": self.tax_day, "base": model.euros(model.tax_base(i))})
        self.traffic.billed = self.size.bills
        punctual = list(filter(model.pays_in_time, everyone))
        self.bulk("bank.gateway", TAX, "pay", punctual, lambda i: {
            "ref": f"P{i}", "id": model.bill(i), "paid": model.euros(model.tax(i))})

    def wait_applied(self) -> None:
        for town in self.via.values():  # a linearizable read
            district.patiently(town.clerk, "Contracts/List")

    def quiet(self) -> None:
        time.sleep(self.args.seconds)

    def timers(self) -> None:
        """Every bill's timer fires; an unpaid bill's sets a second one, which charges the fee."""
        before = self.head().size - self.traffic.sent
        self.advance(self.tax_day + REMINDED_AFTER)
        self.wait("timers", lambda: int(self.head().size - self.traffic.sent - before),
                  self.size.bills)
        self.wait("reminders", lambda: self.balances(TAX, ["costs"])[0] // model.REMINDER_CENTS,
                  self.late)

    def balances(self, contract: str, places: list[str]) -> list[int]:
        reader = (self.town.person(contract.replace("solar.", "pmo."))
                  if contract.startswith("solar.") else self.office)
        reply = district.patiently(reader, "Query/Balances", accounts=[
            {"contract": contract, "place": place} for place in places])
        if isinstance(reply, str):
            raise AssertionError(f"reading balances of {contract}: {reply}")
        expect("number of balances", len(reply.balances), len(places))
        return [balance.quanta for balance in reply.balances]

    def check(self) -> int:
        """Returns the number of balances compared."""
        bills = range(self.size.bills)
        taxes = {f"revenue[land,{self.tax_day.year}]": sum(map(model.tax, bills)),
                 "bank_in": -sum(map(model.tax, filter(model.pays_in_time, bills))),
                 "costs": self.late * model.REMINDER_CENTS, "penalties": 0}
        for i in bills[::7]:
            for part, cents in (("principal", model.tax(i)), ("costs", model.REMINDER_CENTS)):
                taxes[f"owed[{model.bill(i)},{part}]"] = 0 if model.pays_in_time(i) else -cents
        wanted = {TAX: taxes, district.CARE: {
            f"avail[B-{model.resident(i)}]": model.BUDGET_LEFT_CENTS
            for i in range(self.size.budgets)}}
        wallets = {f"solar.q{n}": model.energy_wallets(n) for n in range(self.size.communities)}
        for contract, amounts in {**wallets, PAYMENTS: self.traffic.wallets()}.items():
            wanted[contract] = {f"wallet[{who}]": cents for who, cents in amounts.items()}
        for contract, accounts in wanted.items():
            places = list(accounts)
            for at in range(0, len(places), 256):
                page = places[at:at + 256]
                for place, found in zip(page, self.balances(contract, page)):
                    expect(f"{contract}/{place}", found, accounts[place])
                self.progress(f"checking {contract}", at, len(places))
        return sum(map(len, wanted.values()))
