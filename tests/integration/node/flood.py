#!/usr/bin/env python3
"""One client floods the leader with valid requests of its party: the others wait for moments.

The flood hits its share of the table and is told RATE_LIMITED; another client's requests and
governance pass between. Times are compared with those of the flood itself: machines differ.

Then four clients read long statements, rows and all records at the leader: requests take hardly
longer.
"""
import json
import os
import random
import statistics
import subprocess
import threading
import time

import bulk_rows as years
import harness
import lab_client
import transfer_load as restart
from harness import check

FLOOD_CLIENTS, FLOOD_IN_FLIGHT, SECONDS = 64, 100, 14
GOVERNANCE_S = 5  # without a way of its own it would wait for the end of the flood


def load(bench, leader, institution, party, *more):
    with open(bench.lab.profile, encoding="utf-8") as f:
        profile = json.load(f)
    host, port = restart.client_address(bench, leader)
    command = [os.path.join(bench.build, "bench", "concordat-load"), "--origin", profile["origin"],
               "--ledger-id", profile["ledger_id"], "--address", f"{host}:{port}",
               "--cert", bench.lab.path(institution, "client", "client.crt"),
               "--key", bench.lab.path(institution, "client", "client.key"), "--party", party,
               "--party-key", bench.lab.path(profile["parties"][party]), "--contract",
               os.path.join(harness.ROOT, "contracts", "transfer.rules"), *more]
    for ca in profile["ca"]:
        command += ["--ca", bench.lab.path(ca)]
    return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def result_of(process):
    out, errors = process.communicate(timeout=180)
    if not out:
        raise AssertionError(f"the load said nothing: {errors}")
    return json.loads(out.splitlines()[-1])


def read_on(access, node, kind, stop):
    """Pages through a busy account's statement or a table, or follows all records, until told to stop."""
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


def readers_and_writers(bench):
    """Readers at the leader cost a request less than as much again; a busy machine gets some more."""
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
    check(among < 4 * alone, f"a request takes {alone:.1f} ms, and {among:.1f} ms among four readers")


def main(bench, _args):
    """A second client's p99 and governance, while 6,400 requests of one client are on their way."""
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    leader = bench.leader()
    flood = load(bench, leader, "social", "pmo.roquefort", "--clients", str(FLOOD_CLIENTS),
                 "--in-flight", str(FLOOD_IN_FLIGHT), "--warmup", "1", "--seconds", str(SECONDS))
    time.sleep(3)
    # Its signature is not the one that the contract asks for: each is recorded as rejected.
    quiet = load(bench, leader, "ville", "enedis", "--clients", "1", "--warmup", "0", "--seconds",
                 "8", "--prefix", "quiet")
    key = os.path.join(bench.folder, "new.key")
    bench.run("keygen", "party", "new.party", "--out", key)
    began = time.time()
    bench.run("party", "add", "new.party", "--key", key + ".pub", "--as", "energie.officer")
    took = time.time() - began
    check(flood.poll() is None, "the flood goes on" if flood.poll() is None else
          f"the flood ended early: {flood.communicate()}")
    mine = result_of(quiet)
    theirs = result_of(flood)
    p50 = mine["p50_ns"] / 1e6
    print(f"the flood: {theirs['requests']} requests, {theirs['resent']} times refused and sent again, "
          f"half within {theirs['p50_ns'] / 1e6:.0f} ms")
    check(theirs["resent"] > 0, "the flood was told that it has had its share")
    check(mine["requests"] > 0 and mine["refused"] == 0 and mine["resent"] == 0,
          f"the other client's {mine['requests']} requests are all answered, none refused")
    # In one line with the flood it would wait for all that the flood has under way.
    passed = theirs["requests"] / SECONDS * p50 / 1000
    check(passed < 0.66 * FLOOD_CLIENTS * FLOOD_IN_FLIGHT,
          f"half of them within {p50:.0f} ms, 99 % within {mine['p99_ns'] / 1e6:.0f} ms: about "
          f"{passed:.0f} of the flood's {FLOOD_CLIENTS * FLOOD_IN_FLIGHT} pass meanwhile")
    check(took < GOVERNANCE_S or harness.busy(),
          f"governance passes in {took * 1000:.0f} ms, the command's own start and handshake "
          "included")
    check(bench.leader() == leader, "the leader still leads")
    bench.wait_level()
    readers_and_writers(bench)


if __name__ == "__main__":
    harness.main(main)
