"""Checks the ledger's energy in each quarter-hour, whichever table has it, and between members."""
import collections
import datetime
import json
from datetime import date
from decimal import Decimal

from energy import grid, model
from energy.checks import expect
from energy.facts import ROOFS
from energy.names import CONTRACT, meter_name, owner_of, party_of

SETTLED = "no day stays unsettled"


def mwh_of(wh):
    return int(Decimal(wh.removesuffix(" Wh")) * 1000)


def days_are_settled(office):
    expect(office, SETTLED, office.records.rows("unsettled"), [])


def recorded(role):
    """Yields slot, side, meter, energy, share, and whether the reading is marked as an estimate."""
    def rows(table):
        return ((*line["key"], line["row"]) for line in role.lines("row", "list", CONTRACT, table))

    for day, side, meter, row in rows("day_curve"):
        marks = row.get("substitutes") or [False] * len(row["energy"])
        for n, (energy, share, mark) in enumerate(zip(row["energy"], row["local"], marks)):
            if int(energy) >= 0 or int(share):
                yield (date.fromisoformat(day), n), side, meter, int(energy), int(share), mark
    for day, side, meter, row in rows("curve"):
        for n, pair in enumerate(row["values"].split(",")):
            if pair:
                energy, share = map(mwh_of, pair.split("/"))
                yield (date.fromisoformat(day), n), side, meter, energy, share, False
    listed = role.run("row", "list", CONTRACT, "reading")
    for line in map(json.loads, listed.stdout.splitlines()):
        (start, side, meter), row = line["key"], line["row"]
        time = datetime.datetime.fromisoformat(start)
        day = time.astimezone(grid.ZONE).date()
        n = int(time.timestamp() - grid.starts(day)[0].timestamp()) // 900
        yield ((day, n), side, meter, mwh_of(row["energy"]), mwh_of(row["local"]),
               row.get("substitute"))


def quarter_hours_add_up(office, allocated):
    """Returns {slot: {meter: (energy, share)}}, without the readings that are 0."""
    slots = collections.defaultdict(dict)
    totals = collections.defaultdict(collections.Counter)
    for slot, side, meter, energy, share, is_estimate in recorded(office.readings.role):
        subject, month = f"{meter} in {slot}", slot[0].replace(day=1)
        expect(office, "no share exceeds a meter's energy", share, min(max(share, 0), energy),
               subject)
        expect(office, "a reading counts once", slots[slot].get(meter), None, subject)
        totals[slot][side] += share
        if energy:
            slots[slot][meter] = energy, share
        if is_estimate and energy and month in office.shared:
            readings = office.grid.meter_file(office.shared[month][0], month)[slot].values()
            expect(office, "final readings replace estimates",
                   energy in (reading.metered for reading in readings if reading.estimated), True,
                   subject)
    for slot, total in totals.items():
        # While the member list is wrong, it lacks some of the operator's shares.
        if slot[0] not in allocated or is_listed_rightly(office, slot[0].replace(day=1)):
            expect(office, "consumers get what producers supply", total["used"], total["made"],
                   slot)
            office.counts["quarter-hours that add up"] += 1
    return slots


def is_listed_rightly(office, month):
    return month in office.shared and office.shared[month][1] == office.flows(office.truth, month)


def pairs_add_up(office, month, slots, supply, allocated):
    """`supply` has the month's mWh by buyer and roof."""
    world, flows = office.shared[month]
    wanted = {(buyer, meter_name(roof)): by_slot.total()
              for (buyer, roof), by_slot in model.Month(month, flows).bought.items()}
    expect(office, "pairs equal the model's", supply, wanted, month)
    roofs = {meter_name(row[:3]) for row in world.holdings() if row.site in ROOFS}
    left = collections.Counter()  # by buyer, and by roof
    for slot in grid.slots_of(month):
        for meter, (_, share) in slots[slot].items():
            left[meter if meter in roofs else owner_of(meter)] += share
    for (buyer, roof), mwh in supply.items():
        left.subtract({buyer: mwh, roof: mwh})
    both_sides = month not in allocated or is_listed_rightly(office, month)
    expect(office, "pairs add up for buyers and roofs",
           {key: mwh for key, mwh in left.items() if mwh and (both_sides or key not in roofs)}, {},
           month)


def energy_is_conserved(office):
    allocated = {date.fromisoformat(key[0]) for key, _ in office.records.rows("allocated")}
    slots = quarter_hours_add_up(office, allocated)
    supply = collections.defaultdict(dict)
    for (month, buyer, meter), row in office.records.rows("supply"):
        if mwh := mwh_of(row["energy"]):
            supply[date.fromisoformat(month)][party_of(buyer), meter] = mwh
    for month, (world, flows) in office.shared.items():
        for slot, flow in flows.items():
            expect(office, "shares equal the model's", slots[slot],
                   {meter_name(meter): (mwh, flow.shared[meter])
                    for meter, mwh in flow.metered.items() if mwh}, slot)
        if world.producers_sell(month):
            pairs_add_up(office, month, slots, supply[month], allocated)
