"""A treasurer keeps the books with her own key: journal, VAT, open amounts and statements."""
import base64
import collections
import csv
import datetime
import json
import random
import re
import shutil
from pathlib import Path

import harness
import play_bank
from gateways import Gateway
from harness import check, equal
from invoice_office import only_pdf, sign_in, text_of
from seller_community import DUE, Seller, documents, generated

day = datetime.date.fromisoformat


def books(c, *more):
    return c.lines("community", "report", c.contract, *more)[0]


def accounts(report):
    return {a["account"]: a["cents"] for a in report["accounts"]}


def vat(report):
    return {(v["side"], "reverse" if v["reverse_charge"] else v["vat_pct"]):
            (v["net_cents"], v["vat_cents"]) for v in report["vat"]}


def letters(c, *more):
    """The PDF files by party."""
    out = c.home / "letters"
    shutil.rmtree(out, ignore_errors=True)
    c.run("letter", "write", "statement", c.contract, "--lang=en", "--out", out,
          *more)
    return {path.stem.rsplit("-", 1)[1]: path.read_bytes() for path in out.glob("*.pdf")}


def dues(c, party):
    [answer] = c.lines("dues", "show", c.contract, party)
    return answer["cases"][0]


def bank_entries(c):
    bank = play_bank.Bank(play_bank.iban("FR", 99))
    bank.receive(day("2023-01-31"), 3000, "", c.party(5))
    bank.charge(day("2023-02-01"), 791)
    gift = bank.receive(day("2023-02-02"), 5000, "", c.party(4))
    statement = bank.write(str(c.home / "bank.camt"))

    def book(*more):
        return c.lines("bank", "import", c.contract, statement, "--fees", c.manager, *more)[0]

    def steps(*more):
        return [(one["what"], one["who"], one["amount"]) for one in book(*more)["booked"]]

    book()
    equal([steps("--skip", gift.ref), steps("--skip", gift.ref), steps()],
          [[("undone", c.party(4), "-50.00 EUR")], [], []], "--skip takes it out once, for good")
    table = c.home / "bank.csv"
    table.write_text(f"Date,Amount,Text\n2023-02-02,50.00,{c.party(4)}\n")
    done = c.run("bank", "import", c.contract, table, "--json",
                 "--column=date=Date", "--column=amount=Amount", "--column=text=Text", "--dry-run",
                 code=(0, 1))
    equal(json.loads(done.stdout)["booked"], [], "another format does not book it again")
    book("--split", f"{gift.ref}={c.party(1)}:20", "--split", f"{gift.ref}={c.party(3)}:30")
    equal(len(steps("--undo", gift.ref)), 2, "all shares of a split are taken out")
    equal(steps("--assign", f"{gift.ref}={c.manager}"), [("received", c.manager, "50.00 EUR")],
          "it can be assigned again")
    equal(accounts(books(c, "2023-02")), {"bank": 4209, "expenses": 791, "own-money": -5000},
          "a month with only payments has a journal, and own money is not the members'")
    moved = books(c, "2023-02")["bank"]
    equal((moved["in_cents"], moved["out_cents"]), (5000, 791),
          "corrected bookings are no movements at the bank")


def tiny_price(c):
    typo = c.home / "typo.csv"
    typo.write_text(c.list.read_text("utf-8").replace(";0,105;", ";0,00105;"), "utf-8")
    said = c.run("community", "import", "members", c.contract, typo, "--dry-run",
                 code=2).stderr
    check("less than a cent" in said, "a producer's price in the wrong unit is refused")


def adjustments(c):
    for who, when, kind, amount, reason in (
            (5, "2022-12-31", "opening", 100, "Altbestand"),
            (5, "2023-03-01", "write_off", 12, "=Kulanz"),
            (4, "2023-03-02", "opening", -40, "Guthaben"),
            (4, "2023-03-03", "donation", 40, "Spende"),
            (3, "2023-03-04", "purchase", 11.30, "Nachtrag")):
        c.submit("adjust", who=c.party(who), day=when, kind=kind, amount=f"{amount:.2f} EUR",
                 reason=reason, may_owe="true")
    year = books(c, "2023")
    equal(vat(year), {("purchases", "13"): (1000, 130)},
          "a late purchase counts for VAT; balances, their write-offs and donations do not")
    equal([(p["opening_cents"], p["closing_cents"], p["overdue_cents"]) for p in year["parties"]
           if p["party"] == c.party(5)], [(10000, 5800, 5800)], "open amounts at both ends")


def warnings_to_close_again(c):
    remedy = f"close it again with `concordat community close {c.contract} 2022-Q4`"
    done = c.run("bank", "export", c.contract, "--due", DUE, "--dry-run", "--json", code=(0, 1))
    report = json.loads(done.stdout)
    left = {one["who"] for one in report["left"] if remedy in one["why"]}
    ordered = {order["who"] for batch in report["batches"] for order in batch["orders"]}
    equal((done.returncode, left & ordered), (1 if left else 0, set()),
          "whoever was billed wrongly gets no order, and the exit code says so")
    return [remedy in c.run("community", "report", c.contract).stderr, bool(left)]


def corrected_rate(c):
    c.close("2022-Q4")
    equal(warnings_to_close_again(c), [False, False], "a billed period causes no warning")
    c.submit("set_vat", who=c.party(1), side="used", since="2022-10-01", rate="10 pct")
    c.submit("set_vat", who=c.party(3), side="made", since="2022-10-01", rate="0 pct",
             reverse="true")
    equal(warnings_to_close_again(c), [True, True], "report and export name a corrected period")
    check("2022-Q4 has changed" in c.run("invoice", "write", c.contract, "2023-01", "--draft",
                                         code=(0, 1)).stderr, "so do another period's invoices")
    c.close("2022-Q4")
    equal(warnings_to_close_again(c), [False, False], "until it is closed again")
    net = collections.Counter()
    for bill in c.bills("2022-Q4").values():
        for side, key in ("sales", "bought"), ("purchases", "sold"):
            for line in bill[key][-1]["lines"] if bill[key] else []:
                net[side, "reverse" if line["reverse_charge"] else line["vat_pct"]] += \
                    line["net_cents"]
    report = books(c, "--from=2024-01-01")
    equal({key: value[0] for key, value in vat(report).items()}, dict(net),
          "after corrections of the rate, the totals are those of the last documents")
    equal(sorted(e["number"] for e in report["entries"]),
          sorted(d["number"] for d in documents(c.bills("2022-Q4"))),
          "documents count on their date of issue")


def announced_debits(c):
    def exported(due):
        [report] = c.lines("bank", "export", c.contract, "--only=collect",
                           "--dry-run", "--due", due)
        return {order["who"]: (order["amount"], batch["due"])
                for batch in report["batches"] for order in batch["orders"]}

    proposed = c.lines("bank", "list-due", c.contract)[0]["collect"]["due"]
    orders = exported(proposed)
    debtor = c.party(4)
    [debit] = dues(c, debtor)["payments"]
    equal(orders[debtor], (f"{debit['cents'] / 100:.2f} EUR", debit["day"]),
          "the proposed file takes what her dues state, on their day")
    early = str(day(proposed) - datetime.timedelta(6))
    check(debtor not in exported(early), "nobody is debited before her day")


def orders_under_way(c):
    before = books(c)
    c.submit("pay_vat", period="2022-10-01", amount="0.10 EUR")
    c.list.write_text(c.list.read_text("utf-8").replace("M-5;15.09.2022", ";"), "utf-8")
    c.store()
    announced_debits(c)
    c.run("bank", "export", c.contract, "--due", DUE, "--out", c.home,
          code=(0, 1))
    after = books(c)
    check(any(p["being_collected_cents"] for p in after["parties"])
          and any(p["being_paid_cents"] for p in after["parties"]), "orders are under way")
    equal((after["entries"], [p["closing_cents"] for p in after["parties"]], after["vat_due"]),
          (before["entries"], [p["closing_cents"] for p in before["parties"]], before["vat_due"]),
          "they and declared VAT are not paid yet")
    debtor = next(p["party"] for p in after["parties"] if p["being_collected_cents"] > 1)
    for amount, warns in ("-0.01 EUR", True), ("0 EUR", False):
        c.submit("adjust", who=debtor, day="2023-05-01", kind="sale", amount=amount, reason="Late")
        said = c.run("bank", "export", c.contract, "--due", DUE,
                     "--only=collect", "--out", c.home, code=(0, 1)).stderr
        equal(f"from {debtor}, who now owes" in said, warns, "an overtaken debit is named")


def ranges_and_files(c):
    whole = books(c, "--out", c.home / "books", "--lang=en", "--account=members=2000")
    parts = [books(c, *words, "--lang=en", "--account=members=2000")
             for words in (["--to=2022-12-31"], ["2023"], ["--from=2024-01-01"])]
    equal([e for part in parts for e in part["entries"]], whole["entries"], "ranges add up")
    equal(whole.keys() - books(c, "--summary").keys(), {"entries"}, "a summary has no entries")
    [journal] = (Path(name) for name in whole["files"] if name.endswith("journal.csv"))
    rows = list(csv.DictReader(journal.read_text("utf-8-sig").splitlines()))
    equal(sum(round(100 * (float(row["Debit (EUR)"]) - float(row["Credit (EUR)"])))
              for row in rows if row["Account"] == "2000"),
          sum(p["closing_cents"] for p in whole["parties"]), "the journal gives the open amounts")
    text = c.run("community", "report", c.contract).stdout
    check("Huber 5" in text and "reverse charge" in text, "the summary has names and VAT")
    for words in (["2023-13"], ["2023", "--to=2023-05-01"], ["--account=x=1"],
                  ["--from=2023-02-01", "--to=2023-01-01"], ["--from=1.1.2023"]):
        c.run("community", "report", c.contract, *words, code=2)


def statements(c):
    late = c.party(5)
    c.submit("remind", period="2022-10-01")
    reminders = letters(c, "--overdue")
    equal(list(reminders), [late], "only the overdue member is reminded")
    text = text_of(reminders[late])
    check(all(words in text for words in (
        "Payment reminder", "Altbestand", "Write-off: =Kulanz", "Your payment", "Our reminder of",
        "Please transfer €58.00 by", c.bills("2022-Q4")[late]["bought"][0]["number"])),
        "the reminder has the entries since the oldest debt, and the deadline")
    check("01/10/2022 – 31/12/2022" in text, "an invoice's line has its period")
    check(letters(c, "--overdue") == reminders, "it is reprinted from the archive")
    text = text_of(letters(c, "--member", c.party(4))[c.party(4)])
    [order] = dues(c, c.party(4))["payments"]
    due = day(order["day"])
    check(order["ordered"] and "Please transfer" not in text and text.count("We will collect") == 1
          and f"collect €{order['cents'] / 100:.2f} by SEPA direct debit on {due.day} {due:%B %Y}"
          in text, "what is being collected is announced as it was ordered")
    equal([(one["cents"], one["method"], one["overdue"]) for one in dues(c, late)["payments"]][0],
          (5800, "transfer", True), "her dues are what the reminder asks for")
    text = text_of(letters(c, "2023", "--member", late)[late])
    check("Opening balance €100.00" in text and "Balance on 31 December 2023 €58.00" in text,
          "a year's statement has both balances")
    text = text_of(letters(c, "2023", "--member", c.party(4))[c.party(4)])
    check("Spende" in text and "50.00" not in text, "a payment booked by mistake is left out")
    c.run("letter", "write", "statement", c.contract, "--member", "nobody", code=2)


def future_payment(c):
    payer, booked = c.party(1), datetime.date.today() + datetime.timedelta(10)
    c.submit("bank_received", who=payer, ref="early", amount="1 EUR", booked=booked)
    text = text_of(letters(c, "--member", payer)[payer])
    days = re.findall(r"Balance on (\d+ \w+ \d+)", text)
    equal(days[1:], [f"{booked.day} {booked:%B %Y}"],
          "the balance after a future entry is that of the entry's day")


def closed_books(c):
    """Whatever is submitted afterwards, in any order, the report of closed days stays the same."""
    def closed_report():
        report = books(c, "--to=2023-12-31")
        for party in report["parties"]:
            del party["being_collected_cents"], party["being_paid_cents"]
        return {**report, "today": None}

    def rejected(event, **args):
        done = c.run("submit", c.contract, event, "--as", c.manager,
                     *(f"--arg={name}={value}" for name, value in args.items()), code=1)
        check("the books of this day are closed" in done.stdout + done.stderr, f"{event} is told")

    who, late, in_year = c.party(1), c.party(5), "2023-12-30"
    c.submit("bank_received", who=who, ref="in", amount="7 EUR", booked="2023-06-01")
    c.submit("bank_paid", who=who, ref="out", amount="7 EUR", booked="2023-06-02")
    sale = {"who": who, "day": "2023-06-03", "kind": "sale", "reason": "Old", "vat_rate": "0 pct"}
    c.submit("adjust", **sale, amount="2 EUR")
    equal(books(c)["closed_through"], None, "no day is closed at first")
    c.submit("close_books", through="2023-12-31")
    before = closed_report()
    equal(before["closed_through"], "2023-12-31", "the report has the last closed day")
    old_euro = {"amount": "1 EUR", "booked": in_year}
    steps = [
        (rejected, "adjust", {**sale, "amount": "3 EUR"}),
        (rejected, "adjust", {**sale, "amount": "0 EUR"}),
        (rejected, "adjust", {**sale, "day": "2023-12-31", "amount": "1 EUR"}),
        (rejected, "set_deposit", {"who": who, "day": in_year, "amount": "1 EUR"}),
        (c.submit, "adjust", {**sale, "day": "2024-01-01", "amount": "-2 EUR"}),
        (c.submit, "bank_received", {"who": late, "ref": "x", **old_euro}),
        (c.submit, "bank_paid", {"who": c.manager, "ref": "y", **old_euro}),
        (c.submit, "bank_returned", {"ref": "in back", "of": "in", "booked": "2023-06-01"}),
        (c.submit, "bank_returned", {"ref": "out back", "of": "out", "booked": "2024-01-05"}),
        (c.submit, "set_vat", {"who": who, "side": "used", "since": "2022-11-01",
                               "reverse": "true"}),
        (c.submit, "close_part", {"who": who, "period": "2022-10-01", "months": 3}),
        (c.submit, "pay_vat", {"period": "2023-12-01", "amount": "1 EUR", "reason": "Year"})]
    random.Random(1).shuffle(steps)
    for send, event, args in steps:
        send(event, **args)
        equal(closed_report(), before, f"closed books are the same after {event}")
    equal([(e["date"], e["bank_date"]) for e in books(c, "2024")["entries"]
           if e["reference"] == "x"], [("2024-01-01", in_year)],
          "a late entry counts on the first open day, and keeps the bank's date")


def deposit(c):
    who, before = c.party(1), books(c)
    c.submit("set_deposit", who=who, amount="100 EUR", day="2024-02-01")
    after = books(c)
    equal(accounts(after)["deposits"], -10000, "a deposit has an account of its own")
    equal((after["vat"], after["vat_due"]), (before["vat"], before["vat_due"]), "and no VAT")
    equal([(p["party"], p["deposit_cents"]) for p in books(c, "2025")["parties"]
           if p["deposit_cents"]], [(who, 10000)], "later years show it as held")
    text = text_of(letters(c, "2024", "--member", who)[who])
    check("Refundable deposit" in text, "her statement has the charge")
    check("hold your deposit of €100.00" in text, "and what is held")


def at_the_gateway(c, gateway):
    def ask(name, caller, **options):
        body = {"options": {"contract": c.contract, **options}}
        reply = gateway.ask("POST", f"/desk/{name}", {"content-type": "application/json", **caller},
                            json.dumps(body)).json()
        assert reply.get("exit") == 0, reply
        return reply

    def job(name, caller, **options):
        return {file["name"]: base64.b64decode(file["content"])
                for file in ask(name, caller, lang="en", **options)["files"]}

    def case_of(name, caller, **options):
        return json.loads(ask(name, caller, **options)["output"])["cases"][0]

    late = c.party(5)
    c.run("directory", "store", c.contract, c.list)
    manager, member = sign_in(c, gateway, c.manager), sign_in(c, gateway, late)
    check(b"Huber 5" in job("community-books", manager, period="2023")[
        "books-2023-open-amounts.csv"], "the manager downloads the books")
    check("Payment reminder" in text_of(only_pdf(job("letters", manager, kind="statement",
                                                     overdue="true"))), "and the reminders")
    own = only_pdf(job("statement", member, selection="2023"))
    check(own == letters(c, "2023", "--member", late)[late], "a member downloads her statement")
    own = only_pdf(job("statement", member, selection="2024"))
    check("01/01/2024 Your payment (bank date: 30/12/2023)" in text_of(own),
          "it has both dates of a late entry")
    producer = next(p["party"] for p in books(c)["parties"] if p["being_paid_cents"])
    for party in late, c.party(4), producer:
        session = member if party == late else sign_in(c, gateway, party)
        equal(case_of("dues", session), dues(c, party),
              f"{party} gets the answer of the office")
        equal(case_of("dues-of", manager, party=party), dues(c, party), "and so does the manager")
    home = c.home / "member"
    c.bench.run("party", "write-profile", late, "--dir", str(home))
    shutil.copy(c.home / f"{late}.key", home)
    done = c.bench.run("community", "report", c.contract, profile=f"{home}/profile.json", code=1)
    check("only part of the books" in done.stderr, "her profile is refused the books")


def credit_note_after_write_off(c):
    def charge(who, amount):
        c.submit("charge", who=c.party(who), period="2022-12-01", text="Panel",
                 amount=f"{amount} EUR", vat_rate="20 pct")

    def write_off(amount):
        c.submit("adjust", who=c.party(5), day=datetime.date.today(), kind="write_off",
                 amount=f"{amount} EUR", reason="Insolvent")

    def close(code=0):
        done = c.run("community", "close", c.contract, "2022-Q4", "--json", *c.excuses(),
                     code=code)
        return json.loads(done.stdout), done.stderr

    charge(5, 1000)
    close()
    write_off(1080)
    charge(5, 0)
    charge(4, 10)
    report, said = close(code=1)
    check(report["rejected"] == 1 and "take that write-off back" in said,
          "a credit note does not reclaim the VAT of a write-off again")
    equal((report["documents"], report["invoiced_cents"]), (1, 1200), "only what is issued counts")
    write_off(0)
    report, _ = close()
    equal((report["documents"], report["invoiced_cents"]), (1, -120000),
          "the others were billed, and she is once it is taken back")


def first_version(bench):
    """It has no adjustments."""
    def run(*words):
        return bench.run(*words, profile=bench.role("pmo.roquefort")).stdout

    month = (datetime.date.today().replace(day=1) - datetime.timedelta(40)).replace(day=1)
    bench.run("contract", "deploy", f"{harness.ROOT}/contracts/released/0.3/community.rules")
    submit = "submit", "solar.community", "--as", "pmo.roquefort"
    run(*submit, "admit", "--arg=owner=ann", "--arg=meter=flat")
    run(*submit, "charge", "--arg=who=ann", f"--arg=period={month}", "--arg=text=Entry",
        "--arg=amount=10 EUR")
    run(*submit, "close_part", f"--arg=period={month}", "--arg=months=1", "--arg=who=ann")
    equal(vat(json.loads(run("community", "report", "solar.community", "--json"))),
          {("sales", "20"): (1000, 200)}, "version 1 of the contract has books")
    equal(json.loads(run("letter", "write", "statement", "solar.community",
                         "--json"))["total_cents"], 1200,
          "and statements")
    equal(json.loads(run("dues", "show", "solar.community", "ann", "--json"))["cases"][0][
        "open_cents"], 1200, "and dues")


def main(bench, _args):
    bench.up(3, election_ms=3000, options=["--gateways", "--no-pages"], parties=["glen.office"])
    c = Seller(bench, "glen", generated(), monthly_fee=150)
    c.set_up("operator")
    tiny_price(c)
    c.load(c.readings)
    bank_entries(c)
    adjustments(c)
    corrected_rate(c)
    orders_under_way(c)
    ranges_and_files(c)
    statements(c)
    future_payment(c)
    closed_books(c)
    deposit(c)
    with Gateway(bench, profile=bench.lab.profile, desk=bench.cli, pages="none",
                 directory=str(c.home / "directory"), managers=[c.manager]) as gateway:
        at_the_gateway(c, gateway)
    credit_note_after_write_off(c)
    first_version(bench)


if __name__ == "__main__":
    harness.main(main)
