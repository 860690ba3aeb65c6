"""Three institutions decide without a file that goes round: one proposes, one votes from a machine
without a network, the third lets the date pass. Every node shows the same."""
import datetime
import os
import subprocess

import harness
from harness import check, equal, note, wait_for

CONTRACT = "solar.roquefort"


def key(bench, institution):
    return f"{institution}={bench.lab.path(institution, 'keys', 'governance.key')}"


def in_seconds(seconds):
    at = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=seconds)
    return at.strftime("%Y-%m-%dT%H:%M:%SZ")


def wait_ended(bench, seconds=20):
    wait_for(lambda: bench.lines("proposal", "list"), "proposals end at their closing date",
             lambda proposals: not proposals, seconds)


def second_version(bench, first):
    """The next version of the contract, with another title of its first clause."""
    with open(first, encoding="utf-8") as f:
        text = f.read()
    text = text.replace("version 1 effective 2022-10-01",
                        "version 2 effective 2026-01-01 replaces 1")
    head, clause, rest = text.partition("clause 1 \"")
    path = os.path.join(bench.folder, "second.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(head + clause + "As agreed: " + rest)
    return path


def vote_offline(bench, number, institution):
    """Signs on a machine that has the key, and neither profile nor network; returns the file."""
    path = os.path.join(bench.folder, "vote.request")
    ledger = bench.facts()["ledger_id"]
    env = {"PATH": os.environ["PATH"], "HOME": "/nonexistent"}
    done = subprocess.run([bench.cli, "proposal", "vote", str(number), "yes", "--ledger", ledger,
                           "--key", key(bench, institution), "--out", path],
                          env=env, capture_output=True, text=True)
    check(done.returncode == 0 and f"proposal {number}, yes" in done.stdout,
          f"signed offline: {done.stdout.strip()}{done.stderr.strip()}")
    return path


def in_their_language(bench):
    """People read it as --lang or their locale says; programs read the same everywhere."""
    shown = bench.run("proposal", "show", "1", "--lang", "fr").stdout
    check("vote attendu de : " in shown, "a proposal is told in French")
    before = bench.json("proposal", "show", "1")
    present, os.environ["LC_ALL"] = os.environ["LC_ALL"], "de_AT.UTF-8"
    try:
        shown = bench.run("proposal", "show", "1").stdout
        check("Stimme fehlt noch von: " in shown, "and in the language of who reads")
        equal(bench.json("proposal", "show", "1"), before, "JSON is the same in each")
    finally:
        os.environ["LC_ALL"] = present
    wrong = bench.run("proposal", "show", "1", "--lang", "eo", code=2)
    check("--lang is en, fr, nl or de" in wrong.stderr, "another language is refused")


def decide(bench, text):
    """A vote that was signed offline makes it law, in that very block."""
    opened = bench.json("proposal", "new", "contract", text, "--key", key(bench, "energie"),
                        "--note", "Solar power for all")["proposal"]
    check(opened["number"] == 1 and opened["state"] == "open" and opened["needed"] == 2,
          "one institution proposes, two are needed")
    check(not bench.lines("contract", "list"), "nothing is in force yet")
    shown = bench.run("proposal", "show", "1").stdout
    check("missing: " in shown and "a new contract" in shown and "Solar power for all" in shown,
          "the others read what it is about, and who is missing")
    in_their_language(bench)
    bench.run("submit", vote_offline(bench, 1, "ville"))
    equal([c["name"] for c in bench.lines("contract", "list")], [CONTRACT],
          "the second yes puts it in force")
    late = bench.run("proposal", "vote", "1", "no", "--key", key(bench, "energie"), code=1)
    check("has ended" in late.stdout, "it has ended, for ever")


def let_pass(bench, text):
    """Nobody else votes: the ledger itself ends it, though no request comes."""
    height = bench.json("proposal", "new", "contract", text, "--key", key(bench, "energie"),
                        "--closes", in_seconds(5))["height"]
    shown = bench.json("proposal", "show", "2")
    changed = [p["part"] for p in shown["difference"]["parts"]]
    check(shown["difference"]["replaces"] == 1 and len(changed) == 2 and
          changed[1].startswith("clause 1 \"As agreed: "),
          f"the difference is told clause by clause: {changed}")
    wait_ended(bench)
    check(bench.json("proposal", "show", "2")["state"] == "expired" and
          bench.facts()["height"] == height + 1, "by a block of its own")


def live_a_month(bench):
    """Six members share what one producer makes, and October 2022 is settled."""
    members = [f"c{i:02}" for i in range(1, 7)]
    path = os.path.join(bench.folder, "readings.csv")
    with open(path, "w", encoding="utf-8") as f:
        f.write("ts,point,wh\n2022-10-04T00:00:00+02:00,p01,6000\n")
        f.writelines(f"2022-10-04T00:00:00+02:00,{m},1000\n" for m in members)
    for member in members:
        bench.run("submit", CONTRACT, "admit", "--as", "pmo.roquefort", "--arg", f"meter={member}")
    bench.run("submit", CONTRACT, "admit", "--as", "pmo.roquefort", "--arg", "meter=p01", "--arg",
              "price=0.1 EUR/kWh")
    bench.run("community", "import", "readings", CONTRACT, path, "--as", "enedis")
    bench.run("submit", CONTRACT, "close", "--as", "pmo.roquefort", "--arg", "period=2022-10-01")


def try_on(bench, text):
    """A dearer fee, tried on that month by each node: a member pays 59 cents more."""
    with open(text, encoding="utf-8") as f:
        dearer = f.read().replace("= 0.00500 EUR/kWh", "= 0.50000 EUR/kWh")
    with open(text, "w", encoding="utf-8") as f:
        f.write(dearer)
    bench.run("proposal", "new", "contract", text, "--key", key(bench, "energie"),
              "--backtest", "2022-10")
    bench.wait_level()
    seen = [bench.json("proposal", "show", "3", "--loss", "1.00 EUR", "--node", n)["trial"]
            for n in bench.nodes]
    wallets = [g for g in seen[0]["groups"] if g["family"] == "wallet"]
    check(len(wallets) == 1 and wallets[0]["total"] == "-3.54 EUR" and wallets[0]["losing"] == 0,
          f"the fee is tried on a month: {wallets}")
    check(all(s == seen[0] for s in seen), "every node computes the same")
    shown = bench.run("proposal", "show", "3").stdout
    check("-3.54 EUR together" in shown and "fewer than five" in shown,
          "groups under five stay hidden")
    check(bench.json("proposal", "show", "3", "--no-backtest")["trial"] is None,
          "who is in a hurry reads it without the trial")
    bench.run("proposal", "withdraw", "3", "--key", key(bench, "energie"))


def propose_node(bench, *change, **options):
    return bench.run("proposal", "new", "node", *change, "--key", key(bench, "energie"), **options)


def nodes_too(bench):
    """A node changes by votes. The leader refuses what cannot be, and what must wait."""
    no = propose_node(bench, "demote", "ville", code=1)
    check("voters would be left" in no.stderr, "what cannot be is not proposed")
    keys = os.path.join(bench.folder, "extra")
    bench.run("node", "keygen", "extra", "--institution-dir", bench.lab.path("ville", "keys"),
              "--dir", keys)
    propose_node(bench, "add", "extra", "--institution", "ville", "--peer", "127.0.0.1:1",
                 "--client", "127.0.0.1:2", "--certificate", os.path.join(keys, "node.crt"),
                 "--head-key", os.path.join(keys, "head.key.pub"))
    bench.run("proposal", "vote", "4", "no", "--key", key(bench, "ville"))
    bench.run("proposal", "vote", "4", "yes", "--key", key(bench, "ville"))
    nodes = {n["name"]: n for n in bench.json("node", "list")["nodes"]}
    check(nodes["extra"]["wish"] == "standby", "a node comes by a vote")
    propose_node(bench, "promote", "extra")
    shown = bench.json("proposal", "show", "5")["difference"]
    check(shown["voters"] == {"before": 3, "after": 4}, "what it means for the quorum is told")
    bench.run("proposal", "vote", "5", "yes", "--key", key(bench, "ville"))
    propose_node(bench, "demote", "social")
    done = bench.run("proposal", "vote", "6", "yes", "--key", key(bench, "ville"),
                     "--deadline", "2", code=(1, 3))
    check("CHANGE_PENDING" in done.stderr and "extra" in done.stderr,
          f"the last vote waits until the leader consents: {done.stderr.strip()}")
    bench.run("proposal", "withdraw", "6", "--key", key(bench, "energie"))
    bench.run("node", "remove", "extra")


def overtaken(bench, second):
    """Two proposals offer the same version, and the first is executed."""
    with open(second, encoding="utf-8") as f:
        text = f.read()
    path, numbers = os.path.join(bench.folder, "rival.rules"), []
    for title in "First: ", "Second: ":
        with open(path, "w", encoding="utf-8") as f:
            f.write(text.replace("As agreed: ", title))
        opened = bench.json("proposal", "new", "contract", path, "--key", key(bench, "energie"))
        numbers.append(str(opened["proposal"]["number"]))
    check("as soon as" in bench.run("proposal", "show", numbers[1]).stdout, "either may pass")
    bench.run("proposal", "vote", numbers[0], "yes", "--key", key(bench, "ville"))
    shown = bench.run("proposal", "show", numbers[1]).stdout
    check("can no longer pass" in shown and "as soon as" not in shown, "the other is overtaken")
    voted = bench.run("proposal", "vote", numbers[1], "yes", "--key", key(bench, "ville"),
                      code=(0, 1))
    check("can no longer pass" in voted.stderr, "and a voter is warned")


def main(bench, _args):
    """Three institutions decide by proposals."""
    bench.up(3)
    first = harness.contract_for(bench.folder)
    decide(bench, first)
    second = second_version(bench, first)
    let_pass(bench, second)
    live_a_month(bench)
    try_on(bench, second)
    nodes_too(bench)
    bench.wait_level()
    seen = [bench.run("proposal", "list", "--all", "--json", "--local", "--node", n).stdout
            for n in bench.nodes]
    states = [p["state"] for p in bench.lines("proposal", "list", "--all")]
    check(states == ["executed", "expired", "withdrawn", "executed", "executed", "withdrawn"],
          f"all have ended: {states}")
    check(len(set(seen)) == 1, "every node shows the same")
    overtaken(bench, second)
    bench.run("ledger", "audit", bench.nodes[0], profile=bench.officer())
    note("the audit finds nothing wrong")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
