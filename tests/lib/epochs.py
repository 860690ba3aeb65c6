"""Destroys a lab's nodes, and starts new ones from a recovery document."""
import json
import os
import shutil
import time

from harness import check


class Epoch:
    """New nodes at the old addresses, with keys and data directories of their own."""

    def __init__(self, bench, number, source):
        self.bench, self.number, self.source = bench, number, source
        self.document = bench.lab.path(f"recovery{number}.request")
        self.configs = {}
        nodes = []
        for name in bench.nodes:
            with open(bench.lab.path(name, "node.yaml"), encoding="utf-8") as f:
                self.configs[name] = f.read()
            bench.run("node", "keygen", name, "--institution-dir", bench.lab.path(name, "keys"),
                      "--dir", bench.lab.path(name, f"node{number}"), "--host", "127.0.0.1")
            said = dict(line.split(": ", 1) for line in self.configs[name].splitlines()
                        if ": " in line)
            nodes.append({"institution": name, "name": name, "peer": said["listen_peer"],
                          "client": said["listen_client"],
                          "certificate": f"{name}/node{number}/node.crt",
                          "head_key": f"{name}/node{number}/head.key.pub"})
        with open(bench.lab.path("nodes.json"), "w", encoding="utf-8") as f:
            json.dump({"nodes": nodes}, f)

    def key(self, name):
        return self.bench.lab.path(name, "keys", "governance.key")

    def data(self, name):
        return self.bench.lab.path(name, f"data{self.number}")

    def propose(self, *arguments, **options):
        first = self.bench.nodes[0]
        return self.bench.json("recovery", "propose", self.source, "--nodes",
                               self.bench.lab.path("nodes.json"), "--institution", first, "--key",
                               self.key(first), "--out", self.document, *arguments, **options)

    def sign(self, name, **options):
        return self.bench.run("recovery", "sign", self.document, "--key", self.key(name), **options)

    def begin(self, name, *arguments, source=None, document=None, **options):
        return self.bench.run("recovery", "start", document or self.document, source or self.source,
                              "--data", self.data(name), "--json", *arguments, **options)

    def configure(self):
        for name, text in self.configs.items():
            lines = []
            for line in text.splitlines():
                key, _, value = line.partition(": ")
                if key in ("certificate", "private_key"):
                    line = f"{key}: node{self.number}/{os.path.basename(value)}"
                lines.append(f"data: data{self.number}" if key == "data" else line)
            with open(self.bench.lab.path(name, "node.yaml"), "w", encoding="utf-8") as f:
                f.write("\n".join(lines) + "\n")

    def start(self):
        self.configure()
        for name in self.configs:
            self.bench.start(name)

    def run(self):
        """From the first signature to a ledger that answers."""
        began = time.time()
        self.sign(self.bench.nodes[1])
        first, *others = self.bench.nodes
        digests = {json.loads(self.begin(first).stdout)["state_digest"]}
        for name in others:  # from what the first one has made, as if that were sent to them
            said = self.begin(name, source=self.data(first)).stdout
            digests.add(json.loads(said)["state_digest"])
        check(len(digests) == 1, "each institution makes the same state")
        self.start()
        self.bench.wait_well()
        facts = self.bench.facts()
        check(facts["epoch"] == self.number and facts["epoch_size"] == facts["size"] - 1,
              f"epoch {self.number} begins with {facts['epoch_size']} records, "
              f"{time.time() - began:.1f} s after the second signature")


def watch_on(bench, last, **options):
    """Goes on behind a record that was seen."""
    return bench.run("ledger", "watch", "--from", str(last["position"] + 1),
                     "--digest", last["digest"], "--json", **options)


def burn(bench, folder):
    """All nodes end at once; their data is out of their way."""
    for name in bench.nodes:
        bench.kill(name)
    for name in bench.nodes:
        with open(bench.lab.path(name, "node.yaml"), encoding="utf-8") as f:
            data = next(line for line in f if line.startswith("data: ")).split()[1]
        os.makedirs(os.path.join(bench.folder, folder), exist_ok=True)
        shutil.move(bench.lab.path(name, data), os.path.join(bench.folder, folder, name))
