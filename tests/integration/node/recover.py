"""Two of three machines burn under load: the ledger comes back from what is left on the third.

docs/how-to/operate/disaster-recovery.md, as people do it: a document, two signatures, three new
nodes. All that the survivor had is there, business goes on, and the old nodes stay out.
"""
import json
import os
import shutil
import subprocess
import time

import harness
import recovery_load
from epochs import Epoch, watch_on
from harness import check, equal


def burn(bench, survivor, acks):
    """Kills all while requests are answered; one disk is left, and one turns up later."""
    with recovery_load.load(bench, acks) as at_work:
        deadline = time.time() + 60
        while len(recovery_load.whole_lines(acks)) < 100 and time.time() < deadline:
            time.sleep(0.05)
        for name in bench.nodes:
            bench.kill(name)
            if name != survivor:
                shutil.move(bench.lab.path(name, "data"), bench.lab.path(name, "burnt"))
        at_work.kill()
    return recovery_load.whole_lines(acks)


def refused(epoch, words, **options):
    """`start` says why, and leaves nothing."""
    name = epoch.bench.nodes[0]
    said = epoch.begin(name, code=1, **options).stderr
    check(words in said and not os.path.exists(epoch.data(name)), f"refused: {said.strip()}")


def refusals(bench, epoch):
    """A document that does not count, and a key that signed already."""
    refused(epoch, "1 institutions; 2 are needed")
    other = epoch.document + ".other"
    with open(epoch.document, "rb") as f:
        text = f.read()
    with open(bench.lab.profile, encoding="utf-8") as f:
        ledger = bytes.fromhex(json.load(f)["ledger_id"])
    check(ledger in text, "the document names its ledger")
    with open(other, "wb") as f:
        f.write(text.replace(ledger, bytes(32)))
    refused(epoch, "another ledger", document=other)
    done = bench.run("recovery", "propose", epoch.source, "--nodes", bench.lab.path("nodes.json"),
                     "--institution", bench.nodes[0], "--key", epoch.key(bench.nodes[0]),
                     "--out", other + "2", code=1)
    check("another document for epoch 2" in done.stderr and not os.path.exists(other + "2"),
          "a key signs one document an epoch")


def after(bench, acknowledged, receipt, size, policy):
    """All that was acknowledged is there, old proofs hold, and business goes on."""
    sample = acknowledged[::max(1, len(acknowledged) // 20)]
    for request in sample:
        bench.run("request", "show", recovery_load.PARTY, request)
    check(sample, f"{len(sample)} of {len(acknowledged)} acknowledged requests were asked for")
    bench.run("receipt", "verify", receipt, "--policy", policy)
    with open(policy, encoding="utf-8") as f:
        equal(bench.run("ledger", "get-policy", "--at", str(size)).stdout, f.read(),
              "the ledger tells the old policy, under which old receipts stay valid")
    new = os.path.join(bench.folder, "new.receipt")
    bench.run("ledger", "get-policy", "--out", policy + ".new")
    recovery_load.pay(bench, "afterwards", "--receipt", new)
    bench.run("receipt", "verify", new, "--policy", policy + ".new")
    said = bench.json("ledger", "audit", profile=bench.officer())
    check(said["cosigned_size"] == said["size"] == bench.facts()["epoch_size"] + 2,
          "business goes on, cosigned by the new nodes, and an audit from genesis is clean")


def burnt_nodes(bench, epoch):
    """Two disks that were given up, a majority of the old ledger, turn up and are started."""
    started = []
    for name in bench.nodes[1:]:
        folder = bench.lab.path(name, "old")
        os.mkdir(folder)
        client, peer = harness.lab_module.free_ports(2, 0)
        there = {"data": "../burnt", "certificate": "../node/node.crt",
                 "private_key": "../node/node.key", "genesis": "../../genesis.bin",
                 "genesis_signatures": "../../genesis.sig",
                 "listen_client": f"127.0.0.1:{client}", "listen_peer": f"127.0.0.1:{peer}"}
        with open(os.path.join(folder, "node.yaml"), "w", encoding="utf-8") as f:
            for line in epoch.configs[name].splitlines():
                key = line.partition(": ")[0]
                f.write(f"{key}: {there[key]}\n" if key in there else line + "\n")
        started.append(subprocess.Popen(
            [bench.lab.facts["concordatd"], "--config", os.path.join(folder, "node.yaml")],
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
    for process in started:
        try:
            said = process.communicate(timeout=60)[0]
        except subprocess.TimeoutExpired:
            process.kill()
            said = process.communicate()[0]
        check(process.returncode == 3 and "was removed from the ledger" in said,
              f"a node of before is refused, and stops: {said.splitlines()[-1]}")


def whole(bench, epoch):
    """Block for block, by the command that compares disks."""
    for name in bench.nodes:
        bench.kill(name)
    new = epoch.data(bench.nodes[0])
    told, by = recovery_load.plan(bench, sources=[epoch.source, new])
    check(told["best"] == new and by[epoch.source]["lacks"] == 2,
          "all that the survivor had is in its place, byte for byte")


def main(bench, _args):
    bench.up(3, checkpoint_bytes=65536)
    survivor = bench.nodes[0]
    source = bench.lab.path(survivor, "data")
    early = os.path.join(bench.folder, "early.receipt")
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    recovery_load.pay(bench, "early", "--receipt", early)
    size = bench.facts()["size"]
    policy = os.path.join(bench.folder, "policy.txt")
    bench.run("ledger", "get-policy", "--out", policy)
    seen = bench.lines("ledger", "watch")[-1]
    acknowledged = burn(bench, survivor, os.path.join(bench.folder, "acks.txt"))
    epoch = Epoch(bench, 2, source)
    epoch.propose()
    refusals(bench, epoch)
    epoch.run()
    after(bench, acknowledged, early, size, policy)
    burnt_nodes(bench, epoch)
    equal(json.loads(watch_on(bench, seen).stdout.splitlines()[0])["position"], size,
          "a watcher goes on from where it was")
    whole(bench, epoch)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
