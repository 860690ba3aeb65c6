"""CPU and memory for a community's month, from the grid operator's file to the invoices."""
import argparse
import json
import os
import random
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import french
import harness  # type: ignore[import]
import measure
from facts import Trouble

CONTRACT, MANAGER = "solar.bench", "bench.office"
RATIO_MAX, MEMORY_MIB_MAX = 12, 512
COLUMNS = ("time", "meter", "consumption", "production", "allocation")


def write_files(home: Path, members: int) -> dict[int, int]:
    """Every tenth member also produces. Returns each member's allocation in Wh."""
    draw, allocated = random.Random(1), dict.fromkeys(range(1, members + 1), 0)
    details = "Feldweg 1;4020;Linz;AT;ATU12345675;Exempt;AT611904300234573201"
    rows = ["member number;name;street;postcode;city;country;vat;note;iban;meter;price",
            f"organiser;Community;{details}"]
    for n in allocated:
        rows.append(f"{n};Member {n};{details};AT{n:031}")
        if n % 10 == 0:
            rows.append(f"{n};Member {n};{details};AT9{n:030};0.10")
    (home / "members.csv").write_text("\n".join(rows), "utf-8")
    with open(home / "july.csv", "w", encoding="utf-8") as file:
        print(*COLUMNS, sep=",", file=file)
        for slot in range(31 * 96):
            start = f"2026-07-{slot // 96 + 1:02}T{slot // 4 % 24:02}:{slot % 4 * 15:02}:00+02:00"
            sun = 28 <= slot % 96 < 76
            for n in allocated:
                used = draw.getrandbits(8)
                local = used // 2 * sun
                allocated[n] += local
                file.write(f"{start},AT{n:031},{used},,{local}\n")
                if n % 10 == 0:
                    file.write(f"{start},AT9{n:030},,{(1300 + used) * sun},\n")
    return allocated


def command(bench: Any, home: Path, words: list[str]) -> tuple[float, int]:
    """Runs it as the manager. Returns its CPU seconds and peak MiB."""
    with open(home / "output", "wb") as out, open(home / "errors", "wb") as errors:
        child = subprocess.Popen([os.path.abspath(bench.cli), *words, "--json",
                                  "--profile=profile.json"], cwd=home, stdout=out, stderr=errors)
    _, child.returncode, usage = os.wait4(child.pid, 0)
    if child.returncode != 0:
        raise Trouble(f"{' '.join(words)}: {(home / 'errors').read_text('utf-8')}")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss // 1024


def check_invoices(home: Path, allocated: dict[int, int]) -> None:
    bills = {b["party"]: b for b in map(json.loads, (home / "output").read_bytes().splitlines())}
    for n, wh in allocated.items():
        invoice, = bills[f"{CONTRACT}.m{n}"]["bought"]
        net = (wh * 12 + 500) // 1000
        if ((invoice["lines"][0]["mwh"], invoice["gross_cents"]) != (wh * 1000, (net * 6 + 2) // 5)
                or not (home / "bills" / f"{invoice['file']}.pdf").exists()):
            raise Trouble(f"member {n} was allocated {wh} Wh, but got {invoice}")


def month(bench: Any, members: int) -> dict[str, Any]:
    home = Path(bench.folder, "manager")
    bench.strict_reads = True
    bench.up(3, election_ms=3000)
    bench.run("community", "new", "bench", f"--dir={home}", "--country=AT", "--shares=operator",
              "--effective=2026-07-01", "--price=0.12", "--fee=0", "--json")
    bench.run("party", "add", MANAGER, f"--key={home}/{MANAGER}.key.pub", "--as=ville.officer")
    bench.run("contract", "deploy", f"{home}/bench.rules")
    allocated = write_files(home, members)
    before, began = measure.Cost(bench), time.monotonic()
    costs = {name: command(bench, home, [*name.split(), *words]) for name, words in {
        "community import members": [CONTRACT, "members.csv"],
        "community import readings": [CONTRACT, "july.csv", "--points=members.csv", "--as",
                                      MANAGER, "--unit=Wh", "--stamped=start",
                                      *(f"--column={name}={name}" for name in COLUMNS)],
        "community close": [CONTRACT, "2026-07"],
        "directory store": [CONTRACT, "members.csv"],
        "invoice write": [CONTRACT, "2026-07", "--out=bills"],
    }.items()}
    seconds = time.monotonic() - began
    measure.level(bench)
    after = measure.Cost(bench)
    costs["nodes"] = after.cpu - before.cpu, max(after.peak)
    check_invoices(home, allocated)
    cpu = sum(spent for spent, _ in costs.values())
    return {"figure": "invoices", "what": f"{members} members", "summary": f"{cpu:.1f} s of CPU",
            "seconds": round(seconds, 1), "cpu_s": round(cpu, 2),
            "cpu_s_by_part": {name: round(spent, 2) for name, (spent, _) in costs.items()},
            "rss_peak_mb": [peak for _, peak in costs.values()]}


def suite_invoices(outer: Any, args: argparse.Namespace) -> Iterator[dict[str, object]]:
    if "french" in args.variants:
        yield from french.invoice_figures(outer.folder, args)
    figures = []
    for members in args.invoices // 10, args.invoices:
        bench = harness.Bench(args.build, os.path.join(outer.folder, f"invoices{members}"))
        try:
            figures.append(month(bench, members))
        finally:
            bench.down()
        yield figures[-1]
    ratio, peak = figures[1]["cpu_s"] / figures[0]["cpu_s"], max(figures[1]["rss_peak_mb"])
    if ratio > RATIO_MAX or peak >= MEMORY_MIB_MAX:
        raise Trouble(f"ten times the members take {ratio:.1f} times the CPU, and {peak} MiB")
    yield {"figure": "invoices", "what": "ten times the members", "ratio": round(ratio, 1),
           "summary": f"{ratio:.1f} times the CPU"}
