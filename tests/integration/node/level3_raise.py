"""A ledger of level 2 is raised: mistakes with keys, capacity, timers, erasure of a list."""
import base64
import datetime
import importlib
import os
import sys
import time
import urllib.request

import harness
import python_package
import wall_clock
from harness import check, equal
from party_keys import register

OFF_CURVE = b"\x02" + bytes(31)
INVALID = "ed25519:" + base64.b64encode(OFF_CURVE).decode()
CLOCK = os.path.join(harness.ROOT, "tests", "unit", "ledger", "clock.rules")


def commands_catch_key_mistakes(bench, api):
    for command in (["party", "add", "eva", "--key", INVALID, "--as", "ville.officer"],
                    ["key", "add", "ledger.ville", "--key", INVALID, "--as", "ville"],
                    ["proposal", "new", "action", "keys_restore", "--arg", "institution=social",
                     "--arg", "key=" + OFF_CURVE.hex()]):
        check("not a valid Ed25519" in bench.run(*command, code=2).stderr,
              f"{' '.join(command[:2])} refuses an invalid key")
    # Level 2 accepts it from a program.
    with api.Ledger(bench.lab.profile, as_="ledger.ville") as ledger:
        ledger.submit("ledger", "key_add", party="ledger.ville", key=OFF_CURVE)
    check("its own revocation" in revoke_own_key(bench, "ville", code=1).stderr,
          "an invalid key does not count as one that remains")
    bench.run("key", "revoke", "ledger.ville", "--key", INVALID, "--as", "ville")


def revoke_own_key(bench, name, code=0):
    return bench.run("key", "revoke", f"ledger.{name}", "--as", name, "--key",
                     bench.lab.path(name, "keys", "governance.key.pub"), code=code)


def an_untested_successor_is_refused(bench):
    key = bench.lab.path("successor.key")
    bench.run("key", "new", "successor", "--out", key)
    bench.run("key", "add", "ledger.social", "--key", key + ".pub", "--as", "social")
    check("its own revocation" in revoke_own_key(bench, "social", code=1).stderr,
          "nor does one that has never signed")


def set_timers(bench, api, count):
    event = api.Event("test.clock", "wake", {"name": "bill", "after": datetime.timedelta(hours=1)})
    with api.Ledger(bench.lab.profile, as_="teller", timeout=120) as ledger:
        for _ in range(count // 2000):
            ledger.prepare_many([event] * 2000).send()


def a_limit_is_announced(bench):
    alarms = bench.wait_alarm("ville", "capacity-low")["alarms"]
    check(any("test.clock uses 8004 of 10000 timers: raise" in a["text"] for a in alarms),
          "an alarm names the contract and the remedy")
    url = f"http://{bench.lab.node('ville')['metrics']}/metrics"
    with urllib.request.urlopen(url, timeout=60) as page:
        check(b'concordat_capacity_used{resource="timers"} 8004\n' in page.read(), "so do metrics")


def payments_pass_a_backlog(bench, api, clock, timers):
    with api.Ledger(bench.role("pmo.roquefort"), as_="pmo.roquefort", timeout=120) as payer, \
            api.Ledger(bench.lab.profile, as_="teller", timeout=120) as teller:
        def pay():
            return payer.submit("transfer.roquefort", "pay", debtor="a", creditor="b",
                                amount="0.01 EUR").outcomes[0].position

        wake = teller.prepare("test.clock", "wake", name="late", after=datetime.timedelta(days=9))
        last, fired, deadline = pay(), 0, time.monotonic() + 120
        clock.go(1)
        while fired == 0 and time.monotonic() < deadline:
            previous, last = last, pay()
            fired = last - previous - 1
        check(0 < fired < timers, f"a payment passes after {fired} of {timers} due timers")
        equal(wake.send().outcomes[0].position, last + timers - fired + 1,
              "their own contract waits for all of them, and is not rejected")


def one_vote_erases_a_list(bench, positions):
    def key(name):
        return "--key", f"{name}={bench.lab.path(name, 'keys', 'governance.key')}"

    *erased, kept = positions
    shown = bench.run("erasure", "new", "request", *reversed(erased), erased[0],
                      *key("ville")).stdout
    check(",".join(erased) in shown, "voters see the positions")
    bench.run("erasure", "status", *erased, code=1)
    bench.run("proposal", "vote", "1", "yes", *key("energie"))
    states = bench.lines("erasure", "status", *erased, "--wait", "110")
    equal([str(s["position"]) for s in states if s["complete"]], erased, "all are erased")
    check(f"record {kept}" in bench.run("erasure", "status", *positions, code=1).stderr,
          "a request that is not erased is named")


def sensitive_data_needs_strict_reads(bench):
    path = os.path.join(bench.folder, "clinic.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write('rules 1\ncontract test.clinic version 1 effective 2020-01-01 "A clinic"\n'
                'party desk = "teller"\ntable visit [who: party] { on_day: date }\n'
                'on see(who: party, on_day: date) signed by desk dated on_day {\n'
                '  clause 1 "A visit is noted"\n  set visit[who] = { on_day: on_day }\n}\n')
    with open(path.replace(".rules", ".access"), "w", encoding="utf-8") as f:
        f.write('access 1 for version 1\nsensitive "who is ill" on table visit\n')
    check("name=strict_reads" in bench.run("contract", "deploy", path, code=1).stderr,
          "a new contract with sensitive data is refused while every institution would read it")


def test(bench, _args):
    sys.path.insert(0, python_package.installed(bench.build))
    api = importlib.import_module("concordat")
    clock = wall_clock.Clock(bench.build, bench.folder)
    bench.up(3, options=["--metrics"])
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    register(bench, "teller", "ville")
    bench.run("contract", "deploy", CLOCK)
    positions = [str(bench.json("submit", "test.clock", "wake", "--as", "teller", "--arg",
                                f"name={name}", "--arg", "after=3600s")["outcomes"][0]["position"])
                 for name in "abcd"]
    commands_catch_key_mistakes(bench, api)
    check("concordat upgrade raise" in
          bench.run("erasure", "new", "request", *positions, code=1).stderr,
          "the command erases only at the newest level")
    set_timers(bench, api, 8000)
    a_limit_is_announced(bench)
    bench.raise_level()
    bench.wait_level()
    check("strict reads are off" in bench.run("status", code=(0, 1)).stdout, "status says so")
    set_timers(bench, api, 4000)
    payments_pass_a_backlog(bench, api, clock, 12004)
    bench.raise_to_current()
    one_vote_erases_a_list(bench, positions)
    an_untested_successor_is_refused(bench)
    sensitive_data_needs_strict_reads(bench)
    check(bench.json("ledger", "audit", profile=bench.officer())["ok"],
          "an audit replays all of it")


if __name__ == "__main__":
    harness.main(test, level=2)
