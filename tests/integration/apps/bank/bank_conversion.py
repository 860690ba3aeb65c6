"""Release 0.6 has booked, corrected and kept the entries of a statement and of a table. This
release converts them to lines, and no balance changes."""
import datetime
import json
import re
import shlex
import shutil
from pathlib import Path
from typing import Any

import harness
import play_bank
import releases
from bank_desk import OWN, SOLAR, Desk, admit, balances_agree, deploy_community, ordered, read
from bank_files import sign
from harness import check, equal

RELEASE_0_6 = "3bda9511"
DEBITED = ["ann", "bob", "cat", "dan"]
MEMBERS = [*DEBITED, "eve", "fay"]
STRANGER, TABLE_ACCOUNT = play_bank.iban("NL", 77), play_bank.iban("DE", 78)
# Amount, name and text.
KEPT = [("-3.00 EUR", "Holder bob", ""), ("-61.00 EUR", "Holder cat", ""),
        ("15.00 EUR", "Kim Kept", "a gift"), ("2.00 EUR", "Pia Part", "half of a line"),
        ("7.00 EUR", "", "Thank you")]


class Office(Desk):
    def __init__(self, bench: Any) -> None:
        super().__init__(bench, SOLAR, OWN, MEMBERS)
        deploy_community(bench, template=f"{harness.ROOT}/contracts/released/0.6/community.rules")
        admit(self, *MEMBERS)
        self.released = harness.lab_module.binary(releases.released(RELEASE_0_6), "concordat")
        self.bank.style = play_bank.STYLES["de"]
        self.refs: dict[str, str] = {}
        self.orders: dict[str, play_bank.Payment] = {}
        self.files: list[list[str]] = []  # the words of each import
        self.store()

    def with_0_6(self, command: str, *words: str) -> Any:
        current, self.bench.cli = self.bench.cli, self.released
        try:
            return json.loads(self.run(command, "--json", *words, code=(0, 1)).stdout)
        finally:
            self.bench.cli = current

    def charge(self, euros: int, reason: str) -> None:
        self.submit(OWN, *(("adjust", {"who": who, "day": "2026-07-01", "kind": "sale",
                                       "amount": f"{euros} EUR", "reason": reason})
                           for who in DEBITED))

    def balances(self) -> dict[str, int]:
        wallets = self.bench.lines("account", "list", f"{SOLAR}/wallet")
        return {re.sub(r'wallet\["?|"?]', "", one["account"]): one["quanta"] for one in wallets}

    def waiting(self, *options: str) -> list[tuple[str, str, str]]:
        entries = json.loads(self.run("list-waiting", "--json", *options).stdout)["entries"]
        return sorted((one["amount"], one["name"], one["text"]) for one in entries)

    def planned(self) -> dict[str, int]:
        return ordered(self.export("--dry-run", "--only=collect", code=(0, 1)))


def debits_with_0_6(o: Office) -> None:
    """Ann's debit lacks funds, and Bob objects. So does Cat, with an amount that fits nothing."""
    o.charge(40, "A debt")
    sent = o.send(o.with_0_6("export", "--due", str(o.day), "--out", o.path("out")))
    o.orders = {who: sent[o.ibans[who]] for who in DEBITED}
    for payment in o.orders.values():
        payment.text = ""
    o.refs["return"] = o.bank.give_back(o.orders["ann"], o.next_day(), "AM04", fee=250).ref
    o.files.append([o.statement()])
    o.with_0_6("import", *o.files[-1], "--fees", OWN)
    o.refs["objection"] = o.bank.give_back(o.orders["bob"], o.next_day(), "MD06", fee=300).ref
    o.bank.give_back(play_bank.Payment(6100, o.ibans["cat"], "Holder cat"), o.day, "MD06")
    o.files.append([o.statement()])
    o.with_0_6("import", *o.files[-1])


def transfers_with_0_6(o: Office) -> None:
    day = o.next_day()
    for cents, name in enumerate(("moved", "split", "undone", "skipped"), 1100):
        o.refs[name] = o.bank.receive(day, cents, STRANGER).ref
    o.bank.receive(day, 1500, STRANGER, "a gift", "Kim Kept")
    o.bank.receive(day, 100, o.ibans["fay"]).payments.append(
        play_bank.Payment(200, STRANGER, "Pia Part", "half of a line"))
    o.files.append([o.statement()])
    moved, split, undone, skipped = (o.refs[name]
                                     for name in ("moved", "split", "undone", "skipped"))
    o.with_0_6("import", *o.files[-1], f"--assign={moved}=eve", f"--assign={undone}=eve",
               f"--split={split}=eve:5", f"--split={split}=fay:6.01", f"--skip={skipped}")
    o.with_0_6("import", f"--assign={moved}=fay", f"--undo={undone}")


def table_with_0_6(o: Office) -> None:
    """Of two equal rows, one is booked."""
    bank, day = play_bank.Bank(TABLE_ACCOUNT), datetime.date.today() - datetime.timedelta(3)
    for cents, text in (700, "eve"), (700, "Thank you"), (800, "fay"):
        bank.receive(day, cents, "", text)
    path = play_bank.write_table(o.path("table.csv"), bank.entries)
    o.files.append([path, "--own", TABLE_ACCOUNT, "--save-mapping", o.path("mapping.yaml")])
    o.with_0_6("import", *o.files[-1])


def web_ui_with_0_6(o: Office) -> None:
    """What is signed elsewhere stays in the directory until the next import."""
    o.bank.receive(o.next_day(), 900, o.ibans["eve"])
    o.files.append([o.statement()])
    o.with_0_6("import", *o.files[-1], "--out", o.path("requests"))
    sign(o, o.path("requests"))


def check_unchanged(o: Office, balances: dict[str, int], when: str, *options: str) -> None:
    equal(o.balances(), balances, f"{when}: the balances are the same")
    equal(o.waiting(*options), sorted(KEPT), f"{when}: the kept entries wait with their details")
    equal(o.planned(), {"ann": 4500, "dan": 500}, f"{when}: who has objected is not debited")


def interrupted_conversion(o: Office, balances: dict[str, int]) -> None:
    copy = shutil.copytree(o.bench.lab.path("directory"), o.path("copy"))
    o.stored["--directory", copy] = read(o.people)
    o.book(*o.files[2], "--out", o.path("requests"), code=1)
    first, *others = read(o.path("requests")).splitlines(keepends=True)
    check(others, "the conversion takes several requests")
    check_unchanged(o, balances, "before any is signed")
    Path(o.path("requests")).write_bytes(first)
    sign(o, o.path("requests"))
    equal((o.balances(), o.waiting(), o.planned()), (balances, sorted(KEPT), {}),
          "after the first, the lines that are still missing stop the debits")
    o.book(*o.files[2], "--out", o.path("requests"), code=1)
    sign(o, o.path("requests"))
    check_unchanged(o, balances, "after those of another attempt")
    for directory in ("--directory", copy), ():
        before = o.records()
        o.book(*directory, code=1)
        equal(o.records(), before, "a further import has nothing left to record")
        check_unchanged(o, balances, f"with the directory {directory}", *directory)


def change_by(o: Office, *words: str) -> dict[str, int]:
    before = o.balances()
    o.book(*words, code=1)
    return {who: cents - before.get(who, 0) for who, cents in o.balances().items()
            if cents != before.get(who, 0)}


def corrections_without_lines(o: Office) -> None:
    """The statement of the batch and of Ann's return is not imported again yet."""
    back = o.refs["return"]
    for old, new in ("ann", "dan"), ("dan", "ann"):
        equal(change_by(o, f"--assign={back}={o.orders[new].id}", "--fees", OWN),
              {old: 4000, new: -4000} | ({OWN: -300} if new == "dan" else {}),
              f"an old return moves to {new} by its reference")
    check("ann" not in o.planned(), "without its details, its reason is unknown and holds her")
    o.bench.run("bank", "withdraw", SOLAR, o.orders["ann"].batch, "ann", "--reason=AM04")
    equal(change_by(o, f"--assign={o.refs['objection']}#f=fay"), {OWN: 300, "fay": -300},
          "the fee that had waited can be moved")
    equal(change_by(o, f"--undo={o.refs['objection']}#f"), {"fay": 300}, "and waits again")


def old_files(o: Office, balances: dict[str, int]) -> None:
    for files in o.files * 2:
        report = o.book(*files, code=(0, 1))
        equal((report["booked"], report["ledger_only"], report["not_recorded"]), ([], [], []),
              f"{Path(files[0]).name} books nothing again")
    check_unchanged(o, balances, "after the old files")


def corrections_with_lines(o: Office) -> None:
    for name, change in (("moved", {"fay": -1100, "dan": 1100}),
                         ("split", {"eve": -500, "fay": -601, "dan": 1101}),
                         ("undone", {"dan": 1102}), ("skipped", {"dan": 1103})):
        equal(change_by(o, f"--assign={o.refs[name]}=dan"), change, f"what was {name} is corrected")
    equal(change_by(o, f"--skip={o.refs['objection']}"), {"bob": 4000}, "so is an old objection")
    equal(o.planned().get("bob"), 500, "which ends its hold")
    entries = json.loads(o.run("list-waiting", "--json").stdout)["entries"]
    check(balances_agree(o.book(*(f"--skip={one['ref']}" for one in entries))),
          "all lines add up to the bank's balance")


def main(bench: Any, _args: object) -> None:
    bench.up(3)
    o = Office(bench)
    for work in debits_with_0_6, transfers_with_0_6, table_with_0_6, web_ui_with_0_6:
        work(o)
    o.charge(5, "A further debt")
    o.next_day()
    balances = o.balances()
    equal({who: balances[who] for who in MEMBERS},
          {"ann": -4500, "bob": -4500, "cat": -500, "dan": -500, "eve": 2100, "fay": 2601},
          "release 0.6 has booked all this")
    check_unchanged(o, balances, "before the upgrade")
    refusal = o.run("import", code=1).stderr
    bench.run(*shlex.split(re.findall("`concordat (.*)`", refusal)[0]))
    check_unchanged(o, balances, "before the first import")
    interrupted_conversion(o, balances)
    corrections_without_lines(o)
    old_files(o, balances)
    corrections_with_lines(o)


if __name__ == "__main__":
    harness.main(main)
