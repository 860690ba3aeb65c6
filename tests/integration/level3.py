#!/usr/bin/python3
"""A ledger of level 2 is raised: mistakes with keys, and the erasure of a list."""
import base64
import importlib
import os
import sys

import harness
from cosigners import register
from harness import check

sys.path.insert(0, os.path.join(harness.ROOT, "tests", "clients"))
import python_package  # noqa: E402

OFF_CURVE = b"\x02" + bytes(31)
INVALID = "ed25519:" + base64.b64encode(OFF_CURVE).decode()
CLOCK = os.path.join(harness.ROOT, "tests", "unit", "ledger", "clock.rules")


def commands_catch_key_mistakes(bench, api):
    for command in (["party", "add", "eva", "--key", INVALID, "--as", "ville.officer"],
                    ["key", "add", "ledger.ville", "--key", INVALID, "--as", "ville"],
                    ["propose", "action", "keys_restore", "--arg", "institution=social",
                     "--arg", "key=" + OFF_CURVE.hex()]):
        check("not a valid Ed25519" in bench.run(*command, code=2).stderr,
              f"{' '.join(command[:2])} refuses an invalid key")
    # Level 2 accepts it from a program.
    with api.Ledger(bench.lab.profile, as_="ledger.ville") as ledger:
        ledger.submit("ledger", "key_add", party="ledger.ville", key=OFF_CURVE)
    check("last valid governance key" in revoke_own_key(bench, "ville", code=2).stderr,
          "an invalid key does not count as one that remains")
    bench.run("key", "revoke", "ledger.ville", "--key", INVALID, "--as", "ville")


def revoke_own_key(bench, name, code=0):
    return bench.run("key", "revoke", f"ledger.{name}", "--as", name, "--key",
                     bench.lab.path(name, "keys", "governance.key.pub"), code=code)


def an_untested_successor_is_reported(bench):
    key = bench.lab.path("successor.key")
    bench.run("keygen", "party", "successor", "--out", key)
    bench.run("key", "add", "ledger.social", "--key", key + ".pub", "--as", "social")
    check("has proved that it works" in revoke_own_key(bench, "social").stderr,
          "a governance key that revokes itself gets a warning")


def one_vote_erases_a_list(bench, positions):
    def key(name):
        return "--key", f"{name}={bench.lab.path(name, 'keys', 'governance.key')}"

    *erased, kept = positions
    shown = bench.run("erase", *reversed(erased), erased[0], *key("ville")).stdout
    check(",".join(erased) in shown, "voters see the positions")
    bench.run("erase", "status", *erased, code=1)
    bench.run("vote", "1", "yes", *key("energie"))
    states = bench.lines("erase", "status", *erased, "--wait", "110")
    check([str(s["position"]) for s in states if s["complete"]] == erased, "all are erased")
    check(f"record {kept}" in bench.run("erase", "status", *positions, code=1).stderr,
          "a request that is not erased is named")


def test(bench, _args):
    sys.path.insert(0, python_package.wheel(bench.build))
    api = importlib.import_module("concordat")
    bench.up(3)
    register(bench, "teller", "ville")
    bench.run("contract", "deploy", CLOCK)
    positions = [str(bench.json("submit", "test.clock", "wake", "--as", "teller", "--arg",
                                f"name={name}", "--arg", "after=3600s")["outcomes"][0]["position"])
                 for name in "abcd"]
    commands_catch_key_mistakes(bench, api)
    check("needs feature level 3" in bench.run("erase", *positions, code=2).stderr,
          "level 2 erases one request at a time")
    bench.raise_level("--draft")
    bench.wait_level()
    check("strict reads are off" in bench.run("status", code=(0, 1)).stdout, "status says so")
    one_vote_erases_a_list(bench, positions)
    an_untested_successor_is_reported(bench)
    check(bench.json("audit", profile=bench.officer())["ok"], "an audit replays all of it")


if __name__ == "__main__":
    harness.main(test, level=2)
