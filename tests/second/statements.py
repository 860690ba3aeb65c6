"""Compiles statements (docs/reference/language/, 7, 12, 13.3)."""

from collections.abc import Callable
from typing import Any

import operations
import sharing
from expressions import Scope, present
from faults import Fault, Rejection, checked
from grammar import Node, Place
from machine import Code, Cost, Key, Machine, Row, Table, total
from operations import sorting_steps
from typesystem import Field, Type

NO_WORK = Code(lambda m: None, Cost())


def block(scope: Scope, nodes: list[Node], names: dict[str, Type] | None = None) -> Code:
    scope = scope.inner(names or {})
    statements = []
    for node in nodes:
        code = COMPILERS[node.kind](scope, *node.parts)
        statements.append((scope.clause, node.line, code))

    def run(m: Machine) -> None:
        for m.clause, m.line, code in statements:
            m.spent += 1
            code.run(m)

    return Code(run, total(code for _, _, code in statements) + Cost(len(statements)))


def acting(work: Callable[..., Any], operands: list[Code], extra: Cost) -> Code:
    """A statement that evaluates its operands, is charged, and then does its work."""

    def run(m: Machine) -> None:
        values = [operand.run(m) for operand in operands]
        m.spent += extra.steps
        work(m, *values)

    return Code(run, total(operands) + extra)


def place_key(scope: Scope, place: Place, keys: tuple[Field, ...]) -> Code:
    key = scope.key(place.keys, keys)
    return operations.apply(lambda value: value, key.type, [key])


def width(scope: Scope, of: Type) -> int:
    return scope.header.measures.width(of)


def keys_width(scope: Scope, keys: tuple[Field, ...]) -> int:
    return sum(width(scope, key.type) + 1 for key in keys)


def clause(scope: Scope, number: str, title: str) -> Code:
    scope.clause = number
    return NO_WORK


def let(scope: Scope, name: str, node: Node) -> Code:
    code = scope.compile(node)
    scope.names[name] = code.type

    def work(m: Machine, value: Any) -> None:
        m.names[name] = value
        m.note("let", name, m.show(value, code.type))

    return acting(work, [code], Cost(bytes=43 + len(name) + width(scope, code.type), names=1))


def conjunction(scope: Scope, node: Node, widths: list[int]) -> Code:
    """Notes the conjunct that fails; `widths` gets the room for the sides of each."""
    if node.kind == "binary" and node.parts[0] == "&&":
        left, right = (conjunction(scope, part, widths) for part in node.parts[1:])
        return operations.logical("&&", left, right)
    code, index = scope.compile(node), len(widths)
    widths.append(0)
    if node.kind == "binary" and node.parts[0] in operations.COMPARISONS:
        a, b = (scope.compile(part).type for part in node.parts[1:])
        if a.kind != "list":
            widths[index] = width(scope, a) + width(scope, b) + 2

    def run(m: Machine) -> bool:
        if code.run(m):
            return True
        sides = [m.show(*m.sides[:2]), m.show(*m.sides[2:])] if widths[index] and m.sides else []
        m.note("require", False, index, *sides)
        return False

    return code._replace(run=run)


def require(scope: Scope, node: Node, why: str | None) -> Code:
    widths: list[int] = []
    condition = conjunction(scope, node, widths)

    def work(m: Machine, holds: bool) -> None:
        if not holds:
            raise Rejection(m.clause, why or "", m.line)
        m.note("require", True)

    return acting(work, [condition], Cost(bytes=64 + max(widths)))


def choose(scope: Scope, node: Node, first: list[Node], second: list[Node] | None) -> Code:
    condition, a, b = scope.compile(node), block(scope, first), block(scope, second or [])

    def run(m: Machine) -> None:
        holds = condition.run(m)
        m.note("if", holds)
        (a if holds else b).run(m)

    return Code(run, condition.cost + (a.cost | b.cost) + Cost(bytes=46))


def loop(scope: Scope, name: str, node: Node, nodes: list[Node]) -> Code:
    source = scope.compile(node)
    body = block(scope, nodes, {name: source.type.item})

    def run(m: Machine) -> None:
        items = source.run(m)
        m.note("for", len(items))
        for m.names[name] in items:
            m.spent += 1
            body.run(m)

    each = body.cost + Cost(1, names=1)
    return Code(run, source.cost + each * source.type.most + Cost(bytes=48))


def tally(scope: Scope, name: str, keys: list[tuple[str, bool, Node]], of: Node) -> Code:
    scope.tallies[name] = scope.fields(keys), scope.type(of)
    return NO_WORK


def apportion(
    scope: Scope, whole: Node, over: Node, name: str, by: Node, share: str, nodes: list[Node]
) -> Code:
    amount, source = scope.compile(whole), scope.compile(over)
    weight = scope.inner({name: source.type.item}).compile(by)
    body = block(scope, nodes, {name: source.type.item, share: amount.type})

    def run(m: Machine) -> None:
        value, items = amount.run(m), source.run(m)
        m.spent += 20 + sorting_steps(len(items))
        weights = [weight.run(m) for m.names[name] in items]
        shares = sharing.apportion(value, weights)
        shown = [m.show(w, weight.type) for w in weights], [m.show(s, amount.type) for s in shares]
        m.note("apportion", m.show(value, amount.type), *shown)
        for m.names[name], m.names[share] in zip(items, shares):
            body.run(m)

    most, room = source.type.most, width(scope, amount.type)
    each = weight.cost + body.cost + Cost(bytes=2 + room + width(scope, weight.type), arena=32)
    once = Cost(20 + sorting_steps(most), bytes=46 + room, names=2)
    return Code(run, amount.cost + source.cost + once + each * most)


class Side:
    """The bids or the offers of an auction."""

    def __init__(self, scope: Scope, parts: list[Any], share: str, price: str, nodes: list[Node]):
        self.source, self.name = scope.compile(parts[0]), parts[1]
        inner = scope.inner({self.name: self.source.type.item})
        self.quantity, self.price = map(inner.compile, parts[2:])
        self.body = block(inner, nodes, {share: self.quantity.type, price: self.price.type})
        each = total([self.quantity, self.price, self.body])
        each += Cost(bytes=1 + width(scope, self.quantity.type), arena=64)
        most = self.source.type.most
        self.cost = self.source.cost + each * most + Cost(sorting_steps(most), bytes=2)

    def orders(self, m: Machine, items: list[Any]) -> list[sharing.Order]:
        return [(self.quantity.run(m), self.price.run(m)) for m.names[self.name] in items]


def clear(
    scope: Scope, bids: list[Any], offers: list[Any], share: str, at: str, *blocks: list[Node]
) -> Code:
    sides = [Side(scope, parts, share, at, nodes) for parts, nodes in zip((bids, offers), blocks)]
    quantity, price_type = sides[0].quantity.type, sides[0].price.type

    def run(m: Machine) -> None:
        lists = [side.source.run(m) for side in sides]
        m.spent += 40 + sum(sorting_steps(len(items)) for items in lists)
        price, bought, sold = sharing.clear(*(s.orders(m, items) for s, items in zip(sides, lists)))
        shown = ([m.show(part, quantity) for part in parts] for parts in (bought, sold))
        m.note("clear", None if price is None else m.show(price, price_type), *shown)
        for side, items, parts in zip(sides, lists, (bought, sold)):
            for item, part in zip(items, parts):
                if part:
                    m.names |= {side.name: item, share: part, at: price}
                    side.body.run(m)

    once = Cost(40, bytes=48 + width(scope, price_type), names=4)
    return Code(run, sides[0].cost + sides[1].cost + once)


def posting(kind: str, scope: Scope, node: Node, *places: Place) -> Code:
    families = [scope.header.families[place.name] for place in places]
    of = families[0].type

    def work(m: Machine, amount: int, *keys: Key) -> None:
        if amount < 0:
            raise Fault("negative")
        if amount == 0:
            return
        debit = families[0], None if kind == "issue" else keys[0]
        credit = families[-1], None if kind == "retire" else keys[-1]
        m.post(debit, credit, amount)
        shown = [x for f, key in zip(families, keys) for x in (f.name, m.show_key(key, f.keys))]
        m.effect(kind, *shown, m.show(amount, of))

    keys = [place_key(scope, place, family.keys) for place, family in zip(places, families)]
    room = width(scope, of) + sum(len(f.name) + 6 + keys_width(scope, f.keys) for f in families)
    return acting(work, [scope.into(node, of), *keys], Cost(200, 1, 40 + room, 64))


def write_cost(scope: Scope, table: Table) -> Cost:
    room = 44 + len(table.name) + keys_width(scope, table.keys) + width(scope, table.fields)
    return Cost(100, 1, room, table.row.memory)


def assign(scope: Scope, place: Place, node: Node, since: Node | None) -> Code:
    table, name = scope.header.tables[place.name], place.field
    if since:
        place, node = place._replace(keys=[since]), Node("record", [None, [["value", node]]])

    def work(m: Machine, key: Key, value: Any) -> None:
        if since and key[0] < m.legal:
            raise Fault("range")
        if name:
            value = present(m.read(table, key)) | {name: value}
        m.make_room(table, key)
        m.write(table, key, value)

    value = scope.into(node, table.fields.field(name).type if name else table.fields)
    return acting(work, [place_key(scope, place, table.keys), value], write_cost(scope, table))


def add_to_tally(scope: Scope, node: Node, place: Place) -> Code:
    keys, of = scope.tallies[place.name]

    def work(m: Machine, amount: int, key: Key) -> None:
        m.tallies[place.name, key] = checked(m.tallies[place.name, key] + amount)

    return acting(work, [scope.into(node, of), place_key(scope, place, keys)], Cost(5, arena=64))


def add(scope: Scope, node: Node, place: Place) -> Code:
    if not place.field:
        return add_to_tally(scope, node, place)
    table, name = scope.header.tables[place.name], place.field

    def work(m: Machine, amount: int, key: Key) -> None:
        row = m.read(table, key)
        if row is None:
            if not all(f.optional or f.type.is_number for f in table.fields.fields):
                raise Fault("row")
            m.make_room(table, key)
            row = table.zeros()
        m.write(table, key, row | {name: checked(row.get(name, 0) + amount)})

    amount = scope.into(node, table.fields.field(name).type)
    return acting(work, [amount, place_key(scope, place, table.keys)], write_cost(scope, table))


def remove(scope: Scope, place: Place) -> Code:
    table = scope.header.tables[place.name]
    key = place_key(scope, place, table.keys)
    return acting(lambda m, k: m.write(table, k, None), [key], write_cost(scope, table))


def emit(scope: Scope, name: str, node: Node) -> Code:
    record = scope.compile(node)
    extra = Cost(100, 1, 40 + len(name) + width(scope, record.type))
    return acting(lambda m, v: m.effect("emit", name, m.show(v, record.type)), [record], extra)


def schedule(scope: Scope, name: str, given: list[list[Any]], time: Node) -> Code:
    event = scope.header.events[name]

    def work(m: Machine, arguments: Row, at: int) -> None:
        m.schedule(event, arguments, at)

    extra = Cost(100, 1, 98 + len(name) + width(scope, event.arguments), 128)
    code = acting(work, [scope.arguments(given, event.arguments), scope.compile(time)], extra)
    if not event.dated:
        return code
    dated = Cost(**event.dated.cost.bounds) + Cost(arena=32 * event.cost.names + 32)
    return code._replace(cost=code.cost + dated)


COMPILERS: dict[str, Callable[..., Code]] = {
    "clause": clause,
    "let": let,
    "require": require,
    "if": choose,
    "for": loop,
    "tally": tally,
    "apportion": apportion,
    "clear": clear,
    "transfer": lambda *parts: posting("transfer", *parts),
    "issue": lambda *parts: posting("issue", *parts),
    "retire": lambda *parts: posting("retire", *parts),
    "set": assign,
    "add": add,
    "remove": remove,
    "emit": emit,
    "schedule": schedule,
}
