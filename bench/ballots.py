"""A secret ballot in which everybody votes, compared with the sum of the plain votes.

A sample of the ballots goes through a gateway, which starts a process for each. The rest goes
through `ballot cast`, which makes the same checks.
"""
import argparse
import base64
import contextlib
import hashlib
import json
import random
import resource
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import ballot_voter  # type: ignore[import]
import case_reads
import harness  # type: ignore[import]

from apps.ballot.election import CONTRACT, INSTITUTIONS, OBSERVER, Election, found
from apps.common.demo import Story, execute

OPTIONS, CHOICES, SAMPLE = 10, 3, 30
Figure = dict[str, object]


def commands_cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class Run:
    def __init__(self, story: Any, voters: int) -> None:
        self.story, self.voters = story, voters
        self.election = Election(story, "bench")
        lab = harness.lab_module.Lab(str(story.folder))
        lab.load()
        self.nodes = [lab.pid(name) for name in INSTITUTIONS]
        self.figures: list[Figure] = []
        self.sample: list[str] = []
        self.votes = [0] * OPTIONS

    def note(self, what: str, summary: str, **values: float) -> None:
        self.figures.append({"figure": f"ballot, {self.voters} voters", "what": what,
                             "summary": summary.format(**values), **values})

    def cpu_s(self) -> float:
        return commands_cpu_s() + sum(map(case_reads.cpu_ns, self.nodes)) / 1e9

    @contextlib.contextmanager
    def measure(self, what: str) -> Iterator[None]:
        began, cpu = time.monotonic(), self.cpu_s()
        yield
        self.note(what, "{seconds:.1f} s, {cpu_s:.1f} s of CPU", seconds=time.monotonic() - began,
                  cpu_s=self.cpu_s() - cpu)

    def prepare(self) -> None:
        e, chance = self.election, random.Random(self.voters)
        sheet = "name\n" + "".join(f"Option {n}\n" for n in range(OPTIONS))
        e.create(self.story.write("options.csv", sheet), "--title=Benchmark", "--min=1",
                 f"--seats={CHOICES}", "--meeting")
        with self.measure("codes and roll"):
            codes = e.enrol(self.voters)
        with self.measure("key ceremony"):
            text = e.follow("keys")["text"]
        with open(e.folder / "ballots.jsonl", "w", encoding="ascii") as file:
            for code in codes:
                chosen = chance.sample(range(OPTIONS), chance.randint(1, CHOICES))
                values = [int(n in chosen) for n in range(OPTIONS)]
                self.votes = [a + b for a, b in zip(self.votes, values)]
                ballot = ballot_voter.Voter(text, code).vote(values)
                if len(self.sample) < SAMPLE:
                    self.sample.append(ballot)
                else:
                    print(ballot, file=file)

    def post(self, job: str, **fields: object) -> Any:
        body = json.dumps({"contract": CONTRACT, "id": self.election.name, **fields})
        request = urllib.request.Request(f"{self.story.url()}/desk/ballot-{job}", body.encode(),
                                         {"content-type": "application/json"})
        with urllib.request.urlopen(request, timeout=60) as response:
            return json.load(response)

    def cast(self) -> None:
        e, began = self.election, time.monotonic()
        for ballot in self.sample:
            assert self.post("cast", ballot=ballot)["tracker"] == ballot_voter.tracker(ballot)
        self.note("a ballot through a gateway", "{ms:.0f} ms",
                  ms=1000 * (time.monotonic() - began) / len(self.sample))
        with self.measure("check and cast the others"):
            e.run("cast", e.folder / "ballots.jsonl", party="ville.box")

    def count(self) -> None:
        e = self.election
        e.close()
        cpu = commands_cpu_s()
        with self.measure("first trustee checks and decrypts"):
            e.trustee("count", "ville")
        ours = 1000 * (commands_cpu_s() - cpu) / self.voters
        with self.measure("second trustee, and both reports"):
            status = e.follow("count")
        assert [option["votes"] for option in status["options"]] == self.votes, "wrong result"
        theirs = self.tool_ms(status)
        self.note("CPU per ballot", "{ms:.1f} ms in a whole count; belenios-tool {tool_ms:.1f} ms",
                  ms=ours, tool_ms=theirs)
        assert ours <= theirs, f"{ours:.1f} ms per ballot, but belenios-tool takes {theirs:.1f}"

    def tool_ms(self, status: Any) -> float:
        """`verify-ballot`, less a run that stops before the proofs, at an unknown credential."""
        folder = self.election.folder / "tool"
        folder.mkdir()
        rows = self.story.run("row", "list", CONTRACT, "message[bench,4,1]", "--json",
                              party=OBSERVER)
        trustees = "".join(json.loads(line)["row"]["text"] for line in rows.splitlines())
        roll = [json.loads(ballot)["credential"] for ballot in self.sample]
        (folder / "trustees.json").write_bytes(bytes.fromhex(trustees))
        (folder / "election.json").write_text(status["text"])
        (folder / "public_creds.json").write_text(json.dumps(roll))
        subprocess.run(["belenios-tool", "archive", "init"], cwd=folder, check=True)

        def cpu_s(ballot: str, valid: bool) -> float:
            (folder / "ballot").write_text(ballot)
            before = commands_cpu_s()
            done = subprocess.run(["belenios-tool", "election", "verify-ballot", "--ballot=ballot"],
                                  cwd=folder, capture_output=True)
            assert (done.returncode == 0) == valid, done.stderr
            return commands_cpu_s() - before

        return 1000 * sum(cpu_s(ballot, True) - cpu_s(ballot.replace(own, status["key"]), False)
                          for own, ballot in zip(roll, self.sample)) / len(roll)

    def download(self) -> None:
        """As the result page does."""
        part: Any = {"cursor": {}}
        size, digest, began = 0, hashlib.sha256(), time.monotonic()
        while "cursor" in part:
            part = self.post("archive", cursor=part["cursor"])
            data = base64.b64decode(part["data"])
            digest.update(data)
            size += len(data)
        assert digest.hexdigest() == self.election.status()["archive"], "wrong archive"
        self.note("download the archive", "{mib:.1f} MiB in {seconds:.1f} s", mib=size / 2**20,
                  seconds=time.monotonic() - began)

    def resources(self) -> None:
        peaks = [int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0])
                 for pid in self.nodes]
        self.note("peak memory", "node {node_mib:.0f} MiB, command {command_mib:.0f} MiB",
                  node_mib=max(peaks) / 1024,
                  command_mib=resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss / 1024)
        self.story.lab("stop", "social")
        used = execute("du", "-sk", self.story.folder / "social").split()[0]
        self.note("a node's disk, with its log", "{mib:.0f} MiB", mib=int(used) / 1024)


def suite_ballot(outer: Any, args: argparse.Namespace) -> Iterator[Figure]:
    story = Story(Path(harness.ROOT, "apps/ballot/demo"), Path(outer.folder, "ballot"),
                  Path(args.build).resolve(), ["--no-pages"])
    try:
        found(story, public_jobs_per_s=1000)
        run = Run(story, args.voters)
        for step in run.prepare, run.cast, run.count, run.download, run.resources:
            step()
            yield from run.figures
            run.figures.clear()
    finally:
        story.lab("down")
