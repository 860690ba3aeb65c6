"""What both energy demos do with readings: generate them, survey files, and import them."""
import csv
import dataclasses
import json
import re
import subprocess
import time
from collections.abc import Callable, Sequence
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import IO
from zoneinfo import ZoneInfo

from apps.common.demo import ROOT, Failure, execute

CONSUMERS, PRODUCERS = 28, 6
DOWNTIME_SECONDS = 3

# Consumption in a quarter-hour, in Wh, for each hour of a day.
HOME = [28, 24, 22, 22, 24, 32, 62, 96, 84, 60, 54, 62,
        92, 80, 58, 54, 62, 90, 142, 160, 138, 104, 70, 42]
SHOP = [12, 12, 12, 12, 14, 24, 60, 120, 190, 220, 225, 220,
        190, 205, 220, 215, 200, 170, 110, 50, 24, 16, 12, 12]


class Numbers:
    """The same numbers on every machine: a linear congruential generator, Knuth's constants."""

    def __init__(self, seed: int) -> None:
        self.state = seed

    def below(self, limit: int) -> int:
        self.state = (self.state * 6364136223846793005 + 1442695040888963407) % 2**64
        return (self.state >> 33) % limit


def month_bounds(day: date) -> tuple[date, date]:
    first = day.replace(day=1)
    return first, (first + timedelta(days=32)).replace(day=1)


def instant(day: date, zone: ZoneInfo) -> int:
    return int(datetime(day.year, day.month, day.day, tzinfo=zone).timestamp())


def generate(path: str | Path, zone: ZoneInfo, months: int = 1, consumers: int = CONSUMERS,
             producers: int = PRODUCERS) -> None:
    """Writes every quarter-hour of the last whole months, in Wh."""
    first = following = datetime.now(zone).date().replace(day=1)
    for _ in range(months):
        first = (first - timedelta(days=1)).replace(day=1)
    points = [f"c{i:02d}" for i in range(1, consumers + 1)] + \
             [f"p{i:02d}" for i in range(1, producers + 1)]
    numbers = Numbers(20220701)
    size = {p: 600 + numbers.below(900) for p in points}  # in thousandths of the usual one
    with open(path, "w", encoding="utf-8") as f:
        f.write("ts," + ",".join(points) + "\n")
        clouds = 700
        for ts in range(instant(first, zone), instant(following, zone), 900):
            when = datetime.fromtimestamp(ts, zone)
            minute = when.hour * 60 + when.minute
            if minute == 0:
                clouds = 250 + numbers.below(750)
            # A parabola between seven and nineteen o'clock with its top at one kilowatt-hour.
            sun = max(0, (minute - 420) * (1140 - minute)) * 1000000 // (360 * 360)
            row = [str(ts)]
            for p in points:
                noise = 800 + numbers.below(400)
                if p[0] == "p":
                    mwh = sun * clouds // 1000 * size[p] // 1000 * noise // 1000
                else:
                    shape = SHOP if p in ("c07", "c19") else HOME
                    mwh = shape[when.hour] * size[p] * noise // 1000
                row.append(f"{mwh // 1000}.{mwh % 1000:03d}".rstrip("0").rstrip("."))
            f.write(",".join(row) + "\n")


@dataclasses.dataclass
class Survey:
    points: list[str]  # sorted; c01, c02, ... consume, and p01, p02, ... produce
    ids: dict[str, str]  # by point, for the meters that the files name by their real ID
    starts: list[int]  # of the intervals, in Unix seconds; sorted


def survey(cli: str | Path, arguments: Sequence[str | Path]) -> Survey:
    """What `concordat community import readings` finds in the files."""
    done = subprocess.run([cli, "community", "import", "readings", *arguments, "--print"],
                          capture_output=True, text=True)
    if done.returncode != 0:
        raise Failure(f"the files cannot be read as they are:\n{done.stderr.rstrip()}")
    rows = list(csv.DictReader(done.stdout.splitlines()))
    names = sorted({row["point"] for row in rows})
    points = [name for name in names if re.fullmatch(r"[cp][0-9]{1,7}", name)]
    ids = {}
    for name in sorted(set(names) - set(points)):
        number = 1 + sum(point[0] == name[0] for point in points)
        while f"{name[0]}{number:02d}" in points:
            number += 1
        points.append(f"{name[0]}{number:02d}")
        ids[points[-1]] = name[1:]
    times = {row["ts_utc"] for row in rows}
    starts = sorted(int(datetime.fromisoformat(text).timestamp()) for text in times)
    return Survey(sorted(points), ids, starts)


def progress(cli: str | Path, lab: Path) -> tuple[int, str | None]:
    """The number of records, and the leader if there is one."""
    done = subprocess.run([cli, "status", "--json", "--profile", lab / "profile.json"],
                          capture_output=True, text=True)
    status = json.loads(done.stdout or "{}")
    leaders = (node["name"] for node in status.get("nodes", []) if node["role"] == "leader")
    return status.get("size", 0), next(leaders, None)


def import_and_kill_leader(command: Sequence[str | Path], lab: Path, days: int,
                           say: Callable[[str], None], log: IO[str]) -> bool:
    """Kills the leader a quarter into the import, and restarts it. True if the import succeeds."""
    begin, _ = progress(command[0], lab)
    process = subprocess.Popen(command, stdout=log, stderr=log)
    try:
        while process.poll() is None:
            time.sleep(0.1)
            size, leader = progress(command[0], lab)
            if leader and size - begin > days // 4 and process.poll() is None:
                say(f"{size - begin} of {days} days are recorded; now the leader dies: "
                    f"kill -9 {leader}")
                execute(ROOT / "deploy/lab", "kill", leader, "--dir", lab)
                time.sleep(DOWNTIME_SECONDS)
                say(f"{leader} comes back; the import went on with the others meanwhile")
                execute(ROOT / "deploy/lab", "start", leader, "--dir", lab)
                return process.wait() == 0
        if process.returncode == 0:
            say("(the import was over before the leader could be killed)")
        return process.returncode == 0
    finally:
        process.kill()
        process.wait()


def wait_for_agreement(cli: str | Path, lab: Path, seconds: int = 60) -> tuple[int, str]:
    """The height and state digest, once all nodes report the same."""
    deadline = time.monotonic() + seconds
    heads = {}
    while time.monotonic() < deadline:
        for name in ("ville", "energie", "social"):
            done = subprocess.run([cli, "status", "--json", "--node", name, "--profile",
                                   lab / "profile.json"], capture_output=True, text=True)
            status = json.loads(done.stdout or "{}")
            heads[name] = (status.get("height"), status.get("digest"))
        if len(set(heads.values())) == 1 and heads["ville"][0]:
            return heads["ville"]
        time.sleep(0.3)
    raise Failure(f"the nodes do not agree: {heads}")
