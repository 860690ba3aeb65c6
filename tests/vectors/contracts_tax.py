#!/usr/bin/env python3
"""Random tax events have the same acceptance, postings and notices in 0.4's text and today's.

Each story is a payer's year. The exceptions are the fixes that the changelog lists: an event that
one of them rejects is left out, and any other ends the story, because the books then differ.
"""
import argparse
import random
import sys
from collections import Counter
from datetime import date, timedelta
from decimal import Decimal
from typing import Any

from contracts_play import ROOT, Line, Run, released_text

NEW_REJECTIONS = ("a direct debit is already on its way", "a supplement adds to it")
ANNOUNCEMENTS = {"order_waits", "set_off_made"}
TWO = ["tax.office", "audit.dam"]
SIGNERS = {"assess": TWO[:1], "grant_instalments": TWO[:1], "reject_objection": TWO[:1],
           "spread": ["ann"], "object": ["ann"], "bank_order": ["tax.collector"],
           "bank_withdraw": ["tax.collector"], "pay": ["bank.gateway"],
           "bank_received": ["bank.gateway"], "bank_paid": ["bank.gateway"],
           "bank_returned": ["bank.gateway"]}
EVENTS = [*SIGNERS, "relieve", "correct_bill", "supplement", "waive", "correct_waiver"]
TABLES = {"instalment", "dunning", "deferred", "payment", "share", "bank_item", "bank_entry",
          "objection", "correction", "billed"}
NEW_FIELDS = {"full_fee", "penalty_rate", "debited", "payer"}
TEXTS = {"reason", "grounds", "answer"}  # that rows no longer keep
NUMBERED = {"relieve": "relief", "waive": "waiver", "supplement": "supplement"}


class TaxRun(Run):
    def state(self) -> dict[Any, Any]:
        return {**{place: amount for place, amount in self.books.balances.items() if amount},
                **{place: {name: value for name, value in row.items()
                           if name not in NEW_FIELDS | TEXTS}
                   for place, row in self.books.rows.items() if place[0] in TABLES},
                **{key: row["status"] == "paid" for key, row in self.rows("bill").items()},
                "notices": [note for note in self.books.emitted if note[0] not in ANNOUNCEMENTS]}

    def totals(self) -> dict[str, Decimal]:
        """The balances, with all that the payer owes and has paid too much as one."""
        totals: dict[str, Decimal] = {}
        for (family, _), amount in self.books.balances.items():
            name = "owed" if family == "excess" else family
            totals[name] = totals.get(name, Decimal(0)) + amount
        return {name: amount for name, amount in totals.items() if amount}


def invent(draw: random.Random, old: TaxRun, today: date, n: int) -> tuple[str, Line]:
    """An event that often fits what the ledger has."""
    bills = [key[0] for key in old.rows("bill")]
    bill = draw.choice(bills or ["none"])
    amount = f"{draw.choice([3, 8, 20, 50, 50, 100, 100, 150, 308])} EUR"
    booked = today - timedelta(draw.choice([0, 1, 10, 30, 60, 120]))
    orders = [(key, row) for key, row in old.rows("bank_item").items() if row["state"] == "open"]
    decision = {"id": bill, "reason": f"r{n}"}

    def numbered(what: str) -> Line:
        earlier = sum(key[:2] == (bill, what) for key in old.rows("correction"))
        return {**decision, "no": earlier + 1}

    if orders and draw.random() < 0.4:
        (batch, who), order = draw.choice(orders)
        if draw.random() < 0.25:
            return "bank_withdraw", {"batch": batch, "who": who}
        collects = old.rows("bank_batch")[batch,]["way"] == "collect"
        return "bank_received" if collects else "bank_paid", {
            "ref": f"e{n}", "who": who, "amount": order["amount"], "booked": today, "batch": batch}
    assess = ("assess", {"id": f"b{n}", "payer": "ann", "kind": "land", "base_day": "2027-01-01",
                         "base": f"{draw.choice([1000, 3000, 6000])} EUR", "object": f"o{n}"})
    spread = ("spread", {"id": bill, "parts": [{"no": 1}, {"no": 2}, {"no": 3}]})
    received = ("bank_received", {"ref": f"e{n}", "who": bill, "amount": amount, "booked": booked})
    order_all = ("bank_order", {"batch": f"o{n}", "way": draw.choice(["pay", "collect"]),
                                "due": today + timedelta(20), "whom": bills})
    events: list[tuple[str, Line]] = [
        assess, spread, spread, received, received, received, order_all, order_all,
        ("pay", {"ref": f"p{n}", "id": bill, "paid": amount}),
        ("bank_returned", {"ref": f"e{n}", "booked": today,
                           "of": draw.choice([*old.rows("bank_entry"), ("none",)])[0]}),
        ("grant_instalments", {**numbered("instalments"), "count": draw.randint(1, 4),
                               "first_due": today + timedelta(draw.choice([5, 45]))}),
        ("relieve", {**decision, "amount": amount, "upholds": draw.random() < 0.2}),
        ("correct_bill", {**numbered("tax"), "base": f"{draw.choice([0, 900, 2000, 4000])} EUR"}),
        ("supplement", {"id": f"s{n}", "of": bill, "amount": amount, "reason": f"r{n}"}),
        ("waive", {**decision, "amount": draw.choice(["5 EUR", "8 EUR"])}),
        ("correct_waiver", {**numbered("waiver"), "amount": "1 EUR"}),
        ("object", {"id": bill, "grounds": "Too high"}),
        ("reject_objection", {"id": bill, "answer": "It is right"})]
    return draw.choice(events) if bills else assess


def fix_of(old: TaxRun, new: TaxRun, results: list[Line]) -> str | None:
    """The listed fix that explains why these results made the books differ."""
    effects = [effect for result in results for effect in result["effects"]]
    for effect in effects:
        if effect[0] == "emit" and effect[3] in ANNOUNCEMENTS:
            return str(effect[4].get("why", effect[3]))
    earlier = old.rows("payment")
    if any(row["day"] != earlier[key]["day"] if key in earlier else "withdrawn" in row
           for key, row in new.rows("payment").items()):
        return "a punctual debit"
    if any(result["outcome"].get("event") == "set_off" for result in results) and any(
            row.get("undated") != old.rows("bill")[key].get("undated")
            for key, row in new.rows("bill").items()):
        return "a set-off keeps its payment"
    debited = {key[0] for key, row in new.rows("bank_asked").items() if row["amount"] != "0.00 EUR"}
    if any(e[0] == "schedule" and e[1] in ("6.1", "7.1") and e[4]["id"] in debited
           for e in effects):
        return "wait for an open debit"
    frees = any(e[0] == "transfer" and e[3] in ("costs", "penalties") and e[5] == "excess"
                for e in effects)
    return "charges first" if frees and old.totals() == new.totals() else None


def with_number(new: TaxRun, line: Line) -> Line:
    """Release 0.4 told decisions apart by their reasons."""
    if (what := NUMBERED.get(line.get("event", ""))) is None:
        return line
    bill = line["args"].get("of", line["args"]["id"])
    earlier = sum(key[0] == bill and row["what"] == what
                  for key, row in new.rows("decision").items())
    return {**line, "args": {**line["args"], "no": earlier + 1}}


def ends(results: list[Line]) -> list[tuple[Any, ...]]:
    return [tuple(r["outcome"].get(name) for name in ("event", "end", "why")) for r in results]


def compare(old: TaxRun, new: TaxRun, seed: int, counts: Counter[str]) -> str | None:
    draw, today = random.Random(seed), date(2027, 1, 4)
    for run in old, new:
        run.send({"given": "rate", "key": ["land", "2027-01-01"],
                  "row": {"part": "10 pct", "free": "0 EUR"}})
    for n in range(120):
        if n % 2:
            today += timedelta(draw.choice([0, 1, 3, 10, 20]))
            line: Line = {"tick": f"{today}T10:00:00Z"}
        else:
            event, args = invent(draw, old, today, n)
            line = {"event": event, "by": SIGNERS.get(event, TWO), "now": f"{today}T10:00:00Z",
                    "args": args}
        after = new.send(with_number(new, line))
        if after and after[-1]["outcome"].get("why", "").startswith(NEW_REJECTIONS):
            counts["fix: rejected"] += 1
            continue
        before = old.send(line)
        was, now = old.state(), new.state()
        if was == now and ends(before) == ends(after):
            counts.update(f"{event} {end}" for event, end, _ in ends(after))
        elif fix := fix_of(old, new, after):
            counts[f"fix: {fix}"] += 1
            return None
        else:
            differences = [f"{key}: {was.get(key)} in 0.4, now {now.get(key)}"
                           for key in was.keys() | now.keys() if was.get(key) != now.get(key)]
            return "\n    ".join([f"seed {seed}: {line}",
                                  f"{ends(before)} in 0.4, now {ends(after)}", *differences])
    return None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("concordat")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=10, help="stories")
    options = parser.parse_args()
    failures: list[str] = []
    counts: Counter[str] = Counter()
    for seed in range(options.seed, options.seed + options.count):
        with (TaxRun(options.concordat, released_text("tax", "0.4")) as old,
              TaxRun(options.concordat, ROOT / "contracts/tax.rules") as new):
            failures += filter(None, [compare(old, new, seed, counts)])
    failures += [f"no {event} was compared and accepted"
                 for event in [*EVENTS, "remind", "penalise", "set_off"]
                 if not counts[f"{event} accepted"]]
    fixes = {name: counts.pop(name) for name in sorted(counts) if name.startswith("fix")}
    print(*failures, f"contracts_tax: {counts.total()} events compared, {fixes}, "
          f"{len(failures)} failures", sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
