"""A retry that is signed again gets the first result; --out and --receipt keep no wrong file."""
import json
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import harness
import python_package
from harness import check

CONTRACT, OFFICE = "transfer.roquefort", "pmo.roquefort"
CALL_TIMEOUT_S = 10  # CLIENT_ATTEMPT_NS
c = None  # the package, once its wheel is built


def pay(ledger, id_, amount="10 EUR", **options):
    return ledger.prepare(CONTRACT, "pay", c.Options(id=id_, **options), debtor="lea",
                          creditor="mill", amount=amount)


def refusal(call, *args):
    try:
        call(*args)
    except c.Refused as error:
        return error.reason
    return None


def library(old, new):
    first = pay(old, "invoice").send()
    for options in ({}, {"not_after": "2200-01-01T00:00:00Z"},
                    {"not_after": "2001-01-01T00:00:00Z"}, {"legal_date": "2200-01-01"}):
        again = pay(new, "invoice", **options).send()
        check(again.duplicate and again.outcomes == first.outcomes
              and again.request_hash == first.request_hash, f"next key, {options}: first result")
    for other in {"amount": "11 EUR"}, {"atomic": True}:
        check(refusal(pay(new, "invoice", **other).send) == "REQUEST_ID_REUSED", f"not so {other}")
    envelope = pay(new, "invoice").bytes
    check(refusal(new.call, "Ledger/Submit", {"envelope": envelope}) == "REQUEST_ID_REUSED",
          "nor a call without match_events")
    damaged = {"envelope": envelope[:-64] + bytes(64), "match_events": True}
    check(refusal(new.call, "Ledger/Submit", damaged) == "REQUEST_ID_REUSED",
          "nor a retry with an invalid signature")
    requests = [pay(ledger, f"race {n}") for n in range(10) for ledger in (old, new)]
    with ThreadPoolExecutor(len(requests)) as pool:
        positions = list(pool.map(lambda request: request.send().position, requests))
    check(positions[::2] == positions[1::2], "concurrent copies get one result")
    check(new.balance(CONTRACT, "wallet", "mill") == c.Amount("110 EUR"), "each id has paid once")


def command(bench):
    submit = ("submit", CONTRACT, "pay", "--as", OFFICE, "--arg=debtor=lea", "--arg=creditor=farm",
              "--arg=amount=1 EUR", "--request-id", "ab" * 16)
    first = bench.json(*submit, "--out=first.request")
    saved = Path("first.request").read_bytes()
    again = bench.json(*submit, "--out=first.request", profile="next.json")
    check(again["duplicate"] and again["outcomes"] == first["outcomes"], "so does the command")
    check(Path("first.request").read_bytes() == saved, "--out keeps the recorded request")
    check("signed again" in bench.run(*submit, "--out=other.request", profile="next.json").stderr,
          "or says that it saved another one")

    Path("receipt").write_text("of an earlier request")

    def wait_for_receipt():
        began = time.monotonic()
        done = bench.run(*submit, "--receipt=receipt", "--deadline=1", code=(0, 3))
        return done.returncode == 0 and "not cosigned yet" in done.stderr, time.monotonic() - began

    # A busy machine may delay a run, or make it miss its deadline before the request is answered.
    # But no run that ignores the deadline ends before its call times out.
    harness.wait_for(wait_for_receipt, "the deadline ends the wait before the call times out",
                     lambda run: run[0] and run[1] < CALL_TIMEOUT_S)
    check(not Path("receipt").exists(), "an earlier receipt is removed")


def main(bench, _args):
    global c
    sys.path.insert(0, python_package.installed(bench.build))
    import concordat as c
    bench.up(3, options=["--head-interval-ms", "600000"])
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    os.chdir(bench.lab.folder)
    bench.run("key", "new", OFFICE, "--out", "next.key")
    bench.run("key", "add", OFFICE, "--key", "next.key.pub", "--as", "ville.officer")
    profile = json.loads(Path(bench.lab.profile).read_text())
    profile["parties"][OFFICE] = "next.key"
    profile["nodes"].reverse()
    Path("next.json").write_text(json.dumps(profile))
    with (c.Ledger(bench.role(OFFICE), as_=OFFICE, timeout=120) as old,
          c.Ledger("next.json", as_=OFFICE, timeout=120) as new):
        library(old, new)
    command(bench)


if __name__ == "__main__":
    harness.main(main)
