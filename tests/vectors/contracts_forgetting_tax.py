#!/usr/bin/env python3
"""Years of taxes with yearly runs and legal holds; contracts_forgetting.py says what must hold."""
import sys
from collections.abc import Iterator
from datetime import timedelta
from decimal import Decimal

from contracts_forgetting import FIRST_YEAR, Event, Story, main
from contracts_moments import DATE, leaves, like
from contracts_play import Line, Place

OFFICE, CONTROLLER, BANK = "tax.office", "audit.dam", "bank.gateway"
SIGNERS = {"set_rate": ["council.dam", OFFICE], "assess": [OFFICE], "object": [OFFICE],
           "reject_objection": [OFFICE], "bank_order": ["tax.collector"], "pay": [BANK],
           "bank_withdraw": ["tax.collector"], "bank_received": [BANK], "bank_paid": [BANK],
           "bank_returned": [BANK], "bank_record": [BANK], "bank_set_aside": [BANK],
           "bank_undo": [BANK]}
DATED_TABLES = "assessment instalment dunning payment last_change objection correction".split()


class Taxes(Story):
    contract, kinds, deciders = "tax", ["cases"], [OFFICE, CONTROLLER]
    corrections = {"relieve", "correct_bill", "supplement"}
    once = {"assess", "pay", "bank_received", "bank_paid", "bank_returned", "bank_order", "relieve",
            "supplement", "write_off", "bank_record", "bank_set_aside", "bank_undo"}
    summarized = {"forgotten", "receipt", "bank_batch", "owed", "uncollectable"}
    events_per_year = 50
    serial = 0

    def signers(self, event: str, args: Line) -> list[str]:
        return SIGNERS.get(event, self.deciders)

    def new(self, prefix: str) -> str:
        self.serial += 1
        return f"{prefix}{self.serial}"

    def owed(self, bill: str) -> Decimal:
        lost = self.swept.books.rows["bill", (bill,)].get("written_off", "0 EUR")
        return -Decimal(lost.split()[0]) - sum(
            self.swept.books.balances.get(("owed", (bill, part)), Decimal(0))
            for part in ("principal", "costs", "penalty"))

    def is_old(self, event: Event) -> bool:
        bill = event[2].get("of", event[2]["id"])
        if ("bill", (bill,)) not in self.swept.books.rows:
            return False
        family = [bill, *(row["supplement"] for key, row in self.swept.rows("raised").items()
                          if key[0] == bill and ("bill", (row["supplement"],))
                          in self.swept.books.rows)]
        rows = [row for table in DATED_TABLES for key, row in self.swept.rows(table).items()
                if key[0] in family]
        return (all(day < str(self.floor) for day in leaves(rows) if like(DATE, day))
                and not any(map(self.owed, family))
                and not any(row.get("state") == "open" for row in rows))

    def is_orphan(self, place: Place, row: Line) -> bool:
        """An entry that was undone outlasts its bills."""
        return place[0] in ("bank_entry", "share") and not any(
            ("bill", (value,)) in self.swept.books.rows for value in leaves([list(place[1]), row]))

    def opening(self) -> Iterator[Event]:
        yield "", "set_rate", {"kind": "land", "since": f"{FIRST_YEAR}-01-01", "part": "10 pct",
                               "free": "0 EUR"}

    def invent(self, who: str) -> Iterator[Event]:
        draw, bills = self.draw, [key[0] for key in self.hers("bill", who)]
        if not bills or draw.random() < 0.3:
            yield who, "assess", {"id": self.new(f"{who}."), "payer": who, "kind": "land",
                                  "base_day": self.today, "base": "1000 EUR"}
            return
        bill, amount = draw.choice(bills), f"{draw.choice([8, 20, 100, 150])} EUR"
        decision = {"id": bill, "reason": self.new("r")}
        earlier = sum(key[:2] == (bill, "tax") for key in self.swept.rows("correction"))
        decided = [row["what"] for key, row in self.swept.rows("decision").items()
                   if key[0] == bill]
        payments = [key[1] for key in self.hers("payment", who) if key[0] == bills[-1]]
        yield who, *draw.choice([
            ("relieve", {**decision, "amount": "8 EUR", "no": decided.count("relief") + 1}),
            ("correct_bill", {**decision, "no": earlier + 1, "supplement": self.new(f"{who}."),
                              "base": f"{draw.choice([0, 900, 2000])} EUR"}),
            ("supplement", {"id": self.new(f"{who}."), "of": bill, "amount": amount,
                            "reason": self.new("r"), "no": decided.count("supplement") + 1}),
            ("object", {"id": bills[-1], "grounds": "Too high"}),
            ("pay", {"ref": self.new("p"), "id": bills[-1], "paid": amount}),
            ("bank_received", {"ref": self.new("e"), "who": bills[-1], "amount": amount,
                               "booked": self.today - timedelta(draw.choice([0, 30]))}),
            ("bank_returned", {"ref": self.new("e"), "of": draw.choice(payments or ["none"]),
                               "booked": self.today})])

    def settle(self, who: str) -> Iterator[Event]:
        self.wait(timedelta(hours=2))  # for the set-offs
        bills = [key[0] for key in self.hers("bill", who)]
        for bill in bills:
            yield who, "reject_objection", {"id": bill, "answer": "It is right"}
            args = {"ref": self.new("e"), "who": bill, "amount": f"{self.owed(bill)} EUR"}
            # A debt that is not waived takes her later credit only until it is forgotten.
            if self.owed(bill) and self.draw.random() < 0.2:
                yield who, "write_off", {**args, "grounds": "Hardship", "waived": True}
            elif self.owed(bill):
                yield from self.on_statement((who, "bank_received", {**args, "booked": self.today}))
        self.wait(timedelta(hours=2))
        if credit := self.swept.books.balances.get(("excess", (who,))):
            batch = self.new("o")
            yield who, "bank_order", {"batch": batch, "way": "pay", "due": self.today,
                                      "whom": bills[-1:]}
            yield who, "bank_paid", {"ref": self.new("e"), "who": bills[-1], "batch": batch,
                                     "amount": f"{credit} EUR", "booked": self.today}


if __name__ == "__main__":
    sys.exit(main(Taxes, __doc__))
