#!/usr/bin/env python3
"""Years of a community with yearly runs and legal holds; contracts_forgetting.py says what must
hold. Some months are billed years late, or again after a price, the key or the seller has changed.
"""
import sys
from collections.abc import Iterator
from datetime import date, timedelta
from decimal import Decimal

from contracts_forgetting import ALWAYS_HELD, FIRST_YEAR, PEOPLE, Event, Story, main
from contracts_play import Line, Place, number

ORGANISER, GRID, SUPPLIER = "pmo.roquefort", "enedis", "supplier.surplus"
PRODUCERS, LEAVER = {"hugo", "ann"}, "dirk"


class Community(Story):
    contract, kinds, deciders = "community", ["readings", "invoices"], [ORGANISER]
    corrections = {"close_part", "close_sale"}
    once = {"metering", "metering_day", "close_part", "close_sale", "bank_received", "bank_paid",
            "bank_returned", "bank_order", "adjust", "pay_vat", "bank_record", "bank_set_aside",
            "bank_undo"}
    summarized = {"forgotten", "carried_forward", "bank_batch", "interval_total", "recorded",
                  "sales_billed"}
    events_per_year = 60
    serial = 0

    def signers(self, event: str, args: Line) -> list[str]:
        return [GRID if event.startswith("metering") else ORGANISER]

    def new(self, prefix: str) -> str:
        self.serial += 1
        return f"{prefix}{self.serial}"

    def is_old(self, event: Event) -> bool:
        return bool(event[2]["period"] < self.floor)

    def is_orphan(self, place: Place, row: Line) -> bool:
        """A buyer's day names her sellers' meters, but proves nothing that `supply` does not."""
        return place[0] == "day_supply" and place[1][1].split(".")[0] not in self.held

    def happen(self, event: Event) -> None:
        who, name, args = event
        if name == "close_sale":  # a hold of either party counts, while the other is a member
            parties = [args["who"], args["producer"]]
            if not all((party,) in self.swept.rows("member") for party in parties):
                return
            who = max(parties, key=lambda party: (party in self.held, party in ALWAYS_HELD))
        super().happen((who, name, args))
        while days := self.swept.rows("unsettled"):
            for run in self.swept, self.forgotten, self.whole:
                self.demand(run, "settle_day", {"day": min(days)[0]})

    def opening(self) -> Iterator[Event]:
        for who in PEOPLE:
            price = {"price": "0.10 EUR/kWh", "vat_rate": "10 pct"} if who in PRODUCERS else {}
            yield who, "admit", {"owner": who, "meter": f"{who}.meter", **price}
        yield "", "set_prices", {"since": date(FIRST_YEAR, 2, 1), "per_month": "1 EUR",
                                 "surplus": "0.05 EUR/kWh"}
        yield "", "set_seller", {"since": date(FIRST_YEAR, 6, 1), "who_sells": "producers"}
        yield LEAVER, "leave", {"who": LEAVER, "last_day": date(FIRST_YEAR, 12, 31)}

    def meter(self) -> Event:
        day = self.today - timedelta(1)
        readings: Line = {"made": [], "used": []}
        for (side, meter), point in sorted(self.swept.rows("point").items()):
            if point["until"] > str(day):
                readings[side].append({"meter": meter, "energy": f"{self.draw.randint(1, 90)} kWh"})
        # The clock changes on Sundays, whose curves have another length.
        if self.draw.random() < 0.5 or day.weekday() == 6:
            return "", "metering", {"start": f"{day}T10:00:00Z", **readings}
        for reading in readings["made"] + readings["used"]:
            reading["energy"] = [-1] * 95 + [int(number(reading["energy"])) * 1000000]
        return "", "metering_day", {"day": day, "no": 1, **readings}

    def invent(self, who: str) -> Iterator[Event]:
        draw, month = self.draw, (self.today.replace(day=1) - timedelta(1)).replace(day=1)
        earlier = date(draw.randint(FIRST_YEAR, self.today.year), draw.randint(1, 12), 1)
        amount, reason = f"{draw.choice([1, 5, 20])} EUR", self.new("r")
        entries = [key[0] for key, row in self.hers("bank_entry", who).items()
                   if row["booked"] >= str(month)]
        if draw.random() < 0.3:
            yield self.meter()
        period = {"period": draw.choice([month, earlier]), "months": 1, "who": who}
        producer, change = draw.choice(sorted(PRODUCERS)), {"since": month, "reason": reason}
        yield who, "close_part", period
        yield who, "close_sale", {**period, "producer": producer}
        events: list[Event] = [
            (who, "charge", {"who": who, "period": month, "text": reason, "amount": amount}),
            (who, "set_meter_price", {"meter": f"{who}.meter", "since": month, "reason": reason,
                                      "price": f"0.{draw.randint(10, 30)} EUR/kWh"}),
            ("", "set_key", {"parts": [{"meter": f"{who}.meter", "rank": 1}], **change}),
            ("", "set_seller", {"who_sells": draw.choice(["community", "producers"]), **change}),
            ("", "set_pair_price", {"meter": f"{producer}.meter", "who": who, **change,
                                    "price": "0.08 EUR/kWh"}),
            ("", "set_meter_tax", {"meter": f"{producer}.meter", "rate": "20 pct", **change}),
            (who, "set_vat", {"who": who, "side": "used", "since": month, "rate": "5.5 pct"}),
            (who, "adjust", {"who": who, "day": self.today, "amount": amount, "reason": reason,
                             "kind": draw.choice(["sale", "purchase", "write_off"])}),
            (who, "set_deposit", {"who": who, "amount": amount}),
            (who, "remind", {"period": month, "who": who}),
            (who, "bank_received", {"ref": self.new("e"), "who": who, "amount": amount,
                                    "booked": self.today}),
            (who, "bank_returned", {"ref": self.new("e"), "of": draw.choice(entries or ["none"]),
                                    "booked": self.today}),
            ("", "close_part", {"period": month, "months": 1, "who": SUPPLIER}),
            ("", "pay_vat", {"period": month, "amount": amount, "reason": reason})]
        yield draw.choice(events)

    def settle(self, who: str) -> Iterator[Event]:
        if balance := self.swept.books.balances.get(("wallet", (who,))):
            batch, way = self.new("o"), "pay" if balance > 0 else "collect"
            yield who, "refund", {"who": who}
            yield who, "bank_order", {"batch": batch, "way": way, "due": self.today, "whom": [who]}
            ordered = {"batch": batch} if (batch, who) in self.swept.rows("bank_item") else {}
            yield from self.on_statement((who, "bank_paid" if balance > 0 else "bank_received", {
                "ref": self.new("e"), "who": who, "amount": f"{abs(balance)} EUR",
                "booked": self.today, **ordered}))

    def part(self, who: str) -> Iterator[Event]:
        yield who, "leave", {"who": who, "last_day": self.today - timedelta(1)}
        self.wait(timedelta(hours=1))  # for the refund of her deposit
        yield from self.settle(who)

    def check_proofs(self) -> None:
        rows = self.swept.books.rows
        for period, who in self.swept.rows("billed"):
            assert ("closed", (period,)) in rows, f"{who}'s month {period} is not billed"
        totals: dict[tuple[str, str], Decimal] = {}
        thinned = set()
        for (start, side, meter), row in self.whole.rows("reading").items():
            totals[start, side] = totals.get((start, side), Decimal(0)) + number(row["energy"])
            if ("reading", (start, side, meter)) not in rows:
                thinned.add(start)
        for start, side, _ in self.swept.rows("reading"):
            if start in thinned:
                assert number(rows["interval_total", (start,)][side]) == totals[start, side], start
        for day, _, _ in self.swept.rows("day_curve"):
            assert ("day_total", (day,)) in rows, day
        for _, (who,) in (place for place in self.whole.books.rows if place[0] == "member"):
            assert ("member", (who,)) in rows or not self.hers("bank_entry", who), f"{who} has paid"


if __name__ == "__main__":
    sys.exit(main(Community, __doc__))
