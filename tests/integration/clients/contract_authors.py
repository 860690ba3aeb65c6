"""What an author meets at a ledger (the rest is in tests/vectors/authoring.py): the right form of
an argument before anything is sent, the row that a fault missed, the sentence that refuses an
upgrade, and a text that needs a higher level."""
import json
import os
import re

import harness
from harness import check, equal

CLUB = "village.club"
OFFICE = "pmo.roquefort"
TEXT = f"""rules 1
contract {CLUB} version 1 effective 2020-01-01
measure EUR to 0.01
measure EUR/kWh to 0.00001
party office = "{OFFICE}"
table member [who: party] max 500 {{ since: date, price?: EUR/kWh }}
table rate [since: date] {{ price: EUR }}
table notice [who: party] {{ until: date, answered: bool }}
account purse [who: party]: EUR overdraft 50 EUR
account bank: EUR overdraft unlimited
on admit(who: party, since: date, price?: EUR/kWh) signed by office dated since {{
  if has(price) {{ set member[who] = {{ since: since, price: price }} }}
  else {{ set member[who] = {{ since: since }} }}
}}
on fee(who: party, d: date) signed by office dated d {{
  transfer rate[<= d].price from purse[who] to bank
}}
"""
SECOND = TEXT.replace("version 1 effective 2020-01-01", "version 2 effective 2020-01-01 replaces 1")
SOURCE = """rules 1
contract club.till version 1 effective 2026-01-01
measure EUR to 0.01
party office = "x"
account till: EUR
procedure take(amount) { issue amount into till }
on pay() signed by office dated day(now, "UTC") { clause 1 "Pay" do take(1 EUR) }
"""


def write(bench: harness.Bench, name: str, text: str) -> str:
    path = os.path.join(bench.folder, name)
    with open(path, "w", encoding="utf-8") as f:
        f.write(text)
    return path


def records(bench: harness.Bench) -> int:
    return int(bench.json("account", "show", f"{CLUB}/bank")["at"]["size"])


def right_form(bench: harness.Bench) -> None:
    before = records(bench)
    for args, wanted in (
        ({"price": "0,12 EUR/kWh"}, "decimals follow a point: 0.12 EUR/kWh"),
        ({"price": "0.12"}, "a number with its unit: 0.12 EUR/kWh"),
        ({"price": "12 ct/kWh"}, "a number with its unit: 0.12 EUR/kWh"),
        ({"since": "23.12.2026"}, "a date is written 2026-12-23"),
    ):
        args = {"who": "ann", "since": "2026-01-01", **args}
        typed = [word for name, value in args.items() for word in ("--arg", f"{name}={value}")]
        lines = ["--events", write(bench, "events.jsonl", json.dumps({"args": args}) + "\n")]
        said = [bench.run("submit", CLUB, "admit", "--as", OFFICE, *how, *dry, code=2).stderr
                for dry in ([], ["--dry-run"]) for how in (typed, lines)]
        check(all(wanted in text for text in said), f"submit and simulate: {said[0].strip()}")
    table = write(bench, "members.csv",
                  "who;since;price\nann;soon;\nbob;2026-01-01;12 beans/kWh\n")
    said_of_list = bench.run("community", "import", "members", CLUB, table,
                             code=2).stderr
    check("members.csv:2: args.since: date expected" in said_of_list
          and "members.csv:3: args.price: EUR/kWh expected; an amount is a number with its unit"
          in said_of_list, f"import members: {said_of_list}")
    equal(records(bench), before, "none of it was sent")


def missing_row(bench: harness.Bench) -> None:
    fee = [CLUB, "fee", "--as", OFFICE, "--arg", "who=ann", "--arg", "d=2026-08-31"]
    wanted = "there is no rate[<= 2026-08-31]"
    check(wanted in bench.run("submit", "--dry-run", *fee, code=1).stdout,
          "a dry run names the row")
    position = str(bench.json("submit", *fee, code=1)["outcomes"][0]["position"])
    told = bench.json("request", "explain", position)
    check(wanted in told["words"], "so does the explanation of the record")
    check("rate" not in json.dumps([told["outcome"], told["effects"], told["trace"]]),
          "and nothing that is recorded")
    german = bench.run("request", "explain", position, "--lang", "de").stdout
    check("es gibt kein rate[<= 2026-08-31]" in german, "in German too")
    both = bench.json("submit", CLUB, "admit", "--as", OFFICE, "--arg", "who=eve", "--arg",
                      "since=2026-01-01", "--and", f"{CLUB}.fee", *fee[4:], code=1)["outcomes"]
    first, second = (bench.json("request", "explain", str(one["position"]))["words"]
                     for one in both)
    check("there is no" not in first and wanted in second, "of an atomic request, the one at fault")


def upgrade(bench: harness.Bench, old: str) -> None:
    for text in (SECOND.replace("answered: bool", "answered: int"), TEXT + "// again\n",
                 SECOND.replace("replaces 1", "")):
        new = write(bench, "new.rules", text)
        foretold = json.loads(bench.run("contract", "check", new, "--against", old, "--json",
                                        code=1).stdout.splitlines()[-1])["refused"]
        tried = bench.run("contract", "deploy", new, "--dry-run", code=1).stdout
        refused = bench.json("contract", "deploy", new, code=1)["outcomes"][0]["why"]
        check(foretold == refused and refused in tried,
              f"check --against and a dry run say what the ledger says: {refused}")


def needs_level(bench: harness.Bench, grown: str) -> None:
    before = records(bench)
    request = os.path.join(bench.folder, "grown.request")
    for command in (["contract", "deploy", grown], ["contract", "deploy", grown, "--out", request],
                    ["proposal", "new", "contract", grown],
                    ["contract", "check", grown, "--ledger"]):
        said = bench.run(*command, code=1).stderr
        check("needs level 2" in said and "concordat upgrade raise" in said,
              f"{' '.join(command[:2])}: {said.splitlines()[-1]}")
    check(records(bench) == before and not os.path.exists(request), "nothing was signed")
    euro = write(bench, "euro.rules", TEXT.replace("50 EUR", "50 €"))
    check("euros are written EUR" in bench.run("contract", "deploy", euro, code=1).stderr,
          "a mistake is told in the best words, whatever the level")


def names_latest_release(bench: harness.Bench) -> None:
    """An edited copy is refused, with the file to deploy first."""
    released = os.path.join(bench.folder, "released")
    os.symlink(os.path.join(harness.ROOT, "contracts", "released"), released)
    bench.run("contract", "deploy", f"{released}/0.3/community.rules")
    with open(f"{released}/0.4/community.rules", encoding="utf-8") as f:
        later = f.read().replace("version 2 effective 2026-07-01 replaces 1",
                                 "version 3 effective 2026-07-01 replaces 2")
    refused = bench.run("contract", "deploy", write(bench, "community.rules", later), code=1)
    named = re.search(r"that of release \S+ is (\S+)", refused.stderr)[1]
    with open(named, encoding="utf-8") as f:
        check("version 2 effective" in f.read(), "contract deploy names the version in between")


def deploys_source(bench: harness.Bench) -> None:
    source = write(bench, "till.rules", SOURCE)
    os.mkdir(os.path.join(bench.folder, "till.tests"))
    test_file = 'test "t" { when pay() by "x" then balance(till) == %d EUR }\n'
    write(bench, "till.tests/pay.test", test_file % 2)
    refused = bench.run("contract", "deploy", source, code=(1, 2))
    check("till.tests/pay.test:1: " in refused.stderr, "a failing test file stops a deployment")
    write(bench, "till.tests/pay.test", test_file % 1)
    check("the ledger gets the expansion" in bench.run("contract", "deploy", source).stderr,
          "deploying a source says that it is expanded")
    check(bench.json("contract", "get", "club.till")["text"]
          == bench.run("contract", "expand", source).stdout, "the ledger stores the expansion")


def test(bench: harness.Bench, args: object) -> None:
    """The tools of an author and a ledger say the same."""
    bench.up()
    old = write(bench, "club.rules", TEXT)
    grown = write(bench, "grown.rules", SECOND + "define twice(n: int): int = 2 * n\n")
    bench.run("contract", "deploy", old)
    right_form(bench)
    missing_row(bench)
    deploys_source(bench)
    upgrade(bench, old)
    if bench.level == 1:
        needs_level(bench, grown)
        bench.raise_level()
        bench.wait_migrated()  # a paused node would still report level 1
    bench.run("contract", "deploy", grown)
    harness.note("a ledger of level 2 takes the text that needs it")
    bench.raise_to_current()
    names_latest_release(bench)


if __name__ == "__main__":
    harness.main(test)
