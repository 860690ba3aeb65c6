"""A community of release 0.4, at its feature level. The previous release orders from it. This one
only reads it until level and contract are current, and then orders the same."""
import datetime
import json
import re
import shlex
import subprocess
from pathlib import Path
from typing import Any

import harness
import releases
from bank_desk import OWN, SOLAR, Desk, admit, deploy_community, ordered, read, wallets
from harness import check, equal

PREVIOUS_RELEASE = "3bda9511"
DEBTS = {"ann": 1200, "bob": 3400, "cat": 5600}
CLUB = f"""rules 1
contract club version 1 effective 2020-01-01
measure EUR to 0.01
party office = "{OWN}"
account wallet [who: party]: EUR overdraft unlimited
account income: EUR overdraft unlimited
on charge(who: party, amount: EUR) signed by office dated day(now, "UTC") {{
  clause 1 "Members pay their dues"
  transfer amount from wallet[who] to income
}}
"""


def previous_release(desk: Desk, command: str, *words: str) -> Any:
    done = subprocess.run([f"{releases.released(PREVIOUS_RELEASE)}/cli/concordat", "bank", command,
                           SOLAR, *words, "--json", "--profile", desk.bench.lab.profile],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def work_so_far(desk: Desk) -> tuple[Any, Any]:
    """Ann's debit is booked, and Bob's is open. Returns their reports."""
    admit(desk, *DEBTS)
    desk.submit(OWN, *(("adjust", {"who": who, "day": "2026-07-01", "kind": "opening",
                                   "amount": f"{cents // 100} EUR", "reason": "Carried over"})
                       for who, cents in DEBTS.items()))
    desk.store()
    export = ("--out", desk.path("before"), "--except=cat")
    booked = previous_release(desk, "export", "--due", str(desk.day), "--except=bob", *export)
    desk.send(booked)
    previous_release(desk, "import", desk.statement())
    return booked, previous_release(desk, "export", "--due", str(desk.next_day()), *export)


def readings(desk: Desk, booked: Any) -> list[Any]:
    """What the commands that only read say."""
    copies = desk.run("export", "--due", booked["due"], "--reprint", "--json", "--out",
                      desk.path("copies"))
    equal([read(path) for path in json.loads(copies.stdout)["copies"]],
          [read(booked["batches"][0]["file"])], "the executed file is reprinted")
    return [wallets(desk, *DEBTS),
            [desk.bench.json("dues", "show", SOLAR, who)["cases"] for who in DEBTS],
            *(json.loads(desk.run(command, "--json").stdout)
              for command in ("list-due", "list-files", "list-waiting"))]


def refusal(desk: Desk, statement: str, batch: str) -> str:
    """The command that each refusal names."""
    before, export = desk.records(), ("export", "--due", str(desk.day))
    named = {re.findall("`concordat (.*)`", desk.run(*words, code=1).stderr)[0] for words in (
        (*export, "--out", desk.path("refused")), (*export, "--dry-run"),
        (*export, "--unsigned", desk.path("refused")), ("import", statement), ("withdraw", batch))}
    check(len(named) == 1 and desk.records() == before and not Path(desk.path("refused")).exists(),
          f"nothing is recorded or written, and the refusals name {named}")
    return str(named.pop())


def community(bench: Any) -> None:
    deploy_community(bench, template=f"{harness.ROOT}/contracts/released/0.4/community.rules")
    desk = Desk(bench, SOLAR, OWN, list(DEBTS))
    booked, sent = work_so_far(desk)
    desk.send(sent)
    statement, batch = desk.statement(), sent["batches"][0]["batch"]
    planned = previous_release(desk, "export", "--due", str(desk.next_day()), "--dry-run")
    before = readings(desk, booked)

    check(refusal(desk, statement, batch).startswith("upgrade"), "the level comes first")
    check("upgrade" in bench.run("party", "invite", "ann", "--as=ville.officer", code=1).stderr,
          "an invitation needs it too")
    bench.raise_to_current()
    bench.run(*shlex.split(refusal(desk, statement, batch)))

    equal(readings(desk, booked), before, "the upgrade changes no amount")
    equal((ordered(desk.export()), ordered(planned)), ({"cat": DEBTS["cat"]},) * 2,
          "both releases order the same")
    equal([one["who"] for one in desk.book(statement)["booked"]], ["bob"],
          "and the order from before the upgrade is booked")


def bank_added_later(bench: Any) -> None:
    """Its first version has no bank, and still governs its days."""
    desk = Desk(bench, "club", OWN, ["ann"])
    source = Path(desk.path("source.rules"))
    source.write_text(CLUB)
    bench.run("contract", "deploy", str(source))
    desk.submit(OWN, ("charge", {"who": "ann", "amount": "10 EUR"}))
    source.write_text(CLUB.replace("1 effective 2020-01-01",
                                   f"2 effective {datetime.date.today()} replaces 1"))
    bench.run("contract", "new", str(source), "--add=bank", "--signer=office", "--account=wallet")
    bench.run("contract", "deploy", str(source))
    equal(ordered(desk.export()), {"ann": 1000}, "an own contract with the current module passes")


def main(bench: Any, _args: object) -> None:
    bench.up(3)
    community(bench)
    bank_added_later(bench)


if __name__ == "__main__":
    harness.main(main, level=4)
