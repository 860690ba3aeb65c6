"""A ledger of level 1 that has signed heads is raised to level 2, from which on they name it.
Receipts and statements of before and after are proved by one policy; nodes that were away or killed
go on.
"""
import os
import time

import harness
import lab_client
import tree_heads
from harness import check

COSIGNED = 1


class RetryingLine(lab_client.Line):
    """After the raise, each node is briefly unavailable while it switches to the migrated state."""

    def call(self, path, request, reply_type, timeout):
        deadline = time.monotonic() + timeout
        while True:
            try:
                return super().call(path, request, reply_type, timeout)
            except lab_client.Refused as error:
                if not str(error).startswith("UNAVAILABLE") or time.monotonic() > deadline:
                    raise
            time.sleep(0.1)


def names_ledger(receipt):
    return "\nledger_id " in receipt.partition("\n\n")[2]


def statement(bench, client, name, policy):
    query = client.access.query
    request = query.ProveStatementRequest()
    request.account.contract, request.account.place = lab_client.CONTRACT, 'wallet["ada"]'
    reply = client.lines[name].call("/concordat.v1.Query/ProveStatement", request,
                                    query.ProveStatementReply, 10)
    check("\nmark " in reply.text and tree_heads.proved(bench, "statement", reply.text, policy),
          "a statement over both levels is proved to its end")


def grown(bench, client, name, before, policy):
    known = os.path.join(bench.folder, "known")
    with open(known, "w", encoding="utf-8") as f:
        f.write(before.partition("\n\n")[2])
    proof = client.consistency(name, int(before.partition("\n\n")[2].split("\n")[1])).proof
    check(tree_heads.proved(bench, "consistency", proof, policy, "--old", known),
          "the tree with the ledger's name begins with the one without")


def test(bench, _args):
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    client = tree_heads.Client(bench, RetryingLine)
    nodes = list(bench.nodes)
    first = client.pay(nodes[0], COSIGNED)[0]
    tree_heads.wait_cosigned(bench, first.outcomes[0].position + 1)
    before = first.receipt
    old = client.policy(nodes[0])
    check(not names_ledger(before) and "ledger_id" not in old, "level 1: nothing names the ledger")

    bench.raise_level()
    leader = bench.leader()
    away = [name for name in nodes[1:] if name != leader][0]  # the audit reads from the first
    bench.kill(away)  # its state on disk may be older than the raise, and what it has signed newer
    after = client.pay(nodes[0], COSIGNED)[0].receipt
    new = client.policy(nodes[0])
    check(names_ledger(after) and "\n# ledger_id " in new, "level 2: heads and policy name it")
    for receipt, when in ((before, "before"), (after, "after")):
        for policy, whose in ((old, "old"), (new, "new")):
            check(tree_heads.proved(bench, "receipt", receipt, policy),
                  f"a receipt of {when} the raise, by the {whose} policy")
    # Before the kill: a node does not sync its table of earlier heads.
    told = bench.json("ledger", "audit")
    check(told["ok"] and told["heads"] > 1, f"an audit holds {told['heads']} heads of both forms")

    for name in nodes:
        if name != away:
            bench.kill(name)
    for name in nodes:
        bench.start(name)
    bench.wait_well()
    for name in nodes:
        client.renew(name)
    last = client.pay(away, COSIGNED)[0]
    tree_heads.wait_cosigned(bench, last.outcomes[0].position + 1)
    check(names_ledger(last.receipt), "after all were killed they go on signing")
    statement(bench, client, away, new)
    grown(bench, client, away, before, new)
    told = bench.json("ledger", "audit")
    check(told["ok"] and told["cosigned_size"] > last.outcomes[0].position,
          "an audit after the restart reaches a head that covers the last payment")
    bench.wait_well()  # on a busy machine an alarm comes and goes; one that accuses a node stays
    facts = bench.facts()
    check((facts["level"], facts["draft"]) == (2, False), "status is well, and says level 2")


if __name__ == "__main__":
    # Level 1: raised during the test.
    harness.main(test, level=1)
