"""A fourth institution joins with its node, and leaves again: who decides, who gets in, and what
receipts from before are worth."""
import fcntl
import json
import os
import shutil
import subprocess

import harness
import membership
from harness import check, equal, note, wait_for

NEW = "sigra"


def receipt(bench, name, position):
    path = os.path.join(bench.folder, name)
    bench.run("receipt", "get", "--position", str(position), "--out", path, "--deadline", "30")
    return path


def holds(bench, *receipts):
    """By the policy that the ledger has now."""
    policy = os.path.join(bench.folder, "policy")
    with open(policy, "w", encoding="utf-8") as f:
        f.write(bench.run("ledger", "get-policy").stdout)
    for path in receipts:
        bench.run("receipt", "verify", path, "--policy", policy)
    with open(policy, encoding="utf-8") as f:
        return f.read()


def expect_margins(bench, commits, receipts):
    def matches():
        facts = bench.facts()
        return (facts["failures_survived"],
                facts["receipts"]["failures_survived"]) == (commits, receipts)
    wait_for(matches, f"margins of {commits} for commits and {receipts} for receipts")


def join(bench):
    keys = bench.lab.path(NEW, "keys")
    os.makedirs(bench.lab.path(NEW), mode=0o700)
    bench.run("institution", "keygen", NEW, "--origin", harness.lab_module.ORIGIN, "--dir", keys,
              "--officer", "officer")
    said = ["institution", "add", NEW, "--ca", os.path.join(keys, "ca.crt"),
            "--governance-key", os.path.join(keys, "governance.key.pub")]
    first = bench.nodes[0]
    alone = bench.run(*said, "--key", f"{first}={bench.lab.path(first, 'keys', 'governance.key')}",
                      code=1)
    check("2 are needed" in alone.stdout, "one institution alone lets nobody join")
    expect_margins(bench, 1, 1)
    check("receipts survive fall from 1 to 0" in bench.run(*said).stderr, "the command warns")
    expect_margins(bench, 1, 0)
    check("3 of 4 institutions sign, 3 needed; the next failure can stop them"
          in bench.run("status", code=(0, 1)).stdout, "and status says so")
    membership.save_profile(bench, lambda p: p["governance"].update(
        {NEW: os.path.join(keys, "governance.key")}))
    bench.run("party", "add", "sigra.meters", "--key", bench.made, "--as", NEW)
    note("it registers parties with its own key")
    membership.add(bench, NEW, "fourth")
    expect_margins(bench, 1, 1)


def get_in(bench, code):
    """With a certificate of the fourth institution, at each node."""
    folder = os.path.join(bench.folder, "client")
    bench.run("certificate", "new", "desk", "--institution-dir", bench.lab.path(NEW, "keys"),
              "--dir", folder, "--force")
    kept = {}

    def change(profile):
        kept.update(cert=profile["cert"], key=profile["key"])
        profile.update(cert=os.path.join(folder, "client.crt"),
                       key=os.path.join(folder, "client.key"))
    membership.save_profile(bench, change)
    for name in bench.lab.facts["nodes"]:
        bench.run("node", "list", "--node", name, "--deadline", "3", code=code)
    membership.save_profile(bench, lambda p: p.update(kept))


def delete_data(bench, *options, answer="", code=0):
    done = subprocess.run(
        [bench.cli, "node", "delete-data", "--config", bench.lab.path("fourth", "node.yaml"),
         *options], input=answer, capture_output=True, text=True, check=False,
        env={name: value for name, value in os.environ.items() if name != "CONCORDAT_PROFILE"})
    assert done.returncode == code, done
    return done.stdout + done.stderr


def remove_node(bench):
    """Returns a copy of the profile that still lists the node and its gateway."""
    stale = bench.lab.path("stale.json")
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    profile["nodes"][-1]["gateway"] = "https://ledger.sigra.example"
    with open(stale, "w", encoding="utf-8") as f:
        json.dump(profile, f)
    bench.run("backup", "new", bench.lab.path("backups"),
              "--config", bench.lab.path("fourth", "node.yaml"))
    check("still belongs" in delete_data(bench, "--yes", "--profile", stale, code=1),
          "a member's data is not deleted")
    check("records no removal" in delete_data(bench, "--yes", code=1), "nor without a profile")
    proposed = bench.run("proposal", "new", "node", "remove", "fourth", "--key",
                         f"{NEW}={bench.lab.path(NEW, 'keys', 'governance.key')}")
    check("receipts survive fall from 1 to 0" in proposed.stderr, "a proposal warns too")
    number = str(bench.lines("proposal", "list")[0]["number"])
    check("receipts survive: 1 before, 0 after" in bench.run("proposal", "show", number).stdout,
          "and its voters see it")
    membership.remove(bench, "fourth")
    return stale


def clean_up(bench, stale):
    said = bench.run("doctor", "--node-config", bench.lab.path("fourth", "node.yaml"),
                     profile=stale, code=1).stdout
    check("start that node" not in said, "the doctor does not ask for a removed node")
    check("node fourth was removed and its institution has left" in said, "it finds the entry")
    check("concordat node delete-data" in said, "and the data")
    changes = bench.run("node", "update-profile", stale).stdout
    check("gateway https://ledger.sigra.example" in changes, "the gateway goes")
    with open(stale, encoding="utf-8") as f:
        equal([node["name"] for node in json.load(f)["nodes"]], list(bench.institutions),
              "the profile has the remaining nodes")

    data, backups = bench.lab.path("fourth", "data"), bench.lab.path("backups")
    with open(os.path.join(data, "notes.txt"), "w", encoding="utf-8") as f:
        f.write("not the node's")
    before = sorted(os.listdir(data))
    check(f"delete  {data}/state" in delete_data(bench, "--dry-run"), "a preview")
    delete_data(bench, answer="yes\n", code=1)
    with open(os.path.join(data, "log", "lock"), encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        check("is running" in delete_data(bench, "--yes", code=1), "it heeds the node's lock")
    equal(sorted(os.listdir(data)), before, "nothing is deleted so far")
    delete_data(bench, answer="fourth\n")
    equal(sorted(os.listdir(data)), ["genesis.sig", "identity", "left", "notes.txt"],
          "only markers and foreign files remain")
    equal(len(json.loads(delete_data(bench, "--backups", backups, "--yes", "--json"))["backups"]),
          1, "backups go on request")
    equal([name for name in os.listdir(backups) if name[0].isdigit()], [], "and are gone")


def take_over(bench):
    """The party of the institution that has left keeps its name, with another key."""
    home, person = bench.nodes[0], os.path.join(bench.folder, "person")
    key = bench.json("party", "write-profile", "sigra.meters", "--dir", person)["key"]

    def signs_in(code):
        return bench.run("key", "list", "sigra.meters", profile=f"{person}/profile.json", code=code)

    shutil.copy(bench.made[:-4], key)
    check("has left the ledger" in signs_in(1).stderr, "its party opens no session")
    request = os.path.join(bench.folder, "assign.request")
    bench.run("party", "assign", "sigra.meters", "sigra.lea", "--institution", home,
              "--out", request)
    check("sigra.lea" in bench.run("request", "sign", request).stdout, "a signer sees each name")
    equal(bench.run("submit", request).stdout.count("accepted"), 2, "two names are taken over")
    check("was revoked" in signs_in(1).stderr, "without the keys that it had registered")
    bench.run("key", "new", "sigra.meters", "--out", key, "--force")
    bench.run("key", "add", "sigra.meters", "--key", key + ".pub", "--as", home)
    signs_in(0)


def leave(bench):
    early = bench.run("institution", "remove", NEW, code=1)
    check("first remove it" in early.stdout, f"its node goes first: {early.stdout.strip()}")
    stale = remove_node(bench)
    bench.run("institution", "remove", NEW)
    clean_up(bench, stale)
    said = bench.run("party", "add", "late", "--key", bench.made, "--as", NEW, code=1)
    check("has left" in said.stdout, "then its keys count no more")
    take_over(bench)
    last = bench.run("institution", "remove", bench.nodes[0], code=1)
    check("3 are needed" in last.stdout, "three institutions stay")


def main(bench, args):
    """Institutions of a ledger at level 2 come and go."""
    del args
    bench.up(3)
    bench.institutions = list(bench.nodes)
    bench.made = os.path.join(bench.folder, "party.key.pub")
    bench.run("key", "new", "party", "--out", bench.made[:-4])
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    first = receipt(bench, "first", 0)
    join(bench)
    get_in(bench, 0)
    note("its clients get in at every node")
    position = bench.facts()["size"] - 1
    second = receipt(bench, "second", position)
    check("group majority 3 " in holds(bench, first, second),
          "three of four sign now, and the first receipt holds")
    leave(bench)
    get_in(bench, 3)
    note("its clients get in nowhere")
    third = receipt(bench, "third", bench.facts()["size"] - 1)
    check("group majority 2 " in holds(bench, first, second, third), "all receipts hold")
    bench.run("ledger", "audit", bench.nodes[0], profile=bench.officer())
    note("the audit finds nothing wrong")


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
