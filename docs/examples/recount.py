#!/usr/bin/env python3
"""Recounts a secret ballot from its archive. Needs only Python and belenios-tool 3.

1. Every ballot is on the roll, is not a copy, and passes `verify-ballot`.
2. `compute-encrypted-tally` gives the archive's tally.
3. `verify` accepts the trustees' keys, the decryption and the result.

Compare the printed SHA-256 and votes with the result page. Exits with 1 if a step fails.
"""
import argparse
import base64
import hashlib
import json
import os
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path
from typing import Any


def require(condition: bool, problem: str) -> None:
    if not condition:
        raise ValueError(problem)


def tool(folder: Path, *words: str) -> bytes:
    done = subprocess.run([os.environ.get("BELENIOS_TOOL", "belenios-tool"), *words], cwd=folder,
                          stdin=subprocess.DEVNULL, capture_output=True)
    require(done.returncode == 0, f"{words[1]}: {done.stderr.decode(errors='replace').strip()}")
    return done.stdout


class Archive:
    def __init__(self, path: Path) -> None:
        self.data: dict[str, bytes] = {}
        self.events: list[Any] = []
        parent = None
        with tarfile.open(path, "r:") as tar:
            for member in tar.getmembers()[1:]:
                file = tar.extractfile(member)
                content = file.read() if file else b""
                name = hashlib.sha256(content).hexdigest()
                if member.name == f"{name}.event.json":
                    self.events.append(json.loads(content))
                    require(self.events[-1].get("parent") == parent, "an event is missing")
                    parent = name
                else:
                    require(member.name == f"{name}.data.json", f"{member.name!r} was altered")
                    self.data[name] = content
        self.setup = {part: self.data[name] for part, name in self.single("Setup").items()}

    def payloads(self, kind: str) -> list[bytes]:
        return [self.data[event["payload"]] for event in self.events if event["type"] == kind]

    def single(self, kind: str) -> Any:
        found = self.payloads(kind)
        require(len(found) == 1, f"expected one event {kind}, found {len(found)}")
        return json.loads(found[0])


def verify_ballot(setup: dict[str, bytes], credential: str, ballot: bytes) -> None:
    """The tool judges new ballots, so it gets an empty archive with just this credential."""
    files = {"election.json": setup["election"], "trustees.json": setup["trustees"],
             "public_creds.json": json.dumps([credential]).encode(), "ballot": ballot}
    with tempfile.TemporaryDirectory() as folder:
        for name, content in files.items():
            Path(folder, name).write_bytes(content + b"\n")
        tool(Path(folder), "archive", "init")
        tool(Path(folder), "election", "verify-ballot", "--ballot", "ballot")


def check_ballots(archive: Archive) -> set[str]:
    """Returns the trackers of the ballots that count."""
    roll = set(json.loads(archive.setup["credentials"]))
    require(all(len(entry) == 64 for entry in roll), "the roll has weights or names")
    ballots = archive.payloads("Ballot")
    require(len(set(ballots)) == len(ballots), "a ballot appears twice")
    last = {}
    for ballot in ballots:
        credential = json.loads(ballot)["credential"]
        require(credential in roll, f"{credential!r} is not on the roll")
        verify_ballot(archive.setup, credential, ballot)
        last[credential] = base64.b64encode(hashlib.sha256(ballot).digest()).decode().rstrip("=")
    print(f"1. {len(ballots)} valid ballots from {len(last)} of {len(roll)} voters")
    return set(last.values())


def recount(path: Path, trackers: list[str]) -> None:
    with path.open("rb") as file:
        print("SHA-256:", hashlib.file_digest(file, "sha256").hexdigest())
    archive = Archive(path)
    votes = archive.single("Result")["result"][0]
    counted = check_ballots(archive)
    for tracker in trackers:
        require(tracker in counted, f"the ballot {tracker} is not counted")
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "election.bel").symlink_to(path.resolve())
        summary = tool(Path(folder), "election", "compute-encrypted-tally").splitlines()[1]
        require(json.loads(summary) == archive.single("EncryptedTally"),
                "the tally is not the sum of the ballots")
        print("2. the tally is their sum")
        tool(Path(folder), "election", "verify", "--skip-ballot-check")
        print("3. the result is its decryption")
    for count, name in zip(votes, json.loads(archive.setup["election"])["questions"][0]["answers"]):
        print(f"{count:7}  {name!r}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("archive", type=Path, help="the .bel file")
    parser.add_argument("trackers", nargs="*", default=[], help="ballots that must be counted")
    args = parser.parse_args()
    try:
        recount(args.archive, args.trackers)
    except (OSError, ValueError, LookupError, TypeError, tarfile.TarError) as problem:
        sys.exit(f"recount: FAILED: {problem}")
    print("recount: passed")


if __name__ == "__main__":
    main()
