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

# isort: split
import play_bank
import unregistered_list
from banking import clerk
from banking.bank import Bank
from sample_settings import with_samples

CONTRACT = "city.tax"
CLI = f"{town.BUILD}/cli/concordat"
ROLES = {"office": "tax.office", "council": "council.dam", "collector": "tax.collector",
         "controller": "audit.dam", "bank": "bank.gateway"}
# What the simulation reads of these changes only when the office or a payer acts.
DECIDED = ("instalment", "assessment", "objection", "mistake", "correction", "decision")
PARTS = ("principal", "costs", "penalty")
DAY = timedelta(1)


def cents(amount):
    return int(100 * Decimal(amount.split()[0]))


def eur(amount):
    return f"{Decimal(amount) / 100:.2f} EUR"


class Ledger:
    """`rows` and `balances` are current after read(). Signers are roles or payers."""

    def __init__(self, story):
        city = story.setting
        self.parties = dict(ROLES)
        self.debited = {payer.name for payer in city.payers if payer.habit == "debit"}
        self.accounts = {payer.name: play_bank.iban("NL", n)
                         for n, payer in enumerate(city.payers, 2)}
        self.bank = Bank(play_bank.iban("NL", 1), city.bank, city.first_day, story.facts())
        self.rows, self.balances = defaultdict(dict), Counter()
        self.today = None

    def forget(self):
        """The next read() must not trust what was read before."""

    def party(self, signer):
        return self.parties.get(signer, signer)

    def attempt(self, signers, event, args):
        """Why it is rejected; nothing if it is accepted."""
        raise NotImplementedError

    def submit(self, signers, event, repeat=False, **args):
        if refusal := self.attempt(signers, event, args):
            raise Failure(f"{event} is accepted", f"{args}: {refusal}", self.today)
        if repeat and not self.attempt(signers, event, args):
            raise Failure(f"{event} counts once", args, self.today)


class Offline(Ledger):
    """`concordat contract run`, with the events that the bank commands would send."""

    MARK = {"event": "-", "now": "0001-01-01T00:00:00Z"}  # its result ends those of a line

    def __init__(self, story, process, verbose):
        super().__init__(story)
        self.bank.plain = True
        self.process, self.verbose = process, verbose
        self.imported, self.bookings, self.lost = set(), {}, defaultdict(list)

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
        for order in self.lost.pop(day, []):
            self.submit(["collector"], "bank_withdraw", batch=order.batch, who=order.text)

    def read(self):
        """Every result has been applied already."""

    def finish(self):
        self.import_files()

    def cost(self):
        return "offline"

    def attempt(self, signers, event, args):
        outcome = self.send({"event": event, "by": [self.party(signer) for signer in signers],
                             "now": f"{self.today}T08:00:00Z", "args": args})[-1]
        if outcome["end"] == "fault":
            raise Failure("no event ends in a fault", f"{args}: {outcome}", self.today)
        return "" if outcome["end"] == "accepted" else str(outcome)

    def submit_list(self, signers, event, rows):
        for row in rows:
            self.submit(signers, event, repeat=True, **row)

    def hand_over(self, party):
        """A replay has one version of the contract, so the office stays."""

    def asked_to_transfer(self, payer, bill):
        """Without the commands, nobody tells her anything."""
        return None

    def export(self, due, left_out):
        due += DAY * {5: 2, 6: 1}.get(due.weekday(), 0)
        bills, orders = self.rows["bill"], []
        for way, sign in ("collect", 1), ("pay", -1):
            batch = f"{way}{len(self.rows['bank_batch'])}"
            whom = [key[0] for key, bill in bills.items()
                    if (self.balances["excess", bill["payer"]] if way == "pay"
                        else bill["payer"] in self.debited and key[0] not in left_out)]
            self.submit(["collector"], "bank_order", batch=batch, way=way, due=due, whom=whom)
            for who in whom:
                if item := self.rows["bank_item"].get((batch, who)):
                    orders.append(play_bank.Payment(
                        sign * cents(item["amount"]), self.accounts[item["holder"]], text=who,
                        id=f"{batch}/{who}", batch=batch))
                    self.bank.book(due, "", [orders[-1]])
        return orders

    def lose(self, order, until):
        """The bank has booked it already, so two entries cancel out that the office never sees."""
        self.bank.give_back(order, self.today)
        self.imported |= {entry.ref for entry in self.bank.entries
                          if entry.payments[0].id == order.id}
        self.lost[until].append(order)

    def rebook(self, ref, day, amount, bill):
        self.submit(["bank"], "bank_undo", repeat=True, ref=f"{ref}/1", of=ref)
        self.submit(["bank"], "bank_received", repeat=True, ref=f"{ref}/2", who=bill,
                    amount=eur(amount), booked=day)

    def import_files(self):
        self.bank.deliver(self.today)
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


class Tables(dict):
    """Reads a table when it is first needed."""

    def __init__(self, read):
        super().__init__()
        self.read = read

    def __missing__(self, table):
        return self.setdefault(table, self.read(table))


class Nodes(Ledger):
    """The commands of the guide. Each role and payer has only its own key."""

    def __init__(self, story, place, template):
        super().__init__(story)
        self.town, self.template, self.files = place, template, 0
        self.rows = Tables(self.read_table)
        self.stale = self.acted = self.decided = False
        self.institution = place.bench.nodes[0]
        self.roles = {party: place.enrol(party, self.institution) for party in ROLES.values()}
        self.clerk = clerk.Clerk(self.bank, self.roles[ROLES["collector"]],
                                 self.roles[ROLES["bank"]], [f"{CONTRACT}/bank_in"], {},
                                 ["--fees=@fees"])
        self.people, self.stored = self.write("csv"), b""
        self.listing = set()
        self.clerk.options = ["--own", ROLES["collector"], "--directory",
                              place.folder / "directory"]
        source = place.folder / "tax.rules"
        settings = {"name": CONTRACT, "parties": ROLES, "terms": {"smallest_direct_debit": "5 EUR"}}
        place.council.run("contract", "new", template, "--out", source, "--settings",
                          self.write("yaml", with_samples(template, settings)))
        place.council.run("contract", "deploy", source)

    def write_people(self):
        listed = self.clerk.listed
        self.write("csv", [
            {"party": party, "name": f"Holder {party}", "iban": listed(account),
             "mandate": listed(f"M-{party}") if party in self.debited else "",
             "signed": "2026-01-15" if party in self.debited else "",
             "creditor": play_bank.CREDITOR if account == self.bank.iban else ""}
            for party, account in {ROLES["collector"]: self.bank.iban, **self.accounts}.items()],
            self.people)
        if self.stored != self.people.read_bytes():
            self.stored = self.people.read_bytes()
            directory, collector = self.town.folder / "directory", ROLES["collector"]
            if not unregistered_list.replace(self.people, directory, CONTRACT, collector):
                self.roles[collector].run("directory", "store", CONTRACT, self.people,
                                          "--directory", directory)

    def write(self, suffix, content=None, path=None):
        self.files += 1
        path = path or self.town.folder / f"file{self.files}.{suffix}"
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
        """Somebody who is about to decide something."""
        self.act()
        self.decided = True
        party = self.party(signer)
        if party not in self.roles:
            self.roles[party] = self.town.enrol(party, self.institution)
        return self.roles[party]

    def act(self):
        self.catch_up()
        self.stale = self.acted = True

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
        for table in [table for table in self.rows if self.decided or table not in DECIDED]:
            del self.rows[table]
        self.decided = False
        bills = self.rows["bill"]
        accounts = [("owed", key[0], part) for key in bills for part in PARTS]
        accounts += {("revenue", bill["kind"], bill["year"]) for bill in bills.values()}
        accounts += [("excess", payer) for payer in self.accounts] + [("costs",), ("penalties",)]
        self.read_balances(self.roles[self.party("office")], accounts)

    def read_table(self, table):
        self.catch_up()
        reader = self.roles[self.party("bank" if table.startswith("bank_") else "office")]
        return {tuple(row["key"]): row["row"]
                for row in reader.lines("row", "list", CONTRACT, table)}

    def finish(self):
        self.act()
        self.write_people()
        self.clerk.finish()
        self.decided = True
        self.read()
        self.read_balances(self.roles[ROLES["bank"]], [("under_way",), ("bank_in",)])

    def read_balances(self, reader, accounts):
        for start in range(0, len(accounts), 256):
            some = accounts[start:start + 256]
            names = [f"{CONTRACT}/{family}" + (f"[{','.join(map(str, key))}]" if key else "")
                     for family, *key in some]
            [reply] = reader.lines("account", "compare", *names)
            for account, balance in zip(some, reply["balances"], strict=True):
                self.balances[account] = cents(balance["amount"])

    def attempt(self, signers, event, args):
        words = ["submit", CONTRACT, event, "--as", self.party(signers[0]),
                 "--args", self.write("json", args)]
        if len(signers) > 1:
            request = self.write("request")
            self.role(signers[0]).run(*words, "--out", request, codes=(1,))
            self.role(signers[1]).run("request", "sign", request, "--as", self.party(signers[1]))
            words = ["submit", request]
        done = self.role(signers[-1]).run(*words, codes=(0, 1))
        return f"{done.stdout}{done.stderr}rejected" if done.returncode else ""

    def store_payers(self, signer):
        """A roll is checked against its signer's list. The accounts are in the collector's."""
        if self.party(signer) not in self.listing:
            self.listing.add(self.party(signer))
            payers = self.write("csv", [{"party": payer} for payer in self.accounts])
            self.role(signer).run("directory", "store", CONTRACT, payers)

    def submit_list(self, signers, event, rows):
        words = ["request", "import", CONTRACT, self.write("csv", rows),
                 "--event", event, "--as", self.party(signers[0]), f"--batch=list {self.files}"]
        if len(signers) == 1:
            self.store_payers(signers[0])
            self.role(signers[0]).do(*words)
            return
        requests = self.write("jsonl")
        self.role(signers[0]).run(*words, "--out", requests)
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

    def asked_to_transfer(self, payer, bill):
        """The day and cents of each transfer that her notice asks for, as it is written today."""
        self.act()
        self.write_people()
        [answer] = self.roles[ROLES["collector"]].lines(
            "dues", "show", CONTRACT, payer, "--directory", self.town.folder / "directory")
        [case] = [case for case in answer["cases"] if case["id"] == bill]
        return [(date.fromisoformat(one["day"] or answer["today"]), one["cents"])
                for one in case["payments"] if one["method"] == "transfer"]

    def export(self, due, left_out):
        self.act()
        self.write_people()
        batches = self.clerk.export(CONTRACT, due, *(f"--except={bill}" for bill in left_out))
        return [order for batch in batches for order in batch.payments]

    def rebook(self, ref, day, amount, bill):
        self.act()
        self.clerk.reassign(ref, bill)

    def import_files(self):
        files = self.bank.deliver(self.today)
        if files or self.clerk.lost or self.clerk.asked - self.clerk.answers.keys():
            self.act()
            self.write_people()
            self.clerk.import_files(files)

    def cost(self):
        return self.town.cost()


@contextlib.contextmanager
def opened(story, args):
    if args.nodes:
        with town.founded(story.setting.first_day, args) as place:
            clerk.plant(place, args.bug)
            yield Nodes(story, place, args.contract)
            if failed := place.council.lines("timer", "list", "--refused"):
                raise Failure("no timer fails", failed)
        return
    with subprocess.Popen([CLI, "contract", "run", args.contract, "-"], text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        yield Offline(story, process, args.verbose)
