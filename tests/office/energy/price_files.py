"""The manager's calendar, spot prices and prices between members, for `community import prices`."""
import collections
from datetime import date

from energy import facts, grid, model
from energy.facts import FLATS, ROOFS, days
from energy.member_list import per_kwh, time_price_cells, value_on
from energy.names import CONTRACT, meter_id, meter_name


def calendar_text(world):
    firsts = sorted({world.setting.start, *(fact.since for fact in world.all(facts.Calendar))})
    lines = ["schedule;band;price (EUR/kWh);from;to;weekdays;months;valid from;valid until"]
    for first, after in zip(firsts, [*firsts[1:], None]):
        valid = f"{first};{after - days(1) if after else ''}"
        peak, off_peak, weekend = map(per_kwh, world.calendar(first))
        lines += [f"home;off-peak;{off_peak};11:00;14:00;Mon-Fri;Apr-Oct;{valid}",
                  f"home;weekend;{weekend};03:00;24:00;Sat-Sun;;{valid}",
                  f"home;peak;{peak};;;;;{valid}"]
    return "\n".join(lines)


def series_text(world, months):
    return "\n".join(["start;price (EUR/MWh)", *(
        f"{grid.starts(day)[n].isoformat()};{world.scheduled('spot', (day, n))[1] / 100:.2f}"
        for month in months for day in grid.days_of(month)
        for n in range(0, len(grid.starts(day)), 4))])


class PriceFiles:
    def __init__(self, office):
        self.office = office
        self.schedules = {}  # by (name, month): what its prices followed from
        self.pairs = collections.defaultdict(lambda: {date.min: None})  # by (roof, buyer)

    def import_files(self, texts, *options):
        for name, text in texts.items():
            (self.office.manager.home / name).write_text(text)
        self.office.manager.do("community", "import", "prices", CONTRACT, *texts, "--reason=Agreed",
                               *options)

    def tell_schedules(self):
        office, world = self.office, self.office.world
        states = {(name, month): world.all(facts.WrongSpot, month=month) if name == "spot"
                  else [world.calendar(day) for day in grid.days_of(month)]
                  for name in office.setting.schedules for month in office.setting.month_list()
                  if month < office.today
                  and (office.is_correctable(month) or (name, month) not in self.schedules)}
        changed = sorted(key for key in states if states[key] != self.schedules.get(key))
        if not changed:
            return
        office.counts["months of schedules corrected"] += len(self.schedules.keys() & changed)
        self.schedules |= states
        months = [month for _, month in changed]
        texts = {f"spot-{month}.csv": series_text(world, [month])
                 for name, month in changed if name == "spot"}
        if len(texts) < len(changed):
            texts["calendar.csv"] = calendar_text(world)
        self.import_files(texts, "--schedule=spot", f"--from={min(months):%Y-%m}",
                          f"--through={max(months):%Y-%m}")

    def tell_pairs(self):
        office, world = self.office, self.office.world
        lines = []
        for month in filter(world.producers_sell, office.open_months()):
            rows = world.holdings_in(month)
            for roof, buyer in sorted({(roof[:3], flat.member) for roof in rows for flat in rows
                                       if roof.site in ROOFS and flat.site in FLATS
                                       and roof.member != flat.member}):
                price = world.pair_price(roof[2], buyer, month)
                if price != value_on(self.pairs[roof, buyer], month):
                    self.pairs[roof, buyer][month] = price
                    # A number would stand for each holder of the meter.
                    name = meter_id(roof[1]) if roof[2] == facts.BARN else meter_name(roof)
                    fixed = "" if price is None or model.is_by_time(price) else per_kwh(price)
                    lines.append(";".join([name, str(buyer), fixed, *time_price_cells(price),
                                           str(month)]))
        if lines:
            self.import_files({"pairs.csv": "\n".join([
                "producer;buyer;price;schedule;markup;lowest price;highest price;since", *lines])})
