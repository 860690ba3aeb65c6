#!/usr/bin/python3
"""Three idle nodes: under two percent of a core together, and no writes but the disk probe's."""
import os
import time

import harness
from harness import check

SETTLE_S = 15       # after the last request: flushes and elections are over
CPU_PERCENT = 2.0   # of one core, all nodes together; an idle virtual machine measures up to 1.1
PROBE_S = 5
PROBE_PAGES = 4     # the file's own, and the file system's metadata


def threads_of(pid):
    """Seconds on a core of each thread, as the scheduler counts them (ticks are too coarse here)."""
    found = {}
    for task in os.listdir(f"/proc/{pid}/task"):
        with open(f"/proc/{pid}/task/{task}/comm", encoding="utf-8") as f:
            name = f.read().strip()
        with open(f"/proc/{pid}/task/{task}/schedstat", encoding="utf-8") as f:
            found[f"{name}/{task}"] = int(f.read().split()[0]) / 1e9
    return found


def written(pid):
    with open(f"/proc/{pid}/io", encoding="utf-8") as f:
        facts = dict(line.split(": ") for line in f.read().splitlines())
    return int(facts["write_bytes"])


def files_of(folder):
    """Name, size and time of change of each file below."""
    found = {}
    for path, _, names in os.walk(folder):
        for name in names:
            facts = os.stat(os.path.join(path, name))
            found[os.path.relpath(os.path.join(path, name), folder)] = (facts.st_size,
                                                                       facts.st_mtime_ns)
    return found


def measure(bench):
    pids = {n: bench.lab.pid(n) for n in bench.nodes}
    return {n: {"io": written(p), "threads": threads_of(p),
                "files": files_of(bench.lab.path(n, "data"))} for n, p in pids.items()}


def main(bench, args):
    """CPU, bytes and files of idle nodes over some seconds."""
    slow = harness.sanitized(args.build)
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    bench.leader()
    time.sleep(SETTLE_S)
    before, began = measure(bench), time.monotonic()
    time.sleep(args.seconds)
    after, seconds = measure(bench), time.monotonic() - began
    total = 0.0
    for name in bench.nodes:
        a, b = before[name], after[name]
        busy = {t: s - a["threads"].get(t, 0) for t, s in b["threads"].items()}
        total += sum(busy.values())
        print(f"    {name}: {1000 * sum(busy.values()):.0f} ms of CPU, {b['io'] - a['io']} bytes "
              f"written; ms of threads: { {t: round(1000 * s) for t, s in busy.items() if s} }",
              flush=True)
    percent = 100 * total / seconds
    if slow:
        harness.skip_part(f"the limit on CPU use ({percent:.2f} % of a core)",
                          "the build has sanitizers")
    else:
        bound = CPU_PERCENT * args.times
        check(percent < bound, f"three idle nodes take {percent:.2f} % of a core, under {bound} %")
    for name in bench.nodes:
        a, b = before[name], after[name]
        changed = [f for f in {**a["files"], **b["files"]} if a["files"].get(f) != b["files"].get(f)]
        check(changed == ["log/probe"], f"{name}: only {changed} changes while idle")
        allowed = (seconds // PROBE_S + 1) * PROBE_PAGES * os.sysconf("SC_PAGE_SIZE")
        check(b["io"] - a["io"] <= allowed, f"{name}: {b['io'] - a['io']} bytes written while idle")


if __name__ == "__main__":
    harness.main(main, seconds=30, times=1)  # times: as wide are the bounds
