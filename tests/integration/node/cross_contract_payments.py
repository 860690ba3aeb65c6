"""One contract pays into another, by the two texts of docs/reference/language/statements.md,
7.3; and their deployments are tried before anybody signs."""
import json
import os
import re

import harness
from harness import check, equal
from party_keys import register

BONUS, MONEY, OFFICE, BOARD = "bonus.village", "money.village", "office.village", "board.village"


def text_file(bench, name, *changes):
    """The text of that contract as the page has it, but for some words."""
    page = os.path.join(harness.ROOT, "docs", "reference", "language", "statements.md")
    with open(page, encoding="utf-8") as f:
        found = re.search(rf"```rules\n(rules 1\ncontract {name} .*?)```", f.read(), re.S)
    assert found, f"{name} is not on the page"
    text = found[1]
    for old, new in changes:
        text = text.replace(old, new)
    with open(os.path.join(bench.folder, "text.rules"), "w", encoding="utf-8") as f:
        f.write(text)
    return f.name


def deploy(bench):
    said = bench.run("contract", "deploy", text_file(bench, MONEY), "--dry-run", code=1).stdout
    check(f"'{BONUS}' is not on the ledger" in said, "a dry run knows what the ledger lacks")
    bench.run("contract", "deploy", text_file(bench, BONUS), "--dry-run")
    equal(bench.lines("contract", "list"), [], "and deploys nothing")
    for name in (BONUS, MONEY):
        bench.run("contract", "deploy", text_file(bench, name))
    request = os.path.join(bench.folder, "next.request")
    one = ["--key", "energie=" + bench.lab.path("energie", "keys", "governance.key")]
    for change, words in ((("{ since: date }", "{ note?: int, since: date }"), "fields come last"),
                          (("", ""), "2 are needed; with them it would be accepted")):
        path = text_file(bench, MONEY, ("version 1", "version 2"), change,
                         ("2026-01-01", "2026-01-01 replaces 1"))
        bench.run("contract", "deploy", path, *one, "--out", request)
        tried = bench.json("submit", "--dry-run", request, code=1)["events"][0]
        check(words in tried["why"], f"a request with one signature: {tried['why']}")
        os.unlink(request)


def payment(no, who, amount, payer=BONUS):
    return [payer, "pay", "--as", OFFICE, "--arg", f"no={no}", "--arg", f"who={who}",
            "--arg", f"amount={amount} EUR"]


def taking(no):
    return ["--and", MONEY + ".take_bonus", "--arg", f"no={no}"]


def try_many(bench):
    with open(os.path.join(bench.folder, "many.jsonl"), "w", encoding="utf-8") as f:
        for no in (*range(999), 0):
            print(json.dumps({"args": {"no": no, "who": "ann", "amount": "0.01 EUR"}}), file=f)
    tried = bench.json("submit", "--dry-run", BONUS, "pay", "--events", f.name, "--as", OFFICE,
                       code=1)
    equal([bool(tried["events"][i]["words"]) for i in (0, 998, 999)], [True, False, True],
          "of a thousand events a dry run tells the first ones in words, and what is refused")


def test(bench, _args):
    bench.up(3, parties=(OFFICE, BOARD))
    register(bench, OFFICE, "ville")
    register(bench, BOARD, "social")
    deploy(bench)
    auditor = bench.auditor(BONUS, MONEY)
    try_many(bench)
    bench.run("submit", MONEY, "admit", "--as", BOARD, "--arg", "who=ann")

    def enter(words, clauses, gone, wallet, what):
        code = 1 if any(clauses) else 0
        outcomes = bench.json("submit", *words, code=code)["outcomes"]
        books = [bench.json("account", "show", place, profile=auditor)["quanta"] for place in
                 (f"{BONUS}/gone", f"{MONEY}/wallet[ann]", f"{MONEY}/from_bonus")]
        check([o.get("clause", "") for o in outcomes] == clauses and
              books == [gone, wallet, -wallet], f"{what}: {books}")

    bench.run("submit", "--dry-run", *payment(1, "ann", "2.50"), *taking(1))
    enter(payment(1, "ann", "2.50") + taking(1), ["", ""], 250, 250, "both books change together")
    enter(payment(1, "ann", "2.50") + taking(1), ["1", "0.7"], 250, 250, "a number is paid once")
    alone = [MONEY, "take_bonus", "--as", OFFICE, "--arg"]
    enter([*alone, "no=1"], ["2"], 250, 250, "and taken once")
    enter(payment(2, "zoe", "2.50") + taking(2), ["0.7", "2"], 250, 250, "the receiver refuses")
    enter(payment(2, "ann", "99") + taking(2), ["0.4", "0.7"], 250, 250, "the payer refuses")
    enter(payment(2, "ann", "1"), [""], 350, 250, "paid alone, it waits")
    enter([*alone, "no=2"], [""], 350, 350, "until it is taken")

    bench.run("contract", "deploy", text_file(bench, BONUS, (BONUS, "other.village")))
    enter(payment(3, "ann", "1", "other.village") + taking(3), ["0.7", "2"], 350, 350,
          "a payer that the receiver does not name")
    equal(bench.json("account", "show", "other.village/gone")["quanta"], 0, "keeps its money")
    said = bench.run("submit", *payment(3, "bob", "1"), "--and", MONEY + ".admit", "--arg",
                     "who=bob", code=2).stderr
    check(f"'{BOARD}' has to sign as well" in said, "whom only the second event needs is named")
    check("CONTRACT.ACTION" in bench.run("submit", *payment(3, "ann", "1"), "--and", "take_bonus",
                                         code=2).stderr, "the form of --and is shown")


if __name__ == "__main__":
    harness.main(test)
