"""Every delivered contract that holds money meets a bank: what is due is ordered, comes back, is
ordered again, and the bank's balance is the ledger's. bank.py has what goes wrong."""
import dataclasses
import datetime
import glob
import json
import os
import time
from pathlib import Path
from typing import Any

import bank_files
import contract_versions
import harness
import party_keys
import play_bank
from bank_desk import Desk, balances_agree, ordered, read
from contract_versions import month
from harness import check, equal, wait_for
from wall_clock import Clock

TEXTS = ("market", "trigger", "local", "tax", "mandates", "documents", "care-office", "care",
         "care-recovery")
CITY, PAYER, BOARD = "gemeente.dam", "betaalkantoor", "association.board"
SIGNERS = (CITY, PAYER, BOARD, "bank.cooperative", "mill", "market.quartier", "pmo.bourg",
           "tax.office", "council.dam", "tax.collector", "bank.gateway")

# It keeps what somebody owes (ar) apart from what she is owed (ap).
SCHOOL = """rules 1
contract music.school version 1 effective 2020-01-01
measure EUR to 0.01
party office = "pmo.bourg"
account ar [who: party]: EUR overdraft unlimited
account ap [who: party]: EUR overdraft unlimited
account school: EUR overdraft unlimited
account at_bank: EUR overdraft unlimited
table bank_item [batch: string(24), who: party]
    { amount: EUR, state: "open" | "booked" | "withdrawn", ref?: string(40) }
table bank_entry [ref: string(40)]
    { who: party, amount: EUR, booked: date, undone: bool, return_code?: string(4) }
define today(): date = day(now, "Europe/Berlin")
define bank_is_new(ref: string(40)): bool = !(ref in bank_entry)
define bank_to_pay(who: party): EUR = balance(ap[who])
define bank_to_collect(who: party): EUR =
    -balance(ar[who]) - (who in bank_asked ? bank_asked[who].amount : 0 EUR)
define bank_final_debt(who: party): EUR = bank_to_collect(who)
define bank_contested(who: party): EUR = 0 EUR
on earn(who: party, amount: EUR) signed by office dated today() {
  clause 1 "Teachers are paid"
  transfer amount from school to ap[who]
}
on charge(who: party, amount: EUR) signed by office dated today() {
  clause 2 "Pupils pay"
  transfer amount from ar[who] to school
}
include bank(orderer: office, booker: office, at_bank: at_bank, credit: ap, debt: ar,
    two_accounts: true, collects: true, ways: "collect" | "pay", approver: office, loss: school)
procedure take_in(ref, who, amount, booked, ordered) { transfer amount from at_bank to ar[who] }
procedure take_back(was) { transfer was.amount from ar[was.who] to at_bank }
"""


def deploy(bench: Any) -> None:
    folder = os.path.join(harness.ROOT, "contracts")
    for path in glob.glob(os.path.join(folder, "*.rules")):
        with open(path, encoding="utf-8") as f:
            if "table bank_entry" in f.read():
                name = os.path.basename(path).removesuffix(".rules")
                check(name in (*TEXTS, "community"),
                      f"{name} is tried with a bank")
    for name in TEXTS:
        bench.run("contract", "deploy", os.path.join(folder, name + ".rules"))
    for party in SIGNERS:
        party_keys.register(bench, party, "ville")


def pay_in(desk: Desk, who: str, cents: int, text: str = "") -> None:
    desk.bank.receive(desk.next_day(), cents, desk.ibans[who], text)
    equal(len(desk.book(desk.statement())["booked"]), 1, f"{desk.contract}: {who} pays in")


def misbooked_return(desk: Desk) -> None:
    """A transfer comes back without any mark, and is first booked as its payee's own payment."""
    desk.next_day()
    exported = desk.export("--only", "pay")
    [payment], [order] = desk.send(exported).values(), exported["batches"][0]["orders"]
    ref = desk.bank.receive(desk.next_day(), -payment.cents, play_bank.iban("NL", 6)).ref
    statement = desk.statement()
    desk.book(statement, f"--assign={ref}={order['who']}")
    for files, steps in (([], ["undone", "returned"]), ([statement], [])):
        report = desk.book(*files, f"--assign={ref}={order['id']}")
        equal([one["what"] for one in report["booked"]], steps, "it becomes the return, once")


def settle(desk: Desk, due: dict[str, int], account: str, misbooks: bool = True) -> None:
    """`misbooks` takes two more days, and a contract that books money which nobody owes."""
    if misbooks:
        misbooked_return(desk)
    for comes_back in (True, False):
        desk.next_day()
        exported = desk.export()
        equal(ordered(exported), due, f"{desk.contract} orders {str(ordered(exported)):.200}")
        payments = [p for batch in exported["batches"] for p in desk.bank.take(batch["file"])]
        for payment in payments if comes_back else ():
            desk.bank.give_back(payment, desk.day)
        desk.book(desk.statement())
        listed = json.loads(desk.run("list-waiting", "--json").stdout)["rejections"]
        equal({one["who"]: one["open"] for one in listed},
              {who: f"{abs(amount) / 100:.2f} EUR" for who, amount in due.items() if comes_back},
              f"{desk.contract} lists what came back, until it is paid")
    desk.next_day()
    check(not desk.export()["batches"] and desk.balance("under_way") == 0
          and desk.balance(account) == -desk.bank.balance(),
          f"{desk.contract}: nothing is left, and the bank's balance is the ledger's")


def own_money(desk: Desk, account: str) -> None:
    before = desk.balance(account)
    funding = desk.bank.receive(desk.next_day(), 50000, play_bank.iban("NL", 8)).ref
    surplus = desk.bank.pay(desk.day, 20000, play_bank.iban("NL", 8)).ref
    desk.bank.charge(desk.day, 700)
    statement = desk.statement()
    for purpose in ("@fees", "@treasury"):
        desk.book(statement, "--fees", desk.own, f"--assign={funding}=@funding",
                  f"--assign={surplus}={purpose}")
    equal((before - desk.balance(account), desk.balance("office_money[fees]")), (29300, -700),
          f"{desk.contract} books and corrects the office's own money")


def market(bench: Any) -> None:
    desk = Desk(bench, "market.quartier", "market.quartier", ["ann"])
    desk.submit(desk.own, ("admit", {"who": "ann"}))
    pay_in(desk, "ann", 5000)
    check(not desk.export()["batches"], "what is paid in advance is not paid out unasked")
    desk.submit(desk.own, ("leave", {"who": "ann"}))
    settle(desk, {"ann": -5000}, "outside")
    own_money(desk, "outside")


def trigger(bench: Any) -> None:
    desk = Desk(bench, "city.trigger", CITY, [])
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 20))
    desk.submit(CITY, ("install", {"id": "s1", "gateway": CITY, "contractor": "bus", "most": 900}),
                ("fund_budget", {"amount": "120 EUR"}),
                *(("count", {"id": "s1", "seq": n, "t": now, "value": 60}) for n in (1, 2, 3)))
    equal([(x["who"], x["why"]) for x in desk.export()["left"]], [("bus", "no IBAN in the list")],
          "a contractor who is not in the list is named")
    desk = Desk(bench, desk.contract, CITY, ["bus"])
    settle(desk, {"bus": -12000}, "at_bank", misbooks=False)
    own_money(desk, "at_bank")


def local(bench: Any) -> None:
    desk = Desk(bench, "money.cigalon", BOARD, ["mill"])
    desk.submit(BOARD, ("admit", {"who": "mill", "kind": "business"}))
    pay_in(desk, "mill", 20000)
    desk.submit("mill", ("redeem", {"coins": "100 CIG"}))
    settle(desk, {"mill": -9500}, "outside")
    desk.submit("mill", ("redeem", {"coins": "20 CIG"}))
    desk.next_day()
    [payout] = desk.send(desk.export()).values()
    desk.bank.give_back(payout, desk.next_day(), "AC04")
    desk.book(desk.statement())
    equal(bank_files.left(desk.export("--dry-run"), "held")["mill"]["return_code"], "AC04",
          "the reason of a return holds the next transfer")
    gift = desk.bank.receive(desk.next_day(), 5000, play_bank.iban("FR", 77), "don").ref
    statement = desk.statement()
    said = desk.run("import", statement, "--dry-run", code=1).stdout
    said += desk.run("import", statement, "--dry-run", f"--assign={gift}=@funding", code=2).stderr
    check("--assign" in said and "upgrade" not in said, f"no upgrade books a donation: {said}")
    desk.book(statement, f"--assign={gift}={BOARD}")


def gap_stops_set_off(desk: Desk) -> None:
    """The missing statement may have her repayment."""
    first = desk.next_day()
    desk.book(desk.statement(first=first, last=first))
    desk.bank.receive(desk.next_day(), 200, play_bank.iban("NL", 5))
    last = desk.next_day()
    desk.book(desk.bank.write(desk.path("third.xml"), last, last), code=1)
    report = desk.export(code=1)
    equal((report["set_off"], list(bank_files.left(report, "gap"))), ([], ["ann"]),
          "nothing is set off while a statement is missing")
    desk.book("--skip=gap")


def set_off(bench: Any) -> None:
    """Ann owes 2 EUR, whose debit is withdrawn. Then she earns as much."""
    desk = Desk(bench, "music.school", "pmo.bourg", ["ann"], account=91)
    Path(desk.path("source.rules")).write_text(SCHOOL)
    bench.run("contract", "deploy", desk.path("source.rules"))
    desk.submit(desk.own, ("charge", {"who": "ann", "amount": "2 EUR"}))
    [debit] = desk.export("--only", "collect")["batches"]
    desk.bench.run("bank", "withdraw", desk.contract, debit["batch"])
    desk.submit(desk.own, ("earn", {"who": "ann", "amount": "2 EUR"}))
    gap_stops_set_off(desk)
    equal(desk.export("--except", "ann")["set_off"], [], "--except also leaves out her set-off")
    equal(desk.export("--dry-run")["set_off"],
          [{"who": "ann", "amount": "2.00 EUR", "with_order": False}], "a preview shows it")
    desk.export("--unsigned", desk.path("unsigned"))
    equal([(e["action"], e["args"]) for e in json.loads(read(desk.path("unsigned")))["events"]],
          [("bank_set_off", {"whom": ["ann"]})], "the unsigned requests have it")
    equal(desk.balance("ap[ann]"), 200, "none of these records it")
    equal((ordered(desk.export()), desk.balance("ap[ann]"), desk.balance("ar[ann]")), ({}, 0, 0),
          "a credit that only covers her debt is set off without an order")


def care(bench: Any) -> None:
    desk = Desk(bench, "care.pgb", PAYER, ["anna"])
    pay_in(desk, "anna", 3000)
    desk.submit(PAYER, ("refund", {"holder": "anna", "keep": "10 EUR"}))
    settle(desk, {"anna": -2000}, "bank")
    desk = Desk(bench, "care.recovery", PAYER, ["anna"], account=92)
    desk.submit(CITY, ("late_decision", {"ref": "d1", "holder": "anna", "last_day": "2026-06-01",
                                         "notice": "2026-06-02", "decided": "2026-06-18"}))
    settle(desk, {"anna": -4600}, "bank")
    own_money(desk, "bank")


def collect_without_id(desk: Desk, bank: play_bank.Bank, day: datetime.date,
                       *options: str) -> tuple[str, str]:
    """The bank shows the one debit like a transfer, and the user assigns it to its payer.
    Returns the line's reference and the order."""
    [batch] = desk.export("--only", "collect", *options)["batches"]
    [order] = batch["orders"]
    [debit] = desk.bank.read(batch["file"])[0].payments
    ref = bank.receive(day, debit.cents, play_bank.iban("NL", 9)).ref
    words = (bank.write(desk.path(f"{ref}.xml")), f"--own={bank.iban}",
             f"--assign={ref}={order['who']}")
    for preview in ["--dry-run"], []:
        equal([one["order"] for one in desk.book(*words, *preview)["excess_orders"]], [order["id"]],
              f"the open order is named {preview}")
    return ref, order["id"]


def order_states(desk: Desk, who: str) -> list[str]:
    orders = desk.bench.lines("row", "list", desk.contract, "bank_item")
    return [one["row"]["state"] for one in orders if one["key"][1] == who]


def community(bench: Any) -> None:
    contract_versions.deploy(bench, "community", name="old.sun", effective=str(month(-30)),
                             parties={"organiser": "pmo.bourg", "grid": "pmo.bourg"},
                             terms={"keep_readings_years": 2, "keep_invoices_years": 2})
    desk = Desk(bench, "old.sun", "pmo.bourg", ["ann", "bob", "cat"])
    desk.submit(desk.own, *(("admit", {"owner": who, "meter": who + ".flat"})
                            for who in ("ann", "bob", "cat")))
    old_statements(desk)
    desk.submit(desk.own, ("adjust", {"who": "cat", "day": str(month(0)), "kind": "opening",
                                      "amount": "12.48 EUR", "reason": "Carried over"}))
    ref, order = collect_without_id(desk, desk.bank, desk.day)
    desk.book(f"--undo={ref}")
    check(balances_agree(desk.book(f"--assign={ref}={order}")),
          "a payment that was taken out is booked as its order")
    equal((order_states(desk, "cat"), desk.balance("wallet[cat]")), (["booked"], 0),
          "which settles the order and her debt")
    equal(ordered(desk.export("--only", "collect")), {}, "and nothing is collected again")
    lowered_credit(desk)


def lowered_credit(desk: Desk) -> None:
    """Her credit is corrected after its transfer was ordered, and before the file is written."""
    def adjust(amount: str) -> None:
        desk.submit(desk.own, ("adjust", {"who": "cat", "day": str(month(0)), "kind": "opening",
                                          "amount": amount, "reason": "Carried over"}))

    def too_high() -> list[tuple[str, str, str]]:
        listed = json.loads(desk.run("list-waiting", "--json").stdout)["lowered_orders"]
        return [(one["who"], one["amount"], one["owed"]) for one in listed]

    desk.next_day()
    adjust("-500 EUR")
    desk.submit(desk.own, ("refund", {"who": "cat"}))
    opened = desk.export("--only", "pay", "--orders-only")["open"]
    [batch] = (one for one in opened if one["new"])
    [amount] = (one["amount"] for one in batch["orders"] if one["who"] == "cat")
    equal(too_high(), [], "the order pays what she is owed")
    adjust("-50 EUR")
    owed = f"{float(amount.split()[0]) - 450:.2f} EUR"
    said = desk.run("export", "--batch", batch["batch"], "--out",
                    desk.path("lowered")).stderr
    check(f"transfers {amount} to cat, who is now owed {owed}" in said, f"its file warns: {said}")
    equal(too_high(), [("cat", amount, owed)], "and the order is listed")
    desk.bench.run("bank", "withdraw", desk.contract, batch["batch"])
    equal(too_high(), [], "until it is withdrawn")


def forget_bank_rows(desk: Desk) -> None:
    """The contract rejects the events of the rows that must stay."""
    for table, keys in (("bank_item", ("batch", "who")), ("bank_entry", ("ref",)),
                        ("bank_line", ("of_line",))):
        for row in desk.bench.lines("row", "list", desk.contract, table):
            desk.bench.run("submit", desk.contract, f"forget_{table}", "--as", desk.own,
                           *(f"--arg={name}={key}" for name, key in zip(keys, row["key"])),
                           code=(0, 1))


def old_statements(desk: Desk) -> None:
    """Ann's entry is deleted, and Bob's stays under a hold. A stranger's was never booked."""
    first, floor, day = month(-30), month(-29), datetime.timedelta(1)
    gone = desk.bank.receive(first, 1000, desk.ibans["ann"], name="Ann Erased")
    desk.bank.receive(first, 2000, desk.ibans["bob"])
    stray = desk.bank.receive(first, 500, play_bank.iban("NL", 7))
    desk.bank.receive(first + 9 * day, 300, desk.ibans["ann"])
    stray.payments += [dataclasses.replace(gone.payments[0], cents=100)]  # booked, unlike the first
    recent = desk.bank.receive(floor, 700, desk.ibans["ann"])
    early, both = desk.statement(first=first, last=first + day), desk.statement(first=first)
    desk.book(both, code=1)
    [kept] = glob.glob(f"{desk.bench.folder}/**/{desk.contract}/bank-kept.json", recursive=True)
    Path(kept).with_name("bank-rejections.json").write_text(
        json.dumps({"version": 1, "orders": {"OLD-1": "AC04"}}))
    desk.submit(desk.own, *(("refund", {"who": who}) for who in ("ann", "bob")),
                ("bank_order", {"batch": "OLD", "way": "pay", "due": str(first),
                                "whom": ["ann", "bob"]}),
                ("bank_withdraw", {"batch": "OLD", "who": "ann"}), ("place_hold", {"who": "bob"}),
                # While she is owed her old payments, they would stay.
                ("adjust", {"who": "ann", "day": str(month(0)), "kind": "donation",
                            "amount": "21 EUR", "reason": "Waived"}),
                *(("raise_floor", {"kind": kind, "before": str(floor)})
                  for kind in ("readings", "invoices")))
    forget_bank_rows(desk)
    unbooked = stray.ref + "#1"
    equal([row["key"] for row in desk.bench.lines("row", "list", desk.contract, "bank_line")],
          [[stray.ref], [recent.ref]], "of the lines before the floor, only the waiting one stays")
    report = desk.book(both)
    equal((report["before_floor"], report["recorded"], report["booked"]), (4, 0, []),
          "rows before the floor are counted, and not booked again")
    equal((order_states(desk, "ann"), order_states(desk, "bob")), ([], ["open"]),
          "Bob's order now has the id of Ann's, but not her rejection")
    check(desk.ibans["ann"].encode() not in read(kept), "Ann's account is not kept")
    equal([(one["ref"], one["amount"]) for one in desk.book(code=1)["kept"]],
          [(unbooked, "5.00 EUR")], "the stranger's payment still waits")
    report = desk.book(f"--assign={unbooked}={desk.own}")
    equal([(one["day"], one["amount"]) for one in report["booked"]], [(str(floor), "5.00 EUR")],
          "it is booked on the floor's day")
    equal((report["accounts"][0]["ledger"], balances_agree(report)), ("46.00 EUR", True),
          "the balance includes the deleted lines")
    equal(desk.book(early)["recorded"], 0, "a statement from before the floor records nothing")


def punctual_debit(desk: Desk, clock: Any, since: str) -> None:
    """The banks were closed on the due day, and the statement is imported after the reminder."""
    desk.submit("tax.office", ("assess", {"id": "Y-1", "payer": "ann", "kind": "waste",
                                          "base_day": since, "base": "1000 EUR", "object": "Y"}))
    [due] = [datetime.date.fromisoformat(one["row"]["due"]) for one
             in desk.bench.lines("row", "list", desk.contract, "bill") if one["key"] == ["Y-1"]]
    desk.day = due
    desk.next_day()
    second = play_bank.Bank(play_bank.iban("FR", 93))  # the first one has stated these days
    ref, order = collect_without_id(desk, second, due + datetime.timedelta(2), "--except=X-2")
    clock.go((due - datetime.date.today()).days + 20)
    desk.bench.wait_for_time(due + datetime.timedelta(19), desk.contract, desk.own)
    wait_for(lambda: desk.balance("owed[Y-1, costs]") == -800, "the reminder fee")
    desk.book(f"--assign={ref}={order}")
    equal(order_states(desk, "Y-1"), ["booked"], "a booked payment is assigned to its order")
    equal([desk.balance(f"owed[Y-1, {part}]") for part in ("costs", "principal")], [0, 0],
          "which was in time, so the fee is reversed")


def only_bill(desk: Desk, since: str) -> None:
    bills = {"X-1": "ann", "X-2": "bob", "X-3": "bob"}
    desk.submit("tax.office", *(("assess", {"id": name, "payer": payer, "kind": "waste",
                                            "base_day": since, "base": "400 EUR", "object": name})
                                for name, payer in bills.items()))
    desk.bank.receive(desk.next_day(), 3999, desk.ibans["ann"])
    [partial] = desk.book(desk.statement(), code=1)["left"]
    desk.next_day()
    for who, text in ("ann", ""), ("ann", ""), ("bob", ""), ("bob", "aanslag x 3"):
        desk.bank.receive(desk.day, 4000, desk.ibans[who], text)
    report = desk.book(desk.statement(), code=1)
    equal(sorted(one["who"] for one in report["booked"]), ["X-1", "X-3"],
          "an account pays its only bill with the exact amount")
    again, several = sorted(report["left"], key=lambda one: one["named"])
    for left, cause in (partial, "is for 40.00"), (again, "another payment"), (several, "several"):
        check(cause in left["why"], f"otherwise the import asks: {cause}")
    check("X-2" in several["likely"], "and suggests the unpaid bills of the account")
    desk.book(*(f"--skip={one['ref']}" for one in (partial, again, several)))


def closed_account(desk: Desk, clock: Any) -> None:
    """A rejection stays on the list until the bill is paid."""
    def unsettled() -> list[tuple[str, str, bool]]:
        listed = json.loads(desk.run("list-waiting", "--json").stdout)["rejections"]
        return [(one["holder"], one["open"], one["held"]) for one in listed if one["who"] == "X-2"]

    def without_archive() -> tuple[list[tuple[str, bool]], bool]:
        """How he is told to pay, and whether he is debited, where the rejected file is missing."""
        where = ("--directory", desk.path("no-archive"))
        desk.store(*where)
        cases = desk.bench.json("dues", "show", desk.contract, "bob", *where)["cases"]
        [payments] = (case["payments"] for case in cases if case["id"] == "X-2")
        return ([(one["method"], "debited_if_unpaid" in one) for one in payments],
                "X-2" in ordered(desk.export("--only", "collect", "--dry-run", *where)))

    # Weekends and holidays can date his earlier transfer after the ledger's day. It would then
    # count as the payment of this order.
    clock.advance(14)
    desk.bench.wait_for_clocks()
    desk.day += datetime.timedelta(44)
    desk.next_day()
    [batch] = desk.export("--only", "collect")["batches"]
    owed = next(one["amount"] for one in batch["orders"] if one["who"] == "X-2")
    desk.bench.run("bank", "withdraw", desk.contract, batch["batch"], "X-2", "--reason", "AC04")
    equal(unsettled(), [("bob", owed, True)], "a closed account is on hold")
    equal(without_archive(), ([("transfer", False)], False), "so he is asked to transfer")
    clock.advance(2)
    bank_files.move_account(desk, "bob", 31)
    equal(without_archive(), ([("debit", False)], True),
          "a first debit is never late, so the overdue bill is debited from his new account")
    equal(unsettled(), [("bob", owed, False)], "a new account ends the hold")
    desk.submit("bank.gateway", ("bank_received", {"ref": "counter", "who": "X-2", "amount": owed,
                                                   "booked": str(desk.day)}))
    equal(unsettled(), [], "his payment settles it")


def tax(bench: Any, clock: Any) -> None:
    """Debts are kept by bill, more than one bank_order takes; accounts are the payers'."""
    desk = Desk(bench, "city.tax", "tax.collector", ["ann", "bob"])
    since = str(datetime.date.today() + datetime.timedelta(2))
    rate = ("kind=waste", f"since={since}", "part=10 pct", "free=0 EUR")
    bench.run("submit", desk.contract, "set_rate", "--as", "council.dam", "--as", "tax.office",
              *(f"--arg={argument}" for argument in rate))
    clock.go(3)
    bench.wait_for_time(since, desk.contract, desk.own)
    bills = {f"W-{n:03d}": "bob" if n else "ann" for n in range(203)}
    desk.submit("tax.office", *(("assess", {"id": name, "payer": payer, "kind": "waste",
                                            "base_day": since, "base": "300 EUR", "object": name})
                                for name, payer in bills.items()))
    check(not desk.export()["batches"], "a bill is not collected before it is due")
    pay_in(desk, "ann", 3500, "Aanslag w-000")
    desk.day += datetime.timedelta(50)
    desk.next_day()
    [batch] = desk.export("--only", "collect")["batches"]
    [again] = desk.export("--only", "collect", out="again")["batches"]
    check(len(batch["orders"]) == 202 and read(batch["file"]) == read(again["file"]),
          "one file has all debits, and is reproducible")
    for whom, count in ((["W-202"], 1), ([], 201)):
        done = bench.json("bank", "withdraw", desk.contract, batch["batch"], *whom)
        check(done["withdrawn"] == count, f"{count} withdrawn by the name of the file")
    settle(desk, {name: 3000 for name in bills} | {"W-000": -500}, "bank_in", misbooks=False)
    own_money(desk, "bank_in")
    only_bill(desk, since)
    desk.bank.receive(desk.next_day(), 100, play_bank.iban("NL", 1), "afval")
    left = desk.book(desk.statement(), code=1)["left"][0]
    check("names nothing" in left["why"], "without the number of a bill nothing is booked")
    desk.book(f"--skip={left['ref']}")
    punctual_debit(desk, clock, since)
    closed_account(desk, clock)


def main(bench: Any, _args: object) -> None:
    clock = Clock(bench.build, bench.folder)
    bench.up(3, parties=SIGNERS)
    deploy(bench)
    for contract in (market, trigger, local, set_off, care, community):
        contract(bench)
    tax(bench, clock)
    bench.auditor()
    check(bench.trial_balance()["balanced"], "the books balance")


if __name__ == "__main__":
    harness.main(main)
