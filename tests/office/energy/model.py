"""What each member owes and earns, from facts alone. It follows the manual and reads no ledger."""
import collections
import itertools
import math
import random
from datetime import date
from fractions import Fraction

from energy import facts
from energy.facts import FLATS, FOUNDERS, READING_DAYS, ROOFS

SUPPLIER = "supplier"
FIRST_TARIFF = 10000
QUARTERS = ("12:15", "12:30")
# Readings are multiples of this, so the roofs' shares are exact. The manual does not say who gets
# an odd mWh when weights are equal, or under the operator's shares.
UNIT_MWH = 720

# One row of the member list. `since` and `until` (exclusive) are None where it is open.
Holding = collections.namedtuple("Holding", "member number site since until")


def rounded(value):
    """Half away from zero."""
    return int(math.copysign(math.floor(abs(value) + Fraction(1, 2)), value))


def apportion(total, weights):
    """By largest remainders."""
    whole = sum(weights.values()) or 1
    shares = {key: total * weight // whole for key, weight in weights.items()}
    by_remainder = sorted(weights, key=lambda key: -(total * weights[key] % whole))
    for key in by_remainder[:total - sum(shares.values())]:
        shares[key] += 1
    return shares


class World:
    def __init__(self, setting, known):
        self.setting = setting
        self.facts = collections.defaultdict(list)
        for fact in sorted(known, key=lambda fact: (getattr(fact, "since", date.min), repr(fact))):
            self.facts[type(fact)].append(fact)

    def all(self, kind, /, **equal):
        return [fact for fact in self.facts[kind]
                if all(getattr(fact, name) == value for name, value in equal.items())]

    def on(self, day, kind, field, default, **equal):
        """The value of the last such fact that has begun on that day."""
        begun = [fact for fact in self.all(kind, **equal) if fact.since <= day]
        return getattr(begun[-1], field) if begun else default

    def term(self, name, month):
        return self.on(month, facts.Term, "value", self.setting.terms[name], name=name)

    def tariff(self, site, month):
        default = FIRST_TARIFF if site in ROOFS else None
        return self.on(month, facts.Tariff, "price", default, site=site)

    def own_vat(self, member, side, month):
        return self.on(month, facts.OwnVat, "rate", None, member=member, side=side)

    def vat(self, member, side, month):
        own = self.own_vat(member, side, month)
        general = self.term("producer_rate" if side == "made" else "vat_rate", month)
        return general if own is None else own

    def opening(self, member):
        return sum(fact.cents for fact in self.all(facts.Opening, member=member))

    def number(self, site, day):
        for swap in self.all(facts.Swap):
            site = {swap.site: swap.other, swap.other: swap.site}.get(site, site)
        return self.on(day, facts.Meter, "number", site, site=site)

    def holdings(self):
        changes = sorted({date.min, *(f.since for f in self.all(facts.Tenant)),
                          *(f.since for f in self.all(facts.Meter))})
        rows = []
        for site in FLATS + ROOFS:
            def holder(day):
                member = self.on(day, facts.Tenant, "member", FOUNDERS.get(site), site=site)
                return member, self.number(site, day)
            spans = [(key, next(group)) for key, group in itertools.groupby(changes, holder)]
            for ((member, number), since), after in itertools.zip_longest(spans, spans[1:]):
                if member is not None:
                    rows.append(Holding(member, number, site, None if since == date.min else since,
                                        after and after[1]))
        return rows


def holds(holding, day):
    return (holding.since or date.min) <= day < (holding.until or date.max)


def meter_file(truth, misreadings, month):
    """The grid operator's file: {(day, time): {number: (site, metered, allocated)}}, in mWh."""
    draw = random.Random(f"{truth.setting.weather} {month}")
    slots = {}
    for day, time in itertools.product(READING_DAYS, QUARTERS):
        slot = slots[month.replace(day=day), time] = {}
        sun = draw.randrange(1000, 40000)
        for site in FLATS + ROOFS:
            units = sun * draw.randint(1, 2) if site in ROOFS else draw.randrange(1000, 25000)
            percent = min((fact.percent for fact in misreadings
                           if (fact.site, fact.month) == (site, month)), default=100)
            metered, part = units * UNIT_MWH * percent // 100, draw.randint(30, 100)
            if metered:
                number = truth.number(site, month.replace(day=day))
                slot[number] = site, metered, metered * part // 100 // UNIT_MWH * UNIT_MWH
    return slots


def energies(world, slots):
    """{(member, number, site): [shared, not shared]} of one month, in mWh."""
    holdings = world.holdings()
    sums = collections.defaultdict(lambda: [0, 0])
    for (day, _), slot in slots.items():
        read = {h[:3]: slot[h.number] for h in holdings if holds(h, day) and h.number in slot}
        used, made = ({key: read[key][1] for key in read if key[2] in sites}
                      for sites in (FLATS, ROOFS))
        if world.setting.shares == "ledger":
            shared = apportion(min(sum(used.values()), sum(made.values())), used)
        else:
            shared = {key: read[key][2] for key in used}
        shared |= apportion(min(sum(shared.values()), sum(made.values())), made)
        for key, (_, metered, _) in read.items():
            sums[key][0] += shared[key]
            sums[key][1] += metered - shared[key]
    return sums


def items_of(world, month, energy, meters):
    """Yields (party, side, item), its price and VAT in that month, its mWh, and fixed cents."""
    def total(member, sites, index):
        return sum(mwh[index] for (who, _, site), mwh in energy.items()
                   if member in (who, SUPPLIER) and site in sites)

    for member, number, site in meters:
        side, price = "made" if site in ROOFS else "used", world.tariff(site, month)
        price = world.term("energy", month) if price is None else price
        yield ((member, side, number), (price, world.vat(member, side, month)),
               energy.get((member, number, site), [0])[0], 0)
    surplus, general = world.term("surplus", month), world.term("vat_rate", month)
    yield (SUPPLIER, "used", "surplus"), (surplus, general), total(SUPPLIER, ROOFS, 1), 0
    for member in facts.MEMBERS:
        yield ((member, "made", "surplus"), (surplus, world.vat(member, "made", month)),
               total(member, ROOFS, 1), 0)
        yield ((member, "used", "fee"),
               (world.term("fee", month), world.vat(member, "used", month)),
               total(member, FLATS, 0), 0)
        metered = any(who == member for who, _, _ in energy)
        yield ((member, "used", "fixed"), (0, 0 if world.term("exempt_fee", month) else general),
               0, world.term("per_month", month) * metered)
    for charge in world.all(facts.Charge, month=month):
        yield (charge.member, "used", charge.text), (0, general), 0, charge.cents


def settle(world, files):
    """A fresh settlement of one period, whose months are the keys of `files`:
    {(party, side): {VAT rate: net cents}}. Months with equal terms are rounded together."""
    energy = {month: energies(world, slots) for month, slots in files.items()}
    meters = {key for sums in energy.values() for key in sums}
    items = collections.defaultdict(list)
    for month in sorted(files):
        for key, *amounts in items_of(world, month, energy[month], meters):
            items[key].append(amounts)
    nets = collections.defaultdict(collections.Counter)
    for (party, side, _), months in items.items():
        for (price, rate), line in itertools.groupby(months, lambda month: month[0]):
            _, mwh, cents = zip(*line)
            net = rounded(Fraction(sum(mwh) * price, 10**9)) + sum(cents)
            if net:
                nets[party, side][0 if rate == facts.REVERSE_CHARGE else rate] += net
    return dict(nets)
