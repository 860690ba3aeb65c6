"""Invitations and key changes by direct gRPC and HTTP calls, without the web UI."""
import base64
import datetime
import hashlib
import json
import os
import re
import time

import harness
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from gateways import Gateway
from harness import check, equal, wait_for
from persons_town import MEALS, Reader, Town, public

CREDIT = {"account": {"contract": MEALS, "place": "credit[mia]"}}


def b64(data):
    return base64.b64encode(data).decode()


def invite(town, party, expires):
    """The code's key, by docs/internals/web-ui.md."""
    letter = town.bench.json("party", "invite", party, "--as", "ville.officer",
                             "--expires", expires)
    text = f"concordat/code/v1\n{town.ledger_id}\n{party}\n{letter['code'].replace('-', '')[:26]}\n"
    town.settle()
    return Ed25519PrivateKey.from_private_bytes(hashlib.sha256(text.encode()).digest())


def sign_in(town, party, key):
    """A reader with her session, or the reason."""
    reader = Reader(town, "ville")
    reply = reader.ask("Persons/Open", **reader.signed(party, key=key))
    if isinstance(reply, str):
        return reply
    reader.session = reply.session
    return reader


def change(town, party, key, /, **values):
    from concordat.v1 import ledger_pb2, rules_pb2
    args = rules_pb2.Args()
    for name, value in sorted(values.items()):
        args.args.add(name=name, value={"octets" if isinstance(value, bytes) else "text": value})
    body = town.body(party, "ledger", "key_change")
    body.events.add(contract="ledger", action="key_change", args=args.SerializeToString())
    wire = body.SerializeToString()
    signature = key.sign(b"concordat/request/v1\n" + hashlib.sha256(wire).digest())
    return ledger_pb2.Envelope(body=wire, signatures=[
        {"key_id": hashlib.sha256(public(key)).digest(), "signature": signature}
    ]).SerializeToString()


def purposes(town, party):
    return [key.get("purpose") for key in town.bench.json("key", "list", party)["keys"]]


def invitation(town):
    code, phone, thief = invite(town, "mia", "30d"), *(Ed25519PrivateKey.generate() for _ in "ab")
    letter = sign_in(town, "mia", code)
    for call, fields in (("Query/Balance", CREDIT), ("Persons/Looks", {}), ("Operator/Nodes", {}),
                         ("Query/Rows", {"contract": MEALS, "place": "diet"}),
                         ("Ledger/Watch", {"until_now": True})):
        equal(letter.ask(call, **fields), "DENIED", f"an unused invitation does not open {call}")
    exchange = change(town, "mia", code, key=public(phone), purpose="passkey", label="android")
    first = letter.start("Ledger/Submit", envelope=exchange, wait=1)
    equal(letter.ask("Persons/Keys", party="mia"), "SESSION_ENDED", "its exchange ends its session")
    equal(sign_in(town, "mia", code), "KEY_REVOKED", "and it opens no other")
    mia = sign_in(town, "mia", phone)
    mia.start("Query/Balance", **CREDIT)
    equal(mia.start("Ledger/Submit", envelope=exchange, wait=1).outcomes, first.outcomes,
          "a repeated exchange returns its first outcome")
    again = change(town, "mia", code, key=public(thief), purpose="browser")
    equal(mia.ask("Ledger/Submit", envelope=again, wait=1), "KEY_REVOKED", "a second one fails")
    logged = re.findall(r"key-change who=mia \S+ what=(\w+) about=\d+ party=mia key=(\S+)",
                        town.bench.log("ville"))
    equal(logged, [("key_revoke", b64(public(code))[:8]), ("key_add", b64(public(phone))[:8])],
          "the security log names both keys")
    institution = town.certified("ville", "ville", "client")
    for name, reader in ("she", mia), ("her institution", institution):
        entries = reader.ask("Ledger/Watch", until_now=True, actions=["key_change"])
        equal(len(entries), 1, f"{name} reads the record, which has two effects")

    named = change(town, "mia", phone, key=public(thief), purpose="browser", label="Daan has care")
    equal(mia.ask("Ledger/Submit", envelope=named, wait=1), "CHANGE_REFUSED", "no text is recorded")
    forged = change(town, "mia", thief, key=public(thief), purpose="browser")
    equal(mia.ask("Ledger/Submit", envelope=forged, wait=1), "UNKNOWN_KEY",
          "a session without her key adds none")
    by_file = change(town, "lea", town.key("lea"), key=public(thief), purpose="browser")
    equal(mia.ask("Ledger/Submit", envelope=by_file, wait=1), "CHANGE_REFUSED",
          "nor does a key file")
    equal(purposes(town, "mia"), ["passkey"], "she has one key")


def expiry(town):
    end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=8)
    code = invite(town, "noa", end.strftime("%Y-%m-%dT%H:%M:%SZ"))
    wait_for(lambda: time.sleep(0.5) or sign_in(town, "noa", code) == "KEY_REVOKED", "it expires")
    late = change(town, "noa", code, key=public(Ed25519PrivateKey.generate()), purpose="browser")
    wait_for(lambda: town.clerk.ask("Ledger/Submit", envelope=late, wait=1) == "KEY_REVOKED",
             "an expired invitation is not exchanged")
    equal(purposes(town, "noa"), [], "and is no longer listed")
    for wrong in ("2020-01-01", "30", "0d", "tomorrow"):
        done = town.bench.run("party", "invite", "noa", "--as", "ville.officer", "--expires", wrong,
                              code=2)
        check(("in the past" if wrong[:4] == "2020" else "give days") in done.stderr,
              f"--expires {wrong} is refused")


def listing(town):
    def names(*options):
        output = town.bench.run("party", "list", "--json", *options).stdout
        return [json.loads(line)["party"] for line in output.splitlines()]
    equal(names(), ["lea", "ledger.ville", "ledger.ville.officer", "mia", "noa", "pmo.roquefort"],
          "an institution lists its own parties")
    equal(names("--without-purpose"), ["lea", "pmo.roquefort"], "and who has older keys")
    equal(Reader(town, "ville").open("lea").ask("Persons/Parties"), "DENIED", "a person lists none")


def jobs(town):
    """A gateway that still has a registrar."""
    bench, new = town.bench, Ed25519PrivateKey.generate()
    people = b64(b"party,name,iban\nlea,Lea,NL91ABNA0417164300\n")
    store = {"options": {"contract": MEALS},
             "files": [{"name": "list.csv", "role": "list", "content": people}]}
    orders = {"key-add": {"options": {"key": "ed25519:" + b64(public(new)), "purpose": "paper"}},
              "key-revoke": {"options": {"key": "ed25519:" + b64(public(new))}},
              "directory-store": store,
              "directory-forget": {"options": {"contract": MEALS, "who": "lea", "force": "true"}}}
    folder = os.path.join(bench.folder, "lists")
    with Gateway(bench, "social", desk=bench.cli, profile=bench.lab.profile, directory=folder,
                 registrar=bench.lab.path("social", "registrar.json"), managers=["nurse"],
                 signed_changes=True, security_log_per_s=100) as gateway:
        def session():
            request = Reader(town, "social").signed("nurse")
            return gateway.call("Persons/Open", {
                name: b64(value) if isinstance(value, bytes) else value
                for name, value in request.items()}).json()["session"]

        def post(job, signed_for=None, signed_order=None):
            headers = {"concordat-session": own, "content-type": "application/json"}
            if signed_for:
                signed = json.dumps(signed_order or orders[job])
                digest = hashlib.sha256(signed.encode()).hexdigest()
                text = f"concordat/job/v1\n{job}\n{signed_for}\n{digest}\n"
                headers["concordat-signature"] = town.key("nurse").sign(text.encode()).hex()
            return gateway.ask("POST", f"/desk/{job}", headers, json.dumps(orders[job]).encode())

        earlier, own = session(), session()
        for job in orders:
            equal(post(job).brief(), (403, "UNSIGNED"), f"a session alone does not run {job}")
            equal(post(job, earlier).brief()[1], "BAD_SIGNATURE", "nor with an earlier signature")
            equal(post(job, own, {"options": {}}).brief()[1], "BAD_SIGNATURE", "nor another body's")
        equal(os.listdir(folder), [], "no list has changed")
        for job in orders:
            equal(post(job, own).json()["exit"], 0, f"with her signature, {job} runs")
        equal(re.findall(r"security: key-change who=nurse \S+ what=(\S+)", gateway.log()),
              ["key-add", "key-revoke"], "the gateway logs her key changes")


def main(bench, _args):
    """Invitations and key changes."""
    bench.up(3, options=["--gateways", "--no-pages"], person_quota_mib=8, security_log_per_s=100)
    town = Town(bench)
    for part in (invitation, expiry, listing, jobs):
        part(town)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
