"""Nodes of the released build are replaced one by one under load, with a kill and a step back.

Both builds form one ledger all along: no request of a client that retries fails, and each node
computes the same digest. Then the ledger's level is raised, and the released build gets no part.
"""
import json
import os
import subprocess


import harness
import transfer_load
from harness import check, equal, note, wait_for
from releases import check_refused, check_versions, released, run_as, version_of

SECONDS, SECONDS_SLOW = 20, 40


def check_reads(bench, new, old):
    """The released build passes over new fields; none of its answers is shown for them."""
    party = transfer_load.PARTY
    bench.run("submit", "transfer.roquefort", "pay", "--as", party, "--arg", "debtor=left", "--arg",
              "creditor=right", "--arg", "amount=1.00 EUR")
    wallet = "transfer.roquefort/wallet"
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    profile["nodes"].sort(key=lambda node: node["name"] == new)  # the old ones are asked first
    with open(bench.lab.path("old-first.json"), "w", encoding="utf-8") as f:
        json.dump(profile, f)
    for words, lines in ((("statement", "show", wallet + "[left]", "--newest-first"), 1),
                         (("statement", "show", wallet + "[left]", "--until", "2020-01-01"), 0),
                         (("statement", "show", wallet + "[left]", "--to", "1"), 0),
                         (("account", "show", wallet, "--key", "left"), 1),
                         (("account", "compare", wallet + "[left]", wallet + "[right]"), 1),
                         (("ledger", "watch", "--account", wallet + "[left]"), 1)):
        said = bench.run(*words, "--node", old, code=1)
        check(len(bench.lines(*words, profile=f.name)) == lines and said.stdout == "" and
              "older release" in said.stderr, f"{' '.join(words)}: only {new} answers")
    said = bench.run("row", "list", "transfer.roquefort", "any", "--descending", "--node", old,
                     code=1)
    check("older release" in said.stderr, "and so with rows")
    equal(len(bench.lines("statement", "show", wallet + "[left]", "--node", old)), 1,
          "plain reads work")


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


def wait_refused(bench, name):
    """The old build is told nothing; or it ends, once its own state or signed head is of the new
    level or layout: that depends on what was flushed and made again until it was started."""
    own = ("start the release that wrote it", "not opened: layout_", "a newer format",
           "signed is of another ledger")

    def reasons():
        _, facts = bench.status(bench.nodes[0])
        alarms = [a["code"] for a in (facts or {"alarms": []})["alarms"] if a["code"] == "outdated"]
        return [why for why in own if why in bench.log(name)[-300:]] + alarms
    seen = wait_for(reasons, f"somebody says that {name} is outdated", seconds=30)
    note(f"the released build gets no part in it: {seen[0]}")


def raise_level(bench, old, new):
    """Permanent: afterwards the old build takes no part, whatever it has on its disk."""
    bench.raise_level("--draft")
    told = bench.json("status", code=(0, 1))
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
        key = bench.lab.path(json.load(f)["parties"][transfer_load.PARTY])
    return subprocess.Popen(
        transfer_load.load_command(bench, bench.nodes, "--contract",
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
    height, _ = transfer_load.level(bench, 60)
    check(height > 0, f"all nodes have the same digest at height {height}")
    transfer_load.check_acknowledged(bench, acks, result["all_requests"])
    bench.run("ledger", "audit", bench.nodes[0])
    note("the audit finds nothing wrong")


if __name__ == "__main__":
    # Level 1: founded by the first release.
    harness.main(main, level=1, commit="144274c")
