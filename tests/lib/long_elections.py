"""Gives a lab so long an election timeout that a test can tell a failover from a timeout."""
import re
from pathlib import Path

import harness

# Followers that lose their leader take turns half a heartbeat apart. A long heartbeat keeps a busy
# machine from splitting their votes, which only a timeout would resolve.
SETTINGS = {"election_timeout_ms": 60000, "heartbeat_ms": 2000}
BEFORE_TIMEOUT_S = 50


def configure(bench, start):
    """Restarts each node with start(name). A lab that began with these settings would wait a minute
    for its first leader. The leader goes last, as the others could not wait for its heartbeats."""
    leader = bench.leader()
    for name in sorted(bench.nodes, key=lambda name: name == leader):
        path = Path(bench.lab.path(name, "node.yaml"))
        text = path.read_text("utf-8")
        for key, value in SETTINGS.items():
            text, count = re.subn(rf"(?m)^{key}:.*", f"{key}: {value}", text)
            assert count == 1, f"{path} does not set {key}"
        path.write_text(text, "utf-8")
        bench.kill(name, 15)
        start(name)
        bench.wait_well()


def last_term_led(bench, names):
    """The highest term in which one of these nodes has been the leader, by their logs."""
    logs = "".join(map(bench.log, names))
    return max(map(int, re.findall(r"INFO +leader of term (\d+)", logs)), default=0)


def wait_replaced(bench, leader):
    """Call it when the leader has ended. Fails if the others wait for their election timeout."""
    term = last_term_led(bench, [leader])
    what = f"{leader} is replaced before an election timeout"
    harness.wait_for(lambda: last_term_led(bench, bench.nodes) > term, what,
                     seconds=BEFORE_TIMEOUT_S)
    harness.note(what)
