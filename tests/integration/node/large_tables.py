"""What a ledger costs after many years: ten million rows in a table, 180 closed months.

Some ten minutes; the full tier runs a twentieth of it.
Reading a row of the full table costs at most twice what it cost at a
hundredth of it, the nodes keep to their memory, and the ledger can be audited and exported.
"""
import datetime
import os
import random
import statistics
import subprocess
import time

import harness
import lab_client
import transfer_load
from bulk_rows import PARTS, PEOPLE, deploy, fill, submit
from harness import check, note

READS = 2000
CONSUMERS, PRODUCERS = 150, 20
MEMORY_MB = 512  # docs/reference/configuration.md, memory_mib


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
            cpu = transfer_load.cpu_seconds(bench, name)
        no, part, who = (draw.randrange(n) for n in (events, PARTS, PEOPLE))
        place = f"entry[{no}, {part}, c{who:03}]"
        began = time.perf_counter_ns()
        reply = rows(access.query.RowsRequest(contract="rows.roquefort", place=place, local=True))
        took.append(time.perf_counter_ns() - began)
        assert len(reply.rows) == 1, place
    cpu = transfer_load.cpu_seconds(bench, name) - cpu
    channel.close()
    return statistics.median(took[READS:]) / 1000, cpu * 1e6 / READS


def close_months(bench, months):
    """One quarter-hour of all members and producers a month, then its close."""
    text = harness.contract_for(bench.folder, "2005-01-01", "Europe/Paris")
    bench.run("contract", "deploy", text)
    made = [f"p{i:02}" for i in range(PRODUCERS)]
    used = [f"c{i:03}" for i in range(CONSUMERS)]
    submit(bench, "solar.roquefort", "admit", transfer_load.PARTY,
           [{"meter": m, "price": "0.12 EUR/kWh"} for m in made] + [{"meter": m} for m in used])
    for month in range(months):
        day = datetime.date(2010 + month // 12, 1 + month % 12, 1)
        submit(bench, "solar.roquefort", "metering", "enedis",
               [{"start": f"{day}T10:00:00Z",
                 "made": [{"meter": m, "energy": "9000 Wh"} for m in made],
                 "used": [{"meter": m, "energy": "1500 Wh"} for m in used]}])
        submit(bench, "solar.roquefort", "close", transfer_load.PARTY, [{"period": str(day)}])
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
    transfer_load.level(bench, 300)
    name = bench.leader()
    many = read_rows(bench, access, name, events)
    said = f"a row: {few[0]:.0f} us and {few[1]:.0f} us of CPU at a hundredth, " \
           f"{many[0]:.0f} and {many[1]:.0f} of {args.rows} rows"
    check(many[0] <= 2 * few[0] and many[1] <= 2 * few[1], said)
    for node in bench.nodes:
        now, peak = transfer_load.memory_mb(bench, node)
        check(peak <= MEMORY_MB, f"{node}: {now} MB now, {peak} MB at most, under {MEMORY_MB}")
    own = bench.nodes[0]  # blocks are for officers of the institution that runs the node
    timed(bench, "ledger", "audit", own, "--deadline", "60")
    timed(bench, "ledger", "export", os.path.join(bench.folder, "export"), own, "--deadline", "60")
    done = subprocess.run(["du", "-sm", os.path.join(bench.folder, "export")], capture_output=True,
                          text=True, check=True)
    print(f"the export takes {done.stdout.split()[0]} MiB")


if __name__ == "__main__":
    harness.main(main, strict_reads=False, rows=10000000, months=180)
