#!/usr/bin/env python3
"""contract_sources_test.py CONCORDAT: test folders and sources with modules, in every offline
command."""
import hashlib
import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

CONCORDAT = os.path.abspath(sys.argv[1])
CONTRACTS = Path(__file__).resolve().parents[3] / "contracts"
BANK_PAGE = CONTRACTS.parent / "docs/reference/bank.md"
RETENTION_PAGE = CONTRACTS.parent / "docs/reference/contracts/retention.md"
BYTES_MAX = 524288  # of a contract, and of a test file
HEAD = """rules 1
contract a.b version 1 effective 2026-07-01
measure EUR to 0.01
party office = "x"
account till: EUR
table seen [k: int] { n: int }
"""
PLAIN = HEAD + """on pay(x: EUR) signed by office dated day(now, "UTC") { clause 1 "Pay"
  require x >= 1 EUR
  issue x into till
}
"""
SOURCE = HEAD + """include payments(signer: office)
procedure take(x) {
  require x >= 1 EUR
  issue x into till
}
"""
MODULE = """module payments(signer)
on pay(x: EUR) signed by signer dated day(now, "UTC") { clause 1 "Pay"
  do take(x)
}
on look() signed by signer dated day(now, "UTC") { clause 2 "Look"
  require seen[1].n > 0
}
"""
POLICY = 'access 1 for version 1\nallow "the office" on table seen to office\n'
CALLS = ("      = called from modules/payments.rules:3\n"
         "      = included from src/a.rules:7\n")


def paying(title, expected="2 EUR"):
    return (f'test "{title}" {{\n  when pay(x: 2 EUR) by "x"\n'
            f"  then balance(till) == {expected}\n}}\n")


def write(path, text):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text, "utf-8")


def read(path):
    return Path(path).read_text("utf-8")


def run(*words, code=0, stdin=""):
    done = subprocess.run([CONCORDAT, "contract", *words], input=stdin, capture_output=True,
                          text=True, check=False)
    assert done.returncode == code, (words, done)
    return done


def has(text, part):
    assert part in text, (text, part)


def equal(have, want):
    assert have == want, (have, want)


def tested(path):
    return [json.loads(line)["test"] for line in run("test", path).stdout.splitlines()]


def write_source():
    write("src/a.rules", SOURCE)
    write("modules/payments.rules", MODULE)


def test_order_of_tests():
    write("a.rules", PLAIN + paying("own"))
    write("a.tests/b.test", "define two(): EUR = 2 EUR\n" + paying("second", "two()"))
    write("a.tests/a.test", "define two(): EUR = 1 EUR * 2\n" + paying("first", "two()"))
    equal(tested("a.rules"), ["own", "first", "second"])
    equal(tested("a.tests/b.test"), ["second"])
    write("a.tests/c.rules", paying("misnamed"))
    has(run("test", "a.rules").stderr, "a.tests/c.rules is not run")
    write("stray.test", paying("stray"))
    has(run("test", "stray.test", code=2).stderr, "belongs in the folder NAME.tests")
    write("contract.test", PLAIN + paying("any extension"))
    equal(tested("contract.test"), ["any extension"])


def test_mistakes_in_test_files():
    write("a.rules", PLAIN.rstrip())
    write("a.tests/t.test", paying("wrong", "3 EUR"))
    failure = ('a.tests/t.test:3: test "wrong": does not hold: "2.00 EUR" and "3 EUR"\n'
               "    3 |   then balance(till) == 3 EUR\n")
    write("old.rules", PLAIN)
    write("s.yaml", "name: c.d\n")
    for command in "test", "mutate":
        has(run(command, "a.rules", code=1).stderr, failure)
    has(run("new", "a.rules", "--settings", "s.yaml", "--out", "o.rules", code=2).stderr, failure)
    write("a.rules", PLAIN.replace("1 effective 2026-07-01", "2 effective 2026-08-01 replaces 1"))
    has(run("check", "a.rules", "--against", "old.rules", code=1).stderr, failure)
    write("a.tests/t.test", paying("unknown", "nothing"))
    said = run("test", "a.rules", code=1).stderr
    has(said, "a.tests/t.test:3:25: ")
    has(said, "    3 |   then balance(till) == nothing\n")
    for rule in ("account more: EUR", 'party p = "p"', "term t: int = 1", "parameter q: int = 1",
                 "table u { n: int }", 'on e() signed by office dated day(now, "UTC") { }'):
        write("a.tests/t.test", f"define f(): party = office\n{rule}\n")
        has(run("test", "a.rules", code=1).stderr, "t.test:2:1: a test file holds only")
    write("a.rules", PLAIN + "define one(): int = 1\n")
    write("a.tests/t.test", '+ 1\ntest "t" { then one() == 2 }\n')
    has(run("test", "a.rules", code=1).stderr, "t.test:1:1: a declaration is expected here")


def padded(text, size):
    return text + "//" + "x" * (size - len(text) - 3) + "\n"


def test_size_limit():
    for contract_size in BYTES_MAX - 1, BYTES_MAX:
        write("a.rules", padded(PLAIN, contract_size))
        for file_size in BYTES_MAX - 1, BYTES_MAX:
            write("a.tests/a.test", padded(paying("a"), file_size))
            equal(tested("a.rules"), ["a"])
    write("a.tests/a.test", padded(paying("a"), BYTES_MAX + 1))
    has(run("test", "a.rules", code=1).stderr, "a.test:1:1: a test file has at most 524288 bytes")
    write("a.tests/a.test", paying("a"))
    write("a.rules", padded(PLAIN, BYTES_MAX + 1))
    has(run("test", "a.rules", code=2).stderr, "524288")


def test_tools_take_the_largest_contract_with_the_largest_test_file():
    def largest(contract):
        """A rendered contract lacks the optional line, and so has room for its header."""
        optional = f"//+ uses other [k: int] {{ n: int }} from c.other //{'x' * 2000}\n"
        return padded(contract.replace("x >= 1 EUR", "x > 1 EUR") + optional, BYTES_MAX)

    write("old.rules", largest(PLAIN))
    write("a.rules", largest(PLAIN.replace("1 effective 2026-07-01",
                                           "2 effective 2026-08-01 replaces 1")))
    write("a.tests/a.test", padded(paying("pays"), BYTES_MAX))
    run("check", "a.rules", "--against", "old.rules")
    equal(run("expand", "a.tests/a.test").stdout, read("a.tests/a.test"))
    has(run("mutate", "a.rules").stdout, "'>' could be '>='")  # a mutant of one byte more
    write("s.yaml", "name: c.d\n")
    has(run("new", "a.rules", "--settings", "s.yaml", "--out", "o.rules").stdout,
        'pay {"x":"2.00 EUR"}')
    session = "pay x=5 EUR\nbalance(till) + 1 EUR\nsave test tried\n"
    has(run("try", "a.rules", stdin=session).stdout, "6.00 EUR")
    equal(tested("a.tests/tried.test"), ["tried"])
    refused = run("try", "old.rules", stdin=session, code=2)
    has(refused.stderr, "old.rules would exceed 524288 bytes")
    equal(read("old.rules"), largest(PLAIN))


def test_a_test_file_has_its_own_limits_on_definitions():
    def definitions(prefix, count):
        """Their uses expand to 127,000 of the 200,000 tokens that a text may have."""
        items = ", ".join(["1"] * 247)
        return (f"define {prefix}0(): int = size([{items}])\n"
                + "".join(f"define {prefix}{i}(): int = {prefix}0()\n" for i in range(1, count)))

    write("a.rules", PLAIN + definitions("c", 256))
    for count in 255, 256:
        write("a.tests/a.test", definitions("t", count) + 'test "a" { then t254() == c255() }\n')
        equal(tested("a.rules"), ["a"])
    write("a.tests/a.test", definitions("t", 257))
    has(run("test", "a.rules", code=1).stderr, "a.test:257:8: at most 256 definitions")


def test_a_test_file_may_need_a_higher_level():
    write("a.rules", PLAIN)
    write("a.tests/a.test",
          'define two(): int = 2\ntest "a" { then first([2, 3], 1) == [two()] }\n')
    has(run("test", "a.rules", "--level", "1").stdout, '"test":"a"')


def test_tools_use_the_folder():
    write("a.rules", PLAIN)
    write("a.tests/a.test", paying("pays"))
    write("a.tests/b.test", 'test "edge"{\r\n\twhen pay(x:1 EUR) by "x"\r\n'
                            'when pay(x: 0.99 EUR) by "x" rejected by clause 1\r\n}\r\n')
    run("fmt", "--check", "a.tests/b.test", code=1)
    run("fmt", "--write", "a.tests/b.test")
    equal(read("a.tests/b.test"), 'test "edge" {\n  when pay(x: 1 EUR) by "x"\n'
                                  '  when pay(x: 0.99 EUR) by "x" rejected by clause 1\n}\n')
    run("mutate", "--least", "100", "a.rules")
    run("try", "a.rules", stdin="pay x=5 EUR\nsave test one\nsave test two\n")
    equal(tested("a.tests/tried.test"), ["one", "two"])
    equal(read("a.rules"), PLAIN)
    write("s.yaml", "name: c.d\n")
    new = "new", "a.rules", "--settings", "s.yaml", "--out", "o.rules", "--force"
    has(run(*new).stdout, 'pay {"x":"2.00 EUR"}')
    os.rename("a.tests/tried.test", "a.tests/example.test")
    has(run(*new).stdout, 'pay {"x":"5.00 EUR"}')


def test_fmt_takes_every_kind_of_file():
    module = ("module m(\n    signer,  // signs\n    on_off: true)\nneeds procedure? p(a)\n"
              'needs signer != nobody else "who"\nneeds on_off == true\n    else "why"\n'
              "needs define f(l: list<int, max 3>): EUR/kWh\nif !on_off {\n  table t { n?: int }\n"
              "  procedure q(a) {\n    do p(a > 0 ? -a : a - 1)\n    do p(a)\n  }\n}\n")
    policy = ('access 1 for version 1\ninclude readers(to_whom: office)\nallow "a"\n'
              "  on table seen,\n    account till\n  to office\n")
    for path, neat in (("src/a.rules", SOURCE),
                       ("modules/m.rules", module), ("a.access", policy),
                       ("a.tests/a.test", "include paying(amount: 2 EUR)\n" + paying("pays"))):
        write(path, neat.replace(" ", "   ").replace("//   ", "// ").replace("\n", "\r\n"))
        run("fmt", "--check", path, code=1)
        run("fmt", "--write", path)
        equal(read(path), neat)
        run("fmt", "--check", path)
    for wrong, said in (("f(1]", "2:2: this bracket has no counterpart"),
                        ("1 . 5", "2:1: this cannot be formatted")):
        write("modules/m.rules", f"module m()\n{wrong}\n")
        has(run("fmt", "--write", "modules/m.rules", code=1).stderr, said)
        equal(read("modules/m.rules"), f"module m()\n{wrong}\n")


def test_fmt_leaves_a_generated_file():
    write_source()
    write("modules/payments.rules", MODULE + "table  more{n:int}\n")
    run("expand", "--write", "src/a.rules")
    generated = read("a.rules")
    equal(run("fmt", "--check", "a.rules").stderr, "")
    has(run("fmt", "--write", "a.rules").stderr, "format its source src/a.rules")
    equal(read("a.rules"), generated)
    write("copy.rules", generated.replace('"x"', '"y"'))
    run("fmt", "--check", "copy.rules")
    write("copy.rules", generated.replace('"x"', ' "y"'))
    run("fmt", "--write", "copy.rules")
    equal(read("copy.rules"), generated.replace('"x"', '"y"'))


WALLETS = PLAIN + "account wallet [who: party]: EUR overdraft unlimited\n"
ADD_BANK = "new", "a.rules", "--add", "bank", "--signer", "office", "--account", "wallet"
INCLUDE = 'include bank_wallet(signer: office, wallet: wallet, zone: "UTC") from clause 10\n'


def test_add_bank():
    write("a.rules", WALLETS)
    said = json.loads(run(*ADD_BANK, "--json").stdout)
    run("check", "a.rules", "--level", "2")
    equal(said, {"file": "a.rules", "first_clause": 10, "last_clause": 33})
    equal(read("a.rules"), f"{WALLETS}\n{INCLUDE}")
    has(run(*ADD_BANK, code=2).stderr, "line 13 declares 'bank_item', as the bank events do")
    write("a.rules", WALLETS + "term smallest_order: int = 1\n")
    has(run(*ADD_BANK, code=2).stderr, "line 12 declares 'smallest_order'")
    write("a.rules", WALLETS + "term through: int = 1\n")
    has(run(*ADD_BANK, code=2).stderr, "'through'")
    write("a.rules", WALLETS + 'on write_off() signed by office dated day(now, "UTC") { }\n')
    run(*ADD_BANK)
    write_source()
    write("src/a.rules", SOURCE + WALLETS.removeprefix(PLAIN))
    run("new", "src/a.rules", *ADD_BANK[2:])
    has(read("src/a.rules"), "include payments(")


def test_add_retention():
    tables = "table loan [who: party] { due: date, for_whom?: party }\ntable total { n: int }\n"
    write("a.rules", PLAIN + tables + paying("pays"))
    add = "new", "a.rules", "--add", "retention", "--signer", "office"
    equal(json.loads(run(*add, "--json").stdout)["first_clause"], 10)
    has(tested("a.rules"), "pays")
    has(run("check", "a.rules", "--retention").stdout,
        '{"never_removed":"loan","reason":"no period has been decided"}')
    has(run(*add, code=2).stderr, "retention_floor already")
    source = read("a.rules").replace('keep loan forever "no period has been decided"\n', "")
    write("a.rules", source.replace("// keep", "keep").replace("//   ", "  ").replace("// }", "}"))
    assert "loan" not in run("check", "a.rules", "--retention").stdout
    has(run("check", "a.rules").stdout, '"event":"sweep_loan"')


ADD_RETENTION = "new", "a.rules", "--add", "retention", "--signer", "office"
LEASES = WALLETS + """party warden = "w"
table lease [id: int] { tenant: party, start: date, ended?: date }
define today(): date = day(now, "UTC")
on sign(id: int, tenant: party, start: date) signed by office dated start { clause 2 "Sign"
  set lease[id] = { tenant: tenant, start: start }
}
"""


def edit(path, old, new):
    has(read(path), old)
    write(path, read(path).replace(old, new))


def take_suggestion(table):
    edit("a.rules", f'// }}\nkeep {table} forever "no period has been decided"', "}")
    edit("a.rules", "// keep", "keep")
    edit("a.rules", "//   ", "  ")


def test_retention_steps_of_the_manual():
    write("a.rules", LEASES)
    said = run(*ADD_RETENTION).stderr
    has(read("a.rules"), "//   since this.ended if has(this.ended)\n")
    has(read("a.rules"), "//   while !has(this.ended)\n")
    take_suggestion("lease")
    edit("a.rules", "  set lease", '  require !is_closed_for("cases", tenant, start)\n  set lease')
    policy = re.search(r"allow .*", said)[0]
    has(" ".join(read(RETENTION_PAGE).split()), policy)
    has(run("check", "a.rules").stderr, policy)
    write("a.access", "access 1 for version 1\n" + policy.replace(" hold_count,", "") + "\n")
    for path in "a.rules", "a.access":
        has(run("check", path).stderr, "on table hold_count to everybody")
    write("a.access", f"access 1 for version 1\n{policy}\n")
    equal(run("check", "a.rules").stderr, "")
    write("a.tests/a.test", re.search(r"include retention_tests.*", said)[0] + "\n")
    has(tested("a.rules")[-1], "retention: a hold in the register keeps her rows")
    edit("a.rules", "  of this.tenant", "  of this.tenant page 10000 batch 10000")
    has(run("check", "a.rules", code=1).stderr, "lower `page` or `batch`")


def test_a_custodian_reads_nothing_more():
    write("a.rules", LEASES)
    run(*ADD_RETENTION)
    take_suggestion("lease")
    before = run("show", "a.rules", "--rights").stdout
    write("a.rules", read("a.rules").replace("[office]\n", "[office, warden]\n", 1))
    has(read("a.rules"), "warden]")
    equal(run("show", "a.rules", "--rights").stdout, before)


def test_bank_with_retention():
    for first, second, clause in (ADD_BANK, ADD_RETENTION, 10), (ADD_RETENTION, ADD_BANK, 20):
        write("a.rules", WALLETS + paying("pays"))
        run(*first)
        has(run(*second).stderr, "on table forgotten to everybody")
        has(run("check", "a.rules").stdout, '"event":"forget_bank_entry"')
        write("a.tests/a.test", 'include bank_retention_tests(orderer: "x", '
                                f'booker: "x", credit: wallet) from clause {clause}\n')
        has(" ".join(tested("a.rules")), "nothing is booked or ordered before the floor")
    # The floor of the entries need not be the main one.
    edit("a.rules", 'years(kind: "cases")', 'years(kind: "cases" | "bank")')
    edit("a.rules", "include retention(", 'include retention(kinds: "cases" | "bank", ')
    edit("a.rules", "include bank_retention(", 'include bank_retention(floor_kind: "bank", ')
    edit("a.tests/a.test", "orderer:", 'floor_kind: "bank", orderer:')
    run("test", "a.rules")
    write("a.rules", re.sub("include bank_retention.*", 'keep bank_entry[ref] { clause 99 "Own" '
                            "since this.booked of this.who }", read("a.rules")))
    has(run("check", "a.rules", code=1).stderr, "needs `procedure check_floor(d)`")


def test_bank_wallet_writes_off():
    write("a.rules", WALLETS + INCLUDE.replace(
        ") from clause 10", ", writes_off: true, approver: office, loss: till)"))
    write("a.tests/bank.test", 'include bank_tests(orderer: "x", booker: "x", credit: wallet, '
                               "debt: wallet, loss: till)\n")
    has(tested("a.rules"), "bank: a write-off is limited to the debt, and can be taken back")


def test_bank_wallet_books_own_money():
    write("a.rules", WALLETS + INCLUDE.replace(") from clause 10", ", own_money: true)"))
    write("a.tests/bank.test", 'include bank_tests(orderer: "x", booker: "x", credit: wallet, '
                               "debt: wallet, writes_off: false, own_money: true)\n"
          'test "a fee" {\n  when bank_own(ref: "f", purpose: "fees", way: "out", amount: 2 EUR, '
          'booked: effective) by "x"\n  then balance(office_money["fees"]) == -2 EUR\n}\n')
    has(tested("a.rules"), "a fee")


def test_include_replaces_the_copy_of_release_0_4():
    old = read(Path(__file__).with_name("bank_added_by_0_4.rules"))
    own, copy = old.split("// Bank files:")
    tests = copy[copy.index('test "bank:'):]
    write("old.rules", old)
    write("a.rules", own.replace("1 effective 2026-07-01", "2 effective 2026-08-01 replaces 1")
          + INCLUDE + tests)
    run("check", "a.rules", "--against", "old.rules", "--level", "2")
    equal(tested("a.rules"), tested("old.rules"))


def test_a_rendered_contract_has_no_source_to_edit():
    write("s.yaml", "name: c.d\nparties: {city: a, deputy: b}\n")
    run("new", "trigger", "--settings", "s.yaml", "--out", "o.rules")
    assert "Edit the source" not in read("o.rules")
    equal(run("check", "o.rules").stderr, "")
    write("modules/bank.rules", "// Newer.\n")
    has(run("check", "o.rules").stderr, "another version of the module 'bank'")


def test_a_failing_test_of_an_upgrade_has_its_source_line():
    write_source()
    write("old.rules", run("expand", "src/a.rules").stdout)
    source = SOURCE.replace("1 effective 2026-07-01", "2 effective 2026-08-01 replaces 1")
    write("src/a.rules", source + paying("wrong", "3 EUR"))
    has(run("test", "src/a.rules", code=1).stderr, "src/a.rules:14: ")
    has(run("check", "src/a.rules", "--against", "old.rules", code=1).stderr, '"wrong", line 14: ')


def test_moved_tests_are_no_change():
    write("old.rules", PLAIN + "\n" + paying("pays"))
    write("a.rules", PLAIN.replace("1 effective 2026-07-01", "2 effective 2026-08-01 replaces 1"))
    write("a.tests/a.test", paying("pays"))
    assert "tests that are" not in run("check", "a.rules", "--against", "old.rules").stdout
    write("s.yaml", "name: c.d\nparties: {office: a}\n")
    run("new", "transfer", "--settings", "s.yaml", "--out", "o.rules")
    released = (CONTRACTS / "released/0.4/transfer.rules").read_bytes()
    has(read("o.rules"), f"Template SHA-256: {hashlib.sha256(released).hexdigest()}")


def test_every_command_expands():
    write_source()
    write("a.tests/a.test", paying("pays"))
    write("a.access", POLICY)
    write("s.yaml", "name: c.d\n")
    write("e.jsonl", '{"event":"pay","by":["x"],"now":"2026-07-02T10:00:00Z","args":{"x":"2 EUR"}}')
    equal(tested("src/a.rules"), ["pays"])
    equal(tested("a.tests/a.test"), ["pays"])
    run("check", "a.access")
    has(run("show", "src/a.rules", "--rights").stdout, "the office")
    has(run("run", "src/a.rules", "e.jsonl").stdout, '"end":"accepted"')
    has(run("explain", "src/a.rules", "e.jsonl", "1").stdout, "accepted")
    has(run("schema", "src/a.rules").stdout, "pay")
    has(run("new", "src/a.rules", "--settings", "s.yaml", "--out", "o.rules").stdout, "2.00 EUR")
    equal(run("check", "o.rules").stderr, "")
    subprocess.run([CONCORDAT, "contract", "new", "src/a.rules", "--add=bank", "--signer=office",
                    "--account=till"], capture_output=True, check=False)
    has(read("src/a.rules"), "procedure take")  # not replaced by its expansion
    text = run("expand", "src/a.rules").stdout
    has(run("check", "src/a.rules").stdout, hashlib.sha256(text.encode()).hexdigest())


def test_messages_cite_the_author():
    write_source()
    has(run("check", "src/a.rules").stdout,
        '"unguarded":["modules/payments.rules:6: seen[1], in `require seen[1].n > 0`, '
        'included from src/a.rules:7"]')
    has(run("mutate", "src/a.rules").stdout,
        "src/a.rules:9:13: no test depends on this comparison: '>=' could be '>'\n"
        "    9 |   require x >= 1 EUR\n" + CALLS)
    write("s.yaml", "name: c.d\n")
    new = "new", "src/a.rules", "--settings", "s.yaml", "--out", "o.rules"
    write("src/a.rules", SOURCE + paying("wrong", "3 EUR"))
    for words, code in (("test", "src/a.rules"), 1), (("mutate", "src/a.rules"), 1), (new, 2):
        has(run(*words, code=code).stderr, 'src/a.rules:14: test "wrong"')
    write("src/a.rules", SOURCE.replace("into till", "into nowhere"))
    for words, code in (("check", "src/a.rules"), 1), (("expand", "src/a.rules"), 1), (new, 2):
        said = run(*words, code=code).stderr
        has(said, "src/a.rules:10:16: ")
        has(said, "   10 |   issue x into nowhere\n      |                ^\n" + CALLS)
    write("src/a.rules", SOURCE.replace("include payments", "include absent"))
    has(run("test", "src/a.rules", code=1).stderr,
        "there is no module 'absent' in src/modules/absent.rules or modules/absent.rules")


def test_a_procedure_is_mutated_once():
    events = "".join(f'on {name}(x: EUR) signed by office dated day(now, "UTC") {{ '
                     f'clause {n} "Pay"\n  do take(x)\n}}\n'
                     for n, name in enumerate(["other", "pay"], 1))
    write("src/a.rules", HEAD + "procedure take(x) {\n  require x >= 1 EUR\n}\n" + events)
    write("a.tests/a.test", 'test "edge" {\n  when pay(x: 1 EUR) by "x"\n'
                            '  when pay(x: 0.99 EUR) by "x" rejected by clause 2\n}\n')
    has(run("mutate", "src/a.rules").stdout, "2 of 2 changes noticed")
    run("expand", "--write", "src/a.rules")
    has(run("mutate", "a.rules").stdout, "2 of 4 changes noticed")


def test_modules_in_test_files():
    write("a.rules", PLAIN)
    write("modules/paying.rules", "module paying(expected)\n" + paying("shared", "expected"))
    write("a.tests/a.test", "include paying(expected: 2 EUR)\n" + paying("own"))
    equal(tested("a.rules"), ["shared", "own"])
    has(run("expand", "a.tests/a.test").stdout, 'test "shared"')
    write("a.tests/a.test", "include paying(expected: 3 EUR)\n")
    said = run("test", "a.rules", code=1).stderr
    has(said, 'modules/paying.rules:4: test "shared"')
    has(said, "    4 |   then balance(till) == expected\n      = included from a.tests/a.test:1\n")


def test_nearest_module():
    write_source()
    write("src/modules/payments.rules", MODULE.replace("look", "nearer"))
    has(run("expand", "src/a.rules").stdout, "on nearer")
    os.chdir("src")
    Path("modules/payments.rules").unlink()
    run("expand", "--write", "a.rules")
    has(read("../a.rules"), "on look")


def test_generated_files():
    write_source()
    write("src/a.access", POLICY)
    sources = "src/a.rules", "src/a.access"
    run("expand", *sources, code=2)
    run("expand", "src/a.rules", "--out", "./src/a.rules", code=2)
    run("expand", "--check", *sources, code=1)
    equal(run("expand", "--write", *sources).stdout, "Wrote a.rules\nWrote a.access\n")
    lines = run("expand", "--check", "--json", *sources).stdout.splitlines()
    equal([json.loads(line)["status"] for line in lines], ["current", "current"])
    equal(run("check", "a.rules").stderr, "")
    generated = read("a.rules")
    run("try", "a.rules", stdin="pay x=5 EUR\nsave test one\n")
    equal((tested("src/a.rules"), read("a.rules")), (["one"], generated))

    write("modules/payments.rules", "// Newer.\n" + MODULE)
    for command in "check", "test":
        has(run(command, "a.rules").stderr, "another version of the module 'payments'")
    write("modules/payments.rules", MODULE)
    write("src/a.rules", SOURCE + "// Newer.\n")
    for command in "check", "test":
        has(run(command, "a.rules").stderr, "a.rules is older than its source")
    write("src/a.rules", SOURCE)
    write("a.rules", generated + "// Mine.\n")
    for command in "check", "test":
        has(run(command, "a.rules").stderr, "edited; make the change in its source src/a.rules")
    has(run("expand", "--write", "src/a.rules", code=2).stderr, "edited by hand")
    run("expand", "--write", "--force", "src/a.rules")
    equal(read("a.rules"), generated)


def manual_example():
    return re.search(r"```rules\n(rules 1\ncontract music.*?)```", read(BANK_PAGE), re.S)[1]


def test_two_accounts_as_in_the_manual():
    write("a.rules", manual_example())
    has(tested("a.rules"), "an overpayment goes back")


def test_bank_arguments_must_fit():
    source = manual_example()
    line = source[:source.index("include bank(")].count("\n") + 1
    for old, new, said in (("two_accounts: true, ", "", "`credit` and `debt` differ"),
                           ("credit: pay", "credit: owed", "`credit` and `debt` are the same"),
                           ('ways: "collect" | "pay", ', "", "with `collects: true`, give `ways"),
                           ("collects: true, ", "", "direct debits need `collects: true`"),
                           ("approver: office and treasurer, ", "", "give `approver`"),
                           (", loss: school", "", "give `loss`")):
        write("a.rules", source.replace(old, new, 1))
        has(run("check", "a.rules", code=1).stderr, f"a.rules:{line}:1: {said}")
    for more, said in (("writes_off: true, approver: office", "give `loss`"),
                       ("approver: office", "`approver` has no effect")):
        write("a.rules", WALLETS + INCLUDE.replace(")", f", {more})"))
        has(run("check", "a.rules", code=1).stderr, f"a.rules:12:1: {said}")


def test_bank_tests_after_add_bank():
    write("a.rules", WALLETS.replace('"x"', '"heat.example"'))
    line = re.search(r"include bank_tests.*", run(*ADD_BANK).stderr)[0]
    has(" ".join(read(BANK_PAGE).split()), line)
    write("a.tests/bank.test", line + "\n")
    has(tested("a.rules"), "bank: a direct debit is ordered once it reaches the minimum")


def test_notes_lead_to_the_authors_line():
    for own in "term due: int = 1", "table batch { n: int }", "account under_way: EUR":
        write("a.rules", f"{WALLETS}{own}\n{INCLUDE}")
        said = run("check", "a.rules", code=1).stderr
        has(said, f"; rename it, since the module uses that name\n   12 | {own}\n")
    has(said, "<delivered>/bank_orders.rules:")
    has(said, "concordat contract expand --module bank_orders\n")
    equal(run("expand", "--module", "bank_orders").stdout,
          read(CONTRACTS / "modules/bank_orders.rules"))
    has(run("expand", "--module", "absent", code=2).stderr, "no delivered module 'absent'")
    write("a.rules", WALLETS + INCLUDE.replace("clause 10", "clause 1"))
    has(run("check", "a.rules", code=1).stderr,
        "a.rules:7:64: note: this is clause 1 of the expansion too; `include … from clause N`")
    write_source()
    has(run("check", "modules/payments.rules", code=2).stderr, "is a module")
    write("src/a.rules", SOURCE + 'on e() signed by office dated day(now, "UTC") { take(1 EUR) }\n')
    has(run("check", "src/a.rules", code=1).stderr, "write `do take(…)`")


def test_tests_that_are_not_run():
    write_source()
    for command in "test", "mutate":
        has(run(command, "src/a.rules").stderr, "src/a.rules has no tests")
        has(run(command, "src/a.rules").stderr, "copy that folder too")
    write("a.tests/a.test", paying("hidden"))
    equal(run("test", "src/a.rules").stderr, "")
    write("src/a.tests/a.test", paying("nearer"))
    has(run("test", "src/a.rules").stderr, "a.tests is not run, because src/a.tests exists")


def test_against_a_deployed_expansion():
    write_source()
    write("deployed.rules", run("expand", "src/a.rules").stdout)
    write("before.rules", SOURCE)
    write("src/a.rules",
          SOURCE.replace("1 effective 2026-07-01", "2 effective 2026-08-01 replaces 1"))
    write("a.tests/a.test", "// Payments.\ndefine two(): EUR = 2 EUR\n" + paying("pays", "two()"))
    done = run("check", "src/a.rules", "--against", "deployed.rules", "--json")
    equal([part["part"] for part in json.loads(done.stdout.splitlines()[-1])["parts"]],
          ["contract a.b version 2 effective 2026-08-01 replaces 1"])
    equal(done.stderr, "")
    has(run("check", "src/a.rules", "--against", "before.rules").stderr, "with today's modules")


def test_fmt_takes_several_files():
    paths = "a.rules", "b.rules"
    for path in paths:
        write(path, PLAIN.replace("till:", "till  :"))
    run("fmt", *paths, code=2)
    has(run("fmt", "--check", *paths, code=1).stderr, "b.rules: not in the common layout")
    run("fmt", "--write", *paths)
    run("fmt", "--check", "b.rules")


def test_bank_events_are_written_twice():
    """Tax has its own, because it books by bill."""
    sources = [path for pattern in ("*.rules", "src/*", "modules/*")
               for path in CONTRACTS.glob(pattern)
               if not (path.parent == CONTRACTS and (CONTRACTS / "src" / path.name).exists())]
    equal(sorted(str(path.relative_to(CONTRACTS)) for path in sources
                 if "\non bank_order" in read(path)),
          ["modules/bank.rules", "src/tax.rules"])


def main():
    tests = [test for name, test in globals().items() if name.startswith("test_")]
    for test in tests:
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            test()
    print(f"contract_sources: {len(tests)} tests pass")


main()
