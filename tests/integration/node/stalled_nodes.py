"""Hung disks, a slow link and a blocked port: the ledger goes on, and status names the cause."""
import contextlib
import functools
import json
import os
import pathlib
import re
import socket
import threading
import time
import urllib.error
import urllib.request

import harness
from harness import check, equal, note, wait_for

PARTY = "pmo.roquefort"
SLOW_BYTES_PER_S = 160_000  # the large request takes over two election timeouts


class Relay:
    """Stands before a node's peer port, to slow it down or block it."""

    def __init__(self, address, target):
        self.target, self.rate, self.blocked, self.bytes = target, None, False, 0
        self.server = socket.create_server(address)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            near, _ = self.server.accept()
            try:
                far = socket.create_connection(self.target)
            except OSError:
                near.close()
                continue
            for ends in ((near, far), (far, near)):
                threading.Thread(target=self.copy, args=ends, daemon=True).start()

    def copy(self, source, sink):
        with contextlib.suppress(OSError):
            while (data := source.recv(8192)) and not self.blocked:
                self.bytes += len(data)
                if rate := self.rate:
                    time.sleep(len(data) / rate)
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)


def restart_with_faults(bench):
    """Restarts all nodes with disks that can hang, behind relays. Returns those by name."""
    relays = {}
    bench.lab.facts["environment"] = {
        "LD_PRELOAD": os.path.abspath(os.path.join(bench.build, "tests", "faulty", "hung_disk.so")),
        "HUNG_PATHS": os.path.join(bench.folder, "hung"),
        "ASAN_OPTIONS": "verify_asan_link_order=0"}
    for name in bench.nodes:
        bench.kill(name)
        config = pathlib.Path(bench.lab.path(name, "node.yaml"))
        line = re.search(r"listen_peer: (.*):(\d+)", config.read_text())
        host, port = line[1], int(line[2])
        hidden = "127.254." + host.split(".", 2)[2]
        config.write_text(config.read_text().replace(line[0], f"listen_peer: {hidden}:{port}"))
        relays[name] = Relay((host, port), (hidden, port))
    for name in bench.nodes:
        bench.start(name)
    bench.wait_well()
    return relays


def hang(bench, *files):
    """From now on, syncs hang under exactly these (node, path in its data directory)."""
    lines = [os.path.realpath(bench.lab.path(name, "data", path)) + "\n" for name, path in files]
    pathlib.Path(bench.folder, "hung").write_text("".join(lines))


def pay(bench, *options, events=1):
    path = pathlib.Path(bench.folder, "events")
    path.write_text("".join(
        json.dumps({"args": {"debtor": f"a{i:056}", "creditor": f"b{i:056}", "amount": "0.01 EUR"}})
        + "\n" for i in range(events)))
    bench.run("submit", "transfer.roquefort", "pay", "--as", PARTY, "--events", str(path),
              "--deadline", "60", *options, profile=bench.role(PARTY))


def probe(bench, name, path):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(f"http://{bench.lab.node(name)['metrics']}{path}", timeout=30) as reply:
            return reply.status, reply.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, error.read().decode()


def expect(bench, names, alarms, survived):
    """Waits until each of these nodes shows exactly these (code, node) alarms."""
    def shown(name):
        facts = bench.status(name)[1]
        return facts and (sorted((a["code"], a["node"]) for a in facts["alarms"]),
                          facts["failures_survived"])
    expected = (sorted(alarms), survived)
    for name in names:
        what = f"{name} shows {expected}"
        wait_for(functools.partial(shown, name), what, lambda seen: seen == expected, 60)
        note(what)


def roles(bench):
    leader = bench.leader()
    return leader, *(name for name in bench.nodes if name != leader)


def disk_hangs(bench, victim):
    healthy = [name for name in bench.nodes if name != victim]
    hang(bench, (victim, ""))
    for _ in range(6):  # more blocks than a leader proposes without applying
        pay(bench)
    expect(bench, bench.nodes, [("disk-stalled", victim)], 0)
    check(bench.leader() != victim, f"{victim} does not lead")
    code, why = probe(bench, victim, "/readyz")
    check(code == 503 and "sync its log" in why, f"{victim} is not ready: {why.strip()}")
    check(all(probe(bench, name, "/readyz")[0] == 200 for name in healthy), "the others are ready")
    hang(bench)
    expect(bench, bench.nodes, [], 1)
    pay(bench, "--node", victim)


def idle_disk_hangs(bench, victim):
    bench.wait_level()
    hang(bench, (victim, "log"))
    expect(bench, bench.nodes, [("disk-stalled", victim)], 0)
    hang(bench)
    expect(bench, bench.nodes, [], 1)


def snapshot_and_marker_hang(bench):
    leader, follower, healthy = roles(bench)
    hang(bench, (leader, "checkpoints"), (follower, "signed"))
    pay(bench, "--node", healthy, events=1500)  # crosses checkpoint_bytes
    for _ in range(6):
        pay(bench, "--node", healthy)
    check(bench.leader() != leader, "a leader that waits for a snapshot is replaced")
    for name, cause in ((leader, "write a snapshot"), (follower, "sync its signed tree head")):
        deadline = time.time() + 60
        while cause not in probe(bench, name, "/readyz")[1] and time.time() < deadline:
            time.sleep(0.2)
        check(cause in bench.log(name), f"{name} reports that it cannot {cause}")
    hang(bench)
    expect(bench, bench.nodes, [], 1)


def slow_link(bench, relays):
    leader, follower, _ = roles(bench)
    term = bench.facts()["term"]
    for relay in relays.values():
        relay.rate, relay.bytes = SLOW_BYTES_PER_S, 0
    pay(bench, "--node", leader, events=4000)
    for relay in relays.values():
        relay.rate = None
    expect(bench, bench.nodes, [], 1)
    equal(bench.facts()["term"], term, "a large request commits without an election")
    check(relays[follower].bytes < 1_200_000, f"it is sent once: {relays[follower].bytes} bytes")


def blocked_port(bench, relays):
    leader, victim, healthy = roles(bench)
    relays[victim].blocked = True
    bench.wait_alarm(victim, "no-quorum")
    time.sleep(1.5)  # it has sent that alarm to the others
    expect(bench, (leader, healthy), [("link-one-way", victim)], 0)


def main(bench, _args):
    """One lab suffers each fault in turn."""
    bench.up(3, election_ms=2000, options=["--metrics"], checkpoint_bytes=262144)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    relays = restart_with_faults(bench)
    try:
        idle_disk_hangs(bench, roles(bench)[1])
        disk_hangs(bench, roles(bench)[0])
        disk_hangs(bench, roles(bench)[1])
        snapshot_and_marker_hang(bench)
    finally:
        hang(bench)
    slow_link(bench, relays)
    blocked_port(bench, relays)


if __name__ == "__main__":
    harness.main(main)
