"""A ledger as institutions run it: founded with `concordat found`, each with only its own keys."""
import itertools
import json
import os
import shutil
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import harness

ORIGIN = "concordat.example/valley"
PARTY = "pmo.roquefort"  # of the first institution; contracts/transfer.rules names it
HOST = "127.0.0.1"
PATIENCE_S = 90
# A snapshot cuts the whole log, so that later nodes cannot replay the ledger from it.
SETTINGS = {"checkpoint_bytes": 65536, "log_tail_bytes": 0, "log_segment_bytes": 1 << 20,
            "workers": 1}


def eventually(attempt):
    deadline = time.monotonic() + PATIENCE_S
    while True:
        try:
            return attempt()
        except AssertionError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.3)


def parallel(function, items, jobs=None):
    with ThreadPoolExecutor(jobs) as pool:
        return list(pool.map(function, items))


def new_addresses():
    return [f"{HOST}:{port}" for port in harness.lab_module.free_ports(2, 0)]


@dataclass
class Node:
    name: str
    folder: Path
    client: str
    peer: str
    process: subprocess.Popen = None

    @property
    def config(self):
        return self.folder / "node.yaml"

    def configure(self, **settings):
        kept = [line for line in self.config.read_text().splitlines(True)
                if line.partition(":")[0] not in settings]
        self.config.write_text("".join(kept + [f"{k}: {v}\n" for k, v in settings.items()]))

    def address_options(self):
        return ["--peer", self.peer, "--client", self.client]

    def key_options(self):
        return ["--certificate", self.folder / "node.crt",
                "--head-key", self.folder / "head.key.pub"]

    def stop(self):
        self.process.terminate()
        assert self.process.wait(PATIENCE_S) == 0, f"{self.folder} did not stop cleanly"

    def kill(self):
        self.process.kill()
        self.process.wait()


@dataclass
class Institution:
    name: str
    folder: Path
    ca: Path  # the directory of its current CA
    node: Node = None

    @property
    def profile(self):
        return self.folder / "profile.json"

    @property
    def governance_key(self):
        return self.folder / "institution/governance.key"


class Consortium:
    def __init__(self, build, folder):
        self.cli = harness.lab_module.binary(build, "concordat")
        self.daemon = harness.lab_module.binary(build, "concordatd")
        self.folder = Path(folder)
        self.folder.mkdir()
        self.institutions, self.processes = [], []
        self.numbers = itertools.count(1)
        self.build, self.environment, self.days_ahead = build, None, 0

    def preload_clock(self):
        """From now on, its programs read a clock that wait_days moves."""
        (self.folder / "clock").write_text(f"{0:<20}")
        self.environment = {**os.environ, "CLOCK": str(self.folder / "clock"),
                            "LD_PRELOAD": f"{self.build}/tests/faulty/wrong_clock.so"}

    def wait_days(self, days):
        self.days_ahead += days
        with open(self.folder / "clock", "r+", encoding="ascii") as file:  # it is mapped
            file.write(f"{self.days_ahead * 86400:<20}")
        for owner in self.institutions:
            if owner.node.process.poll() is None:
                harness.wait_for(lambda: self.json("clock", "show", "--node", owner.node.name,
                                                   profile=owner.profile),
                                 "ledger time follows the clocks", harness.clocks_followed)

    def date(self, days):
        return time.strftime("%F", time.gmtime(time.time() + (self.days_ahead + days) * 86400))

    def new_path(self, stem):
        return self.folder / f"{stem}{next(self.numbers)}"

    def run(self, *words, profile=None, codes=(0,), program=None):
        """Returns the command's output, and keeps a transcript in commands.log."""
        words = [str(word) for word in (*words, *(["--profile", profile] if profile else []))]
        done = subprocess.run([program or self.cli, *words], cwd=self.folder, capture_output=True,
                              text=True, stdin=subprocess.DEVNULL, timeout=3 * PATIENCE_S,
                              env=self.environment)
        report = f"{' '.join(words)}: exit {done.returncode}\n{done.stdout[-1500:]}{done.stderr}"
        with open(self.folder / "commands.log", "a", encoding="utf-8") as log:
            log.write(f"$ {time.strftime('%T')} {report}\n")
        assert done.returncode in codes, report
        return done.stdout

    def json(self, *words, **options):
        return json.loads(self.run(*words, "--json", **options))

    def found(self, names, finish_options=lambda name: [], keys_options=lambda name: [],
              addresses=lambda name: new_addresses(),
              contracts=(f"{harness.ROOT}/contracts/transfer.rules",)):
        for name in names:
            folder = self.folder / name
            node = Node(name, folder / "node", *addresses(name))
            host, _, client_port = node.client.partition(":")
            self.run("founding", "keygen", name, "--origin", ORIGIN, "--host", host,
                     "--dir", folder, "--client-port", client_port,
                     "--peer-port", node.peer.split(":")[1], "--officer", "clerk",
                     "--no-passphrase", *([] if self.institutions else ["--party", PARTY]),
                     *keys_options(name))
            self.institutions.append(Institution(name, folder, folder / "institution", node))
        self.run("founding", "join", *[f"{name}/{name}-founder.json" for name in names],
                 "--zone", "Europe/Paris",
                 *(f"--contract={path}" for path in contracts))
        for name in names:
            self.run("founding", "sign", "genesis.bin", "--dir", name, "--yes")
        for name in names:
            self.run("founding", "finish", *[f"{other}.sig" for other in names], "--dir", name,
                     *finish_options(name))
        shutil.copytree(self.institutions[0].node.folder, self.folder / "template",
                        ignore=shutil.ignore_patterns("*.key*", "*.crt", "*.json"))

    def certify(self, owner, node, *options):
        self.run("node", "keygen", node.name, "--institution-dir", owner.ca, "--dir", node.folder,
                 "--host", HOST, *options)

    def new_node(self, owner, name, addresses):
        node = Node(name, self.new_path(f"{owner.name}/node"), *addresses)
        shutil.copytree(self.folder / "template", node.folder)
        self.certify(owner, node)
        node.configure(institution=owner.name, node=name)
        return node

    def start(self, node):
        node.configure(listen_client=node.client, listen_peer=node.peer, **SETTINGS)
        self.start_unchanged(node)

    def start_unchanged(self, node):
        with open(node.folder / "node.log", "ab") as log:
            node.process = subprocess.Popen([self.daemon, "--config", node.config], stderr=log,
                                            stdin=subprocess.DEVNULL, env=self.environment)
        self.processes.append(node.process)

    def join(self, node, profile):
        table = self.run("node", "list", "--bootstrap", profile=profile)
        (node.folder / "nodes.txt").write_text(table)
        node.configure(bootstrap="nodes.txt")
        self.start(node)

    def decide(self, signers, *words):
        """Collects signatures in a file. Nodes refuse some changes until all links are up."""
        request = self.new_path("request")
        self.run(*words, "--out", request, profile=signers[0].profile)
        for signer in signers[1:]:
            self.run("request", "sign", request, "--key", signer.governance_key)
        eventually(lambda: self.run("submit", request, profile=signers[0].profile))

    def wait_healthy(self):
        """Until every operator sees exactly the expected nodes, and no alarm."""
        def look(operator):
            for node in (i.node for i in self.institutions if i.node.process):
                if node.process.poll() is not None:
                    raise RuntimeError(f"{node.folder} exited with {node.process.returncode}")
            status = self.json("status", profile=operator.profile, codes=(0, 1))
            alarms = [a for a in status["alarms"] if a["code"] != "disk-slow"]  # a busy test host
            assert not alarms and not status["pending"], (alarms, status["pending"])
            assert sorted(n["name"] for n in status["nodes"] if n["connected"]) == sorted(
                i.node.name for i in self.institutions), status["nodes"]
            return status
        status = eventually(lambda: look(self.institutions[0]))
        parallel(lambda operator: eventually(lambda: look(operator)), self.institutions[1:])
        return status

    def close(self):
        for process in self.processes:
            process.kill()
            process.wait()
