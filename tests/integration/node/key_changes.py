"""Invitations and key changes by direct gRPC and HTTP calls, without the web UI."""
import base64
import datetime
import hashlib
import json
import os
import re
import subprocess
import time

import harness
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from gateways import Gateway
from harness import check, equal, wait_for
from persons_town import MEALS, PAY, Reader, Town, public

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
    for days, warns in ("90d", False), ("16000d", True):
        done = town.bench.run("party", "invite", "noa", "--as", "ville.officer", "--expires", days)
        equal("can sign up until" in done.stderr, warns, f"--expires {days} warns: {warns}")


def listing(town):
    def names(*options):
        output = town.bench.run("party", "list", "--json", *options).stdout
        return [json.loads(line)["party"] for line in output.splitlines()]
    equal(names(), ["lea", "ledger.ville", "ledger.ville.officer", "mia", "noa", "pmo.roquefort"],
          "an institution lists its own parties")
    equal(names("--without-purpose"), ["lea", "pmo.roquefort"], "and who has older keys")
    equal(Reader(town, "ville").open("lea").ask("Persons/Parties"), "DENIED", "a person lists none")


def jobs(town):
    """Jobs that change people lists need the party's signature."""
    bench = town.bench
    people = b64(b"party,name,iban\nlea,Lea,NL91ABNA0417164300\n")
    store = {"options": {"contract": MEALS},
             "files": [{"name": "list.csv", "role": "list", "content": people}]}
    orders = {"directory-store": store,
              "directory-edit": {"options": {"contract": MEALS, "who": "lea", "set": "city=Albi"}},
              "directory-forget": {"options": {"contract": MEALS, "who": "lea", "force": "true"}}}
    folder = os.path.join(bench.folder, "lists")
    with Gateway(bench, "social", desk=bench.cli, profile=bench.lab.profile, directory=folder,
                 managers=["nurse"]) as gateway:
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
        equal(set(os.listdir(folder)) - {".letterhead"}, {"@mailed"}, "no list has changed")
        for job in orders:
            equal(post(job, own).json()["exit"], 0, f"with her signature, {job} runs")


class Manager:
    """A party's session at a gateway of ville, with jobs for the contract PAY."""

    def __init__(self, town, gateway, party="pmo.roquefort"):
        self.key, self.gateway = town.key(party), gateway
        request = Reader(town, "ville").signed(party)
        self.session = gateway.call("Persons/Open", {
            name: b64(value) if isinstance(value, bytes) else value
            for name, value in request.items()}).json()["session"]

    def post(self, job, signs=True, files=(), **options):
        body = json.dumps({"options": {"contract": PAY, **options}, "files": files}).encode()
        text = f"concordat/job/v1\n{job}\n{self.session}\n{hashlib.sha256(body).hexdigest()}\n"
        signature = {"concordat-signature": self.key.sign(text.encode()).hex()} if signs else {}
        return self.gateway.ask("POST", f"/desk/{job}", {
            "concordat-session": self.session, "content-type": "application/json", **signature},
            body)

    def send(self, codes, **more):
        keys = ["ed25519:" + b64(public(key)) for key in codes.values()]
        return self.post("invite", party="\n".join(codes), key="\n".join(keys), **more)

    def invite(self, party, key=None):
        return self.states(self.send({party: key or Ed25519PrivateKey.generate()}))[0]

    def status(self, party):
        return self.states(self.post("invitation-status", signs=False, party=party))[0]

    @staticmethod
    def states(answer):
        assert answer.json().get("exit") == 0, answer
        return [one["state"] for one in json.loads(answer.json()["output"])["people"]]


def list_newcomers(town, manager):
    """club.m8 signs for another contract, and club.m9 is one of the gateway's managers."""
    with open(f"{harness.ROOT}/contracts/transfer.rules", encoding="utf-8") as f:
        source = f.read().replace(PAY, "club.cash").replace("pmo.roquefort", "club.m8")
    town.bench.run("contract", "deploy", manager.gateway.write("cash.rules", source))
    names = [f"{PAY}.m1", *(f"club.m{n}" for n in range(1, 10)), "club.office", "club.a.m1",
             "town.m1", "town.clerk1", "mia"]
    people = "party,name,iban\nlea,Léa Roux,NL91ABNA0417164300\n" + "".join(
        f"{party},Member {party},\n" for party in names)
    file = {"name": "list.csv", "role": "list", "content": b64(people.encode())}
    equal(manager.post("directory-store", files=[file]).json()["exit"], 0, "she stores a list")


def proposals(town, manager):
    def proposed(**options):
        return json.loads(manager.post("directory-propose", **options).json()["output"])

    equal(proposed()["party"], "club.m10", "a newcomer gets the list's next number")
    invite(town, "club.m10", "30d")
    equal(proposed()["party"], "club.m11", "but none that is registered")
    for given in ({"name": "roux lea"}, {"iban": "nl91 abna 0417 1643 00"}):
        equal([one["party"] for one in proposed(**given)["similar"]], ["lea"],
              f"a listed person is recognized by {given}")
    equal(proposed(name="Léa")["similar"], [], "but not by a part of her name")


def invitation_scope(town, manager):
    code = {"club.m1": Ed25519PrivateKey.generate()}
    equal(manager.send(code, signs=False).brief(), (403, "UNSIGNED"), "a session invites nobody")
    equal(Manager(town, manager.gateway, "lea").send(code).brief(), (403, "DENIED"),
          "nor does a resident")
    equal(manager.send(code, contract=MEALS).json()["exit"], 1, "nor another contract's manager")
    unlisted = manager.send({**code, "club.m77": Ed25519PrivateKey.generate()}).json()
    equal(json.loads(unlisted["output"]), {"missing": ["club.m77"]}, "she must be in the list")
    equal(manager.status("club.m1"), "new", "none of these has registered her")
    many = {f"club.m{n}": code["club.m1"] for n in range(101)}
    equal(manager.send(many).status, 413, "a job takes 100 people")
    for party in ("town.m1", "town.clerk1", "mia", "club.office", "club.a.m1"):
        equal(manager.invite(party), "outside", f"{party} is no member number of hers")
    equal(manager.invite("club.m8"), "role", "a party of any contract's header is not invited")
    equal(manager.invite("club.m9"), "role", "nor is a manager")


def invitation_states(town, manager):
    first, second, phone = (Ed25519PrivateKey.generate() for _ in "abc")
    equal(manager.invite(f"{PAY}.m1"), "invited", "the contract's own names need no prefix")
    equal(manager.invite("club.m1", first), "invited", "a listed prefix grants more")
    equal(manager.invite("club.m1", first), "invited", "a repeated job changes nothing")
    equal(manager.invite("club.m1", second), "invited", "an unused invitation is replaced")
    town.settle()
    equal(sign_in(town, "club.m1", first), "KEY_REVOKED", "which ends the earlier code")
    sign_in(town, "club.m1", second).start("Ledger/Submit", wait=1, envelope=change(
        town, "club.m1", second, key=public(phone), purpose="passkey"))
    equal(manager.invite("club.m1"), "signed-up", "who has signed up gets no further key")
    equal(purposes(town, "club.m1"), ["passkey"], "and keeps her own")
    town.bench.run("party", "invite", "club.m1", "--as", "ville.officer", "--lost", "--expires=9d")
    equal(manager.invite("club.m1"), "signed-up", "an officer's letter for a lost phone stays")
    ended = "ed25519:" + b64(public(invite(town, "club.m2", "30d")))
    town.bench.run("key", "revoke", "club.m2", "--key", ended, "--as", "ville.officer")
    equal(manager.status("club.m2"), "expired", "an invitation that has ended is told")
    town.bench.run("party", "invite", "club.m3", "--as", "social.officer", "--expires=9d")
    equal(manager.invite("club.m3"), "taken", "another institution's party gets no key")
    codes = {party: Ed25519PrivateKey.generate() for party in ("club.m2", "club.m4")}
    equal(manager.states(manager.send(codes)), ["invited", "limit"], "the fifth of a day waits")
    equal(re.findall(r"key-change who=pmo.roquefort \S+ what=invite party=(\S+)",
                     manager.gateway.log()), [f"{PAY}.m1", "club.m1", "club.m1", "club.m2"],
          "the security log has each invitation with its manager")


def invitations_by_managers(town):
    bench = town.bench
    settings = {"desk": bench.cli, "profile": bench.lab.profile, "pages": "none",
                "directory": os.path.join(bench.folder, "club"), "security_log_per_s": 100,
                "registrar": bench.lab.path("ville", "registrar.json"),
                "managers": ["pmo.roquefort", "club.m9"]}
    with Gateway(bench, **settings) as gateway:
        equal(Manager(town, gateway).post("invite").status, 404, "a registrar alone invites nobody")
    with Gateway(bench, **settings, invitations=[f"{PAY}=club.", f"{PAY}=town.c"],
                 invitations_per_day=4) as gateway:
        manager = Manager(town, gateway)
        equal(manager.post("key-add").status, 404, "it changes no other keys")
        for part in (list_newcomers, proposals, invitation_scope, invitation_states):
            part(town, manager)
    for more, words in (({"invitations": ["*"]}, "every contract"),
                        ({"invitations": [f"{PAY}="]}, "write CONTRACT"),
                        ({"invitations": [PAY], "directory": "none"}, "stores none")):
        gateway = Gateway(bench, **(settings | more))
        report = subprocess.run([gateway.program, "--config", gateway.config, "--diagnose"],
                                capture_output=True, text=True)
        check(words in report.stdout, f"doctor reports {more}")


def main(bench, _args):
    """Invitations and key changes."""
    bench.up(3, options=["--gateways", "--no-pages", f"--invitations={PAY}"],
             security_log_per_s=100)
    town = Town(bench)
    for part in (invitation, expiry, listing, jobs, invitations_by_managers):
        part(town)


if __name__ == "__main__":
    harness.main(main, strict_reads=False)
