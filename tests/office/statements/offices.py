"""The three applications, each reduced to what makes people owe money or be owed it."""
import abc
import collections
import hashlib
import json
from datetime import timedelta
from pathlib import Path
from typing import Any

import play_bank
from banking.clerk import cents_of
from care_office import ledger as care
from care_office.nodes import Nodes
from sample_settings import with_samples
from statements.facts import DEBITED, DEBTORS, IBANS, NAMES, PAYEES, START, Bill
from town import Role, Town, harness

OWN_IBAN = play_bank.iban("NL", 99)
DAYS_TO_PAY = 3
CONTRACTS = Path(harness.ROOT, "contracts")


class Office(abc.ABC):
    """A *who* is what the import books for: a party or a bill, with its contract if need be."""

    contracts: tuple[str, ...]     # the first holds the lines
    bank_accounts: tuple[str, ...]  # those that mirror the bank's
    fee_party: str
    equal_debits_are_one = True  # it does not matter which of a party's equal debits is returned
    orderer: Role
    booker: Role

    def __init__(self, town: Town) -> None:
        self.town = town
        self.directory = town.folder / "directory"

    def store_people(self) -> None:
        path = self.town.folder / "people.csv"
        path.write_text(
            "party,name,iban,mandate,signed,creditor\n"
            f"{self.orderer.name},The Office,{OWN_IBAN},,,{play_bank.CREDITOR}\n" + "".join(
                f"{party},{name},{IBANS[party]},"
                f"{f'M-{9000 + n},2026-01-15' if party in DEBITED else ','},\n"
                for n, (party, name) in enumerate(NAMES.items())))
        for contract in self.contracts:
            self.orderer.run("directory", "store", contract, path, "--directory", self.directory)

    @property
    def options(self) -> list[Any]:
        """Of both bank commands."""
        return ["--own", self.orderer.name, "--directory", self.directory]

    def balances(self, reader: Role, accounts: list[str]) -> list[int]:
        [reply] = reader.lines("account", "compare", *accounts)
        return [cents_of(balance["amount"]) for balance in reply["balances"]]

    def booked_cents(self) -> int:
        return -sum(self.balances(self.booker, list(self.bank_accounts)))

    def add_up(self, reader: Role, owners: dict[str, str]) -> collections.Counter[str]:
        """`owners` has one for each account."""
        sums: collections.Counter[str] = collections.Counter()
        for owner, cents in zip(owners.values(), self.balances(reader, list(owners)), strict=True):
            sums[owner] += cents
        return sums

    def who_of_order(self, contract: str, who: str) -> str:
        return who

    def who_pays(self, party: str) -> str | None:
        """For her latest bill, if she can pay one."""
        return party

    def whos(self) -> list[str]:
        """All to whom a payment could be given."""
        return list(DEBTORS)

    def party_of(self, who: str) -> str:
        return who

    @abc.abstractmethod
    def bill(self, bills: list[Bill]) -> None:
        """Those of today."""

    @abc.abstractmethod
    def credits(self) -> collections.Counter[str]:
        """By party, less her debts. Other keys are accounts that should be empty in the end."""


class Energy(Office):
    CONTRACT, MANAGER = "solar.town", "town.office"
    contracts, bank_accounts, fee_party = (CONTRACT,), (f"{CONTRACT}/at_bank",), MANAGER

    def __init__(self, town: Town) -> None:
        super().__init__(town)
        self.orderer = self.booker = manager = town.enrol(self.MANAGER, "ville")
        manager.run("community", "new", "town", "--dir=.", "--no-key", "--country=AT", "--fee=0",
                    f"--effective={START}", "--shares=ledger", "--price=0.10")
        town.council.run("proposal", "new", "contract", manager.home / "town.rules")
        manager.send(self.CONTRACT, [("admit", {"owner": party, "meter": f"{party}.m",
                                                "since": START}) for party in NAMES])
        self.store_people()

    def bill(self, bills: list[Bill]) -> None:
        self.booker.send(self.CONTRACT, [
            ("adjust", {"who": bill.party, "day": bill.day, "amount": care.euros(abs(bill.cents)),
                        "kind": "sale" if bill.cents > 0 else "purchase", "vat_rate": "0 pct",
                        "reason": "Energy"}) for bill in bills])

    def credits(self) -> collections.Counter[str]:
        wallets = {f"{self.CONTRACT}/wallet[{party}]": party for party in NAMES}
        return self.add_up(self.booker, wallets | {f"{self.CONTRACT}/under_way": "under way"})


class Tax(Office):
    """It charges nothing for late payments; tax.py has the model of those charges."""

    CONTRACT = "city.tax"
    ROLES = {"office": "tax.office", "council": "council.dam", "collector": "tax.collector",
             "controller": "audit.dam", "bank": "bank.gateway"}
    TERMS = {"days_to_pay": DAYS_TO_PAY, "reminder_fee": "0 EUR", "penalty": "0 pct"}
    contracts, bank_accounts, fee_party = (CONTRACT,), (f"{CONTRACT}/bank_in",), "@fees"
    equal_debits_are_one = False

    def __init__(self, town: Town) -> None:
        super().__init__(town)
        self.payers: dict[str, str] = {}  # by bill
        self.assessor, council, self.orderer, self.booker = (
            town.enrol(self.ROLES[role], "ville")
            for role in ("office", "council", "collector", "bank"))
        template = CONTRACTS / "tax.rules"
        settings, source, request = (town.folder / name
                                     for name in ("tax.yaml", "tax.rules", "rate.request"))
        settings.write_text(json.dumps(with_samples(
            template, {"name": self.CONTRACT, "parties": self.ROLES, "terms": self.TERMS})))
        town.council.run("contract", "new", template, "--out", source, "--settings", settings)
        town.council.run("contract", "deploy", source)
        council.run("submit", self.CONTRACT, "set_rate", "--as", council.name, "--out", request,
                    "--arg=kind=waste", f"--arg=since={START}", "--arg=part=100 pct",
                    "--arg=free=0 EUR", codes=(1,))
        self.assessor.run("request", "sign", request, "--as", self.assessor.name)
        self.assessor.run("submit", request)
        self.store_people()

    def bill(self, bills: list[Bill]) -> None:
        events = []
        for bill in bills:
            number = f"T{1001 + len(self.payers)}"
            self.payers[number] = bill.party
            events.append(("assess", {"id": number, "payer": bill.party, "kind": "waste",
                                      "base_day": bill.day, "base": care.euros(bill.cents)}))
        self.assessor.send(self.CONTRACT, events)

    def who_pays(self, party: str) -> str | None:
        return max((bill for bill, payer in self.payers.items() if payer == party), default=None)

    def whos(self) -> list[str]:
        return list(self.payers)

    def party_of(self, who: str) -> str:
        return self.payers.get(who, who)

    def credits(self) -> collections.Counter[str]:
        owners = {f"{self.CONTRACT}/owed[{bill},{part}]": payer
                  for bill, payer in self.payers.items()
                  for part in ("principal", "costs", "penalty")}
        owners |= {f"{self.CONTRACT}/excess[{party}]": party for party in DEBTORS}
        sums = self.add_up(self.assessor, owners)
        sums.update(self.add_up(self.booker, {f"{self.CONTRACT}/under_way": "under way"}))
        return sums


class Care(Office):
    """Caregivers get wages from one contract, and clients repay what they have drawn too much to
    another. Both use one bank account."""

    CLIENT, OFFICER = "client", "officer"
    RATE = "60 EUR/h"  # a euro a minute
    contracts = care.CARE, care.RECOVERY
    bank_accounts = f"{care.CARE}/bank", f"{care.RECOVERY}/bank"
    fee_party = f"{care.CARE}/@fees"

    def __init__(self, town: Town) -> None:
        super().__init__(town)
        rendered, recovery = town.folder / "contracts", care.SETTINGS["care-recovery"]
        terms = recovery["terms"] | {"objection_weeks": 1, "free_least": "0 EUR"}
        care.render(town.bench.cli, CONTRACTS, rendered,
                    care.SETTINGS | {"care-recovery": recovery | {"terms": terms}})
        self.nodes = nodes = Nodes(town, CONTRACTS)
        self.claims: collections.Counter[str] = collections.Counter()  # by caregiver
        nodes.deploy(rendered)
        self.orderer = self.booker = nodes.role(care.PAYER)
        end = START.replace(year=START.year + 1)
        nodes.tell(care.CITY, care.REGISTERS, "appoint", who=self.OFFICER, until=end)
        nodes.tell([care.OFFICE, care.CITY], care.REGISTERS, "set_cap", law="Wlz", kind="formal",
                   since=START, rate=self.RATE)
        nodes.role(self.CLIENT).send(care.DOCUMENTS, [
            ("register", {"id": f"A-{party}", "no": 1, "type": "agreement", "since": START,
                          "seal": hashlib.sha256(party.encode()).hexdigest()}) for party in PAYEES])
        nodes.role(care.OFFICE).send(care.DOCUMENTS, [
            ("agree", {"id": f"A-{party}", "no": 1, "holder": self.CLIENT, "caregiver": party,
                       "kind": "formal", "rate": self.RATE, "functions": ["care"], "top_up": False,
                       "since": START}) for party in PAYEES])
        nodes.tell(care.OFFICE, care.CARE, "grant", id="B", holder=self.CLIENT, law="Wlz",
                   since=START, before=end, amount="9000 EUR", any_period=True, short="full",
                   late="hold", hours="cut")
        self.store_people()

    def claim(self, wage: Bill) -> tuple[str, care.Row]:
        self.claims[wage.party] += 1
        day = wage.day - timedelta(1)
        line = {"day": day, "minutes": -wage.cents // 100, "rate": self.RATE, "care": "care"}
        return "submit", {"agreement_id": f"A-{wage.party}", "budget_id": "B", "attempt": 1,
                          "no": self.claims[wage.party], "since": day, "before": wage.day,
                          "handed_over": wage.day, "lines": [line]}

    def bill(self, bills: list[Bill]) -> None:
        debts = {f"TV-{bill.day:%m%d}{bill.party[1:]}": bill for bill in bills if bill.cents > 0}
        self.nodes.role(self.CLIENT).send(care.CARE,
                                          [self.claim(bill) for bill in bills if bill.cents < 0])
        self.nodes.role(care.OFFICE).send(care.RECOVERY, [
            ("account_free", {"ref": ref, "holder": bill.party, "annual": "0 EUR",
                              "since": bill.day - timedelta(1), "before": bill.day,
                              "drawn": care.euros(bill.cents)}) for ref, bill in debts.items()])
        self.nodes.role(self.OFFICER).send(care.RECOVERY,
                                           [("decide", {"ref": ref, "yes": True}) for ref in debts])

    def who_of_order(self, contract: str, who: str) -> str:
        return f"{contract}/{who}"

    def who_pays(self, party: str) -> str | None:
        return f"{care.RECOVERY}/{party}"

    def whos(self) -> list[str]:
        return [f"{contract}/{party}" for contract in self.contracts for party in DEBTORS]

    def party_of(self, who: str) -> str:
        return who.rpartition("/")[2]

    def credits(self) -> collections.Counter[str]:
        owners = {f"{care.RECOVERY}/{family}[{party}]": party
                  for family in ("receivable", "payable") for party in NAMES}
        owners |= {f"{care.CARE}/{family}[{party}]":
                   party if party in PAYEES else f"{party} in care"
                   for family in ("payable", "deposit", "arrears") for party in NAMES}
        owners |= {f"{contract}/under_way": f"under way in {contract}"
                   for contract in self.contracts}
        return self.add_up(self.booker, owners)
