#!/usr/bin/env python3
"""What authors of contracts meet, through the real command: each case has the words that it must
say, and all that it prints stands in authoring.golden. What needs a ledger is in
the tests contract_authors and cross_contract_payments.

usage: authoring.py CONCORDAT [--write]      --write makes authoring.golden anew, to be read
"""
import difflib
import json
import os
import re
import subprocess
import sys
import tempfile
from typing import Callable, Iterable, Union

GOLDEN = os.path.join(os.path.dirname(os.path.abspath(__file__)), "authoring.golden")
HEAD = """rules 1
contract village.club version 1 effective 2026-09-01
measure EUR to 0.01
party office = "office.village"
term limit: EUR = 50 EUR
table member [who: party] max 500 { since: date }
table rate   [since: date] { price: EUR }
account purse [who: party]: EUR overdraft 50 EUR
account bank: EUR overdraft unlimited
"""
FEE = """on fee(who: party, d: date) signed by office dated d {
  transfer rate[<= d].price from purse[who] to bank
}
"""
SIGNED = 'signed by office dated day(now, "Europe/Paris")'
PRICES = HEAD + f"""measure Wh to 0.001
measure EUR/kWh to 0.00001
measure pct to 0.0001
record Use {{ who: party, energy: Wh }}
on offer(price: EUR/kWh) {SIGNED} {{
  clause 1 "A price is within the statutes"
  require price <= 0.30 EUR/kWh else "too dear"
}}
on vat(share: pct) {SIGNED} {{
  clause 2 "A share is at most the whole"
  require share <= 100 pct else "too much"
}}
on all(period?: date, amount?: EUR, energy?: Wh, who?: party, t?: timestamp, span?: duration,
    yes?: bool, n?: int, list_of?: list<Use, max 3>) {SIGNED} {{}}
"""
CLUB = HEAD + f"""table notice [who: party] {{ until: date, answered: bool, note?: string(40) }}
on admit(who: party) {SIGNED} {{
  clause 1 "The office admits members"
  require !has(member[who]) else "a member already"
  set member[who] = {{ since: day(now, "Europe/Paris") }}
}}
on take(amount: EUR) signed by anyone as me dated day(now, "Europe/Paris") {{
  clause 2 "Members take out"
  require has(member[me]) && amount <= limit else "members only, up to the limit"
  transfer amount from purse[me] to bank
}}
on ask(who: party, note: string(40)) {SIGNED} {{
  clause 3 "There are 30 days to answer"
  let until = add_days(day(now, "Europe/Paris"), 30)
  set notice[who] = {{ until: until, answered: false, note: note }}
  schedule silent(who: who) at midnight(add_days(until, 1), "Europe/Paris")
}}
on silent(who: party) signed by clock {{
  clause 4 "Who does not answer leaves"
  if !notice[who].answered {{ remove member[who] }}
}}
"""
Wanted = Union[str, Iterable[str]]


class Desk:
    """A folder, the command, and the transcript."""

    def __init__(self, concordat: str, folder: str) -> None:
        self.concordat, self.folder = concordat, folder
        self.told: list[str] = []
        self.failures: list[str] = []
        self.title = ""

    def case(self, title: str) -> None:
        self.title = title
        self.told.append(f"\n== {title}\n")

    def write(self, name: str, text: Union[str, bytes]) -> None:
        with open(os.path.join(self.folder, name), "wb") as f:
            f.write(text.encode() if isinstance(text, str) else text)

    def read(self, name: str) -> bytes:
        with open(os.path.join(self.folder, name), "rb") as f:
            return f.read()

    def expect(self, fact: bool, what: str) -> None:
        if not fact:
            self.failures.append(f"{self.title}: {what}")

    def quiet(self, command: str, code: int = 0, stdin: str = "") -> str:
        done = subprocess.run([self.concordat, "contract", *command.split()], cwd=self.folder,
                              input=stdin.encode(), stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, check=False)
        out = done.stdout.decode()
        self.expect(done.returncode == code, f"{command}: exit {done.returncode}\n{out}")
        return out

    def run(self, command: str, wanted: Wanted = (), code: int = 0, stdin: str = "") -> str:
        out = self.quiet(command, code, stdin)
        for words in [wanted] if isinstance(wanted, str) else wanted:
            self.expect(words in out, f"{command} does not say {words!r}:\n{out}")
        # Hashes and bounds have tests of their own.
        shown = re.sub(r',"(text|code|digest)":"\w{64}"|,"(steps|effects|bytes|arena)":\d+', "",
                       out)
        self.told.append(f"$ concordat contract {command}\n{shown}")
        return out

    def passes(self, title: str, text: str, checks: int) -> None:
        self.case(title)
        self.write("x.rules", text)
        self.run("test x.rules", f'"checks":{checks}}}')

    def refuses(self, title: str, text: Union[str, bytes], wanted: Wanted) -> None:
        self.case(title)
        self.write("x.rules", text)
        self.run("check x.rules", wanted, 1)


def event(name: str, now: str = "2026-09-02T10:00:00Z", **args: object) -> str:
    return json.dumps({"event": name, "by": ["office.village"], "now": now, "args": args}) + "\n"


# ---- 1: rows without a guard ----

GUARDS = HEAD + """table pair [a: party, b: party] max 9 { n: int, friend: party }
table sum [who: party] { n: int }
table last { no: int }
define is_member(p: party): bool = has(member[p])
define since(p: party): date = member[p].since
"""
# The body of an event, and what is listed of it.
BODIES = [
    ("let x = member[who].since", ["member[who]"]),
    ("require has(member[who]) let x = member[who].since", []),
    ("require who in member let x = member[who].since", []),
    ("require has(member[other]) let x = member[who].since", ["member[who]"]),
    ("require has(member[who]) || n > 0 let x = member[who].since", ["member[who]"]),
    ("require has(member[who]) || n > 0 if n <= 0 { let x = member[who].since }", []),
    ("let x = has(member[who]) && member[who].since < d", []),
    ("let x = !has(member[who]) || member[who].since < d", []),
    ("let x = has(member[who]) || member[who].since < d", ["member[who]"]),
    ("let x = has(member[who]) ? d : member[who].since", ["member[who]"]),
    ("let was = has(member[who]) let x = was ? member[who].since : d", []),
    ("if has(member[who]) { let x = 1 } let y = member[who].since", ["member[who]"]),
    ("if !has(member[who]) { set member[who] = { since: d } } let x = member[who].since", []),
    ("if n > 0 { set member[who] = { since: d } } let x = member[who].since", ["member[who]"]),
    ("let x = member[who].since let y = member[who]", ["member[who]"]),
    ("set member[who].since = d", ["member[who]"]),
    ("add 1 to sum[who].n let x = sum[who].n", []),
    ("add 1 to pair[who, other].n", ["pair[who, other]"]),
    ("require has(member[who]) remove member[other] let x = member[who].since", ["member[who]"]),
    ("require has(member[who]) if n > 0 { remove member[who] } else { set member[who].since = d }",
     []),
    ("require has(member[who]) for p in l { let x = member[who].since remove member[p] }",
     ["member[who]"]),
    ("let first = month(d) require has(rate[first]) let x = rate[month(d)].price", []),
    ("require has(rate[<= d]) let x = rate[<= d].price", []),
    ("require has(rate[<= d]) let x = rate[d].price", ["rate[d]"]),
    ("require has(rate[d]) let x = rate[<= d].price", []),
    ("require has(rate[<= d]) set rate[rate[<= d].since].price = 1 EUR", []),
    ("require l.all(p, p in member) for q in l { let x = member[q].since }", []),
    ("require l.all(p, p in member) for q in k { let x = member[q].since }", ["member[q]"]),
    ("require l.exists(p, p in member) for q in l { let x = member[q].since }", ["member[q]"]),
    ("require !l.exists(p, !has(member[p])) let x = l.map(q, member[q].since)", []),
    ("require l.all(p, has(member[who])) let x = member[who].since", ["member[who]"]),
    ("require l.all(p, has(pair[p, p])) for p in l { for q in l { let x = pair[p, q].n } }",
     ["pair[p, q]"]),
    ("for p in l { require p in member } for q in l.sort(r, r) { let x = member[q].since }", []),
    ("for p in l { require who in member } let x = member[who].since", ["member[who]"]),
    ("for p in l.filter(q, q in member) { let x = member[p].since }", []),
    ("require l.filter(q, q != who).all(q, q in member) for p in l { let x = member[p].since }",
     ["member[p]"]),
    ("for r in pair[who] { set pair[who, r.b].n = 0 set pair[r.a, r.b].n = 1 }", []),
    ("for r in pair[who] { set pair[other, r.b].n = 0 }", ["pair[other, r.b]"]),
    ("for m in member { set member[m.who].since = d }", []),
    ("require has(pair[who, who]) && pair[who, who].friend in member "
     "set pair[who, who].friend = other let x = member[pair[who, who].friend].since",
     ["member[pair[who, who].friend]"]),
    ("require !has(sum[who]) || who in member set sum[who] = { n: 1 } let x = member[who].since",
     ["member[who]"]),
    ("require who in member set member[other] = { since: d } let x = member[who].since", []),
    ("set last.no = last.no + 1", []),
    ("require is_member(who) let x = since(who)", []),
    ("require is_member(who) let x = since(other)", ["member[p] (in since)"]),
]


def missing_rows(desk: Desk) -> None:
    desk.case("1 a row that is read without a guard")
    desk.write("x.rules", HEAD + FEE)
    desk.run("check x.rules", '"unguarded":["line 11: rate[<= d]"]}')
    desk.case("1 the fault names the row")
    desk.write("x.rules", HEAD.replace("2026-09-01", "2026-08-01") + FEE)
    desk.write("e.jsonl", event("fee", who="ann", d="2026-08-31"))
    desk.run("explain x.rules e.jsonl 1", "there is no rate[<= 2026-08-31]")
    for language in ("fr", "nl", "de"):
        desk.run(f"explain x.rules e.jsonl 1 --lang {language}", " rate[<= 2026-08-31]\n")
    desk.expect("rate" not in desk.run("run x.rules e.jsonl"), "the recorded bytes name the row")
    desk.case("1 the same for a field that is written, the legal date and a test")
    desk.write("x.rules", HEAD + f"""on move(who: party) {SIGNED} {{
  set member[who].since = date("2026-09-01") }}
on old(who: party) signed by office dated member[who].since {{}}
test "t" {{ when move(who: "zoe") by "office.village" }}
""")
    desk.write("e.jsonl", event("move", who="zoe") + event("old", who="zoe"))
    desk.run("explain x.rules e.jsonl 1", "there is no member[zoe]")
    desk.run("explain x.rules e.jsonl 2", "there is no member[zoe]")
    desk.run("test x.rules", "there is no member[zoe]", 1)
    desk.run("test x.rules --level 1", "this was a fault: row\n", 1)

    desk.title = "1 guards"
    desk.write("x.rules", GUARDS + "".join(
        f"on e{i}(who: party, other: party, d: date, n: int, l: list<party, max 3>, "
        f'k: list<party, max 3>) signed by office dated d {{ clause {i + 1} "" {body} }}\n'
        for i, (body, _) in enumerate(BODIES)))
    lines = desk.quiet("check x.rules").splitlines()[1:]
    desk.expect(len(lines) == len(BODIES), "not all events are listed")
    for (body, wanted), line in zip(BODIES, lines):
        have = [entry.split(": ", 1)[1] for entry in json.loads(line).get("unguarded", [])]
        desk.expect(have == wanted, f"{body}: {have}, not {wanted}")


def timers(desk: Desk) -> None:
    desk.case("1 what a timer can fail by")
    desk.write("x.rules", HEAD + """table parked [day: date, who: party] max 50 { at: timestamp }
account budget: EUR
on short(d: date) signed by clock {
  for p in parked[d] { transfer 2.50 EUR from budget to purse[p.who] }
}
on asks(d: date) signed by clock {
  for p in parked[d] {
    if balance(budget) >= 2.5 EUR { transfer 2.50 EUR from budget to purse[p.who] }
    transfer max(min(1 EUR, balance(budget)), 0 EUR) from budget to purse[p.who]
    transfer 1 EUR from bank to purse[p.who]
    set parked[d, p.who] = { at: now }
  }
}
on once(d: date) signed by clock {
  if balance(budget) >= 1 EUR { for p in parked[d] { retire 1 EUR from budget } }
}
on strict(d: date, who: party) signed by clock {
  clause 1 "Only members park"
  require has(member[who]) else "not a member"
  set parked[d, who] = { at: now }
}
""")
    out = desk.run("check x.rules", ["line 13: budget may run short", "line 24: budget may run",
                                     "line 28: require has(member[who])", "line 29: parked may be"])
    desk.expect("may_fail" not in out.splitlines()[2], "a timer that asks first is listed")


# ---- 2 to 8: upgrades and the language ----

def upgrades(desk: Desk) -> None:
    new = CLUB.replace("version 1 effective 2026-09-01",
                       "version 2 effective 2027-01-01 replaces 1")
    desk.write("old.rules", CLUB)
    for title, text, wanted, code in (
        ("a field is changed", new.replace("answered: bool,", "answered?: bool,")
         .replace("!notice[who].answered", "!has(notice[who].answered)"),
         "table 'notice': the field 'answered' is changed; new fields come last", 1),
        ("a term, a clause and an event change",
         new.replace("= 50 EUR", "= 40 EUR").replace("30", "14").replace("on take(", "on draw(")
         .replace("on admit(who: party)", "on admit(who: party, flat: int)"),
         ["+ term limit: EUR = 40 EUR", "changed: clause 3", "warning: event 'take' is gone",
          "'flat' is new and must be given", "can follow"], 0),
        ("the same version", CLUB, "version 1 is not above version 1 on the ledger", 1),
        ("a test fails", new + 'test "t" { then 1 == 2 }\n', 'test "t", line 31: does not hold', 1),
    ):
        desk.case("2 " + title)
        desk.write("new.rules", text)
        desk.run("check new.rules --against old.rules", wanted, code)
    desk.run("check new.rules --against old.rules --json", '"refused":"test \\"t\\"', 1)


def language(desk: Desk) -> None:
    each = f"""on gift() {SIGNED} {{
  for m in member {{ transfer 1 EUR from bank to purse[m.who] }}
}}
"""
    desk.passes("3 for every member", HEAD + each + """test "t" {
  given member["bob"] = { since: date("2026-09-01") }
  given member["ann"] = { since: date("2026-09-01") }
  when gift() by "office.village"
  then balance(purse["ann"]) == 1 EUR && balance(bank) == -2 EUR
  then member.map(m, m.who) == [member["ann"].who, member["bob"].who]
}
""", 2)
    desk.run("check x.rules", '"level":2')
    desk.run("check x.rules --level 1", ["'member' is a table; write the keys", "needs level 2"], 1)
    desk.refuses("3 without a max", HEAD.replace(" max 500", "") + each, "write 'max N'")
    desk.passes("4 a new effective date", (HEAD + FEE).replace("2026-09-01", "2027-01-01") + """
test "t" from 2026-07-01 {
  given rate[date("2026-07-01")] = { price: 2 EUR }
  when fee(who: "ann", d: date("2026-07-02")) by "office.village"
  then balance(bank) == 2 EUR
}
""", 1)
    desk.passes("5 one formula", HEAD + """
define share(x: EUR, n: int): EUR = round(x / n, EUR, half_up)
test "t" { then share(10 EUR, 3) == 3.33 EUR }
""", 1)
    desk.passes("6 a limit that is a term", HEAD + f"""
account debt [who: party]: EUR overdraft limit
on lend(who: party, amount: EUR) {SIGNED} {{ transfer amount from debt[who] to bank }}
test "t" {{
  when lend(who: "ann", amount: 50.01 EUR) by "office.village" rejected by clause 0.4
  when lend(who: "ann", amount: 50 EUR) by "office.village"
  then balance(debt["ann"]) == -50 EUR
}}
""", 1)
    desk.refuses("7 a payment into another contract", HEAD + f"""on pay(who: party) {SIGNED} {{
  transfer 2.50 EUR from bank to money.cigalon/wallet[who]
}}
""", ["write a numbered row that it books", "7.3"])
    desk.passes("8 small things", HEAD + f"""record Bid {{ who: party, price: EUR }}
table last {{ no: int }}
on count() {SIGNED} {{ set last.no = 5 }}
test "t" {{
  then max([2 EUR, 7 EUR, 3 EUR]) == 7 EUR && min([2 EUR, 7 EUR, 3 EUR]) == 2 EUR
  then [Bid{{who: "c", price: 2 EUR}}, Bid{{who: "b", price: 1 EUR}}, Bid{{who: "a", price: 2 EUR}}]
      .sort(b, b.price).map(b, b.who == "c" ? 1 : b.who == "b" ? 2 : 3) == [2, 1, 3]
  then weekday(date("2026-12-21")) == 1 && weekday(date("2026-12-27")) == 7
  when count() by "office.village"
  then last.no == 5
""" + "".join(
        f'  then day(timestamp("2026-07-01T22:00:00Z"), "Europe/{city}") == date("2026-07-02")\n'
        for city in ("Vienna", "Luxembourg", "Zurich", "Copenhagen", "Prague", "Warsaw"))
        + "}\n", 10)


# ---- 9: input ----

def typed_input(desk: Desk) -> None:
    desk.write("x.rules", PRICES)
    for typed, wanted in (
        ("offer price=0,12 EUR/kWh", "EUR/kWh expected; decimals follow a point: 0.12 EUR/kWh"),
        ("offer price=0.12", "a number with its unit: 0.12 EUR/kWh"),
        ("offer price=12 ct/kWh", "a number with its unit: 0.12 EUR/kWh"),
        ("all period=23.12.2026", "args.period: date expected; a date is written 2026-12-23"),
        ("offer price=7,5 ct/kwh", ": 0.075 EUR/kWh"),
        ("offer price=5 kWh", 'as in "1.5 EUR/kWh"'),
        ("offer prize=0.12 EUR/kWh", "args.price: missing; there are: price: EUR/kWh"),
        ("all amount=1.234,56 €", ": 1234.56 EUR"),
        ("all amount=€ -1\u202f234.5", ": -1234.5 EUR"),
        ("all amount=12EUR", ": 12 EUR"),
        ("all amount=1,234 EUR", "thousands have no sign: 1234 EUR"),
        ("all energy=1,234 kWh", ": 1.234 kWh, or 1234 kWh"),
        ("all amount=1.005 EUR", "the smallest step is 0.01 EUR"),
        ("all amount=1,2,3", 'as in "1.5 EUR"'),
        ("vat share=5,5 %", ": 5.5 pct"),
        ("all period=03/04/2026", "2026-04-03 (year, month, day)"),
        ("all period=2026-02-30", "there is no such day"),
        ("all period=23.12.26", "year-month-day"),
        ("all t=2026-12-23 10:00", "with seconds and its zone"),
        ("all span=3 days", "72h"),
        ("all yes=oui", "true or false"),
        ("all n=1.000", "a whole number"),
        ("all who=Ann", "in small letters: ann"),
        ('all list_of=[{"who": "a", "energy": "1,5 kwh"}]', "list_of[0].energy: Wh expected; "
                                                            "decimals follow a point: 1.5 kWh"),
    ):
        desk.case("9 " + typed)
        desk.run("try x.rules", wanted, 2, typed + "\n")
    desk.case("9 the recorded words stay")
    desk.write("e.jsonl", event("offer", price="0,12 EUR/kWh")
               + event("offer", price="0.40 EUR/kWh") + event("vat", share="100.5 pct"))
    desk.run("run x.rules e.jsonl", '"why":"args.price: EUR/kWh expected",')
    desk.case("9 a comparison in the unit of the contract")
    desk.run("explain x.rules e.jsonl 2 --lang fr",
             "0,40 EUR/kWh contre 0,30 EUR/kWh; écart 0,10 EUR/kWh")
    desk.run("explain x.rules e.jsonl 3", "100.50 pct against 100.00 pct")


# ---- 10: characters ----

CLEAN = HEAD + f"""on pay(who: party, amount: EUR) {SIGNED} {{
  clause 1 "Règlement : l’été « coûte » 10\u00a0€; #1"  // déjà – “so”; 5 €
  require amount - 10 EUR <= 2 * limit else "too much"
  transfer amount from bank to purse[who]  // a note
}}
"""


def edited(old: str, new: str) -> Callable[[], bytes]:
    assert old in CLEAN
    return lambda: CLEAN.replace(old, new).encode()


MENDS = "fmt --write FILE fixes it"
QUOTES = 'a text stands in straight quotes: "…"'
MENDED: list[tuple[str, Callable[[], bytes], Wanted]] = [
    ("French quotes", edited('"too much"', "«\u00a0too much\u00a0»"), QUOTES),
    ("English quotes", edited('"too much"', "“too much”"), QUOTES),
    ("German quotes", edited('"too much"', "„too much“"), QUOTES),
    ("single quotes", edited('"too much"', "‘too much’"), QUOTES),
    ("the euro sign", edited("- 10 EUR", "- 10 €"), "euros are written EUR"),
    ("the euro sign without a blank", edited("- 10 EUR", "- 10€"), "euros are written EUR"),
    ("the euro sign in front", edited("- 10 EUR", "- € 10"), "euros are written EUR"),
    ("a dash", edited("amount - 10", "amount – 10"), "a minus is -"),
    ("signs of mathematics", edited("<= 2 *", "≤ 2 ×"), "at most is written <="),
    ("a semicolon", edited("purse[who]  //", "purse[who];  //"), "no semicolon is needed"),
    ("# before a note", edited("// a note", "# a note"), "a note begins with //"),
    ("a non-breaking space", edited("- 10 EUR", "- 10\u00a0EUR"),
     "this blank is a non-breaking space"),
    ("a narrow one", edited("- 10 EUR", "- 10\u202fEUR"), "this blank is a non-breaking space"),
    ("tabs", edited("\n  ", "\n\t"), ["a tab", MENDS]),
    ("CR LF", edited("\n", "\r\n"), ["line ends of Windows", MENDS]),
    ("CR", edited("\n", "\r"), MENDS),
    ("a byte order mark", lambda: CLEAN.encode("utf-8-sig"), ["byte order mark", MENDS]),
    ("UTF-16", lambda: CLEAN.replace("\n", "\r\n").encode("utf-16"),
     ["the file is UTF-16, a contract is UTF-8", MENDS]),
    ("UTF-16 without a mark", lambda: CLEAN.encode("utf-16-be"), "the file is UTF-16"),
    ("Windows-1252", lambda: CLEAN.encode("cp1252"), ["the file is Windows-1252", MENDS]),
    ("a soft hyphen in quotes", edited("too much", "too mu\u00adch"),
     "no invisible characters; this is a soft hyphen"),
    ("a zero-width space in a note", edited("a note", "a no\u200bte"),
     "no invisible characters; this is a zero-width space"),
]
UNMARKED = {"UTF-16 without a mark": " --encoding UTF-16BE",
            "Windows-1252": " --encoding windows-1252"}
UNMENDED: list[tuple[str, Callable[[], bytes], Wanted]] = [
    ("an accent", edited("amount", "énergie"), "names are written without accents: energie"),
    ("an umlaut", edited("amount", "gebühr"), "without accents: gebuehr"),
    ("an accent by itself", edited("amount", "de\u0301but"), "without accents: debut"),
    ("a semicolon between values", edited("- 10 EUR", "- max(1 EUR; -2 EUR)"), "stands a comma"),
    ("a curly quote at the end", edited('much"', "much”"), "ends with a straight quote"),
    ("a note of C", edited("// a note", "/* a note */"), "a note begins with //"),
    ("a paragraph sign", edited("clause 1", "§ 1"), "clause 1"),
    ("another character", edited("- 10", "→ 10"), "the character → (U+2192)"),
    ("another order of reading", edited("a note", "a \u202enote"), "U+202E"),
    ("two encodings", lambda: CLEAN.encode().replace(b"a note", b"caf\xe9"), "not UTF-8 here"),
    ("a word processor's file", lambda: b"PK\x03\x04\x14\x00\xe9\t", "save it as plain text"),
]


def characters(desk: Desk) -> None:
    for written, wanted in (
        ("amount: 12 EURO", "'EURO' is not a unit; EUR?"),
        ("energy: 1 kwh", "'kwh' is not a unit; kWh?"),
        ("amount: 12.50 euros", "'euros' is not a unit; EUR?"),
        ("energy: 1 mWh", "'mWh' is not a unit, as"),
        ("amount: 12 ct", "12 cents are written 0.12 EUR"),
        ("amount: 12,50 EUR", "decimals follow a point: 12.50"),
        ("amount: round(1 kWh * 0.12 EUR/kwh, EUR, up)", "'kwh' is not a unit; kWh?"),
    ):
        desk.refuses("10 " + written, PRICES + f'test "t" {{ when all({written}) by "a" }}', wanted)
    desk.refuses("10 a unit as a type", HEAD + "account fund: Euro", "'Euro' is not a unit; EUR?")
    desk.refuses("10 a unit as a measure", HEAD + "measure EUR/KWH to 1", "not a unit; kWh?")
    for title, make, said in MENDED:
        desk.refuses("10 " + title, make(), said)
        desk.quiet("fmt x.rules --check", 1)
        desk.expect(desk.read("x.rules") == make(), "--check has changed the file")
        if title in UNMARKED:
            desk.run("fmt x.rules --write", "name its encoding", 1)
        desk.run("fmt x.rules --write" + UNMARKED.get(title, ""), "mended: ")
        desk.expect(desk.read("x.rules") == CLEAN.encode(), f"{desk.read('x.rules')!r}")
    for title, make, said in UNMENDED:
        desk.refuses("10 " + title, make(), said)
        desk.quiet("fmt x.rules --write", 1)
        desk.expect(desk.read("x.rules") == make(), "the file has changed")
    desk.case("10 a tab in quotes keeps its value")
    desk.write("x.rules", HEAD + 'test "t" { then "a\tb" == "a\\tb" }  // c\td\n')
    desk.run("fmt x.rules --write --json", ['"in":"quotes"', '"in":"a note"'])
    desk.run("test x.rules", '"checks":1')
    desk.case("10 characters are mended though a mistake stays")
    desk.write("x.rules", CLEAN.replace("limit else", "limt else").replace("\n", "\r\n"))
    desk.run("fmt x.rules --write", ["mended: line ends", "there is no 'limt' here"], 1)
    desk.expect(b"\r" not in desk.read("x.rules"), "the line ends stay")
    desk.case("10 level 1 keeps its words")
    for old, new, wanted in (("- 10 EUR", "- 10 €", "this character has no meaning here\n"),
                             ("\n  ", "\n\t", "control characters; this one is 09\n"),
                             ("- 10 EUR", "- (10 EURO)", "')' is expected here, to close the")):
        desk.write("x.rules", edited(old, new)())
        desk.run("check x.rules --level 1", wanted, 1)
    desk.write("x.rules", edited("too much", "too mu\u00adch")())
    desk.run("check x.rules --level 1", '"event":"pay"')


# ---- 11: the language and its page ----

def page(desk: Desk) -> None:
    desk.case("11 a name with a NUL")
    desk.write("x.rules", PRICES)
    desk.write("e.jsonl", event("all", **{"b\0c": 1}))
    desk.run("run x.rules e.jsonl", '"why":"args.b\\u0000c: not declared"')
    desk.run("run x.rules e.jsonl --level 1", '"why":"args.b"')
    desk.case("11 bool of T and F")
    desk.write("x.rules", HEAD + f"on b(s: string) {SIGNED} {{ let x = bool(s) }}\n")
    desk.write("e.jsonl", event("b", s="T") + event("b", s="F"))
    desk.expect(desk.run("run x.rules e.jsonl").count('"kind":"form"') == 2, "not two faults")
    desk.expect(desk.run("run x.rules e.jsonl --level 1").count("accepted") == 2, "level 1 differs")
    desk.passes("11 30.0 min",
                HEAD + 'measure h to 0.25\ntest "t" { then 30.0 min == 4 * 7.5 min }', 1)


# ---- rules try ----

SESSION = """events
admit who=ann
when admit(who: "ann") by "office.village" rejected by clause 1
why
take amount=12 EUR by ann at 18:30   // the same day
take(amount: limit[date("2026-09-01")]
    + 1 EUR) by ann
given purse["bob"] = 5 EUR
ask who=ann note="stay, \\"or\\" go by May?" at 2026-10-20
timers
admit who=zoe by zoe
admit who=zoe
undo
rows
wait 1 week
wait
member
purse[ann]
balances
limit
balance(purse["ann"]) + 1 EUR
then !has(member["ann"])
"""


def trying(desk: Desk) -> None:
    desk.case("try: a session")
    desk.write("x.rules", CLUB)
    desk.run("try x.rules", ["12.00 EUR from purse[ann] to bank", "It is 2026-10-27 12:00.",
                             "2026-11-20 00:00  silent (who: ann)", "removed: member[ann]",
                             "51.00 EUR against 50.00 EUR", "\n-11.00 EUR\n", "It holds."],
             stdin=SESSION + "save kept.jsonl\nsave test by hand\n")
    desk.told.append(desk.read("x.rules").decode()[len(CLUB):])
    desk.run("test x.rules", '{"test":"by hand","checks":4}')
    desk.quiet("fmt x.rules --check")
    played = desk.quiet("run x.rules kept.jsonl")
    desk.expect(played.count("\n") == 7, f"the events file has other results:\n{played}")
    desk.expect(desk.quiet("try x.rules kept.jsonl --json") == played, "try and run differ")
    desk.write("x.rules", CLUB)
    desk.case("try: a timer that is refused")
    desk.write("y.rules", HEAD + f"""account budget: EUR
on start() {SIGNED} {{ schedule pay() at now + duration("1h") }}
on pay() signed by clock {{ transfer 2.50 EUR from budget to bank }}
""")
    desk.run("try y.rules", ["budget would stand at -2.50 EUR", "'retry 2' fires it",
                             "bank: 2.50 EUR", "this test fails"], 2,
             "start\nwait\ntimers\ngiven budget = 5 EUR\nretry 2\nbank\ntest\n")
    desk.case("try: in French, and as JSON")
    desk.run("try x.rules --lang fr", "Décision : acceptée.", stdin="admit who=ann\n")
    desk.run("try x.rules --json", '{"value":3}', stdin='given bank = 1 EUR\nbalances\n1 + 2\n')
    desk.case("try: an expectation that does not hold")
    desk.run("try x.rules", ["-:1: this does not hold", "-:2: this was not rejected"], 1,
             'then balance(bank) == 1 EUR\nadmit who=ann rejected by clause 1\n')
    for lines, wanted in (
        ("take amount=1 EUR", "say who does"),
        ("silent who=ann", "only a timer"),
        ("amdit who=ann", "there are: admit, take, ask"),
        ("admit ann", "NAME=VALUE is expected"),
        ("balance(purse[ann])", 'stands in quotes: "ann"'),
        ("hello world", "is not understood"),
        ("admit who=ann\nwait 2026-08-01", "time does not go back"),
        ("wait tomorrow", "is no time"),
        ('member["zoe"].since', "there is no member[zoe]"),
        ("undo", "nothing to undo"),
        ("save x.rules", "it is there already"),
        ("ask who=a note=b\ngiven notice[\"a\"] = {}", "the field 'until' is missing"),
        ('{"event":"admit"}', "'now'"),
    ):
        desk.case("try: " + lines.replace("\n", "; "))
        desk.run("try x.rules", wanted, 2, lines + "\n")
    desk.expect(desk.read("x.rules") == CLUB.encode(), "the contract has changed")


def level_4(desk: Desk) -> None:
    for title, old, new, remedy, earlier in (
            ("two signers", "by office dated", "by office or limit dated", "anyone", "'dated' is"),
            ("a reason with a value", '"too much"', '"too much " + who', "fixed text",
             "a statement"),
            ("a default", "amount - 10 EUR", "amount ?? 0 EUR", "has(x) ? x", "a value is"),
            ("a unit", "party office", "measure m3 to 1\nparty office", "measure_add",
             "a unit of")):
        desk.case(f"13 {title}")
        desk.write("x.rules", edited(old, new)())
        desk.run("check x.rules", remedy, 1)
        desk.run("check x.rules --level 3", earlier, 1)
    paid = HEAD + f"""on pay(who: party) {SIGNED} {{ emit paid {{ to: who, amount: limit }} }}
on idle() {SIGNED} {{}}
test "t" {{
  when pay(who: "ann") by "office.village"
"""
    for steps, wanted, code in (
            ('then emitted paid { amount: 50 EUR, to: "ann" }', '"checks":1', 0),
            ('then emitted paid { to: "bob", amount: 50 EUR }', 'emitted were:', 1),
            ("then not emitted paid", "emitted were:", 1),
            ("then not emitted payed", "no event emits 'payed'", 1),
            ('then emitted paid { to: "ann" }', "amount", 1),
            ('when idle() by "office.village" then not emitted paid', '"checks":1', 0),
            ('when idle() by "office.village"\n  then emitted paid { to: "ann", amount: 50 EUR }',
             "nothing was emitted", 1)):
        desk.case(f"13 {' '.join(steps.split())}")
        desk.write("x.rules", f"{paid}  {steps}\n}}\n")
        desk.run("test x.rules", wanted, code)
    desk.run("check x.rules --level 3", "needs level 4", 1)


def main() -> int:
    if len(sys.argv) < 2:
        raise SystemExit(__doc__)
    with tempfile.TemporaryDirectory() as folder:
        desk = Desk(os.path.abspath(sys.argv[1]), folder)
        for part in (missing_rows, timers, upgrades, language, typed_input, characters, page,
                     trying, level_4):
            part(desk)
    have = "".join(desk.told)
    if "--write" in sys.argv:
        with open(GOLDEN, "w", encoding="utf-8", newline="") as f:
            f.write(have)
    with open(GOLDEN, encoding="utf-8", newline="") as f:
        differences = list(difflib.unified_diff(f.read().split("\n"), have.split("\n"), "want",
                                                "have", lineterm=""))
    for text in desk.failures + differences:
        print(text)
    print(f"authoring: {have.count(chr(10) + '== ')} cases, {len(desk.failures)} failures, "
          f"{len(differences)} lines of difference")
    return 1 if desk.failures or differences else 0


if __name__ == "__main__":
    sys.exit(main())
