"""The tax contract offline and on real nodes, behind the same methods."""
import contextlib
import csv
import json
import subprocess
from collections import Counter, defaultdict
from datetime import date, timedelta
from decimal import Decimal

import town
from story import Failure

import play_bank  # isort: skip

CONTRACT = "city.tax"
CLI = f"{town.BUILD}/cli/concordat"
ROLES = {"office": "tax.office", "council": "council.dam", "collector": "tax.collector",
         "controller": "audit.dam", "bank": "bank.gateway"}
TABLES = ("bill", "instalment", "assessment", "objection", "mistake", "correction", "dunning",
          "bank_item", "bank_entry")
PARTS = ("principal", "costs", "penalty")
DAY = timedelta(1)


def cents(amount):
    return int(100 * Decimal(amount.split()[0]))


def eur(amount):
    return f"{Decimal(amount) / 100:.2f} EUR"


class Ledger:
    """`rows` and `balances` are current after read(). Signers are roles or payers."""

    def __init__(self, city):
        self.parties = dict(ROLES)
        self.debited = {payer.name for payer in city.payers if payer.habit == "debit"}
        self.accounts = {payer.name: play_bank.iban("NL", n)
                         for n, payer in enumerate(city.payers, 2)}
        self.bank = play_bank.Bank(play_bank.iban("NL", 1), style="at")
        self.rows, self.balances = defaultdict(dict), Counter()
        self.today = None

    def forget(self):
        """The next read() must not trust what was read before."""

    def party(self, signer):
        return self.parties.get(signer, signer)


class Offline(Ledger):
    """`concordat rules run`, with the events that the bank commands would send."""

    MARK = {"event": "-", "now": "0001-01-01T00:00:00Z"}  # its result ends those of a line

    def __init__(self, city, process, verbose):
        super().__init__(city)
        self.process, self.verbose = process, verbose
        self.imported, self.bookings = set(), {}

    def send(self, line):
        self.process.stdin.write(f"{json.dumps(line, default=str)}\n{json.dumps(self.MARK)}\n")
        self.process.stdin.flush()
        outcomes = []
        while (result := json.loads(self.process.stdout.readline()))["outcome"]["event"] != "-":
            outcomes.append(result["outcome"])
            if self.verbose:
                print(result["outcome"]["now"], result["outcome"]["event"], line.get("args", ""),
                      *(e[3:] for e in result["effects"] if e[0] == "transfer"))
            for effect in result["effects"]:
                self.take(effect)
        return outcomes

    def take(self, effect):
        match effect:
            case ["transfer", _, _, debited, debit_key, credited, credit_key, amount]:
                self.balances[debited, *debit_key] -= cents(amount)
                self.balances[credited, *credit_key] += cents(amount)
            case ["put", _, table, key, row]:
                self.rows[table][tuple(key)] = row
            case ["del", _, table, key]:
                del self.rows[table][tuple(key)]

    def go(self, day):
        self.today = day
        while timers := self.send({"tick": f"{day}T08:00:00Z"}):
            if failed := [outcome for outcome in timers if outcome["end"] != "accepted"]:
                raise Failure("no timer fails", failed[0], day)

    def read(self):
        """Every result has been applied already."""

    def submit(self, signers, event, repeat=False, **args):
        line = {"event": event, "by": [self.party(signer) for signer in signers],
                "now": f"{self.today}T08:00:00Z", "args": args}
        if (outcome := self.send(line)[-1])["end"] != "accepted":
            raise Failure(f"{event} is accepted", f"{args}: {outcome}", self.today)
        if repeat and self.send(line)[-1]["end"] != "rejected":
            raise Failure(f"{event} counts once", args, self.today)

    def submit_list(self, signers, event, rows):
        for row in rows:
            self.submit(signers, event, repeat=True, **row)

    def hand_over(self, party):
        """A replay has one version of the contract, so the office stays."""

    def export(self, due):
        due += DAY * {5: 2, 6: 1}.get(due.weekday(), 0)
        bills, orders = self.rows["bill"], []
        for way, sign in ("collect", 1), ("pay", -1):
            batch = f"{way}{len(self.rows['bank_batch'])}"
            whom = [key[0] for key, bill in bills.items()
                    if (self.balances["excess", bill["payer"]] if way == "pay"
                        else bill["payer"] in self.debited)]
            self.submit(["collector"], "bank_order", batch=batch, way=way, due=due, whom=whom)
            for who in whom:
                if item := self.rows["bank_item"].get((batch, who)):
                    orders.append(play_bank.Payment(
                        sign * cents(item["amount"]), self.accounts[item["holder"]], text=who,
                        id=f"{batch}/{who}", batch=batch))
                    self.bank.book(due, "", [orders[-1]])
        return orders

    def import_statement(self):
        for entry in sorted(self.bank.entries, key=lambda entry: entry.day):
            if entry.day >= self.today or entry.ref in self.imported:
                continue
            self.imported.add(entry.ref)
            payment, args = entry.payments[0], {"ref": entry.ref, "booked": entry.day}
            if payment.reason:
                self.submit(["bank"], "bank_returned", of=self.bookings[payment.id], **args)
                continue
            self.bookings[payment.id] = entry.ref
            self.submit(["bank"], "bank_received" if payment.cents > 0 else "bank_paid",
                        who=payment.text, amount=eur(abs(payment.cents)), **args,
                        **({"batch": payment.batch} if payment.batch else {}))


class Nodes(Ledger):
    """The commands of the guide. Each role and payer has only its own key."""

    def __init__(self, city, place, template):
        super().__init__(city)
        self.town, self.template, self.files = place, template, 0
        self.stale = self.acted = False
        self.institution = place.bench.nodes[0]
        self.roles = {party: place.enrol(party, self.institution)
                      for party in [*ROLES.values(), *self.accounts]}
        self.people = self.write("csv", [
            {"party": party, "name": f"Holder {party}", "iban": account,
             "mandate": f"M-{party}" if party in self.debited else "",
             "signed": "2020-01-15" if party in self.debited else "",
             "creditor": play_bank.CREDITOR if account == self.bank.iban else ""}
            for party, account in {ROLES["collector"]: self.bank.iban, **self.accounts}.items()])
        source = place.folder / "tax.rules"
        place.council.run("contract", "new", template, "--out", source, "--settings",
                          self.write("yaml", {"name": CONTRACT, "parties": ROLES}))
        place.council.run("contract", "deploy", source)

    def write(self, suffix, content=None):
        self.files += 1
        path = self.town.folder / f"file{self.files}.{suffix}"
        if content is not None:
            with open(path, "w", encoding="utf-8", newline="") as file:
                if suffix == "csv":
                    columns = list(dict.fromkeys(column for row in content for column in row))
                    table = csv.DictWriter(file, columns)
                    table.writeheader()
                    table.writerows(content)
                else:
                    json.dump(content, file, default=str)
        return path

    def role(self, signer):
        """Somebody who is about to change the ledger."""
        self.catch_up()
        self.stale = self.acted = True
        return self.roles[self.party(signer)]

    def forget(self):
        self.stale = True

    def go(self, day):
        """Timers follow what was done, so that is read once more. Idle weeks cost nothing."""
        self.today, self.stale, self.acted = day, self.acted, False

    def catch_up(self):
        if self.town.today == self.today:
            return
        self.town.go(self.today)
        self.town.troubled = self.town.draw.random() < 0.1
        self.roles[ROLES["collector"]].wait_for_today(CONTRACT)

    def read(self):
        if not self.stale:
            return
        self.stale = False
        self.catch_up()
        office, bank = (self.roles[self.party(name)] for name in ("office", "bank"))
        for table in TABLES:
            reader = bank if table.startswith("bank_") else office
            self.rows[table] = {tuple(row["key"]): row["row"]
                                for row in reader.lines("row", "list", CONTRACT, table)}
        bills = self.rows["bill"]
        accounts = [("owed", key[0], part) for key in bills for part in PARTS]
        accounts += {("revenue", bill["kind"], bill["year"]) for bill in bills.values()}
        accounts += [("excess", payer) for payer in self.accounts] + [("costs",), ("penalties",)]
        self.read_balances(office, accounts)
        self.read_balances(bank, [("under_way",), ("bank_in",)])

    def read_balances(self, reader, accounts):
        for start in range(0, len(accounts), 256):
            some = accounts[start:start + 256]
            names = [f"{CONTRACT}/{family}" + (f"[{','.join(map(str, key))}]" if key else "")
                     for family, *key in some]
            [reply] = reader.lines("account", "compare", *names)
            for account, balance in zip(some, reply["balances"], strict=True):
                self.balances[account] = cents(balance["amount"])

    def submit(self, signers, event, repeat=False, **args):
        words = ["submit", CONTRACT, event, "--as", self.party(signers[0]),
                 "--args", self.write("json", args)]
        for code in (0, 1) if repeat else (0,):
            if len(signers) == 1:
                self.role(signers[0]).run(*words, codes=(code,))
                continue
            request = self.write("request")
            self.role(signers[0]).run(*words, "--save", request, codes=(1,))
            self.role(signers[1]).run("request", "sign", request, "--as", self.party(signers[1]))
            self.role(signers[1]).run("submit", request, codes=(code,))

    def submit_list(self, signers, event, rows):
        words = ["request", "import", self.write("csv", rows), "--contract", CONTRACT,
                 "--event", event, "--as", self.party(signers[0])]
        if len(signers) == 1:
            self.role(signers[0]).do(*words)
            return
        requests = self.write("jsonl")
        self.role(signers[0]).run(*words, "--unsigned", requests)
        for signer in signers:
            self.role(signer).run("request", "sign", requests, "--as", self.party(signer))
        self.role(signers[-1]).do("submit", requests)

    def hand_over(self, party):
        """The successor begins tomorrow, so the caller must do nothing more today."""
        self.catch_up()
        self.roles[party] = self.town.enrol(party, self.institution)
        settings = self.write("yaml", {"name": CONTRACT, "parties": {"office": party}})
        self.town.council.run("proposal", "new", "upgrades", self.template, "--settings", settings,
                              "--effective", self.today + DAY)
        self.parties["office"] = party

    def export(self, due):
        folder = self.write("out")
        self.role("collector").do("bank", "export", CONTRACT, "--people", self.people,
                                  "--due", due, "--out", folder)
        sent = self.bank.messages
        return [order for path in sorted(folder.glob("*.xml")) if path.stem not in sent
                for order in self.bank.take(str(path))]

    def import_statement(self):
        if any((self.bank.told or date.min) < e.day < self.today for e in self.bank.entries):
            statement = self.bank.write(str(self.write("xml")), last=self.today - DAY)
            self.role("bank").do("bank", "import", CONTRACT, statement, "--people", self.people,
                                 "--own", ROLES["collector"])


@contextlib.contextmanager
def opened(city, args):
    if args.nodes:
        with town.founded(city.first_day, args) as place:
            yield Nodes(city, place, args.contract)
            if failed := place.council.lines("timer", "list", "--refused"):
                raise Failure("no timer fails", failed)
        return
    with subprocess.Popen([CLI, "contract", "run", args.contract, "-"], text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        yield Offline(city, process, args.verbose)
