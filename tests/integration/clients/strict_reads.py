"""Care under strict reads and the delivered read policies: who reads a child's case, and that
nobody else does, by any call."""
import json
import time

import harness
import read_calls
from district import (CARE, CITY, COURT, DOCUMENTS, KIND, MANDATES, OFFICE, District, claim, day,
                      patiently, read_case)
from gateways import Gateway
from harness import check, equal
from persons_town import Reader, grpc

KID, REGISTERS = "kid.visser", "care.office"
SECRETS = (KID, KIND, "detention", "23.17", "46.34", "18718")
AVAIL = {"contract": CARE, "place": f"avail[B-{KID}]"}
NO = "OTHERS_DATA"


def family(d, claimed):
    kid, mother, agency = d.person(KID), d.person("mother"), d.person("agency")
    for name, reader in (("the holder", kid), ("her mother", mother)):
        rows = patiently(reader, "Query/Rows", contract=CARE, place="filing")
        check(len(rows.rows) == 1 and rows.sifted and
              reader.ask("Query/Balance", account=AVAIL).amount == "18718.66 EUR",
              f"{name} reads what is keyed by an identifier, marked as filtered")
        told = reader.ask("Contracts/Explain", position=claimed)
        check(told.sifted and not told.trace and "payable_sum = 46.34" in told.words and
              "drawn =" not in told.words and "week[" not in told.words,
              "and the reasons of the claim, without samples or the caregiver's hours")
    entry, = kid.ask("Ledger/Watch", actions=["submit"], requests=True, until_now=True)
    check(entry.request_sifted and not entry.party and KIND in entry.args and
          b'"decided",{' in entry.effects, "the policy opens arguments and emitted events")
    entry = agency.ask("Ledger/Watch", actions=["submit"], requests=True, until_now=True)[0]
    check(agency.ask("Query/Balance", account=AVAIL) == NO and not entry.args and
          "purse" not in agency.ask("Contracts/Explain", position=claimed).words,
          "the caregiver reads the claim, but neither budget nor request")
    seen = {(look.reader, look.kind) for look in kid.ask("Persons/Looks").looks}
    check({("person/mother", kind) for kind in ("rows", "balance", "explanation")} <= seen,
          "reads through the mandate are in the holder's access log")

    check(len(kid.ask("Query/Rows", contract=CARE, place="latest").rows) == 1 and
          f"belongs to {DOCUMENTS}" in shown(kid, "Query/Rows", {"contract": CARE,
                                                                 "place": "agreement"}),
          "a table that is imported in part is not decoded with the wrong fields")

    early = d.body("mother", CARE, "submit", claim(KID, 25), legal=day(5))
    tried, = mother.ask("Contracts/Simulate", body=early.SerializeToString()).events
    words = mother.ask("Contracts/Explain", position=d.send(early)[0].position).words
    check("R02" in tried.outcome.text and "today() >= before (" in words,
          "her own rejected claim is previewed, and explained with its values")


def revocation(d):
    d.register("ville", "father")
    d.mandates("father", KID)
    father = d.person("father")
    stream = father.start("Ledger/Watch", contract=CARE, requests=True)

    def received_through(position):
        positions = []
        for reply in stream:
            positions += [e.position for e in reply.entries]
            if reply.next_position > position:
                return positions
        raise AssertionError("the watch has ended")

    before = d.do("mother", CARE, "submit", claim(KID, 2), legal=day(-18))
    check(before in received_through(before), "a representative's watch delivers a new claim")
    d.do(COURT, MANDATES, "revoke", dict(id=f"father-{KID}", from_day=day(), reason="court"))
    after = d.do("mother", CARE, "submit", claim(KID, 3), legal=day(-17))
    equal(received_through(after), [], "and nothing after the revocation")
    stream.cancel()
    check(father.ask("Ledger/Watch", contract=CARE, until_now=True) == [] and
          father.ask("Contracts/Explain", position=before) == NO, "the past is closed too")


def attempts(d, claimed, request_id):
    """Call, fields, and whether it must be refused. A call without a row fails the test."""
    request = {"party": "mother", "request_id": request_id}
    as_mother = d.body("mother", CARE, "submit", claim(KID, 9), legal=day(-11))
    as_library = d.body("library", CARE, "submit", claim(KID, 9), legal=day(-11))
    own = d.body("library", DOCUMENTS, "register", dict(
        id="L", no=1, type="agreement", seal=bytes(32), since=day(90)), legal=day(90))
    refused = [
        *((f"Query/{c}", {"account": AVAIL}) for c in ("Balance", "Statement", "ProveStatement")),
        ("Query/Balances", {"accounts": [AVAIL]}),
        ("Ledger/Watch", {"accounts": [f"{CARE}/{AVAIL['place']}"], "until_now": True}),
        *((c, request) for c in ("Ledger/GetOutcome", "Ledger/GetReceipt", "Contracts/Explain")),
        *((c, {"position": claimed}) for c in ("Ledger/GetReceipt", "Contracts/Explain")),
        ("Archive/Blocks", {"from_height": 1}),
        ("Persons/Classify", {"party": KID}),
        ("Persons/CheckNames", {"contract": CARE, "action": "grant", "names": [KID]}),
        ("Proposals/Trial", {"number": 1, "month": str(day(-40))[:7]}),
        ("Contracts/Simulate", {"envelope": d.envelope(as_mother)}),
        ("Contracts/Simulate", {"body": as_library.SerializeToString(),
                                "signers": [{"party": "mother"}]}),
        *(("Contracts/Simulate", {"body": body.SerializeToString()}) for body in (
            as_mother, as_library,
            d.body("library", CARE, "submit", claim("nobody", 9), legal=day(-11)),
            d.body("library", CARE, "object", {"id": f"A-{KID}/1/1"}),
            d.body("ledger.energie.officer", CARE, "object", {"id": f"A-{KID}/1/1"}))),
    ]
    filtered = [
        *(("Query/Rows", {"contract": contract, "place": table.name, "page_size": 1})
          for contract in (CARE, DOCUMENTS, REGISTERS, MANDATES)
          for table in d.clerk.ask("Contracts/Schema", contract=contract).tables),
        ("Query/Rows", {"contract": CARE, "place": "status"}),
        ("Query/RowsBatch", {"requests": [{"contract": CARE, "place": "status"}] * 2}),
        ("Query/Rows", {"contract": REGISTERS, "place": f"status[{KID}]", "descending": True}),
        ("Query/Balances", {"accounts": [AVAIL], "partial": True}),
        ("Query/Accounts", {"contract": CARE, "family": "avail"}),
        ("Ledger/Watch", {"until_now": True, "requests": True, "named_effects": True}),
        ("Contracts/Simulate", {"body": own.SerializeToString(), "language": "en",
                                "now_ns": time.time_ns() + 90 * 86400 * 10**9}),
        ("Ledger/Submit", {"envelope": d.envelope(as_library), "wait": 1}),
        ("Ledger/SubmitSequence", {"envelopes": [d.envelope(as_library)]}),
        ("Contracts/Explain", {"party": "library", "request_id": as_library.request_id}),
        ("Contracts/Get", {"name": DOCUMENTS}), ("Contracts/Schema", {"contract": DOCUMENTS}),
        ("Archive/Erasure", {"position": claimed}), ("Persons/Keys", {"party": KID}),
        ("Persons/Parties", {}), ("Persons/Departed", {}), ("Archive/History", {}),
        ("Operator/Transfer", {"node": 99}), ("Operator/Status", {"hours": True}),
        *((call, {}) for call in (
            "Query/Timers", "Query/TrialBalance", "Archive/Genesis", "Archive/Heads",
            "Contracts/List", "Contracts/Measures", "Contracts/Schemas",
            "Ledger/GetConsistency", "Ledger/GetPolicy",
            "Operator/Nodes", "Operator/Institutions", "Operator/Charter", "Persons/Challenge",
            "Operator/Clocks", "Operator/ConfirmTime",
            "Persons/Open", "Persons/Close", "Persons/Looks", "Proposals/List")),
    ]
    missing = set(d.schema.calls) - {call for call, _ in refused + filtered}
    check(not missing, f"every call has a row: {sorted(missing)}")
    return [(*row, True) for row in refused] + [(*row, False) for row in filtered]


def shown(reader, call, fields):
    """All that comes back, also of an error."""
    try:
        answer = reader.start(call, **fields)
        return "".join(map(str, answer)) if call == "Ledger/Watch" else str(answer)
    except grpc.RpcError as error:
        return f"{error.details()} {error.trailing_metadata()}"


def propose_next_version(d):
    text = d.clerk.ask("Contracts/Get", name=REGISTERS)
    version = text.contract.version
    source = text.text if isinstance(text.text, str) else text.text.decode()
    source = source.replace(f"version {version} eff", f"version {version + 1} eff", 1).replace(
        f"replaces {version - 1}", f"replaces {version}", 1)
    with open(d.bench.lab.path("next.rules"), "w", encoding="utf-8") as f:
        f.write(source)
    d.bench.run("proposal", "new", "contract", f.name, "--key",
                "energie=" + d.bench.lab.path("energie", "keys", "governance.key"))
    d.votes += 1


def strangers(d, claimed, request_id):
    d.register("ville", "library")
    propose_next_version(d)
    rows = attempts(d, claimed, request_id)
    for node, name, *options in (("energie", "supplier", "--officer"), ("ville", "plain"),
                                 ("energie", "foreign", "--party", OFFICE, "--party", KID),
                                 ("ville", "library", "--party", "library")):
        reader = Reader(d, node, d.certificate(node, name, *options))
        for call, fields, refused in rows:
            text = shown(reader, call, fields)
            if name == "library" and call in ("Ledger/Watch", "Contracts/Explain"):
                # Its own rejected request repeats the guesses that it made.
                assert "holder =" not in text and "deal =" not in text, text
                text = "\n".join(line for line in text.splitlines() if not
                                 line.strip().startswith(("args:", "words:")) or "/9/1" not in line
                                 and '\\"no\\":9' not in line)
            # Contract sources name every kind of status.
            leaks = [s for s in SECRETS if s in text and
                     (s != "detention" or call not in ("Proposals/List", "Contracts/Schemas"))]
            assert not leaks and (NO in text or not refused), (name, call, fields, leaks, text)
        refusals = {shown(reader, "Contracts/Explain", {"party": "mother", **guess}) for guess in (
            {"request_id": request_id}, {"request_id": request_id, "event_index": 7},
            {"request_id": bytes(16)})}
        assert len(refusals) == 1, f"a guessed request id is confirmed: {refusals}"
        check(reader.ask("Query/Rows", contract=REGISTERS, place="holiday").sifted is False,
              f"certificate '{name}' reads public data, and none of the case in {len(rows)} calls")

    office = Reader(d, "energie", d.certificate("social", "office", "--party", OFFICE))
    everything = "".join(shown(office, call, fields) for call, fields, _ in rows)
    check(all(s in everything for s in SECRETS), "the same calls show the care office all of it")


def profile_of(d, certificate):
    with open(d.bench.lab.path(certificate.replace("/", "-") + ".json"), "w",
              encoding="utf-8") as f:
        json.dump({**d.profile, "cert": certificate + ".crt", "key": certificate + ".key"}, f)
    return f.name


def certificates(d):
    bench, lab = d.bench, d.bench.lab
    d.certificate("social", "office", "--renew")
    d.certificate("ville", "parent", "--request")
    bench.run("certificate", "sign", lab.path("parent", "client.csr"), "--party", "mother",
              "--institution-dir", lab.path("ville", "keys"))
    tokens = {name: f"{name}/client" for name in ("office", "parent", "plain")}
    with Gateway(bench, "ville", tokens=tokens) as gateway:
        answers = [read_calls.GatewayAsker(gateway, d.schema, name).ask(
            "Query/Balance", {"account": AVAIL}) for name in tokens]
    check(b"EUR" in answers[0] and b"EUR" in answers[1] and answers[2] == NO,
          "a token reads as the parties of its certificate, also a renewed or requested one")
    many = [f"--party={i:064}" for i in range(63)]
    reader = Reader(d, "ville", d.certificate("ville", "many", *many, "--party=mother"))
    check(reader.ask("Query/Balance", account=AVAIL).quanta > 0, "a certificate names 64 parties")
    for options in (["--party=a,b"], ["--party=ledger.ville"], [*many, "--party=a", "--party=b"],
                    ["--party=a", "--request"]):
        said = bench.run("certificate", "new", "x", "--dir", lab.path("x"), "--institution-dir",
                         lab.path("ville", "keys"), *options, code=(1, 2)).stderr
        check("--party" in said, said.strip())


def operations(d):
    bench, lab = d.bench, d.bench.lab
    officer = profile_of(d, "supplier/officer")
    d.register("energie", "reviewer")
    reader = Reader(d, "energie", "supplier/officer")
    check(reader.ask("Ledger/GetOutcome", party=d.last.on_behalf, request_id=d.last.request_id)
          .outcomes and reader.ask("Persons/Keys", party="reviewer").keys and
          len(reader.ask("Ledger/Watch", actions=["party_add"], until_now=True)) == 1,
          "an officer follows the institution's own registrations")
    bench.run("backup", "new", lab.path("backups"), "--config", lab.path("energie", "node.yaml"),
              profile=officer)
    d.grant("reviewer", "ledger", "blocks")
    d.grant("reviewer", CARE, "claim")
    for command in (("ledger", "audit",), ("ledger", "export", lab.path("export"))):
        done = bench.run(*command, "--node", "energie", profile=officer, code=(1, 2, 3))
        check("sight_grant" in done.stdout + done.stderr, f"{command[0]} needs an own grant")
    granted = d.certificate("energie", "review", "--party", "reviewer")
    bench.run("ledger", "audit", profile=profile_of(d, granted))
    check(Reader(d, "energie", granted).ask("Query/Rows", contract=CARE, place="claim").rows and
          not reader.ask("Query/Rows", contract=CARE, place="claim").rows,
          "a grant is for one party, not for its institution")


def cost(d):
    readers = d.person(KID), d.person("mother")

    def work():
        d.wait_indexed(readers[0])
        before = d.metric("read_examined_total")
        return [read_case(r) for r in readers], d.metric("read_examined_total") - before

    few = work()
    d.cases("guardian", *(f"ward{i}" for i in range(20, 200)))
    equal(work(), few, f"among ten times as many cases, reading hers examines as much: {few}")


def main(bench, _args):
    """Read policies and strict reads."""
    d = District(bench, strict=True)
    d.open_care()
    claimed = d.cases("mother", KID)
    request_id = d.last.request_id
    d.do(CITY, REGISTERS, "note", dict(holder=KID, what="detention", since=day(-90),
                                       until=day(-80)))
    d.cases("guardian", *(f"ward{i}" for i in range(20)))
    family(d, claimed)
    strangers(d, claimed, request_id)
    revocation(d)
    certificates(d)
    operations(d)
    cost(d)


if __name__ == "__main__":
    harness.main(main)
