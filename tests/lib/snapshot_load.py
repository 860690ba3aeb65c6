"""Load that makes nodes take snapshots and compact their logs."""
import json
import os
import re
import subprocess
import time

import harness
import transfer_load
from harness import check, note

MIB = 1 << 20
CHECKPOINT, TAIL, SEGMENT, RATE = 512 << 10, 128 << 10, MIB, 4 * MIB
PARTY = "pmo.roquefort"
ROUNDS_MAX = 30   # of load
NO_BLOCKS = 100   # entries of the log that are none, at most: elections, changes of the nodes


def checkpoints(bench, name):
    """The indexes of the checkpoints whose files a node keeps."""
    folder = bench.lab.path(name, "data", "checkpoints")
    found = os.listdir(folder) if os.path.isdir(folder) else []
    return sorted(int(f, 16) for f in found
                  if f != "new" and os.path.isdir(os.path.join(folder, f, "state")))


def start_load(bench, addresses, seconds, prefix, clients=2, events=8):
    with open(bench.lab.profile, encoding="utf-8") as f:
        key = bench.lab.path(json.load(f)["parties"][PARTY])
    return subprocess.Popen(
        transfer_load.load_command(bench, addresses, "--contract",
                                   os.path.join(harness.ROOT, "contracts", "transfer.rules"),
                                   "--party-key", key, "--clients", str(clients),
                                   "--events", str(events), "--warmup", "0",
                                   "--seconds", str(seconds), "--prefix", prefix),
        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def end_load(process):
    out, errors = process.communicate(timeout=600)
    check(process.returncode == 0, f"the load met no error {errors.strip()}".strip())
    return json.loads(out.splitlines()[-1])


def load_until(bench, addresses, seconds, prefix, is_done, what):
    """Repeats the load, since a busy machine writes less in the same time."""
    for turn in range(ROUNDS_MAX):
        end_load(start_load(bench, addresses, seconds, f"{prefix}.{turn}"))
        time.sleep(1)  # the last checkpoint is written in the background
        if is_done():
            return
    raise AssertionError(f"not after {ROUNDS_MAX} rounds of load: {what}")


def load_until_cut(bench, addresses, seconds, prefix, names, above=1):
    """Until the log of each of these nodes begins after entry `above`."""
    load_until(bench, addresses, seconds, prefix,
               lambda: all(first_entry(bench, name) > above for name in names),
               f"the logs of {names} begin after entry {above}")


def first_entry(bench, name):
    said = re.findall(r"the log begins at entry (\d+) now", bench.log(name))
    return int(said[-1]) if said else 1


def said(bench, name, words):
    return bench.log(name).count(words)


def wait_said(bench, name, words, count, seconds):
    deadline = time.time() + seconds
    while time.time() < deadline:
        if said(bench, name, words) >= count:
            return
        time.sleep(0.05)
    raise AssertionError(f"{name} did not say '{words}' {count} times in {seconds} s")


def same_states(bench):
    """Stops all nodes at one height and compares what their newest common checkpoint says."""
    common = None
    for name in bench.nodes:
        folder = bench.lab.path(name, "data", "checkpoints")
        heads = {}
        for index in os.listdir(folder):
            path = os.path.join(folder, index, "manifest")
            if os.path.exists(path):
                with open(path, "rb") as f:
                    heads[index] = f.read()[12:12
                                            + 97]  # the id: docs/reference/formats/checkpoint.md
        pairs = set(heads.items())
        common = pairs if common is None else common & pairs
    return common


def fall_behind(bench, follower, seconds):
    """The follower sleeps until the others have cut their logs beyond what it has: the more log
    there is, the further apart are their checkpoints."""
    others = [n for n in bench.nodes if n != follower]
    height = transfer_load.height_of(bench.status(follower)[1])
    bench.kill(follower, 9)
    load_until_cut(bench, others, seconds, f"away{height}", others, height + NO_BLOCKS)
    note("the others have cut their logs beyond it")


def wait_settled(bench, name, seconds=60):
    """Until no checkpoint has come for some seconds: the last one is made beside the load."""
    deadline, seen, since = time.time() + seconds, None, time.time()
    while time.time() < deadline and time.time() - since < 4:
        new = os.path.join(bench.lab.path(name, "data", "checkpoints"), "new")
        now = (checkpoints(bench, name), os.path.isdir(new))
        if now != seen or now[1]:
            seen, since = now, time.time()
        time.sleep(0.2)
