"""The institutions of a town, each with one profile and only its own keys, and their contracts."""
import json
import re
import time
from pathlib import Path

import harness
from retention.cast import (AUDITOR, CITY, CONTRACTS, COURT, CUSTODIANS, DOCUMENTS, ENERGY,
                            FIRST_YEAR, GRID, HOLDS, LIST_OWNERS, MANAGER, MEMBERS, OFFICE, PAYER,
                            RECOVERY, REGISTERS, REGISTRAR, REVIEWER, SECOND_REVIEWER, TAX,
                            TREASURY, VILLAGE, YEARS_KEPT)
from town import Role
from sample_settings import with_samples

TEMPLATES = Path(harness.ROOT, "contracts")
FIRST_DAY = f"{FIRST_YEAR}-01-01"
SCHEME_DAY = f"{FIRST_YEAR - 1}-01-01"  # `care apply` begins a year before the other services
LAST_DAY = "2099-01-01"
HEARTBEATS_S = 1
NEIGHBORS = 27  # meters of one member, who stays; the community then has 30
HIGHEST_RATE = "50 EUR/h"


def write_settings(path, settings):
    path.write_text(json.dumps({key: value for key, value in settings.items() if value}))


class Institutions:
    def __init__(self, town, templates=TEMPLATES, counts_records=False):
        self.town, self.templates, self.counts_records = town, templates, counts_records
        self.has_register = True
        self.roles = {}  # by party, and by institution
        for institution, parties in MEMBERS.items():
            self.roles |= dict.fromkeys([institution, *parties], self.enrol(institution, parties))
        self.renew_certificates()
        for party in COURT, AUDITOR, PAYER, GRID, REVIEWER, SECOND_REVIEWER:
            self.role(party)

    # ---- profiles ----

    def enrol(self, institution, parties):
        council, role = self.town.council, Role(self.town, institution,
                                                self.town.folder / institution)
        council.run("party", "write-profile", parties[0], "--dir", role.home)
        for party in parties:
            council.run("key", "new", party, "--out", role.home / f"{party}.key")
            council.run("party", "add", party, "--key", role.home / f"{party}.key.pub", "--as",
                        f"{institution}.officer")
        keys = self.town.bench.lab.path(institution, "keys")
        profile = json.loads((role.home / "profile.json").read_text())
        del profile["person"]
        kind = "officer" if institution == REGISTRAR else "client"
        (role.home / "profile.json").write_text(json.dumps(profile | {
            "cert": f"tls/{kind}.crt", "key": f"tls/{kind}.key",
            "parties": {party: f"{party}.key" for party in parties},
            "governance": {institution: f"{keys}/governance.key"},
            "officers": {f"{institution}.officer": f"{keys}/officer-officer.key"}}))
        return role

    def renew_certificates(self):
        for institution, parties in MEMBERS.items():
            self.town.council.run(
                "certificate", "new", "desk", "--force", "--dir",
                self.roles[institution].home / "tls", *["--officer"] * (institution == REGISTRAR),
                "--institution-dir", self.town.bench.lab.path(institution, "keys"),
                *(f"--party={party}" for party in parties))

    def role(self, party):
        if party not in self.roles:
            self.roles[party] = self.town.enrol(party, REGISTRAR)
        return self.roles[party]

    def directory(self, contract):
        return self.role(LIST_OWNERS[contract]).home / "directory" / contract

    # ---- contracts ----

    def deploy(self, name, template, settings):
        path = self.town.folder / f"{name}.yaml"
        settings = with_samples(self.templates / f"{template}.rules", settings)
        write_settings(path, settings | {"name": name, "effective": FIRST_DAY})
        source = path.with_suffix(".rules")
        self.town.council.run("contract", "new", self.templates / f"{template}.rules", "--settings",
                              path, "--out", source)
        self.town.council.run("proposal", "new", "contract", source)

    def deploy_with_retention(self, name):
        template, settings, _ = CONTRACTS[name]
        self.deploy(name, template, settings | {
            "terms": settings.get("terms", {}) | {"keep_years": YEARS_KEPT},
            "uses": settings.get("uses", {}) | self.optional_uses(name)})

    def deploy_without_scheme_file(self):
        """As release 0.4 did, without the register of holds."""
        self.has_register = False
        for name in CONTRACTS:
            if name != TAX:
                self.deploy_with_retention(name)
        self.town.council.run("contract", "deploy", TEMPLATES / "released/0.6/directory.rules")
        for who, institution in (REVIEWER, OFFICE), (SECOND_REVIEWER, CITY):
            self.tell(institution, REGISTERS, "appoint", who=who, until=LAST_DAY)
        self.tell([OFFICE, CITY], REGISTERS, "set_cap", law="Wmo", kind="informal", since=FIRST_DAY,
                  rate=HIGHEST_RATE)
        self.add_tax()
        self.found_community()

    def apply_scheme(self, funders):
        """Each runs `care apply`, and does what its last lines ask of the others."""
        officers = {OFFICE: [REVIEWER], CITY: [SECOND_REVIEWER], VILLAGE: []}
        templates = {template: name for name, (template, _, _) in CONTRACTS.items() if name != TAX}
        terms = {template: {"keep_years": YEARS_KEPT} for template in templates}
        terms["mandates"]["longest_years"] = 2
        terms["care-recovery"]["free_part"] = "1.5 pct"
        path = self.town.folder / "scheme.yaml"
        write_settings(path, {
            "name": "town", "zone": "Europe/Amsterdam", "effective": SCHEME_DAY,
            "laws": ["Wlz", "Wmo"], "contracts": templates, "terms": terms, "office": OFFICE,
            "city": CITY, "council": CITY, "court": COURT, "auditor": AUDITOR, "payer": PAYER,
            "rates": {"Wmo": {"informal": [f"{HIGHEST_RATE} from {SCHEME_DAY}"]}},
            "funders": {funder: {"officers": dict.fromkeys(officers[funder], LAST_DAY)}
                        for funder in funders}})
        for funder in funders:
            self.role(funder)
        self.town.council.run("care", "apply", path)
        for funder in funders:
            requests = self.town.folder / f"{funder}-{self.town.commands}.request"
            [result] = self.role(funder).lines("care", "apply", path, "--out", requests)
            for line in result["next"]:
                if asked := re.search(r"(\S+) runs `concordat (request sign .*|submit .*)`", line):
                    signer = asked[1] if asked[1] in self.roles else funder
                    self.role(signer).run(*asked[2].split())

    def add_tax(self):
        self.deploy_with_retention(TAX)
        self.tell([CITY, TREASURY], TAX, "set_rate", kind="land", since=FIRST_DAY, part="1 pct",
                  free="0 EUR")

    def give_roles(self, **parties):
        """In the register of holds, by hand."""
        path = self.town.folder / "roles.yaml"
        write_settings(path, {"name": HOLDS, "parties": parties})
        self.town.council.run("proposal", "new", "upgrades", "holds", "--settings", path,
                              "--effective", self.town.today, "--repair")

    def open_register(self):
        self.has_register = True
        self.deploy(HOLDS, "holds", {"parties": {
            f"{role}_{n}": party
            for role, parties in (("custodian", CUSTODIANS), ("archivist", LIST_OWNERS.values()))
            for n, party in enumerate(parties, 1)}})

    def optional_uses(self, contract):
        """Samples and excuses name only an agreement, whose holder the documents have."""
        if not self.has_register:
            return {}
        return {"registry.holds": HOLDS} | (
            {"documents.care": DOCUMENTS} if contract == REGISTERS else {})

    def found_community(self):
        manager = self.role(MANAGER)
        settings = {"name": ENERGY, "uses": self.optional_uses(ENERGY), "terms": {
            "keep_readings_years": YEARS_KEPT, "keep_invoices_years": YEARS_KEPT}}
        write_settings(manager.home / "town.yaml", settings)
        manager.run("community", "new", "town", "--dir=.", "--no-key", "--country=AT", "--title=T",
                    f"--grid={GRID}", f"--effective={FIRST_DAY}", "--shares=ledger")
        self.town.council.run("proposal", "new", "contract", manager.home / "town.rules")
        self.send(MANAGER, ENERGY, [
            ("admit", {"owner": "producer", "meter": "roof", "price": "0.10 EUR/kWh"}),
            *(("admit", {"owner": "neighbor", "meter": f"n{n:02}"}) for n in range(NEIGHBORS))])

    # ---- time and requests ----

    def go(self, day):
        """At most a year at once."""
        is_new_year = day.year != self.town.today.year
        self.town.go(day)
        if is_new_year:
            self.renew_certificates()
        if self.counts_records:
            time.sleep(HEARTBEATS_S)  # each probe is a record, and equal years need equally many
        self.role(PAYER).wait_for_today(RECOVERY)

    def send(self, signer, contract, events, codes=(0,)):
        role = self.role(signer)
        (role.home / "events.jsonl").write_text("".join(
            json.dumps({"action": action, "args": args}, default=str) + "\n"
            for action, args in events))
        return role.run("submit", contract, "--events=events.jsonl", f"--as={signer}", codes=codes)

    def tell(self, signers, contract, event, /, codes=(0,), **args):
        """Of two signers, one writes the request and the other adds her signature."""
        if isinstance(signers, str):
            return self.send(signers, contract, [(event, args)], codes)
        first, second = map(self.role, signers)
        (first.home / "args.json").write_text(json.dumps(args, default=str))
        submit = "submit", contract, event, "--args=args.json", f"--as={signers[0]}"
        if first is second:
            return first.run(*submit, f"--as={signers[1]}", codes=codes)
        request = first.home / "joint.request"
        request.unlink(missing_ok=True)
        first.run(*submit, "--out", request, codes=(1,))
        second.run("request", "sign", request, "--as", signers[1])
        return first.run("submit", request, codes=codes)

    def rows(self, reader, contract, table):
        return self.role(reader).lines("row", "list", contract, table)

    def raise_floors(self, floor):
        """By the event of release 0.4, which all deciders sign at once."""
        for contract, (_, _, deciders) in CONTRACTS.items():
            self.tell(deciders, contract, "raise_floor", kind="cases", before=floor)
        self.send(MANAGER, ENERGY, [("raise_floor", {"kind": kind, "before": floor})
                                    for kind in ("readings", "invoices")])
