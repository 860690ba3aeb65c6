#!/usr/bin/env python3
"""A real energy community on real nodes: import, totals to the mWh, equal digests.

With --faults the leader is killed three times, a follower twice and all nodes once while the import
runs; the result must be the same, byte for byte.
"""
import datetime
import json
import os
import subprocess

import harness
from community_data import (CONTRACT, ZONE, admit_all, deploy_community, generate, import_command,
                            largest_remainder, mwh, read_wide, rows, run_import)
from harness import check, equal, note


def settle(path):
    """K2 of the domain specification, by hand: what the ledger must have computed."""
    months = {}
    for ts, values in read_wide(path):
        key = datetime.datetime.fromtimestamp(ts, ZONE).strftime("%Y-%m")
        month = months.setdefault(key, {"pairs": {}, "s": {}, "made": 0, "used": 0, "slots": 0})
        used = sorted(n for n in values if n[0] == "c")
        made = sorted(n for n in values if n[0] == "p")
        total_made, total_used = sum(values[n] for n in made), sum(values[n] for n in used)
        local = min(total_made, total_used)
        share = largest_remainder(local, [values[n] for n in used])
        sold = largest_remainder(local, [values[n] for n in made])
        rest = list(share)
        for j, p in enumerate(made):
            part = largest_remainder(sold[j], rest)
            for i, c in enumerate(used):
                rest[i] -= part[i]
                pair = f"{p}>{c}"
                month["pairs"][pair] = month["pairs"].get(pair, 0) + part[i]
            month["s"][p] = month["s"].get(p, 0) + values[p] - sold[j]
        month["made"] += total_made
        month["used"] += total_used
        month["slots"] += 1
    return months


def expected_of_vector(path):
    """The same shape from the vector file."""
    with open(path, encoding="utf-8") as f:
        vector = json.load(f)
    months = {}
    for key, m in vector["months"].items():
        months[key] = {
            "pairs": {k: v for k, v in m["pairs"].items()},
            "s": {k: v["s"] for k, v in m["producers"].items()},
            "made": sum(v["in"] for v in m["producers"].values()),
            "used": sum(v["in"] for v in m["consumers"].values()),
        }
    return vector, months


def recorded(bench):
    """What the ledger says, in the shape of settle()."""
    months = {}
    for row in rows(bench, "interval"):
        when = datetime.datetime.fromisoformat(row["key"][0].replace("Z", "+00:00"))
        key = when.astimezone(ZONE).strftime("%Y-%m")
        month = months.setdefault(key, {"pairs": {}, "s": {}, "made": 0, "used": 0, "slots": 0})
        month["made"] += mwh(row["row"]["made"])
        month["used"] += mwh(row["row"]["used"])
        month["slots"] += 1
    for row in rows(bench, "supply"):
        period, p, c = row["key"]
        months[period[:7]]["pairs"][f"{p}>{c}"] = mwh(row["row"]["energy"])
    for row in rows(bench, "surplus"):
        period, p = row["key"]
        months[period[:7]]["s"][p] = mwh(row["row"]["energy"])
    return months


def nonzero(cells):
    return {k: v for k, v in cells.items() if v}


def compare(got, want, what):
    check(sorted(got) == sorted(want), f"{what}: the months are {', '.join(sorted(want))}")
    for key in sorted(want):
        for part in ("pairs", "s"):
            a, b = nonzero(got[key][part]), nonzero(want[key][part])
            wrong = [f"{k}: {a.get(k)} instead of {b.get(k)}" for k in {*a, *b} if a.get(k) != b.get(k)]
            check(not wrong, f"{what}: {key}: all {len(b)} {part} are exact {wrong[:3] or ''}")
        for part in ("made", "used"):
            check(got[key][part] == want[key][part], f"{what}: {key}: {part} {want[key][part]} mWh")


def dump(bench):
    """Everything a reader sees that must not depend on how the ledger got there."""
    state = {t: rows(bench, t) for t in ("interval", "supply", "surplus", "producer")}
    state["trial"] = bench.trial_balance()["lines"]
    return json.dumps(state, sort_keys=True)


def by_day(bench, path, vector):
    """The template `community`, with its default settings, must give the same shares."""
    name = "solar.days"
    deploy_community(bench, name)
    done = subprocess.run([*import_command(bench, path, contract=name), "--ignore-allocation"],
                          capture_output=True, text=True, check=False)
    check(done.returncode == 0,
          f"`community` imports the file {done.stderr[-2000:] if done.returncode else ''}")
    check(rows(bench, "recorded", name) != [], "as days")
    got = {(row["key"][0][:7], row["key"][1]): (mwh(row["row"]["energy"]), mwh(row["row"]["local"]))
           for row in rows(bench, "monthly", name)}
    want = {(month, meter): (sums["in"], sums[local])
            for month, sides in vector["months"].items()
            for side, local in (("consumers", "q"), ("producers", "used"))
            for meter, sums in sides[side].items()}
    equal(*({key: sums for key, sums in one.items() if any(sums)} for one in (got, want)),
          f"all {len(want)} monthly readings and shares are exact")


def main(bench, args):
    """Import a community, compare every total, on 3, 5 or 7 nodes, with or without faults."""
    vector = None
    if args.data == "real":
        path = harness.real_readings()
        vector, want = expected_of_vector(
            os.path.join(harness.ROOT, "tests", "vectors", "data", "community28.json"))
    else:
        path = os.path.join(bench.folder, "readings.csv")
        generate(path, args.days)
        want = settle(path)
    slots = sum(1 for _ in read_wide(path))
    bench.up(args.nodes)
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    bench.auditor(CONTRACT)
    admit_all(bench, bench.folder)
    report, seconds = run_import(bench, path, args.faults)
    print(f"imported in {seconds:.1f} s: {report}")
    check(report["accepted"] + report.get("skipped", 0) == slots and report["rejected"] == 0,
          f"all {slots} slots are accepted")
    height, digest = bench.wait_level()
    note(f"all {args.nodes} nodes are at height {height} with digest {digest[:16]}...")
    got = recorded(bench)
    compare(got, want, "ledger")
    check(sum(m["slots"] for m in got.values()) == slots, f"{slots} slots are recorded once")
    if vector:
        check(slots == vector["total"]["slots"], "the vector counts as many slots")
    trials = [bench.trial_balance("--local", node=n)["lines"] for n in bench.nodes]
    check(all(t == trials[0] for t in trials), "the trial balance is the same on every node")
    totals = bench.trial_balance()["totals"]
    check(totals and all(t["sum"] == 0 for t in totals), "every measure sums to zero")
    before = dump(bench)
    again, _ = run_import(bench, path, False)
    check(again["skipped"] == slots and again["accepted"] == 0, "a second import changes nothing")
    check(dump(bench) == before, "the state is the same after it")
    if vector:
        by_day(bench, path, vector)
    if args.dump:
        with open(args.dump, "w", encoding="utf-8") as f:
            f.write(before)
        if args.same_as:
            with open(args.same_as, encoding="utf-8") as f:
                check(f.read() == before, f"the same bytes as {args.same_as}")


if __name__ == "__main__":
    harness.main(main, nodes=3, faults=False, data="generated", days=7,
                 dump="", same_as="")
