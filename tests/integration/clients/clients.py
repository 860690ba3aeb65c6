#!/usr/bin/python3
"""Stock gRPC clients in Python and Node.js, written against the .proto alone, against every node.

And the same programs as the first release had them, with its .proto files; with --level 1 against
a ledger of its level."""
import json
import os
import shutil
import subprocess
import sys

import harness
import released
from harness import check

CLIENTS = os.path.join(harness.ROOT, "tests", "clients")


def options(bench, node, meter):
    lab = bench.lab
    reader = "social" if bench.level == 1 else "ville"  # closed books: the party's institution
    with open(lab.profile, encoding="utf-8") as f:
        address = {n["name"]: n["address"] for n in json.load(f)["nodes"]}[node]
    return ["--target", address, "--ca", lab.path(node, "keys", "ca.crt"),
            "--cert", lab.path(reader, "client", "client.crt"),
            "--key", lab.path(reader, "client", "client.key"),
            "--party", "pmo.roquefort", "--party-key", lab.path("parties", "pmo.roquefort.key"),
            "--contract", "solar.roquefort", "--action", "admit",
            "--args", json.dumps({"meter": {"text": meter}})]


def node_client(bench):
    """The JavaScript client with its packages installed in a folder of the test, or why not."""
    if not shutil.which("node") or not shutil.which("npm"):
        return None, "node and npm are not installed"
    folder = os.path.join(bench.folder, "js")
    shutil.copytree(os.path.join(CLIENTS, "js"), folder)
    done = subprocess.run(["npm", "ci", "--loglevel=error", "--ignore-scripts", "--no-audit", "--no-fund"],
                          cwd=folder, capture_output=True, text=True, timeout=300)
    if done.returncode != 0:
        return None, "npm ci: " + (done.stderr.strip().splitlines() or ["failed"])[0]
    return ["node", os.path.join(folder, "submit.js"), "--proto",
            os.path.join(harness.ROOT, "proto")], ""


def run(bench, name, command, leader, nodes=None):
    for i, node in enumerate(nodes or bench.nodes):
        done = subprocess.run([*command, *options(bench, node, f"m{name}{i}")], capture_output=True,
                              text=True, timeout=60)
        role = "the leader" if node == leader else "a follower, which forwards"
        if done.returncode != 0:
            raise AssertionError(f"{name} at {node}: {done.stdout}{done.stderr}")
        line = json.loads(done.stdout.splitlines()[-1])
        check(line["end"] == "ACCEPTED", f"{name} at {node} ({role}): {line['client']}, health "
                                         f"{line['health']}, position {line['position']}")


def first_release(bench, old, with_node):
    """Its programs know no file but its own."""
    proto = os.path.join(old, "proto")
    where = bench.leader(), bench.nodes[:1]
    run(bench, "py-old", [sys.executable, f"{old}/tests/clients/python/submit.py"], *where)
    if with_node:
        program = shutil.copy(f"{old}/tests/clients/js/submit.js", f"{bench.folder}/js/old.js")
        # With an IP address as the server name, grpc-js fails on Node.js 26 before it connects.
        command = ["node", program, "--proto", proto, "--server-name", "localhost"]
        run(bench, "js-old", command, *where)


def every_call(bench, old):
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    done = subprocess.run([sys.executable, os.path.join(CLIENTS, "python", "every_call.py"),
                           os.path.join(old, "proto"), bench.officer()],
                          capture_output=True, text=True, timeout=600)
    check(done.returncode == 0, f"level {bench.level}: {done.stdout}{done.stderr}".strip())


def main(bench, _args):
    """Submit, read back, watch and health with grpcio and grpc-js, at each of three nodes."""
    bench.up(3)
    bench.run("contract", "deploy", harness.contract_for(bench.folder))
    leader = bench.leader()
    python = "/usr/bin/python3"
    if subprocess.run([python, "-c", "import grpc, google.protobuf, cryptography"],
                      capture_output=True).returncode == 0:
        run(bench, "py", [python, os.path.join(CLIENTS, "python", "submit.py")], leader)
    else:
        harness.skip_part("the Python client", "python3-grpcio is not installed")
    command, why = node_client(bench)
    if command:
        run(bench, "js", command, leader)
    else:
        harness.skip_part("the JavaScript client", why)
    watched = bench.lines("ledger", "watch", "--contract", "solar.roquefort")
    check(watched and all(r["action"] == "admit" and r["end"] == "accepted" for r in watched),
          f"Watch names contract, action and end of all {len(watched)} records")
    check(bench.status()[0] == 0, "the ledger is well")
    old = os.path.join(bench.folder, "released")
    if not released.unpack(released.FIRST, old, "proto", "tests/clients"):
        harness.skip_part("released clients", f"commit {released.FIRST} is not in this checkout")
        return
    first_release(bench, old, bool(command))
    every_call(bench, old)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
