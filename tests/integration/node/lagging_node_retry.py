"""A node that is behind is asked again for a payment that the others have recorded.

The payment is signed with a key that was registered while that node was away. It must not say that
nobody has this key: who believes it pays twice. Nor may it refuse for good a copy that an older key
has signed, which was revoked before.
"""
import os
import random
import signal
import time

import harness
import lab_client
import transfer_load
from harness import check
from party_keys import add_key


def ask(access, node, envelope):
    """The answer, or the refusal."""
    try:
        return lab_client.Line(access, node).submit(envelope, 30)
    except lab_client.Refused as error:
        return error


def main(bench, _args):
    """One node is away; two register a key and take a payment; then the first is alone."""
    bench.up(3)
    bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"))
    revoked = add_key(bench, "revoked")
    bench.run("key", "revoke", lab_client.PARTY, "--key", revoked + ".pub", "--as", "ville.officer")
    late = [n for n in bench.nodes if n != bench.leader()][0]
    others = [n for n in bench.nodes if n != late]
    bench.wait_level()
    bench.kill(late, signal.SIGTERM)  # it keeps what it has applied

    key = add_key(bench, "second")
    access = lab_client.Access(bench.lab.folder, bench.folder)
    access.use_key(revoked)
    copy, _, _ = access.pay("lea", "mill", 500, random.Random(1))
    access.use_key(key)
    envelope, _, _ = access.pay("lea", "mill", 500, random.Random(1))
    paid = lab_client.Line(access, bench.leader()).submit(envelope, 30)
    check(not paid.duplicate, "the others have recorded a payment signed with the new key")

    for name in others:
        bench.kill(name)
    bench.start(late)
    transfer_load.wait_listening(bench, late, time.time() + 60)
    for wire in (envelope, copy):
        answer = ask(access, late, wire)
        check(isinstance(answer, lab_client.Refused) and not answer.never and
              answer.reason == "NO_LEADER", f"alone and behind, it says: {answer}")

    for name in others:
        bench.start(name)
    bench.leader()
    for wire in (envelope, copy):
        again = lab_client.Line(access, late).submit(wire, 30)
        check(again.duplicate and again.outcomes[0].position == paid.outcomes[0].position,
              "with the others it says what was recorded")

    bench.run("key", "new", "nobody", "--out", key + ".nobody")
    for path, reason in ((key + ".nobody", "UNKNOWN_KEY"), (revoked, "KEY_REVOKED")):
        access.use_key(path)
        envelope, _, _ = access.pay("lea", "mill", 500, random.Random(2))
        answer = ask(access, late, envelope)
        check(isinstance(answer, lab_client.Refused) and answer.never and
              answer.reason == reason, f"what nobody else has signed is refused for good: {answer}")


if __name__ == "__main__":
    harness.main(main)
