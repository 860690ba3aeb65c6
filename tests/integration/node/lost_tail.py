"""A crash damages the last log writes of a node that had signed them: no receipt is lost."""
import pathlib

import harness
from harness import check, equal, wait_for

PARTY = "pmo.roquefort"


def pay(bench):
    """One euro, with a receipt: a majority has signed it."""
    receipt = pathlib.Path(bench.folder, "receipt")
    receipt.unlink(missing_ok=True)
    bench.run("submit", "transfer.roquefort", "pay", "--as", PARTY, "--arg", "debtor=tom",
              "--arg", "creditor=mill", "--arg", "amount=1.00 EUR", "--receipt", str(receipt),
              "--deadline", "60", profile=bench.role(PARTY))
    check(receipt.exists(), "a payment has a receipt")


def balance(bench):
    return bench.run("account", "show", "transfer.roquefort/wallet[mill]", "--deadline", "60",
                     profile=bench.role(PARTY)).stdout.strip()


def roles(bench):
    bench.wait_well()
    leader = bench.leader()
    return leader, *(name for name in bench.nodes if name != leader)


def last_segment(bench, name):
    """Its path, and where its content ends."""
    path = max(pathlib.Path(bench.lab.path(name, "data", "log")).glob("segment-*"))
    return path, len(path.read_bytes().rstrip(b"\0"))


def alarms(bench, name):
    facts = bench.status(name)[1]
    return {alarm["code"]: alarm for alarm in facts["alarms"]} if facts else {}


def expect_no_quorum(bench, names, victim):
    for name in names:
        shown = wait_for(lambda: alarms(bench, name), f"{name} names the way out", seconds=60,
                         holds=lambda a: "recovery plan" in a.get("no-quorum", {}).get("remedy", "")
                         and "log-incomplete" in a)
        equal(shown["log-incomplete"]["node"], victim, f"{name} names the damaged node")
        equal(bench.status(name)[0], 2, "status exits with 2")


def only_one_intact_copy(bench):
    intact, victim, lagging = roles(bench)
    bench.kill(lagging)
    pay(bench)
    bench.kill(intact)
    bench.kill(victim)
    path, end = last_segment(bench, victim)
    content = bytearray(path.read_bytes())
    content[end - 20] ^= 1
    path.write_bytes(content)

    plan = bench.run("recovery", "plan", *(bench.lab.path(n, "data") for n in bench.nodes), code=1)
    check("a part of this disk is lost" in plan.stdout + plan.stderr, "the plan shows the loss")
    bench.start(victim)
    bench.start(lagging)
    expect_no_quorum(bench, (victim, lagging), victim)
    bench.kill(victim)
    bench.start(victim)
    read = bench.run("account", "show", "transfer.roquefort/wallet[mill]", "--deadline", "5",
                     code=3, profile=bench.role(PARTY))
    equal(read.stdout, "", "after a restart, the damaged node still helps to elect nobody")

    bench.start(intact)
    equal(balance(bench), "2.00 EUR", "the payment is there once the intact node returns")
    bench.wait_log(victim, "votes again")
    bench.wait_well()
    bench.kill(intact)
    pay(bench)
    bench.start(intact)


def leader_stays(bench):
    """The leader remembers the acknowledgements, and must send those entries again."""
    _, victim, _ = roles(bench)
    bench.wait_level()
    path, start = last_segment(bench, victim)
    for _ in range(3):
        pay(bench)
    bench.wait_level()
    bench.kill(victim)
    with path.open("r+b") as file:
        file.seek(start + 8)
        file.write(bytes(last_segment(bench, victim)[1] - start))
    bench.start(victim)
    bench.wait_level()
    bench.wait_well()
    equal(balance(bench), "6.00 EUR", "the node catches up by itself after several lost writes")
    check(not pathlib.Path(bench.lab.path(victim, "data", "log-incomplete")).exists(),
          "its next start is a normal one")


def main(bench, _args):
    """One lab suffers both faults."""
    bench.up(3, election_ms=2000)
    bench.run("contract", "deploy", str(pathlib.Path(harness.ROOT, "contracts", "transfer.rules")))
    pay(bench)
    only_one_intact_copy(bench)
    leader_stays(bench)


if __name__ == "__main__":
    harness.main(main)
