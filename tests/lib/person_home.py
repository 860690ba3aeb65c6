"""A person at home: the command with her profile and her key."""
import json
import os
import shutil
import subprocess

from harness import check
from persons_town import grpc, reason


class Home:
    """The command, in a folder with a profile and one key."""

    def __init__(self, town, party, *options):
        self.cli, self.folder = town.bench.cli, os.path.join(town.bench.folder, party)
        said = town.bench.json("party", "write-profile", party, "--dir", self.folder, *options)
        shutil.copy(town.profile["parties"][party], said["key"])

    def start(self, *words):
        return subprocess.Popen([self.cli, *words, "--profile", "profile.json"], cwd=self.folder,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def run(self, *words, code=0):
        process = self.start(*words)
        said = process.communicate(timeout=120)[0]
        assert process.returncode == code, f"{words}: exit {process.returncode}: {said}"
        return said

    def looks(self, code=0):
        nodes = json.loads(self.run("access-log", "show", "--json",
                                    "--deadline", "1" if code else "20", code=code))["nodes"]
        return sorted((n["node"], x["reader"], x["kind"]) for n in nodes for x in n["looks"])


def ends(reader, why, cause):
    stream = reader.start("Ledger/Watch")
    stream.next()
    cause()
    try:
        end = list(stream)
    except grpc.RpcError as error:
        end = [reason(error), why in error.details()]
    check(end == ["SESSION_ENDED", True] and reader.ask("Operator/Status") == "SESSION_ENDED",
          f"a session ends, and its watch: {why}")
