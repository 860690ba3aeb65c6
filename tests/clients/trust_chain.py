"""Trust and history outlive machines. Members, governance keys, all nodes and all CAs change, and
the ledger is recovered three times. Every kind of client follows, from its last visit and from the
genesis. `--clients cli` needs neither library package."""
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import gateways
import harness
import python_package
import typescript_package
from harness import check, equal, wait_for

HERE = os.path.dirname(os.path.abspath(__file__))
CLERK, PATIENCE = "pmo.roquefort", 120
KEPT, ERASED = "1", "2"  # the first two payments
PAY = ["submit", "transfer.roquefort", "pay", "--as", CLERK, "--arg", "debtor=lea", "--arg",
       "creditor=tom", "--arg", "amount=1 EUR"]


def succeeded(done):
    return done.returncode == 0


class Operators:
    """Each institution's node keeps its folder and addresses, under changing names."""

    def __init__(self, bench):
        self.bench, self.run, self.all = bench, bench.run, bench.nodes
        self.names = {i: i for i in self.all}
        self.ca = "keys"

    def configure(self, i, **changes):
        path = Path(i, "node.yaml")
        lines = [line for line in path.read_text().splitlines() if not line.startswith("#")]
        keys = {**dict(line.split(": ", 1) for line in lines if ": " in line), **changes}
        path.write_text("".join(f"{key}: {value}\n" for key, value in keys.items() if value))
        return keys

    def new_machine(self, i, name):
        self.bench.kill(i)
        for folder in ("data", "node"):
            shutil.rmtree(Path(i, folder), ignore_errors=True)
        self.names[i] = name
        self.run("node", "keygen", name, "--institution-dir", f"{i}/{self.ca}", "--dir",
                 f"{i}/node", "--host", "127.0.0.1")
        keys = self.configure(i, node=name, bootstrap=None)
        return {"peer": keys["listen_peer"], "client": keys["listen_client"],
                "certificate": f"{i}/node/node.crt", "head_key": f"{i}/node/head.key.pub"}

    def settle(self):
        wait_for(self.bench.status, "the ledger is healthy",
                 lambda status: status[0] == 0 and not status[1]["pending"])
        self.run(*PAY, "--receipt", "latest.receipt")

    def replace(self, i):
        options = [f"--{key.replace('_', '-')}={value}"
                   for key, value in self.new_machine(i, f"{i}2").items()]
        wait_for(lambda: self.run("node", "replace", i, f"{i}2", *options, code=(0, 1)),
                 f"{i} is replaced", succeeded)
        Path(i, "nodes.txt").write_text(self.run("node", "list", "--bootstrap").stdout)
        self.configure(i, bootstrap="nodes.txt")
        self.bench.start(i)
        self.settle()
        wait_for(lambda: self.run("ledger", "get-policy", "--verified", "--node", i, code=(0, 1, 3),
                                  profile=first_day()),
                 f"{i}2 proves its keys from the genesis", succeeded)

    def rotate_governance_key(self, i):
        key = f"{i}/keys/governance.key"
        self.run("key", "new", f"ledger.{i}", "--out", f"{key}.new")
        self.run("key", "add", f"ledger.{i}", "--key", f"{key}.new.pub", "--as", i)
        os.rename(key, f"{key}.revoked")
        os.rename(f"{key}.new", key)
        self.run("key", "revoke", f"ledger.{i}", "--key", f"{key}.pub", "--as", i)

    def use_ca(self, ca):
        self.ca = ca
        for i in self.all:
            self.run("certificate", "new", "lab", "--institution-dir", f"{i}/{ca}", "--dir",
                     f"{i}/client", "--renew")

    def rotate_cas(self, ca):
        old = self.ca
        for i in self.all:
            self.run("ca", "keygen", "--institution-dir", f"{i}/{old}", "--dir", f"{i}/{ca}")
            self.run("ca", "add", f"{i}/{ca}/ca.crt", "--as", i)
        self.use_ca(ca)
        for i in self.all:
            self.run("node", "keygen", self.names[i], "--institution-dir", f"{i}/{ca}", "--dir",
                     f"{i}/node", "--renew")
            subprocess.run([harness.lab_module.binary(self.bench.build, "concordatd"), "--config",
                            f"{i}/node.yaml", "--reload"], check=True, capture_output=True)
            self.run("ca", "revoke", f"{i}/{old}/ca.crt", "--as", i)
        self.settle()

    def backup(self, folder):
        self.settle()
        self.run("backup", "new", folder, "--config", f"{self.all[0]}/node.yaml")

    def propose(self, epoch, source, *options, key="governance.key", code=0):
        nodes = [{"institution": i, "name": f"{i}.e{epoch}", **self.new_machine(i, f"{i}.e{epoch}")}
                 for i in self.all]
        Path("nodes.json").write_text(json.dumps({"nodes": nodes}))
        return self.run("recovery", "propose", source, "--nodes", "nodes.json", "--institution",
                        self.all[0], "--out", f"recovery{epoch}", "--epoch", str(epoch), *options,
                        *(f"--key={i}/keys/{key}" for i in self.all[:2]), code=code)

    def recover(self, epoch, source):
        for i in self.all:
            self.run("recovery", "start", f"recovery{epoch}", source, "--data", f"{i}/data",
                     *(["--trust"] if i == self.all[0] else []))
        for i in self.all:
            self.bench.start(i)
        self.settle()


def first_day(name="first-day.json"):
    for learned in Path().glob(f"{name}.*"):
        learned.unlink()
    return shutil.copy(f"role-{CLERK}.json", name)


def visit(bench, client, profile, seconds=PATIENCE):
    commands = {
        "python": [[sys.executable, "returning.py", profile, str(seconds)]],
        "node": [["node", "returning.mjs", profile, str(seconds)]],
        "cli": [[bench.cli, *words, "--profile", profile] for words in (
            [*PAY, "--deadline", str(seconds)], ["request", "explain", KEPT],
            ["receipt", "get", "--position", KEPT, "--out", "receipt"],
            ["ledger", "get-policy", "--verified", "--out", "policy"],
            ["receipt", "verify", "receipt", "--policy", "policy"])]}
    for command in commands[client]:
        done = subprocess.run(command, capture_output=True, text=True, timeout=3 * PATIENCE)
        if done.returncode != 0:
            return f"{command[1:]}: {done.stdout}{done.stderr}"
    return ""


def learned(profile, what):
    return json.loads(Path(f"{profile}.{what}").read_text())


def clients_follow(ops, clients, when):
    for client in clients:
        for profile in (f"{client}.json", first_day()):
            error = visit(ops.bench, client, profile)
            check(not error, f"{when}: {client} works with {profile} {error}")
            own, expected = learned(profile, "authorities"), learned("cli.json", "authorities")
            assert all(own[key] == expected[key] for key in ("epoch", "height", "charter"))
            assert [c["action"] for c in own["key_changes"]].count("key_revoke") == 2
            assert {n["name"] for n in learned(profile, "nodes")["nodes"]} == {*ops.names.values()}


def history_is_kept(ops, when):
    for name in ops.names.values():
        ops.run("request", "explain", KEPT, "--node", name, profile="cli.json")
        erased = ops.run("request", "explain", ERASED, "--node", name, profile="cli.json", code=1)
        check("erased" in erased.stderr, f"{when}: {name} explains all but the erased record")
    ops.run("erasure", "status", ERASED, "--wait", "30", "--out", "erased", profile="cli.json")
    ops.run("ledger", "get-policy", "--out", "policy", profile="cli.json")
    check("3 of 3" in ops.run("erasure", "verify", "erased", "--policy", "policy").stdout,
          f"{when}: the former nodes' erasure confirmations are kept")


def change_members(ops):
    """Four institutions need three signatures, but the tree head after a departure only two."""
    origin = json.loads(Path("cli.json").read_text())["origin"]
    ops.run("institution", "keygen", "harbour", "--origin", origin, "--dir", "harbour")
    ops.run("institution", "add", "harbour", "--ca", "harbour/ca.crt", "--governance-key",
            "harbour/governance.key.pub")
    ops.settle()
    ops.run("ledger", "get-policy", "--verified", profile="cli.json")
    ops.run("institution", "remove", "harbour")
    wait_for(lambda: ops.run("ledger", "get-policy", "--verified", profile="cli.json",
                             code=(0, 1)).stdout,
             "a client follows the departure of an institution",
             lambda policy: "quorum" in policy and "harbour" not in policy)


def recoveries(ops, clients):
    refused = ops.propose(2, "before-rotation", code=2)
    check("would not trust the CA" in refused.stderr and not os.path.exists("recovery2"),
          "a certificate from a CA that the backup lacks is refused")
    ops.use_ca("keys")
    ops.propose(2, "before-rotation")
    ops.recover(2, "before-rotation")
    clients_follow(ops, clients, "after a recovery from an older backup")

    if ops.bench.level < 3:
        wait_for(lambda: ops.run("upgrade", "raise", code=(0, 1, 3)),
                 "the ledger is at level 3", succeeded)
    ops.backup("level-3")
    ops.rotate_cas("ca3")
    ops.propose(3, "level-3", *(f"--ca={i}={i}/ca3/ca.crt" for i in ops.all))
    ops.recover(3, "level-3")
    clients_follow(ops, clients, "after a second recovery that carries the CAs")
    equal(len(learned("cli.json", "authorities")["authorities"]), 3, "the old CAs are revoked")
    history_is_kept(ops, "after two recoveries")


def named_nodes(ops):
    profile = json.loads(Path(first_day()).read_text())
    ops.run("request", "explain", KEPT, "--node", "energie2", profile="first-day.json")
    profile["nodes"] = [{**profile["nodes"][1], "name": "ville2"}]
    Path("swapped.json").write_text(json.dumps(profile))
    refused = ops.run("status", "--node", "ville2", profile="swapped.json", code=3)
    check("another node" in refused.stderr, "--node finds a new name, and accepts only that node")


def revoked_keys(ops, clients):
    for client in clients:
        file = learned(f"{client}.json", "authorities")
        Path(f"{client}.json.authorities").write_text(json.dumps({**file, "key_changes": []}))
        if client == "cli":
            ops.run(*PAY, profile="cli.json")
        else:
            assert not visit(ops.bench, client, f"{client}.json")
        check(learned(f"{client}.json", "authorities")["key_changes"],
              f"{client} has the latest charter and fetches the revocations that it lacks")
    ops.use_ca("keys")
    ops.propose(4, "oldest", key="governance.key.revoked")
    os.remove(f"{ops.bench.lab.profile}.authorities")
    ops.recover(4, "oldest")
    for client in clients:
        error = visit(ops.bench, client, f"{client}.json", seconds=2)
        check(error and learned(f"{client}.json", "authorities")["epoch"] == 3,
              f"{client} refuses a recovery that was signed with revoked keys")


def main(bench, args):
    clients, build = args.clients.split(","), os.path.abspath(bench.build)
    bench.build, bench.cli = build, os.path.abspath(bench.cli)
    if "python" in clients:
        os.environ["PYTHONPATH"] = python_package.installed(build)
    modules = typescript_package.installed(build) if "node" in clients else ""
    bench.up(3, options=["--head-interval-ms", "100"])
    os.chdir(bench.lab.folder)
    os.symlink(os.path.join(modules, "node_modules"), "node_modules")
    shutil.copytree(os.path.join(HERE, "libraries"), ".", dirs_exist_ok=True)
    profile = json.loads(Path(bench.role(CLERK)).read_text())
    for client in clients:
        first_day(f"{client}.json")
    ops = Operators(bench)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    bench.run(*PAY)
    ops.backup("oldest")
    # An erasure also compacts the log, so new nodes install a snapshot.
    bench.run("proposal", "new", "action", "erase", f"--arg=position={ERASED}")
    bench.run("erasure", "status", ERASED, "--wait", str(PATIENCE), timeout=2 * PATIENCE)
    for i in ops.all[:2]:
        ops.rotate_governance_key(i)
    change_members(ops)

    profile["nodes"][0].update(institution="ville", gateway="https://ledger.example")
    Path("gateway.json").write_text(json.dumps(profile))
    with gateways.Gateway(bench, tokens={"shop": "ville/client/client"}, pages="none",
                          profile=os.path.abspath("gateway.json")) as gateway:
        def answers():
            headers = {**gateway.bearer("shop"), "content-type": "application/json"}
            with gateway.begin("POST", "/concordat.v1.Ledger/GetPolicy", headers, "{}") as reply:
                return reply.status == 200
        for i in ops.all:
            ops.replace(i)
        ops.backup("before-rotation")
        ops.rotate_cas("ca2")
        clients_follow(ops, clients, "with new nodes and CAs")
        history_is_kept(ops, "with new nodes")
        named_nodes(ops)
        wait_for(answers, "a running gateway follows its node's replacement and new CA")
        recoveries(ops, clients)
        wait_for(answers, "and the recoveries")
    revoked_keys(ops, clients)


if __name__ == "__main__":
    harness.main(main, clients="cli,python,node")
