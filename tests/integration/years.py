#!/usr/bin/env python3
"""What a ledger costs after many years: ten million rows in a table, 180 closed months.

Some ten minutes; the full tier runs a twentieth of it.
Reading a row of the full table costs at most twice what it cost at a
hundredth of it, the nodes keep to their memory, and the ledger can be audited and exported.
"""
import datetime
import json
import os
import random
import statistics
import subprocess
import time

import harness
import lab_client
import restart
from harness import check, note

PEOPLE, PARTS = 500, 10  # rows of one event: each of so many people, in so many parts
READS = 2000
CONSUMERS, PRODUCERS = 150, 20
MEMORY_MB = 512  # docs/OPERATING.md, memory_mib
ROWS = f"""rules 1
contract rows.roquefort version 1 effective 2010-01-01
"Many rows"
party office = "pmo.roquefort"
table entry [no: int, part: int, who: party] {{ text: string(40) }}
on enter(no: int, who: list<party, max {PEOPLE}>) signed by office dated day(now, "Europe/Paris") {{
  clause 1 "Each person has an entry in each part"
  for part in [{", ".join(map(str, range(PARTS)))}] {{
    for person in who {{ set entry[no, part, person] = {{ text: "as agreed" }} }}
  }}
}}
"""


def deploy(bench):
    path = os.path.join(bench.folder, "rows.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(ROWS)
    bench.run("contract", "deploy", path)


def people():
    return [f"c{i:03}" for i in range(PEOPLE)]


def submit(bench, contract, action, party, events):
    path = os.path.join(bench.folder, "events")
    with open(path, "w", encoding="utf-8") as f:
        f.writelines(json.dumps({"args": args}) + "\n" for args in events)
    bench.run("submit", contract, action, "--events", path, "--as", party, "--deadline", "120",
              timeout=300, profile=bench.role(party))


def fill(bench, first, last):
    """Rows of events number first to last - 1."""
    began = time.time()
    for no in range(first, last, 10):
        submit(bench, "rows.roquefort", "enter", restart.PARTY,
               [{"no": n, "who": people()} for n in range(no, min(no + 10, last))])
        if no % 200 == 0:
            print(f"{no * PEOPLE * PARTS} rows, {time.time() - began:.0f} s", flush=True)


def read_rows(bench, access, name, events):
    """Median latency in us, and CPU of the node in us, of reading one row."""
    draw = random.Random(events)
    channel = lab_client.grpc.secure_channel(access.nodes[name], access.credentials)
    rows = channel.unary_unary("/concordat.v1.Query/Rows",
                               request_serializer=access.query.RowsRequest.SerializeToString,
                               response_deserializer=access.query.RowsReply.FromString)
    took, cpu = [], 0
    for i in range(2 * READS):
        if i == READS:  # the first half brings into memory what a running node has there
            cpu = restart.cpu_seconds(bench, name)
        no, part, who = (draw.randrange(n) for n in (events, PARTS, PEOPLE))
        place = f"entry[{no}, {part}, c{who:03}]"
        began = time.perf_counter_ns()
        reply = rows(access.query.RowsRequest(contract="rows.roquefort", place=place, local=True))
        took.append(time.perf_counter_ns() - began)
        assert len(reply.rows) == 1, place
    cpu = restart.cpu_seconds(bench, name) - cpu
    channel.close()
    return statistics.median(took[READS:]) / 1000, cpu * 1e6 / READS


def close_months(bench, months):
    """One quarter-hour of all members and producers a month, then its close."""
    text = harness.contract_for(bench.folder, "2005-01-01", "Europe/Paris")
    bench.run("contract", "deploy", text)
    made = [f"p{i:02}" for i in range(PRODUCERS)]
    used = [f"c{i:03}" for i in range(CONSUMERS)]
    submit(bench, "solar.roquefort", "admit", restart.PARTY,
           [{"meter": m, "price": "0.12 EUR/kWh"} for m in made] + [{"meter": m} for m in used])
    for month in range(months):
        day = datetime.date(2010 + month // 12, 1 + month % 12, 1)
        submit(bench, "solar.roquefort", "metering", "enedis",
               [{"start": f"{day}T10:00:00Z",
                 "made": [{"meter": m, "energy": "9000 Wh"} for m in made],
                 "used": [{"meter": m, "energy": "1500 Wh"} for m in used]}])
        submit(bench, "solar.roquefort", "close", restart.PARTY, [{"period": str(day)}])
        if month % 12 == 0:
            print(f"{day}", flush=True)


def timed(bench, *arguments):
    began = time.time()
    done = bench.run(*arguments, timeout=3600, profile=bench.officer())
    last = (done.stdout + done.stderr).strip().splitlines()[-1]
    note(f"{arguments[0]} after {time.time() - began:.0f} s: {last}")


def main(bench, args):
    """Rows and months, what reading them costs, audit and export."""
    bench.up(3)
    deploy(bench)
    access = lab_client.Access(bench.lab.folder, bench.folder)
    events = args.rows // (PEOPLE * PARTS)
    fill(bench, 0, max(1, events // 100))
    name = bench.leader()
    few = read_rows(bench, access, name, max(1, events // 100))
    fill(bench, max(1, events // 100), events)
    close_months(bench, args.months)
    restart.level(bench, 300)
    name = bench.leader()
    many = read_rows(bench, access, name, events)
    said = f"a row: {few[0]:.0f} us and {few[1]:.0f} us of CPU at a hundredth, " \
           f"{many[0]:.0f} and {many[1]:.0f} of {args.rows} rows"
    check(many[0] <= 2 * few[0] and many[1] <= 2 * few[1], said)
    for node in bench.nodes:
        now, peak = restart.memory_mb(bench, node)
        check(peak <= MEMORY_MB, f"{node}: {now} MB now, {peak} MB at most, under {MEMORY_MB}")
    own = bench.nodes[0]  # blocks are for officers of the institution that runs the node
    timed(bench, "audit", own, "--deadline", "60")
    timed(bench, "export", os.path.join(bench.folder, "export"), own, "--deadline", "60")
    done = subprocess.run(["du", "-sm", os.path.join(bench.folder, "export")], capture_output=True,
                          text=True, check=True)
    print(f"the export takes {done.stdout.split()[0]} MiB")


if __name__ == "__main__":
    harness.main(main, strict_reads=False, rows=10000000, months=180)
