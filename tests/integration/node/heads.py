#!/usr/bin/env python3
"""Heads of the tree in a lab of three: receipts cosigned by a majority, also at idle; they survive
restarts, the loss of a node, and prove themselves offline. `bench/run heads` limits their latency.
"""
import os

import harness
import lab_client
from harness import check, note
from tree_heads import Client, cosigners, proved, wait_cosigned

COSIGNED = 1


def idle(bench, client):
    """A head is signed without a further request, whether or not a client waits for it."""
    for name in bench.nodes:
        wait_cosigned(bench, client.pay(name, 0)[0].outcomes[0].position + 1)
        reply, _, seconds = client.pay(name, COSIGNED)
        check(reply.receipt.startswith("c2sp.org/tlog-proof@v1\n"),
              f"at idle {name} answers with a receipt, after {1000 * seconds:.0f} ms")


def statement(bench, client, name):
    """All postings of an account, in pages of five records, proved by one checkpoint."""
    query = client.access.query
    request = query.ProveStatementRequest(page_size=5)
    request.account.contract, request.account.place = lab_client.CONTRACT, 'wallet["ada"]'
    text, pages = "", 0
    while pages == 0 or request.page_token:
        reply = client.lines[name].call("/concordat.v1.Query/ProveStatement", request,
                                        query.ProveStatementReply, 10)
        text, pages, request.page_token = text + reply.text, pages + 1, reply.next_page_token
    postings = sum(line.startswith("posting ") for line in text.splitlines())
    check(pages > 1 and postings == len(client.paid), f"a statement of {postings} postings")
    check(proved(bench, "statement", text, client.policy(name)), "it proves itself offline, too")


def test(bench, _args):
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    client = Client(bench)
    nodes = list(bench.nodes)
    first, request_id, _ = client.pay(nodes[0], COSIGNED)
    check(first.receipt != "", "a request that waits for its receipt gets it")
    check(len(cosigners(first.receipt)) >= 2, "two institutions or more have cosigned it")
    policy = client.policy(nodes[0])
    check(proved(bench, "receipt", first.receipt, policy), "it proves itself offline")
    again, _, _ = client.pay(nodes[1], COSIGNED)
    check(again.outcomes[0].position > first.outcomes[0].position, "another node, another receipt")

    wait_cosigned(bench, again.outcomes[0].position + 1)
    for name in nodes:
        got = client.receipt(name, party=lab_client.PARTY, request_id=request_id)
        check(got.position == first.outcomes[0].position and
              proved(bench, "receipt", got.receipt, policy), f"{name} gives it for ever")
    known = os.path.join(bench.folder, "known")
    with open(known, "w", encoding="utf-8") as f:
        f.write(first.receipt.partition("\n\n")[2])
    proof = client.consistency(nodes[2], int(first.receipt.partition("\n\n")[2].split("\n")[1]))
    check(proof.size >= 2 and proved(bench, "consistency", proof.proof, policy, "--old", known),
          "the ledger only grew since that receipt")
    try:
        client.receipt(nodes[0], position=10**6)
        raise AssertionError("a receipt of a record that is not there")
    except lab_client.Refused as no:
        check(no.reason == "NOT_FOUND", "no receipt for what is not there")

    idle(bench, client)
    statement(bench, client, nodes[1])

    follower = [n for n in nodes if n != bench.leader()][0]
    bench.kill(follower)
    client.pay(bench.leader(), COSIGNED)
    note("with one node lost a majority still cosigns")
    last = client.pay(bench.leader(), COSIGNED)[0].outcomes[0].position + 1
    bench.start(follower)
    bench.wait_well()
    wait_cosigned(bench, last)
    note("the node that was away has the checkpoint, too, and nothing new was recorded")

    for name in nodes:
        bench.kill(name)
    for name in nodes:
        bench.start(name)
    bench.wait_well()
    for name in nodes:
        client.renew(name)
    wait_cosigned(bench, last)
    got = client.receipt(nodes[0], party=lab_client.PARTY, request_id=request_id)
    check(proved(bench, "receipt", got.receipt, policy), "receipts are there after all have died")
    reply = client.pay(nodes[0], COSIGNED)[0]
    check(reply.receipt != "", "and new ones are made")


if __name__ == "__main__":
    harness.main(test)
