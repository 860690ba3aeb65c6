"""A request is neither reported as refused while a valid copy is in flight, nor as unknown when
only its cosignatures are missing. Either mistake makes an application pay twice."""
import concurrent.futures
import itertools
import json
import os
import random
import shutil
import signal
import time

import faulty
import harness
import lab_client
import party_keys
from harness import check
from lab_client import CONTRACT, PARTY

SYNC_MS = 600  # keeps a request in flight; below the election timeout
SEEDS = itertools.count()


def payment(access, key, seed):
    """A seed gives the same body and request ID with every key."""
    access.use_key(key)
    return access.pay("lea", "mill", 500, random.Random(seed))[:2]


def outcome(access, line, request_id):
    request = access.ledger.GetOutcomeRequest(party=PARTY, request_id=request_id)
    try:
        line.call("/concordat.v1.Ledger/GetOutcome", request, access.ledger.SubmitReply, 60)
        return "recorded"
    except lab_client.Refused as no:
        return no.reason


def void_payments(bench, access, line):
    """Pays while the key is being revoked; returns the seeds of the payments that became void."""
    key = party_keys.add_key(bench, f"revoked{next(SEEDS)}")
    sent = {}
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        revoked = pool.submit(bench.run, "key", "revoke", PARTY, "--key", key + ".pub", "--as",
                              "ville.officer")
        while not revoked.done():
            seed = next(SEEDS)
            envelope, sent[seed] = payment(access, key, seed)
            pool.submit(line.submit, envelope, 60)
            time.sleep(0.1)
    revoked.result()
    return [seed for seed in sent if outcome(access, line, sent[seed]) == "KEY_REVOKED"]


def copy_in_flight(bench):
    access = lab_client.Access(bench.lab.folder, bench.folder)
    line = lab_client.Line(access, bench.leader())
    valid = party_keys.add_key(bench, "valid")
    faulty.set_fault(bench, "all", "slow", str(SYNC_MS))
    void = next(filter(None, (void_payments(bench, access, line) for _ in range(5))), None)
    check(void, "with no copy in flight, a void request is KEY_REVOKED")
    envelope, request_id = payment(access, valid, void[0])
    sent = line.channel.unary_unary("/concordat.v1.Ledger/Submit").future(
        access.ledger.SubmitRequest(envelope=envelope).SerializeToString(), 60)
    time.sleep(0.1)
    during = outcome(access, line, request_id)
    check(during != "KEY_REVOKED", f"while a valid copy is in flight, it is: {during}")
    faulty.set_fault(bench, "all", "slow")
    sent.exception()  # waits for it
    line.close()


def cosignatures_missing(bench):
    """Two nodes get head keys that the ledger does not know, so they commit but cannot cosign."""
    for name in bench.nodes[1:]:
        keys = os.path.join(bench.folder, name)
        bench.run("node", "keygen", name, "--institution-dir", bench.lab.path(name, "keys"),
                  "--dir", keys)
        bench.kill(name, signal.SIGTERM)
        shutil.copy(os.path.join(keys, "head.key"), bench.lab.path(name, "node"))
        bench.start(name)
    pay = ("submit", CONTRACT, "pay", "--as", PARTY, "--arg", "debtor=lea", "--arg",
           "creditor=mill", "--arg", "amount=1.00 EUR", "--request-id", "ab" * 16, "--json",
           "--node", bench.nodes[0])
    bench.run(*pay, profile=bench.role(PARTY))  # the short deadline below need not cover a commit
    receipt = os.path.join(bench.folder, "receipt")
    done = bench.run(*pay, "--receipt", receipt, "--deadline", "3", profile=bench.role(PARTY))
    position = json.loads(done.stdout)["outcomes"][0]["position"]
    check(f"receipt get --position {position}" in done.stderr and not os.path.exists(receipt),
          f"the outcome is printed without a receipt: {done.stderr.strip()}")


def main(bench, _args):
    """Slow disks, then nodes that cannot cosign."""
    faulty.needs(bench)
    faulty.up(bench, "slow", "0")
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    copy_in_flight(bench)
    cosignatures_missing(bench)


if __name__ == "__main__":
    harness.main(main)
