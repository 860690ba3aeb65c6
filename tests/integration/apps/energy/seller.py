"""A community that sells in its own name, run with the manager's key alone under strict reads.
Its totals are compared with a calculation from the meter file. With --data real, the readings are
a real community's last quarter of 2022."""
import collections
import csv
import datetime
import json
from decimal import Decimal

import harness
import play_bank
from harness import check, equal
from managed_community import meter_id
from seller_community import DUE, Seller, documents, energies, generated, owner


def real():
    def mwh(text):
        return int(Decimal(text) * 1000) if text else None
    with open(harness.real_readings(), encoding="utf-8") as f:
        return {int(row["ts"]): {m: [mwh(wh), mwh(row.get(m + "_own"))]
                                 for m, wh in row.items() if len(m) == 3 and wh}
                for row in csv.DictReader(f)}


def codes(bill):
    return {notice["code"] for notice in bill["notices"]}


def refuses_old_file(c, superseded):
    said = c.load(superseded, code=2).stderr
    check("would change what is billed for 2022-11" in said and f"{c.party(1)}." in said
          and "--reason" in said, "a superseded file does not undo the correction")
    equal(json.loads(c.load({t: c.readings[t] for t in superseded}).stdout)["requests"], 0,
          "the corrected file needs no reason again")


def refuses_stale_date(c):
    """The producer's price rises, but her row still has the day of the old one."""
    number, meter = owner("p01"), meter_id("p01")

    def send(row, *more, code=0):
        path = c.home / "raised.csv"
        path.write_text(f"Member number;Meter;Price;Price since\n{row}\n", "utf-8")
        return c.run("community", "import", "members", c.contract, path, "--dry-run", *more,
                     code=code).stderr

    stale = f"{number};{meter};0.12;2022-11-01"
    said = send(stale, code=2)
    check("in 2022-11..2022-12, which is billed" in said and "--reason" in said,
          "a stale date does not price billed months again")
    check("is billed" not in send(stale, "--reason=Typing error"), "unless it is a correction")
    for row, what in ((f"{number};{meter};0.12;2023-01-01", "a price for the next month"),
                      (f"77;{meter_id('p77')};0.12;2022-10-01", "a new row")):
        check("--reason" not in send(row), f"{what} needs no reason")


def by_quarter(bench, readings):
    c = Seller(bench, "hill", readings, monthly_fee=150, surplus_price=5)
    c.set_up("ledger")
    c.load(readings)
    c.close("2022-Q4")
    bills = c.bills("2022-Q4", "--out", c.home / "bills")
    c.debits, = c.export("collect")["batches"]
    check(c.commands == 7, "the manager ran seven commands")
    c.compare(bills, [(10, 11, 12)], "a quarter from the ledger's shares")
    invoice, = bills[c.party(1)]["bought"]
    check({line["meter"] for line in invoice["lines"]} == {meter_id("c01"), meter_id("c02"), None}
          and (c.home / "bills" / f"{invoice['file']}.pdf").exists(), "one invoice has both meters")
    equal(sorted((party, d["payable_cents"]) for party, bill in bills.items()
                 for d in bill["bought"] + bill["sold"]
                 if d["payable_cents"] > 0 and party.startswith(c.contract)),
          [(o["who"], Decimal(o["amount"][:-4]) * 100) for o in c.debits["orders"]],
          "each direct debit is announced on one document")
    refuses_stale_date(c)
    refuses_old_file(c, c.correct())
    check("close the period again" in c.run("invoice", "write", c.contract, "2022-Q4").stderr,
          "the manager is told to close it again")
    check("corrected" in codes(c.bills("2022-11")[c.party(1)]), "the quarter is out of date")
    c.run("community", "close", c.contract, "2022-11", code=1)
    c.close("2022-Q4")
    bills = c.bills("2022-Q4")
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
    bills = c.bills("2022-Q4")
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
    bills = c.bills("2022")
    c.compare(bills, [(10,), (11,), (12,)], "after a correction")
    series = collections.defaultdict(list)
    for d in documents(bills):
        series[d["number"][:-5]].append(int(d["number"][-4:]))
    check(all(sorted(ns) == list(range(1, len(ns) + 1)) for ns in series.values()),
          "numbers have no gaps")
    return c


def household(bench, c):
    home, me = f"{bench.folder}/home", c.party(1)
    bench.run("party", "write-profile", me, "--dir", home)
    bench.run("key", "new", me, "--out", f"{home}/{me}.key")
    bench.run("party", "add", me, "--key", f"{home}/{me}.key.pub", "--as", "ville.officer")
    c.submit("charge", who=me, period="2022-12-01", text="Beitritt", amount="25 EUR")
    own, = bench.lines("invoice", "write", c.contract, "2022-12", "--draft",
                       "--directory", str(c.home / "directory"), profile=f"{home}/profile.json")
    check(own == c.bills("2022-12", "--draft")[me] and own["bought"][-1]["gross_cents"] == 3000,
          "a household gets her own bill and draft, and nobody else's")
    bench.run("community", "close", c.contract, "2022-12", profile=f"{home}/profile.json", code=1)
    check("AT00300" not in c.run("ledger", "watch", "--contract", c.contract, "--json").stdout,
          "meter numbers stay off the ledger")


def payments(c):
    bank = play_bank.Bank(play_bank.iban("FR", 99))
    transfers = c.export("pay")
    check(transfers["uncovered"]["received"] == "0.00 EUR", "transfers exceed the money received")
    bank.take(transfers["batches"][0]["file"])
    bank.take(c.debits["file"])
    bank.receive(DUE, 2500, "", f"{c.party(5)} RE-2026-0005")
    c.run("bank", "import", c.contract, bank.write(str(c.home / "bank.camt")))
    check(not c.export("pay")["batches"], "an overpayment is not refunded")
    (c.home / "fees.csv").write_text("Mitgliedsnummer;Text;Betrag;Steuersatz\n5;Beitrag;30,00;0\n")
    c.run("request", "import", c.contract, c.home / "fees.csv", "--event=charge",
          "--arg=period=2023-01-01")
    c.close("2023-01")
    equal(c.bills("2023-01")[c.party(5)]["bought"][0]["payable_cents"], 500,
          "it is deducted from the next invoice")


def journals(c):
    days = ["2022-10-31", "2022-11-01", "2022-11-30", "2022-12-01"]
    # The later statement, which is imported already, opens at zero.
    bank = play_bank.Bank(play_bank.iban("FR", 99), opening=-77777 * len(days))
    for day in days:
        bank.receive(datetime.date.fromisoformat(day), 77777, "", c.party(1))
    c.run("bank", "import", c.contract, bank.write(str(c.home / "bank.camt")))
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
    stored = c.home / "directory" / c.contract / f"{c.manager}.csv"
    for words, code, options in (("list of people", 2, ("--csv", stored)),
                                 ("nothing of 'c1'", 1, ("--member", "c1")),
                                 ("cannot write", 2, ("--xlsx", c.home / "no/such.xlsx"))):
        said = c.run("invoice", "write", c.contract, "2022-10", *options, code=code).stderr
        check(words in said, words)
    check("2026-07" in c.run("invoice", "write", c.contract, "07/2026", code=2).stderr,
          "a month's form")
    for value, cause in ([5000, None], "has no allocation"), ([5000, 9000], "more than was"):
        wrong = {t: row | {"c03": value} for t, row in c.readings.items()}
        check(cause in c.load(wrong, code=2).stderr, f"readings are refused: {cause}")
    c.submit("leave", who=c.party(4), last_day="2022-11-30")
    check("billed for 2022-12" in c.load(c.readings, code=2).stderr,
          "cancelling the operator's billed shares needs a reason")
    c.load(c.readings, "--reason=Left in November")
    c.close("2022-12")
    equal(c.bills("2022-12")[c.party(4)]["bought_gross_cents"], 0,
          "a departure that is entered late cancels the invoice")


def switch_to_operator(c):
    c.load(c.readings, "--shares=operator", code=2)
    c.load(c.readings, "--shares=operator", "--reason=Final shares")
    c.load(c.readings, "--shares=ledger", code=2)
    c.by_operator = True
    c.close("2022-Q4")
    c.compare(c.bills("2022-Q4"), [(10, 11, 12)], "a quarter changed to the operator's shares")


def main(bench, args):
    source = real if args.data == "real" else generated
    readings = source()
    bench.up(3, election_ms=3000)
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
