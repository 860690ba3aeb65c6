#!/usr/bin/env python3
"""Random bank events have the same acceptance and postings in 0.4's texts and the delivered ones.

The exceptions are the fixes that the changelog lists, and the delivered text announces each of
them with an emitted event, except that `local` takes a return from other accounts. Parties are
independent of each other, so the comparison goes on without the party that a fix has applied to.
"""
import argparse
import random
import re
import sys
from collections import Counter
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any

from contracts_play import ROOT, Books, Line, play, released_text

DAY = "2027-03-01"
FIXES = {"set_off_made", "order_waits"}
PEOPLE = [f"p{n}" for n in range(12)]
AMOUNTS = ["10", "10", "10", "20", "20", "30", "0.50", "0"]
EVENTS = ["bank_order", "bank_withdraw", "bank_received", "bank_paid", "bank_returned"]


@dataclass(frozen=True)
class Contract:
    orderer: str
    credit: str
    debt: str
    member: Line = field(default_factory=dict)  # the row of somebody who may pay and be paid
    booker: str = ""
    orders_strangers: bool = True  # false: 0.4 ordered what it then refused to book


CONTRACTS = {
    "care": Contract("payer", "payable", "arrears"),
    "care-recovery": Contract("payer", "payable", "receivable"),
    "community": Contract("organiser", "wallet", "wallet", {"meters": 1},
                          orders_strangers=False),
    "local": Contract("board", "payable", "payable", {"kind": "private", "status": "active"},
                      booker="bank"),
    "market": Contract("operator", "payable", "debt", {"since": DAY}),
    "trigger": Contract("city", "payable", "payable"),
}


class Story:
    """Invents events, of which many fit an earlier one. `about` has the parties of each line."""

    def __init__(self, name: str, seed: int) -> None:
        self.contract, self.random = CONTRACTS[name], random.Random(f"{name} {seed}")
        self.text = released_text(name, "0.4").read_text()
        self.lines: list[Line] = []
        self.about: list[list[str]] = []
        self.batches: list[tuple[str, str, str]] = [("none", "pay", PEOPLE[0])]
        self.entries: list[tuple[str, str]] = [("none", PEOPLE[0])]
        for who in PEOPLE[1:] if self.contract.member else []:
            self.add({"given": "member", "key": [who], "row": self.contract.member}, who)

    def add(self, line: Line, *about: str) -> None:
        self.lines.append(line)
        self.about.append(list(about))

    def send(self, event: str, about: list[str], **args: Any) -> None:
        orders = event in ("bank_order", "bank_withdraw")
        role = self.contract.orderer if orders else self.contract.booker or self.contract.orderer
        signer = re.findall(rf'^party {role} +?= "(.*?)"', self.text, re.M)[0]
        self.add({"event": event, "by": [signer], "now": f"{DAY}T10:00:00Z", "args": args}, *about)

    def new_reference(self, who: str) -> str:
        used = [ref for ref, owner in self.entries if owner == who]
        ref = used[-1] if used and self.random.random() < 0.05 else f"r{len(self.lines)}"
        self.entries.append((ref, who))
        return ref

    def order(self, who: str, amount: str) -> None:
        way = self.random.choice(["pay", "collect"] if '"collect"' in self.text else ["pay"])
        account, sign = (self.contract.credit, "") if way == "pay" else (self.contract.debt, "-")
        self.add({"given": account, "key": [who], "amount": sign + amount}, who)
        self.batches.append((f"b{len(self.lines)}", way, who))
        whom = [who, self.random.choice(PEOPLE)] if self.random.random() < 0.2 else [who]
        whom = [one for one in whom if self.contract.orders_strangers or one != PEOPLE[0]]
        self.send("bank_order", whom, batch=self.batches[-1][0], way=way, due=DAY, whom=whom)

    def step(self) -> None:
        who, amount = self.random.choice(PEOPLE), f"{self.random.choice(AMOUNTS)} EUR"
        batch, way, ordered = self.random.choice(self.batches[-2:])
        entry, owner = self.random.choice(self.entries[-4:])
        payment = {"amount": amount, "booked": DAY}
        match self.random.choice(["order"] * 3 + ["book"] * 4 + ["withdraw", "in", "out", "return",
                                                                 "return", "own"]):
            case "order":
                self.order(who, amount)
            case "book":
                self.send("bank_paid" if way == "pay" else "bank_received", [ordered],
                          ref=self.new_reference(ordered), who=ordered, batch=batch, **payment)
            case "withdraw":
                self.send("bank_withdraw", [ordered], batch=batch, who=ordered)
            case "in" | "out" as direction:
                self.send("bank_received" if direction == "in" else "bank_paid", [who],
                          ref=self.new_reference(who), who=who, **payment)
            case "return":
                self.send("bank_returned", [owner], ref=self.new_reference(owner), of=entry,
                          booked=DAY)
            case _:
                self.send("bank_own", [], ref=self.new_reference("office"), purpose="fees",
                          way=self.random.choice(["in", "out"]), **payment)


def meaning(results: list[Line]) -> tuple[Any, ...]:
    """How the events ended, by how much each balance changed, and what became of orders."""
    books = Books()
    books.take({}, [{"effects": [effect for effect in result["effects"] if effect[0] != "del"]}
                    for result in results])
    return ([result["outcome"]["end"] for result in results],
            {place: amount for place, amount in books.balances.items() if amount},
            {place: row for place, row in books.rows.items() if place[0] == "bank_item"})


def fixed_parties(results: list[Line]) -> set[str]:
    return {effect[4]["who"] for result in results for effect in result["effects"]
            if effect[0] == "emit" and effect[3] in FIXES}


def returned_to_bank(results: list[Line]) -> Decimal:
    """What `local` takes back for a receipt, from whichever account."""
    return sum((Decimal(effect[-1].split()[0]) for result in results for effect in result["effects"]
                if effect[:2] == ["transfer", "24.1"] and effect[5] == "outside"), Decimal(0))


def compare(concordat: str, name: str, seed: int, counts: Counter[str]) -> str | None:
    story = Story(name, seed)
    for _ in range(200):
        story.step()
    old = play(concordat, released_text(name, "0.4"), story.lines)
    new = play(concordat, ROOT / "contracts" / f"{name}.rules", story.lines)
    apart: set[str] = set()
    for line, about, before, after in zip(story.lines, story.about, old, new, strict=True):
        if apart.isdisjoint(about) and meaning(before) == meaning(after):
            counts.update(f"{r['outcome']['event']} {r['outcome']['end']}" for r in after)
        elif fixed_parties(after) or not apart.isdisjoint(about):
            apart |= set(about)
        elif name == "local" and returned_to_bank(before) == returned_to_bank(after) > 0:
            apart |= set(about)
        else:
            return f"{name}, seed {seed}: {line}\n    0.4: {before}\n    now: {after}"
    return None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("concordat")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=2, help="stories for each contract")
    options = parser.parse_args()
    failures, compared = [], 0
    for name in CONTRACTS:
        counts: Counter[str] = Counter()
        for seed in range(options.seed, options.seed + options.count):
            failures += filter(None, [compare(options.concordat, name, seed, counts)])
        failures += [f"{name}: no {event} was compared and accepted" for event in EVENTS
                     if not counts[f"{event} accepted"]]
        compared += counts.total()
    print(*failures, f"contracts_bank: {compared} events compared, {len(failures)} failures",
          sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
