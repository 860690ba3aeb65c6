"""A lab for tests of read permissions: parties, typed events, readers, and care cases in bulk."""
import datetime
import json
import os
import re
import urllib.request
import zoneinfo

import harness
import read_calls
from harness import wait_for
from persons_town import Reader, Town, lab_client, public

CARE, DOCUMENTS, MANDATES = "care.pgb", "documents.care", "registry.mandates"
OFFICE, CITY, COURT = "zorgkantoor.midden", "gemeente.dam", "rechtbank.midden"
KIND, RATE = "psychiatric nursing", "23.17 EUR/h"
ZONE = zoneinfo.ZoneInfo("Europe/Amsterdam")
AMOUNT = re.compile(r"[\d.]+ (EUR(/h|/kWh)?|Wh|pct)")


def day(later=0):
    today = datetime.datetime.now(ZONE).date()
    return today + datetime.timedelta(later)


def typed(value):
    if isinstance(value, dict):
        return {"record": {name: typed(v) for name, v in value.items() if v is not None}}
    if isinstance(value, list):
        return {"list": [typed(v) for v in value]}
    if isinstance(value, bytes):
        return {"octets": value.hex()}
    if isinstance(value, datetime.datetime):
        return {"time": value.isoformat()}
    if isinstance(value, datetime.date):
        return {"date": str(value)}
    if isinstance(value, str):
        return {"amount" if AMOUNT.fullmatch(value) else "text": value}
    return {type(value).__name__: value}


class District(Town):
    cosigned = True  # wait until a request can have a receipt, which takes up to a second

    def __init__(self, bench, *options, nodes=3, election_ms=3000, strict=False):
        # pylint: disable=super-init-not-called
        bench.strict_reads = bench.strict_reads or strict
        bench.up(nodes, election_ms, ["--metrics", *options])
        self.bench, self.votes, self.keys = bench, 0, {}
        self.schema = read_calls.Schema(bench.folder)
        self.profile = json.loads(self.read("profile.json"))
        self.ledger_id = self.profile["ledger_id"]
        self.addresses = {n["name"]: n["address"] for n in self.profile["nodes"]}
        self.cas = b"".join(self.read(name) for name in self.profile["ca"])
        self.clerk = self.certified("ville", "ville", "client")
        for name, path in {**self.profile["governance"], **self.profile["officers"]}.items():
            self.keys["ledger." + name] = lab_client.serialization.load_pem_private_key(
                self.read(path), None)

    def key(self, party):
        return self.keys[party]

    def register(self, institution, *parties):
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
        self.keys.update({party: Ed25519PrivateKey.generate() for party in parties})
        return self.do(f"ledger.{institution}.officer", "ledger", "party_add",
                       *({"party": p, "key": public(self.keys[p])} for p in parties))

    def person(self, party, node="ville"):
        return Reader(self, node).open(party)

    def certificate(self, institution, name, *options):
        """Its path in the lab, without ending."""
        lab = self.bench.lab
        self.bench.run("certificate", "new", name, "--dir", lab.path(name), "--institution-dir",
                       lab.path(institution, "keys"), *options)
        return f"{name}/{'officer' if '--officer' in options else 'client'}"

    def body(self, signer, contract, action, *events, legal=None):
        from concordat.v1 import rules_pb2
        body = super().body(signer, contract, action)
        for event in events:
            args = rules_pb2.Args()
            lab_client.stock.fill_fields(args.args, typed(event)["record"])
            body.events.add(contract=contract, action=action, args=args.SerializeToString(),
                            legal_date=legal and (legal - datetime.date(1970, 1, 1)).days)
        return body

    def send(self, body, *cosigners):
        """Returns the outcomes. Concatenated messages merge, which joins the signatures."""
        from concordat.v1 import ledger_pb2
        merged = ledger_pb2.Envelope.FromString(
            b"".join(self.envelope(body, s) for s in (body.on_behalf, *cosigners)))
        merged.signatures.sort(key=lambda signature: signature.key_id)
        return patiently(self.clerk, "Ledger/Submit", envelope=merged.SerializeToString(),
                         wait=int(self.cosigned)).outcomes

    def do(self, signers, contract, action, *events, legal=None, batch=50):
        """All must be accepted; returns the last position."""
        first, *others = signers.split()
        for at in range(0, len(events), batch):
            body = self.body(first, contract, action, *events[at:at + batch], legal=legal)
            self.last = body
            outcomes = self.send(body, *others)
            assert all(o.end == 1 for o in outcomes), [o for o in outcomes if o.end != 1][:3]
        return outcomes[-1].position

    def metric(self, name, node="ville"):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://{self.bench.lab.node(node)['metrics']}/metrics") as answer:
            return float(re.search(rf"^concordat_{name} (.*)", answer.read().decode(), re.M)[1])

    def wait_indexed(self, reader):
        size = patiently(reader, "Contracts/List").at.size
        reader.ask("Ledger/Watch", until_now=True)
        wait_for(lambda: self.metric("index_records", reader.node) >= size, "a complete index")

    def open_care(self, folder=f"{harness.ROOT}/contracts"):
        for name in ("mandates", "documents", "care-office", "care"):
            self.bench.run("contract", "deploy", f"{folder}/{name}.rules",
                           *["--no-policy"] * (self.bench.level < 3))
        self.register("ville", CITY, COURT, "kid.visser", "mother", "guardian")
        self.register("social", OFFICE, "agency")
        self.do(f"{CITY} {COURT}", MANDATES, "entitle",
                dict(type="parent", who=CITY, since=day(), until=day(900)))
        self.do(f"{OFFICE} {CITY}", "care.office", "set_cap",
                dict(law="Wlz", kind="formal", since=day(-30), rate="99 EUR/h"))

    def mandates(self, agent, *holders):
        self.do(CITY, MANDATES, "attest", *(
            dict(id=f"{agent}-{h}", type="parent", holder=h, agent=agent, scope="approve",
                 since=day(), until=day(800), may_pass_on=False, evidence=os.urandom(32))
            for h in holders))

    def cases(self, agent, *holders):
        """For each a mandate, agreement A-NAME, budget B-NAME and one claim."""
        self.mandates(agent, *holders)
        self.do(agent, DOCUMENTS, "register", *(
            dict(id="A-" + h, no=1, type="agreement", seal=os.urandom(32), since=day(-20), ward=h)
            for h in holders))
        self.do(OFFICE, DOCUMENTS, "agree", *(
            dict(id="A-" + h, no=1, holder=h, caregiver="agency", kind="formal", rate=RATE,
                 functions=[KIND], top_up=False, since=day(-20)) for h in holders))
        self.do(OFFICE, CARE, "grant", *(
            dict(id="B-" + h, holder=h, law="Wlz", since=day(-20), before=day(300),
                 amount="18765 EUR", any_period=True, short="partial", late="reject", hours="cut")
            for h in holders))
        return self.do(agent, CARE, "submit", *(claim(h, 1) for h in holders), legal=day(-19),
                       batch=5)


def claim(holder, no):
    """Two hours on day no - 20."""
    return dict(agreement_id="A-" + holder, budget_id="B-" + holder, no=no, attempt=1,
                since=day(no - 20), before=day(no - 19), handed_over=day(),
                lines=[dict(day=day(no - 20), minutes=120, rate=RATE, care=KIND)])


def patiently(reader, call, **fields):
    """Retries during elections; returns the answer or a final refusal."""
    def is_final(answer):
        return not isinstance(answer, str) or answer in ("OTHERS_DATA", "DENIED", "NOT_FOUND")
    return wait_for(lambda: reader.ask(call, **fields), call, is_final, 60)


def read_case(reader):
    """What a care page loads; returns the number of rows and of records."""
    tables = [(CARE, "budget"), (CARE, "claim"), (CARE, "line"), (CARE, "filing"),
              (CARE, "monthly"), (DOCUMENTS, "agreement"), (MANDATES, "attestation")]
    rows = sum(len(reader.start("Query/Rows", contract=c, place=t, local=True).rows)
               for c, t in tables)
    return rows, len(patiently(reader, "Ledger/Watch", until_now=True))
