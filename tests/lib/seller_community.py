"""A community that sells in its own name, with generated readings and the expected energies."""
import collections
import datetime
import json
import math
import random
from fractions import Fraction

import play_bank
from harness import check
from managed_community import ZONE, Community, meter_id

COLUMNS = [f"--column={name}={name}"
           for name in ("time", "meter", "consumption", "production", "allocation")]
OWNERS = {"c02": 1, "p01": 1, "p02": 3}  # member 1 has three meters; 3 mostly produces
DUE = datetime.date.today() + datetime.timedelta(30)


def local_time(t):
    return datetime.datetime.fromtimestamp(t, ZONE)


def generated():
    """{time: {meter: [metered, allocated]}} in mWh. 30 October has 100 quarter-hours."""
    draw, readings = random.Random(1), {}
    for month, day, count in (10, 30, 100), (11, 15, 96), (12, 1, 96):
        midnight = int(datetime.datetime(2022, month, day, tzinfo=ZONE).timestamp())
        for i in range(count):
            sun = 30 < i < 70
            used = {"c01": draw.randrange(900000), "c02": draw.randrange(900000),
                    "c03": draw.randrange(9000), "c04": draw.randrange(900000), "c05": 0}
            row = {m: [mwh, mwh // 3 * sun] for m, mwh in used.items()
                   if m != "c04" or month > 10}
            row["p01"] = [draw.randrange(100000) * sun, None]
            row["p02"] = [draw.randrange(950000, 1500000) * sun, None]
            readings[midnight + 900 * i] = row
    return readings


def owner(meter):
    return OWNERS.get(meter, int(meter[1:]) + 50 * (meter[0] == "p"))


def rounded(value):
    return math.floor(value + Fraction(1, 2))


def energies(readings, months, by_operator):
    """The local and the remaining kWh of each meter."""
    local, total = collections.Counter(), collections.Counter()
    for t, row in readings.items():
        if local_time(t).month in months:
            sums = {side: sum(v[0] for m, v in row.items() if m[0] == side) for side in "cp"}
            shared = min(sums["p"], sum(v[1] or 0 for v in row.values()) if by_operator
                         else sums["c"])
            for m, (mwh, allocated) in row.items():
                total[m] += mwh
                local[m] += (allocated or 0 if by_operator and m[0] == "c"
                             else mwh and shared * mwh / sums[m[0]])
    return {m: (Fraction(local[m]) / 10**6, Fraction(total[m] - local[m]) / 10**6) for m in total}


class Seller(Community):
    def __init__(self, bench, name, readings, monthly_fee=0, surplus_price=0):
        """Prices are in cents."""
        super().__init__(bench, name, readings)
        self.monthly_fee, self.surplus_price = monthly_fee, surplus_price
        self.by_operator = False

    def party(self, number):
        return f"{self.contract}.m{number}"

    def lines(self, *words, code=0):
        return [json.loads(line)
                for line in self.run(*words, "--json", code=code).stdout.splitlines()]

    def set_up(self, shares):
        self.by_operator = shares == "operator"
        self.bench.run("party", "write-profile", self.manager, "--dir", str(self.home))
        (self.home / f"{self.name}.yaml").write_text(
            f"name: {self.contract}\nterms: {{window_months: 120, keep_readings_years: 10}}\n")
        self.run("community", "new", self.name, "--dir", self.home, "--country=AT", "--fee=0,01",
                 "--effective=2022-10-01", "--price=0,12", "--shares", shares, "--monthly-fee",
                 self.monthly_fee / 100, "--surplus-price", self.surplus_price / 100)
        self.approve("ville")
        header, organiser, supplier = self.list.read_text("utf-8").splitlines()
        address = "Feldweg 1;4020;Linz;AT;ATU12345675;123;Kleinunternehmer"
        rows = [header, f"{supplier};Strom AG;{address}",
                f"{organiser};Verein;{address};{play_bank.iban('FR', 99)};;;DE98ZZZ09999999999"]
        for m in sorted(self.readings[max(self.readings)]):
            n, first = owner(m), min(t for t, row in self.readings.items() if m in row)
            rows.append(f"{n};Huber {n};{address};{play_bank.iban('FR', n)};M-{n};15.09.2022;;"
                        f"{meter_id(m)};{'0,105' * (m[0] == 'p')};{local_time(first):%d.%m.%Y};"
                        f"{'13 %' * (m == 'p02')}")
        self.list.write_text("\r\n".join(rows), "utf-8")
        check("not used" not in self.admit().stderr, "every column of the blank list is understood")
        self.store()

    def admit(self, code=0):
        return self.run("community", "import", "members", self.contract, self.list,
                        "--json", code=code)

    def load(self, readings, *more, code=0):
        def wh(mwh):
            return "" if mwh is None else f"{mwh // 1000}.{mwh % 1000:03}"
        path = self.home / "readings.csv"
        path.write_text("time,meter,consumption,production,allocation\n" + "".join(
            f"{local_time(t).isoformat()},{meter_id(m)},{wh(v[0]) * (m[0] == 'c')},"
            f"{wh(v[0]) * (m[0] == 'p')},{wh(v[1])}\n"
            for t, row in readings.items() for m, v in row.items()))
        return self.run("community", "import", "readings", self.contract, path,
                        *COLUMNS, *more, "--points", self.list, "--as", self.manager, "--unit=Wh",
                        "--json", "--stamped=start", "--plausible", "--ignore-allocation",
                        code=code)

    def close(self, period, *more, code=0):
        return self.lines("community", "close", self.contract, period, *more, *self.excuses(),
                          code=code)[0]

    def bills(self, period, *more, code=0):
        return {bill["party"]: bill for bill in self.lines(
            "invoice", "write", self.contract, period, *more, code=code)}

    def submit(self, event, **args):
        self.run("submit", self.contract, event, "--as", self.manager,
                 *(f"--arg={name}={value}" for name, value in args.items()))

    def export(self, way):
        return self.lines("bank", "export", self.contract, "--only", way,
                          "--due", DUE, "--out", self.home)[0]

    def expected(self, months):
        """The gross cents of a fresh settlement, by party and direction."""
        kwh, gross = energies(self.readings, months, self.by_operator), collections.Counter()
        read = {(m, month) for t, row in self.readings.items()
                if (month := local_time(t).month) in months for m in row}
        for n in set(map(owner, kwh)):
            used, made = ([kwh[m] for m in kwh if owner(m) == n and m[0] == side] for side in "cp")
            net = sum(rounded(12 * e) for e, _ in used) + rounded(sum(e for e, _ in used))
            net += self.monthly_fee * len({month for m, month in read if owner(m) == n})
            gross[self.party(n), "bought"] = net + rounded(Fraction(net, 5))
            net = sum(rounded(e * 21 / 2) for e, _ in made)
            net += rounded(self.surplus_price * sum(rest for _, rest in made))
            gross[self.party(n), "sold"] = net + rounded(Fraction(13 * net, 100)) * (n == 3)
        net = rounded(self.surplus_price * sum(kwh[m][1] for m in kwh if m[0] == "p"))
        gross[f"{self.name}.supplier", "bought"] = net + rounded(Fraction(net, 5))
        return gross

    def compare(self, bills, periods, what):
        want = sum(map(self.expected, periods), collections.Counter())
        got = {(party, side): total for party, bill in bills.items() for side in ("bought", "sold")
               if (total := sum(d["gross_cents"] for d in bill[side]))}
        assert got == want, set(got.items()) ^ set(want.items())
        check(all(d["gross_cents"] for d in documents(bills)),
              f"{what}: {len(documents(bills))} documents, none of zero, total "
              f"{sum(want.values()) / 100:.2f} EUR as calculated for each party")

    def correct(self):
        """Member 1 used nothing around noon on 15 November. Returns the earlier readings."""
        changed = {t: row for t, row in self.readings.items()
                   if "11-15 09" < f"{local_time(t):%m-%d %H}" < "11-15 15"}
        superseded = {t: dict(row) for t, row in changed.items()}
        for row in changed.values():
            row["c01"] = row["c02"] = [0, 0]
        check(json.loads(self.load(changed, "--reason=Corrected").stdout)["corrected"] > 0,
              "part of a day is corrected")
        return superseded


def documents(bills):
    return [d for bill in bills.values() for d in bill["bought"] + bill["sold"]]
