"""Three institutions agree on another measure and another time zone: a contract counts in the one,
each node follows the other, also one that was away, and an audit from the genesis finds the same.
"""
import os

import harness
from harness import check, equal, note

CONTRACT = "transfer.roquefort"
LINE = "measure CHF to 0.01"


def key(bench, institution):
    return f"{institution}={bench.lab.path(institution, 'keys', 'governance.key')}"


def agree(bench, number, action, *arguments):
    """One proposes, a second one votes, and it is in force."""
    words = [w for a in arguments for w in ("--arg", a)]
    bench.run("proposal", "new", "action", action, *words, "--key", key(bench, "energie"))
    bench.run("proposal", "vote", str(number), "yes", "--key", key(bench, "ville"))
    state = bench.json("proposal", "show", str(number))["state"]
    check(state == "executed", f"{action} {' '.join(arguments)}: {state}")


def in_francs(bench):
    with open(os.path.join(harness.ROOT, "contracts", "transfer.rules"), encoding="utf-8") as f:
        text = f.read().replace("EUR", "CHF")
    path = os.path.join(bench.folder, "francs.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(text)
    return path


def pay(bench, amount):
    bench.run("submit", CONTRACT, "pay", "--as", "pmo.roquefort", "--arg", "debtor=lea", "--arg",
              "creditor=mill", "--arg", f"amount={amount}")


def balance(bench, *options):
    return bench.json("account", "show", f"{CONTRACT}/wallet[mill]", *options)["amount"]


def add_measure(bench):
    """Before the vote nobody counts in it, afterwards the command knows it, too."""
    text = in_francs(bench)
    early = bench.run("contract", "deploy", text, code=1).stderr
    check("CHF is not a measure of this ledger" in early,
          f"nobody knows the measure yet: {early.splitlines()[0]}")
    agree(bench, 1, "measure_add", f"line={LINE}")
    check("CHF is added as a currency or unit" in bench.run("proposal", "show", "1").stdout,
          "whoever votes reads in plain words what about")
    shown = bench.json("ledger", "list-settings")["measures"]
    check(shown[-1]["line"] == LINE and shown[-1]["added_height"] > 0 and
          shown[0]["added_height"] == 0, "it stands behind those of the genesis")
    check(LINE in bench.run("ledger", "list-settings").stdout, "people see it, too")
    twice = bench.run("proposal", "new", "action", "measure_add", "--arg", "line=measure chf to 1",
                      "--key", key(bench, "energie"), code=1)
    check("differ in capitals alone" in twice.stdout + twice.stderr, "none that is much like it")
    bench.run("contract", "check", text, code=1)
    bench.run("contract", "check", text, "--ledger")
    bench.run("contract", "deploy", text)
    pay(bench, "12.50 CHF")
    equal(balance(bench), "12.50 CHF", "a contract counts in it")


def change_zone(bench):
    equal(bench.facts()["zone"], "Europe/Paris", "the genesis has named the zone")
    wrong = bench.run("proposal", "new", "action", "setting_change", "--arg", "name=zone", "--arg",
                      "value=Berlin", "--key", key(bench, "energie"), code=1)
    check("Europe/Vienna, " in wrong.stdout + wrong.stderr,
          "a wrong one gets examples")
    agree(bench, 2, "setting_change", "name=zone", "value=Europe/Berlin")
    settings = {s["name"]: s["value"] for s in bench.json("ledger", "list-settings")["settings"]}
    check(settings["zone"] == "Europe/Berlin", "another zone is in force")


def main(bench, _args):
    """Another measure, another zone."""
    bench.up(3)
    away = next(n for n in bench.nodes if n != bench.leader())
    add_measure(bench)
    bench.kill(away)
    change_zone(bench)
    pay(bench, "1.00 CHF")
    bench.start(away)
    bench.wait_well()
    bench.wait_level()
    zones = [bench.status(n)[1]["zone"] for n in bench.nodes]
    check(zones == ["Europe/Berlin"] * 3, f"each node has it, one that was away as well: {zones}")
    equal(balance(bench, "--node", away, "--local"), "13.50 CHF", "and counts in francs")
    bench.run("ledger", "audit", bench.nodes[0], profile=bench.officer())
    note("the audit from the genesis finds nothing wrong")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
