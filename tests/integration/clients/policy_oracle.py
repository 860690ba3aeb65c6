"""Random reads by random roles, over all delivered contracts, agree with policy_oracle_model.py,
both at a node with indexes and at one that scans. Each round is a new day with new rows,
so mandates begin and end. All lists are then compared after each of index_trials.py.
Long run: --reads 100000 --rounds 10 --seed N --counts."""
import collections
import datetime
import functools
import json
import operator
import random
import re
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import harness
import index_trials
import policy_oracle_model as model
from district import District, patiently
from harness import check
from node_settings import append, restart
from persons_town import Reader, lab_client
from policy_oracle_states import LEGAL_DATE, PEOPLE, Source, Values
from wall_clock import Clock

COUNCIL, NO = "ledger.ville ledger.energie ledger.social", "OTHERS_DATA"
INDEXED, SCANNING = NODES = ("ville", "energie")
IMPORTED = ["mandates", "documents", "care-office"]
GRANTS = {("care", "filing"), ("tax", "owed")}
# These never decide alone: `contract show --rights` counts a role's unconditional rule among its
# rights, and a certificate that names the office also meets the rule after "documents 4.1".
REDUNDANT = {"care-recovery 11.3", "care-recovery 14.1", "documents 4.1", "documents 13.2"}
THREADS = 6
EXTRA_ROUNDS_MAX = 60  # for contracts with a rule that has not decided a read yet

Role = collections.namedtuple("Role", "name readers owned named grants")
Item = collections.namedtuple("Item", "kind name this parties")
Record = collections.namedtuple("Record", "entry effects args")
parse = functools.cache(json.loads)


class Contract(Source):
    """A deployed contract, all its data, and the model's decisions on them."""

    def __init__(self, d, world, stem):
        super().__init__(stem)
        self.rules, self.rows = model.rules_of(world, stem, self.header), world.tables[stem]
        assert len(self.rules) == len(re.findall(r"(?m)^  to ", self.policy)), f"{stem} changed"
        self.rules_on = collections.defaultdict(list)
        for rule in self.rules:
            for subject in rule.subjects:
                self.rules_on[subject].append(rule)
        self.events = sorted({name.partition(".")[0] for kind, name in self.rules_on
                              if kind == "argument"})
        for text in (self.generator(self.events), self.text):
            d.do(COUNCIL, "ledger", "contract_deploy", dict(text=text))
        self.schema = patiently(d.clerk, "Contracts/Schema", contract=self.name, version=1)
        # What header parties may read without a policy is an input; person_reads.py tests it.
        self.inferred = collections.defaultdict(set)
        for right in d.bench.json("contract", "show", str(self.path), "--rights")["rights"]:
            for name in right["sees"]:
                self.inferred[name].add(right["party"])
        self.deciders = collections.defaultdict(set)
        self.records, self.postings, self.listed = [], {}, {}
        self.needed = {r.name + " by mandate" * bool(r.represents) for r in self.rules} - REDUNDANT
        self.decided = set()

    def item(self, kind, name, values):
        parties = set()
        refers = kind in ("table", "account") and name not in self.secret
        if refers:
            parties.update(self.parties_in(self.fields_of_place(kind, name), values))
        return Item(kind, name, SimpleNamespace(**values), parties)

    def apply(self, effect, position):
        """Returns the items that the effect shows."""
        if effect["kind"] == "emit":
            return [self.item("emit", effect["name"], effect["fields"])]
        if "table" in effect:
            item = self.item("table", effect["table"], effect["keys"] | effect.get("fields", {}))
            rows, key = self.rows[item.name], tuple(effect["keys"].values())
            rows[key] = item.this
            if effect["kind"] == "del":
                del rows[key]
                item.this.is_deletion = True
            return [item]
        items = []
        for side, sign in (("from", -1), ("to", 1)):
            if account := effect.get(side):
                items.append(self.item("account", account["family"], account["keys"]))
                place = json.dumps([account["family"], *account["keys"].values()])
                self.postings.setdefault(place, (items[-1], []))[1].append(
                    (position, sign * number(effect["amount"])))
        return items

    def follow(self, witness):
        start = self.records[-1].entry.position + 1 if self.records else 0
        for entry in patiently(witness, "Ledger/Watch", **self.watch(start)):
            effects = [(effect, self.apply(effect, entry.position))
                       for effect in parse(entry.named_effects or "[]")]
            self.records.append(Record(entry, effects, parse(entry.args or "{}")))
        self.listed = {
            name: [(key, self.item("table", name, vars(row))) for key, row in sorted(rows.items())]
            for name, rows in self.rows.items() if rows}

    def watch(self, start):
        return dict(contract=self.name, from_position=start, until_now=True, requests=True,
                    named_effects=True)

    def allows(self, role, item):
        """Adds to `decided` a rule without which the answer would be no."""
        if item.kind in ("table", "account") and (
                role.owned & (item.parties | self.inferred[item.name])
                or (self.stem, item.name) in role.grants):
            return True
        names = [name for rule in self.rules_on.get(item[:2], ())
                 if (name := model.verdict(rule, item.this, role))]
        if len(names) == 1:
            self.decided.add(names[0])
        return bool(names)


def number(amount):
    return float(amount.split()[0])


COMPARISONS = {"TEST_AT_LEAST": operator.ge, "TEST_AT_MOST": operator.le, "TEST_BELOW": operator.lt,
               "TEST_ABOVE": operator.gt}
ORDERS = {"INT": int, "AMOUNT": number, "DATE": str, "STRING": str.encode, "PARTY": str.encode}


def condition(c, table, draw):
    """A Condition on values of any row, hidden ones included, and the test that it means."""
    declared = next(one for one in c.schema.tables if one.name == table)
    field = draw.choice([*declared.keys, *declared.fields])
    type_ = field.type.item if field.type.HasField("item") else field.type
    order = ORDERS.get(type_.Kind.Name(type_.kind).removeprefix("KIND_"))

    def items(item):
        value = vars(item.this).get(field.name, [])
        return value if isinstance(value, list) else [value]
    seen = [value for _, item in c.listed[table] for value in items(item)]
    if order is None or not seen or draw.random() < 0.15:
        present = draw.random() < 0.5
        return (dict(field=field.name, test="TEST_PRESENT" if present else "TEST_ABSENT"),
                lambda item: (field.name in vars(item.this)) == present)
    test = draw.choice(["TEST_ONE_OF"] * 6 + list(COMPARISONS))
    values = draw.choices(seen, k=draw.choice((1, 1, 3)) if test == "TEST_ONE_OF" else 1)
    holds = COMPARISONS.get(test, operator.eq)
    return (dict(field=field.name, test=test, values=list(map(str, values))),
            lambda item: any(holds(order(a), order(b)) for a in items(item) for b in values))


def rows(c, role, draw):
    """Like the other reads, returns a query, the function that asks it, and the right answer."""
    table = draw.choice([t for t in c.listed for _ in range(1 + 4 * (("table", t) in c.rules_on))])
    prefix = draw.choice(c.listed[table])[0][:draw.choice((0, 0, 1, 8))]
    stored = [(key, item) for key, item in c.listed[table] if key[:len(prefix)] == prefix]
    query = dict(contract=c.name, place=json.dumps([table, *prefix]), local=True,
                 descending=draw.random() < 0.5, page_size=draw.choice((0, 0, 0, 0, 0, 7)))
    where = [condition(c, table, draw) for _ in range(draw.choice((0, 0, 1, 1, 2)))]
    query["where"] = [message for message, _ in where]
    stored = [(key, item) for key, item in stored if all(holds(item) for _, holds in where)]
    right = [key for key, item in stored if c.allows(role, item)]

    def ask(reader):
        keys, token = [], b""
        while (page := reader.ask("Query/Rows", page_token=token, **query)) != NO:
            assert page.sifted or len(right) == len(stored), f"not marked as filtered: {query}"
            assert page.rows or not (token or page.next_page_token), f"an empty page: {query}"
            keys += [tuple(parse(row.json)["key"]) for row in page.rows]
            if not (token := page.next_page_token):
                break
        return keys
    return query, ask, right[::-1] if query["descending"] else right


def account(c, role, draw):
    place = draw.choice(list(c.postings))
    item, postings = c.postings[place]
    name, total = dict(contract=c.name, place=place), sum(amount for _, amount in postings)
    call, query, part, right = draw.choice((
        ("Balance", dict(account=name), lambda r: number(r.amount), total),
        ("Balances", dict(accounts=[name], partial=draw.random() < 0.5),
         lambda r: r.balances[0].refused or number(r.balances[0].amount), total),
        ("Statement", dict(account=name, page_size=10),
         lambda r: [(p.position, number(p.amount)) for p in r.postings], postings[:10])))

    def ask(reader):
        answer = reader.ask("Query/" + call, local=True, **query)
        return answer if isinstance(answer, str) else part(answer)
    return query, ask, right if c.allows(role, item) else NO


def watch(c, role, draw):
    records = c.records[-draw.choices((10, 60, 500), (150, 50, 1))[0]:]
    query, right = c.watch(records[0].entry.position), []
    for entry, effects, args in records:
        whole = role.owned & c.deciders[entry.action]
        shown = [effect for effect, items in effects
                 if whole or any(c.allows(role, item) for item in items)]
        if whole or entry.party in role.owned:
            right.append((entry.position, shown, entry.party, args))
        elif shown:
            opens_all = c.allows(role, c.item("argument", entry.action, args))
            opened = {name: value for name, value in args.items() if opens_all
                      or c.allows(role, c.item("argument", f"{entry.action}.{name}", args))}
            right.append((entry.position, shown, "", opened))

    def ask(reader):
        return [(e.position, parse(e.named_effects or "[]"), e.party,
                 parse(e.args or "{}")) for e in patiently(reader, "Ledger/Watch", **query)]
    return query, ask, right


def write(d, c, draw, today):
    """Some of every event; most for the data that the policy names or looks up."""
    from concordat.v1 import rules_pb2
    values, events = Values(draw, c.schema, c.header, today), []
    for event in c.schema.events:
        kind, _, name = event.name.partition("_")
        weight = 4 if re.search(rf"\b{name or kind}\b", c.policy) else 0.5
        weight *= {"remove": 0.1, "emit": 0.5}.get(kind, 3 if name in ("latest", "custody") else 1)
        # install_policy learns from the first records who reads an event's whole decision.
        events += [event] * max(int(weight + draw.random()), event.name in c.events)
    draw.shuffle(events)
    for part, signer in ((events[5:], "writer"), (events[:5], draw.choice(PEOPLE))):
        body = d.body(signer, c.name, "")
        for event in part:
            args = rules_pb2.Args()
            lab_client.stock.fill_fields(args.args, values.fields(event.arguments, event.name))
            body.events.add(contract=c.name, action=event.name, args=args.SerializeToString(),
                            legal_date=(LEGAL_DATE - datetime.date(1970, 1, 1)).days)
        position = d.send(body)[0].position
    return position


def found(bench, world):
    """Returns the lab, the contracts and each party's institution."""
    d = District(bench)
    d.cosigned = False
    restart(d, SCANNING, 15, lambda: append(bench.lab.path(SCANNING, "node.yaml"),
                                            "index_mib: 0\n"))
    stems = sorted(path.stem for path in Path(harness.ROOT, "contracts").glob("*.rules"))
    contracts = [Contract(d, world, stem) for stem in dict.fromkeys(IMPORTED + stems)]
    home = {p["name"]: p["institution"] for p in json.loads(d.read("genesis.json"))["parties"]}
    for party, path in d.profile["parties"].items():
        d.keys[party] = lab_client.serialization.load_pem_private_key(d.read(path), None)
    offices = sorted({party for c in contracts for party in c.header.values()} - set(home))
    for institution, parties in (("social", PEOPLE[:3]), (
            "ville", [*PEOPLE[3:], *offices, "writer", "witness", "inspector"])):
        d.register(institution, *parties)
        home.update(dict.fromkeys(parties, institution))
    until = datetime.date.today() + datetime.timedelta(300)
    d.do(COUNCIL, "ledger", "sight_grant", *(
        dict(party=party, contract=c.name, place=place, until=str(until)) for c in contracts
        for party, place in [("witness", "*"), *(("inspector", p) for s, p in GRANTS
                                                 if s == c.stem)]), batch=1)
    d.certificate("social", "desk", "--party=p0", "--party=p1", "--party=p4")
    d.certificate("social", "chief", "--officer")
    return d, contracts, home


def sign_in(d, contracts, home, strict, channels):
    """The roles by name. Sessions do not last overnight."""
    def readers(name, certificate=None):
        if name not in channels:
            channels[name] = [Reader(d, node, certificate) for node in NODES]
        for reader in channels[name]:
            reader.session = None
        return channels[name]

    for reader in readers("chief", "chief/officer"):
        patiently(reader, "Contracts/List")  # the node has applied all writes
    social = {party for party in home if home[party] == "social"}
    roles = [Role(p, [r.open(p) for r in readers(p)], {p}, {p}, ())
             for p in {*PEOPLE, *(p for c in contracts for p in c.header.values())}]
    roles += [Role(p, [r.open(p, True) for r in readers(p)], set(), (), GRANTS)
              for p in ("inspector", "witness")]
    roles += [Role(name, readers(name, path), named if strict else social, named, ())
              for name, path, named in (("desk", "desk/client", {"p0", "p1"}),
                                        ("chief", "chief/officer", set()))]
    return {role.name: role for role in roles}


def install_policy(d, c, roles):
    """First notes which header parties read whole decisions without its `allow` statements."""
    if removals := re.findall(r"(?m)^only .*\n(?:  .*\n)+", c.policy):
        d.do(COUNCIL, "ledger", "policy_set", dict(
            contract=c.name, version=2, policy="access 2 for version 2\n" + "".join(removals)))
    for party in c.header.values() if c.events else ():
        for entry in patiently(roles[party].readers[1], "Ledger/Watch", **c.watch(0)):
            if entry.party:
                c.deciders[entry.action].add(party)
    d.do(COUNCIL, "ledger", "policy_set", dict(contract=c.name, version=2, policy=c.policy))


def verify(jobs):
    for name, reader, query, ask, right in jobs:
        if (got := ask(reader)) == right:
            continue
        if isinstance(got, list) and isinstance(right, list):  # both empty: the order differs
            got, right = [e for e in got if e not in right], [e for e in right if e not in got]
        raise AssertionError(f"{name} at {reader.node}, {query}:\ngot {got}\nexpected {right}")


def compare(contracts, roles, draw, count, decided, tally):
    weights, jobs = [len(c.rules) + 3 for c in contracts], []
    for c in draw.choices(contracts, weights, k=count):
        role = roles[draw.choice([*PEOPLE, *PEOPLE, *c.header.values(), "desk", "desk",
                                  draw.choice(("chief", "inspector"))])]
        read = draw.choice([watch, *[rows] * 4 * bool(c.listed), *[account] * 4 * bool(c.postings)])
        c.decided.clear()
        query, ask, right = read(c, role, draw)
        readers = [draw.choice(role.readers)] if read is account else role.readers
        jobs += [(role.name, reader, query, ask, right) for reader in readers]
        decided.update(c.decided)
        tally[read.__name__ + (" without data" if right in ([], NO) else " with data")] += 1
    with ThreadPoolExecutor(THREADS) as pool:
        list(pool.map(verify, (jobs[i::THREADS] for i in range(THREADS))))


def examined(d, reader):
    before = d.metric("read_examined_total", reader.node)
    patiently(reader, "Ledger/Watch", contract="care.pgb", until_now=True)
    return int(d.metric("read_examined_total", reader.node) - before)


def compare_lists(d, contracts, person, node):
    """Returns the number of rows that she sees."""
    def listed(reader, c, table):
        page = patiently(reader, "Query/Rows", contract=c.name, place=table)
        return page if page == NO else [row.json for row in page.rows]

    readers, count = (d.person(person, node), d.person(person, SCANNING)), 0
    for c, table in ((c, table) for c in contracts for table in c.listed):
        indexed, scanned = (listed(reader, c, table) for reader in readers)
        assert indexed == scanned, (person, node, c.name, table, indexed, scanned)
        count += 0 if indexed == NO else len(indexed)
    return count


def main(bench, args):
    """Read policies against a second implementation."""
    harness.note(f"seed {args.seed}")
    draw, world, channels = random.Random(args.seed), model.World(), {}
    clock, first_day = Clock(bench.build, bench.folder), int(time.time() // 86400) + 1
    d, contracts, home = found(bench, world)
    machine = index_trials.new_machine(d)
    decided, tally, mandates = collections.Counter(), collections.Counter(), set()
    for turn in range(args.rounds + EXTRA_ROUNDS_MAX):
        chosen = [c for c in contracts if turn < args.rounds or c.needed - set(decided)]
        if not chosen:
            break
        clock.go(first_day + turn + 0.4 - time.time() / 86400)  # far from midnight
        today = datetime.date(1970, 1, 1) + datetime.timedelta(first_day + turn)
        world.today, strict_from = str(today), args.rounds // 3
        if turn == strict_from:
            d.do(COUNCIL, "ledger", "setting_change", dict(name="strict_reads", value="true"))
        for c in contracts:
            if c in chosen or c.stem in IMPORTED:
                erasable = write(d, c, draw, today)
        roles = sign_in(d, contracts, home, turn >= strict_from, channels)
        for c in contracts:
            if turn == 0:
                install_policy(d, c, roles)
            c.follow(roles["witness"].readers[1])
        patiently(roles["p0"].readers[1], "Contracts/List")
        d.wait_indexed(roles["p0"].readers[0])
        now = {(a, h) for a in PEOPLE for h in PEOPLE if model.attempt(world.mandated, a, h)}
        tally.update({"mandates begun": len(now - mandates), "mandates ended": len(mandates - now)})
        mandates = now
        compare(chosen, roles, draw, args.reads // args.rounds, decided, tally)
        harness.note(f"day {turn + 1} agrees for {len(chosen)} contracts")
    check(min(tally.values()) > 0, f"all reads agree: {dict(sorted(tally.items()))}")
    indexed, scanned = (examined(d, reader) for reader in roles["chief"].readers)
    check(indexed < scanned, f"only one node uses an index: it examines {indexed} of {scanned}")
    names = {name for c in contracts for name in c.needed}
    if args.counts:
        harness.note(", ".join(f"{name}: {decided[name]}" for name in sorted({*names, *decided})))
    idle = sorted(names - set(decided))
    check(not idle, f"each of {len(names)} rules alone decided a read {idle or ''}")
    for what, node in index_trials.trials(d, clock, machine, erasable):
        count = sum(compare_lists(d, contracts, person, node) for person in PEOPLE[:3])
        check(count > 0, f"after {what}, {node} lists the same {count} rows as a scan")


if __name__ == "__main__":
    harness.main(main, strict_reads=False, seed=1, reads=3000, rounds=6, counts=False)
