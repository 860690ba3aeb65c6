#!/usr/bin/env python3
"""Nodes of the released build are replaced one by one under load, with a kill and a step back.

Both builds form one ledger all along: no request of a client that retries fails, and each node
computes the same digest. Then the ledger's level is raised, and the released build gets no part.
"""
import json
import os
import subprocess
import time


import harness
import restart
from harness import check, equal, note

SECONDS, SECONDS_SLOW = 20, 40


def released(commit):
    """The build directory of a released commit."""
    done = subprocess.run([os.path.join(harness.ROOT, "tests", "compat", "released"), commit],
                          capture_output=True, text=True)
    if done.returncode == 77:
        raise harness.Skip(done.stderr.strip())
    check(done.returncode == 0, f"commit {commit} is built {done.stderr.strip()}".strip())
    return done.stdout.strip()


def run_as(bench, name, build, number=15):
    """Ends a node and starts it again as that build."""
    bench.kill(name, number)
    bench.lab.facts["concordatd"] = harness.lab_module.binary(build, "concordatd")
    bench.lab.save()
    bench.start(name)
    bench.wait_well()


def version_of(build):
    done = subprocess.run([harness.lab_module.binary(build, "concordatd"), "--version"],
                          capture_output=True, text=True, check=True)
    return done.stdout.split()[1]


def check_versions(bench, wanted, code):
    """`upgrade status` says what each node runs; the others' gossip may need a moment to tell."""
    deadline = time.time() + 30
    told = {}
    while time.time() < deadline:
        done = bench.run("upgrade", "status", "--json", code=(0, 1, 3))
        told = json.loads(done.stdout) if done.returncode != 3 else {"nodes": []}
        if {n["name"]: n["version"] for n in told["nodes"]} == wanted and done.returncode == code:
            break
        time.sleep(0.2)
    else:
        raise AssertionError(f"the nodes run {wanted}, and not {told}")
    older = [n["name"] for n in told["nodes"] if n["older"]]
    check((told["next"] in older) if code else (told["next"] is None and not older),
          f"{len(older)} nodes run an older release; the next one is {told['next']}")


def check_reads(bench, new, old):
    """The released build passes over new fields; none of its answers is shown for them."""
    party = restart.PARTY
    bench.run("submit", "transfer.roquefort", "pay", "--as", party, "--arg", "debtor=left", "--arg",
              "creditor=right", "--arg", "amount=1.00 EUR")
    wallet = "transfer.roquefort/wallet"
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    profile["nodes"].sort(key=lambda node: node["name"] == new)  # the old ones are asked first
    with open(bench.lab.path("old-first.json"), "w", encoding="utf-8") as f:
        json.dump(profile, f)
    for words, lines in ((("statement", wallet + "[left]", "--newest-first"), 1),
                         (("statement", wallet + "[left]", "--until", "2020-01-01"), 0),
                         (("statement", wallet + "[left]", "--to", "1"), 0),
                         (("balance", wallet, "--key", "left"), 1),
                         (("balances", wallet + "[left]", wallet + "[right]"), 1),
                         (("watch", "--account", wallet + "[left]"), 1)):
        said = bench.run(*words, "--node", old, code=1)
        check(len(bench.lines(*words, profile=f.name)) == lines and said.stdout == "" and
              "older release" in said.stderr, f"{' '.join(words)}: only {new} answers")
    said = bench.run("rows", "transfer.roquefort", "any", "--descending", "--node", old, code=1)
    check("older release" in said.stderr, "and so with rows")
    equal(len(bench.lines("statement", wallet + "[left]", "--node", old)), 1, "plain reads work")


def replace_all(bench, old, new):
    """One after the other; the second is killed, the last goes back once."""
    first, second, last = bench.nodes
    before, now = version_of(old), version_of(new)
    check_versions(bench, {first: before, second: before, last: before}, 1)
    run_as(bench, first, new)
    check_versions(bench, {first: now, second: before, last: before}, 1)
    run_as(bench, second, new, 9)
    run_as(bench, last, new)
    check_versions(bench, {first: now, second: now, last: now}, 0)
    run_as(bench, last, old)

    print("one step back: the old build goes on with what the new one has written", flush=True)
    check_refused(bench, "does not know level 2")
    run_as(bench, last, new)


def check_refused(bench, why, *options):
    done = bench.run("upgrade", "raise", *options, code=(1, 2, 3))
    check(why in done.stderr, f"the level stays: {done.stderr.strip().splitlines()[-1]}")


def wait_refused(bench, name):
    """The old build is told nothing; or it ends, once its own state is of the new level or layout:
    that depends on what was flushed and made again until it was started."""
    own = ("start the release that wrote it", "not opened: layout_", "a newer format")
    deadline = time.time() + 30
    while time.time() < deadline:
        _, facts = bench.status(bench.nodes[0])
        told = {a["code"] for a in (facts or {"alarms": []})["alarms"]}
        seen = [why for why in own if why in bench.log(name)[-300:]]
        if "outdated" in told or seen:
            note(f"the released build gets no part in it: {(seen or ['outdated'])[0]}")
            return
        time.sleep(0.2)
    raise AssertionError(f"nobody says that {name} is outdated")


def raise_level(bench, old, new):
    """Permanent: afterwards the old build takes no part, whatever it has on its disk."""
    bench.raise_level("--draft")
    told = bench.json("status")
    check((told["level"], told["draft"]) == (2, False), "level 2 is finished: it leaves no mark")
    last = bench.nodes[-1]
    for number in (9, 15):
        bench.kill(last, number)
        bench.lab.facts["concordatd"] = harness.lab_module.binary(old, "concordatd")
        bench.lab.save()
        bench.start(last)
        wait_refused(bench, last)
        run_as(bench, last, new)
    height, _ = bench.wait_level()
    check(height > 0, f"{last}, back as the new build, has what it missed")


def start_load(bench, seconds, acks):
    with open(bench.lab.profile, encoding="utf-8") as f:
        key = bench.lab.path(json.load(f)["parties"][restart.PARTY])
    return subprocess.Popen(
        restart.load_command(bench, bench.nodes, "--contract",
                             os.path.join(harness.ROOT, "contracts", "transfer.rules"),
                             "--party-key", key, "--clients", "8", "--seconds", str(seconds),
                             "--acks", acks, "--prefix", "upgrade"),
        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def main(bench, args):
    """A rolling upgrade from the released commit."""
    new, old = bench.build, released(args.commit)
    bench.build = old
    bench.up(3)
    bench.build = new
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    run_as(bench, bench.nodes[0], new)
    check_reads(bench, bench.nodes[0], bench.nodes[-1])
    run_as(bench, bench.nodes[0], old)
    acks = os.path.join(bench.folder, "acks.txt")
    load = start_load(bench, SECONDS_SLOW if harness.sanitized(new) else SECONDS, acks)
    replace_all(bench, old, new)
    check(load.poll() is None, "the nodes were replaced while the load ran")
    out, errors = load.communicate(timeout=300)
    check(load.returncode == 0, f"clients that retry see no error {errors.strip()}".strip())
    result = json.loads(out.splitlines()[-1])
    check(result["refused"] == 0 and result["rejected"] == 0 and result["unanswered"] == 0,
          f"{result['all_requests']} requests: nothing refused, rejected or unanswered")
    raise_level(bench, old, new)
    height, _ = restart.level(bench, 60)
    check(height > 0, f"all nodes have the same digest at height {height}")
    restart.check_acknowledged(bench, acks, result["all_requests"])
    bench.run("audit", bench.nodes[0])
    note("the audit finds nothing wrong")


if __name__ == "__main__":
    # Level 1: founded by the first release.
    harness.main(main, level=1, commit="144274c")
