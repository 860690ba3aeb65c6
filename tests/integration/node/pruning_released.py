"""The ledgers that earlier builds have written (tests/compat) are raised to level 4 and pruned.
Balances and rows stay, nothing pays twice, and old proofs, backups and audits still verify.
Ledgers that those builds have pruned themselves (tests/compat/pruned) go on in the same way."""
import glob
import os
import shutil
import subprocess

import backups
import fixtures
import harness
from fixture_pruning import Fixture, prune
from harness import check, equal


def verify_saved_proofs(bench):
    check(bench.json("backup", "verify", bench.lab.path("pruned-backups"))["snapshot_height"] > 0,
          "that build's backup is verified")
    check(bench.json("ledger", "audit", bench.lab.path("export"))["ok"], "and so is its export")
    subprocess.run([os.path.join(bench.build, "verify", "concordat-verify"), "statement",
                    "pruned.statement", "--policy", "pruned.policy"], cwd=bench.lab.path("proofs"),
                   check=True)


def verify(fixture, before):
    bench = fixture.bench
    check("recorded before" in bench.run("submit", bench.lab.path("proofs", "pay.request"),
                                         code=1).stderr, "an old request is refused")
    check("was pruned" in bench.run("request", "explain", "300", code=1).stderr, "history is gone")
    bench.kill(bench.nodes[1])
    bench.start(bench.nodes[1])
    bench.wait_level()
    for question, answer in fixture.lasting_answers().items():
        equal(answer, before[question], f"the same: {question}")
    proof, policy = (os.path.join(bench.folder, name) for name in ("grown", "policy"))
    receipt = bench.lab.path("proofs", "pay.receipt")
    size = fixtures.read(receipt).split("\n\n")[1].splitlines()[1]  # of its tree head
    bench.run("ledger", "get-policy", "--out", policy)
    bench.run("ledger", "prove", str(size), "--out", proof)
    bench.run("ledger", "verify", proof, "--old", receipt, "--policy", policy)
    fixture.pay()
    bench.wait_level()
    taken = backups.take(bench, bench.nodes[0], bench.lab.path("backups"))["backup"]
    check(backups.verify(bench, taken)["snapshot_height"] > 0, "a backup is verified")
    bench.run("ledger", "export", bench.lab.path("exported"), taken)
    check(bench.json("ledger", "audit", bench.lab.path("exported"))["ok"], "and so is its export")


def main(bench, args):
    paths = [path for folder in ("compat", "compat/pruned")
             for path in sorted(glob.glob(f"{harness.ROOT}/tests/{folder}/{args.fixture}.tar.xz"))]
    check(paths, "there are fixtures")
    if harness.sanitized(bench.build):
        raise harness.Skip("a sanitizer and a clock both want to be loaded first")
    with fixtures.alone():
        for path in paths:
            print(f"--- {os.path.relpath(path, harness.ROOT)}", flush=True)
            fixture = Fixture(bench, path)
            if "lasting" in fixture.said:
                verify_saved_proofs(bench)
            verify(fixture, fixture.said.get("lasting") or prune(fixture))
            bench.down()
            check(not bench.findings(), "no log tells of an internal error")
            if path != paths[-1]:
                shutil.rmtree(bench.lab.folder)


if __name__ == "__main__":
    harness.main(main, fixture="*")
