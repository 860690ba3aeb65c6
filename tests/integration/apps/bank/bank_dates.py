"""Taxes are collected on the due date, a Sunday, and the statements are imported late. Only the
late payer is charged. Each party has only its own key and a plain client certificate.
The local currency, whose orders and bookings also have different signers, is run the same way."""
import datetime
import json
import os
import time

import harness
from bank_desk import HOMES, Desk, bill, ordered, register
from bank_files import open_desk
from bank_orders import rejection, states
from harness import check, equal
from wall_clock import Clock

TAX = "city.tax"


def rejected_by_the_bank(desk, board, bank):
    """The bank reads the report, but only the board can withdraw the order."""
    [batch] = desk.export(profile=board)["batches"]
    report = desk.book(rejection(desk, batch["batch"], reason="FF01"), profile=bank, code=1)
    equal(states(report), [("ines", "open")], "the party that books keeps a rejection")
    command = f"bank withdraw {desk.contract} {batch['batch']} ines --reason FF01"
    check(command in report["rejections"][0]["why"], "and is told who must run what")
    check(command in desk.run("export", "--due", str(desk.day), "--dry-run",
                              profile=board).stderr,
          "so is the party that orders")
    equal(states(desk.book(profile=board)), [("ines", "withdrawn")], "whose import withdraws it")


def currency(bench):
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "local.rules"))
    board, bank = register(bench, "association.board"), register(bench, "bank.cooperative")
    desk = Desk(bench, "money.cigalon", "association.board", ["ines"])
    for event in (["admit", "--arg=kind=private"], ["leave"]):
        bench.run("submit", desk.contract, *event, "--arg=who=ines", "--as", desk.own,
                  profile=board)
    desk.bank.receive(desk.day, 2000, desk.ibans["ines"])
    desk.book(desk.statement(), profile=bank)
    desk.next_day()
    owed = bench.json("bank", "list-due", desk.contract, "--without-list", profile=board)
    equal(owed["pay"]["sum"], "20.00 EUR", "a refund is found without a people list")
    rejected_by_the_bank(desk, board, bank)
    desk.send(desk.export(profile=board))
    booked = desk.book(desk.statement(), profile=bank)["booked"]
    check([(b["what"], b["amount"]) for b in booked] == [("paid", "-20.00 EUR")],
          "the currency's bank books a refund that the board ordered")


def pause(bench, desk, collector):
    export = ["export", "--due", str(desk.day), "--out", desk.path("paused"),
              "--except", "W-002", "--except", "W-003"]
    bench.run("contract", "pause", TAX)
    check("is paused" in desk.run(*export, profile=collector, code=1).stderr,
          "orders that were recorded before a pause are not exported")
    check(not os.path.exists(desk.path("paused")), "no file is written")
    bench.run("contract", "resume", TAX, "--grace", "0")
    desk.run(*export, profile=collector)
    equal(len(os.listdir(desk.path("paused"))), 1, "the same command writes it after the resume")


def proposals(desk, collector):
    def listed(*options):
        return json.loads(desk.run("list-due", "--json", *options, profile=collector).stdout)

    [batch] = desk.export("--dry-run", profile=collector)["batches"]
    debits = listed()["collect"]
    equal(debits["announced"], str(desk.day), "the notices' day is found")
    equal([debits["due"], debits["sum"]], [batch["due"], batch["sum"]],
          "the proposal is what an export for that day orders")
    equal(debits["blocked"], 0, "no debit waits for somebody to act")
    with open(desk.people, encoding="utf-8") as whole:
        heading, *rows = whole.readlines()
    alone = listed(*desk.list_in("office-only", heading + "".join(
        row for row in rows if desk.own in row)))
    equal([alone["collect"][key] for key in ("orders", "left_sum", "due")],
          [0, debits["sum"], debits["due"]], "what cannot be ordered has the notices' day")
    equal(listed("--max-bills=3")["collect"], debits, "a contract within the limit has amounts")
    equal(listed("--max-bills=2")["collect"],
          {key: debits[key] for key in ("due", "announced", "upload_from")},
          "a larger one has only the days")
    check("has_orders" not in listed("--max-bills=2")["pay"], "and no refund, as nobody has credit")
    unlisted = desk.bench.json("bank", "list-due", TAX, "--without-list", profile=collector)
    equal(unlisted["collect"], debits, "the ledger alone shows what is to collect")


def set_off(desk, collector, submit):
    """Ines has a new bill of 50 EUR, and a relief of 80 EUR that the clock has yet to set off."""
    submit("assess", "tax.office", id="W-004", payer="ines", kind="waste", base_day=desk.day,
           base="500 EUR")
    desk.day += datetime.timedelta(70)
    submit("relieve", "tax.office", "audit.dam", id="W-001", amount="80 EUR", reason="Empty")
    said = desk.run("export", "--due", str(desk.next_day()), "--dry-run",
                    profile=collector).stdout
    check("W-004" not in said, "her new bill is not debited, and the export sets nothing off")
    check("W-001 is owed 80.00 EUR: not refunded" in said, "the credit waits for the clock")
    submit("relieve", "tax.office", "audit.dam", id="W-002", amount="30 EUR", reason="Empty")
    large = desk.bench.json("bank", "list-due", TAX, "--max-bills=2", profile=collector)
    check(large["pay"].get("has_orders"), "a large contract shows that Omar's refund is due")


def unsettled(desk, **options):
    listed = json.loads(desk.run("list-waiting", "--json", **options).stdout)["rejections"]
    return [(one["who"], one["state"], one["open"]) for one in listed]


def late_refund(bench, today, go):
    """The bakery's debit for July is refunded after its debit for August has been ordered."""
    def collect():
        desk.next_day()
        return desk.send(desk.export("--only", "collect"))

    def refund(debits):
        desk.bank.give_back(debits[desk.ibans["bakery"]], desk.next_day())
        go(desk.next_day())
        desk.book(desk.statement())
        desk.day += datetime.timedelta(5)

    desk = open_desk(bench)
    desk.day = today + datetime.timedelta(5)
    july = collect()
    bill(desk, "2026-08", {"roof": 4000}, {"bakery": 3500})
    august = collect()
    refund(july)
    equal(unsettled(desk), [("bakery", "due", "502.20 EUR")], "August's debit lacks July's amount")
    retry = collect()
    equal(unsettled(desk), [("bakery", "ordered", "502.20 EUR")],
          "an order after the refund has it")
    refund(retry)
    collect()
    refund(august)
    amount = f"{august[desk.ibans['bakery']].cents / 100:.2f} EUR"
    equal(unsettled(desk), [("bakery", "due", amount)],
          "the last return counts, although a later order has failed and was made again")
    return desk.day


def returned_instalment(desk, today, go, submit, collector, book):
    """The first of two instalments comes back while the debit of the second is under way."""
    def collect(due):
        desk.day = due
        others = [f"--except=W-00{n}" for n in range(1, 5)]
        return desk.export("--only", "collect", *others, profile=collector)

    go(today)
    submit("assess", "tax.office", id="W-005", payer="piet", kind="waste", base_day=today,
           base="2000 EUR")
    first = today + datetime.timedelta(50)
    submit("grant_instalments", "tax.office", id="W-005", no=1, count=2, first_due=first,
           reason="Asked for")
    instalments = desk.bench.lines("row", "list", TAX, "instalment", profile=collector)
    second = max(datetime.date.fromisoformat(one["row"]["due"]) for one in instalments)
    [debit] = desk.send(collect(first)).values()
    go(second - datetime.timedelta(10))
    equal(ordered(collect(second)), {"W-005": 10000}, "the second instalment is ordered")
    returned = second - datetime.timedelta(8)
    desk.bank.give_back(debit, returned)
    go(returned)
    book(today, returned)
    equal(unsettled(desk, profile=collector), [("W-005", "due", "100.00 EUR")],
          "the coming debit does not hide the return")


def main(bench, _args):
    clock = Clock(bench.build, bench.folder)
    bench.up(3, parties=HOMES | {"audit.dam": "ville"})
    currency(bench)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "tax.rules"))
    office = register(bench, "tax.office", "council.dam", "audit.dam")
    collector, gateway = register(bench, "tax.collector"), register(bench, "bank.gateway")
    desk = Desk(bench, TAX, "tax.collector", ["ines", "omar", "piet"])
    today = datetime.date.today()
    due = today + datetime.timedelta(55 - today.weekday())

    def day(after_due):
        return due + datetime.timedelta(after_due)

    def go(to):
        noon = datetime.datetime.combine(to, datetime.time(12), datetime.timezone.utc)
        clock.go((noon.timestamp() - time.time()) / 86400)
        bench.wait_for_time(to, TAX, desk.own, collector)

    def submit(event, *signers, **args):
        bench.run("submit", TAX, event, *(f"--as={signer}" for signer in signers),
                  *(f"--arg={name}={value}" for name, value in args.items()), profile=office)

    def book(first, last):
        statement = desk.bank.write(desk.path(f"{first}.xml"), first, last)
        return bench.run("bank", "import", TAX, statement, "--own", desk.own, "--json",
                         "--directory", desk.path("gateway"), profile=gateway)

    def state():
        bills = bench.lines("row", "list", TAX, "bill", profile=office)
        charges = [int(bench.json("account", "show", f"{TAX}/{account}", profile=office)["quanta"])
                   for account in ("costs", "penalties")]
        return [row["row"]["status"] for row in bills] + charges

    submit("set_rate", "council.dam", "tax.office", kind="waste", since=day(-45), part="10 pct",
           free="0 EUR")
    go(day(-45))
    for n, payer in enumerate(("ines", "omar", "piet"), 1):
        submit("assess", "tax.office", id=f"W-00{n}", payer=payer, kind="waste", base_day=day(-45),
               base="3000 EUR")
    desk.day = due
    proposals(desk, collector)
    exported = desk.export("--except", "W-002", "--except", "W-003", profile=collector)
    check(ordered(exported) == {"W-001": 30000} and exported["due"] > str(due),
          "the direct debit moves to the next business day")
    pause(bench, desk, collector)
    desk.bank.receive(day(-2), 30000, desk.ibans["omar"], "W-002")
    desk.send(exported)
    desk.bank.receive(day(2), 30000, desk.ibans["piet"], "W-003")
    go(day(4))
    equal(state(), ["due", "due", "due", 0, 0], "reminders wait for the statement")
    bench.run("directory", "store", TAX, desk.people, "--directory",
              desk.path("gateway"), profile=gateway)
    equal(json.loads(book(day(0), day(3)).stdout)["late"], [],
          "the bank imports with its own stored list")
    go(day(60))
    equal(state(), ["paid", "enforcement", "reminded", 1600, 3000],
          "the direct debit was in time, the transfer after the due date was not")
    bench.run("submit", TAX, "close_books", f"--arg=through={day(-2)}", "--as", desk.own,
              profile=collector)
    late = book(day(-3), day(-1))
    equal([one["counts_on"] for one in json.loads(late.stdout)["late"]], [str(day(-1))],
          "an entry of a closed day counts on the first open one")
    check(f"closed through {day(-2)}" in late.stderr, "the import says so")
    equal(state(), ["paid", "paid", "reminded", 800, 0],
          "a forgotten statement reverses the fee, the penalty and the enforcement")
    set_off(desk, collector, submit)
    later = late_refund(bench, day(60), go)
    returned_instalment(desk, later, go, submit, collector, book)


if __name__ == "__main__":
    harness.main(main)
