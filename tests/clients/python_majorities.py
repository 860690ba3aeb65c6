"""python_majorities.py BUILD: the Python library's majority rules, with four institutions."""
import hashlib
import sys
import threading
import types
import unittest

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

import python_package

sys.path.insert(0, python_package.wheel(sys.argv.pop(1)))
from concordat import ProfileError, charter, nodes, recovery, wire  # noqa: E402
from concordat.profile import Node  # noqa: E402

LEDGER_ID = bytes(32)
PRIVATE = {name: Ed25519PrivateKey.from_private_bytes(name.encode() * 32) for name in "abcd"}
PUBLIC = {name: key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)
          for name, key in PRIVATE.items()}


def recover(signers):
    values = {"epoch": {"int": 2}, "height": {"int": 7}, "nodes": {"octets": b"\1\0"}}
    args = wire.Args(args=[{"name": name, "value": value} for name, value in values.items()])
    event = {"contract": "ledger", "action": "recover", "args": args.SerializeToString()}
    body = wire.Body(ledger_id=LEDGER_ID, events=[event]).SerializeToString()
    message = b"concordat/request/v1\n" + hashlib.sha256(body).digest()
    envelope = wire.Envelope(body=body, signatures=[
        {"key_id": hashlib.sha256(PUBLIC[name]).digest(), "signature": PRIVATE[name].sign(message)}
        for name in signers])
    keys = [recovery.KeyChange(0, "key_add", name, key.hex()) for name, key in PUBLIC.items()]
    return recovery.verify_recovery(envelope.SerializeToString(), LEDGER_ID, set(PUBLIC), keys)


def round_with(failure, count):
    """That many of four nodes fail so; the others are down."""
    known = [Node(name, f"{name}.example:1") for name in PUBLIC]
    tries = nodes.Tries(types.SimpleNamespace(
        known=known, first=known[0], closed=threading.Event(), check_open=lambda: None), 600)
    for index, node in enumerate(known):
        tries.failed(node, failure if index < count else nodes.Failure("down"))
    return tries


class ThreeOfFour(unittest.TestCase):
    def test_recovery_document(self):
        for signers in "ab", "abb":
            self.assertRaisesRegex(ValueError, "no majority", recover, signers)
        self.assertEqual(recover("abd").epoch, 2)

    def test_first_policy_of_an_epoch(self):
        keys = [recovery.HeadKey(name, i, PUBLIC[name]) for i, name in enumerate(PUBLIC, 1)]
        for with_nodes, members in (4, 4), (3, 4), (4, 0):
            policy = charter.policy_of("example", keys[:with_nodes], members)
            self.assertEqual(policy.names[policy.quorum].needed, 3)

    def test_quorum(self):
        busy = nodes.Failure("busy", reason="BUSY")
        self.assertTrue(round_with(busy, 2).lacks_quorum())
        self.assertFalse(round_with(busy, 3).lacks_quorum())

    def test_error_that_ends_a_call(self):
        refused = nodes.Failure("refused", error=ProfileError("refused", "renew it"))
        self.assertEqual(round_with(refused, 2).next().name, "a")
        self.assertRaises(ProfileError, round_with(refused, 3).next)


if __name__ == "__main__":
    unittest.main()
