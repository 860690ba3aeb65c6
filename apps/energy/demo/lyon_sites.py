"""What the meters of lyon/members.csv use and make, and what their members should be billed.

The amounts are computed from the simulated grid operator's shares alone, without the ledger."""
from collections import defaultdict
from datetime import datetime
from fractions import Fraction

from apps.energy.demo.enedis import Enedis, Site
from apps.energy.demo.readings import HOME, SHOP

PMO = 0  # stands for the community among the sellers' member numbers
HOUSEHOLD, BAKERY, SCHOOL, COMPANY, WORKSHOP, ROOF_OWNER = 1, 5, 6, 7, 8, 9
FEE, MONTHLY_FEE = "0.005", "1"  # in EUR/kWh and EUR
EXCISE = Fraction("0.02998")
WITH_VAT = Fraction("1.2")

CLASSES = [150] * 7 + [900, 2100, 2400, 2400, 2700, 1800, 2100, 2400, 2100, 1200, 600] + [150] * 6
SUN = [0] * 8 + [10, 35, 65, 90, 100, 95, 75, 45, 15] + [0] * 7  # in percent of a roof's peak


def prm(number: int) -> str:
    return f"099{number:011d}"


def roof(peak_wh: int) -> Site:
    return Site([peak_wh * percent // 100 for percent in SUN], produces=True)


SITES = {**{prm(number): Site(HOME) for number in range(HOUSEHOLD, BAKERY)},
         prm(BAKERY): Site([3 * wh for wh in SHOP], open_days=6),
         prm(SCHOOL): Site(CLASSES, minutes=5, open_days=5),
         prm(COMPANY): roof(3000), prm(WORKSHOP): roof(1000),
         prm(ROOF_OWNER): Site(HOME), prm(ROOF_OWNER + 1): roof(500)}
OWNERS = {prm(number): min(number, ROOF_OWNER) for number in range(1, len(SITES) + 1)}


def gross_price(seller: int, start: datetime) -> Fraction:
    """In EUR/kWh. The company follows lyon/calendar.csv, and the others are exempt from VAT."""
    if seller != COMPANY:
        return Fraction("0.11" if seller == WORKSHOP else "0.10")
    is_off_peak = (11 if 4 <= start.month <= 10 else 12) <= start.hour < 14
    return (Fraction("0.09" if is_off_peak else "0.15") + EXCISE) * WITH_VAT


def amounts(enedis: Enedis) -> dict[tuple[int, int], Fraction]:
    """The month's unrounded EUR with all taxes, by the member numbers of buyer and seller."""
    owed: dict[tuple[int, int], Fraction] = defaultdict(Fraction)
    for member in set(OWNERS.values()):
        owed[member, PMO] = Fraction(MONTHLY_FEE) * WITH_VAT
    for meter, curve in enedis.shares.items():
        buyer = OWNERS[meter]
        owed[buyer, PMO] += Fraction(sum(curve), 1000) * Fraction(FEE) * WITH_VAT
        for slot, wh in enumerate(curve):
            if wh == 0:
                continue
            made = {OWNERS[one]: enedis.energy(one, slot) for one in enedis.producers}
            for seller in made.keys() - {buyer}:
                kwh = Fraction(wh * made[seller], 1000 * sum(made.values()))
                owed[buyer, seller] += kwh * gross_price(seller, enedis.starts[slot])
    return owed
