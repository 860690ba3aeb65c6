"""A person's export and the erasure of her requests."""
import json
import os
import pathlib
import re

import guide
import harness
from district import CARE, KIND, OFFICE, District, day, patiently
from harness import check, equal
from persons_town import PAY, lab_client

LEA = "lea.martin"


def person(d, party, folder):
    d.bench.run("party", "write-profile", party, "--dir", folder)
    pem = lab_client.serialization
    key = pathlib.Path(folder, party + ".key")
    key.touch(0o600)
    key.write_bytes(d.key(party).private_bytes(pem.Encoding.PEM, pem.PrivateFormat.PKCS8,
                                               pem.NoEncryption()))
    return f"{folder}/profile.json"


def staff(d, institution, name, *options):
    """A certificate without parties, and only that institution's governance key."""
    lab = d.bench.lab
    stem = lab.path(d.certificate(institution, name, *options))
    path = pathlib.Path(lab.path(name + ".json"))
    path.write_text(json.dumps(dict(
        d.profile, cert=stem + ".crt", key=stem + ".key", parties={}, officers={},
        governance={institution: d.profile["governance"][institution]})))
    return str(path)


def export(bench, profile, name, *options, code=0):
    bench.run("party", "export", "--out", name, *options, profile=profile, code=code)
    return [json.loads(line) for line in pathlib.Path(name).read_text().splitlines()]


def having(lines, **fields):
    return [line for line in lines if fields.items() <= line.items()]


def plan(bench, profile, party, name, *options):
    return json.loads(bench.run("erasure", "new", "party", party, name, "--json", *options,
                                profile=profile).stdout.splitlines()[0])


def contents(lines):
    check(os.stat("first").st_mode & 0o077 == 0 and "ward1" not in json.dumps(lines),
          "the file is private, and lacks the other person of a batch")
    check(having(lines, type="row", table="budget") and having(lines, type="key") and
          having(lines, type="grant", place="cap") and having(lines, action="party_add") and
          not having(lines, action="contract_deploy") and not having(lines, table="issuer"),
          "it has her rows, key and grant, but no public data")
    logs = having(lines, type="access_log")
    check(len(logs) == 3 and any(having(n["looks"], reader="person/" + OFFICE) for n in logs),
          "and the access logs of all nodes")
    found = [having(lines, type="account", family="avail", balance="18718.66 EUR"),
             having(lines, type="posting", family="spent"), having(lines, table="filing"),
             KIND in json.dumps(having(lines, action="submit")[0]["args"]),
             not having(lines, what="no_policies")]
    check(all(found),
          "accounts, postings and arguments that need a policy are there")


def bad_files(bench, officer, lines, foreign):
    def write(items):
        text = "\ufeff" + "".join(json.dumps(item) + "\r\n" for item in items) + "\r\n"
        pathlib.Path("edited").write_text(text, encoding="utf-8")

    own = having(lines, action="submit")[0]
    write([lines[0], dict(own, request_hash="00" * 32), foreign, dict(own, position=2**62),
           lines[-1]])
    report = plan(bench, officer, LEA, "edited", "--shared")
    check(not report["erase"] and len(report["unrelated"]) == 3,
          "another person's record, a wrong hash and an unknown position are ignored")
    write([lines[0], own, dict(own, position=own["position"] + 1, action="object"), lines[-1]])
    said = bench.run("erasure", "new", "party", LEA, "edited", "--dry-run", profile=officer).stdout
    check(f"1 of {CARE} submit" in said and f"1 of {CARE} object" in said,
          "the report names every event of a request")
    for items, message in ((lines[:-1], "incomplete"), ([], "incomplete"),
                           (lines[1:], "not a file"),
                           ([dict(lines[0], party="mother")], "not the export of"),
                           ([dict(lines[0], ledger_id="00")], "another ledger"),
                           ([lines[0], own, own], "out of order"), ([lines[0], 7], "edited:2")):
        write(items)
        done = bench.run("erasure", "new", "party", LEA, "edited", profile=officer, code=2)
        check(message in done.stderr, f"a bad file is refused: {message}")


def strict_erasure(d, officer, lea, claimed):
    bench, social = d.bench, staff(d, "social", "voter", "--officer")
    for profile in (social, staff(d, "ville", "library")):
        done = bench.run("erasure", "new", "party", LEA, "first", "--dry-run", profile=profile,
                         code=1)
        check("OTHERS_DATA" in done.stderr, "only her institution's officer may check her records")
    for party, profile in (("mother", officer), ("agency", social)):
        lines = export(bench, person(d, party, party), party + ".jsonl")
        check(claimed in plan(bench, profile, party, party + ".jsonl", "--dry-run")["shared"] and
              not having(lines, table="budget"), f"erasing the {party} keeps the holder's claim")
    report = plan(bench, officer, LEA, "first", "--dry-run", "--shared", "--keep", str(claimed))
    check(report["kept"] == [claimed] and len(report["erase"]) == 5, "--shared and --keep")
    guide.run(bench, "how-to/govern/data-subject-requests.md",
              [(re.escape("founding/officer.json"), officer), ("social/profile.json", social)])
    after = export(bench, lea, "after")
    check(having(after, position=claimed, erased=True, args={}) and
          having(after, action="grant", erased=False) and having(after, table="budget"),
          "one decision erased her requests; the batch and the rows remain")
    check(any(having(n["looks"], reader="ville/officer/dpo")
              for n in having(after, type="access_log")), "the officer's check is in her log")


def main(bench, _args):
    """Subject access and erasure."""
    bench.build, bench.cli = os.path.abspath(bench.build), os.path.abspath(bench.cli)
    d = District(bench, strict=True)
    os.chdir(bench.folder)
    d.open_care()
    d.register("ville", LEA)
    claimed = d.cases("mother", LEA)
    other = d.cases("guardian", "ward1")
    batch = d.do(OFFICE, CARE, "grant", *(
        dict(id="next-" + h, holder=h, law="Wlz", since=day(300), before=day(600), amount="9 EUR",
             any_period=True, short="partial", late="reject", hours="cut")
        for h in (LEA, "ward1"))) - 1
    bench.run("proposal", "new", "action", "sight_grant", *(f"--arg={a}" for a in (
        f"party={LEA}", "contract=care.office", "place=cap", f"until={day(9)}")))
    patiently(d.person(OFFICE), "Query/Rows", contract=CARE, place="budget")
    lea, officer = person(d, LEA, "lea"), staff(d, "ville", "dpo", "--officer")
    lines = export(bench, lea, "first")
    contents(lines)
    equal(export(bench, lea, "first", code=2), lines, "an existing file is kept")
    report = plan(bench, officer, LEA, "first", "--dry-run")
    check(report["shared"] == [batch] and len(report["not_erasable"]) == 2,
          "a batch whose other event she cannot see is shared; governance records are reported")
    bench.run("contract", "deploy", f"{harness.ROOT}/contracts/transfer.rules")
    bench.run("submit", PAY, "pay", "--as", "pmo.roquefort", "--arg=debtor=guardian",
              "--arg=creditor=mother", "--arg=amount=1 EUR")
    d.mandates("guardian", *(f"pupil{i}" for i in range(130)))
    his = export(bench, person(d, "guardian", "guardian"), "other")
    equal(len(having(his, table="attestation")), 131, "more records than one call classifies")
    shared = plan(bench, officer, "guardian", "other", "--dry-run")["shared"]
    check(having(his, action="pay")[0]["position"] in shared and
          [a["key"] for a in having(his, type="account", contract=PAY)] == [["guardian"]],
          "a payment is shared, and the payee's account is not exported")
    foreign, = having(his, type="record", position=other)
    bad_files(bench, officer, lines, foreign)
    strict_erasure(d, officer, lea, claimed)
    check(having(export(bench, lea, "one", "--node", "ville"), what="access_log"),
          "missing access logs are reported")


if __name__ == "__main__":
    harness.main(main)
