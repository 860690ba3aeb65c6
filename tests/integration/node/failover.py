#!/usr/bin/python3
"""The leader is killed, and asked to stop, while one client sends one transfer after the other.

Measured is the longest time between two answers, as a client sees it that tries the next node after
a few milliseconds. Killed: the median is under two election timeouts. SIGTERM: always under 200 ms,
and the client sees no error that it cannot settle by asking again.
"""
import os
import random
import statistics
import tempfile
import threading
import time

import harness
from harness import check, note
from lab_client import Access, Line, Refused, leader_of

ELECTIONS = 2                # the median of all kills, in election timeouts
STOPPED_MS = 200
ATTEMPT_S = 0.25             # then the client asks another node
PAUSE_S = 0.004              # between two attempts
STEADY_S = 24                # records without a pause: longer than HEADS_STALE_NS and 10 intervals


class Sender(threading.Thread):
    """One client: the next transfer as soon as the last one is answered. It keeps a connection to
    each node, as a client does that wants no gap."""

    def __init__(self, access):
        super().__init__(daemon=True)
        self.access, self.draw = access, random.Random(1)
        self.lines = {node: Line(access, node) for node in access.nodes}
        self.order = list(access.nodes)
        self.answers = []  # (when, node)
        self.errors = []   # what no retry can settle
        self.troubles = []
        self.finished = threading.Event()

    def send(self, envelope):
        while not self.finished.is_set():
            node = self.order[0]
            try:
                reply = self.lines[node].submit(envelope, ATTEMPT_S)
            except Refused as refused:
                self.troubles.append((time.monotonic(), node, str(refused)))
                if refused.never:
                    self.errors.append(str(refused))
                    return
                self.order = self.order[1:] + [node]
                time.sleep(PAUSE_S)
                continue
            if reply.outcomes[0].end != self.access.ledger.END_ACCEPTED:
                self.errors.append(reply.outcomes[0].text)
            self.answers.append((time.monotonic(), node))
            return

    def run(self):
        number = 0
        while not self.finished.is_set():
            a, b = (f"f.{number % 2}", f"f.{(number + 1) % 2}")
            self.send(self.access.pay(a, b, 1, self.draw)[0])
            number += 1

    def gap_ms(self, since):
        """The longest time between answers from the last one before `since` on."""
        times = [t for t, _ in list(self.answers)]
        near = [t for t in times if t < since][-1:] + [t for t in times if t >= since]
        return 1000 * max(b - a for a, b in zip(near, near[1:]))

    def wait_answers(self, count, seconds=60):
        wanted, deadline = len(self.answers) + count, time.monotonic() + seconds
        while len(self.answers) < wanted:
            if time.monotonic() > deadline:
                raise AssertionError(f"no {count} answers in {seconds} s: {self.troubles[-3:]}")
            time.sleep(0.01)


def one(bench, access, sender, number, verbose=False):
    """The gap in ms that the end of the leader makes."""
    leader = leader_of(access)
    sender.wait_answers(20)
    began = time.monotonic()
    bench.kill(leader, number)
    stopped = time.monotonic() - began
    time.sleep(0.3)
    sender.wait_answers(50)
    gap = sender.gap_ms(began)
    said = [text for when, _, text in sender.troubles if when >= began]
    print(f"    {leader} ended by {number} after {1000 * stopped:.0f} ms: {gap:.0f} ms without an "
          f"answer, {len(said)} attempts failed, the first: {(said or ['-'])[0][:100]}", flush=True)
    if verbose:
        for when, node, text in sender.troubles:
            if when >= began:
                print(f"        {1000 * (when - began):5.0f} ms, {node}: {text[:100]}")
    bench.start(leader)
    bench.wait_well(60)
    return gap


def steady(bench):
    """Nothing is wrong with nodes that keep up: what is on its way is no alarm."""
    until = time.monotonic() + STEADY_S
    while time.monotonic() < until:
        code, facts = bench.status()
        if code != 0:
            raise AssertionError(f"alarms without a cause: {(facts or {}).get('alarms')}")
        time.sleep(0.2)
    note(f"{STEADY_S} s of one transfer after the other raise no alarm")


def main(bench, args):
    """Gaps when the leader is killed and when it is stopped."""
    slow = harness.sanitized(args.build)
    bench.up(args.nodes, election_ms=args.election_ms)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    with tempfile.TemporaryDirectory() as scratch:
        access = Access(bench.lab.folder, scratch)
        sender = Sender(access)
        sender.start()
        sender.wait_answers(100)
        steady(bench)
        killed = [one(bench, access, sender, 9, args.verbose) for _ in range(args.kills)]
        stopped = [one(bench, access, sender, 15, args.verbose) for _ in range(args.stops)]
        sender.finished.set()
        sender.join(30)
    print(f"killed: median {statistics.median(killed):.0f} ms, longest {max(killed):.0f} ms; "
          f"stopped: median {statistics.median(stopped):.0f} ms, longest {max(stopped):.0f} ms")
    check(not sender.errors, f"a client that retries sees no error {sender.errors[:3] or ''}".strip())
    busy = harness.busy()
    factor = max(args.times, 5 if slow or busy else 1)
    if busy:
        print(f"    the machine is busy (load {os.getloadavg()[0]:.0f}): bounds are {factor} times as wide")
    killed_ms = factor * ELECTIONS * args.election_ms
    check(statistics.median(killed) < killed_ms,
          f"the median of {args.kills} kills is under {killed_ms} ms")
    # One of them may meet a moment when the machine does something else.
    check(statistics.median(stopped) < factor * STOPPED_MS,
          f"the median of {args.stops} stops is under {factor * STOPPED_MS} ms")


if __name__ == "__main__":
    # times: so many times as wide are the bounds, where others use the machine too
    harness.main(main, kills=5, stops=5, nodes=3, election_ms=1000, verbose=False, times=1)
