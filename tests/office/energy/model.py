"""What each member owes and earns, from facts alone. It follows the manual and reads no ledger."""
import collections
import functools
import itertools
import math
from datetime import date
from fractions import Fraction

from energy import facts, grid, sharing
from energy.facts import FLATS, FOUNDERS, ROOFS, months_after
from energy.names import SUPPLIER, meter_name

FIRST_TARIFF = 10000
FIRST_CALENDAR = (15000, 9000, 11500)
HIGHEST_PRICE = 50000

# One row of the member list. `since` and `until` (exclusive) are None where it is open.
Holding = collections.namedtuple("Holding", "member number site since until")


def rounded(value):
    """Half away from zero."""
    return int(math.copysign(math.floor(abs(value) + Fraction(1, 2)), value))


def vat_of(nets):
    """Of {VAT rate: net cents}, rounded once for each rate."""
    return sum(rounded(Fraction(rate * cents, 100)) for rate, cents in nets.items())


def is_by_time(price):
    return isinstance(price, facts.TimePrice)


def is_sale(side):
    """A document's side is "used", "made", or the member who sells in her own name."""
    return side not in ("used", "made")


class World:
    def __init__(self, setting, known):
        self.setting = setting
        self.all, self.on = functools.cache(self.all), functools.cache(self.on)
        self.holdings = functools.cache(self.holdings)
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

    def pair_price(self, site, buyer, month):
        return self.on(month, facts.PairPrice, "price", None, site=site, buyer=buyer)

    def producers_sell(self, month):
        return self.on(month, facts.Seller, "who", self.setting.seller) == "producers"

    def calendar(self, day):
        return self.on(day, facts.Calendar, "prices", FIRST_CALENDAR)

    def scheduled(self, schedule, slot):
        """The band and the price of a quarter-hour."""
        day, n = slot
        if schedule == "spot":
            market = self.setting.weather + len(self.all(facts.WrongSpot, month=day.replace(day=1)))
            return "spot", grid.spot_prices(market, day)[n // 4]
        hour, (peak, off_peak, weekend) = grid.starts(day)[n].hour, self.calendar(day)
        if day.weekday() >= 5:
            return ("weekend", weekend) if hour >= 3 else ("peak", peak)
        is_off_peak = 4 <= day.month <= 10 and 11 <= hour < 14
        return ("off-peak", off_peak) if is_off_peak else ("peak", peak)

    def roof_tax(self, site, name, month):
        rates = self.setting.roof_rates
        default = rates[ROOFS.index(site)] if rates and name == "rate" else None
        return self.on(month, facts.RoofTax, "value", default, site=site, name=name)

    def roof_vat(self, meter, month):
        own = self.roof_tax(meter[2], "rate", month)
        return self.vat(meter[0], "made", month) if own is None else own

    def key(self, day):
        """A site's part belongs to the meter that it has on that day."""
        meters = {row.site: row[:3] for row in self.holdings() if holds(row, day)}
        parts = tuple((meters[site], share, rank)
                      for site, share, rank in self.on(day, facts.Key, "parts", ())
                      if site in meters and (share or rank))
        has_shares = any(share for _, share, _ in parts)
        return sharing.Key(parts, self.on(day, facts.Key, "rounds", 1) if has_shares else None)

    def own_vat(self, member, side, month):
        return self.on(month, facts.OwnVat, "rate", None, member=member, side=side)

    def vat(self, member, side, month):
        own = self.own_vat(member, side, month)
        general = self.term("producer_rate" if side == "made" else "vat_rate", month)
        return general if own is None else own

    def opening(self, member):
        return sum(fact.cents for fact in self.all(facts.Opening, member=member))

    def tenant(self, site, day):
        return self.on(day, facts.Tenant, "member", FOUNDERS.get(site), site=site)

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
                return self.tenant(site, day), self.number(site, day)
            spans = [(key, next(group)) for key, group in itertools.groupby(changes, holder)]
            for ((member, number), since), after in itertools.zip_longest(spans, spans[1:]):
                if member is not None:
                    rows.append(Holding(member, number, site, None if since == date.min else since,
                                        after and after[1]))
        return tuple(rows)

    def holdings_in(self, month):
        return [row for row in self.holdings()
                if (row.since or date.min) < months_after(month, 1)
                and month < (row.until or date.max)]


def holds(holding, day):
    return (holding.since or date.min) <= day < (holding.until or date.max)


@functools.cache
def flow_of(readings, meters, key):
    read = {meter: reading for meter in meters for number, reading in readings
            if number == meter[1]}
    return sharing.flow({meter: reading.metered for meter, reading in read.items()},
                        {meter: reading.allocated for meter, reading in read.items()
                         if reading.allocated is not None}, key)


def flows(world, meter_file):
    """{slot: sharing.Flow}"""
    on_day = {day: (tuple(sorted((row[:3] for row in world.holdings() if holds(row, day)),
                                 key=meter_name)), world.key(day))
              for day in {day for day, _ in meter_file}}
    return {slot: flow_of(tuple(readings.items()), *on_day[slot[0]])
            for slot, readings in meter_file.items()}


def coefficients(flow):
    """Those of a key file that are not 0, by meter number."""
    production = sum(mwh for meter, mwh in flow.metered.items() if meter[2] in ROOFS)
    return {meter[1]: coefficient for meter, mwh in flow.shared.items() if meter[2] in FLATS
            and mwh and (coefficient := mwh * grid.HUNDRED_PERCENT // production)}


class Month:
    """One month's energy. `shared` and `bought` have the mWh of each slot."""

    def __init__(self, first, flows):
        self.first = first
        self.shared = collections.defaultdict(collections.Counter)  # by meter
        self.bought = collections.defaultdict(collections.Counter)  # by (member, roof)
        self.surplus = collections.Counter()                        # by roof
        for slot, flow in flows.items():
            for meter, mwh in flow.shared.items():
                self.shared[meter][slot] = mwh
                self.surplus[meter] += (flow.metered[meter] - mwh) * (meter[2] in ROOFS)
            for (flat, roof), mwh in flow.bought.items():
                if mwh:
                    self.bought[flat[0], roof][slot] += mwh


# One month of something that a document bills. Adjacent months of an `item` with the same price
# and VAT are rounded together. `cost` is mWh times price, and `cents` is a fixed amount.
Piece = collections.namedtuple("Piece", "party side item month price vat cost cents", defaults=[0])


def energy_pieces(world, document, item, month, terms, by_slot):
    """`document` is a party and a side, and `terms` a price and a VAT rate."""
    price, vat = terms
    if not is_by_time(price):
        return [Piece(*document, item, month, price, vat, sum(by_slot.values()) * price)]
    costs = collections.Counter()
    for slot, mwh in by_slot.items():
        band, listed = world.scheduled(price.schedule, slot)
        costs[band] += mwh * min(max(listed + price.markup, price.lowest or 0),
                                 price.highest or HIGHEST_PRICE)
    return [Piece(*document, (item, month, band), month, None, vat, cost)
            for band, cost in costs.items()]


def resale_pieces(world, month, meters):
    for meter in meters:
        member, _, site = meter
        side, price = "made" if site in ROOFS else "used", world.tariff(site, month.first)
        vat = (world.roof_vat(meter, month.first) if site in ROOFS else
               world.vat(member, side, month.first))
        yield from energy_pieces(
            world, (member, side), meter, month.first,
            (world.term("energy", month.first) if price is None else price, vat),
            month.shared.get(meter, {}))


def sale_pieces(world, month):
    for (buyer, roof), by_slot in month.bought.items():
        producer, _, site = roof
        if buyer == producer:
            continue
        agreed, vat = world.pair_price(site, buyer, month.first), world.roof_vat(roof, month.first)
        for item, price in ((roof, world.tariff(site, month.first) if agreed is None else agreed),
                            ((roof, "excise"), world.roof_tax(site, "excise", month.first) or 0)):
            yield from energy_pieces(world, (buyer, producer), item, month.first, (price, vat),
                                     by_slot)


def surplus_pieces(world, months):
    """A member's roofs have one line, unless their VAT differs."""
    roofs = {roof for month in months for roof, mwh in month.surplus.items() if mwh}
    for month in months:
        price = world.term("surplus", month.first)
        yield Piece(SUPPLIER, "used", "surplus", month.first, price,
                    world.term("vat_rate", month.first), month.surplus.total() * price)
        for roof in roofs:
            differs = any(world.roof_vat(roof, m.first) != world.roof_vat(other, m.first)
                          for m in months for other in roofs if other[0] == roof[0])
            yield Piece(roof[0], "made", ("surplus", differs and roof), month.first, price,
                        world.roof_vat(roof, month.first), month.surplus[roof] * price)


def fee_pieces(world, month):
    first = month.first
    fee, general = world.term("fee", first), world.term("vat_rate", first)
    for member in facts.MEMBERS:
        meters = [meter for meter in month.shared if meter[0] == member]
        yield Piece(member, "used", "fee", first, fee, world.vat(member, "used", first),
                    fee * sum(month.shared[meter].total() for meter in meters if meter[2] in FLATS))
        yield Piece(member, "used", "fixed", first, 0,
                    0 if world.term("exempt_fee", first) else general, 0,
                    world.term("per_month", first) * bool(meters))
    for charge in world.all(facts.Charge, month=first):
        yield Piece(charge.member, "used", charge.text, first, 0, general, 0, charge.cents)


def lines_of(pieces):
    lines = []
    for piece in sorted(pieces, key=lambda piece: piece.month):
        last = lines[-1][-1] if lines else None
        if last and (last.price, last.vat) == (piece.price, piece.vat) and (
                piece.month <= months_after(last.month, 1)):
            lines[-1].append(piece)
        else:
            lines.append([piece])
    return lines


def settle(world, months):
    """A fresh settlement of one period: {(party, side): {VAT rate: net cents}}."""
    meters = {meter for month in months for meter in month.shared}
    pieces = list(surplus_pieces(world, months))
    for month in months:
        pieces += fee_pieces(world, month)
        pieces += (sale_pieces(world, month) if world.producers_sell(month.first) else
                   resale_pieces(world, month, meters))
    items = collections.defaultdict(list)
    for piece in pieces:
        items[piece[:3]].append(piece)
    nets = collections.defaultdict(collections.Counter)
    for (party, side, _), of_item in items.items():
        for line in lines_of(of_item):
            net = (rounded(Fraction(sum(piece.cost for piece in line), 10**9))
                   + sum(piece.cents for piece in line))
            if net:
                nets[party, side][0 if line[0].vat == facts.REVERSE_CHARGE else line[0].vat] += net
    return dict(nets)
