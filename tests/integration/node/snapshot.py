#!/usr/bin/env python3
"""A follower that is too far behind installs a checkpoint while the load goes on.

The log is cut everywhere behind agreed checkpoints; the follower comes back, pulls a checkpoint from
whoever has it, is killed (and so are its sources) at random moments, and ends level with the others:
one height, one digest, one state, bounded logs. A node whose state was lost or damaged goes on from
its own checkpoint.

By hand: --kills 50 for the long run, --seconds 300 or --records 2000000 for a large state.
"""
import contextlib
import os
import random
import re
import shutil
import time

import harness
import transfer_load as restart
from harness import check, note
from snapshot_load import (CHECKPOINT, MIB, RATE, SEGMENT, TAIL, checkpoints, end_load, fall_behind,
                           load_until_cut, said, same_states, start_load, wait_said, wait_settled)

MEMORY_MB = 256
RECORD_BYTES = 500  # of log, about, for a transfer in a request of a few


def log_bytes(bench, name):
    folder = bench.lab.path(name, "data", "log")
    return sum(os.path.getsize(os.path.join(folder, f)) for f in os.listdir(folder))


INSTALL_SECONDS = 400  # the faster the machine, the more there is to fetch at the test's rate


def installed(bench, name):
    """Installs that ended; one that a kill interrupted is finished by the next start."""
    return (said(bench, name, "the state is that of height")
            + said(bench, name, "finished the install of the checkpoint"))


def come_back(bench, follower, kills, seed):
    """Starts the follower under load; kills it and its sources at random moments."""
    dice = random.Random(seed)
    others = [n for n in bench.nodes if n != follower]
    installs = installed(bench, follower)
    behind = said(bench, follower, "this node is too far behind")
    process = start_load(bench, others, 8 + 2 * kills, f"back{seed}", clients=2, events=5)
    bench.start(follower)
    wait_said(bench, follower, "this node is too far behind", behind + 1, 60)
    if kills == 0:
        facts = bench.wait_alarm(follower, "installing")
        note([a["text"] for a in facts["alarms"] if a["code"] == "installing"][0])
    for _ in range(kills):
        time.sleep(dice.uniform(0.05, 1.5))
        victim = dice.choice([follower, follower, *others])
        bench.kill(victim, 9)
        time.sleep(dice.uniform(0, 0.5))
        bench.start(victim)
    end_load(process)
    deadline = time.time() + INSTALL_SECONDS
    while installed(bench, follower) == installs and time.time() < deadline:
        time.sleep(0.05)
    check(installed(bench, follower) > installs, f"{follower} has installed a checkpoint")
    head = restart.level(bench, 120)
    note(f"{follower} is level at height {head[0]} after {kills} kills (seed {seed})")


def source_of(bench, follower):
    """The node that was pulled from last."""
    found = re.findall(r"(?:fetching the checkpoint at height \d+ from|going on with) node (\d+)",
                       bench.log(follower))
    return [n["name"] for n in bench.json("node", "list")["nodes"] if n["id"] == int(found[-1])][0]


def lose_source(bench, follower, seconds):
    """The source dies in the middle of a fetch; another node has the same state."""
    fall_behind(bench, follower, seconds)
    installs = said(bench, follower, "the state is that of height")
    moves = said(bench, follower, "going on with node")
    fetches = said(bench, follower, "fetching the checkpoint")
    bench.start(follower)
    wait_said(bench, follower, "fetching the checkpoint", fetches + 1, 60)
    victim = source_of(bench, follower)
    bench.kill(victim, 9)
    wait_said(bench, follower, "going on with node", moves + 1, 60)
    check(source_of(bench, follower) != victim, f"{victim} died while {follower} fetched from it; "
                                                f"{source_of(bench, follower)} goes on")
    wait_said(bench, follower, "the state is that of height", installs + 1, INSTALL_SECONDS)
    bench.start(victim)
    restart.level(bench, 120)
    note(f"{follower} has installed it, and all are level")


def spoil_checkpoints(bench, name):
    """A byte of the largest table of each of its checkpoints; the state keeps its own copy."""
    for index in checkpoints(bench, name):
        folder = bench.lab.path(name, "data", "checkpoints", f"{index:016x}", "state")
        with contextlib.suppress(FileNotFoundError):  # an old one goes while it is looked at
            tables = [os.path.join(folder, f) for f in os.listdir(folder) if f.endswith(".sst")]
            path = max(tables, key=os.path.getsize)
            with open(path, "rb") as f:
                content = bytearray(f.read())
            content[len(content) // 3] ^= 1
            os.unlink(path)  # it is one file with the state's
            with open(path, "wb") as f:
                f.write(content)


def bad_source(bench, follower, seconds):
    """The leader serves files that are not what its manifest says: another node is asked."""
    fall_behind(bench, follower, seconds)
    for name in [n for n in bench.nodes if n != follower]:
        wait_settled(bench, name)
    installs = said(bench, follower, "the state is that of height")
    leader = bench.leader()
    spoil_checkpoints(bench, leader)
    bench.start(follower)
    wait_said(bench, follower, "its files are not what its manifest says", 1, INSTALL_SECONDS)
    check(source_of(bench, follower) == leader or said(bench, follower, "going on with"),
          f"{follower} does not believe the damaged files of {leader}")
    wait_said(bench, follower, "the state is that of height", installs + 1, INSTALL_SECONDS)
    check(source_of(bench, follower) != leader, f"and installs those of {source_of(bench, follower)}")
    restart.level(bench, 120)


def lose_state(bench, name, damage):
    """The state of a node is gone or damaged; its log begins later; its own checkpoint is used."""
    bench.kill(name, 15)
    state = bench.lab.path(name, "data", "state")
    if damage:
        for file in os.listdir(state):
            if file.startswith("MANIFEST-"):
                with open(os.path.join(state, file), "r+b") as f:
                    f.seek(20)
                    f.write(b"\xff" * 64)
    else:
        shutil.rmtree(state)
    bench.start(name)
    wait_said(bench, name, "resumes from its own snapshot", 2 if damage else 1, 60)
    restart.level(bench, 120)
    note(f"{name} went on from its own checkpoint after its state was "
         f"{'damaged' if damage else 'lost'}")


def main(bench, args):
    """Checkpoints, cut logs, installs under load with kills, lost and damaged states."""
    slow = harness.sanitized(args.build)
    large = args.records > 0
    unit = 64 * MIB if large else CHECKPOINT
    bench.up(3, 500, checkpoint_bytes=unit, log_tail_bytes=TAIL, log_segment_bytes=SEGMENT,
             snapshot_rate=64 * MIB if large else RATE)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    seconds = args.seconds or (12 if slow else 4)
    load_until_cut(bench, bench.nodes, seconds, "first", bench.nodes)
    restart.level(bench, 60)
    leader = bench.leader()
    follower = [n for n in bench.nodes if n != leader][0]
    base = {n: restart.memory_mb(bench, n)[0] for n in bench.nodes}
    fall_behind(bench, follower, seconds)
    come_back(bench, follower, 0, args.seed)
    for name in bench.nodes:
        now, peak = restart.memory_mb(bench, name)
        print(f"{name}: {base[name]} MB before, {now} MB now, {peak} MB at most")
        if not slow and not large:
            check(peak < base[name] + MEMORY_MB, f"{name} stays under its base + {MEMORY_MB} MB")
    kills = args.kills or (2 if slow else 5)
    fall_behind(bench, follower, seconds)
    come_back(bench, follower, kills, args.seed + 1)
    lose_source(bench, follower, seconds)
    bad_source(bench, follower, seconds)
    lose_state(bench, follower, False)
    lose_state(bench, follower, True)
    result = end_load(start_load(bench, bench.nodes, 4, "last"))
    head = restart.level(bench, 120)
    check(len(same_states(bench)) > 0, f"the nodes hold checkpoints of one state (height {head[0]})")
    for name in bench.nodes:
        size = log_bytes(bench, name)
        spacing = max(unit, bench.facts()["size"] * RECORD_BYTES // 8)  # it grows with the log
        check(size <= 3 * spacing + TAIL + 4 * SEGMENT, f"the log of {name} takes {size >> 10} KiB")
        check(len(checkpoints(bench, name)) <= 3, f"{name} keeps {len(checkpoints(bench, name))} "
                                                  "checkpoints")
    trial = bench.trial_balance()["lines"]
    check(trial and all(int(line["sum"]) == 0 for line in trial), "every family sums to zero")
    check(not any("alarm:" in bench.log(n) for n in bench.nodes), "no alarm was raised")


if __name__ == "__main__":
    harness.main(main, strict_reads=False, kills=0, seconds=0, records=0, seed=1)
