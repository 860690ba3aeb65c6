"""The bridge's configuration, message mapping and queue, without a ledger."""
import argparse
import base64
import contextlib
import random
import sqlite3
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path
from unittest import mock
from zoneinfo import ZoneInfo

import python_package

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("build")
parser.add_argument("--seed", type=int, default=1)
parser.add_argument("--rounds", type=int, default=300)
ARGS = parser.parse_args()
sys.path.insert(0, python_package.installed(ARGS.build))
from concordat import BadArgument, ProfileError  # noqa: E402
from concordat.bridge_config import read_config  # noqa: E402
from concordat.bridge_dead_letters import DeadLetters  # noqa: E402
from concordat.bridge_mapping import Input, Source, split, to_arguments  # noqa: E402
from concordat.bridge_queue import Queue, Queued  # noqa: E402
from concordat.schema import AMOUNT, BOOL, INT, PARTY, TIMESTAMP, Schema  # noqa: E402
from concordat.values import Time  # noqa: E402
from concordat.wire import METHODS  # noqa: E402

SAMPLE = Path(python_package.ROOT, "apps/sensors/demo/bridge.yaml").read_text()
NOON, PARIS = Time.from_ns(1782907200 * 10**9), {"zone": ZoneInfo("Europe/Paris")}
BY_NAME, BY_INDEX = (Input("#", "e", {"x": Source(field=path)}) for path in ("a", "0.a"))
ARRAY = ' [{"a": 0.10, "b": "}{é"} ,\n{"a": {}}]'
READ = [
    *((TIMESTAMP, {}, text, NOON) for text in (
        "1782907200", "1782907200000", '"1782907200"', "1.7829072e9", '"2026-07-01T12:00:00.000Z"',
        '"2026-07-01 14:00:00+0200"', '"2026-07-01T07:00:00-05"')),
    (TIMESTAMP, PARIS, '"2026-07-01T14:00:00"', NOON),
    (INT, {}, "12.0", 12), (INT, {}, '"012"', 12),
    (INT, {"zero_below": 5}, "4", 0), (INT, {"zero_below": 5}, "5", 5),
    (INT, {"zero_below": 5}, "-1", -1),
    *((INT, {"interval": 900}, text, 1981008) for text in ("1782907198", "1782907203")),
    (AMOUNT, {"unit": "Wh"}, "0.1", "0.1 Wh"), (PARTY, {"prefix": "s."}, '"A8F1"', "s.a8f1"),
    *((AMOUNT, {"unit": "Wh", "decimals": 1}, text, f"{rounded} Wh") for text, rounded in (
        ("20.700000762939453", "20.7"), ("0.25", "0.3"), ("-0.25", "-0.3"), ("-1e-9", "0.0"))),
    (INT, {"decimals": 0}, "11.9999", 12),
    (BOOL, {}, '"false"', False),
]
REFUSED = [
    (TIMESTAMP, {}, '"2026-07-01T14:00:00"', "no UTC offset"),
    (TIMESTAMP, PARIS, '"2026-10-25T02:30:00"', "repeated or skipped"),
    (TIMESTAMP, {}, "20260701120000", "neither"), (TIMESTAMP, {}, "86400", "neither"),
    (INT, {}, "12.5", "whole"), (INT, {}, "true", "int expected"), (INT, {}, "NaN", "int expected"),
    (INT, {}, '"1,200"', "int expected"), (INT, {}, "1e999999999", "int expected"),
    (INT, {}, "null", "missing"), (INT, {}, '{"a": 1, "a": 2}', "twice"),
    (AMOUNT, {}, "1", "no unit"), (PARTY, {}, '"a\\nb"', "not a party"),
]


def convert(kind, options, value):
    schema = Schema(METHODS["Contracts/Schema"].reply(
        events=[{"name": "e",
                 "arguments": [{"name": "x", "type": {"kind": kind, "measure": "Wh"}}]}],
        measures=[{"name": "Wh", "decimals": 3, "step": 1,
                   "units": [{"name": "Wh", "numerator": 1, "denominator": 1}]}]))
    args = to_arguments(Input("#", "e", {"x": Source(field="a.0.pm2.5", **options)}), schema, "t",
                        b'{"a": [{"pm2.5": %s}]}' % value)
    schema.encode(schema.find("event", "e"), args)
    return args["x"]


def mutated(chance, text):
    at = chance.randrange(len(text))
    piece = chance.choice([chance.randbytes(1), b"9" * chance.randrange(30), b"", b"\n", b" ",
                           *b'e - . : " [ {} [] # & * \\ud800 \\u0000 0000'.split()])
    return text[:at].encode() + piece + text[at + chance.randrange(5):].encode()


class Test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.secret = self.folder / "webhook.secret"
        self.secret.touch(0o600)
        self.secret.write_bytes(b"whsec_" + base64.b64encode(bytes(24)))

    def config(self, data):
        (self.folder / "b.yaml").write_bytes(data)
        return read_config(str(self.folder / "b.yaml"))

    def test_values(self):
        for kind, options, text, value in READ:
            self.assertEqual(convert(kind, options, text.encode()), value, text)
        for kind, options, text, words in REFUSED:
            self.assertRaisesRegex(BadArgument, words, convert, kind, options, text.encode())

    def test_configuration(self):
        for encoding in "utf-8-sig", "utf-16":
            self.assertEqual(self.config(SAMPLE.replace("\n", "\r\n").encode(encoding)),
                             self.config(SAMPLE.encode()))
        config = self.config(SAMPLE.replace("trame", "no").encode())
        self.assertEqual(config.inputs[0].args["seq"].field, "no")
        for old, new, words in (
                ("inputs", "input", "did you mean 'inputs'"),
                ("t: heure", "seq: n", ":11: .*twice"),
                ("annecy/+/", "annecy/#/", "filter"), ("level: 2", "level: 4", "no level 4"),
                ("annecy/+/", "$share/+/", "GROUP/FILTER"),
                ("annecy/+/", "$share/group/", "no level 2"),
                ("mqtt://", "mqtt://u:p@", "without a user"), ("http:", "ftp:", "https://HOST"),
                (":1883", ":1883\n  ca_file: ca", "need mqtts"),
                ("  url", "\turl", ":4: .*spaces")):
            self.assertRaisesRegex(ProfileError, words, self.config,
                                   SAMPLE.replace(old, new).encode())
        self.secret.write_text("whsec_c2hvcnQ=")
        self.assertRaisesRegex(ProfileError, "at least 24", self.config, SAMPLE.encode())
        self.secret.chmod(0o644)
        self.assertRaisesRegex(ProfileError, "chmod", self.config, SAMPLE.encode())

    def test_mutations_raise_only_reportable_errors(self):
        chance = random.Random(ARGS.seed)
        for _ in range(ARGS.rounds):
            with contextlib.suppress(ProfileError):
                self.config(mutated(chance, SAMPLE))
            with contextlib.suppress(BadArgument):
                split(BY_NAME, mutated(chance, ARRAY))
            for kind, options, text, _ in READ + REFUSED:
                with contextlib.suppress(BadArgument):
                    convert(kind, options, mutated(chance, text))

    def test_arrays(self):
        for encoding in "utf-8", "utf-8-sig", "utf-16":
            self.assertEqual(split(BY_NAME, ARRAY.encode(encoding)),
                             ['{"a": 0.10, "b": "}{é"}'.encode(), b'{"a": {}}'])
        for input_, payload in (BY_INDEX, ARRAY.encode()), (BY_NAME, b"[]"), (BY_NAME, b"[{}, 1]"):
            self.assertEqual(split(input_, payload), [payload])
        self.assertRaisesRegex(BadArgument, "over 1000", split, BY_NAME,
                               b"[{}%s]" % (b",{}" * 1000))

    def test_dead_letters_are_bounded(self):
        def kept():
            return [message.topic for message in next(DeadLetters(str(self.folder)).batches())]
        dead_letters = DeadLetters(str(self.folder), messages_max=3, bytes_max=100)
        with self.assertLogs("concordat.bridge", "ERROR") as logged:
            for topic in "abccd":
                dead_letters.put(Queued(0, 0, topic, bytes(8)), "why")
            self.assertEqual(kept(), ["b", "c", "d"])
            dead_letters.put(Queued(0, 0, "e", bytes(88)), "why")
            self.assertEqual(kept(), ["d", "e"])
        self.assertEqual(len(logged.output), 3)

    def test_a_full_queue_refuses_and_recovers(self):
        queue = Queue(str(self.folder), bytes_max=150000)
        for topic in "ab":
            queue.put(topic, bytes(60000))
        self.assertRaises(sqlite3.OperationalError, queue.put, "c", bytes(60000))
        queue.remove(queue.oldest()[0])
        queue.put("c", bytes(60000))
        self.assertEqual([message.topic for message in queue.oldest()], ["b", "c"])

    def test_removed_messages_leave_the_files(self):
        def holders():
            return {path.name.partition(".")[0] for path in self.folder.glob("*.db*")
                    if b"her-meter" in path.read_bytes()}
        queue, dead_letters = Queue(str(self.folder)), DeadLetters(str(self.folder))
        queue.put("her-meter", b"1")
        [message] = queue.oldest()
        dead_letters.put(message, "why")
        queue.remove(message)
        self.assertEqual(holders(), {"queue", "dead-letters"})
        for [letter] in dead_letters.batches():
            dead_letters.remove(letter)
        with mock.patch("concordat.bridge_queue.IDLE_S", 0):
            threading.Thread(target=queue.oldest, daemon=True).start()
            deadline = time.monotonic() + 60
            while holders() and time.monotonic() < deadline:
                time.sleep(0.01)
        self.assertEqual(holders(), set())


unittest.main(argv=sys.argv[:1])
