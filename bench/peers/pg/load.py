"""load.py SECONDS FILL DATA_DIR...: FILL transfers, then one measured round, on the server of the
PG* variables. Its standbys listen on the following ports."""
import contextlib
import ctypes
import json
import math
import os
import random
import re
import struct
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

ACCOUNTS = 100_000  # as in schema.sql
BATCH = 1000
INT8_OID, BYTEA_OID, COMMAND_OK = 20, 17, 1
SINGLE = f"""\\set debit random(0, {ACCOUNTS - 1})
\\set credit (:debit + random(1, {ACCOUNTS - 1})) % {ACCOUNTS}
\\set cents random(1, 1000)
SELECT transfer(:debit, :credit, :cents);
"""
BATCHED = b"""
WITH input AS MATERIALIZED (
    SELECT * FROM unnest($1::int8[], $2::int8[], $3::int8[], $4::bytea[])
        AS t(debit, credit, cents, payload)),
journal AS (INSERT INTO transfers (debit_id, credit_id, amount, payload) SELECT * FROM input),
postings AS (SELECT debit AS id, -cents AS cents FROM input
             UNION ALL SELECT credit, cents FROM input),
delta AS (SELECT id, sum(cents)::int8 AS cents FROM postings GROUP BY id)
UPDATE accounts SET balance = balance + delta.cents FROM delta WHERE accounts.id = delta.id"""


class Handle(ctypes.c_void_p):
    """A pointer of libpq. ctypes would turn a plain c_void_p into an int."""


libpq = ctypes.CDLL("libpq.so.5")
libpq.PQconnectdb.restype = libpq.PQprepare.restype = libpq.PQexecPrepared.restype = Handle
libpq.PQerrorMessage.restype = ctypes.c_char_p


def check(connection: Handle, result: Handle) -> None:
    if libpq.PQresultStatus(result) != COMMAND_OK:
        raise RuntimeError(libpq.PQerrorMessage(connection).decode())
    libpq.PQclear(result)


def binary_array(oid: int, items: list[bytes]) -> bytes:
    head = struct.pack("!5I", 1, 0, oid, len(items), 1)
    return head + b"".join(struct.pack("!I", len(item)) + item for item in items)


def random_batch(accounts: range) -> list[bytes]:
    rows = [(*random.sample(accounts, 2), random.randrange(1000)) for _ in range(BATCH)]
    numbers = [binary_array(INT8_OID, [struct.pack("!q", n) for n in c]) for c in zip(*rows)]
    return [*numbers, binary_array(BYTEA_OID, [b"\xab" * 192] * BATCH)]


def send_batches(seconds: float, batches: list[list[bytes]], most: float = math.inf) -> int:
    connection = libpq.PQconnectdb(b"")
    check(connection, libpq.PQprepare(connection, b"batch", BATCHED, 4, None))
    texts, ints = ctypes.c_char_p * 4, ctypes.c_int * 4
    count, end = 0, time.monotonic() + seconds
    while time.monotonic() < end and count * BATCH < most:
        arrays = batches[count % len(batches)]
        check(connection, libpq.PQexecPrepared(connection, b"batch", 4, texts(*arrays),
                                               ints(*map(len, arrays)), ints(1, 1, 1, 1), 0))
        count += 1
    libpq.PQfinish(connection)
    return count * BATCH


def batched(clients: int, seconds: int) -> tuple[int, float]:
    """Batches are encoded in advance. Each client has its own accounts, so no locks conflict."""
    span = ACCOUNTS // clients
    work = [[random_batch(range(first, first + span)) for _ in range(200 // clients)]
            for first in range(0, ACCOUNTS, span)]
    began = time.monotonic()
    with ThreadPoolExecutor(clients) as pool:
        count = sum(pool.map(partial(send_batches, seconds), work))
    return count, count / (time.monotonic() - began)


def single(clients: int, seconds: int) -> tuple[int, float]:
    report = subprocess.check_output(["pgbench", "-n", "-Mprepared", "-f-", f"-c{clients}", "-j2",
                                      f"-T{seconds}"], input=SINGLE, text=True)
    count, rate = re.findall(r"(?:actually processed:|tps =) ([\d.]+)", report)
    return int(count), float(rate)


def server_cpu(directories: list[str]) -> float:
    """CPU seconds of the postmasters and their children, running or ended."""
    postmasters = {Path(d, "postmaster.pid").read_text().split()[0] for d in directories}
    ticks = 0
    for path in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            fields = path.read_text().rpartition(")")[2].split()
            if postmasters & {path.parent.name, fields[1]}:
                ticks += sum(map(int, fields[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")


def sql(command: str, port: int) -> str:
    return subprocess.check_output(["psql", "-XAtq", f"-p{port}", "-c", command], text=True).strip()


def finish_background_work(servers: int) -> None:
    """Otherwise vacuum and checkpoints, which come minutes apart, would be in no figure."""
    primary = int(os.environ["PGPORT"])
    sql("VACUUM", primary)
    sql("CHECKPOINT", primary)
    written = sql("SELECT pg_current_wal_flush_lsn()", primary)
    for port in range(primary + 1, primary + servers):
        while sql(f"SELECT pg_last_wal_replay_lsn() >= '{written}'", port) != "t":
            time.sleep(0.2)
        sql("CHECKPOINT", port)


def main() -> None:
    seconds, fill, directories = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:]
    send_batches(math.inf, [random_batch(range(ACCOUNTS)) for _ in range(200)], fill)
    finish_background_work(len(directories))
    workloads: list[tuple[str, int, Callable[[int, int], tuple[int, float]]]] = [
        ("xfer-func", 64, single), ("batch1000", 1, batched), ("batch1000", 4, batched)]
    for label, clients, run in workloads:
        before = server_cpu(directories)
        count, rate = run(clients, seconds)
        finish_background_work(len(directories))
        time.sleep(0.7)  # until the backends have exited
        cpu = server_cpu(directories) - before
        print(json.dumps({"label": label, "clients": clients, "sync_commit": "on", "items_s": rate,
                          "srv_cpu_per_1000items": 1000 * cpu / count}), flush=True)


if __name__ == "__main__":
    main()
