"""The Python library against clients/vectors, and what else of it needs no node.

    python_vectors.py BUILD"""
import copy
import datetime
import json
import os
import pickle
import subprocess
import sys
import tempfile
import types
import unittest
import zipfile

import python_package

WHEEL = python_package.wheel(sys.argv.pop(1))
sys.path.insert(0, WHEEL)
import concordat  # noqa: E402
from concordat import (Amount, BadArgument, BadUnit, KeyFile, NotProved,  # noqa: E402
                       ProfileError, dating, nodes, request, sessions, values, wire)
from concordat.chunks import Chunks  # noqa: E402
from concordat.profile import Node, Profile  # noqa: E402
from concordat.schema import Schema  # noqa: E402

ROOT = python_package.ROOT


def read(*path):
    with open(os.path.join(ROOT, *path), encoding="utf-8", newline="") as f:
        return f.read()


def vectors(name):
    return json.loads(read("clients", "vectors", f"{name}.json"),
                      object_hook=lambda o: int(o["$int"]) if "$int" in o else o)


def kinds():
    return wire.METHODS["Contracts/Schema"].reply.FromString(
        bytes.fromhex(read("clients", "vectors", "kinds.schema.hex")))


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def file(self, name, content, mode=0o600):
        path = os.path.join(self.folder, name)
        with open(path, "wb") as f:
            f.write(content if isinstance(content, bytes) else content.encode())
        os.chmod(path, mode)
        return path

    def keys(self, listed):
        return {name: KeyFile(name, self.file(name, key["pem"])) for name, key in listed.items()}

    def each(self, cases, error, run):
        self.assertTrue(cases)
        for case in cases:
            with self.subTest(case=case.get("name", case.get("text"))):
                if not case.get("bad"):
                    run(case)
                    continue
                with self.assertRaises(error) as caught:
                    run(case)
                if "kind" in case:
                    self.assertEqual((type(caught.exception).__name__, caught.exception.path),
                                     (case["kind"], case["path"]))


class Vectors(Case):
    def test_values(self):
        def amount(c):
            a = Amount(c["text"])
            self.assertEqual((str(a.count), a.decimals, a.unit),
                             (c["count"], c["decimals"], c["unit"]))

        def time(c):
            ns = values.to_time_ns(c["text"], "")
            self.assertEqual(divmod(ns, 10**9), (int(c["seconds"]), c["nanos"]))
            self.assertEqual((values.time_text(ns), concordat.Time.from_ns(ns).ns),
                             (c["canonical"], ns))

        def duration(c):
            ns = values.to_duration_ns(c["text"], "")
            self.assertEqual((str(ns), values.duration_text(ns), concordat.Duration.from_ns(ns).ns),
                             (c["nanos"], c["canonical"], ns))

        cases = vectors("values")
        self.each(cases["amounts"], BadArgument, amount)
        self.each(cases["dates"], BadArgument,
                  lambda c: self.assertEqual(values.to_days(c["text"], ""), c["days"]))
        self.each(cases["times"], BadArgument, time)
        self.each(cases["durations"], BadArgument, duration)

    def test_arguments(self):
        schema = Schema(kinds())
        self.each(vectors("arguments")["cases"], BadArgument, lambda c: self.assertEqual(
            schema.encode(schema.find("event", c["event"]), c["args"]).hex(), c["encoded"]))

    def test_ids(self):
        self.each(vectors("ids"), BadArgument,
                  lambda c: self.assertEqual(request.request_id(c["text"]).hex(), c["id"]))

    def test_requests(self):
        given = vectors("requests")
        keys = self.keys(given["keys"])
        ca = subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj",
                             "/CN=x", "-keyout", os.path.join(self.folder, "ca.key")],
                            check=True, capture_output=True).stdout
        profile = {**PROFILE, "ledger_id": given["ledger_id"], "ca": [self.file("ca.crt", ca)],
                   "person": "anna"}

        def run(c):
            ledger = concordat.Ledger(profile, signer=keys["anna"])
            status = wire.METHODS["Operator/Status"].reply(level=c["level"], zone="UTC")
            replies = {"Contracts/Schema": kinds(), "Operator/Status": status}
            ledger._nodes.ask = lambda name, _: replies[name]
            made = ledger.prepare_many(
                [concordat.Event(e["contract"], e["action"], e["json"], e["given_date"])
                 for e in c["events"]],
                concordat.Options(
                    id=bytes.fromhex(c["id"]), atomic=c["atomic"], as_=c["signed_by"][0],
                    signers=[keys[name] for name in c["signed_by"]],
                    not_after=concordat.Time.from_ns(int(c["not_after_ns"]))
                    if c["not_after_ns"] != "0" else None))
            self.assertEqual((made.bytes.hex(), made.hash.hex()),
                             (c["envelope"], c["request_hash"]))
        self.each(given["cases"], BadArgument, run)

    def test_sessions(self):
        given = vectors("sessions")
        keys = self.keys(given["keys"])

        def run(c):
            sent = []

            def ask(method, message):
                sent.append(message)
                return (method.reply(challenge=c["challenge"]) if len(sent) == 1
                        else method.reply(session="s", lasts_ms=1000))
            profile = Profile({**PROFILE, "ledger_id": given["ledger_id"],
                               "auditor" if c["auditor"] else "person": c["party"]})
            sessions.open_session(ask, profile, keys[c["key"]], bytes.fromhex(c["node_spki"]))
            self.assertEqual((sent[1].node, sent[1].signature.hex()), (c["node"], c["signature"]))
        self.each(given["cases"], BadArgument, run)

    def test_receipts(self):
        given = vectors("receipts")

        def run(c):
            record = concordat.verify_receipt(c["receipt"], given["policies"][c["policy"]])
            found = {name: value.hex() if isinstance(value, bytes) else value
                     for name, value in vars(record).items()}
            found.update(time_ns=record.time.ns,
                         legal_date=record.legal_date and values.to_days(record.legal_date, ""))
            wanted = {**c["record"], "size": c["size"]}
            self.assertEqual({k: str(found[k]) for k in wanted},
                             {k: str(wanted[k]) for k in wanted})
        self.each(given["cases"], NotProved, run)


PROFILE = {"origin": "o", "ledger_id": "ab" * 32, "nodes": [{"name": "a", "address": "[::1]:1"}],
           "ca": ["ca.crt"]}


class Alone(Case):
    def test_no_changed_byte_of_a_receipt_is_proved(self):
        receipt, policy = (read("tests", "golden", "receipts", f"named.{name}").encode()
                           for name in ("receipt", "policy"))
        record = concordat.verify_receipt(receipt, policy)
        for at in range(0, len(receipt), 3):
            try:
                other = concordat.verify_receipt(
                    receipt[:at] + bytes([receipt[at] ^ 1]) + receipt[at + 1:], policy)
            except NotProved:
                continue
            self.assertGreater(at, receipt.rindex(b"\n\n"))  # a line of a key that nobody knows
            self.assertEqual(other, record)

    def test_amounts(self):
        a = Amount("12.50 EUR")
        self.assertEqual({a, Amount(125, 1, "EUR")}, {a})
        self.assertEqual(str(a - Amount("12.501 EUR")), "-0.001 EUR")
        self.assertTrue(-a < Amount("0 EUR") <= a != Amount("12.50 CIG"))
        self.assertEqual(str(Amount(1, 9, "g")), "0.000000001 g")
        self.assertRaises(BadUnit, lambda: a + Amount("1 Wh"))
        for wrong in ((12.5,), (12.5, 1, "EUR"), (True, 0, "EUR"), (1, 10, "EUR"), ("1 EUR", 2)):
            self.assertRaises(BadArgument, Amount, *wrong)

    def test_copies_are_exact(self):
        for again in (copy.deepcopy, lambda value: pickle.loads(pickle.dumps(value))):
            self.assertEqual(again(concordat.Time.from_ns(-1)).ns, -1)
            self.assertEqual(again(concordat.Duration.from_ns(1001)).ns, 1001)
            self.assertEqual(again(Amount("1.0 g")).decimals, 1)
            error = again(BadUnit("args.a", "what", "remedy"))
            self.assertEqual((type(error), str(error), error.path),
                             (BadUnit, "args.a: what; remedy", "args.a"))

    def test_no_zone_is_guessed(self):
        noon = datetime.datetime(2026, 7, 1, 12)
        self.assertRaises(BadArgument, values.to_time_ns, noon, "")
        self.assertRaises(BadArgument, values.to_days, noon, "")

    def test_days_of_a_zone(self):
        for day in range(values.to_days("2024-01-01", ""), values.to_days("2028-01-01", "")):
            ns = dating.midnight_ns(day, "Europe/Paris")
            self.assertEqual([dating.day_in_zone(t, 3600, True) for t in (ns - 1, ns)],
                             [day - 1, day])
        self.assertEqual(dating.midnight_ns(0, "-01:30"), 5400 * 10**9)
        rule = types.SimpleNamespace(zone="America/New_York", utc_offset_s=-18000,
                                     summer_time=False)
        self.assertEqual(dating.day_by_rule(values.to_time_ns("2026-03-15T04:30:00Z", ""), rule),
                         values.to_days("2026-03-15", ""))

    def test_profiles(self):
        text = json.dumps({**PROFILE, "cert": "c", "key": "k"}, indent=1)
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            path = self.file("p.json", text.replace("\n", "\r\n").encode(encoding))
            self.assertEqual(Profile(path).cert, os.path.join(self.folder, "c"))
        for wrong, words in ((text[:-1], "line"), ("[]", "object"), ("[" * 10**5, "recursion"),
                             (text.replace('"cert"', '"crt"'), "crt: unknown key"),
                             (text.replace('"cert"', '"key"'), "twice"),
                             (text.replace('"cert"', '"person"'), "one of"),
                             (text.replace("]:1", "]"), "HOST:PORT"),
                             (text.replace("abab", "", 1), "64 hex")):
            with self.assertRaisesRegex(ProfileError, words):
                concordat.Ledger(self.file("p.json", wrong))

    def test_key_files(self):
        made = subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-aes256", "-pass",
                               "pass:sesame"], check=True, capture_output=True).stdout
        self.assertEqual(len(KeyFile("a", self.file("k", made), "sesame").public_key), 32)
        for content, mode, words in ((made, 0o600, "passphrase"), (made, 0o644, "chmod 600"),
                                     (b"?", 0o600, "no private")):
            with self.assertRaisesRegex(ProfileError, words):
                KeyFile("a", self.file("k", content, mode), "wrong")

    def test_nodes_by_the_ledger(self):
        row = wire.message_class("concordat.v1.NodeRow")
        rows = [row(name="a", client_address="h:1"), row(name="b", client_address="h:2", wish=3),
                row(name="c", client_address="h:3")]
        a, b, c, d = (Node(name, f"h:{i + 1}") for i, name in enumerate("abcd"))
        self.assertEqual(nodes.merge([d, b, a], rows), [a, c, d])
        self.assertEqual(nodes.merge([Node("a", "tunnel:1")], rows), [Node("a", "tunnel:1")])

    def test_chunks_that_do_not_fit_are_never_joined(self):
        reply = wire.METHODS["Ledger/Watch"].reply

        def joined(part, offset, size):
            chunks = Chunks()
            last = reply(entries=[{"effects": part}], effects_offset=offset, effects_size=size)
            for one in (reply(effects_chunk=b"old", effects_size=9),
                        reply(effects_chunk=b"[1", effects_size=5), last):
                chunks.complete(one)
            return last.entries[0].effects
        self.assertEqual(joined(b",2]", 2, 5), b"[1,2]")
        for retried in ((b"2]", 3, 5), (b",22]", 2, 6)):
            self.assertRaises(nodes.Failure, joined, *retried)
        for invalid in ((b"]", 2, 5), (b",22]", 2, 5), (b"", 2, 5), (b"[", 0, 2**40)):
            self.assertRaises(concordat.ConcordatError, joined, *invalid)

    def test_a_program_keeps_its_own_stubs(self):
        site, stubs = os.path.join(self.folder, "site"), self.folder
        with zipfile.ZipFile(WHEEL) as wheel:
            wheel.extractall(site)
            self.assertIn("concordat/py.typed", wheel.namelist())
        subprocess.run(["protoc", f"-I{ROOT}/proto", f"--python_out={stubs}",
                        "concordat/v1/ledger.proto"], check=True)
        subprocess.run([sys.executable, "-c", "from concordat.v1 import ledger_pb2\n"
                        "from concordat import Ledger"], check=True, cwd=stubs,
                       env={**os.environ, "PYTHONPATH": site})


if __name__ == "__main__":
    unittest.main()
