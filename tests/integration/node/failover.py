#!/usr/bin/python3
"""The leader is killed, and asked to stop, while one client sends one transfer after the other.

Either way another node leads before an election timeout, and the client sees no error that it
cannot settle by asking again. After SIGTERM the leader has handed over before it exits.
`bench/run failover` measures the time without answers.
"""
import os
import random
import tempfile
import threading
import time

import harness
import long_elections
from harness import check, note
from lab_client import Access, Line, Refused, leader_of

ATTEMPT_S = 0.25             # then the client asks another node
PAUSE_S = 0.004              # between two attempts
STEADY_S = 24                # records without a pause: longer than HEADS_STALE_NS and 10 intervals
ALARMS_OF_A_BUSY_HOST = ("disk-slow", "catching-up")


class Sender(threading.Thread):
    """One client: the next transfer as soon as the last one is answered. It keeps a connection to
    each node, as a client does that wants no gap."""

    def __init__(self, access):
        super().__init__(daemon=True)
        self.access, self.draw = access, random.Random(1)
        self.lines = {node: Line(access, node) for node in access.nodes}
        self.order = list(access.nodes)
        self.answers = 0
        self.errors = []   # what no retry can settle
        self.troubles = []
        self.finished = threading.Event()

    def send(self, envelope):
        while not self.finished.is_set():
            node = self.order[0]
            try:
                reply = self.lines[node].submit(envelope, ATTEMPT_S)
            except Refused as refused:
                self.troubles.append((node, str(refused)))
                if refused.never:
                    self.errors.append(str(refused))
                    return
                self.order = self.order[1:] + [node]
                time.sleep(PAUSE_S)
                continue
            if reply.outcomes[0].end != self.access.ledger.END_ACCEPTED:
                self.errors.append(reply.outcomes[0].text)
            self.answers += 1
            return

    def run(self):
        number = 0
        while not self.finished.is_set():
            a, b = (f"f.{number % 2}", f"f.{(number + 1) % 2}")
            self.send(self.access.pay(a, b, 1, self.draw)[0])
            number += 1

    def wait_answers(self, count):
        wanted = self.answers + count
        harness.wait_for(lambda: (self.answers, self.troubles[-3:]), f"{count} more answers",
                         lambda seen: seen[0] >= wanted)


def end_leader(bench, access, sender, number):
    """Ends the leader with that signal, and starts it again. Returns what it logged as it ended."""
    leader = leader_of(access)
    sender.wait_answers(20)
    logged = len(bench.log(leader))
    bench.kill(leader, number)
    said = bench.log(leader)[logged:]
    long_elections.wait_replaced(bench, leader)
    sender.wait_answers(50)
    bench.start(leader)
    bench.wait_well()
    return said


def steady(bench):
    """Nothing is wrong with nodes that keep up: what is on its way is no alarm."""
    until = time.monotonic() + STEADY_S
    while time.monotonic() < until:
        alarms = [a for a in bench.facts()["alarms"] if a["code"] not in ALARMS_OF_A_BUSY_HOST]
        if alarms:
            raise AssertionError(f"alarms without a cause: {alarms}")
        time.sleep(0.2)
    note(f"{STEADY_S} s of one transfer after the other raise no alarm")


def main(bench, args):
    """The ledger goes on when the leader is killed and when it is stopped."""
    bench.up(args.nodes)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    long_elections.configure(bench, bench.start)
    with tempfile.TemporaryDirectory() as scratch:
        access = Access(bench.lab.folder, scratch)
        sender = Sender(access)
        sender.start()
        sender.wait_answers(100)
        steady(bench)
        for _ in range(args.kills):
            end_leader(bench, access, sender, 9)
        for _ in range(args.stops):
            said = end_leader(bench, access, sender, 15)
            check("follower of term" in said.partition("handing leadership over to node")[2],
                  "it has handed leadership over before it exits")
        sender.finished.set()
        sender.join(30)
    check(not sender.errors, f"a client that retries sees no error {sender.errors[:3] or ''}".strip())


if __name__ == "__main__":
    harness.main(main, kills=1, stops=1, nodes=3)
