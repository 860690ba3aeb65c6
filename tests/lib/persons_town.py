"""A ledger with two contracts, households, offices and auditors, and stock clients (grpcio, curl)
that ask it by certificate or by key. The town remembers what it has entered."""
import collections
import datetime
import hashlib
import json
import os
import subprocess

import harness
import read_calls
from read_calls import grpc, lab_client

PAY, MEALS = "transfer.roquefort", "school.meals"
NODES = ("ville", "energie", "social")
HOME = {"pmo.roquefort": "ville", "kitchen": "energie", "nurse": "social", "lea": "ville",
        "lea.b": "social", "tom": "energie", "eva": "social", "court": "social",
        "inspector": "energie"}
HOUSEHOLDS = ("lea", "lea.b", "tom", "eva", "keyless")
GRANTS = (("court", PAY, "*"), ("court", "ledger", "blocks"), ("inspector", MEALS, "meeting"))
Event = collections.namedtuple("Event", "position signer request_id contract action args")


def public(key):
    form = lab_client.serialization
    return key.public_key().public_bytes(form.Encoding.Raw, form.PublicFormat.Raw)


class Reader:
    """A connection to one node, with a certificate of the lab (path without ending) or none."""

    def __init__(self, town, node, certificate=None):
        self.town, self.node, self.certificate, self.session = town, node, certificate, None
        own = [town.read(certificate + end) for end in (".key", ".crt")] if certificate else []
        self.channel = grpc.secure_channel(
            town.addresses[node], grpc.ssl_channel_credentials(town.cas, *own), lab_client.CHANNEL)

    def start(self, call, **fields):
        schema = self.town.schema
        method = schema.calls[call]
        request = schema.message(method.input_type, **fields)
        kind = self.channel.unary_stream if call == "Ledger/Watch" else self.channel.unary_unary
        ask = kind("/concordat.v1." + call, type(request).SerializeToString,
                   type(schema.message(method.output_type)).FromString)
        metadata = [] if self.session is None else [("concordat-session", self.session)]
        return ask(request, timeout=30, metadata=metadata, wait_for_ready=True)

    def ask(self, call, **fields):
        """The answer (of a watch: its entries), or the reason as a text."""
        try:
            answer = self.start(call, **fields)
            return [e for r in answer for e in r.entries] if call == "Ledger/Watch" else answer
        except grpc.RpcError as error:
            return reason(error)

    def signed(self, party, auditor=False, **other):
        """An OpenRequest, as persons.proto says, but for what is given."""
        key = other.get("key") or self.town.key(party)
        node = other.get("node", f"{self.node.partition('.')[0]}/{self.node}")
        challenge = other.get("challenge") or self.start("Persons/Challenge").challenge
        lines = ("concordat/session/v1", other.get("ledger", self.town.ledger_id), node, party,
                 "auditor" if auditor else "person", challenge, "")
        return {"challenge": challenge, "node": node, "party": party, "auditor": auditor,
                "public_key": public(key), "signature": key.sign("\n".join(lines).encode())}

    def open(self, party, auditor=False):
        self.session = self.start("Persons/Open", **self.signed(party, auditor)).session
        return self

    def page(self):
        """The status of a page of the tree."""
        path = self.town.bench.lab.path
        command = ["curl", "-s", "--http2", "--noproxy", "*", "-o", os.devnull, "-w",
                   "%{http_code}", "--cacert", path(self.node, "keys", "ca.crt"),
                   f"https://{self.town.addresses[self.node]}/tile/entries/000.p/1"]
        if self.certificate:
            command += ["--cert", path(self.certificate + ".crt"),
                        "--key", path(self.certificate + ".key")]
        if self.session:
            command += ["-H", "concordat-session: " + self.session]
        return subprocess.run(command, capture_output=True, text=True, timeout=30).stdout


def reason(error):
    return dict(error.trailing_metadata() or ()).get("concordat-reason") or str(error)


class Town:
    def __init__(self, bench):
        self.bench, self.events, self.votes = bench, [], 0
        self.schema = read_calls.Schema(bench.folder)
        for name, institution in HOME.items():
            if name != "pmo.roquefort":
                read_calls.party(bench, name, institution)
        bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", "transfer.rules"),
                  "--no-policy")  # the inferred permissions; policy_oracle.py covers policies
        bench.run("contract", "deploy", os.path.join(harness.HERE, "persons.rules"))
        for name in NODES:
            bench.run("certificate", "new", "chief", "--officer", "--institution-dir",
                      bench.lab.path(name, "keys"), "--dir", bench.lab.path(name, "officer"))
        self.profile = json.loads(self.read("profile.json"))
        self.ledger_id = self.profile["ledger_id"]
        self.addresses = {n["name"]: n["address"] for n in self.profile["nodes"]}
        self.cas = b"".join(self.read(name) for name in self.profile["ca"])
        self.clerk = self.certified("ville", "ville", "client")

    def read(self, name):
        return lab_client.stock.read(self.bench.lab.path(name))

    def key(self, party):
        pem = self.read(self.profile["parties"][party])
        return lab_client.serialization.load_pem_private_key(pem, None)

    def certified(self, node, institution, kind):
        return Reader(self, node, f"{institution}/{kind}/{kind}")

    def agree(self, action, **arguments):
        self.votes += 1
        read_calls.agree(self.bench, self.votes, action, **arguments)
        self.settle()

    def grant(self, party, contract, place, days=30):
        until = datetime.date.today() + datetime.timedelta(days=days)
        self.agree("sight_grant", party=party, contract=contract, place=place, until=str(until))

    def settle(self):
        """Each node has applied all that was answered."""
        for node in NODES:
            self.bench.run("contract", "list", "--node", node)

    def body(self, signer, contract, action, *events):
        from concordat.v1 import ledger_pb2, rules_pb2  # made by the schema
        body = ledger_pb2.Body(ledger_id=bytes.fromhex(self.ledger_id), on_behalf=signer,
                               salt=os.urandom(32), request_id=os.urandom(16))
        for event in events:
            args = rules_pb2.Args()
            lab_client.stock.fill_fields(args.args, {
                name: {"amount": f"{value}.00 EUR"} if name == "amount" else
                {"int" if name == "no" else "text": value} for name, value in event.items()})
            body.events.add(contract=contract, action=action, args=args.SerializeToString())
        return body

    def envelope(self, body, signer=None):
        from concordat.v1 import ledger_pb2
        key, wire = self.key(signer or body.on_behalf), body.SerializeToString()
        signature = key.sign(b"concordat/request/v1\n" + hashlib.sha256(wire).digest())
        return ledger_pb2.Envelope(body=wire, signatures=[{
            "key_id": hashlib.sha256(public(key)).digest(), "signature": signature
        }]).SerializeToString()

    def enter(self, signer, contract, action, *events):
        """Returns the last event."""
        body = self.body(signer, contract, action, *events)
        reply = self.clerk.start("Ledger/Submit", envelope=self.envelope(body), wait=1)
        for outcome, args in zip(reply.outcomes, events):
            assert outcome.end == 1, outcome
            self.events.append(
                Event(outcome.position, signer, body.request_id, contract, action, args))
        return self.events[-1]
