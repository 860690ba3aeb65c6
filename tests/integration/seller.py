#!/usr/bin/env python3
"""A community that sells in its own name, run with the manager's key alone under strict reads.
Its totals are compared with a calculation from the meter file. With --data real, the readings are
a real community's last quarter of 2022."""
import collections
import csv
import datetime
import json
import math
import random
from decimal import Decimal
from fractions import Fraction

import harness
import play_bank
from harness import check, equal
from own_community import ZONE, Community, meter_id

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


def real():
    def mwh(text):
        return int(Decimal(text) * 1000) if text else None
    with open(harness.real_readings(), encoding="utf-8") as f:
        return {int(row["ts"]): {m: [mwh(wh), mwh(row.get(m + "_own"))]
                                 for m, wh in row.items() if len(m) == 3 and wh}
                for row in csv.DictReader(f)}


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
        self.bench.run("party", "profile", self.manager, "--dir", str(self.home))
        (self.home / f"{self.name}.yaml").write_text(
            f"name: {self.contract}\nterms: {{window_months: 1200}}\n")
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

    def admit(self, code=0):
        return self.run("import", "members", self.list, "--contract", self.contract, "--json",
                        code=code)

    def load(self, readings, *more, code=0):
        def wh(mwh):
            return "" if mwh is None else f"{mwh // 1000}.{mwh % 1000:03}"
        path = self.home / "readings.csv"
        path.write_text("time,meter,consumption,production,allocation\n" + "".join(
            f"{local_time(t).isoformat()},{meter_id(m)},{wh(v[0]) * (m[0] == 'c')},"
            f"{wh(v[0]) * (m[0] == 'p')},{wh(v[1])}\n"
            for t, row in readings.items() for m, v in row.items()))
        return self.run("import", "readings", path, "--contract", self.contract, *COLUMNS, *more,
                        "--points", self.list, "--as", self.manager, "--unit=Wh", "--json",
                        "--stamped=start", "--plausible", code=code)

    def close(self, period, *more):
        return self.lines("community", "close", self.contract, period, *more)[0]

    def bills(self, period, *more, code=0):
        return {bill["party"]: bill for bill in self.lines(
            "bill", self.contract, period, "--people", self.list, *more, code=code)}

    def submit(self, event, **args):
        self.run("submit", self.contract, event, "--as", self.manager,
                 *(f"--arg={name}={value}" for name, value in args.items()))

    def export(self, way):
        return self.lines("bank", "export", self.contract, "--people", self.list, "--only", way,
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
        """Member 1 used nothing around noon on 15 November."""
        changed = {t: row for t, row in self.readings.items()
                   if "11-15 09" < f"{local_time(t):%m-%d %H}" < "11-15 15"}
        for row in changed.values():
            row["c01"] = row["c02"] = [0, 0]
        check(json.loads(self.load(changed).stdout)["corrected"] > 0, "part of a day is corrected")


def documents(bills):
    return [d for bill in bills.values() for d in bill["bought"] + bill["sold"]]


def codes(bill):
    return {notice["code"] for notice in bill["notices"]}


def by_quarter(bench, readings):
    c = Seller(bench, "hill", readings, monthly_fee=150, surplus_price=5)
    c.set_up("ledger")
    check("--shares operator" in c.load(readings).stderr, "a different allocation is reported")
    c.close("2022-Q4")
    bills = c.bills("2022-Q4", "--strict", "--out", c.home / "bills")
    c.debits, = c.export("collect")["batches"]
    check(c.commands == 6, "the manager ran six commands")
    c.compare(bills, [(10, 11, 12)], "a quarter from the ledger's shares")
    invoice, = bills[c.party(1)]["bought"]
    check({line["meter"] for line in invoice["lines"]} == {meter_id("c01"), meter_id("c02"), None}
          and (c.home / "bills" / f"{invoice['file']}.pdf").exists(), "one invoice has both meters")
    equal(sorted((party, d["payable_cents"]) for party, bill in bills.items()
                 for d in bill["bought"] + bill["sold"]
                 if d["payable_cents"] > 0 and party.startswith(c.contract)),
          [(o["who"], Decimal(o["amount"][:-4]) * 100) for o in c.debits["orders"]],
          "each direct debit is announced on one document")
    c.correct()
    c.bills("2022-Q4", "--strict", code=1)
    check("corrected" in codes(c.bills("2022-11")[c.party(1)]), "the quarter is out of date")
    c.run("community", "close", c.contract, "2022-11", code=1)
    c.close("2022-Q4")
    bills = c.bills("2022-Q4", "--strict")
    c.compare(bills, [(10, 11, 12)], "after a correction")
    first, note = bills[c.party(1)]["bought"]
    check(first == invoice and (note["kind"], note["cites"]) == ("credit_note", first["number"]),
          "the invoice is unchanged, and a credit note cites it")
    return c


def by_month(bench, readings):
    c = Seller(bench, "dale", readings)
    c.set_up("operator")
    c.load(readings)
    equal(json.loads(c.load(readings).stdout)["requests"], 0, "the same file sends nothing")
    c.compare(c.bills("2022-10", "--draft"), [(10,)], "a draft from the operator's shares")
    check(not documents(c.bills("2022-10")), "it issued nothing")
    c.close("2022-10", "--member", c.party(3))
    for month in 10, 11, 12:
        c.close(f"2022-{month}")
    bills = c.bills("2022-Q4", "--strict")
    c.compare(bills, [(10,), (11,), (12,)], "three months, one of them closed in two runs")
    billed = collections.Counter()
    for line in (line for bill in bills.values() for d in bill["bought"] for line in d["lines"]):
        billed[line["meter"]] += line["mwh"]
    want = energies(readings, (10, 11, 12), True)
    check(all(bills[c.party(n)]["used"]["local_mwh"] == 10**6 * sum(
        want[m][0] for m in want if owner(m) == n and m[0] == "c")
        for n in {owner(m) for m in want if m[0] == "c"})
        and billed[meter_id("c01")] == want["c01"][0] * 10**6,
        "each member's energy is the operator's, to the mWh")
    c.correct()
    equal([c.close("2022-11")["documents"] > 0 for _ in range(2)], [True, False],
          "closing again issues the notes once")
    bills = c.bills("2022", "--strict")
    c.compare(bills, [(10,), (11,), (12,)], "after a correction")
    series = collections.defaultdict(list)
    for d in documents(bills):
        series[d["number"][:-5]].append(int(d["number"][-4:]))
    check(all(sorted(ns) == list(range(1, len(ns) + 1)) for ns in series.values()),
          "numbers have no gaps")
    return c


def household(bench, c):
    home, me = f"{bench.folder}/home", c.party(1)
    bench.run("party", "profile", me, "--dir", home)
    bench.run("keygen", "party", me, "--out", f"{home}/{me}.key")
    bench.run("party", "add", me, "--key", f"{home}/{me}.key.pub", "--as", "ville.officer")
    c.submit("charge", who=me, period="2022-12-01", text="Beitritt", amount="25 EUR")
    own, = bench.lines("bill", c.contract, "2022-12", "--draft", "--people", str(c.list),
                       profile=f"{home}/profile.json")
    check(own == c.bills("2022-12", "--draft")[me] and own["bought"][-1]["gross_cents"] == 3000,
          "a household gets her own bill and draft, and nobody else's")
    bench.run("community", "close", c.contract, "2022-12", profile=f"{home}/profile.json", code=1)
    check("AT00300" not in c.run("watch", "--contract", c.contract, "--json").stdout,
          "meter numbers stay off the ledger")


def payments(c):
    bank = play_bank.Bank(play_bank.iban("FR", 99))
    transfers = c.export("pay")
    check(transfers["uncovered"]["received"] == "0.00 EUR", "transfers exceed the money received")
    bank.take(transfers["batches"][0]["file"])
    bank.take(c.debits["file"])
    bank.receive(DUE, 2500, "", f"{c.party(5)} RE-2026-0005")
    c.run("bank", "import", c.contract, bank.write(str(c.home / "bank.camt")), "--people", c.list)
    check(not c.export("pay")["batches"], "an overpayment is not refunded")
    (c.home / "fees.csv").write_text("Mitgliedsnummer;Text;Betrag;Steuersatz\n5;Beitrag;30,00;0\n")
    c.run("import", "list", c.home / "fees.csv", "--contract", c.contract, "--event=charge",
          "--arg=period=2023-01-01")
    c.close("2023-01")
    equal(c.bills("2023-01")[c.party(5)]["bought"][0]["payable_cents"], 500,
          "it is deducted from the next invoice")


def journals(c):
    bank = play_bank.Bank(play_bank.iban("FR", 99))
    days = ["2022-10-31", "2022-11-01", "2022-11-30", "2022-12-01"]
    for day in days:
        bank.receive(datetime.date.fromisoformat(day), 77777, "", c.party(1))
    c.run("bank", "import", c.contract, bank.write(str(c.home / "bank.camt")), "--people", c.list)
    for month in "2022-10", "2022-11", "2022-12":
        path = c.home / f"journal-{month}.csv"
        c.bills(month, "--journal", path, "--lang", "en")
        rows = list(csv.DictReader(path.read_text("utf-8-sig").splitlines()))
        equal(sorted(row["Date"] for row in rows if row["Debit (EUR)"] == "777.77"),
              [day for day in days if day.startswith(month)],
              f"the journal of {month} has only that month's payments")


def mistakes(c):
    text = c.list.read_text("utf-8")
    header, *rows = text.splitlines()
    for old, new, cause in ((play_bank.iban("FR", 4), play_bank.iban("FR", 4)[:-1], "IBAN"),
                            ("0,105", "10,5", "price outside")):
        c.list.write_text(text.replace(old, new), "utf-8")
        check(cause in c.admit(code=2).stderr, f"the member list is refused: {cause}")
    c.list.write_text("member;meter;iban\ndale.ann;dale.flat;AT611904300234573202\n")
    check("IBAN" in c.admit(code=2).stderr, "so is one with party names")
    c.list.write_text("\n".join([header, *reversed(rows)]).replace("AT003", "at 003"), "utf-8")
    equal(json.loads(c.admit().stdout)["admitted"], 0, "a sorted list has the same meters")
    c.list.write_text(text, "utf-8")
    for value, cause in ([5000, None], "has no allocation"), ([5000, 9000], "more than was"):
        wrong = {t: row | {"c03": value} for t, row in c.readings.items()}
        check(cause in c.load(wrong, code=2).stderr, f"readings are refused: {cause}")
    c.submit("leave", who=c.party(4), last_day="2022-11-30")
    c.load(c.readings)
    c.close("2022-12")
    equal(c.bills("2022-12")[c.party(4)]["bought_gross_cents"], 0,
          "a departure that is entered late cancels the invoice")


def switch_to_operator(c):
    c.load(c.readings, "--shares=operator")
    c.load(c.readings, "--shares=ledger", code=2)
    c.by_operator = True
    c.close("2022-Q4")
    c.compare(c.bills("2022-Q4"), [(10, 11, 12)], "a quarter changed to the operator's shares")


def main(bench, args):
    source = real if args.data == "real" else generated
    readings = source()
    bench.up(3, election_ms=3000, options=["--strict-reads"])
    monthly = by_month(bench, readings)
    quarterly = by_quarter(bench, source())
    if args.data != "real":
        household(bench, monthly)
        mistakes(monthly)
        journals(monthly)
        payments(quarterly)
    switch_to_operator(quarterly)


if __name__ == "__main__":
    harness.main(main, data="generated")
