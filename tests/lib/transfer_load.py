"""Runs the load generator against a lab, and checks what was acknowledged."""
import json
import os
import re
import socket
import subprocess
import time

import harness
from harness import check

CLIENTS, LOAD_SECONDS = 16, 12
CONTRACT, PARTY = "transfer.roquefort", "pmo.roquefort"


def height_of(facts):
    return facts.get("at", facts)["height"] if facts else None


def level(bench, seconds):
    """Waits until every node, asked by itself, is at one height with one digest."""
    deadline = time.time() + seconds
    heads = []
    while time.time() < deadline:
        facts = [bench.status(name)[1] for name in bench.nodes]
        heads = [(f.get("at", f)["height"], f.get("at", f)["digest"]) if f else None for f in facts]
        if None not in heads and len(set(heads)) == 1:
            return heads[0]
        time.sleep(0.1)
    raise AssertionError(f"the nodes are not level after {seconds} s: {heads}")


def client_address(bench, name):
    with open(bench.lab.profile, encoding="utf-8") as f:
        for node in json.load(f)["nodes"]:
            if node["name"] == name:
                host, _, port = node["address"].rpartition(":")
                return host, int(port)
    raise AssertionError(f"no address of {name}")


def wait_listening(bench, name, deadline):
    while time.time() < deadline:
        try:
            with socket.create_connection(client_address(bench, name), timeout=1):
                return
        except OSError:
            time.sleep(0.01)
        if not bench.lab.pid(name):
            raise AssertionError(f"{name} has stopped by itself")
    raise AssertionError(f"{name} does not listen")


def cpu_seconds(bench, name):
    with open(f"/proc/{bench.lab.pid(name)}/stat", encoding="utf-8") as f:
        fields = f.read().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def memory_mb(bench, name):
    with open(f"/proc/{bench.lab.pid(name)}/status", encoding="utf-8") as f:
        text = f.read()
    return [int(re.search(rf"{key}:\s*(\d+)", text).group(1)) // 1024 for key in ("VmRSS", "VmHWM")]


def load_command(bench, addresses, *more):
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    command = [os.path.join(bench.build, "bench", "concordat-load"), "--origin", profile["origin"],
               "--ledger-id", profile["ledger_id"], "--cert", bench.lab.path(profile["cert"]),
               "--key", bench.lab.path(profile["key"]), "--party", PARTY, *more]
    for ca in profile["ca"]:
        command += ["--ca", bench.lab.path(ca)]
    for name in addresses:
        host, port = client_address(bench, name)
        command += ["--address", f"{host}:{port}"]
    return command


def start_load(bench, leader, acks, seconds=LOAD_SECONDS):
    others = [n for n in bench.nodes if n != leader]
    with open(bench.lab.profile, encoding="utf-8") as f:
        key = bench.lab.path(json.load(f)["parties"][PARTY])
    return subprocess.Popen(
        load_command(bench, [leader, *others], "--contract",
                     os.path.join(harness.ROOT, "contracts", "transfer.rules"), "--party-key", key,
                     "--clients", str(CLIENTS), "--warmup", "1", "--seconds", str(seconds),
                     "--acks", acks, "--prefix", "drain"),
        stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def check_acknowledged(bench, acks, wanted):
    for name in bench.nodes:
        done = subprocess.run(load_command(bench, [name], "--check", acks, "--local"),
                              capture_output=True, text=True, timeout=600)
        facts = json.loads(done.stdout.splitlines()[-1]) if done.stdout else {}
        check(done.returncode == 0 and facts["asked"] == wanted and facts["found"] == wanted and
              facts["accepted"] == wanted,
              f"{name} knows all {wanted} acknowledged requests, all accepted "
              f"{done.stderr.strip()}".strip())
