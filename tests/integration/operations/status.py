#!/usr/bin/env python3
"""Status from any node: with all nodes, with one dead, with two of three dead, and back."""
import re
import time

import harness
from harness import check


def wait_code(bench, name, wanted, seconds=30):
    deadline = time.time() + seconds
    while time.time() < deadline:
        code, facts = bench.status(name)
        if code == wanted and facts:
            return facts
        time.sleep(0.2)
    raise AssertionError(f"status of {name}: exit {code} after {seconds} s, not {wanted}")


def roles(facts):
    return {n["name"]: n["role"] for n in facts["nodes"]}


def alarm_of(facts, code):
    return [a for a in facts["alarms"] if a["code"] == code][0]


def configure(bench, name, change):
    """Starts a node again with another configuration; returns the one that it had."""
    path = bench.lab.path(name, "node.yaml")
    with open(path, encoding="utf-8") as f:
        text = f.read()
    with open(path, "w", encoding="utf-8") as f:
        f.write(change(text))
    bench.kill(name, 15)
    bench.start(name)
    return text


def every_status_says_it(bench):
    """One node listens where nobody looks for it, and has a key that is not its own: only some
    nodes can see the one, and only it the other; the status of each says both."""
    wrong, other = bench.nodes[2], bench.nodes[0]

    def change(text):
        return (re.sub(r"(?m)^(listen_peer: .*:)\d+", r"\g<1>0", text) +
                f"head_key: {bench.lab.path(other, 'node', 'head.key')}\n")
    before = configure(bench, wrong, change)
    for name in bench.nodes:
        for code in ("link-one-way", "head-key-unknown"):
            alarm = alarm_of(bench.wait_alarm(name, code), code)
            check(alarm["node"] == wrong and "this node" not in alarm["remedy"],
                  f"{name}: {alarm['text']}: {alarm['remedy']}")
    check(bench.status(other)[1]["failures_survived"] == 0,
          "who cannot be reached is not counted on")
    configure(bench, wrong, lambda _: before)
    bench.wait_well()


def knows_the_others_at_once(bench):
    """A node that has just started and says that all are connected knows what they run: `upgrade
    raise` rests on it. A question may fall between a link and its first frame, but seldom."""
    name, starts, ignorant = bench.nodes[2], 5, 0
    for _ in range(starts):
        bench.kill(name, 15)
        bench.start(name)
        deadline, nodes = time.time() + 30, []
        while time.time() < deadline and not (nodes and all(n["connected"] for n in nodes)):
            nodes = (bench.status(name)[1] or {"nodes": []})["nodes"]
        ignorant += not (nodes and all(n["software_version"] for n in nodes))
        bench.wait_well()
    check(ignorant <= 2, f"just started, it knows all releases: {starts - ignorant} of {starts} times")


def main(bench, _args):
    """Roles, term, height, lag, last contact, quorum, failures survived; exit 0, 1, 2."""
    bench.up(3)
    for name in bench.nodes:
        facts = wait_code(bench, name, 0)
        check(facts["failures_survived"] == 1 and facts["quorum"] == 2 and facts["voters"] == 3,
              f"{name}: three voters, quorum 2, survives 1 failure")
        check(sorted(roles(facts).values()) == ["leader", "voter", "voter"],
              f"{name}: one leader, two voters")
        for node in facts["nodes"]:
            check({"term", "height", "lag", "last_contact_ms"} <= set(node),
                  f"{name}: says term, height, lag and last contact of {node['name']}")
        check(not facts["alarms"], f"{name}: no alarm")
    every_status_says_it(bench)
    knows_the_others_at_once(bench)
    leader = bench.leader()
    others = [n for n in bench.nodes if n != leader]
    bench.kill(others[0])
    for name in (leader, others[1]):
        facts = wait_code(bench, name, 1)
        check(facts["failures_survived"] == 0, f"{name}: one node dead: survives no more failure")
        alarm = alarm_of(facts, "node-unreachable")
        check(alarm["node"] == others[0] and alarm["remedy"], f"{name}: {alarm['text']}: "
                                                              f"{alarm['remedy']}")
    bench.kill(leader)
    facts = wait_code(bench, others[1], 2)
    check(any(a["code"] == "no-quorum" for a in facts["alarms"]),
          "two of three dead: exit 2 and the alarm no-quorum")
    table = bench.run("status", "--node", others[1], code=2).stdout
    print(table)
    check(others[1] in table and leader in table, "the table names all nodes")
    done = bench.run("balance", "solar.roquefort/vat_due", "--node", others[1], code=(1, 3))
    check("majority" in done.stderr or "leader" in done.stderr,
          f"a read that needs a majority says so: {done.stderr.strip()[-120:]}")
    bench.start(leader)
    bench.start(others[0])
    bench.wait_well()
    check(wait_code(bench, others[1], 0)["failures_survived"] == 1, "all back: well again")


if __name__ == "__main__":
    harness.main(main)
