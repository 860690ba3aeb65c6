"""Makes a faulty leader commit an entry that is no block."""
import subprocess
import time

import faulty
from harness import check


def faulty_leader(bench, honest):
    """All nodes but one become the test build; one of those leads."""
    faulty.replace(bench, [name for name in bench.nodes if name != honest])
    while bench.leader() == honest:
        bench.kill(honest, 15)
        time.sleep(3)
        bench.start(honest)
        bench.wait_well()
    return bench.leader()


def counts(bench):
    return [bench.status(name)[1]["void_blocks"] for name in bench.nodes]


def spoil(bench, leader, kind):
    """One request that ends in a spoiled block; its client is not told anything false."""
    before = counts(bench)
    faulty.set_fault(bench, leader, "block", kind)
    command = subprocess.Popen(
        [bench.cli, "party", "add", "of." + kind,
         "--key", bench.lab.path("parties", "enedis.key.pub"), "--as", "energie.officer",
         "--deadline", "2", "--node", leader, "--profile", bench.lab.profile],
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    deadline = time.time() + 20
    while min(counts(bench)) <= max(before) and time.time() < deadline:
        time.sleep(0.1)
    faulty.set_fault(bench, leader, "block")
    output, _ = command.communicate(timeout=30)
    check(command.returncode == 3, f"{kind}: the client is not told that it was recorded: "
                                   f"{output.strip().splitlines()[-1][:100]}")
    now = counts(bench)
    check(min(now) > max(before) and len(set(now)) == 1, f"{kind}: void on every node, {now}")
