"""What a story has tested. A month counts by what the ledger last had to make of it."""
import collections

from energy import facts, grid, model
from energy.facts import ROOFS

KEYS = {(False, False): "the default key", (True, False): "shares", (False, True): "ranks",
        (True, True): "shares and ranks"}
FEATURES = (
    *KEYS.values(), "several rounds", *(f"the operator's {kind}" for kind in facts.ALLOCATIONS),
    "the community as seller", "producers as sellers", "energy from one's own roof", "excise",
    "a pair's price", "the schedule home", "the schedule spot", "two VAT rates of one producer")
COUNTED = (
    "write-offs", "write-offs with VAT", "changes of the seller",
    "lists that withdraw a key",
    "months of schedules corrected", "months imported in parts of days",
    "months imported by the quarter-hour", "months imported with estimates",
    "months corrected with single meters' files",
    *(f"files in steps of {step} minutes" for step in grid.STEPS),
    "months imported again", "quarter-hours that add up", "lines with a reason for an exemption",
    *(f"months with {feature}" for feature in FEATURES))


def features(office, month):
    world, flows = office.shared[month]
    energy = model.Month(month, flows)
    if kind := office.grid.allocation(world, month):
        yield f"the operator's {kind}"
    for key in () if kind else {world.key(day) for day, _ in flows}:
        yield KEYS[bool(key.rounds), any(rank for _, _, rank in key.parts)]
        yield from ["several rounds"] * ((key.rounds or 0) > 1)
    rates = {(meter[0], world.roof_vat(meter, month))
             for meter in energy.shared if meter[2] in ROOFS}
    yield from ["two VAT rates of one producer"] * (len(rates) > len(dict(rates)))
    if world.producers_sell(month):
        yield "producers as sellers"
        prices = []
        for buyer, (producer, _, site) in energy.bought:
            if buyer == producer:
                yield "energy from one's own roof"
                continue
            agreed = world.pair_price(site, buyer, month)
            prices.append(world.tariff(site, month) if agreed is None else agreed)
            yield from ["a pair's price"] * (agreed is not None)
            yield from ["excise"] * bool(world.roof_tax(site, "excise", month))
    else:
        yield "the community as seller"
        prices = [world.tariff(meter[2], month) for meter in energy.shared]
    yield from (f"the schedule {price.schedule}" for price in prices if model.is_by_time(price))


def months_with(office):
    return collections.Counter(feature for month in office.shared
                               for feature in set(features(office, month)))


def count(office):
    office.counts.update({f"months with {name}": n for name, n in months_with(office).items()})


def summary(office):
    months = months_with(office)
    return (f"bills for {office.setting.period_months} months ("
            + ", ".join(f"{name}: {months[name]}" for name in FEATURES if months[name]) + ")")
