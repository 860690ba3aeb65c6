"""Compares the ledger with the office's record after each visit, and with the model at the end."""
from care_office.claims import Claims
from care_office.ledger import CARE, PAYER, RECOVERY, Ledger, cents_of
from care_office.money import PARTIES, Money
from care_office.registers import Registers


def claims_are_as_recorded(ledger: Ledger, registers: Registers, families: list[Claims]) -> None:
    rows = ledger.rows(registers.officers()[1], CARE, "claim")
    recorded = [claim for claims in families for claim in claims.all]
    ledger.expect("no claim is filed twice", rows.keys() ^ {c.id for c in recorded}, set(), "ids")
    for claim in recorded:
        row = rows[claim.id]
        ledger.expect("claims pay what the facts say",
                      (row["budget"], cents_of(row["paid"]), cents_of(row["own"])),
                      (claim.budget, claim.paid, claim.own), claim)
        ledger.expect("no case is stuck", row["status"] in ("held", "objected"), False, claim)


def payments_equal_the_model(ledger: Ledger, money: Money) -> None:
    received, _ = money.truth.totals()
    for party in PARTIES:
        ledger.expect("payments equal the model's",
                      money.received(party) - money.written_off[party], received[party], party)


def budgets_equal_the_model(ledger: Ledger, registers: Registers, money: Money) -> None:
    _, spent = money.truth.totals()
    wanted = {grant.id: (0, 0) for grant in registers.replaced}
    for family in money.truth.setting.families:
        for budget, _ in money.truth.budgets(family):
            key = family.holder, budget.no
            wanted[registers.grants[key].id] = budget.cents - spent[key], spent[key]
    amounts = {f"{name}[{budget}]": cents for budget, (left, used) in wanted.items()
               for name, cents in (("avail", left), ("held", 0), ("spent", used))}
    found = ledger.balances(registers.officers()[1], CARE, list(amounts))
    for (account, cents), balance in zip(amounts.items(), found, strict=True):
        ledger.expect("budgets equal the model's", balance, cents, account)


def no_money_is_stuck(ledger: Ledger, money: Money) -> None:
    at_bank = 0
    money.bank.counts["set-offs from care"] = len(ledger.rows(PAYER, CARE, "set_off_sent"))
    families = {CARE: ("payable", "deposit", "arrears"), RECOVERY: ("payable", "receivable")}
    for contract, names in families.items():
        accounts = ["under_way", *(f"{name}[{party}]" for name in names for party in PARTIES)]
        bank, *balances = ledger.balances(PAYER, contract, ["bank", *accounts])
        at_bank -= bank
        for account, balance in zip(accounts, balances, strict=True):
            ledger.expect("no money is stuck", balance, 0, f"{contract}/{account}")
    ledger.expect("bank and ledger agree", at_bank, money.bank.balance(), "bank")


def no_case_is_stuck(ledger: Ledger, registers: Registers) -> None:
    officer = registers.officers()[1]
    waiting = {
        (CARE, "draft"): lambda row: True,
        (CARE, "report"): lambda row: row["state"] == "open",
        (RECOVERY, "recovery"): lambda row: (row["status"] == "proposed" or row.get("stayed")
                                             or row.get("objection") == "open"),
    }
    for (contract, table), waits in waiting.items():
        for key, row in ledger.rows(officer, contract, table).items():
            ledger.expect("no case is stuck", bool(waits(row)), False, f"{table} {key} {row}")
