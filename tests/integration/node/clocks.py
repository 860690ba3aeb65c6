#!/usr/bin/env python3
"""Wrong clocks and a leader that lies about the time cannot move ledger time; officers can."""
import datetime
import glob
import itertools
import subprocess
import time

import faulty
import harness
from harness import check, equal, wait_for
from process_clock import Clock

DAY = 86400
MONTH = 30 * DAY
NUMBERS = itertools.count()


class Cluster:
    """Three nodes of the test build, each with a clock of its own."""

    def __init__(self, bench):
        self.bench = bench
        bench.up(3)
        self.clocks = {name: Clock(bench, i) for i, name in enumerate(bench.nodes)}
        self.officers = {name: bench.officer(node=name) for name in bench.nodes}
        self.stop(*bench.nodes)
        self.set(0, *bench.nodes)
        for name, clock in self.clocks.items():
            bench.lab.node(name)["within"] = clock.within
        self.start(*bench.nodes)
        bench.wait_well()

    def set(self, seconds, *names):
        for name in names:
            self.clocks[name].set(seconds)

    def stop(self, *names):
        for name in names:
            self.bench.kill(name)

    def start(self, *names):
        for name in names:
            faulty.start(self.bench, name)

    def others(self, name):
        return [other for other in self.bench.nodes if other != name]

    def request(self, name):
        key = self.bench.lab.path(name + ".key")
        self.bench.run("key", "new", name, "--out", key)
        return ["party", "add", name, "--key", key + ".pub", "--as", "energie.officer"]

    def days_ahead(self, *options):
        """Of the time that a new request gets."""
        stamp = self.bench.json(*self.request(f"party{next(NUMBERS)}"), *options)["time"]
        stamped = datetime.datetime.fromisoformat(stamp[:19] + "+00:00").timestamp()
        return round((stamped - time.time()) / DAY, 3)

    def alarms(self, name, code):
        facts = self.bench.status(name)[1] or {"alarms": []}
        return [alarm for alarm in facts["alarms"] if alarm["code"] == code]

    def confirm(self, name, seconds, officer=None, code=0):
        now = time.strftime("%FT%TZ", time.gmtime(time.time() + seconds))
        return self.bench.run("clock", "confirm", now, "--node", name, code=code,
                              profile=self.officers[officer or name])

    def has_stored(self, name, text):
        for path in glob.glob(self.bench.lab.path(name, "data", "log", "*")):
            with open(path, "rb") as f:
                if text.encode() in f.read():
                    return True
        return False


def two_clocks_jump(c):
    right = c.bench.leader()
    wrong = c.others(right)
    c.set(MONTH, *wrong)
    alarm = wait_for(lambda: c.alarms(wrong[0], "clock-step-held"), "the step is held")[0]
    check(alarm["text"].endswith(f"contradicted by {right}"), alarm["text"])
    equal(c.days_ahead(), 0, "two clocks that are ahead do not move ledger time")
    said = c.bench.run("retention", "run", "--dry-run", "--node", wrong[0], code=1).stderr
    check("retention period" in said, f"the yearly run goes by ledger time, not a node's: {said}")
    c.stop(right)
    equal(c.days_ahead(), 0, "nor do they when one of them leads, and the right one is down")
    c.set(0, *wrong)
    c.set(-DAY, right)
    c.start(right)
    c.bench.wait_level()
    wait_for(lambda: not c.alarms(wrong[0], "clock-step-held"), "the alarm ends")
    c.bench.run("node", "transfer", right, profile=c.officers[right])
    equal(c.days_ahead(), 0, "a leader that has started with a slow clock stamps the right time")
    c.set(0, right)


def month_off(c):
    one, two, missing = c.bench.nodes
    c.stop(one, two, missing)
    c.set(MONTH, one, two)
    c.start(one, two)
    equal(c.days_ahead(), 30, "after a month off, two nodes start at the right time")
    c.start(missing)
    c.bench.wait_level()
    harness.note("the third catches up, although its clock has stood still")


def cold_start(c):
    one, two, stuck = c.bench.nodes
    c.stop(one, two, stuck)
    c.set(MONTH + 3 * DAY, one, two)
    c.start(stuck, one, two)
    alarm = wait_for(lambda: [alarm for alarm in c.alarms(one, "clock-step-held")
                              if "nothing is recorded" in alarm["text"]], "the time is disputed")[0]
    check(alarm["text"].endswith(f"contradicted by {stuck}"), alarm["text"])
    named = wait_for(lambda: c.alarms(one, "clock-behind"), "a clock is named")
    equal([alarm["node"] for alarm in named], [stuck], "two clocks agree, so the third is named")
    early = c.request("too.early")
    wait_for(lambda: c.bench.run(*early, "--deadline", "1", code=3).stderr,
             "a request is refused for now",
             lambda said: "clocks disagree" in said and "no node answers" not in said)
    c.stop(stuck)
    equal(c.days_ahead(), 33, "once the node with the old clock is stopped, the others go on")


def slow_clock(c):
    one, two, slow = c.bench.nodes
    c.stop(two)
    c.set(MONTH + 3 * DAY - DAY // 2, slow)
    c.start(slow)
    equal(c.days_ahead("--node", slow), 33, "a bare majority commits although one clock is slow")
    c.start(two)
    c.set(MONTH + 3 * DAY, slow)


def confirmation(c):
    one, two, stuck = c.bench.nodes
    wait_for(lambda: all(abs(clock["offset_seconds"]) < 2 for clock in c.bench.json(
        "clock", "show", "--node", one)["clocks"]), "the clocks agree")
    c.set(2 * MONTH, one, two)
    wait_for(lambda: c.alarms(one, "clock-step-held"), "the step is held")
    check("an officer of " + one in c.confirm(one, 2 * MONTH, officer=two, code=1).stderr,
          "an officer cannot confirm for another institution")
    check("no such step" in c.confirm(one, 2 * MONTH + 3600, code=2).stderr,
          "a time that no clock shows is not confirmed")
    check("Confirmations: 1 of 2 needed" in c.confirm(one, 2 * MONTH).stdout, "one confirms")
    clocks = c.bench.json("clock", "show", "--node", stuck)["clocks"]
    equal([clock["institution"] for clock in clocks if clock["confirmed"]], [one],
          "the others show who has confirmed")
    equal(c.days_ahead(), 33, "one confirmation moves nothing")
    c.confirm(two, 2 * MONTH)
    equal(c.days_ahead("--node", stuck), 60, "after two, even the node that objected follows")
    c.set(2 * MONTH, stuck)


def history_in_the_future(c):
    one, two, away = c.bench.nodes
    c.stop(away)
    c.set(3 * MONTH, one, two)
    wait_for(c.days_ahead, "all running clocks move ledger time", lambda days: days == 90)
    c.set(2 * MONTH, one, two)
    c.start(away)
    c.bench.wait_level()
    equal(c.days_ahead("--node", away), 90, "a returning node accepts history from the future")
    c.set(3 * MONTH + 60, one, two, away)


def lying_leader(c):
    bench = c.bench
    liar = bench.leader()
    honest = c.others(liar)
    faulty.set_fault(bench, liar, "block", "future")
    with subprocess.Popen([bench.cli, *c.request("from.the.future"), "--node", liar, "--deadline",
                           "2", "--profile", bench.lab.profile], stderr=subprocess.DEVNULL) as lost:
        wait_for(lambda: [node for node in bench.status(honest[0])[1]["nodes"]
                          if node["role"] == "leader" and node["name"] != liar], "another leads")
        lost.kill()
    check(any("stamped a block in the future" in bench.log(name) for name in honest),
          "a leader that stamps a year ahead is replaced for that reason")
    check(c.has_stored(liar, "from.the.future"), "the liar has its block")
    check(not any(c.has_stored(name, "from.the.future") for name in honest), "no other node has")
    alarms = c.alarms(honest[0], "block-stamped-ahead")
    equal([alarm["node"] for alarm in alarms if "refuses it" in alarm["text"]], [liar],
          "the alarm names it")
    equal(round(c.days_ahead("--node", honest[0])), 90, "ledger time has not moved")


def main(bench, _args):
    """Clocks jump, stand still and are confirmed; a leader stamps a year ahead."""
    faulty.needs(bench)
    cluster = Cluster(bench)
    for part in (two_clocks_jump, month_off, cold_start, slow_clock, confirmation,
                 history_in_the_future, lying_leader):
        part(cluster)


if __name__ == "__main__":
    harness.main(main)
