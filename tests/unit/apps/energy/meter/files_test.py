#!/usr/bin/env python3
"""Runs `concordat community import readings FILE --print` over all files in files/ and compares."""
import collections
import concurrent.futures
import csv
import os
import re
import subprocess
import sys

FILES = os.path.join(os.path.dirname(os.path.abspath(__file__)), "files")
OPTIONS = {"plain-german-october.csv": ["--encoding", "windows-1252"]}


def show(concordat, name):
    """Without a profile or a node: nothing else than the file is needed."""
    environment = {k: v for k, v in os.environ.items() if k != "CONCORDAT_PROFILE"}
    command = [concordat, "community", "import", "readings", name, "--print"]
    return subprocess.run([*command, *OPTIONS.get(name, ())],
                          cwd=FILES, capture_output=True, text=True, check=False,
                          env=dict(environment, HOME="/nonexistent"))


def expected():
    lists = collections.defaultdict(lambda: ["ts_utc,point,wh"])
    with open(os.path.join(FILES, "expected.csv"), encoding="utf-8", newline="") as f:
        for row in csv.DictReader(f):
            lists[row["file"]].append(f"{row['ts_utc']},{row['point']},{row['wh']}")
    return lists


def refused():
    with open(os.path.join(FILES, "refuse.csv"), encoding="utf-8", newline="") as f:
        return {row["file"]: row["why"] for row in csv.DictReader(f)}


def main():
    concordat = os.path.abspath(sys.argv[1])
    wrong = []
    good = expected()
    bad = refused()
    names = [*good, *bad]
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        shown = dict(zip(names, pool.map(lambda name: show(concordat, name), names)))
    for name, lines in good.items():
        done = shown[name]
        if done.returncode != 0 or done.stdout.splitlines() != lines:
            wrong.append(f"{name}: exit {done.returncode}, {len(done.stdout.splitlines())} lines "
                         f"for {len(lines)}\n{done.stderr}")
    for name, why in bad.items():
        done = shown[name]
        # A reason is a sentence, not a code: it says something of the file and what to do.
        said = re.search(r"^concordat: .{30,}", done.stderr, re.M)
        if done.returncode == 0 or done.stdout or not said:
            wrong.append(f"{name} must be refused ({why}): exit {done.returncode}\n{done.stderr}")
    listed = set(good) | set(bad) | {"expected.csv", "refuse.csv", "README.md"}
    wrong += [f"{name} is in neither list" for name in sorted(set(os.listdir(FILES)) - listed)]
    print("\n".join(wrong))
    print(f"{len(good)} files read, {len(bad)} refused, {len(wrong)} wrong")
    return 1 if wrong or not good or not bad else 0


if __name__ == "__main__":
    sys.exit(main())
