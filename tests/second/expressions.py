"""Compiles expressions: their types, bounds and values (docs/reference/language/, 5, 6.1, 12)."""

import operator
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from functools import reduce
from typing import Any

import operations
from faults import Fault, checked
from grammar import Node
from machine import Code, Cost, Header, Key, Machine, Row, Table, Term, total
from operations import apply, convert, literal
from typesystem import BOOL, DATE, INT, NOTHING, PARTY, PLAIN, TIMESTAMP, Field, Type
from typesystem import common, list_of, quantity

MACROS = ("all", "exists", "exists_one", "filter", "map", "sort", "sum")


def reading(work: Callable[..., Any], of: Type, operands: Sequence[Code], extra: Cost) -> Code:
    """One node whose work needs the machine, and whose extra charge is fixed."""

    def run(m: Machine) -> Any:
        m.spent += 1
        values = [operand.run(m) for operand in operands]
        m.spent += extra.steps
        return work(m, *values)

    return Code(run, total(operands) + extra + Cost(1), of)


def present(record: Row | None, name: str | None = None) -> Any:
    if record is None or (name and name not in record):
        raise Fault("row")
    return record[name] if name else record


def gather(name: str, m: Machine, items: list[Any], visit: Callable[[Any], Any], of: Type) -> Any:
    """What a macro makes of the values of its body, which is of type `of`."""
    if name == "all":
        return all(map(visit, items))
    if name == "exists":
        return any(map(visit, items))
    if name == "exists_one":
        return sum(map(visit, items)) == 1
    if name == "filter":
        return list(filter(visit, items))
    if name == "map":
        return [value for value in map(visit, items) if value is not None]
    if name == "sum":
        return reduce(lambda a, b: checked(a + b, of.bits), map(visit, items), 0)
    result = sorted(items, key=visit)
    m.spent += operations.sorting_steps(len(items)) * (1 + of.most // 16)
    return result


@dataclass
class Scope:
    header: Header
    names: dict[str, Type] = field(default_factory=dict)
    tallies: dict[str, tuple[tuple[Field, ...], Type]] = field(default_factory=dict)
    clause: str = "0"
    first_day: int | None = None  # in a test

    def inner(self, names: dict[str, Type]) -> "Scope":
        return replace(self, names=self.names | names, tallies=dict(self.tallies))

    def type(self, node: Node) -> Type:
        if node.kind == "words":
            return Type("string", max(map(operations.length, node.parts)), tuple(node.parts))
        if node.kind == "sized":
            return Type(*node.parts)
        if node.kind == "list":
            item, by, most = node.parts
            return list_of(self.type(item), most, by or "")
        return (PLAIN | self.header.measures.types | self.header.records)[node.parts[0]]

    def fields(self, fields: list[tuple[str, bool, Node]]) -> tuple[Field, ...]:
        return tuple(Field(name, self.type(node), optional) for name, optional, node in fields)

    def compile(self, node: Node) -> Code:
        code: Code = getattr(self, "compile_" + node.kind)(*node.parts)
        return code

    def into(self, node: Node, place: Type) -> Code:
        if node.kind == "list":
            return self.compile_list(node.parts[0], place.item)
        if node.kind == "record":
            return self.record(node.parts[1], place)
        code = self.compile(node)
        return convert(code, place, 64) if "amount" in (place.kind, code.type.kind) else code

    def key(self, nodes: list[Node], keys: tuple[Field, ...]) -> Code:
        parts = [self.compile(node) for node in nodes]
        arena = sum(4 * max(f.type.most - 64, 0) for f in keys)
        return Code(lambda m: tuple(p.run(m) for p in parts), total(parts) + Cost(arena=arena))

    def arguments(self, given: list[list[Any]], of: Type) -> Code:
        parts = {name: self.into(node, of.field(name).type) for name, node in given}
        return Code(lambda m: {n: p.run(m) for n, p in parts.items()}, total(parts.values()), of)

    def record(self, given: list[list[Any]], of: Type) -> Code:
        return apply(lambda value: value, of, [self.arguments(given, of)], arena=of.memory)

    def compile_record(self, name: str | None, given: list[list[Any]]) -> Code:
        if name:
            return self.record(given, self.header.records[name])
        parts = {name: self.compile(node) for name, node in given}
        of = Type("record", fields=tuple(Field(name, part.type) for name, part in parts.items()))
        return apply(lambda *v: dict(zip(parts, v)), of, list(parts.values()), arena=of.memory)

    def compile_literal(self, value: Any) -> Code:
        kind = {bool: "bool", int: "int", str: "string", bytes: "bytes"}[type(value)]
        return literal(value, Type(kind, operations.length(value)))

    def compile_quantity(self, number: str, unit: str) -> Code:
        return literal(*quantity(number, unit))

    def compile_list(self, nodes: list[Node], place: Type | None = None) -> Code:
        if place:
            item, items = place, [self.into(node, place) for node in nodes]
        else:
            items = [self.compile(node) for node in nodes]
            item = reduce(common, (code.type for code in items), NOTHING)
        of = list_of(item, len(items))
        return apply(lambda *values: list(values), of, items, arena=of.memory)

    def compile_name(self, name: str) -> Code:
        if name in self.names:
            return reading(lambda m: m.names[name], self.names[name], [], Cost())
        if name == "now":
            return reading(lambda m: m.now, TIMESTAMP, [], Cost())
        if name == "effective":
            return literal(self.first_day, DATE)
        if name in self.header.parties:
            return literal(self.header.parties[name], PARTY)
        if name in self.header.terms:
            return self.term(self.header.terms[name], [])
        return self.rows(self.header.tables[name], [], False)

    def term(self, term: Term, day: list[Node]) -> Code:
        extra = Cost(4 * len(day))
        if term.changes:
            extra += Cost(50, arena=term.changes.row.memory)
        operands = [self.compile(node) for node in day]
        return reading(lambda m, *d: m.term_on(term, *d or [m.legal]), term.type, operands, extra)

    def row(self, table: Table, nodes: list[Node], below: bool, then: Callable[..., Any]) -> Code:
        def work(m: Machine, key: Key) -> Any:
            if below:
                key = max((k for k in m.keys_under(table, key[:-1]) if k <= key), default=key)
            row = m.read(table, key)
            return then(None if row is None else table.with_keys(key, row))

        key = self.key(nodes, table.keys)
        return reading(work, table.row, [key], Cost(50, arena=table.row.memory))

    def has_row(self, table: Table, nodes: list[Node], below: bool) -> Code:
        return self.row(table, nodes, below, lambda row: row is not None)._replace(type=BOOL)

    def rows(self, table: Table, nodes: list[Node], below: bool) -> Code:
        if len(nodes) == len(table.keys):
            return self.row(table, nodes, below, present)
        if not nodes and self.first_day is None:
            table.read_whole = True

        def scan(m: Machine, prefix: Key) -> list[Row]:
            keys = m.keys_under(table, prefix)
            if len(keys) > table.most:
                raise m.full(table.name, table.most)
            m.spent += 50 * len(keys)
            return [table.with_keys(key, m.state.rows[table][key]) for key in keys]

        of = list_of(table.row, table.most)
        code = reading(scan, of, [self.key(nodes, table.keys)], Cost(arena=of.memory))
        return code._replace(cost=code.cost + Cost(50 * table.most))

    def header_name(self, node: Node) -> str:
        return str(node.parts[0]) if node.kind == "name" and node.parts[0] not in self.names else ""

    def compile_index(self, base: Node, nodes: list[Node], below: bool) -> Code:
        name = self.header_name(base)
        if name in self.tallies:
            keys, of = self.tallies[name]
            return reading(lambda m, k: m.tallies[name, k], of, [self.key(nodes, keys)], Cost(4))
        if name in self.header.terms:
            return self.term(self.header.terms[name], nodes)
        if name in self.header.tables:
            return self.rows(self.header.tables[name], nodes, below)
        items = self.compile(base)
        return apply(operations.item_at, items.type.item, [items, self.compile(nodes[0])])

    def compile_field(self, base: Node, name: str) -> Code:
        record = self.compile(base)
        return apply(lambda value: present(value, name), record.type.field(name).type, [record])

    def compile_not(self, node: Node) -> Code:
        return apply(operator.not_, BOOL, [self.compile(node)])

    def compile_minus(self, node: Node) -> Code:
        return operations.negate(self.compile(node))

    def compile_binary(self, sign: str, left: Node, right: Node) -> Code:
        name = self.header_name(right)
        if sign == "in" and name in self.header.tables and name not in self.header.terms:
            return self.has_row(self.header.tables[name], [left], False)
        build = operations.logical if sign in ("&&", "||") else operations.binary
        return build(sign, self.compile(left), self.compile(right))

    def compile_choice(self, *nodes: Node) -> Code:
        condition, a, b = map(self.compile, nodes)
        of = common(a.type, b.type)
        if a.type.scale != b.type.scale:
            a, b = convert(a, of, 128), convert(b, of, 128)

        def run(m: Machine) -> Any:
            m.spent += 1
            return (a if condition.run(m) else b).run(m)

        return Code(run, Cost(1) + condition.cost + (a.cost | b.cost), of)

    def compile_round(self, node: Node, target: Node, mode: str) -> Code:
        exact, of = self.compile(node), self.type(target)
        factor, width = exact.type.scale / of.scale, self.header.measures.width

        def work(m: Machine, value: Any) -> int:
            result = operations.rounded(value, factor, mode)
            m.note("round", m.show(value, exact.type), m.show(result, of), mode)
            return result

        return reading(work, of, [exact], Cost(1, bytes=54 + width(exact.type) + width(of)))

    def has(self, node: Node) -> Code:
        if node.kind == "index":
            base, nodes, below = node.parts
            return self.has_row(self.header.tables[base.parts[0]], nodes, below)
        if node.kind == "field":
            return apply(lambda value: node.parts[1] in value, BOOL, [self.compile(node.parts[0])])
        return reading(lambda m: node.parts[0] in m.names, BOOL, [], Cost())

    def balance(self, node: Node) -> Code:
        base, nodes = node.parts[:2] if node.kind == "index" else (node, [])
        family = self.header.families[base.parts[0]]
        key = self.key(nodes, family.keys)
        return reading(lambda m, k: m.state.balances[family, k], family.type, [key], Cost(50))

    def first(self, source: Node, count: Node, after: Node | None = None) -> Code:
        most = count.parts[0]
        base, prefix = source.parts[:2] if source.kind == "index" else (source, [])
        name = self.header_name(base)
        if name not in self.header.tables or name in self.header.terms:
            items = self.compile(source)
            return apply(lambda values: values[:most], replace(items.type, most=most), [items])
        table = self.header.tables[name]
        parts = [self.compile(node) for node in prefix + (after.parts[0].parts[1] if after else [])]

        def page(m: Machine, *values: Any) -> list[Row]:
            split = len(prefix)
            under, cursor = values[:split], values[split:]
            keys = [key for key in m.keys_under(table, under) if key > cursor][:most]
            m.spent += 50 * len(keys)
            return [table.with_keys(key, m.state.rows[table][key]) for key in keys]

        of = list_of(table.row, most)
        arena = of.memory + sum(4 * max(part.type.most - 64, 0) for part in parts)
        code = reading(page, of, parts, Cost(arena=arena))
        return code._replace(cost=code.cost + Cost(50 * most))

    def compile_call(self, name: str, nodes: list[Node]) -> Code:
        if name == "has":
            return self.has(nodes[0])
        if name == "balance":
            return self.balance(nodes[0])
        if name == "first" and name not in self.header.definitions:
            return self.first(*nodes)
        if name not in self.header.definitions:
            return operations.call(name, [self.compile(node) for node in nodes])
        fields, body = self.header.definitions[name]
        operands = [self.into(node, f.type) for node, f in zip(nodes, fields)]
        names = [f.name for f in fields]

        def work(m: Machine, *values: Any) -> Any:
            return m.within(dict(zip(names, values)), body)

        variables = [n.kind == "name" and n.parts[0] in self.names for n in nodes]
        bound = sum(not v or f.type.kind == "amount" for v, f in zip(variables, fields))
        code = reading(work, body.type, operands, Cost(names=bound))
        return code._replace(cost=code.cost + body.cost)

    def compile_method(self, name: str, nodes: list[Node]) -> Code:
        if name not in MACROS:
            return operations.call(name, [self.compile(node) for node in nodes])
        source, variable = self.compile(nodes[0]), nodes[1].parts[0]
        *guards, body = map(self.inner({variable: source.type.item}).compile, nodes[2:])
        most = source.type.most
        of = {
            "filter": source.type,
            "sort": source.type,
            "map": list_of(body.type, most),
            "sum": body.type if body.type.is_number else INT,
        }.get(name, BOOL)

        def run(m: Machine) -> Any:
            def visit(item: Any) -> Any:
                m.spent += 1
                m.names[variable] = item
                return body.run(m) if all(guard.run(m) for guard in guards) else None

            m.spent += 1
            return gather(name, m, source.run(m), visit, body.type)

        cost = Cost(1, names=1) + source.cost + (Cost(1) + total([*guards, body])) * most
        if of.kind == "list":
            cost += Cost(arena=of.memory)
        if name == "sort":
            steps = operations.sorting_steps(most) * (1 + body.type.most // 16)
            cost += Cost(steps, arena=64 * most)
        return Code(run, cost, of)
