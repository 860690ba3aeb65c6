"""The grammar (docs/reference/language/, 2): from tokens to a tree."""

import re
from collections.abc import Callable
from typing import Any, NamedTuple, TypeVar

import civil
import tokens
from tokens import Invalid, Token

T = TypeVar("T")
UNIT = re.compile(r"Wh|kWh|MWh|h|min|g|kg|pct|[A-Z]{3,8}")
PRECEDENCE = [["||"], ["&&"], ["==", "!=", "<", "<=", ">", ">=", "in"], ["+", "-"], ["*", "/", "%"]]

# What follows the first word of a statement, a step or a declaration. A capital word is read by
# the method of that name; what stands in brackets is optional, and None if it is absent.
STATEMENTS = {
    "clause": "NUMBERING TITLE",
    "let": "NAME = EXPRESSION",
    "require": "EXPRESSION [else STRING]",
    "if": "EXPRESSION BLOCK [else OTHERWISE]",
    "for": "NAME in EXPRESSION BLOCK",
    "tally": "NAME KEYS : TYPE",
    "apportion": "EXPRESSION over EXPRESSION as NAME by EXPRESSION giving NAME BLOCK",
    "clear": "SIDE against SIDE giving NAME at NAME buyers BLOCK sellers BLOCK",
    "transfer": "EXPRESSION from PLACE to PLACE",
    "issue": "EXPRESSION into PLACE",
    "retire": "EXPRESSION from PLACE",
    "set": "PLACE = EXPRESSION [from EXPRESSION]",
    "add": "EXPRESSION to PLACE",
    "remove": "PLACE",
    "emit": "NAME EXPRESSION",
    "schedule": "NAME ARGUMENTS at EXPRESSION",
}
STEPS = {
    "given": "PLACE = EXPRESSION",
    "then": "CLAIM",
    "wait": "EXPRESSION",
    "when": "NAME ARGUMENTS by STRINGS [at EXPRESSION] [rejected REJECTION]",
}
DECLARATIONS = {
    "measure": "UNIT to NUMBER",
    "party": "NAME = STRING",
    "term": "NAME : TYPE = VALUES",
    "parameter": "NAME : TYPE = VALUES",
    "define": "NAME PARAMETERS : TYPE = EXPRESSION",
    "record": "NAME FIELDS",
    "table": "NAME KEYS [max INTEGER] FIELDS",
    "uses": "NAME KEYS [max INTEGER] FIELDS from QUALIFIED",
    "account": "NAME KEYS : TYPE [overdraft PRIMARY]",
    "on": "NAME PARAMETERS signed by SIGNERS [as NAME] [dated EXPRESSION] BLOCK",
    "test": "STRING [from DATE] STEPS",
}
HEAD = "rules INTEGER contract QUALIFIED version INTEGER effective DATE [replaces INTEGER]"


class Node(NamedTuple):
    kind: str
    parts: list[Any]
    line: int = 0


class Place(NamedTuple):
    name: str
    keys: list[Node]
    field: str | None


class Parser:
    def __init__(self, text: str):
        self.tokens = tokens.split(text)
        self.position = 0
        self.wording: set[int] = set()
        self.records: set[str] = set()

    def peek(self, ahead: int = 0) -> Token:
        return self.tokens[self.position + ahead]

    def take(self, *kinds: str) -> Token:
        token = self.peek()
        if token.kind not in kinds:
            raise Invalid(f"line {token.line}: {kinds[0]} expected, not '{token.spelling}'")
        self.position += 1
        return token

    def accept(self, word: str) -> bool:
        found = self.peek().spelling == word
        self.position += found
        return found

    def expect(self, word: str) -> None:
        if not self.accept(word):
            raise Invalid(f"line {self.peek().line}: '{word}' expected")

    def follow(self, pattern: str) -> list[Any]:
        parts = []
        for opener, optional, word in re.findall(r"\[(\S+) (\S+)\]|(\S+)", pattern):
            if opener:
                parts.append(getattr(self, optional.lower())() if self.accept(opener) else None)
            elif word.isupper():
                parts.append(getattr(self, word.lower())())
            else:
                self.expect(word)
        return parts

    def one_of(self, patterns: dict[str, str]) -> Node:
        first = self.take("name")
        if first.spelling not in patterns:
            raise Invalid(f"line {first.line}: '{first.spelling}' begins nothing")
        return Node(first.spelling, self.follow(patterns[first.spelling]), first.line)

    def several(self, item: Callable[[], T], separator: str) -> list[T]:
        items = [item()]
        while self.accept(separator):
            items.append(item())
        return items

    def enclosed(self, brackets: str, item: Callable[[], T]) -> list[T]:
        self.expect(brackets[0])
        items = []
        while not self.accept(brackets[1]):
            items.append(item())
            self.accept(",")
        return items

    def contract(self) -> tuple[list[Any], list[Node]]:
        head = self.follow(HEAD)
        if self.peek().kind == "string":
            self.title()
        declarations = []
        while self.peek().kind != "end":
            start = self.position
            declarations.append(self.one_of(DECLARATIONS))
            if declarations[-1].kind == "test":
                self.wording.update(range(start, self.position))
            elif declarations[-1].kind == "record":
                self.records.add(declarations[-1].parts[0])
        return head, declarations

    def code_hash(self) -> str:
        return tokens.code_hash(t for i, t in enumerate(self.tokens[:-1]) if i not in self.wording)

    def name(self) -> str:
        return self.take("name").spelling

    def qualified(self) -> str:
        return ".".join(self.several(self.name, "."))

    def integer(self) -> int:
        return int(self.take("int").content)

    def number(self) -> str:
        return self.take("int", "decimal").content.decode()

    def numbering(self) -> str:
        return ".".join(self.several(lambda: self.take("int", "decimal").spelling, "."))

    def string(self) -> str:
        return self.take("string").content.decode()

    def strings(self) -> list[str]:
        return self.several(self.string, ",")

    def title(self) -> str:
        self.wording.add(self.position)
        return self.string()

    def date(self) -> int:
        return civil.days_of(*self.several(self.integer, "-"))

    def at_unit(self, ahead: int = 0) -> bool:
        return bool(UNIT.fullmatch(self.peek(ahead).spelling))

    def unit(self) -> str:
        unit = self.name()
        if self.peek().spelling == "/" and self.at_unit(1):
            self.expect("/")
            unit += "/" + self.name()
        return unit

    def type(self) -> Node:
        if self.peek().kind == "string":
            return Node("words", self.several(self.string, "|"))
        if self.at_unit() and self.peek().spelling not in self.records:
            return Node("named", [self.unit()])
        name = self.name()
        if name == "list":
            return Node("list", self.follow("< TYPE [by NAME] , max INTEGER >"))
        if name in ("string", "bytes") and self.accept("("):
            return Node("sized", [name, *self.follow("INTEGER )")])
        return Node("named", [name])

    def field(self) -> tuple[str, bool, Node]:
        return self.name(), self.accept("?"), self.follow(": TYPE")[0]

    def fields(self) -> list[tuple[str, bool, Node]]:
        return self.enclosed("{}", self.field)

    def parameters(self) -> list[tuple[str, bool, Node]]:
        return self.enclosed("()", self.field)

    def keys(self) -> list[tuple[str, bool, Node]]:
        return self.enclosed("[]", self.field) if self.peek().spelling == "[" else []

    def values(self) -> list[list[Any]]:
        return self.several(lambda: self.follow("EXPRESSION [from DATE]"), ",")

    def signers(self) -> list[str]:
        return self.several(self.name, "and")

    def block(self) -> list[Node]:
        return self.enclosed("{}", lambda: self.one_of(STATEMENTS))

    def otherwise(self) -> list[Node]:
        return [self.one_of(STATEMENTS)] if self.peek().spelling == "if" else self.block()

    def steps(self) -> list[Node]:
        return self.enclosed("{}", lambda: self.one_of(STEPS))

    def claim(self) -> Node:
        """An expression, or whether an event was emitted."""
        if self.peek().spelling == "not" and self.peek(1).spelling == "emitted":
            return Node("emitted", [*self.follow("not emitted NAME"), None])
        if self.peek().spelling == "emitted" and self.peek(1).kind == "name":
            return Node("emitted", self.follow("emitted NAME EXPRESSION"))
        return self.expression()

    def rejection(self) -> str:
        return str(self.follow("by clause NUMBERING")[0])

    def side(self) -> list[Any]:
        return self.follow("EXPRESSION as NAME for EXPRESSION at EXPRESSION")

    def place(self) -> Place:
        name = self.name()
        keys = self.enclosed("[]", self.expression) if self.peek().spelling == "[" else []
        return Place(name, keys, self.name() if self.accept(".") else None)

    def argument(self) -> list[Any]:
        return self.follow("NAME : EXPRESSION")

    def operand(self) -> Node:
        """An argument of a call."""
        if self.peek().spelling == "after" and self.peek(1).spelling == ":":
            return Node("after", self.follow("after : EXPRESSION"))
        return self.expression()

    def arguments(self) -> list[list[Any]]:
        return self.enclosed("()", self.argument)

    def expression(self) -> Node:
        first = self.binary(0)
        if not self.accept("?"):
            return first
        return Node("choice", [first, self.binary(0), *self.follow(": EXPRESSION")])

    def binary(self, level: int) -> Node:
        if level == len(PRECEDENCE):
            return self.unary()
        left = self.binary(level + 1)
        while self.peek().spelling in PRECEDENCE[level]:
            operator = self.take("operator", "name").spelling
            left = Node("binary", [operator, left, self.binary(level + 1)])
        return left

    def unary(self) -> Node:
        if self.accept("!"):
            return Node("not", [self.unary()])
        if self.accept("-"):
            if self.peek().kind == "int" and not self.at_unit(1):
                return Node("literal", [-self.integer()])
            return Node("minus", [self.unary()])
        return self.member()

    def member(self) -> Node:
        node = self.primary()
        while True:
            if self.peek().spelling == "[":
                keys = self.enclosed("[]", lambda: (self.accept("<="), self.expression()))
                node = Node("index", [node, [key for _, key in keys], keys[-1][0]])
            elif self.accept("."):
                name = self.name()
                if self.peek().spelling == "(":
                    node = Node("method", [name, [node, *self.enclosed("()", self.expression)]])
                else:
                    node = Node("field", [node, name])
            else:
                return node

    def primary(self) -> Node:
        token = self.peek()
        if token.kind in ("int", "decimal"):
            number = self.number()
            if self.at_unit():
                return Node("quantity", [number, self.unit()])
            return Node("literal", [int(number)])
        if token.kind == "string":
            return Node("literal", [self.string()])
        if token.kind == "bytes":
            return Node("literal", [self.take("bytes").content])
        if self.accept("("):
            inner: Node = self.follow("EXPRESSION )")[0]
            return inner
        if token.spelling == "[":
            return Node("list", [self.enclosed("[]", self.expression)])
        if token.spelling == "{":
            return Node("record", [None, self.enclosed("{}", self.argument)])
        name = self.name()
        if name in ("true", "false"):
            return Node("literal", [name == "true"])
        if name == "round":
            return Node("round", self.follow("( EXPRESSION , TYPE , NAME )"))
        if name in self.records:
            return Node("record", [name, self.enclosed("{}", self.argument)])
        if self.peek().spelling == "(":
            return Node("call", [name, self.enclosed("()", self.operand)])
        return Node("name", [name])
