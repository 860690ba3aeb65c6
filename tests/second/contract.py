"""Compiles the declarations of a text (docs/reference/language/, 6, 8)."""

import hashlib
from typing import Any

import civil
import statements
from expressions import Scope
from grammar import Node, Parser
from machine import Definition, Event, Family, Header, Machine, State, Table, Term
from typesystem import DATE, PARTY, Field, Type

Fields = list[tuple[str, bool, Node]]


def calls(tree: Any, names: set[str]) -> bool:
    if isinstance(tree, Node) and tree.kind == "call" and tree.parts[0] in names:
        return True
    return isinstance(tree, list | tuple) and any(calls(part, names) for part in tree)


class Contract:
    def __init__(self, text: str):
        parser = Parser(text)
        (_, self.name, self.version, self.effective, _), declarations = parser.contract()
        self.text_hash = hashlib.sha256(text.encode()).digest()
        self.code_hash = parser.code_hash()
        self.header = Header()
        self.scope = Scope(self.header)
        self.tests = [node for node in declarations if node.kind == "test"]
        for node in declarations:
            if node.kind == "measure":
                self.header.measures.declare(*node.parts)
        # A definition may read a table, term or account that stands below it.
        defined = {node.parts[0] for node in declarations if node.kind == "define"}
        for node in sorted(declarations, key=lambda n: n.kind == "define"
                           or n.kind in ("term", "parameter") and calls(n, defined)):
            if node.kind not in ("measure", "test"):
                getattr(self, "declare_" + node.kind)(*node.parts)
        # An event may schedule one that stands below it.
        events = [(self.header.events[n.parts[0]], n.parts) for n in declarations if n.kind == "on"]
        for event, (*_, dated, _) in events:
            event.dated = dated and self.scope_of(event).compile(dated)
        # Its bound needs the names of a dated timer, so these are compiled twice.
        for event, (*_, body) in [e for e in events if e[0].by_clock and e[0].dated] + events:
            event.body = statements.block(self.scope_of(event), body)

    def scope_of(self, event: Event) -> Scope:
        names = {f.name: f.type for f in event.arguments.fields}
        return self.scope.inner(names | ({event.anyone: PARTY} if event.anyone else {}))

    def constant(self, node: Node, of: Type) -> Any:
        return self.scope.into(node, of).run(Machine(self.header, State()))

    def record(self, fields: Fields, name: str = "") -> Type:
        return Type("record", fields=self.scope.fields(fields), name=name)

    def declare_party(self, name: str, party: str) -> None:
        self.header.parties[name] = party

    def declare_term(self, name: str, node: Node, values: list[list[Any]]) -> None:
        of = self.scope.type(node)
        dated = {civil.FIRST_DAY if d is None else d: self.constant(v, of) for v, d in values}
        self.header.terms[name] = Term(of, dated, None)

    def declare_parameter(self, name: str, node: Node, values: list[list[Any]]) -> None:
        self.declare_term(name, node, values)
        table = Table(name, (Field("since", DATE),), self.record([("value", False, node)]), 0)
        self.header.terms[name].changes = self.header.tables[name] = table

    def declare_define(self, name: str, arguments: Fields, result: Node, node: Node) -> None:
        fields, of = self.scope.fields(arguments), self.scope.type(result)
        body = self.scope.inner({f.name: f.type for f in fields}).into(node, of)
        self.header.definitions[name] = Definition(fields, body._replace(type=of))

    def declare_record(self, name: str, fields: Fields) -> None:
        self.header.records[name] = self.record(fields, name)

    def declare_table(self, name: str, keys: Fields, most: int | None, fields: Fields) -> None:
        table = Table(name, self.scope.fields(keys), self.record(fields), most or 0)
        self.header.tables[name] = table

    def declare_uses(self, *parts: Any) -> None:
        self.declare_table(*parts[:-1])

    def declare_account(self, name: str, keys: Fields, node: Node, limit: Node | None) -> None:
        family = Family(name, self.scope.fields(keys), self.scope.type(node), 0)
        if limit and limit.kind == "name":
            family.overdraft = self.header.terms.get(limit.parts[0])
        elif limit:
            family.overdraft = self.constant(limit, family.type)
        self.header.families[name] = family

    def declare_on(self, name: str, fields: Fields, by: list[str], me: str | None, *_: Any) -> None:
        signers = [] if me else [self.header.parties[signer] for signer in by]
        self.header.events[name] = Event(name, self.record(fields), signers, me, by == ["clock"])

    def summary(self) -> list[dict[str, Any]]:
        """The lines of `contract check`."""
        lines = [
            {
                "contract": self.name,
                "version": self.version,
                "effective": civil.date_text(self.effective),
                "text": self.text_hash.hex(),
                "code": self.code_hash,
            }
        ]
        for event in self.header.events.values():
            lines.append({"event": event.name} | event.cost.bounds)
        return lines
