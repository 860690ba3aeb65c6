#!/usr/bin/env python3
"""Random days of a community give the same shares and amounts as a model, however they arrive.

Each seed draws meters, curves with gaps, a key, the seller and prices by time. Days come as curves,
in parts, by the quarter-hour or mixed, often with wrong values first. Wrong keys, sellers and
schedules precede the right ones, and single steps of `settle_day` fall anywhere in between. The
model knows only the final values. Two more runs have as many meters as the contract allows.
"""
import argparse
import random
import tempfile
from collections import Counter
from collections.abc import Iterator
from datetime import datetime, timedelta
from decimal import ROUND_HALF_UP, Decimal
from pathlib import Path

from contracts_play import ROOT, Run, number

ORGANISER, GRID, NOW, MONTH = "pmo.roquefort", "enedis", "2026-11-02T08:00:00Z", "2026-10-01"
# The first second of each day, and its quarter-hours. The clock goes back on the second.
DAYS = {"2026-10-24": (datetime(2026, 10, 23, 22), 96),
        "2026-10-25": (datetime(2026, 10, 24, 22), 100)}
CONTRACT = ROOT / "contracts/community.rules"
GAP, MILLION, BANDS = -1, 1000000, ["a", "b", "c"]
# Prices are in 0.00001 EUR/kWh, and energy in mWh.
FIXED_PRICE, HIGHEST_PRICE = 12000, 50000
STEPS_MAX = 100  # to settle a day


def price_text(price):
    return f"{Decimal(price) / 100000:.5f} EUR/kWh"


def euros(energy_times_price):
    return (Decimal(energy_times_price) / 10 ** 11).quantize(Decimal("0.01"), ROUND_HALF_UP)


def split(total, weights):
    """By largest remainders; the first name wins a tie."""
    whole = sum(weights.values()) or 1
    parts = {name: total * weight // whole for name, weight in weights.items()}
    by_remainder = sorted(weights, key=lambda name: (-(total * weights[name] % whole), name))
    for name in by_remainder[:total - sum(parts.values())]:
        parts[name] += 1
    return parts


def allocate(produced, wanted, key):
    shares, ranks, rounds = key
    got = dict.fromkeys(wanted, 0)
    for _ in range(rounds):
        left = produced - sum(got.values())
        for meter in wanted:
            got[meter] = min(wanted[meter], got[meter] + left * shares.get(meter, 0) // MILLION)
    groups = [[m for m in wanted if ranks.get(m) == rank] for rank in sorted(set(ranks.values()))]
    for group in groups + ([] if shares else [[m for m in wanted if m not in ranks]]):
        lacks = {meter: wanted[meter] - got[meter] for meter in group}
        offer = min(produced - sum(got.values()), sum(lacks.values()))
        for meter, part in split(offer, lacks).items():
            got[meter] += part
    return got


class Community:
    """What is true in the end. Each meter is its owner's only one, and has her name."""

    def __init__(self, draw, producers, consumers, slots):
        self.draw = draw
        self.made = [f"p{n:03}" for n in range(producers)]
        self.used = [f"c{n:03}" for n in range(consumers)]
        self.slots = {day: sorted({*draw.sample(range(count), min(slots, count)), count - 1})
                      for day, (_, count) in DAYS.items()}
        self.curves = {day: self.draw_curves(day) for day in DAYS}
        self.key, self.schedule = self.draw_key(), self.draw_schedule()
        self.producers_sell = draw.random() < 0.5
        self.time_prices = {meter: (draw.randint(-2000, 2000), draw.randint(0, 5000),
                                    draw.choice([15000, HIGHEST_PRICE]))
                            for meter in self.made + self.used[:9] if draw.random() < 0.3}

    def draw_curves(self, day):
        def value(most):
            return self.draw.choice([GAP, 0, 1000, *(self.draw.randint(1, most) for _ in range(4))])
        most = {meter: 30 * MILLION // len(side) for side in (self.made, self.used)
                for meter in side}
        return {meter: [value(most[meter]) if s in self.slots[day] else GAP
                        for s in range(DAYS[day][1])] for meter in most}

    def draw_key(self):
        draw = self.draw
        weights = {m: draw.randint(0, 9) for m in self.used if draw.random() < 0.8}
        shares = split(draw.choice([MILLION, 900001]) * any(weights.values()), weights)
        ranks = {m: draw.choice([1, 2, 2, 5, 299]) for m in self.used if draw.random() < 0.6}
        kinds = [(shares, ranks), (shares, {}), ({}, ranks), ({}, {}), ({}, {})]
        return *draw.choice(kinds), draw.randint(1, 5)

    def draw_schedule(self):
        bands = self.draw.randint(1, len(BANDS))
        return bands, {day: [(self.draw.randrange(bands), self.draw.randint(-3000, 25000))
                             for _ in range(count)] for day, (_, count) in DAYS.items()}

    def shares(self, day, slot):
        energy = {meter: max(curve[slot], 0) for meter, curve in self.curves[day].items()}
        output = {meter: energy[meter] for meter in self.made}
        got = allocate(sum(output.values()), {m: energy[m] for m in self.used}, self.key)
        local = got | split(sum(got.values()), output)
        assert all(0 <= local[meter] <= energy[meter] for meter in energy)
        return local

    def trades(self, local):
        """Who pays or is paid for how much, at which meter's price."""
        if not self.producers_sell:
            yield from ((meter, meter, energy) for meter, energy in local.items())
            return
        left = {meter: local[meter] for meter in self.made}
        for buyer in self.used:
            for meter, part in split(local[buyer], left).items():
                left[meter] -= part
                yield buyer, meter, part

    def price(self, meter, day, slot):
        """The invoice line, and the price."""
        if meter not in self.time_prices:
            return "", FIXED_PRICE
        markup, lowest, highest = self.time_prices[meter]
        band, price = self.schedule[1][day][slot]
        return BANDS[band], min(max(price + markup, lowest), highest)


class History:
    """One way in which a community's facts reach the contract."""

    def __init__(self, run, community, counts):
        self.run, self.facts, self.draw, self.counts = run, community, community.draw, counts

    def send(self, event, by, may_wait=False, **args):
        line = {"event": event, "by": [by], "now": NOW, "args": args}
        outcome = self.run.send(line)[-1]["outcome"]
        waits = may_wait and outcome.get("why") == "a price schedule lacks this day"
        assert outcome["end"] == "accepted" or waits, outcome
        self.counts[event] += 1

    def change(self, event, **args):
        self.send(event, ORGANISER, reason="Correction", **args)

    def row(self, table, *key):
        return self.run.books.rows.get((table, key), {})

    def settle(self, day, stages=("collect", "share", "queue", "price")):
        for _ in range(STEPS_MAX):
            if self.row("unsettled", day).get("stage") not in stages:
                return
            self.send("settle_day", ORGANISER, day=day)
        raise AssertionError(f"{day} is never settled")

    def drafts(self, wrong, right):
        return [wrong() for _ in range(self.draw.randint(0, 1))] + [right]

    def keys(self) -> Iterator[None]:
        for shares, ranks, rounds in self.drafts(self.facts.draw_key, self.facts.key):
            parts = {meter: {"meter": meter} for meter in sorted({*shares, *ranks})}
            for meter, share in shares.items():
                parts[meter]["share"] = f"{Decimal(share) / 10000:.4f} pct"
            for meter, rank in ranks.items():
                parts[meter]["rank"] = rank
            if parts:
                yield self.change("set_key", since=MONTH, parts=[*parts.values()], rounds=rounds)
            elif self.row("allocation_key", MONTH):
                yield self.change("withdraw_key", since=MONTH)

    def schedules(self) -> Iterator[None]:
        for bands, days in self.drafts(self.facts.draw_schedule, self.facts.schedule):
            yield self.change("set_schedule", name="s", period=MONTH, bands=BANDS[:bands], days=[
                {"day": day, "prices": [price_text(price) for _, price in slots],
                 "bands": [band for band, _ in slots]} for day, slots in days.items()])

    def prices(self) -> Iterator[None]:
        facts = self.facts
        other_seller = len(facts.made) <= 40 and not facts.producers_sell
        for sell in self.drafts(lambda: other_seller, facts.producers_sell):
            yield self.change("set_seller", since=MONTH,
                              who_sells="producers" if sell else "community")
        for meter, limits in facts.time_prices.items():
            if meter in facts.made or not facts.producers_sell:
                yield self.change("set_time_price", meter=meter, since=MONTH, prices="s", **dict(
                    zip(("markup", "lowest", "highest"), map(price_text, limits))))

    def by_side(self, items):
        return {side: [item for item in items if item["meter"] in meters]
                for side, meters in (("made", self.facts.made), ("used", self.facts.used))}

    def by_curves(self, day, curves) -> Iterator[None]:
        meters = self.draw.sample(sorted(curves), len(curves))
        cut = self.draw.choice([len(meters), self.draw.randint(1, len(meters))])
        for part in filter(None, (meters[:cut], meters[cut:])):
            self.settle(day, stages=["collect"])
            sent = self.by_side([{"meter": m, "energy": curves[m]} for m in sorted(part)])
            yield self.send("metering_day", GRID, day=day, more=self.draw.random() < 0.3,
                            no=self.row("recorded", day).get("events", 0) + 1, **sent)

    def by_quarter_hours(self, day, curves, slots) -> Iterator[None]:
        for slot in self.draw.sample(slots, len(slots)):
            start = f"{DAYS[day][0] + timedelta(minutes=15 * slot):%FT%TZ}"
            readings = self.by_side([{"meter": m, "energy": f"{Decimal(c[slot]) / 1000:.3f} Wh"}
                                     for m, c in sorted(curves.items()) if c[slot] != GAP])
            if known := self.row("interval", start):
                yield self.send("correct", GRID, start=start, no=known["corrections"] + 1,
                                **readings)
            else:
                yield self.send("metering", GRID, start=start, **readings)

    def readings(self, day) -> Iterator[None]:
        right, slots = self.facts.curves[day], self.facts.slots[day]
        single = self.draw.choice([[], [], slots, slots[::2]])  # these come by the quarter-hour

        def wrong():  # a correction cannot make a gap
            return {meter: [min(pair) for pair in zip(curve, right[meter])]
                    for meter, curve in self.facts.draw_curves(day).items()}
        for curves in self.drafts(wrong, right):
            if single != slots:
                yield from self.by_curves(day, {
                    meter: [GAP if s in single else energy for s, energy in enumerate(curve)]
                    for meter, curve in curves.items()})
            yield from self.by_quarter_hours(day, curves, single)

    def play(self):
        for meter in self.facts.made + self.facts.used:
            price = {"price": price_text(FIXED_PRICE)} if meter in self.facts.made else {}
            self.send("admit", ORGANISER, owner=meter, meter=meter, **price)
        threads = [self.keys(), self.schedules(), self.prices(), *map(self.readings, DAYS)]
        while threads:
            thread = self.draw.choice(threads)
            if next(thread, "done") == "done":
                threads.remove(thread)
            day = self.draw.choice([*DAYS])
            for _ in range(self.draw.choice([0, 0, 1, 4, 9])):
                if waiting := self.row("unsettled", day):
                    self.counts[f"stage {waiting['stage']}"] += 1
                    self.send("settle_day", GRID, may_wait=True, day=day)
        for day in DAYS:
            self.settle(day)

    def recorded_share(self, day, slot, meter):
        side = "made" if meter in self.facts.made else "used"
        if curve := self.row("day_curve", day, side, meter):
            return curve["local"][slot]
        start = f"{DAYS[day][0] + timedelta(minutes=15 * slot):%FT%TZ}"
        return self.mwh("local", "reading", start, side, meter)

    def mwh(self, field, table, *key):
        return int(1000 * number(self.row(table, *key).get(field, "0")))

    def check_energy(self):
        """Returns energy times price, by who pays or is paid, meter and line."""
        facts, local, pairs, costs = self.facts, Counter(), Counter(), Counter()
        for day, slot in ((day, slot) for day in DAYS for slot in facts.slots[day]):
            shares = facts.shares(day, slot)
            recorded = {meter: self.recorded_share(day, slot, meter) for meter in shares}
            assert sum(recorded[m] for m in facts.made) == sum(recorded[m] for m in facts.used)
            assert recorded == shares, (day, slot, recorded, shares)
            local.update(shares)
            for who, meter, energy in facts.trades(shares):
                line, price = facts.price(meter, day, slot)
                pairs[who, meter] += energy
                costs[who, meter, line] += energy * price
        metered = {m: sum(max(e, 0) for day in DAYS for e in facts.curves[day][m]) for m in local}
        for meter, energy in metered.items():
            assert self.mwh("energy", "monthly", MONTH, meter) == energy, meter
            assert self.mwh("local", "monthly", MONTH, meter) == local[meter], meter
        surplus = sum(metered[meter] - local[meter] for meter in facts.made)
        assert self.mwh("energy", "unshared", MONTH) == surplus
        if facts.producers_sell:
            sides = Counter()
            for _, who, meter in self.run.rows("supply"):
                energy = self.mwh("energy", "supply", MONTH, who, meter)
                assert energy == pairs[who, meter], (who, meter)
                sides.update({who: energy, meter: energy})
            assert +sides == +local, "pairs do not add up on both sides"
        assert not self.run.rows("unpriced") and not self.run.rows("unsold")
        return costs

    def check_lines(self, costs):
        facts = self.facts
        billed = {*facts.made[:4], *facts.used[:9]}
        for who in sorted(billed):
            self.send("close_part", ORGANISER, period=MONTH, months=1, who=who)
            for producer in facts.made if facts.producers_sell and who in facts.used else []:
                self.send("close_sale", ORGANISER, period=MONTH, months=1, who=who,
                          producer=producer)
        lines = Counter()
        for key, row in (self.run.rows("line") | self.run.rows("sale_line")).items():
            if row["kind"] == "local":
                lines[key[1], row["meter"], row.get("text", "")] += number(row["net"])
        expected = Counter({key: euros(cost) for key, cost in costs.items() if key[0] in billed})
        assert +lines == +expected, (lines, expected)


def check(concordat, community, counts):
    with Run(concordat, CONTRACT) as run:
        history = History(run, community, counts)
        history.play()
        history.check_lines(history.check_energy())


def rejection(run, event, by, **args):
    """Why the event is not accepted, or None."""
    outcome = run.send({"event": event, "by": [by], "now": NOW, "args": args})[-1]["outcome"]
    return outcome.get("why", outcome.get("kind"))


def check_forty_sellers(concordat):
    """A 41st curve holds the day up, until the readings of the replaced meter are taken back."""
    day, meters = min(DAYS), [f"p{n:02}" for n in range(41)]
    with Run(concordat, CONTRACT) as run:
        assert not rejection(run, "set_seller", ORGANISER, since=MONTH, who_sells="producers",
                             reason="Vote")
        for meter in meters:
            assert not rejection(run, "admit", ORGANISER, owner=meter, meter=meter,
                                 price=price_text(1))
            if meter == meters[0]:
                assert not rejection(run, "leave", ORGANISER, who=meter, last_day=MONTH)
                run.send({"given": "daily", "key": [MONTH, meter, "made", day],
                          "row": {"energy": "0 Wh", "local": "0 Wh", "slots": 0}})
        assert not rejection(run, "metering_day", GRID, day=day, no=1, used=[],
                             made=[{"meter": meter, "energy": [1] * 96} for meter in meters])
        assert rejection(run, "settle_day", GRID, day=day) == "at most 40 producing meters can sell"
        assert not rejection(run, "metering_day", GRID, day=day, no=2, used=[],
                             made=[{"meter": meters[0], "energy": [0] * 96}])
        assert not any(rejection(run, "settle_day", GRID, day=day) for _ in range(13))
        assert not run.rows("unsettled")


def check_terms(concordat):
    """A contract's own tests cannot change a term."""
    with tempfile.NamedTemporaryFile("w", suffix=".rules") as file:
        print(CONTRACT.read_text().replace('" = "ledger"', '" = "operator"'), file=file, flush=True)
        with Run(concordat, Path(file.name)) as run:
            assert "the grid operator's shares" in rejection(
                run, "metering_day", GRID, day=min(DAYS), no=1, made=[], used=[])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("concordat")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, default=16, help="small communities")
    parser.add_argument("--slots", type=int, default=2, help="with readings, in the full ones")
    options = parser.parse_args()
    counts = Counter()
    for seed in range(options.seed, options.seed + options.count):
        print(f"seed {seed}", flush=True)
        draw = random.Random(seed)
        check(options.concordat, Community(draw, draw.randint(1, 4), draw.randint(1, 9), 6), counts)
    for producers in 100, 40:
        print(f"{producers} producing and 300 consuming meters", flush=True)
        full = Community(random.Random(options.seed), producers, 300, options.slots)
        full.producers_sell = producers == 40
        full.key = (split(900001, dict.fromkeys(full.used, 1)),
                    {meter: max(n, 1) for n, meter in enumerate(full.used)}, 5)
        check(options.concordat, full, Counter())
    check_forty_sellers(options.concordat)
    check_terms(options.concordat)
    wanted = ["metering", "correct", "metering_day", "withdraw_key", "close_sale",
              *(f"stage {stage}" for stage in ("collect", "share", "queue", "price"))]
    missed = [name for name in wanted if not counts[name]]
    print(f"contracts_community_days: {dict(sorted(counts.items()))}; never reached: {missed}")
    return 1 if missed else 0


if __name__ == "__main__":
    raise SystemExit(main())
