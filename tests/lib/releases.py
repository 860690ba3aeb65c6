"""Builds earlier releases, and runs a lab's nodes as one of them."""
import json
import os
import subprocess
import time

import harness
from harness import check


def released(commit):
    """The build directory of a released commit."""
    done = subprocess.run([os.path.join(harness.ROOT, "tests", "compat", "released"), commit],
                          capture_output=True, text=True)
    if done.returncode == 77:
        raise harness.Skip(done.stderr.strip())
    check(done.returncode == 0, f"commit {commit} is built {done.stderr.strip()}".strip())
    return done.stdout.strip()


def run_as(bench, name, build, number=15):
    """Ends a node and starts it again as that build."""
    bench.kill(name, number)
    bench.lab.facts["concordatd"] = harness.lab_module.binary(build, "concordatd")
    bench.lab.save()
    bench.start(name)
    bench.wait_well()


def version_of(build):
    done = subprocess.run([harness.lab_module.binary(build, "concordatd"), "--version"],
                          capture_output=True, text=True, check=True)
    return done.stdout.split()[1]


def check_versions(bench, wanted, code):
    """`upgrade status` says what each node runs; the others' gossip may need a moment to tell."""
    deadline = time.time() + 30
    told = {}
    while time.time() < deadline:
        done = bench.run("upgrade", "status", "--json", code=(0, 1, 3))
        told = json.loads(done.stdout) if done.returncode != 3 else {"nodes": []}
        if {n["name"]: n["version"] for n in told["nodes"]} == wanted and done.returncode == code:
            break
        time.sleep(0.2)
    else:
        raise AssertionError(f"the nodes run {wanted}, and not {told}")
    older = [n["name"] for n in told["nodes"] if n["older"]]
    check((told["next"] in older) if code else (told["next"] is None and not older),
          f"{len(older)} nodes run an older release; the next one is {told['next']}")


def check_refused(bench, why, *options):
    done = bench.run("upgrade", "raise", *options, code=(1, 2, 3))
    check(why in done.stderr, f"the level stays: {done.stderr.strip().splitlines()[-1]}")
