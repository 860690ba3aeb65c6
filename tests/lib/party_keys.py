"""Registers further parties and keys in a lab."""
import json
import os

import lab_client


def add_key(bench, name):
    """One more key of the party that pays: its file."""
    key = os.path.join(bench.folder, name + ".key")
    bench.run("key", "new", lab_client.PARTY, "--out", key)
    bench.run("key", "add", lab_client.PARTY, "--key", key + ".pub", "--as", "ville.officer")
    return key


def register(bench, name, institution):
    """A party with its key in the lab's profile."""
    key = bench.lab.path("parties", name + ".key")
    bench.run("key", "new", name, "--out", key)
    bench.run("party", "add", name, "--key", key + ".pub", "--as", institution + ".officer")
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    profile["parties"][name] = os.path.join("parties", name + ".key")
    with open(bench.lab.profile, "w", encoding="utf-8") as f:
        json.dump(profile, f)
