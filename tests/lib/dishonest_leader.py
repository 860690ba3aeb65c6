"""The others go on without a leader of the test build: automatically, and by `refuse_peers`."""
import itertools
import re
import subprocess
import time

import faulty
import harness
import membership
from harness import check, note
from spoiled_blocks import spoil


def reload(bench, name, **settings):
    """Changes the node's settings, and gives the result of `concordatd --reload`."""
    path = bench.lab.path(name, "node.yaml")
    with open(path, encoding="utf-8") as f:
        kept = [line for line in f if line.partition(":")[0] not in settings]
    with open(path, "w", encoding="utf-8") as f:
        f.writelines(kept + [f"{k}: {v}\n" for k, v in settings.items() if v is not None])
    return subprocess.run([bench.lab.facts["concordatd"], "--config", path, "--reload"],
                          capture_output=True, text=True, timeout=60, check=False)


def alarms(bench, name, code):
    facts = bench.status(name)[1] or {"alarms": []}
    return [a for a in facts["alarms"] if a["code"] == code]


def refusal(bench, name):
    """The node's own alarm `peer-refused`, as opposed to those that it has heard; or ""."""
    texts = [a["text"] for a in alarms(bench, name, "peer-refused")]
    return next((text for text in texts if text.startswith(f"{name} refuses")), "")


def wait_for(what, text, seconds=30):
    deadline = time.time() + seconds
    while not (found := what()):
        if time.time() > deadline:
            raise AssertionError(f"not in {seconds} s: {text}")
        time.sleep(0.5)
    note(text)
    return found


def leader_at(bench, name):
    nodes = (bench.status(name)[1] or {}).get("nodes", [])
    return next((n["name"] for n in nodes if n["role"] == "leader"), None)


def make_leader(bench, name):
    if wait_for(lambda: leader_at(bench, name), f"{name} has a leader") != name:
        bench.run("node", "transfer", name, "--node", name, profile=bench.officer(node=name))


def add_party(bench, name, officer, node, *options, code=0):
    key = bench.lab.path("parties", name + ".key")
    bench.run("key", "new", name, "--out", key)
    bench.run("party", "add", name, "--key", key + ".pub", "--as", f"{officer}.officer",
              "--node", node, *options, code=code)


def void_block_is_refused(bench, liar):
    honest = [name for name in bench.nodes if name != liar]
    for name in honest:
        reload(bench, name, auto_refuse_s=None).check_returncode()
    make_leader(bench, liar)
    spoil(bench, liar, "previous")
    wait_for(lambda: leader_at(bench, honest[0]) in honest, "the others elect another leader", 10)
    for name in honest:
        words = rf"{name} refuses node \d \({liar}\) until \d\d:\d\d UTC, because it proposed a"
        check(re.search(words, refusal(bench, name)), f"{name} says whom, until when and why")
    add_party(bench, "without.it", honest[0], honest[0])
    bench.kill(honest[1])
    add_party(bench, "with.it", honest[0], honest[0], "--deadline", "40")
    check(not refusal(bench, honest[0]), "it is let in while the quorum needs it")
    bench.start(honest[1])
    wait_for(lambda: refusal(bench, honest[0]), "and refused again afterwards")
    reload(bench, honest[0], auto_refuse_s=0).check_returncode()
    wait_for(lambda: not refusal(bench, honest[0]), "`auto_refuse_s: 0` ends that")
    bench.wait_level()


def bad_settings_are_refused(bench, name):
    for value, words in ("nobody", "there is no node 'nobody'"), (name, "is this node"):
        done = reload(bench, name, refuse_peers=value)
        check(done.returncode != 0 and words in done.stderr, f"refuse_peers: {value}: {words}")


def retry_until_alarm(bench, name, watcher):
    """Sends requests of an ignored institution, as its client would, until the watcher knows.

    One request is not always enough. A follower excuses the leader for the seconds around a stall
    of its own, and on a busy machine a short deadline can pass before the request is sent.
    """
    attempts = itertools.count()

    def retry():
        add_party(bench, f"ignored.again{next(attempts)}", name, name, "--deadline", "3", code=3)
        return alarms(bench, watcher, "leader-ignores")

    return wait_for(retry, "the other follower shows the alarm", 120)[0]


def ignoring_leader_is_removed(bench, liar):
    honest = [name for name in bench.nodes if name != liar]
    number = membership.node_of(bench, liar)["id"]
    make_leader(bench, liar)
    faulty.set_fault(bench, liar, "ignore", f"ledger.{honest[0]}")
    began = time.time()
    add_party(bench, "ignored", honest[0], honest[0], "--deadline", "3", code=3)
    add_party(bench, "served", honest[1], honest[0])
    time.sleep(max(0, began + 27 - time.time()))
    check(time.time() > began + 30 or not alarms(bench, honest[0], "leader-ignores"),
          "no alarm before 30 s")
    alarm = retry_until_alarm(bench, honest[0], watcher=honest[1])
    check(alarm["node"] == liar, "the alarm names the leader")
    check(f"ledger.{honest[0]}" in alarm["text"], "and the party")
    check(f"`refuse_peers: {number}`" in alarm["text"], f"and the next step: {alarm['text']}")

    bad_settings_are_refused(bench, honest[0])
    for name in honest:
        reload(bench, name, refuse_peers=liar).check_returncode()
    wait_for(lambda: leader_at(bench, honest[0]) in honest, "the others elect another leader", 10)
    membership.save_profile(bench, lambda p: p.update(
        nodes=[n for n in p["nodes"] if n["name"] != liar]))
    add_party(bench, "heard", honest[0], honest[0])
    alarm = wait_for(lambda: alarms(bench, honest[0], "node-unreachable"), "it is unreachable")[0]
    check("dishonest-node.md" in alarm["remedy"], "nobody is told to start a refused node")

    keys = bench.lab.path("newcomer")
    bench.run("institution", "keygen", "newcomer", "--origin", harness.lab_module.ORIGIN, "--dir",
              keys)
    said = bench.run("institution", "add", "newcomer", "--ca", f"{keys}/ca.crt",
                     "--governance-key", f"{keys}/governance.key.pub", "--key",
                     f"{honest[0]}={bench.lab.path(honest[0], 'keys', 'governance.key')}",
                     code=1).stderr
    check("receipts stop" in said, "adding a fourth institution warns that receipts stop")

    said = bench.run("node", "remove", liar, code=(1, 2)).stderr
    check("3 are needed" in said, "of three voters none can be removed")
    fourth = membership.Machine(bench, honest[0], "fourth")
    bench.run("node", "add", fourth.name, "--institution", honest[0], *fourth.said())
    fourth.start()
    membership.wait_settled(bench)
    bench.run("node", "promote", fourth.name)
    check(membership.node_of(bench, fourth.name)["member"] == "standby",
          "a fourth is decided on, but gets no vote that would cost the quorum")
    bench.run("node", "remove", liar)
    membership.wait_stopped(bench, liar, "was removed from the ledger", 120)
    membership.forget(bench, liar)
    membership.wait_settled(bench)
    check(membership.node_of(bench, fourth.name)["member"] == "voter", "the fourth votes instead")
    wait_for(lambda: not refusal(bench, honest[0]), "and no refusal is left")
    bench.kill(honest[0])
    bench.start(honest[0])
    bench.wait_level()
    check(not alarms(bench, honest[0], "refuse-peers-invalid"), "it may name a former node")
