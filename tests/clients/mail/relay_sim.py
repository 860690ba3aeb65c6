"""Seeded weeks of relay faults and crashes. Each message is delivered or listed, with few copies.

usage: relay_sim.py [SEED...]
"""
import collections
import contextlib
import random
import sys
from unittest import mock

from post_room import DAY, HOUR, MINUTE, START, Room, post_room
from scripted_relay import DROP, Relay, serving

SEEDS = range(4)
DAYS, COPIES_MAX = 6, 3
UNKNOWN = "RCPT", "550 5.1.1 unknown"
FAULTS = [("RCPT", "421 4.3.0 closing"), ("RCPT", "450 4.2.0 later"), ("RCPT", DROP),
          ("RCPT", "554 5.7.1 policy"), ("DATA", DROP), ("END", DROP), ("END", "552 5.3.4 size"),
          ("END", "554 5.2.0 refused"), ("END", "\xff not a reply")]
LIMITS = [("GREETING", "421 4.7.0 too many connections"), ("MAIL", "450 4.7.1 too much mail"),
          ("RCPT", "550 sending limit"), ("END", "550 5.4.5 daily"), ("END", "554 5.2.0 quota")]


class World:
    def __init__(self, seed: int, room: Room, relay: Relay) -> None:
        self.dice, self.room, self.relay = random.Random(seed), room, relay
        self.limit, self.quota = self.dice.choice(LIMITS), self.dice.choice([6, 15, 1000])
        self.flakiness = self.dice.choice([0, 0.03])
        self.down_until = 0.0
        self.lasting: dict[str, tuple[str, str] | None] = {}  # by recipient, its fault
        self.taken: collections.Counter[float] = collections.Counter()  # by day
        self.doubts: collections.Counter[str] = collections.Counter()  # reasons for a repeat
        self.limited: collections.Counter[float] = collections.Counter()  # by hour

    def answer(self, step: str, address: str) -> str | None:
        now, name = self.room.now - START, address.partition("@")[0]
        if now < self.down_until:
            return DROP
        if step == self.limit[0] and self.taken[now // DAY] >= self.quota:
            self.limited[now // HOUR] += 1
            return self.limit[1]
        passing = self.dice.choice(FAULTS) if self.dice.random() < self.flakiness else None
        fault = self.lasting.get(name) or passing
        reply = fault[1] if fault and fault[0] == step else None
        if step == "END" and reply in (None, DROP):
            self.taken[now // DAY] += 1
        if step == "END" and reply and not reply[0].isdigit():
            self.doubts[name] += 1
        return reply

    def queue(self, count: int, kind: str) -> None:
        for _ in range(count):
            name = f"m{len(self.lasting)}"
            is_faulty = self.dice.random() < 0.12
            self.lasting[name] = self.dice.choice([UNKNOWN, *FAULTS]) if is_faulty else None
            self.room.add(name, kind=kind)

    def crash(self, id_: str) -> None:
        self.doubts[id_] += 1
        raise SystemExit

    def step(self) -> None:
        room, dice = self.room, self.dice
        if dice.random() < 0.03:
            self.queue(dice.randint(1, 4), dice.choice(["document", "account"]))
        if dice.random() < 0.01:
            self.down_until = room.now - START + dice.uniform(0, DAY / 2)
        with contextlib.ExitStack() as stack:
            if dice.random() < 0.05:
                stack.enter_context(contextlib.suppress(SystemExit))
                stack.enter_context(mock.patch.object(room.outbox, "finish_sent", self.crash))
            room.round(dice.choice([MINUTE, MINUTE, 10 * MINUTE, HOUR, 3 * HOUR]))

    def check(self) -> None:
        copies, listed = collections.Counter(self.relay.recipients()), self.room.by_post()
        assert not self.room.waiting(), self.room.waiting()
        for name, fault in self.lasting.items():
            assert copies[name] or name in listed, f"{name} is lost"
            assert copies[name] <= min(1 + self.doubts[name], COPIES_MAX), (name, copies[name])
            if not fault and self.doubts[name] < COPIES_MAX:
                assert copies[name] and name not in listed, (name, listed.get(name))
        assert max(self.limited.values(), default=0) <= 14, "a limited relay is hammered"


def simulate(seed: int) -> None:
    with post_room() as room, serving(Relay()) as relay:
        room.configure(relay.port)
        world = World(seed, room, relay)
        relay.script = world.answer
        world.queue(30, "document")
        while room.now < START + DAYS * DAY:
            world.step()
        while room.waiting() and room.now < START + 40 * DAY:
            room.round(3 * HOUR)
        print(f"seed {seed}: {len(world.lasting)} messages, {len(relay.messages)} copies, "
              f"{len(room.by_post())} listed, {relay.connections} connections")
        world.check()


if __name__ == "__main__":
    for given in sys.argv[1:] or SEEDS:
        simulate(int(str(given)))
