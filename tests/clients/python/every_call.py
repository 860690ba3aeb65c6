#!/usr/bin/python3
"""Makes every call of the first release, knowing only its .proto files, and checks the answers.

usage: every_call.py PROTO_FOLDER PROFILE      an officer's, of a ledger with solar and transfer
"""
import hashlib
import importlib
import json
import os
import secrets
import subprocess
import sys
import tempfile
import time

import grpc
from cryptography.hazmat.primitives import serialization

import submit
from submit import expect, read, sha256

NAMES = ["archive", "contracts", "ledger", "operator", "query", "rules"]
CONTRACT, PARTY = "transfer.roquefort", "pmo.roquefort"
WALLET = {"contract": CONTRACT, "place": "wallet[old.lea]"}


class Old:
    def __init__(self, proto, profile_path, scratch):
        subprocess.run(["protoc", "-I" + proto, "--python_out=" + scratch,
                        *(f"concordat/v1/{name}.proto" for name in NAMES)], check=True)
        # An installed library of the same name must not stand in for these.
        open(os.path.join(scratch, "concordat", "__init__.py"), "w").close()
        sys.path.insert(0, scratch)
        self.modules = {n: importlib.import_module(f"concordat.v1.{n}_pb2") for n in NAMES}
        self.methods = {f"{service.name}/{method.name}": (module, method)
                        for module in self.modules.values()
                        for service in module.DESCRIPTOR.services_by_name.values()
                        for method in service.methods}
        self.called = set()
        self.profile = profile = json.loads(read(profile_path))
        os.chdir(os.path.dirname(profile_path))
        self.key = serialization.load_pem_private_key(read(profile["parties"][PARTY]), None)
        self.channel = grpc.secure_channel(
            profile["nodes"][0]["address"],
            grpc.ssl_channel_credentials(b"".join(map(read, profile["ca"])), read(profile["key"]),
                                         read(profile["cert"])))

    def call(self, method_name, **fields):
        """Asks again as long as `concordat-retry` invites to."""
        self.called.add(method_name)
        module, method = self.methods[method_name]
        request = getattr(module, method.input_type.name)(**fields)
        stub = self.channel.unary_stream("/concordat.v1." + method_name,
                                         type(request).SerializeToString,
                                         getattr(module, method.output_type.name).FromString)
        deadline = time.monotonic() + 120
        while True:
            try:
                replies = list(stub(request, timeout=120))
                return replies if method_name == "Ledger/Watch" else replies[0]
            except grpc.RpcError as error:
                trailers = dict(error.trailing_metadata() or ())
                if trailers.get("concordat-retry") == "never" or time.monotonic() > deadline:
                    raise
                time.sleep(0.1)

    def pages(self, method_name, **fields):
        token = b""
        while True:
            reply = self.call(method_name, page_size=1, page_token=token, **fields)
            yield reply
            token = reply.next_page_token
            if not token:
                return

    def envelope(self, request_id, *events):
        ledger = self.modules["ledger"]
        body = ledger.Body(ledger_id=bytes.fromhex(self.profile["ledger_id"]), on_behalf=PARTY,
                           request_id=request_id, salt=secrets.token_bytes(32))
        for contract, action, given in events:
            args = self.modules["rules"].Args()
            submit.fill_fields(args.args, given)
            body.events.add(contract=contract, action=action, args=args.SerializeToString())
        wire = body.SerializeToString()
        public = self.key.public_key().public_bytes(serialization.Encoding.Raw,
                                                    serialization.PublicFormat.Raw)
        signature = self.key.sign(b"concordat/request/v1\n" + sha256(wire))
        return ledger.Envelope(body=wire, signatures=[
            {"key_id": sha256(public), "signature": signature}]).SerializeToString()


def pay(amount):
    return CONTRACT, "pay", {"debtor": {"text": "old.lea"}, "creditor": {"text": "old.mill"},
                             "amount": {"amount": amount}}


def admit(meter):
    return "solar.roquefort", "admit", {"meter": {"text": meter}}


def write(old):
    """Returns the position of the first payment."""
    request_id = secrets.token_bytes(16)
    envelope = old.envelope(request_id, pay("1.25 EUR"), pay("2.00 EUR"), pay("0 EUR"),
                            admit("old.a"), admit("old.b"))
    tried = old.call("Contracts/Simulate", envelope=envelope)
    done = old.call("Ledger/Submit", envelope=envelope)
    ends = [1, 1, 2, 1, 1]
    expect([e.outcome.end for e in tried.events] == ends, f"Simulate: {tried}")
    expect([o.end for o in done.outcomes] == ends, f"Submit: {done}")
    asked = old.call("Ledger/GetOutcome", party=PARTY, request_id=request_id)
    expect(asked.outcomes == done.outcomes, f"GetOutcome: {asked}")
    why = old.call("Contracts/Explain", party=PARTY, request_id=request_id, event_index=2)
    expect(why.outcome.clause == "1" and "above zero" in why.words, f"Explain: {why}")
    try:
        old.call("Ledger/Submit", envelope=old.envelope(request_id, pay("9.00 EUR")))
        reason = None
    except grpc.RpcError as error:
        reason = dict(error.trailing_metadata()).get("concordat-reason")
    expect(reason == "REQUEST_ID_REUSED", f"an id with another body: {reason}")
    return done.outcomes[0].position


def query(old, first):
    for place in ("wallet[old.lea]", 'wallet["old.lea"]'):
        got = old.call("Query/Balance", account={"contract": CONTRACT, "place": place})
        expect((got.quanta, got.amount, got.postings) == (-325, "-3.25 EUR", 2), f"{place}: {got}")
    got = [(p.position, p.quanta, p.balance, p.counter)
           for page in old.pages("Query/Statement", account=WALLET) for p in page.postings]
    expect(got == [(first, -125, "-1.25 EUR", "wallet[old.mill]"),
                   (first + 1, -200, "-3.25 EUR", "wallet[old.mill]")], f"Statement: {got}")
    got = [json.loads(row.json)["key"][0] for page in old.pages(
        "Query/Rows", contract="solar.roquefort", place="member") for row in page.rows]
    expect(got == sorted(set(got)) and {"old.a", "old.b"} <= set(got), f"Rows: {got}")
    got = [(line.family, line.debit_quanta, line.credit_quanta) for page in old.pages(
        "Query/TrialBalance") for line in page.lines if line.contract == CONTRACT]
    expect(got == [("wallet", -325, 325)], f"TrialBalance: {got}")
    got = [(e.position, e.action, e.end) for reply in old.call(
        "Ledger/Watch", contract=CONTRACT, until_now=True) for e in reply.entries]
    expect(got == [(first, "pay", 1), (first + 1, "pay", 1), (first + 2, "pay", 2)],
           f"Watch: {got}")
    listed = {c.name: c for page in old.pages("Contracts/List") for c in page.contracts}
    got = old.call("Contracts/Get", name=CONTRACT)
    expect(got.contract == listed[CONTRACT] and b"on pay(" in got.text, f"Get: {got}")


def prove(old, first):
    got = old.call("Ledger/GetReceipt", position=first + 1)
    expect(got.receipt.startswith("c2sp.org/tlog-proof") and got.size > first + 1, f"{got}")
    got = old.call("Ledger/GetConsistency", old_size=1)
    expect(got.proof.startswith("old 1\n"), f"GetConsistency: {got}")
    got = old.call("Ledger/GetPolicy")
    expect(got.policy.count("\nwitness ") == 3, f"GetPolicy: {got}")
    got = old.call("Query/ProveStatement", account=WALLET)
    expect(got.text.startswith("concordat/statement/v1\n") and got.text.count("\nrecord ") == 2,
           f"ProveStatement: {got}")
    got = old.call("Archive/Genesis")
    expect(hashlib.sha256(got.genesis).hexdigest() == old.profile["ledger_id"], "Genesis")
    got = old.call("Archive/Blocks", from_height=1)
    expect(any(b"old.mill" in block.block for block in got.blocks), "Blocks lack the payment")
    got = old.call("Archive/Heads")
    expect(got.heads and got.heads[0].note.startswith(old.profile["origin"].encode()), f"{got}")


def operate(old):
    status = old.call("Operator/Status")
    expect(status.ledger_id.hex() == old.profile["ledger_id"] and status.quorum == 2, f"{status}")
    nodes = old.call("Operator/Nodes").nodes
    expect([n.client_address for n in nodes] == [n["address"] for n in old.profile["nodes"]],
           f"Nodes: {nodes}")
    got = old.call("Operator/Transfer")
    expect(got.leader_id in [n.id for n in nodes], f"Transfer: {got}")


def main():
    with tempfile.TemporaryDirectory() as scratch:
        old = Old(*sys.argv[1:], scratch)
        first = write(old)
        query(old, first)
        prove(old, first)
        operate(old)
    expect(old.called == set(old.methods), f"never called: {set(old.methods) - old.called}")
    print(f"all {len(old.called)} calls answer as they did")


if __name__ == "__main__":
    main()
