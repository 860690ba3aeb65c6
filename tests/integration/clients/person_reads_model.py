"""The rule of docs/reference/permissions.md a second time, over what the town has entered, and
random reads that must agree with it. Nothing here comes from a node: what each event touches is
read off the texts."""
import collections
import json

from harness import check
from persons_town import GRANTS, HOME, HOUSEHOLDS, MEALS, NODES, PAY, Reader

# action: contract, the named party that signs it, what it touches
ACTIONS = {"pay": (PAY, "pmo.roquefort", "wallet"), "charge": (MEALS, "kitchen", "credit"),
           "give": (MEALS, None, "credit"), "put_seat": (MEALS, "kitchen", "seat"),
           "put_diet": (MEALS, "nurse", "diet"), "put_meeting": (MEALS, "nurse", "meeting")}
FAMILIES = ((PAY, "wallet"), (MEALS, "credit"))
NO = "OTHERS_DATA"


def fill(town, draw):
    def pairs(count):
        return [draw.sample(HOUSEHOLDS, 2) for _ in range(count)]
    for action in ("pay", "charge"):
        contract, signer, _ = ACTIONS[action]
        town.enter(signer, contract, action, *(
            {"debtor": a, "creditor": b, "amount": draw.randint(1, 99)} for a, b in pairs(12)))
    town.enter("tom", MEALS, "give", {"creditor": "eva", "amount": 3})
    town.enter("kitchen", MEALS, "put_seat", *(
        {"no": i, "child": a, "mate": b} for i, (a, b) in enumerate(pairs(12), 10)))
    town.enter("nurse", MEALS, "put_diet", *(  # a name in a text is no party
        {"child": a, "no": i, "text": b} for i, (a, b) in enumerate(pairs(12), 10)))
    town.enter("nurse", MEALS, "put_meeting", *(
        {"no": i, "text": name} for i, name in enumerate(HOUSEHOLDS, 10)))
    town.settle()


def borne(event):
    names = {event.args.get(field) for field in ("debtor", "creditor", "child", "mate")}
    return names | {event.signer} if event.action == "give" else names


class Role:
    """Who asks where, and what it should be told."""

    def __init__(self, town, node, kind, name):
        self.kind, self.text, self.events = kind, f"{kind} {name} at {node}", town.events
        self.all = kind == "officer" and name == node
        if kind in ("client", "officer"):
            self.ask = town.certified(node, name, kind).ask
            self.own = grantees = {party for party, home in HOME.items() if home == name}
        else:
            self.ask = Reader(town, node).open(name, kind == "auditor").ask
            self.own, grantees = ({name}, set()) if kind == "person" else (set(), {name})
        self.grants = {(contract, place) for party, contract, place in GRANTS if party in grantees}
        self.by_text = {place for _, signer, place in ACTIONS.values() if signer in self.own}

    def decides(self, contract, place):
        return self.all or place in self.by_text or (contract, "*") in self.grants

    def whole(self, contract, place):
        return self.decides(contract, place) or (contract, place) in self.grants

    def sees(self, event):
        return self.whole(event.contract, ACTIONS[event.action][2]) or bool(borne(event) & self.own)


def told(answer, part):
    return answer if isinstance(answer, str) else part(answer)


def account(role, draw):
    (contract, family), who = draw.choice(FAMILIES), draw.choice(HOUSEHOLDS)
    cents = [e.args["amount"] * (100 if e.args["creditor"] == who else -100)
             for e in role.events if ACTIONS[e.action][2] == family and who in borne(e)]
    place = {"contract": contract, **draw.choice((
        {"place": draw.choice(("{}[{}]", '{}["{}"]', '["{}","{}"]')).format(family, who)},
        {"place": family, "keys": [who]}))}
    call, fields, part, right = draw.choice((
        ("Query/Balance", {"account": place}, lambda r: r.quanta, sum(cents)),
        ("Query/Balances", {"accounts": [place], "partial": draw.random() < 0.5},
         lambda r: r.balances[0].refused or r.balances[0].quanta, sum(cents)),
        ("Query/Statement", {"account": place}, lambda r: [p.quanta for p in r.postings], cents),
        ("Query/Statement", {"account": place, "newest_first": True, "from_time_ns": 1},
         lambda r: [p.quanta for p in r.postings], cents[::-1])))
    return (told(role.ask(call, local=True, **fields), part),
            right if role.whole(contract, family) or who in role.own else NO)


def rows(role, draw):
    """Page by page: an empty one would tell of a row of others."""
    table, size = draw.choice(("seat", "diet", "meeting")), draw.choice((1, 3, 100))
    child = draw.choice((None, *HOUSEHOLDS)) if table == "diet" else None
    keys = sorted((e.args["child"] if table == "diet" else "", e.args["no"]) for e in role.events
                  if e.action == "put_" + table and role.sees(e)
                  and child in (None, e.args.get("child")))
    span = {"descending": draw.random() < 0.5}
    if (child or table != "diet") and draw.random() < 0.5:
        low, high = sorted(draw.sample(range(9, 24), 2))
        keys = [key for key in keys if low <= key[1] <= high]
        span.update({name: json.dumps([table, *[child] * bool(child), no])
                     for name, no in (("from_place", low), ("through_place", high))})
    keys.sort(reverse=span["descending"])
    right = [[no for _, no in keys[i:i + size]] for i in range(0, len(keys), size)] or [[]]
    shut = not role.whole(MEALS, table) and (table == "meeting" or role.kind == "auditor")
    pages, token = [], b""
    while token or not pages:
        page = role.ask("Query/Rows", contract=MEALS, place=f"diet[{child}]" if child else table,
                        page_size=size, page_token=token, local=True, **span)
        if isinstance(page, str):
            return page, NO if shut else right
        pages.append([int(json.loads(row.json)["key"][-1]) for row in page.rows])
        token = page.next_page_token
    return pages, NO if shut else right


def watch(role, draw):
    first = draw.choice(role.events)
    answer = role.ask("Ledger/Watch", contract=first.contract, from_position=first.position,
                      until_now=True)
    return (told(answer, lambda entries: [e.position for e in entries]),
            [e.position for e in role.events
             if e.contract == first.contract and e.position >= first.position and role.sees(e)])


def watch_filtered(role, draw):
    """An account is refused whole; of a party it is told what the role sees anyway."""
    (contract, family), who = draw.choice(FAMILIES), draw.choice(HOUSEHOLDS)
    events = [e for e in role.events if role.sees(e) and who in borne(e)]
    if draw.random() < 0.5:
        asked, may = {"parties": [who]}, True
    else:
        asked = {"accounts": [f"{contract}/{family}[{who}]"]}
        may = role.whole(contract, family) or who in role.own
        events = [e for e in events if ACTIONS[e.action][2] == family]
    actions = draw.sample(sorted(ACTIONS), 4)
    answer = role.ask("Ledger/Watch", actions=actions, until_now=True, **asked)
    return (told(answer, lambda entries: [e.position for e in entries]),
            [e.position for e in events if e.action in actions] if may else NO)


def explain(role, draw):
    e = draw.choice(role.events)
    right = ("trace" if role.decides(e.contract, ACTIONS[e.action][2]) else
             NO if e.signer not in role.own else "outcome" if role.kind == "person" else "trace")
    return told(role.ask("Contracts/Explain", position=e.position, local=True),
                lambda r: "trace" if r.trace or not r.sifted else "outcome"), right


def outcome(role, draw):
    e = draw.choice(role.events)
    answer = role.ask("Ledger/GetOutcome", party=e.signer, request_id=e.request_id, local=True)
    may = role.all or e.signer in role.own or (e.contract, "*") in role.grants
    return told(answer, lambda r: r.outcomes[0].action), e.action if may else NO


def receipt(role, draw):
    e = draw.choice(role.events)
    answer = role.ask("Ledger/GetReceipt", position=e.position, local=True)
    return told(answer, lambda r: r.position), e.position if role.sees(e) else NO


def totals(role, _draw):
    answer = role.ask("Query/TrialBalance", local=True)
    return (told(answer, lambda r: {(line.contract, line.family) for line in r.lines}),
            "DENIED" if role.kind == "person" else {f for f in FAMILIES if role.whole(*f)})


def compare(town, draw, count):
    who = ([(kind, name) for kind in ("client", "officer") for name in NODES]
           + [("person", name) for name in HOME] + [("auditor", "court"), ("auditor", "inspector")])
    roles = [Role(town, node, *one) for node in NODES for one in who]
    refused = collections.Counter()
    for number in range(count):
        role = draw.choice(roles)
        read = draw.choice((account, account, rows, rows, watch, watch_filtered, explain, outcome,
                            receipt, totals))
        got, right = read(role, draw)
        assert got == right, f"read {number}, {read.__name__} by {role.text}: {got}, not {right}"
        refused[right in (NO, "DENIED")] += 1
    check(min(refused[True], refused[False]) > count // 5,
          f"{count} random reads by {len(roles)} roles agree with the rule: "
          f"{refused[False]} answered, {refused[True]} refused")
