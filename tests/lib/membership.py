"""Adds, replaces and removes the nodes of a lab under load."""
import json
import os
import subprocess
import threading
import time

import harness
from harness import check

CONTRACT = "solar.roquefort"


class Load:
    """Clients that submit one request after another and retry as the product's client does."""

    def __init__(self, bench, clients=16, pause=0.0):
        self.bench, self.pause = bench, pause
        self.stop, self.done, self.errors = False, 0, []
        self.lock = threading.Lock()
        self.longest = 0.0
        self.threads = [threading.Thread(target=self.work, args=(i,), daemon=True)
                        for i in range(clients)]
        for thread in self.threads:
            thread.start()

    def work(self, number):
        count = 0
        while not self.stop:
            count += 1
            meter = f"m{number:02d}.{count % 9}"  # 16 clients stay below the 150 members allowed
            begin = time.time()
            done = subprocess.run(
                [self.bench.cli, "submit", CONTRACT, "admit", "--as", "pmo.roquefort", "--arg",
                 f"meter={meter}", "--profile", self.bench.lab.profile, "--deadline", "60"],
                capture_output=True, text=True)
            with self.lock:
                self.longest = max(self.longest, time.time() - begin)
                if done.returncode == 0:
                    self.done += 1
                else:
                    self.errors.append(f"{meter}: exit {done.returncode}: "
                                       f"{done.stdout}{done.stderr}")
            time.sleep(self.pause)

    def end(self):
        self.stop = True
        for thread in self.threads:
            thread.join()
        return self.done


def table(bench, ever=False):
    return bench.json("node", "list", *(["--ever"] if ever else []))


def node_of(bench, name):
    found = [n for n in table(bench)["nodes"] if n["name"] == name and n["wish"] != "removed"]
    return found[0] if found else None


def save_profile(bench, change):
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    change(profile)
    temporary = bench.lab.profile + ".new"
    with open(temporary, "w", encoding="utf-8") as f:
        json.dump(profile, f)
    os.replace(temporary, bench.lab.profile)


class Machine:
    """A machine that is not in the genesis: keys, addresses, and later a configuration."""

    def __init__(self, bench, institution, name, keys="keys"):
        self.bench, self.institution, self.name = bench, institution, name
        self.client, self.peer = harness.lab_module.free_ports(2, 0)
        self.folder = bench.lab.path(name)
        os.makedirs(self.folder, mode=0o700)
        bench.run("node", "keygen", name, "--institution-dir", bench.lab.path(institution, keys),
                  "--dir", os.path.join(self.folder, "node"), "--host", "127.0.0.1")

    def said(self):
        return ["--peer", f"127.0.0.1:{self.peer}", "--client", f"127.0.0.1:{self.client}",
                "--certificate", os.path.join(self.folder, "node", "node.crt"),
                "--head-key", os.path.join(self.folder, "node", "head.key.pub")]

    def start(self):
        """With the bootstrap table, once it is in the ledger's table."""
        table_text = self.bench.run("node", "list", "--bootstrap").stdout
        with open(os.path.join(self.folder, "nodes.txt"), "w", encoding="utf-8") as f:
            f.write(table_text)
        with open(self.bench.lab.path(self.bench.nodes[0], "node.yaml"), encoding="utf-8") as f:
            same = ("election", "heartbeat", "checkpoint", "log_", "snapshot")
            timing = [line for line in f if line.startswith(same)]
        with open(os.path.join(self.folder, "node.yaml"), "w", encoding="utf-8") as f:
            f.write(f"""institution: {self.institution}
node: {self.name}
data: data
bootstrap: nodes.txt
genesis: ../genesis.bin
genesis_signatures: ../genesis.sig
listen_client: 127.0.0.1:{self.client}
listen_peer: 127.0.0.1:{self.peer}
certificate: node/node.crt
private_key: node/node.key
""" + "".join(timing))
        self.bench.lab.facts["nodes"][self.name] = {}
        self.bench.start(self.name)
        save_profile(self.bench, lambda p: p["nodes"].append(
            {"name": self.name, "address": f"127.0.0.1:{self.client}"}))


def forget(bench, name):
    """A node that is gone is no longer asked."""
    save_profile(bench, lambda p: p.update(nodes=[n for n in p["nodes"] if n["name"] != name]))
    del bench.lab.facts["nodes"][name]
    bench.lab.save()


def wait_stopped(bench, name, words, seconds=60):
    deadline = time.time() + seconds
    while bench.lab.pid(name) and time.time() < deadline:
        try:
            os.waitpid(bench.lab.pid(name) or 0, os.WNOHANG)
        except (ChildProcessError, TypeError):
            pass
        time.sleep(0.1)
    check(not bench.lab.pid(name), f"{name} stops by itself")
    check(words in bench.log(name).rsplit(" starts with ", 1)[-1], f"{name} says why: '{words}'")


def add(bench, institution, name):
    machine = Machine(bench, institution, name)
    bench.run("node", "add", name, "--institution", institution, *machine.said())
    check(node_of(bench, name)["wish"] == "standby", f"{name} is in the table, as a standby")
    machine.start()
    bench.run("node", "promote", name, "--wait", timeout=300)
    check(node_of(bench, name)["member"] == "voter", f"{name} has caught up and votes")
    return machine


def remove(bench, name):
    bench.run("node", "remove", name, "--wait", timeout=300)
    wait_stopped(bench, name, "was removed from the ledger")
    forget(bench, name)
    check(node_of(bench, name) is None, f"{name} is out")


def replace_live(bench, old, keys="keys"):
    institution = node_of(bench, old)["institution"]
    machine = Machine(bench, institution, f"{institution}.for.{old}", keys)
    bench.run("node", "replace", old, machine.name, *machine.said())
    machine.start()
    wait_stopped(bench, old, "was removed from the ledger", 120)
    forget(bench, old)
    wait_settled(bench)
    check(node_of(bench, machine.name)["member"] == "voter" and node_of(bench, old) is None,
          f"{machine.name} votes instead of {old}, which was alive")
    return machine


def wait_settled(bench, seconds=120):
    deadline = time.time() + seconds
    why = None
    while time.time() < deadline:
        facts = table(bench)
        if not facts["pending"]:
            return
        if facts["pending"] != why:
            why = facts["pending"]
            print(f"    waiting: {why}", flush=True)
        time.sleep(0.2)
    raise AssertionError(f"not settled in {seconds} s: {why}")
