"""Stands in for Enedis: it meters an operation's sites, and applies the coefficients that it gets.

The layout of its load curves is that of real files. The labels of the shares are assumed."""
import csv
from collections.abc import Mapping, Sequence
from datetime import date, datetime
from fractions import Fraction
from pathlib import Path
from typing import NamedTuple
from zoneinfo import ZoneInfo

from apps.energy.demo.readings import Numbers, instant, month_bounds

HEADER = """\
Identifiant PRM;Type de donnees;Date de debut;Date de fin;Grandeur physique;Grandeur metier;\
Etape metier;Unite;Pas en minutes
{prm};Courbe de charge;{first:%d/%m/%Y};{last:%d/%m/%Y};Energie active;{label};Comptage Brut;W;\
{minutes}
Horodate;Valeur
"""
Curves = dict[str, list[int]]  # Wh in each step of the month, by PRM


class Site(NamedTuple):
    hours: Sequence[int]  # the usual Wh in a quarter-hour, for each hour of a day
    produces: bool = False
    minutes: int = 15
    open_days: int = 7  # from Monday; on the others it stays at its night's level


class Enedis:
    def __init__(self, sites: Mapping[str, Site], month: date, zone: ZoneInfo) -> None:
        first, following = month_bounds(month)
        self.sites = sites
        self.zone = zone
        self.starts = [datetime.fromtimestamp(start, zone)
                       for start in range(instant(first, zone), instant(following, zone), 900)]
        self.producers = [prm for prm, site in sites.items() if site.produces]
        self.consumers = [prm for prm, site in sites.items() if not site.produces]
        numbers = Numbers(69004)
        sunshine = [25 + numbers.below(75) for _ in range(31)]  # in percent, for each day
        self.metered: Curves = {prm: self._curve(site, sunshine, numbers)
                                for prm, site in sites.items()}
        self.shares: Curves = {}

    def _curve(self, site: Site, sunshine: list[int], numbers: Numbers) -> list[int]:
        steps = 15 // site.minutes
        curve = []
        for start in self.starts:
            usual = site.hours[start.hour if start.weekday() < site.open_days else 0]
            if site.produces:
                usual = usual * sunshine[start.day - 1] // 100
            curve += [usual * (80 + numbers.below(40)) // (100 * steps) for _ in range(steps)]
        return curve

    def energy(self, prm: str, slot: int) -> int:
        """The Wh of one of the month's quarter-hours."""
        steps = 15 // self.sites[prm].minutes
        return sum(self.metered[prm][slot * steps:(slot + 1) * steps])

    def allocate(self, keys: Path) -> None:
        """A share is production times coefficient, and at most the consumption (D315-4 and -6)."""
        offers = {prm: [Fraction(0)] * len(self.starts) for prm in self.consumers}
        for producer in self.producers:
            [path] = keys.glob(f"{producer}_*.csv")
            rows = csv.DictReader(path.read_text(encoding="utf-8").splitlines(), delimiter=";")
            for slot, row in enumerate(rows):
                if made := self.energy(producer, slot):
                    for prm, offer in offers.items():
                        offer[slot] += made * Fraction(row[prm].replace(",", ".")) / 100
        self.shares = {prm: [min(int(wh), self.energy(prm, slot)) for slot, wh in enumerate(offer)]
                       for prm, offer in offers.items()}

    def lower(self, prm: str, day: int, wh: int) -> None:
        """Corrects a day of the month to this energy in each step."""
        steps = 15 // self.sites[prm].minutes
        for slot, start in enumerate(self.starts):
            if start.day == day:
                self.metered[prm][slot * steps:(slot + 1) * steps] = [wh] * steps

    def write_readings(self, folder: Path) -> list[Path]:
        return [self._write(folder, prm, "Production" if site.produces else "Consommation",
                            self.metered[prm], site.minutes) for prm, site in self.sites.items()]

    def write_shares(self, folder: Path) -> list[Path]:
        return [self._write(folder, prm, "Autoconsommation", curve, 15)
                for prm, curve in self.shares.items()]

    def _write(self, folder: Path, prm: str, label: str, curve: list[int], minutes: int) -> Path:
        """A row has the end of its step, and the mean power."""
        begin = self.starts[0].timestamp()
        ends = (datetime.fromtimestamp(begin + 60 * minutes * step, self.zone)
                for step in range(1, len(curve) + 1))
        rows = (f"{end.isoformat()};{wh * 60 // minutes}\n" for end, wh in zip(ends, curve))
        header = HEADER.format(prm=prm, first=self.starts[0], last=self.starts[-1], label=label,
                               minutes=minutes)
        folder.mkdir(parents=True, exist_ok=True)
        path = folder / f"{prm}_{label}.csv"
        path.write_text(header + "".join(rows), encoding="utf-8")
        return path
