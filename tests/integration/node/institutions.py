"""A fourth institution joins with its node, and leaves again: who decides, who gets in, and what
receipts from before are worth."""
import os

import harness
import membership
from harness import check, note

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


def join(bench):
    keys = bench.lab.path(NEW, "keys")
    os.makedirs(bench.lab.path(NEW), mode=0o700)
    bench.run("institution", "keygen", NEW, "--origin", harness.lab_module.ORIGIN, "--dir", keys,
              "--officer", "officer")
    said = ["institution", "add", NEW, "--authority", os.path.join(keys, "ca.crt"),
            "--governance-key", os.path.join(keys, "governance.key.pub")]
    first = bench.nodes[0]
    alone = bench.run(*said, "--key", f"{first}={bench.lab.path(first, 'keys', 'governance.key')}",
                      code=1)
    check("2 are needed" in alone.stdout, "one institution alone lets nobody join")
    bench.run(*said)
    membership.save_profile(bench, lambda p: p["governance"].update(
        {NEW: os.path.join(keys, "governance.key")}))
    bench.run("party", "add", "sigra.meters", "--key", bench.made, "--as", NEW)
    note("it registers parties with its own key")
    membership.add(bench, NEW, "fourth")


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


def leave(bench):
    early = bench.run("institution", "remove", NEW, code=1)
    check("first remove it" in early.stdout, f"its node goes first: {early.stdout.strip()}")
    membership.remove(bench, "fourth")
    bench.run("institution", "remove", NEW)
    said = bench.run("party", "add", "late", "--key", bench.made, "--as", NEW, code=1)
    check("has left" in said.stdout, "then its keys count no more")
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
