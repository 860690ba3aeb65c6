"""Random sequences of the operators' procedures, on real nodes. After each step two clients submit,
explain the first unerased record and verify its receipt: one that is in daily use, and one that has
only the first day's trust anchors and a valid credential."""
import json
import random
import re
import shutil
import threading
import time
import traceback
from dataclasses import dataclass, replace
from pathlib import Path

import harness
from consortium import (ORIGIN, PARTY, PATIENCE_S, Consortium, Institution, eventually,
                        new_addresses, parallel)

HISTORY_DAYS, OBJECTION_DAYS = 400, 15
INSTITUTIONS_MIN, INSTITUTIONS_MAX = 3, 5
DEADLINE = ["--deadline", 60]


@dataclass
class Expected:
    """What the ledger holds. Recovery from an old backup takes it back."""
    payments: int = 0
    erased: int = 0  # records are erased in order, so this is the first unerased position
    first: int = 0  # the position of the first of a run of payments that are there to be erased
    first_payer: int = 0
    has_period: bool = False


class Sequence:
    """Each procedure returns a description of the variant that it chose."""

    def __init__(self, ledger, seed, steps, pruning):
        self.ledger, self.random, self.steps = ledger, random.Random(seed), steps
        self.institutions = ledger.institutions
        self.expected, self.prunes = Expected(), pruning
        if pruning:
            ledger.preload_clock()
        self.backup = None  # the latest usable one, with what it holds
        self.counting = threading.Lock()
        self.first_profile = None
        self.daily = ledger.folder / "daily.json"

    @property
    def home(self):
        """The clients' institution, which never leaves."""
        return self.institutions[0]

    def anyone(self):
        return self.random.choice(self.institutions)

    def coin(self):
        return self.random.random() < 0.5

    def majority(self, without=None):
        return self.random.sample([i for i in self.institutions if i is not without],
                                  len(self.institutions) // 2 + 1)

    def current_nodes(self):
        return [{"name": i.node.name, "address": i.node.client} for i in self.institutions]

    def found(self):
        names = ["town", "grid", "clinic", "bank"][:self.random.choice([3, 3, 4])]
        self.ledger.found(names)
        for institution in self.institutions:
            self.ledger.start(institution.node)
        self.ledger.wait_healthy()
        made, home = json.loads(self.home.profile.read_text()), self.home.folder
        self.first_profile = {
            **{key: made[key] for key in ("origin", "ledger_id", "nodes")},
            **{key: str(home / made[key]) for key in ("cert", "key")},
            "ca": [str(home / path) for path in made["ca"]],
            "parties": {PARTY: str(home / made["parties"][PARTY])}}
        self.daily.write_text(json.dumps(self.first_profile))
        self.pay(self.daily, "--receipt", "first.receipt")
        for _ in range(self.steps):
            self.pay(self.daily)
        return f"{len(names)} institutions"

    # ---- procedures ----

    def successor(self, owner, same_address):
        old = owner.node
        name = old.name if self.coin() else f"{owner.name}-{self.random.randrange(10**6)}"
        return self.ledger.new_node(owner, name,
                                    [old.client, old.peer] if same_address else new_addresses())

    def replace_node(self):
        owner, dead, signers = self.anyone(), self.coin(), self.majority()
        old, new = owner.node, self.successor(owner, same_address=dead and self.coin())
        if dead:
            old.kill()
        self.ledger.decide(signers, "node", "replace", old.name, new.name, *new.address_options(),
                           *new.key_options())
        owner.node = new
        self.ledger.join(new, signers[0].profile)
        assert dead or old.process.wait(PATIENCE_S) == 3, "a replaced node stops by itself"
        return (f"{'dead' if dead else 'running'} {old.name} by {new.name}, at "
                f"{'the same' if new.peer == old.peer else 'a new'} address")

    def move_node(self):
        owner, stop_first = self.anyone(), self.coin()
        node = owner.node
        node.client, node.peer = new_addresses()
        if stop_first:
            node.stop()
        self.ledger.decide(self.majority(), "node", "update", node.name, *node.address_options())
        if not stop_first:
            node.stop()
        node.folder = shutil.copytree(node.folder, self.ledger.new_path(f"{owner.name}/node"))
        self.ledger.start(node)
        return f"{node.name}, stopped {'before' if stop_first else 'after'} the decision"

    def renew_client(self, owner):
        self.ledger.run("certificate", "new", "people", "--institution-dir", owner.ca, "--renew",
                        "--dir", owner.folder / "client")

    def rotate_ca(self):
        owners = self.institutions if self.coin() else [self.anyone()]
        run = self.ledger.run
        for owner in owners:
            old, owner.ca = owner.ca, self.ledger.new_path(f"{owner.name}/ca")
            run("ca", "keygen", "--institution-dir", old, "--dir", owner.ca)
            run("ca", "add", owner.ca / "ca.crt", "--as", owner.name, profile=owner.profile)
            self.ledger.certify(owner, owner.node, "--renew")
            run("--config", owner.node.config, "--reload", program=self.ledger.daemon)
            self.renew_client(owner)
            run("ca", "revoke", old / "ca.crt", "--as", owner.name, profile=owner.profile)
        return ", ".join(owner.name for owner in owners)

    def rotate_node_keys(self):
        owners = self.institutions if self.coin() else [self.anyone()]
        for owner in owners:
            node = owner.node
            keys = replace(node, folder=self.ledger.new_path("keys"))
            self.ledger.certify(owner, keys)
            self.ledger.decide(self.majority(), "node", "update", node.name, *keys.key_options())
            node.stop()
            shutil.copytree(keys.folder, node.folder, dirs_exist_ok=True)
            self.ledger.join(node, owner.profile)  # it may have missed the decision
            self.ledger.wait_healthy()
        return ", ".join(owner.node.name for owner in owners)

    def rotate_signing_key(self):
        owner, party, key = self.home, PARTY, self.first_profile["parties"][PARTY]
        if self.random.random() < 0.7:
            owner = self.anyone()
            party, key = f"ledger.{owner.name}", owner.governance_key
        signer = f"{owner.name}.clerk" if party == PARTY else owner.name
        new = self.ledger.new_path("key")
        self.ledger.run("key", "new", party, "--out", new)
        options = ("--as", signer, "--profile", owner.profile)
        self.ledger.run("key", "add", party, "--key", f"{new}.pub", *options)
        old = shutil.copy(f"{key}.pub", self.ledger.new_path("old"))
        for suffix in ("", ".pub"):
            shutil.move(f"{new}{suffix}", f"{key}{suffix}")
        self.ledger.run("key", "revoke", party, "--key", old, *options)
        self.backup = None  # it knows only the key that is now gone
        return party

    def add_institution(self):
        name = f"guild{self.random.randrange(10**6)}"
        folder = self.ledger.folder / name
        new = Institution(name, folder, folder / "institution")
        self.ledger.run("institution", "keygen", name, "--origin", ORIGIN, "--dir", new.ca)
        self.ledger.run("certificate", "new", "people", "--institution-dir", new.ca,
                        "--dir", folder / "client")
        self.ledger.decide(self.majority(), "institution", "add", name, "--ca", new.ca / "ca.crt",
                           "--governance-key", f"{new.governance_key}.pub")
        new.node = self.ledger.new_node(new, name, new_addresses())
        self.institutions.append(new)
        new.profile.write_text(json.dumps({
            "origin": ORIGIN, "ledger_id": self.first_profile["ledger_id"],
            "nodes": self.current_nodes(), "ca": [str(i.ca / "ca.crt") for i in self.institutions],
            "cert": "client/client.crt", "key": "client/client.key",
            "governance": {name: str(new.governance_key)}}))
        signers = self.majority()
        self.ledger.decide(signers, "node", "add", name, "--institution", name,
                           *new.node.address_options(), *new.node.key_options())
        self.ledger.join(new.node, signers[0].profile)
        self.ledger.decide(signers, "node", "promote", name)
        self.backup = None  # it has other members
        return name

    def remove_institution(self):
        gone = self.random.choice(self.institutions[1:])
        signers = self.majority(without=gone)
        self.ledger.decide(signers, "node", "remove", gone.node.name)
        assert gone.node.process.wait(PATIENCE_S) == 3, "a removed node stops by itself"
        self.ledger.decide(signers, "institution", "remove", gone.name)
        self.institutions.remove(gone)
        self.backup = None
        return gone.name

    def vote(self, *words):
        proposer, *voters = self.majority()
        answer = self.ledger.run(*words, "--json", profile=proposer.profile).splitlines()[-1]
        for voter in voters:
            self.ledger.run("proposal", "vote", json.loads(answer)["proposal"]["number"], "yes",
                            profile=voter.profile)
        return proposer

    def erase(self):
        position = self.expected.erased
        proposer = self.vote("erase", position)
        self.ledger.run("erasure", "status", position, "--wait", PATIENCE_S,
                        profile=proposer.profile)
        self.expected.erased += 1
        return f"record {position}"

    def wait_out_history(self):
        for owner in self.institutions:
            self.ledger.certify(owner, owner.node, "--renew")
            self.ledger.run("--config", owner.node.config, "--reload", program=self.ledger.daemon)
            self.renew_client(owner)
        if not self.expected.has_period:
            self.vote("proposal", "new", "action", "setting_change", "--arg=name=history_days",
                      f"--arg=value={HISTORY_DAYS}")
            self.expected.has_period = True
        self.ledger.wait_days(OBJECTION_DAYS)
        self.pay(self.daily)
        self.ledger.wait_days(HISTORY_DAYS + 2)

    def prune(self):
        """Everything so far, perhaps while a node is away."""
        self.wait_out_history()
        expected = self.expected
        expected.first_payer = expected.payments
        expected.first = expected.erased = self.pay(self.daily)
        for _ in range(self.steps):
            self.pay(self.daily)
        self.vote("history", "prune", "--before", self.ledger.date(-HISTORY_DAYS))
        absent = self.anyone().node if self.coin() else None
        if absent:
            absent.kill()
        self.ledger.wait_days(OBJECTION_DAYS)
        self.pay(self.daily)
        if absent:
            self.ledger.start(absent)

        def assert_complete(node):
            history = self.ledger.json("history", "show", "--node", node.name, profile=self.daily)
            assert history["purged"] and history["oldest_position"] == expected.first, history
        for owner in self.institutions:
            eventually(lambda: assert_complete(owner.node))
        return f"{expected.first} records" + (f", without {absent.name}" if absent else "")

    def back_up(self):
        owner = self.anyone()
        target = owner.folder / "backups"
        self.assert_balance(owner.node)
        self.ledger.run("backup", "new", target, "--config", owner.node.config,
                        profile=owner.profile)
        self.ledger.run("backup", "verify", target)
        self.backup = (target, replace(self.expected), [i.ca for i in self.institutions])
        return owner.node.name

    def recovery_source(self):
        if self.random.random() < 0.4:
            survivor = self.anyone().node
            self.assert_balance(survivor)
            return survivor.folder / "data", [], f"the disk of {survivor.name}"
        age = "an earlier" if self.backup else "a new"
        if not self.backup:
            self.back_up()
        source, self.expected, cas = self.backup
        options = []
        for owner, known in zip(self.institutions, cas):
            if owner.ca != known:
                options += ["--ca", f"{owner.name}={owner.ca}/ca.crt"]
        return source, options, f"{age} backup"

    def recover(self):
        source, options, description = self.recovery_source()
        nodes, document = self.ledger.new_path("nodes"), self.ledger.new_path("recovery")
        for owner in self.institutions:
            owner.node.kill()
        for owner in self.institutions:
            owner.node = self.successor(owner, same_address=True)
        nodes.write_text(json.dumps({"nodes": [
            {"institution": i.name, "name": i.node.name, "peer": i.node.peer,
             "client": i.node.client, "certificate": str(i.node.folder / "node.crt"),
             "head_key": str(i.node.folder / "head.key.pub")} for i in self.institutions]}))
        proposer, *signers = self.majority()
        self.ledger.run("recovery", "propose", source, "--nodes", nodes, "--out", document,
                        "--institution", proposer.name, "--key", proposer.governance_key, *options)
        for signer in signers:
            self.ledger.run("recovery", "sign", document, "--key", signer.governance_key)
        for node in (i.node for i in self.institutions):
            self.ledger.run("recovery", "start", document, source, "--data", node.folder / "data")
            self.ledger.start(node)
        self.backup = None  # of the previous epoch
        return f"from {description}"

    def choose(self):
        size = len(self.institutions)
        weights = {
            self.move_node: 2, self.rotate_signing_key: 1, self.back_up: 2, self.recover: 2,
            self.replace_node: 4, self.rotate_node_keys: 2, self.rotate_ca: 3, self.erase: 3,
            self.add_institution: 2 * (size < INSTITUTIONS_MAX),
            self.remove_institution: 3 * (size > INSTITUTIONS_MIN)}
        if self.prunes and self.ledger.days_ahead < 5 * 365:  # CAs expire
            weights[self.prune] = 4 if self.expected.has_period else 15
        return self.random.choices(list(weights), list(weights.values()))[0]

    # ---- what must hold after each step; no command of a client is retried ----

    def pay(self, profile, *options):
        paid = self.ledger.json("submit", "transfer.roquefort", "pay", "--as", PARTY,
                                "--arg", f"debtor=payer-{self.expected.payments}-x",
                                "--arg", f"creditor={PARTY}", "--arg", "amount=1.00 EUR", *DEADLINE,
                                *options, profile=profile)
        with self.counting:
            self.expected.payments += 1
        return paid["outcomes"][0]["position"]

    def assert_balance(self, node):
        """Afterwards that node has every acknowledged payment."""
        balance = self.ledger.run("account", "show", f"transfer.roquefort/wallet[{PARTY}]",
                                  *DEADLINE, "--node", node.name, profile=self.daily)
        assert f"{self.expected.payments}.00" in balance.split(), (self.expected, balance)

    def explain(self, profile, *options):
        text = self.ledger.run("request", "explain", self.expected.erased, *DEADLINE, *options,
                               profile=profile)
        payer = self.expected.first_payer + self.expected.erased - self.expected.first
        assert f"payer-{payer}-x" in text, text

    def returning_profile(self):
        """It has learned nothing. Only if all its addresses are gone is it given a current one."""
        nodes, current = self.first_profile["nodes"], self.current_nodes()
        if not {n["address"] for n in nodes} & {n["address"] for n in current}:
            nodes = current[-1:]
        path = self.ledger.new_path("returning")
        path.write_text(json.dumps({**self.first_profile, "nodes": nodes}))
        return path

    def use(self, profile):
        self.pay(profile)
        self.explain(profile)
        receipt, policy = f"{profile}.receipt", f"{profile}.policy"
        self.ledger.run("receipt", "get", "--position", self.expected.erased, "--out", receipt,
                        *DEADLINE, profile=profile)
        self.ledger.run("ledger", "get-policy", "--out", policy, profile=profile)
        self.ledger.run("receipt", "verify", receipt, "--policy", policy)

    def verify(self):
        self.ledger.wait_healthy()
        parallel(self.use, [self.returning_profile(), self.daily])
        self.ledger.run("receipt", "verify", "first.receipt", "--policy", f"{self.daily}.policy")

    def verify_every_node(self):
        for node in (i.node for i in self.institutions):
            self.assert_balance(node)
            self.explain(self.daily, "--node", node.name)
        for position in range(self.expected.first, self.expected.erased):
            self.ledger.run("erasure", "status", position, "--wait", PATIENCE_S,
                            profile=self.home.profile)
        self.ledger.wait_healthy()

    def verify_logs(self):
        """Faults that last too briefly for a client to meet them reliably."""
        for log in self.ledger.folder.glob("*/node*/node.log"):
            text = log.read_text(errors="replace")
            assert "clients refuse the node" not in text, f"a false certificate alarm in {log}"
            for run in text.split(" starts with "):
                heights = [int(h) for h in re.findall(r"the authorities of block (\d+) count", run)]
                assert heights == sorted(heights), f"the trusted CAs went back in {log}"


def run_sequence(bench, args, seed):
    """Returns whether it passed. A passed sequence leaves no files."""
    ledger = Consortium(bench.build, Path(bench.folder, f"seed-{seed}"))
    sequence, began = Sequence(ledger, seed, args.steps, args.pruning), time.monotonic()
    try:
        harness.note(f"seed {seed}: found: {sequence.found()}")
        for step in range(1, args.steps + 1):
            procedure = sequence.choose()
            harness.note(f"seed {seed}, step {step}: {procedure.__name__}: {procedure()}")
            sequence.verify()
        sequence.verify_every_node()
        sequence.verify_logs()
    except Exception:
        report = f"FAILED: seed {seed}\n{traceback.format_exc()}"
        for log in (i.node.folder / "node.log" for i in ledger.institutions):
            if log.exists():
                lines = log.read_text(errors="replace").splitlines(True)
                report += f"--- the end of {log}\n{''.join(lines[-6:])}"
        print(report, flush=True)
        return False
    finally:
        ledger.close()
    shutil.rmtree(ledger.folder)
    harness.note(f"seed {seed}: passed in {time.monotonic() - began:.0f} s")
    return True


def main(bench, args):
    """Runs --count sequences of --steps procedures from --seed on, --jobs at a time.
    With --keep, a failed sequence leaves its nodes and commands.log.
    --pruning 1 lets years pass and prunes them."""
    if args.pruning and harness.sanitized(bench.build):
        raise harness.Skip("a sanitizer and a clock both want to be loaded first")
    seeds = range(args.seed, args.seed + args.count)
    passed = parallel(lambda seed: run_sequence(bench, args, seed), seeds, args.jobs)
    failed = [seed for seed, ok in zip(seeds, passed) if not ok]
    harness.check(not failed, f"{sum(passed)} of {args.count} sequences of {args.steps} steps pass"
                  + (f"; failed seeds: {failed}" if failed else ""))


if __name__ == "__main__":
    harness.main(main, seed=1, count=1, steps=12, jobs=1, pruning=0)
