"""Takes and verifies backups of a lab's node."""
import json
import os


def files_of(folder):
    return [os.path.join(where, f) for where, _, files in os.walk(folder) for f in files]


def take(bench, node, folder, *options, rate=4096):
    return bench.json("backup", "new", folder, "--config", bench.lab.path(node, "node.yaml"),
                      "--rate", str(rate), *options)


def verify(bench, folder, *options, code=0):
    done = bench.run("backup", "verify", folder, *options, "--json", code=code)
    return json.loads(done.stdout) if done.stdout else {"text": done.stderr}
