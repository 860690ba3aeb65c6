"""A ledger in which two institutions run two voters each, and a third one only votes."""
import argparse
import importlib
import json
import os
import shutil
import sys
import time
from datetime import datetime
from pathlib import Path
from typing import Any

import grpc
import harness
import python_package
from consortium import ORIGIN, PARTY, PATIENCE_S, Consortium, Node, eventually, new_addresses
from harness import check, equal

HOSTS, OUTSIDER = ("ville", "social"), "energie"
SERVERS = {"node": "127.0.0.1", "node2": "127.0.0.2"}
AHEAD_S = 200 * 86400
DEADLINE = ["--deadline", 60]


class TwoHosts:
    def __init__(self, bench: harness.Bench) -> None:
        self.ledger = Consortium(bench.build, Path(bench.folder, "ledger"))
        self.verifier = os.path.join(bench.build, "verify", "concordat-verify")
        sys.path.insert(0, python_package.installed(bench.build))
        self.library = importlib.import_module("concordat")
        self.methods = importlib.import_module("concordat.wire").METHODS
        self.folder = self.ledger.folder
        self.profile = self.folder / "ville/profile.json"
        self.nodes: dict[str, Node] = {}
        self.payments = 0

    def run(self, *words: object, **options: Any) -> str:
        return str(self.ledger.run(*words, **{"profile": self.profile, **options}))

    def json(self, *words: object, **options: Any) -> Any:
        return json.loads(self.run(*words, "--json", **options).splitlines()[-1])

    def last_command(self) -> str:
        """With its standard error."""
        return (self.folder / "commands.log").read_text().rpartition("\n$ ")[2]

    def found(self) -> None:
        keygen = ["founding", "keygen", "--origin", ORIGIN, "--no-passphrase", "--officer", "anna"]
        for host in HOSTS:
            client, peer = (address.split(":")[1] for address in new_addresses())
            self.ledger.run(*keygen, host, "--dir", host, "--host", SERVERS["node"],
                            "--second-host", SERVERS["node2"], "--client-port", client,
                            "--peer-port", peer, *(["--party", PARTY] if host == "ville" else []))
            for folder, server in SERVERS.items():
                name = host + folder.removeprefix("node")
                self.nodes[name] = Node(name, self.folder / host / folder, f"{server}:{client}",
                                        f"{server}:{peer}")
        self.ledger.run(*keygen, OUTSIDER, "--dir", OUTSIDER, "--no-node", "--party", "billing")
        members = [*HOSTS, OUTSIDER]
        self.ledger.run("founding", "join", *[f"{name}/{name}-founder.json" for name in members],
                        "--zone", "Europe/Paris",
                        "--contract", f"{harness.ROOT}/contracts/transfer.rules")
        for name in members:
            self.ledger.run("founding", "sign", "genesis.bin", "--dir", name, "--yes")
        for host in HOSTS:
            self.ledger.run("founding", "finish", *[f"{name}.sig" for name in members],
                            "--dir", host)

    def wait_for_all(self) -> Any:
        def look() -> Any:
            status = self.json("status", "--cluster-only", codes=(0, 1))
            assert status["failures_survived"] == 1, status
            assert status["receipts"]["failures_survived"] == 1, status
            return status
        return eventually(look)

    def pay(self, *options: object) -> Any:
        self.payments += 1
        return self.json("submit", "transfer.roquefort", "pay", "--as", PARTY, "--arg",
                         "debtor=tom", "--arg", f"creditor={PARTY}", "--arg", "amount=1.00 EUR",
                         *DEADLINE, *options)


def wrong_clocks(t: TwoHosts) -> None:
    clock = t.folder / "clock"
    t.ledger.preload_clock()
    clock.write_text(f"{AHEAD_S:<20}")
    for name in ("ville", "ville2"):
        t.ledger.start(t.nodes[name])
    t.ledger.environment = None
    t.ledger.start(t.nodes["social"])

    def set_city_clocks(ahead_s: int) -> None:
        with open(clock, "r+", encoding="ascii") as file:  # it is mapped
            file.write(f"{ahead_s:<20}")

    def is_disputed() -> None:
        alarms = t.json("status", "--node", "social", codes=(0, 1, 2))["alarms"]
        assert any("nothing is recorded" in alarm["text"] for alarm in alarms), alarms

    def make_leader(name: str) -> None:
        t.run("node", "transfer", name, profile=t.folder / name / "officer.json", codes=(0, 1))
        nodes = t.json("status", "--node", name, codes=(0, 1))["nodes"]
        assert [node["name"] for node in nodes if node["role"] == "leader"] == [name], nodes

    def check_time(when: str) -> None:
        t.pay()
        for leader in ("ville", "social"):
            eventually(lambda: make_leader(leader))
            t.pay()
            status = t.json("status", "--node", "ville", codes=(0, 1))
            own_s, block_s = (datetime.fromisoformat(status[key][:19] + "+00:00").timestamp()
                              - time.time() for key in ("clock", "time"))
            check(own_s > AHEAD_S - 60 and abs(block_s) < 60,
                  f"{when}, {leader} leads: ledger time is off by {block_s:.0f} s, the city's "
                  f"clocks by {own_s / 86400:.0f} days")

    # At a start, neither host can know whose clocks are right. Later, ledger time runs on.
    eventually(is_disputed)
    set_city_clocks(0)
    t.pay()
    set_city_clocks(AHEAD_S)
    check_time("one node has never started")
    t.ledger.start(t.nodes["social2"])
    t.wait_for_all()
    check_time("all nodes run")
    set_city_clocks(0)


def hosts_are_named(t: TwoHosts) -> None:
    equal(t.wait_for_all()["hosts"], list(HOSTS), "the status")
    check("hosts      ville, social:" in t.run("status", codes=(0, 1)), "names the hosts")
    equal(t.json("institution", "list")["hosts"], sorted(HOSTS), "the list of institutions")
    check("hold the data: social, ville" in t.run("institution", "list"), "in words too")
    (t.folder / "ville/settings.yaml").write_text("instance: care\n")
    config = t.nodes["ville2"].folder / "with-backups.yaml"
    config.write_text(f"{Path(t.nodes['ville2'].config).read_text()}backups: {t.folder}/none\n")
    told = t.run("doctor", "--node-config", config, codes=(0, 1))
    check("2 of 3 institutions sign, and 2 are needed" in told, "doctor counts them")
    check("concordat-backup@care" in told, "and names the units of that file's ledger")
    t.ledger.run("node", "keygen", OUTSIDER, "--institution-dir", f"{OUTSIDER}/institution",
                 "--dir", "wished", "--host", SERVERS["node"])
    wished = Node(OUTSIDER, t.folder / "wished", *new_addresses())
    number = t.json("proposal", "new", "node", "add", OUTSIDER, "--institution", OUTSIDER,
                    *wished.address_options(), *wished.key_options())["proposal"]["number"]
    check("energie runs no node today" in t.last_command(), "who proposes a third host is warned")
    check("Warning: energie runs no node today" in t.run("proposal", "show", number, "--lang=en"),
          "and so is who votes")
    equal(t.json("proposal", "show", number)["difference"]["new_host"], OUTSIDER, "as JSON")
    t.run("proposal", "withdraw", number)
    t.run("node", "remove", "social2", "--out", "remove.request")
    check("ville would run most voters" in t.last_command(), "voters two and one get a warning")


def receipts_survive(t: TwoHosts) -> None:
    t.run("ledger", "get-policy", "--out", "policy")
    for name, node in t.nodes.items():
        node.kill()
        t.pay("--receipt", f"{name}.receipt")
        t.run("receipt", "verify", f"{name}.receipt", "--policy", "policy", profile=None)
        t.ledger.run("receipt", f"{name}.receipt", "--policy", "policy", program=t.verifier)
        record = t.library.verify_receipt((t.folder / f"{name}.receipt").read_text(),
                                          (t.folder / "policy").read_text())
        equal(record.contract, "transfer.roquefort", f"a receipt verifies while {name} is down")
        t.ledger.start(node)
        t.wait_for_all()


def refused_methods(t: TwoHosts, node: Node, certificate: str) -> set[str]:
    cas = b"".join(path.read_bytes() for path in (t.folder / "ville/authorities").iterdir())
    own = [(t.folder / f"{certificate}.{end}").read_bytes() for end in ("key", "crt")]
    refused = set()
    with grpc.secure_channel(node.client, grpc.ssl_channel_credentials(cas, *own),
                             [("grpc.enable_http_proxy", 0)]) as channel:
        for name, method in t.methods.items():
            call = channel.unary_stream(method.path)(b"", timeout=PATIENCE_S, wait_for_ready=True)
            try:
                next(call, None)
            except grpc.RpcError as error:
                if "has no node in this ledger" in error.details():
                    refused.add(name)
            call.cancel()
    return refused


def outsider_reads_nothing(t: TwoHosts) -> None:
    for node, certificate in (("ville", "client/client"), ("social2", "officer-tls/officer")):
        refused = refused_methods(t, t.nodes[node], f"{OUTSIDER}/{certificate}")
        equal(set(t.methods) - refused, set(),
              f"{node} refuses the non-hosting member's {certificate} on {len(refused)} methods")
    equal(refused_methods(t, t.nodes["ville"], "social/client/client"), set(), "but not a host's")
    for home, party, codes in (("ville", PARTY, (0,)), (OUTSIDER, "billing", (1,))):
        profile = json.loads((t.folder / home / "profile.json").read_text())
        del profile["cert"], profile["key"]
        (t.folder / home / "person.json").write_text(json.dumps({**profile, "person": party}))
        t.run("proposal", "list", profile=t.folder / home / "person.json", codes=codes)
    check("runs no node" in t.last_command(), "nor does a party of its own read")
    profile = json.loads((t.folder / OUTSIDER / "profile.json").read_text())
    last = t.nodes[profile["nodes"][-1]["name"]]
    last.kill()
    t.run("status", profile=t.folder / OUTSIDER / "profile.json", codes=(1,))
    check("DENIED" in t.last_command(), "a node that is down does not hide the refusal")
    equal([one["state"] for one in t.json("status", OUTSIDER, profile=None)["ledgers"]],
          ["not hosted"], "and among its ledgers this one is no failure")
    t.ledger.start(last)
    t.wait_for_all()


def outsider_votes(t: TwoHosts) -> None:
    position = t.pay()["outcomes"][0]["position"]
    number = t.json("erasure", "new", "request", position)["proposal"]["number"]
    export(t, number)
    shown = t.json("proposal", "verify", "proof", "--policy", "policy", profile=None)
    equal((shown["number"], shown["institution"], shown["arguments"]),
          (number, "ville", {"position": str(position)}), "the member sees the proposal offline")

    def vote(on: int, proof: str, code: int, *options: object) -> str:
        t.run("proposal", "vote", on, "yes", "--proof", proof, "--policy", "policy", *options,
              "--out", "vote.request", profile=t.folder / OUTSIDER / "profile.json", codes=(code,))
        equal((t.folder / "vote.request").exists(), code == 0, "only a proved vote is signed")
        return t.last_command()

    check(f"is proposal {number}, not" in vote(number + 1, "proof", 1), "not another number")
    check("another ledger" in vote(number, "proof", 1, "--ledger", "00" * 32), "or ledger")
    proof = json.loads((t.folder / "proof").read_text())
    other = json.loads((t.folder / "removal.proof").read_text())
    for part in ("receipt", "request", "effects"):
        (t.folder / "mixed").write_text(json.dumps({**proof, part: other[part]}))
        check("NOT PROVED" in vote(number, "mixed", 1), f"nor with another proposal's {part}")
    check(f"position = {position}" in vote(number, "proof", 0), "the signer sees the content")
    check("digest" in t.run("request", "sign", "vote.request"), "and the vote names it")
    t.run("submit", "vote.request")
    erasure = t.json("erasure", "status", position, "--wait", PATIENCE_S)
    equal(sum(node["confirmed"] is not None for node in erasure["nodes"]), 4,
          "its offline vote passes an erasure, which four nodes confirm")


def export(t: TwoHosts, number: int, out: str = "proof") -> None:
    """By the host that has not proposed it."""
    t.run("proposal", "export", number, "--out", out, profile=t.folder / "social/profile.json")


def voters_are_warned(t: TwoHosts) -> None:
    warning = "ville would run most voters"
    number = t.json("proposal", "new", "node", "remove", "social2")["proposal"]["number"]
    check(warning in t.run("proposal", "show", number, "--lang=en"), "who reads it is warned")
    equal(t.json("proposal", "show", number)["difference"]["most_voters"], "ville", "as JSON")
    t.run("proposal", "vote", number, "yes")
    check(warning in t.last_command(), "and who votes")
    export(t, number, "removal.proof")
    shown = t.run("proposal", "verify", "removal.proof", "--policy", "policy", profile=None)
    check(warning in shown and "social2 of social" in shown, "and who has only the file")
    t.run("proposal", "withdraw", number)


def outsider_sees_contract(t: TwoHosts) -> None:
    def propose(*words: object) -> int:
        return int(t.json("proposal", "new", *words)["proposal"]["number"])

    def verified(number: int) -> tuple[str, str]:
        """What is proved, and the host's remarks."""
        export(t, number, "contract.proof")
        shown = t.run("proposal", "verify", "contract.proof", "--policy", "policy", "--lang=en",
                      profile=None)
        proved, _, remarks = shown.partition("\n  | ")
        return proved, remarks

    def write_settings(years: int) -> None:
        (t.folder / "mandates.yaml").write_text(json.dumps({
            "name": "t.mandates", "effective": "2027-01-01", "terms": {"longest_years": years},
            "parties": {"council": PARTY, "court": "billing"}}))

    write_settings(7)
    t.run("contract", "new", "mandates", "--settings", "mandates.yaml", "--out", "mandates.rules",
          profile=None)
    number = propose("contract", "mandates.rules")
    check("longest_years: 7" in verified(number)[0], "the member reads a contract's settings")
    t.run("proposal", "vote", number, "yes", profile=t.folder / "social/profile.json")
    write_settings(3)
    number = propose("upgrades", "mandates", "--settings=mandates.yaml", "--effective=2099-01-01")
    proved, remarks = verified(number)
    check("3 from 2099-01-01" in proved and "- term longest_years: int = 7 " in remarks,
          f"and, as the host's word, what changes: {remarks}")
    t.run("proposal", "withdraw", number)


def signers_are_warned(t: TwoHosts, source: Path, rows: list[dict[str, str]]) -> None:
    def propose(nodes: list[dict[str, str]], code: int) -> None:
        (t.folder / "bad.json").write_text(json.dumps({"nodes": nodes}))
        t.ledger.run("recovery", "propose", source, "--nodes", "bad.json", "--institution", "ville",
                     "--ca", "social=successor/ca.crt", "--out", "bad.request", codes=(code,))

    propose([*rows[:3], {**rows[3], "peer": rows[1]["peer"]}], 2)
    check("of both ville2 (for peers) and social2" in t.last_command(), "addresses must differ")
    propose([*rows[:2], {**rows[2], "institution": OUTSIDER, "name": OUTSIDER,
                         "certificate": "wished/node.crt"}], 0)
    t.ledger.run("recovery", "sign", "bad.request")
    for warning in ("energie runs no node", "ville would run most voters", "one node can lack"):
        check(warning in t.last_command(), f"who signs a recovery reads: {warning}")


def host_is_lost(t: TwoHosts) -> None:
    """It ceases to exist, and a successor takes its seat."""
    t.nodes["ville2"].kill()
    t.pay()
    for node in t.nodes.values():
        node.kill()
    for name in ("social", "social2"):
        shutil.rmtree(t.nodes[name].folder / "data")
    sources = [t.nodes[name].folder / "data" for name in ("ville2", "ville")]
    t.ledger.run("recovery", "plan", sources[0])
    check("pass both" in t.last_command(), "one of a host's two disks is not enough")
    t.ledger.run("institution", "keygen", "social", "--origin", ORIGIN, "--dir", "successor")
    cas, rows = {"ville": "ville/institution", "social": "successor"}, []
    for name, old in t.nodes.items():
        host = name.removesuffix("2")
        new = t.nodes[name] = Node(name, t.folder / "new" / name, old.client, old.peer)
        shutil.copytree(old.folder, new.folder,
                        ignore=shutil.ignore_patterns("data", "*.key*", "node.crt"))
        t.ledger.run("node", "keygen", name, "--institution-dir", cas[host],
                     "--dir", new.folder, "--host", new.client.split(":")[0])
        rows.append({"institution": host, "name": name, "peer": new.peer, "client": new.client,
                     "certificate": f"new/{name}/node.crt", "head_key": f"new/{name}/head.key.pub"})
    (t.folder / "nodes.json").write_text(json.dumps({"nodes": rows}))
    signers_are_warned(t, sources[0], rows)
    t.ledger.run("recovery", "propose", *sources, "--nodes", "nodes.json", "--institution", "ville",
                 "--key", "ville/institution/governance.key", "--ca", "social=successor/ca.crt",
                 "--out", "recovery.request")
    check("warning" not in t.last_command(), "both disks and the same layout are")
    t.ledger.run("recovery", "start", "recovery.request", *sources, "--data", "early", codes=(1,))
    t.ledger.run("recovery", "sign", "recovery.request",
                 "--key", "successor/governance.key", codes=(1,))
    check(f"no governance key of the ledger {ORIGIN}" in t.last_command(), "a wrong key is refused")
    signed = t.ledger.run("recovery", "sign", "recovery.request",
                          "--key", f"{OUTSIDER}/institution/governance.key")
    check(all(words in signed for words in ("signed by 2", ORIGIN, "signed by    energie")),
          "the document names its ledger and signers")
    for node in t.nodes.values():
        t.ledger.run("recovery", "start", "recovery.request", *sources, "--from-snapshot",
                     "--data", node.folder / "data")
        t.ledger.start(node)
    equal(t.wait_for_all()["epoch"], 2, "the non-hosting member's signature completes a recovery")
    t.pay("--node", "social2", "--receipt", "recovered.receipt")  # now it can prove the new CA
    profile = json.loads(t.profile.read_text())
    profile["nodes"] = [node for node in profile["nodes"] if node["name"] == "social2"]
    (t.folder / "ville/returning.json").write_text(json.dumps(profile))
    with t.library.Ledger(t.folder / "ville/returning.json") as client:  # it learns the new CA
        balance = client.balance("transfer.roquefort", "wallet", PARTY)
        equal(str(balance), f"{t.payments}.00 EUR", "no acknowledged payment is lost")
        t.library.verify_receipt((t.folder / "ville.receipt").read_text(), client.policy())
    equal(refused_methods(t, t.nodes["ville"], f"{OUTSIDER}/client/client"), set(t.methods),
          "and it still reads nothing")


def layout_is_reported(t: TwoHosts) -> None:
    equal(t.wait_for_all()["most_voters"], None, "with two and two, nobody commits alone")
    t.run("node", "transfer", "ville", profile=t.folder / "ville/officer.json", codes=(0, 1))
    keys = [f"--key={name}={name}/institution/governance.key" for name in ("ville", OUTSIDER)]
    t.run("node", "demote", "social2", *keys, *DEADLINE)

    def look() -> None:
        assert t.json("status", codes=(0, 1))["most_voters"] == "ville"
    eventually(look)
    check("ville runs most voters" in t.run("status", codes=(0, 1)), "status flags two and one")


def main(bench: harness.Bench, args: argparse.Namespace) -> None:
    t = TwoHosts(bench)
    try:
        t.found()
        if harness.sanitized(bench.build):
            harness.skip_part("wrong clocks", "a sanitizer and a clock both want to load first")
            for node in t.nodes.values():
                t.ledger.start(node)
        else:
            wrong_clocks(t)
        hosts_are_named(t)
        receipts_survive(t)
        outsider_reads_nothing(t)
        voters_are_warned(t)
        outsider_votes(t)
        outsider_sees_contract(t)
        host_is_lost(t)
        layout_is_reported(t)
    finally:
        t.ledger.close()


if __name__ == "__main__":
    harness.main(main)
