"""The grid operator's figures, and the market's prices. A slot is a day and the number of one of
its quarter-hours."""
import collections
import datetime
import functools
import random
import zoneinfo

from energy import facts, sharing
from energy.facts import FLATS, ROOFS, days, months_after

ZONE = zoneinfo.ZoneInfo("Europe/Vienna")
QUARTERS = range(40, 48)  # the hours on either side of a change of price at 11:00
STEPS = (5, 10, 15, 30, 60)  # in minutes
# The roofs' readings have small ratios, so multiples of this divide among them without a rest. The
# manual does not say which producer without an allocation supplies an odd mWh.
ALLOCATION_UNIT = 720720
HUNDRED_PERCENT = 10000  # in a key file
ESTIMATE_PERCENT = 50

# In mWh. `allocated` is None unless the file states a share.
Reading = collections.namedtuple("Reading", "site metered allocated estimated")


@functools.cache
def starts(day):
    """The local times of its 92, 96 or 100 quarter-hours."""
    first, end = (int(datetime.datetime.combine(d, datetime.time(), ZONE).timestamp())
                  for d in (day, day + days(1)))
    return [datetime.datetime.fromtimestamp(second, ZONE) for second in range(first, end, 900)]


def days_of(month):
    return [month + days(n) for n in range((months_after(month, 1) - month).days)]


@functools.cache
def slots_of(month):
    """Those with readings: a few on some days, and all on the day of a clock change."""
    return [(day, n) for day in days_of(month) for n in (
        range(len(starts(day))) if len(starts(day)) != 96 else
        QUARTERS if day.day in facts.READING_DAYS else ())]


@functools.cache
def spot_prices(weather, day):
    """For each hour as it passes."""
    draw = random.Random(f"{weather} {day}")
    return [draw.randrange(-4000, 26000) for _ in starts(day)[::4]]


class Grid:
    def __init__(self, truth):
        self.truth = truth
        self.coefficients = {}  # by month, slot and meter number, from the community's key files
        self.files = {}

    def resolution(self, month):
        """The minutes for which its readings stay the same: the longest step that loses nothing."""
        return random.Random(f"{self.truth.setting.weather} {month} step").choice((15, 30, 60, 60))

    def allocation(self, world, month):
        """What that month's file has besides readings: None, or one of facts.ALLOCATIONS."""
        kind = next((fact.kind for fact in world.all(facts.Allocation, month=month)), None)
        if world.setting.shares == "operator":
            return "consumers" if kind in (None, "consumers") else "both sides"
        return None if kind == "key file" and month not in self.coefficients else kind

    def meter_file(self, world, month):
        """{slot: {meter number: Reading}}, as far as `world` knows of its mistakes and shares."""
        version = month, tuple(world.all(facts.Misreading, month=month)), self.allocation(
            world, month)
        if version not in self.files:
            self.files[version] = dict(self.invent_file(*version))
        return self.files[version]

    def invent_file(self, month, misreadings, kind):
        draw = random.Random(f"{self.truth.setting.weather} {month}")
        percent = {site: min((fact.percent for fact in misreadings if fact.site == site),
                             default=100) for site in FLATS + ROOFS}
        resolution = self.resolution(month)
        for slot in slots_of(month):
            if 15 * slot[1] % resolution == 0:
                sun = 2 * max(draw.randrange(-10**6, 9 * 10**6), 0)
                true = {site: sun * draw.randint(1, 2) if site in ROOFS
                        else draw.randrange(18 * 10**6) for site in percent}
                parts = {site: draw.randint(30, 100) for site in FLATS}
            mwh = {site: true[site] * percent[site] // 100 for site in true if percent[site]}
            shares = self.allocate(kind, slot, mwh, parts) if kind else {}
            yield slot, {self.truth.number(site, slot[0]): Reading(
                site, mwh[site], shares.get(site), percent[site] == ESTIMATE_PERCENT)
                for site in mwh}

    def allocate(self, kind, slot, mwh, parts):
        """It knows which sites really take part."""
        day = slot[0]
        taking = {site: mwh[site] * (self.truth.tenant(site, day) is not None) for site in mwh}
        made = {site: taking[site] for site in mwh if site in ROOFS}
        used = {site: taking[site] for site in mwh if site in FLATS}
        production = sum(made.values())
        if kind == "key file":
            row = self.coefficients[day.replace(day=1)][slot]
            got = {site: min(used[site], production * row.get(self.truth.number(site, day), 0)
                             // HUNDRED_PERCENT) for site in used}
        else:
            most = sharing.apportion(min(production, sum(used.values())), used)
            got = {site: most[site] * parts[site] // 100 // ALLOCATION_UNIT * ALLOCATION_UNIT
                   for site in used}
        return got if kind == "consumers" else got | sharing.apportion(sum(got.values()), made)
