"""What can happen in an energy community, and a generator of such stories.

Money is in cents, prices in 0.00001 EUR/kWh and rates in percent. A site is a flat or a roof: it
has one meter and at most one member at a time.
"""
import dataclasses
import datetime
import random
from datetime import date

from banking.facts import Habits, mishaps
from story import Episode, Story

FLATS, HOUSE_ROOFS = (1, 2, 3, 4, 7), (5, 6)
BARN = 8  # keeps its member, meter and readings, so that every day has a producer
ROOFS = (*HOUSE_ROOFS, BARN)
FOUNDERS = {1: 1, 2: 2, 3: 3, 4: 4, 5: 5, 6: 1, BARN: 1}  # by site; member 1 also has two roofs
MEMBERS = range(1, 10)
PAY_BY_TRANSFER = (4, 8)  # the others have a mandate
READING_DAYS = (1, 14, 15, 28)  # moves and replacements fall on these too
VISIT_DAY = 6
REVERSE_CHARGE = "reverse"
TERMS = {"energy": (9000, 12000, 13750, 21900), "fee": (0, 500, 1250), "per_month": (0, 100, 249),
         "surplus": (0, 4000, 6150), "vat_rate": (0, 10, 19, 20), "producer_rate": (0, 13),
         "exempt_fee": (False, True)}
SELLERS = ("community", "producers")
ALLOCATIONS = ("consumers", "both sides", "key file")
OWN_SERIES = (1, "SUN-", 41)  # a member, and her prefix and first number if she sells at once
frozen = dataclasses.dataclass(frozen=True)


def days(count):
    return datetime.timedelta(count)


def months_after(day, count):
    year, month = divmod(day.year * 12 + day.month - 1 + count, 12)
    return date(year, month + 1, 1)


@frozen
class Setting:
    start: date
    months: int
    shares: str
    period_months: int
    window_months: int
    carry_credit: bool
    terms: dict
    first_number: int
    bank: Habits
    weather: int  # the seed of the readings
    seller: str = "community"
    schedules: tuple = ()
    roof_rates: tuple | None = None  # the VAT of each of ROOFS, unless their owners' applies

    def month_list(self):
        return [months_after(self.start, n) for n in range(self.months)]

    def period_of(self, month):
        return months_after(month, -((month.month - 1) % self.period_months))


@frozen
class Tenant:
    site: int
    since: date
    member: int | None


@frozen
class Meter:
    site: int
    since: date
    number: int


@frozen
class Swap:
    """Only as a mistake: the list has each site's meter numbers under the other."""
    site: int
    other: int


@frozen
class Term:
    name: str
    since: date
    value: int | bool


@frozen
class TimePrice:
    schedule: str
    markup: int
    lowest: int | None
    highest: int | None


@frozen
class Tariff:
    """What a roof earns or a flat pays. None is the community's price."""
    site: int
    since: date
    price: int | TimePrice | None


@frozen
class PairPrice:
    """None is the roof's own price."""
    site: int
    buyer: int
    since: date
    price: int | TimePrice | None


@frozen
class Calendar:
    since: date
    prices: tuple  # peak, off-peak and weekend


@frozen
class WrongSpot:
    """Only as a mistake: the month's prices are another market's."""
    month: date


@frozen
class Seller:
    since: date
    who: str


@frozen
class Key:
    since: date
    parts: tuple  # (site, share in millionths, rank); either may be None
    rounds: int


@frozen
class RoofTax:
    """`name` is rate, exemption or excise."""
    site: int
    name: str
    since: date
    value: int | str | None


@frozen
class Allocation:
    """The grid operator sends shares for that month: its own, or by the community's key file."""
    month: date
    kind: str


@frozen
class Delivery:
    month: date
    how: str


@frozen
class OwnVat:
    member: int
    side: str
    since: date
    rate: int | str | None


@frozen
class Charge:
    member: int
    month: date
    text: str
    cents: int


@frozen
class Misreading:
    """Only as a mistake of the grid operator. With 0 percent, its file lacks the meter."""
    site: int
    month: date
    percent: int


@frozen
class Opening:
    member: int
    cents: int


@frozen
class Donation:
    member: int
    day: date
    cents: int


@frozen
class Death:
    member: int
    day: date


@frozen
class NewAccount:
    """The old one is closed on that day."""
    member: int
    day: date


@frozen
class Incident:
    kind: str
    month: date
    member: int


INCIDENTS = (
    "no funds",          # her direct debit comes back
    "pays late",         # only when she is reminded
    "pays twice",
    "false return",      # a stranger sends a cent and quotes the id of a payout
    "partial refund",    # a payee sends part of a payout back
    "wrong payer",       # the office books a transfer for another member at first
    "holiday",           # the office skips its visit
    "crashes",           # its commands are killed and repeated
    "repeats",           # it does its work twice
)


class Inventor:
    """Each public method invents the episodes of one occurrence."""

    def __init__(self, draw, setting):
        self.draw, self.setting = draw, setting
        self.numbers = iter(range(100, 1000))
        self.last_news = months_after(setting.start, setting.months + 1)
        self.unallocated = setting.month_list()

    def _month(self):
        return self.draw.choice(self.setting.month_list())

    def _day(self):
        return self._month().replace(day=self.draw.choice(READING_DAYS))

    def _near(self, day, any_day=False):
        month = max(self.setting.start, months_after(day, self.draw.randint(-2, 2)))
        return month.replace(day=self.draw.choice(READING_DAYS)) if any_day else month

    def _after(self, day):
        """Mostly within weeks, sometimes months, and now and then too late for a correction."""
        longest = self.draw.choice((20, 20, 90, 90, 31 * self.setting.window_months + 120))
        return min(day + days(self.draw.randint(0, longest)), self.last_news)

    def _told(self, fact, day, *mistakes):
        """The office hears of it early or late, and one time in three it is wrong at first."""
        heard = day - days(20) if self.draw.random() < 0.4 else self._after(day)
        if mistakes and self.draw.random() < 0.35:
            return Episode(fact, heard, self.draw.choice(mistakes), self._after(heard + days(30)))
        return Episode(fact, heard)

    def _either(self, fact, day, *mistakes):
        """Like _told(), but it may also never have happened."""
        if self.draw.random() < 0.12:
            return Episode(None, day, fact, self._after(day + days(30)))
        return self._told(fact, day, *mistakes)

    def move(self):
        site, day = self.draw.choice(FLATS + FLATS + HOUSE_ROOFS), self._day()
        fact = Tenant(site, day, self.draw.choice([None, None, FOUNDERS.get(site), *MEMBERS]))
        return [self._either(fact, day, dataclasses.replace(fact, since=self._near(day, True)),
                             dataclasses.replace(fact, member=self.draw.choice(MEMBERS)))]

    def replacement(self):
        fact = Meter(self.draw.choice(FLATS + HOUSE_ROOFS), self._day(), next(self.numbers))
        return [self._told(fact, fact.since, dataclasses.replace(fact, number=next(self.numbers)),
                           dataclasses.replace(fact, since=self._near(fact.since, True)))]

    def swap(self):
        heard = self.draw.choice([self.setting.start, self._day()])
        mistake = Swap(*self.draw.sample(self.draw.choice([FLATS, FLATS, HOUSE_ROOFS]), 2))
        return [Episode(None, heard, mistake, self._after(heard + days(45)))]

    def term(self):
        name, since = self.draw.choice(list(TERMS)), self._month()
        value, wrong = self.draw.sample(TERMS[name], 2)
        return [self._either(Term(name, since, value), since, Term(name, since, wrong),
                             Term(name, self._near(since), value))]

    def wrong_founding(self):
        name, start = self.draw.choice(list(TERMS)), self.setting.start
        return [Episode(Term(name, start, self.draw.choice(TERMS[name])),
                        self._after(start + days(45)))]

    def tariff(self):
        site, since = self.draw.choice(FLATS + HOUSE_ROOFS + HOUSE_ROOFS), self._month()
        price, wrong = self.draw.sample([6000, 8250, 11000, None if site in FLATS else 14000], 2)
        return [self._either(Tariff(site, since, price), since, Tariff(site, since, wrong),
                             Tariff(site, self._near(since), price))]

    def own_vat(self):
        member, side = self.draw.choice([(1, "made"), (5, "made"), (2, "used"), (3, "used")])
        rate, wrong = self.draw.sample([None, 10, 13, REVERSE_CHARGE], 2)
        fact = OwnVat(member, side, self._month(), rate)
        return [self._either(fact, fact.since, dataclasses.replace(fact, rate=wrong))]

    def charge(self):
        fact = Charge(self.draw.randint(1, 5), self._month(), f"Item {next(self.numbers)}",
                      self.draw.choice([1, 1, -1]) * self.draw.randint(1, 5000))
        return [self._either(fact, fact.month, dataclasses.replace(fact, cents=fact.cents * 10),
                             dataclasses.replace(fact, member=fact.member % 5 + 1))]

    def misreading(self):
        mistake = Misreading(self.draw.choice(FLATS + HOUSE_ROOFS), self._month(),
                             self.draw.choice([0, 0, 50, 200]))
        return [Episode(None, self.setting.start, mistake, self._after(mistake.month + days(45)))]

    def opening(self):
        fact = Opening(self.draw.randint(1, 5), self.draw.randint(-3000, 9000))
        return [self._either(fact, self.setting.start, Opening(fact.member, -fact.cents))]

    def donation(self):
        fact = Donation(self.draw.randint(1, 5), self._day(), self.draw.randint(5, 80) * 100)
        return [self._told(fact, fact.day + days(21),
                           dataclasses.replace(fact, cents=fact.cents // 10))]

    def death(self):
        site, day = self.draw.choice([2, 3, 5]), self._day()
        heard = self._after(day)
        return [Episode(Death(FOUNDERS[site], day), heard), Episode(Tenant(site, day, None), heard)]

    def new_account(self):
        fact = NewAccount(self.draw.randint(1, 5), self._day())
        return [Episode(fact, self._after(fact.day))]

    def incident(self):
        kind, month = self.draw.choice(INCIDENTS), self._month()
        payers = PAY_BY_TRANSFER if kind.startswith("pays") else (1, 2, 3)
        return [Episode(Incident(kind, month, self.draw.choice(payers)), month)]

    def _key(self, since):
        kind = self.draw.choice(["default", *["shares", "ranks", "both"] * 2])
        sites = sorted(self.draw.sample(FLATS, 0 if kind == "default" else self.draw.randint(3, 5)))
        whole = self.draw.choice([10**6, 10**6, 800000])
        cuts = [0, *sorted(self.draw.sample(range(1, whole), max(len(sites) - 1, 0))), whole]
        return Key(since, tuple(
            (site, None if kind == "ranks" else cuts[n + 1] - cuts[n],
             None if kind == "shares" else self.draw.choice([1, 1, 2, 5, None]))
            for n, site in enumerate(sites)), self.draw.randint(1, 5))

    def key(self):
        fact = self._key(self.draw.choice([self.setting.start, *(self._day() for _ in range(5))]))
        return [self._either(fact, fact.since, self._key(fact.since),
                             dataclasses.replace(fact, since=self._near(fact.since, True)))]

    def seller(self):
        fact = Seller(self._month(), self.draw.choice(SELLERS))
        return [self._either(fact, fact.since, Seller(self._near(fact.since), fact.who),
                             Seller(fact.since, SELLERS[fact.who == SELLERS[0]]))]

    def _price(self):
        """By time, if the community has a schedule."""
        if not self.setting.schedules:
            return self.draw.choice([7000, 9990, 13000])
        return TimePrice(self.draw.choice(self.setting.schedules),
                         self.draw.choice([0, 2000, -1525]), self.draw.choice([None, 1000, 9500]),
                         self.draw.choice([None, 14000]))

    def time_price(self):
        fact = Tariff(self.draw.choice(FLATS + ROOFS + ROOFS), self._month(), self._price())
        return [self._either(fact, fact.since, dataclasses.replace(fact, price=self._price()),
                             dataclasses.replace(fact, since=self._near(fact.since)))]

    def pair_price(self):
        price, wrong = self.draw.sample([None, 0, 5500, 12345, self._price(), self._price()], 2)
        fact = PairPrice(self.draw.choice(ROOFS), self.draw.randint(1, 4), self._month(), price)
        return [self._either(fact, fact.since, dataclasses.replace(fact, price=wrong))]

    def calendar(self):
        fact, wrong = (Calendar(day, tuple(self.draw.sample(range(5000, 20000, 125), 3)))
                       for day in [self._day()] * 2)
        return [self._either(fact, fact.since, wrong)] * ("home" in self.setting.schedules)

    def wrong_spot(self):
        month = self._month()
        episode = Episode(None, month, WrongSpot(month), self._after(month + days(100)))
        return [episode] * ("spot" in self.setting.schedules)

    def roof_tax(self):
        values = {"excise": (None, 1500, 2998), "exemption": (None, "Small business", "Art. 293 B"),
                  "rate": (0, 10, 13, 20)}
        name = self.draw.choice(["excise", "excise", "exemption",
                                 *["rate", "rate"] * bool(self.setting.roof_rates)])
        value, wrong = self.draw.sample(values[name], 2)
        fact = RoofTax(self.draw.choice(ROOFS), name, self._month(), value)
        return [self._either(fact, fact.since, dataclasses.replace(fact, value=wrong),
                             dataclasses.replace(fact, since=self._near(fact.since)))]

    def allocation(self):
        month = self.unallocated.pop(self.draw.randrange(len(self.unallocated)))
        fact = Allocation(month, self.draw.choice([*ALLOCATIONS, "key file"]))
        return [self._told(fact, month + days(40))]

    def delivery(self):
        fact = Delivery(self._month(), self.draw.choice(["in parts", "by the quarter-hour"]))
        return [Episode(fact, self.setting.start)]


# How often each occurs in three years.
FREQUENCIES = {
    Inventor.move: 8, Inventor.replacement: 2, Inventor.swap: 1, Inventor.term: 5,
    Inventor.wrong_founding: 0.7, Inventor.tariff: 4, Inventor.own_vat: 2, Inventor.charge: 3,
    Inventor.misreading: 3, Inventor.opening: 2, Inventor.donation: 1.5, Inventor.death: 0.7,
    Inventor.new_account: 1.5, Inventor.incident: 23,
}
SHARING_FREQUENCIES = {
    Inventor.key: 4, Inventor.seller: 3, Inventor.time_price: 4, Inventor.pair_price: 4,
    Inventor.calendar: 2, Inventor.wrong_spot: 1.5, Inventor.roof_tax: 6, Inventor.allocation: 4,
    Inventor.delivery: 4,
}


def invent_setting(draw, args):
    period_months = draw.choice([1, 3])
    start = date(2027, draw.choice([1, 4, 10]), 1)
    return Setting(
        start=start, months=args.months, shares=draw.choice(["ledger", "operator"]),
        period_months=period_months, window_months=draw.choice([14, 7 if args.sparse else 4]),
        carry_credit=draw.random() < 0.7,
        terms={name: draw.choice(values) for name, values in TERMS.items()},
        first_number=draw.choice([1, 214, 9990]),
        bank=Habits(draw.choice(["fr", "nl", "de", "at", "bare"]), draw.randrange(10**6),
                    calm=months_after(start, args.months + 1)),
        weather=draw.randrange(10**6))


def with_sharing_terms(setting):
    draw = random.Random(setting.weather)
    setting = dataclasses.replace(
        setting, schedules=draw.choice([(), ("home",), ("spot",), ("home", "spot")]))
    has_years = setting.start.month == 1 and setting.months % 12 == 0 and setting.window_months > 12
    return dataclasses.replace(
        setting, seller=draw.choice(SELLERS),
        shares=draw.choice([setting.shares, "ledger"]),  # keys matter only there
        roof_rates=draw.choice([None, (20, 0, 20), (0, 13, 0)]),
        period_months=12 if has_years and draw.random() < 0.6 else setting.period_months)


def is_possible(episode, setting, producers_sell):
    """A roof's own rate replaces its owner's, and sales to members know no reverse charge."""
    return not any(
        isinstance(fact, OwnVat) and fact.side == "made"
        and (setting.roof_rates or producers_sell and fact.rate == REVERSE_CHARGE)
        for fact in (episode.fact, episode.mistake))


def occurrences(inventor, frequencies):
    for occurrence, frequency in frequencies.items():
        expected = frequency * (inventor.setting.months + 12) / 48  # short stories are denser
        for _ in range(int(expected + inventor.draw.random())):
            yield from occurrence(inventor)


def invent(draw, args):
    setting = with_sharing_terms(invent_setting(draw, args))
    inventor = Inventor(draw, setting)
    episodes = list(occurrences(inventor, FREQUENCIES))
    at_the_bank = mishaps(draw, setting.start, months_after(setting.start, args.months - 1),
                          (args.months + 6) / 14)
    keeps_seller = draw.random() < 0.2
    episodes += occurrences(inventor, SHARING_FREQUENCIES | {Inventor.seller: 0} if keeps_seller
                            else SHARING_FREQUENCIES)
    episodes += occurrences(inventor, {Inventor.misreading: 6})  # each corrects a single meter
    producers_sell = setting.seller == "producers" or not keeps_seller
    episodes = [episode for episode in episodes if is_possible(episode, setting, producers_sell)]
    return Story(setting, (*episodes, *at_the_bank))
