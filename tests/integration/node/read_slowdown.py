#!/usr/bin/env python3
"""Four clients read long statements, rows and all records at the leader: requests take hardly
longer. This compares elapsed times, so it runs alone, and only in the full tier."""
import os
import random
import statistics
import threading
import time

import bulk_rows as years
import harness
import lab_client
from harness import check


def read_on(access, node, kind, stop):
    """Pages through a statement or a table, or follows all records, until told to stop."""
    line, token = lab_client.Line(access, node), b""
    account = access.query.Account(contract=lab_client.CONTRACT, place="wallet[busy]")
    while not stop.is_set():
        if kind == "watch":
            for _ in line.watch(0, True, 30):
                if stop.is_set():
                    break
        elif kind == "rows":
            query = access.query.RowsRequest(contract="rows.roquefort", place="entry",
                                             page_size=1000, page_token=token, local=True)
            token = line.call("/concordat.v1.Query/Rows", query, access.query.RowsReply,
                              30).next_page_token
        else:
            query = access.query.StatementRequest(account=account, page_token=token, local=True)
            token = line.call("/concordat.v1.Query/Statement", query, access.query.StatementReply,
                              30).next_page_token


def median_ms(access, node, draw, kinds):
    """Of one client's requests in 3 s, while others read."""
    stop, took, line = threading.Event(), [], lab_client.Line(access, node)
    readers = [threading.Thread(target=read_on, args=(access, node, k, stop)) for k in kinds]
    for reader in readers:
        reader.start()
    end = time.monotonic() + 3
    while time.monotonic() < end:
        envelope, _, _ = access.pay("lea", "mill", 1, draw)
        began = time.monotonic()
        line.submit(envelope, 30)
        took.append(time.monotonic() - began)
    stop.set()
    for reader in readers:
        reader.join()
    return 1000 * statistics.median(took)


def main(bench, _args):
    """Four readers at the leader make a request take less than four times as long."""
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    access, draw = lab_client.Access(bench.lab.folder, bench.folder), random.Random(1)
    leader = bench.leader()
    for _ in range(10):
        envelope, _, _ = access.pay_all("busy", [("mill", 1)] * 4000, draw)
        lab_client.Line(access, leader).submit(envelope, 30)
    years.deploy(bench)
    years.fill(bench, 0, 4)
    # The median round, because the first one after the fill can be much slower.
    kinds = ["statement", "rows", "watch", "statement"]
    rounds = [(median_ms(access, leader, draw, []), median_ms(access, leader, draw, kinds))
              for _ in range(3)]
    alone, among = sorted(rounds, key=lambda times: times[1] / times[0])[1]
    print(f"among readers it takes {among / alone:.2f} times as long")
    check(among < 4 * alone,
          f"a request takes {alone:.1f} ms, and {among:.1f} ms among four readers")


if __name__ == "__main__":
    harness.main(main)
