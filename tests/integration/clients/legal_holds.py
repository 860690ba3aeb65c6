"""`retention hold` keeps a person's rows. With the register, neither she nor another institution
learns of it by any way of reading."""
import datetime
import json
import re
from pathlib import Path

import harness
import read_calls
from contract_versions import deploy, upgrade, write
from district import CITY, COURT, MANDATES, OFFICE, District, day, patiently
from harness import check, equal, wait_for
from persons_town import Reader, lab_client
from wall_clock import Clock

HOLDS, REGISTERS, DESK, NO = "registry.holds", "care.office", "desk", "OTHERS_DATA"
FIRST_DAY = "2019-01-01"
HOME = {OFFICE: "social", CITY: "ville", COURT: "energie", "heir": "social", "ann": "social",
        "bob": "social"}
OLD, FLOOR = datetime.date(2001, 1, 1), datetime.date(2005, 1, 1)

# The city reads all of this contract, and anybody can have a request rejected by it.
DESK_RULES = f"""rules 1
contract desk version 1 effective 2020-01-01
party city = "{CITY}"
uses on_hold [who: party] {{ since: timestamp }} from registry.holds
table visit [who: party] {{ times: int }}
on greet(who: party, old: bool) signed by city dated day(now, "UTC") {{
  clause 1 "Visits are counted"
  require who != city else "not a visitor"
  require !old || who in on_hold || who != city else "never"
  add 1 to visit[who].times
}}
on ask() signed by anyone as who dated day(now, "UTC") {{
  clause 2 "Nothing is reopened"
  require who in on_hold && on_hold[who].since > now else "closed"
}}
"""


class Town(District):
    cosigned = False

    def __init__(self, bench):
        self.clock = Clock(bench.build, bench.folder)
        super().__init__(bench)
        self.profiles, self.readers = {}, {}
        for party, institution in HOME.items():
            read_calls.party(bench, party, institution)
            key = bench.lab.path(party + ".key")
            self.keys[party] = lab_client.serialization.load_pem_private_key(self.read(key), None)
            profile = {name: self.profile[name] for name in ("ledger_id", "origin", "nodes", "ca")}
            if party in ("ann", "bob"):
                profile["person"] = party
                self.readers[party] = self.person(party)
            else:
                path = self.certificate(institution, party, f"--party={party}")
                profile.update(cert=path + ".crt", key=path + ".key")
                self.readers[party] = Reader(self, "ville", path)
            self.profiles[party] = bench.lab.path(party + ".json")
            Path(self.profiles[party]).write_text(
                json.dumps({**profile, "parties": {party: key}}), "utf-8")

    def run(self, party, *words, code=0):
        return self.bench.run(*words, "--node=ville", profile=self.profiles[party], code=code)

    def json(self, party, *words):
        return json.loads(self.run(party, *words, "--json").stdout)

    def go(self, days):
        self.clock.go(days)
        self.bench.wait_for_clocks()

    def holds(self, party):
        return [(hold["who"], hold["contract"])
                for hold in self.json(party, "retention", "holds")["holds"]]

    def rows(self, party, contract, table):
        answer = patiently(self.readers[party], "Query/Rows", contract=contract, place=table)
        return answer if answer == NO else [json.loads(row.json)["key"] for row in answer.rows]

    def watch(self, party, contract=HOLDS, **fields):
        return patiently(self.readers[party], "Ledger/Watch", contract=contract, until_now=True,
                         requests=True, **fields)

    def explain(self, party, position):
        return patiently(self.readers[party], "Contracts/Explain", position=position)

    def dry_run(self, party, contract, action, *events):
        body = self.body(party, contract, action, *events).SerializeToString()
        return patiently(self.readers[party], "Contracts/Simulate", body=body, language="en").events


def yearly_waits(t, party):
    report = t.json(party, "retention", "run", REGISTERS, "--yes", "--keep-floors")
    return " ".join(wait["text"] for wait in report["waits"])


def without_register(t):
    deploy(t.bench, "mandates", name=MANDATES)
    deploy(t.bench, "care-office", name=REGISTERS, effective=FIRST_DAY)
    t.do(OFFICE, REGISTERS, "doubt",
         *(dict(holder=who, since=OLD, until=OLD) for who in ("ann", "bob", "keyless")))
    t.do(f"{OFFICE} {CITY}", REGISTERS, "raise_floor", dict(kind="cases", before=FLOOR))
    check("anm is unknown" in t.run(OFFICE, "retention", "hold", "anm", code=1).stderr,
          "a mistyped name is refused")
    held = json.loads(t.run(OFFICE, "retention", "hold", "keyless", "--json", code=1).stdout)
    equal([one["contract"] for one in held["placed"]], [REGISTERS],
          "without a register, the hold is placed where the profile is a custodian")
    equal(held["unprotected"], [MANDATES], "and the other contracts are named")
    t.run(OFFICE, "retention", "hold", "ann", code=1)
    equal(t.rows("ann", REGISTERS, "legal_hold"), [["ann", OFFICE]], "she reads such a hold")
    t.run(OFFICE, "retention", "lift", "ann")
    equal(t.holds(OFFICE), [("keyless", REGISTERS)], "it is lifted, and the other one is listed")
    check("upgrade raise" in t.run(OFFICE, "retention", "run", "--yes", code=1).stderr,
          "nothing is deleted below the current level")
    refused = t.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/holds.rules", code=1)
    check("upgrade raise" in refused.stderr, "the register is refused at level 4")


def open_register(t):
    t.bench.raise_to_current()
    check("contract new holds" in t.run(OFFICE, "retention", "run", "--yes", code=1).stderr,
          "nor without a register")
    deploy(t.bench, "holds", name=HOLDS, effective=FIRST_DAY,
           parties={"custodian_1": OFFICE, "custodian_2": CITY, "archivist_1": COURT})
    t.bench.run("contract", "deploy", write(t.bench, "desk.rules", DESK_RULES))
    shown = t.bench.run("contract", "show", HOLDS, "--rights").stdout
    check("Secret, even from the people that a row names" in shown, "`contract show` says so")
    said = t.run(CITY, "retention", "hold", "bob", code=1).stderr
    check(f"--contract {REGISTERS} --uses registry.holds={HOLDS} --repair "
          f"--effective {FIRST_DAY}" in said,
          "the error names the upgrade of a contract that does not read the register")
    equal(t.holds(CITY), [("bob", HOLDS)], "no hold is placed that he could read")
    t.run(CITY, "retention", "lift", "bob")
    equal(t.holds(CITY), [], "it is lifted")
    check(f"--contract {REGISTERS} --uses registry.holds=" in yearly_waits(t, CITY),
          "a run names the upgrade too, also while the register is empty")
    equal(len(t.rows(OFFICE, REGISTERS, "doubt")), 3, "and deletes nothing there")
    for template in "care-office", "mandates":
        t.bench.run("proposal", "new", "upgrades", template, "--repair", f"--effective={FIRST_DAY}")


def place(t):
    """Returns the record of the office's hold on ann."""
    check("anm is unknown" in t.run(OFFICE, "retention", "hold", "anm", code=1).stderr,
          "the register does not take a mistyped name either")
    check("is no custodian" in t.run(COURT, "retention", "hold", "ann", code=1).stderr,
          "only a custodian holds")
    held = t.json(OFFICE, "retention", "hold", "ann", "--grounds=case 17")
    equal([one["contract"] for one in held["placed"]], [HOLDS], "one hold is enough")
    equal([hold.get("grounds") for hold in t.json(OFFICE, "retention", "holds")["holds"]],
          [None, "case 17"], "its custodian reads it")
    return t.watch(OFFICE)[-1]


def reads(t, placed):
    for party in ("ann", CITY, COURT):
        for contract, table in ((HOLDS, "on_hold"), (REGISTERS, "on_hold"), (HOLDS, "hold")):
            check(t.rows(party, contract, table) in (NO, []), f"{party} reads no {table}")
        seen = t.watch(party, from_position=placed.position)
        check(seen and "ann" not in str(seen), f"{party} sees that a hold is placed, not on whom")
        check("ann" not in str(t.explain(party, placed.position)), "nor does it explain that")
    check("this table is secret" in t.run(CITY, "row", "list", HOLDS, "on_hold", code=1).stderr,
          "the refusal does not blame the certificate")
    equal(t.rows(CITY, REGISTERS, "legal_hold").count(["ann", OFFICE]), 0,
          "the contract has no hold on her that the city could read")
    equal(t.watch(OFFICE, parties=["ann"]), [], "the record matches no watch for her")
    record = dict(position=placed.position, request_hash=placed.request_hash)
    for requests in (False, True):
        equal(list(patiently(t.readers["ann"], "Persons/Classify", party="ann", records=[record],
                             requests=requests).relations), [0], "it is unrelated to her")


def second_custodian(t):
    """All that the city is told is the same for ann, whom the office holds, and for bob."""
    def told(action, who):
        tried = t.dry_run(CITY, HOLDS, action, dict(who=who))[0]
        position = t.do(CITY, HOLDS, action, dict(who=who))
        entry, explained = t.watch(CITY, from_position=position)[0], t.explain(CITY, position)
        return {"members": [sorted(json.loads(outcome)) for outcome in
                            (tried.outcome_json, entry.outcome, explained.outcome_json)],
                "tried": (tried.effects, tried.trace, tried.words),
                "tables": [effect[:3] for effect in json.loads(entry.effects)],
                "explained": (explained.trace, len(explained.words.splitlines()))}

    for action in ("place", "lift"):
        ann = told(action, "ann")
        equal(ann, told(action, "bob"), f"{action} tells nothing of the other custodian")
        check("spent" not in sum(ann["members"], []), "nor does a step count")


def release(t):
    asked = dict(people=["ann", "bob"])
    tried = t.dry_run(COURT, HOLDS, "release", asked)[0]
    equal((tried.outcome.end, tried.effects, tried.sifted), (1, b"", True),
          "a dry run of `release` is accepted, and gives no answer")
    position = t.do(COURT, HOLDS, "release", asked)
    effects = json.loads(t.watch(COURT, from_position=position)[0].effects)
    equal([effect[-1]["people"] for effect in effects], [["bob"]], "the recorded one does")
    for party in ("bob", CITY):
        equal(t.watch(party, from_position=position), [], f"{party} does not see it")
    check(f"{COURT} knows of it" in t.run(OFFICE, "retention", "holds").stdout,
          "the custodian sees who has asked")


def contracts_that_use_it(t):
    plain, old = (t.dry_run(CITY, DESK, "greet", dict(who="ann", old=old))[0]
                  for old in (False, True))
    check(plain.trace and plain.effects, "a dry run that reads no hold is whole")
    equal((old.effects, old.trace, old.words), (b"", b"", ""), "one that does shows its outcome")
    check(b"spent" not in old.outcome_json, "without a step count")
    later = t.dry_run(CITY, DESK, "greet", dict(who="ann", old=True), dict(who="ann", old=False))
    equal(later[1].effects, b"", "and so does an event that could read its result")
    plain, old = (t.explain(CITY, t.do(CITY, DESK, "greet", dict(who="ann", old=old)))
                  for old in (False, True))
    check(plain.trace and not plain.sifted, "an explanation that reads no hold is whole")
    equal((old.trace, old.sifted), (b"", True), "one that does has no trace")
    check("who != city" in old.words and "on_hold" not in old.words, "and only the other reasons")
    position = t.send(t.body("ann", DESK, "ask", {}))[0].position
    for outcome in (t.watch("ann", DESK, from_position=position)[0].outcome,
                    t.explain("ann", position).outcome_json):
        check(b'"closed"}' in outcome, "her own rejection has no step count")
    other = t.send(t.body("bob", DESK, "ask", {}))[0].position
    equal(*(re.sub(r"\d+", "", t.explain(*asked).words)
            for asked in (("ann", position), ("bob", other))), "and the reasons of anybody else's")


def names(t):
    t.run(OFFICE, "retention", "hold", "nobody.yet", "--force")
    answer = patiently(t.readers[CITY], "Persons/CheckNames", contract=DESK, action="greet",
                       names=["nobody.yet", "keyless"])
    equal(list(answer.taken), ["keyless"], "a hold does not make a name used")
    t.register("ville", "nobody.yet")
    t.run(OFFICE, "retention", "lift", "nobody.yet")


def forget(t):
    def kept():
        return [key[0] for key in t.rows(OFFICE, REGISTERS, "doubt")]

    check(f"not in {HOLDS}" in yearly_waits(t, CITY), "a run waits for a hold in a contract")
    equal(kept(), ["ann", "bob", "keyless"], "and deletes nothing meanwhile")
    equal(yearly_waits(t, OFFICE), "", "its placer's run copies it")
    equal(kept(), ["ann", "keyless"], "keeps the rows of held people, and deletes the others")
    equal(t.holds(OFFICE), [("keyless", REGISTERS), ("ann", HOLDS), ("keyless", HOLDS)],
          "that hold is now in both places")
    t.run(OFFICE, "retention", "lift", "keyless")
    equal(t.holds(OFFICE), [("ann", HOLDS)], "one command lifts both")
    t.do(OFFICE, REGISTERS, "place_hold", dict(who="keyless"))


def erase_from_list(t):
    folder = f"--directory={t.bench.folder}/directory"

    def refusal(party, contract, who):
        return t.run(party, "directory", "forget", who, f"--contract={contract}", "--force",
                     folder, code=(1, 2)).stderr

    check("only an archivist can ask" in refusal(OFFICE, REGISTERS, "bob"),
          "`directory forget` needs an archivist while there are holds")
    check("ann is under a legal hold" in refusal(COURT, MANDATES, "ann"), "who is refused for her")
    check("hold" not in refusal(COURT, MANDATES, "bob"), "and gets as far as the list for another")
    people = write(t.bench, "people.csv", "party,name,visible to\nann,Ann,\nbob,Bob,\n"
                   "mum,Mum,ann\ndad,Dad,bob\n")
    t.run(COURT, "directory", "store", MANDATES, people, folder)
    check("ann is under a legal hold" in refusal(COURT, MANDATES, "mum"),
          "a hold keeps her representative too")
    t.run(COURT, "directory", "forget", "dad", f"--contract={MANDATES}", "--force", folder)


def her_own_copy(t):
    """Entries are written in order, so the last read shows that the log is complete."""
    t.rows(CITY, DESK, "visit")
    looks = wait_for(lambda: patiently(t.readers["ann"], "Persons/Looks").looks, "her access log",
                     lambda looks: (DESK, "rows") in [(one.contract, one.kind) for one in looks])
    equal([look for look in looks if look.contract == HOLDS], [], "no custodian's read is in it")
    path = Path(t.bench.folder, "ann.jsonl")
    t.run("ann", "party", "export", "--out", str(path), "--no-access-log")
    check(REGISTERS in path.read_text("utf-8"), "her export has her data")
    check(HOLDS not in path.read_text("utf-8"), "and nothing of the register")


def successor(t):
    upgrade(t.bench, "holds", day(1), {"parties": {"custodian_1": "heir"}})
    equal(t.rows("ann", HOLDS, "hold"), NO, "a pending version leaves the table secret")
    equal(t.holds("heir"), [], "and gives its custodian nothing")
    t.go(2)
    equal(t.holds("heir"), [("ann", HOLDS)], "a successor reads the role's holds")
    check("is no custodian" in t.run(OFFICE, "retention", "hold", "bob", code=1).stderr,
          "the omitted roles have gone with the one that they fall back to")
    t.run("heir", "retention", "lift", "ann")
    equal(t.holds("heir"), [], "and lifts them")


def erasure(t):
    """The office holds `ann`."""
    def greeting(who):
        t.do(CITY, DESK, "greet", dict(who=who, old=False))
        return str(t.watch(CITY, DESK)[-1].position)

    def is_erased(position):
        return t.bench.run("erasure", "status", position, code=(0, 1)).returncode == 0

    hers, his = greeting("ann"), greeting("bob")
    t.bench.run("erasure", "new", "request", hers, his)
    wait_for(lambda: is_erased(his), "a request of somebody else is erased")
    check(not is_erased(hers), "hers is kept")
    said = t.bench.run("erasure", "new", "request", hers, code=1)
    check("deferred" in said.stdout + said.stderr, "and the institutions learn only that")


def main(bench, _options):
    t = Town(bench)
    without_register(t)
    open_register(t)
    reads(t, place(t))
    for step in (second_custodian, release, contracts_that_use_it, names, forget, erase_from_list,
                 her_own_copy, erasure, successor):
        step(t)
    bench.wait_level()


if __name__ == "__main__":
    harness.main(main, level=4)
