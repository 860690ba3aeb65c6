#!/usr/bin/env python3
"""`contract new` changes names and values, and nothing else.

usage: contracts_templates.py CONCORDAT [SEED [EVENTS]]"""
import hashlib
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from datetime import datetime, timedelta
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/lib"))
from sample_settings import with_samples  # noqa: E402

CLI = Path(sys.argv[1]).resolve()
SEED = int(sys.argv[2]) if len(sys.argv) > 2 else 1
EVENTS = int(sys.argv[3]) if len(sys.argv) > 3 else 300
RNG = random.Random(SEED)
AUSTRIA = (ROOT / "contracts/settings/community-austria.yaml").read_text("utf-8")
SMALL = """rules 1
contract club version 1 effective 2026-01-01
measure EUR to 0.01
party desk = "desk"
term fee: EUR = 5 EUR
term days: int = 2 * 7
term open: bool = true
term note: string(200) = "Europe/Paris"
term start: date = date("2026-01-01")
uses item [id: int] { n: int } from other  // stays
test "between declarations" { when ask(d: effective) by "desk" } on ask(d: date)
    signed by desk dated day(now, "Europe/Paris") { emit answer { note: note, fee: fee[d] } }
"""
# For each template that collects: who orders, and the lines after which "ann" owes 3.10 EUR.
OWES = {"key": ["ann"], "amount": "-3.10 EUR"}
DEBTS = {
    "care-recovery": ("betaalkantoor", [{"given": "receivable", **OWES}]),
    "community": ("pmo.roquefort", [{"given": "wallet", **OWES}]),
    "tax": ("tax.collector", [
        {"given": "rate", "key": ["land", "2027-01-01"],
         "row": {"part": "10 pct", "free": "0 EUR"}},
        {"event": "assess", "by": ["tax.office"], "now": "2027-01-04T10:00:00Z", "args": {
            "id": "ann", "payer": "ann", "kind": "land", "base_day": "2027-01-01",
            "base": "31 EUR"}}])}


def run(*arguments, codes=(0,)):
    done = subprocess.run([CLI, *arguments], capture_output=True, encoding="utf-8", check=False)
    assert done.returncode in codes, (SEED, arguments, done.returncode, done.stderr)
    return done


def write(name, content):
    Path(name).write_bytes(content.encode() if isinstance(content, str) else content)
    return name


def read(name):
    return Path(name).read_text("utf-8")


def new(template, settings, *more, out="out.rules", codes=(0,)):
    if out != "no.rules":
        Path(out).with_suffix(".access").unlink(missing_ok=True)
    if isinstance(settings, dict) and "--replaces" not in more:
        settings = with_samples(template, settings)
    text = json.dumps(settings) if isinstance(settings, dict) else settings
    return run("contract", "new", template, "--settings", write("s.yaml", text), "--out", out,
               "--offline", "--force", *more, codes=codes)


def refused(cause, template, settings, *more):
    message = new(template, settings, *more, out="no.rules", codes=(1, 2)).stderr
    assert cause in message and not Path("no.rules").exists(), (cause, message)


def results(contract, events):
    lines = "".join(json.dumps(event) + "\n" for event in events)
    out = run("contract", "run", contract, write("events.jsonl", lines)).stdout
    return [{**json.loads(line), "digest": None} for line in out.splitlines()]


def random_value(kind, parties, now):
    if kind.startswith('"'):
        return RNG.choice(re.findall(r'"(.*?)"', kind))
    day = now.date() + timedelta(days=RNG.choice([-40, -1, 0, 0, 1, 40]))
    return {"party": RNG.choice(parties), "int": RNG.randrange(4), "bool": RNG.random() < .5,
            "date": str(RNG.choice([day, day.replace(day=1)])), "timestamp": f"{day}T10:00:00Z",
            "string": RNG.choice("abc"), "bytes": "ab" * 32,
            "list": ["ab"] if "<bytes" in kind else [],
            }.get(re.match(r"\w+", kind)[0], f"{RNG.randrange(50)} {kind}")


def random_events(name, source, roles):
    """A recorded scenario builds up state; then come its events again, and invented ones."""
    path = ROOT / f"tests/vectors/contracts_events/{name}.events.jsonl"
    events = [json.loads(line) for line in read(path).splitlines()] if path.exists() else []
    recorded = [event for event in events if "event" in event]
    last = max(["2026-08-01", *(event.get("now", event.get("tick", "")) for event in events)])
    now = datetime.fromisoformat(last[:10]) + timedelta(days=1)
    parties = [*roles.values(), "ann", "bob"]
    declared = re.findall(r"(?ms)^on (\w+)\((.*?)\)\s+signed by (.*?)\s+(?:dated|\{)", source)
    for _ in range(EVENTS):
        now += timedelta(minutes=RNG.randrange(600))
        action, fields, signers = RNG.choice(declared)
        args = {field: random_value(kind.strip(), parties, now)
                for field, optional, kind in re.findall(r"(\w+)(\??):\s+([^,]+)", fields)
                if not optional or RNG.random() < .3}
        by = [roles.get(role, RNG.choice(parties)) for role in signers.split(" and ")]
        event = {"event": action, "args": args,
                 "by": by if RNG.random() < .9 else [RNG.choice(parties)]}
        if recorded and RNG.random() < .3:
            event = RNG.choice(recorded)
        events.append({**event, "now": f"{now.isoformat()}Z"})
    return events


def same_results(path):
    source = re.sub(r"(?m)^( *)//\+[a-z]* ", r"\1", read(path))  # as the settings below do
    roles = dict(re.findall(r'(?m)^party (\w+) *= "(.*?)"', source))
    # Length and order stay the same, because costs and tie-breaks depend on them.
    names = {party: party[:-2] + str(RNG.randrange(10, 100)) for party in roles.values()}

    def renamed(value):
        return json.loads(re.sub(r"[\w.]+", lambda m: names.get(m[0], m[0]), json.dumps(value)))

    settings = run("contract", "new", path.stem, "--print-settings", "--offline").stdout
    settings = re.sub(r"(?m)^  # (?=\w+\.\w+: \S+$)", "  ", settings)
    settings = re.sub(r"(?m)(?<=an example\.\n)  # ", "  ", settings)
    settings = re.sub(rf"(?m)^  # (?=({'|'.join(roles)}): \S+$)", "  ", settings)
    settings = re.sub(r"(?m)^(name|  \w+\.\w+): ", r"\1: our.", settings)
    done = new(path.stem, re.sub(r"(?m)(?<=: )\S+$", lambda m: names.get(m[0], m[0]), settings))
    assert "Example with" in done.stdout and "not accepted" not in done.stdout, done.stdout
    text = read("out.rules")
    for output in text, read("out.access"):
        assert not re.search(r'(?m)^test "| from (registry|care|documents)\.\w+$', output)
    assert re.search(r"(?m)^access [123] for version 1$", read("out.access"))
    # Results contain the version and line numbers.
    padding = "\n" * text[:text.index("rules 1\n")].count("\n")
    first = re.sub(r"version \d+ (effective \S+)( replaces \d+)?", r"version 1 \1", source, count=1)
    first = first[first.index("rules 1\n"):]
    events = random_events(path.stem, source, roles)
    expected = renamed(results(write("sample.rules", padding + first), events))
    for want, got in zip(expected, results("out.rules", renamed(events)), strict=True):
        assert want == got, (SEED, path.stem, want, got)
    accepted = sum(result["outcome"]["end"] == "accepted" for result in expected)
    assert 5 <= accepted < len(expected), (SEED, path.stem, accepted)


def ask(contract, day="2026-06-01"):
    event = {"event": "ask", "by": ["desk"], "now": "2030-01-01T23:30:00Z", "args": {"d": day}}
    result, = results(contract, [event])
    return {**result["effects"][0][-1], "legal": result["outcome"]["legal"]}


def no_injection():
    code = " term extra: int = 1"
    slots = [("name", None, "a"), ("effective", None, "2026-01-01"), ("zone", None, "UTC"),
             ("parties", "desk", "a"), ("uses", "other", "b"), ("measures", "EUR", "CHF"),
             ("terms", "fee", "1 EUR"), ("terms", "days", "1"), ("terms", "open", "true"),
             ("terms", "start", "2026-01-01")]
    for section, key, good in slots:
        for tail in "", code, f'"{code} //', f'"){code} //', f"\n{code}", " * 2", "//x":
            settings = {"name": "a", section: {key: good + tail} if key else good + tail}
            new("club.rules", settings, codes=(2,) if tail else (0,))
    pieces = ['"', "\\", "'", "//", code, "}", " #", ": ", "%s", "é", '"""', "\\n", " ", ",", "~"]
    for _ in range(15):
        text = "".join(RNG.choices(pieces, k=RNG.randrange(1, 8)))
        new("club.rules", {"name": "a", "title": text, "terms": {"note": text}})
        assert ask("out.rules")["note"] == text, (SEED, text)
        shown = json.loads(run("contract", "new", "out.rules", "--print-settings", "--json").stdout)
        values = {setting["key"]: setting["value"] for setting in shown["settings"]}
        assert values["title"] == text and "terms.extra" not in values, (SEED, text)


def zone_and_currency():
    new("club.rules", {"name": "a", "zone": "America/Lima"})
    assert ask("out.rules") == {"note": "Europe/Paris", "fee": "5.00 EUR", "legal": "2030-01-01"}
    done = new("community", {"name": "a", "measures": {"EUR": "CHF"}, "terms": {"vat": "0 %"}})
    assert "measure_add --arg 'line=measure CHF to 0.01'" in done.stderr, done.stderr
    assert "terms.window_months keeps the template's value: 14" in done.stderr, done.stderr
    assert "terms.vat" not in done.stderr and done.stderr.count("warning") == 1, done.stderr
    assert re.search(r"wallet\[ann\] +-6.25 CHF", done.stdout), done.stdout  # 7.50 / 1.2


def sample_names():
    """No role goes to the sample's party, and no marked rate is taken over unseen."""
    refused("no default for parties.custodian_1;", "holds", "name: registry.holds")
    roles = "parties: {office: a, council: b, controller: c, bank: d}"
    missing = "no default for parties.collector, terms.reminder_fee, terms.penalty;"
    refused(missing, "tax", f"name: a\n{roles}")
    edited = write("edited.rules", read(ROOT / "contracts/tax.rules") + "term extra: int = 1\n")
    refused(missing, edited, f"name: a\n{roles}")
    printed = run("contract", "new", "tax", "--print-settings", "--offline").stdout
    refused("no default for parties.office", "tax", printed)
    assert "warning" not in new("tax", {"name": "a"}).stderr


def violation(template, terms, **settings):
    """The term and value for which the settings are refused, or None."""
    done = new(template, {"name": "a", "terms": terms, **settings}, codes=(0, 2))
    found = re.search(r"terms\.(.*) violates", done.stderr)
    assert bool(found) == bool(done.returncode), done.stderr
    return found and found[1]


def conditions():
    mistyped = {"iban": "FR2300000000000000000000099"}
    refused("check digits", "local", {"name": "a", "terms": mistyped})
    for term, value in (("energy_price", "14 EUR/kWh"), ("energy_price", "-0.14 EUR/kWh"),
                        ("vat", "200 pct"), ("payment_days", "-30")):
        assert violation("community", {term: value}) == f"{term}: {value}"
    refused("terms.penalty: 1000 pct", "tax", {"name": "a", "terms": {"penalty": "1000 pct"}})
    raised = {"energy_price": "14 SEK/kWh", "highest_price": "14 SEK/kWh"}
    assert not violation("community", raised, measures={"EUR": "SEK"})
    dated = {"vat": ["50 pct", "0.2 pct from 2031-01-01", "0 pct from 2032-01-01"]}
    assert violation("community", dated) == "vat: 0.2 pct from 2031-01-01"
    assert not violation("community", dated, effective="2032-01-01")
    setup = "community new c --no-key --country=AT --effective=2030-01-01 --price=14".split()
    assert "highest_price: 0.5" in run(*setup, codes=(2,)).stderr
    assert not Path("c").exists()

    own = write("own.rules", SMALL.replace("note: note", "n: 1 / days"))
    refused("divide in event ask", own, "{name: a, terms: {days: 0}}")
    write("own.conditions", "\ufeff// limits\r\n\r\nfee <= 9 EUR || !open  // why\r\ndays > 1")
    assert violation(own, {"fee": "10 EUR"}) == "fee: 10 EUR"
    assert violation(own, {"days": 1}) == "days: 1"
    write("no.access", "access 1 for version 1\n")
    refused("no.access is not from this template", own, "name: a")
    Path("no.access").unlink()
    for wrong in "fees > 0 EUR", "fee > 0", "days", "days > (", 'open)} test "x" { then (true':
        write("own.conditions", wrong)
        refused("own.conditions", own, "name: a")


def delivered_conditions():
    """The defaults of every release meet them, and no number may be negative."""
    for path in (ROOT / "contracts").glob("released/*/*.rules"):
        assert not violation(path, {}), path
    for path in (ROOT / "contracts").glob("*.rules"):
        assert not violation(path.stem, {}), path
        numbers = re.findall(r"(?m)^(?:term|parameter) (\w+): (\S+) *= \d", read(path))
        terms = {name: f"-1 {unit}".removesuffix(" int") for name, unit in numbers}
        if terms:
            said = new(path.stem, {"name": "a", "terms": terms}, codes=(2,)).stderr
            assert all(re.search(rf"\b{name}: -1", said) for name in terms), (path, said)
    assert violation("local", {"idle_months": 0}), "each run would take demurrage"
    assert not violation("local", {"idle_months": 0, "idle_part": "0 pct"})


def stable_output():
    """Voters on other releases must render the same bytes."""
    done = new(ROOT / "contracts/released/0.2/tax.rules",
               {"name": "a", "zone": "UTC", "parties": {"controller": "tax.office"},
                "terms": {"penalty": ["1 pct", "2 pct from 2027-01-01"]}})
    assert re.search("without a second person, for: .*relieve", done.stderr), done.stderr
    assert "remind (timer)" in done.stdout, done.stdout
    digest = hashlib.sha256(read("out.rules").encode()).hexdigest()
    assert digest.startswith("6275192b9603acc60ff8bc22288219e1"), digest


def upgrades():
    new("club.rules", {"name": "a"}, out="last.rules")
    later = write("later.rules", SMALL.replace("= 5 EUR", "= 99 EUR"))
    fees = [5]
    for month in range(2, 8):
        change = {"fee": f"{RNG.randrange(9)} EUR"} if month % 3 != 2 else {}
        fees.append(int(change["fee"][0]) if change else fees[-1])
        new(later, {"effective": f"2026-{month:02}-01", "terms": change},
            "--replaces", "last.rules", out="last.rules")
    assert "contract a version 7 effective 2026-07-01 replaces 6" in read("last.rules")
    for month, fee in enumerate(fees, 1):
        assert ask("last.rules", f"2026-{month:02}-01")["fee"] == f"{fee}.00 EUR", (SEED, month)
    replaces = "--replaces", "last.rules"
    refused("needs its first day", later, {"title": "x"}, *replaces)
    refused("must be after 2026-07-01", later, {"effective": "2026-07-01"}, *replaces)
    refused("before the effective date", later,
            {"effective": "2027-01-01", "terms": {"fee": "50 EUR from 2026-03-01"}}, *replaces)
    write("last.rules", read("last.rules") + "term more: int = 1\n")
    refused("edited by hand", later, {"effective": "2027-01-01"}, *replaces)


def saved_forms():
    for path in sorted(ROOT.glob("contracts/settings/community-*.yaml")):
        new("community", read(path))
    new("community", AUSTRIA)
    clean = read("out.rules")
    for form in (AUSTRIA.replace("\n", " \r\n").encode("utf-8-sig"), AUSTRIA.encode("utf-16"),
                 "---\n" + AUSTRIA.replace("20 pct", "'20.0\u00a0%'") + "uses:"):
        new("community", form)
        assert read("out.rules") == clean, form
    many = ", ".join(f"1 EUR from {year}-01-01" for year in range(2000, 2129))
    for cause, text in [
            ("line 3: terms.fee: '1,5 EUR'", "terms:\n  fee: 1,5 EUR"),
            ("with a point", "terms: {fee: 1,5 EUR}"), ("like '5 EUR'", "terms: {fee: 1}"),
            ("ambiguous", "terms: {fee: 1.250 EUR}"), ("term fee", "terms: {fee: 1 kWh}"),
            ("has fee, days", "terms: {fees: 1 EUR}"), ("indent it", "terms:\nfee: 1 EUR"),
            ("indent with spaces", "terms:\n\tfee: 1 EUR"), ("already set on line 1", "name: b"),
            ("YYYY-MM-DD", "effective: 01.02.2026"), ("second document", "---\nzone: UTC"),
            ("no value on 2026-01-01", "terms: {fee: 1 EUR from 2027-01-01}"),
            ("UTF-8", "title: Mühle"), ("nested", "title: " + "[" * 500),
            ("65536 bytes", "#" * 65536), ("256 bytes", "title: " + "a" * 257),
            ("128 values", f"terms: {{fee: [{many}]}}"),
            ("256 settings", "terms:" + "".join(f"\n  t{i}: 1" for i in range(256)))]:
        refused(cause, "club.rules", f"name: a\n{text}\n".encode("latin-1"))
    refused("name: is required", "club.rules", "zone: UTC")
    refused("between declarations", write("bad.rules", SMALL.replace('by "desk"', 'by "x"')),
            "name: a")
    run("contract", "new", "community", "--offline", "--settings", "s.yaml", "--out", "out.rules",
        codes=(2,))
    assert read("out.rules") == clean


def kinds_of_tax():
    new("tax", {"name": "a", "terms": {"kinds": 'dog|  parking "permit" | land'}})
    rates = [{"event": "set_rate", "by": ["council.dam", "tax.office"],
              "now": "2026-02-01T10:00:00Z",
              "args": {"kind": kind, "since": "2026-01-01", "part": "1 pct", "free": "0 EUR"}}
             for kind in ("dog", 'parking "permit"', "waste")]
    ends = [result["outcome"]["end"] for result in results("out.rules", rates)]
    assert ends == ["accepted", "accepted", "rejected"], ends
    for cause, kinds in [("two or more", "dog"), ("two or more", "dog | | cat"),
                         ("one value", ["dog | cat", "dog | cow from 2027-01-01"])]:
        refused(cause, "tax", {"name": "a", "terms": {"kinds": kinds}})


def is_debited(template, terms):
    """Whether a debt of 3.10 EUR is ordered."""
    new(template, {"name": "a", "terms": terms})
    now = "2027-03-01T10:00:00Z"
    order = {"batch": "1", "way": "collect", "due": "2027-03-15", "whom": ["ann"]}
    signer, setup = DEBTS[template]
    events = [*setup, {"event": "bank_order", "by": [signer], "now": now, "args": order}]
    ordered = results("out.rules", events)[-1]
    assert ordered["outcome"]["end"] == "accepted", (template, ordered)
    return "bank_item" in json.dumps(ordered["effects"])


def small_debits():
    """The minimum for reminders holds back no direct debit."""
    for template in DEBTS:
        assert is_debited(template, {"smallest_debt": "20 EUR"}), template
        assert is_debited(template, {"smallest_direct_debit": "3.10 EUR"}), template
        assert not is_debited(template, {"smallest_direct_debit": "3.11 EUR"}), template


def laws_of_care():
    laws = {"laws": "SGB XI | SGB IX"}
    new("care-office", {"name": "care.office", "terms": laws}, out="office.rules")
    new("care", {"name": "a", "terms": laws})
    assert "Wlz" not in read("office.rules") + read("out.rules")
    terms = {"holder": "anna", "since": "2026-01-01", "before": "2027-01-01", "amount": "100 EUR",
             "any_period": False, "short": "full", "late": "hold", "hours": "cut"}
    grants = [{"event": "grant", "by": ["gemeente.dam"], "now": "2026-02-01T10:00:00Z",
               "args": {"id": law, "law": law, **terms}} for law in ("SGB XI", "Wlz")]
    ends = [result["outcome"]["end"] for result in results("out.rules", grants)]
    assert ends == ["accepted", "rejected"], ends


def exact_care():
    """Settings of earlier releases say what to remove, and still render their templates."""
    for template, setting in (("care", {"exact_reads": True}),
                              ("care-office", {"terms": {"separate_doubts": True}})):
        refused("remove this line", template, {"name": "a", **setting})
    for exact in True, False:
        new(ROOT / "contracts/released/0.6/care.rules", {"name": "a", "exact_reads": exact})
        assert f"define exact_reads(): bool = {str(exact).lower()}\n" in read("out.rules")
    write("own.exact", 'only "Nobody" on table item\n')
    refused("move these statements into its .access file", write("own.rules", SMALL), {"name": "a"})
    Path("own.exact").unlink()


def omitted_role():
    """The sample's controller gets no role in a market whose settings do not name one."""
    older = {"name": "a", "parties": {"operator": "hill.office"}}
    new(ROOT / "contracts/released/0.3/market.rules", older, out="old.rules")
    upgrade = {"effective": "2028-01-01"}
    for settings, more in (older, ()), (upgrade, ("--replaces", "old.rules")):
        done = new("market", settings, *more)
        assert 'party controller = "hill.office"' in read("out.rules")
        assert "audit.quartier" not in read("out.rules") + done.stderr
        assert "without a second person, for: correct_pay_in" in done.stderr, done.stderr
    new("market", older, out="omitted.rules")
    new("market", {**upgrade, "parties": {"operator": "heir"}}, "--replaces", "omitted.rules")
    assert 'party controller = "heir"' in read("out.rules"), "an omitted role follows"
    new("market", {**upgrade, "parties": {"controller": "hill.audit"}}, "--replaces", "old.rules")
    assert 'party controller = "hill.audit"' in read("out.rules")


def main():
    write("club.rules", SMALL)
    no_injection()
    zone_and_currency()
    sample_names()
    kinds_of_tax()
    small_debits()
    laws_of_care()
    exact_care()
    omitted_role()
    stable_output()
    upgrades()
    saved_forms()
    conditions()
    delivered_conditions()
    paths = sorted((ROOT / "contracts").glob("*.rules"))
    for path in paths:
        same_results(path)
    print(f"contracts_templates: {len(paths)} templates pass with seed {SEED}")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        main()
