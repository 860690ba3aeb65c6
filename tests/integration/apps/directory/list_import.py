"""Lists become events of any contract, once each, with the signer's key alone."""
import json
from pathlib import Path

import openpyxl

import harness
from harness import check, equal
from template_files import new, write

OFFICE = "pmo.roquefort"
CORRECTED = "another version of this list is recorded, and both would count"
CLUB = f'''rules 1
contract club version 1 effective 2026-01-01
"A club"
measure EUR to 0.01
party office = "{OFFICE}"
party auditor = "enedis"
party ann = "club.m1"
record Voter {{ who: party }}
table roll [id: string(8), who: party] {{ inside: bool }}
table funded [who: party] {{ amount: EUR }}
table extra [who: party, no: int] {{ text: string(20), amount: EUR }}
account cash: EUR
on donate(amount: EUR) signed by office dated day(now, "UTC") {{
  clause 1 "Nothing in the state identifies a donation"
  issue amount into cash
}}
on spend(amount: EUR) signed by office and auditor dated day(now, "UTC") {{
  clause 2 "Two sign"
  retire amount from cash
}}
on enrol(id: string(8), voters: list<Voter by who, max 2>) signed by office dated day(now, "UTC") {{
  clause 3 "Enrolling"
  for v in voters {{ set roll[id, v.who] = {{ inside: true }} }}
}}
on charge(who: party, text: string(20), amount: EUR) signed by office dated day(now, "UTC") {{
  clause 5 "The key is computed"
  require who == ann else "not a member"
  let free = [1, 2, 3].filter(n, !has(extra[who, n]) || extra[who, n].text == text)
  set extra[who, free[0]] = {{ text: text, amount: amount }}
}}
on gift(who: party, text: string(20), amount: EUR) signed by office dated day(now, "UTC") {{
  clause 7 "Each gift counts"
  require amount > 0 EUR else "no amount"
  issue amount into cash
}}
on pledge(amount: EUR) signed by office dated day(now, "UTC") {{
  clause 6 "Amounts add up in one row"
  add amount to funded[office].amount
}}
on fund(who: party, amount: EUR) signed by anyone as funder dated day(now, "UTC") {{
  clause 4 "The signer matters"
  require funder == office else "not the office"
  set funded[who] = {{ amount: amount }}
}}
'''


def importer(bench, contract, event, command="request import", profile=None):
    def run(text, *options, code=0):
        done = bench.run(*command.split(), contract, write(bench, "list.csv", text),
                         "--event", event, "--json", *options, code=code,
                         profile=profile or bench.role(OFFICE))
        return {**json.loads(done.stdout or "{}"), "stderr": done.stderr}
    return run


def counts(report):
    return report["accepted"], report["rejected"], report["skipped"]


def tax_roll(bench):
    path = Path(new(bench, "tax", "town.tax", effective="2026-01-01",
                    parties={"office": OFFICE, "council": OFFICE}))
    # The test cannot wait a day for its rate to apply.
    path.write_text(path.read_text("utf-8").replace("since > today()", "since < today()"), "utf-8")
    bench.run("contract", "deploy", str(path))
    assess = importer(bench, "town.tax", "assess")
    day = "01.02.2026"
    roll = "Roll, 2026\nID;Payer;Owner;Value (€)\nA1;Ann;A. Roy;250.000\nA2;bob;B. Roy;1.200,50\n"
    check("kind, base_day, base" in assess(roll, code=2)["stderr"], "missing columns are named")
    options = "--column", "base=Value (€)", "--arg", "kind=Land", "--arg", f"base_day={day}"
    said = assess(roll, *options, code=2)["stderr"]
    check("the column 'Owner' is not read" in said and "--ignore-column" in said,
          "a column that nobody reads stops the import")
    options += ("--ignore-column=Street,Owner",)
    check("'befreit' is not read" in assess(
        "ID;Payer;Value (€);befreit;Notes\nA1;Ann;9;ja;\n", *options, code=2)["stderr"],
        "whatever it is called")
    check("store it first" in assess(roll, *options, code=2)["stderr"], "a roll needs a list")
    bench.run("directory", "store", "town.tax", write(bench, "people.csv", "party\nann\nbob\n"),
              profile=bench.role(OFFICE))
    check("write it in full" in assess(roll, *options, "--arg=base_day=26-02-01", code=2)["stderr"],
          "a year is not guessed")
    preview = assess(roll, *options, "--dry-run", code=1)
    check([row["args"]["base"] for row in preview["preview"]] == ["250000 EUR", "1200.5 EUR"]
          and "list.csv:3: clause 2: no rate" in preview["stderr"], "a preview predicts rejections")
    check("secret --batch" in preview["stderr"], "and warns that request IDs survive erasure")
    equal(counts(assess(roll, *options, code=1)), (0, 2, 0), "which then happen")
    importer(bench, "town.tax", "set_rate")(f"kind;since;part;free\nland;{day};0,5 %;0\n")
    equal(counts(assess(roll, *options)), (2, 0, 0), "rejected rows are retried")
    bills = bench.lines("row", "list", "town.tax", "bill", profile=bench.role(OFFICE))
    check([b["row"]["amount"] for b in bills] == ["1250.00 EUR", "6.00 EUR"], "the taxes are right")
    equal(counts(assess(roll, *options)), (0, 0, 2), "accepted ones are skipped")


def repetitions(bench):
    donate = importer(bench, "club", "donate")
    check("list.csv:3" in donate("amount\n5\nfive\n", code=2)["stderr"], "a bad value stops all")
    equal(counts(donate("amount\n5\n5\n7\n")), (3, 0, 0), "equal rows are separate events")
    edited = "Betrag;Notiz\n7,00 €;\n1;\n5;\n5;\n"
    donate(edited, "--out", f"{bench.folder}/requests")
    request = json.loads(Path(bench.folder, "requests").read_text("utf-8"))
    check(request["events"][0]["args"] == {"amount": "1.00 EUR"}, "--out has the new row")
    equal(counts(donate(edited)), (1, 0, 3), "order and notation do not make a row new")
    equal(counts(donate("amount\n7\n", "--batch", "May")), (1, 0, 0), "another batch does")
    spend = importer(bench, "club", "spend", profile=bench.lab.profile)
    check("enedis must sign" in spend("amount\n2\n", "--as", OFFICE, code=2)["stderr"],
          "a missing signer is named")
    for first, second in ((OFFICE, "enedis"), ("enedis", OFFICE)):
        spend("amount\n2\n", "--as", first, "--as", second)
    check("23.00 EUR" in bench.run("account", "show", "club/cash",
                                   profile=bench.role(OFFICE)).stdout,
          "everything counted once")


def skipped_rows(bench):
    donate = importer(bench, "club", "donate")
    donate("amount\n120\n", "--batch=June")
    longer = "amount\n85\n120\n"
    [row] = donate(longer, "--batch=June")["skipped_rows"]
    check(row["line"] == 3, "the row that is recorded is named")
    said = bench.run("request", "import", "club", write(bench, "list.csv", longer),
                     "--event=donate", "--batch=June", profile=bench.role(OFFICE)).stderr
    check(f'list.csv:3: skipped, recorded on {row["recorded"]}: {{"amount": "120 EUR"}}' in said
          and "list.csv:2: skipped" in said and "--batch" in said, "with its time and the remedy")
    fund = importer(bench, "club", "fund")
    reports = [fund(f"who;amount\nida;{n}\n", "--as", OFFICE) for n in (3, 4, 3)]
    check([len(r["skipped_rows"]) for r in reports] == [0, 0, 1], "so is a restored value")
    said = donate("Gifts\namount;;note\n1;x;a\0b\namount;;note\n2\n", "--dry-run",
                  "--batch=July", "--ignore-column=note")["stderr"]
    for notice in ("taken for a title", "repeats the header", "has no heading", "are read as EUR"):
        check(notice in said, f"a notice says: {notice}")


def replaced_rows(bench):
    charge = importer(bench, "club", "charge")
    rows = "who;text;amount\nclub.m1;Key;4\nclub.m1;Repair;30\nclub.m1;Repair;12\nclub.m1;Key;4\n"
    for options in (["--dry-run"], []):
        said = charge(rows, *options, code=2)["stderr"]
        check("line 4 replaces line 3" in said and "changes nothing" in said
              and said.partition('{"error"')[0].count("replaces") == 1
              and "separate" not in said, "replaced rows are refused")
    rows = "who;text;amount\nclub.m1;Key;4\nclub.m1;Repair;42\n"
    equal(counts(charge(rows)), (2, 0, 0), "and nothing of that file was recorded")
    check("line 4 replaces line 2" in charge(rows + "club.m1;Key;9\n", code=2)["stderr"],
          "also one that was recorded before")
    said = importer(bench, "club", "pledge")("amount\n5\n5\n7\n")["stderr"]
    check("replace" not in said and "separate event" in said, "rows that add up are not")
    check("club.m1" in charge("who;text;amount\n1;Key;4\n", "--batch=numbers", code=1)["stderr"],
          "a member number gets a hint")


def corrected_files(bench):
    def under(label, event, heading):
        run = importer(bench, "club", event)
        return lambda rows, code=0: run("\n".join([heading, *rows.split()]), f"--batch={label}",
                                        code=code)

    gift = under("gifts", "gift", "who;text;amount")
    equal(counts(gift("ann;a;5 ann;a;5 bob;b;0 eve;c;7", code=1)), (3, 1, 0), "a row is rejected")
    equal(counts(gift("ann;a;5 ann;a;5 bob;b;6 eve;c;7 ida;d;8")), (2, 0, 3),
          "it can be corrected under the same label, and a row can be added")
    for rows, what in (("ann;a;5 ann;a;5 bob;b;6 eve;c;70 ida;d;8", "a changed cell"),
                       ("ann;a;5 zoe;x;9 bob;b;6 eve;c;7 ida;d;8", "the second of equal rows"),
                       ("ann;a;5 ann;a;5 bob;b;6 eve;c;7 zoe;x;9", "a row that is changed wholly"),
                       ("eve;c;70", "a file of the changed row alone")):
        check(CORRECTED in gift(rows, code=2)["stderr"], f"an accepted row cannot: {what}")
    check('"7.00 EUR"' in gift("ann;a;5 ann;a;5 bob;b;6 eve;c;70 ida;d;8", code=2)["stderr"],
          "the recorded row is named")
    equal(counts(gift("kim;e;11 lou;f;0", code=1)), (1, 1, 0), "another list may share the label")
    equal(counts(gift("kim;e;11 lou;f;12")), (1, 0, 1), "and is continued")

    charge = under("charges", "charge", "who;text;amount")
    equal(counts(charge("club.m1;Key;21 club.m1;Repair;22")), (2, 0, 0), "charges are set")
    equal(counts(charge("club.m1;Key;21 club.m1;Repair;23")), (1, 0, 1),
          "a corrected row is sent if it replaces the first")
    check(CORRECTED in charge("club.m1;Keys;21 club.m1;Repair;23", code=2)["stderr"],
          "but not if it would stand beside it")
    enrol = under("voters", "enrol", "id;who")
    equal([counts(enrol(rows)) for rows in ("v;ann", "v;ann v;bob")], [(1, 0, 0)] * 2,
          "a list that only sets rows can grow")
    unlabelled = importer(bench, "club", "gift")
    wages = "who;text;amount\nlea;wage;900\nomar;wage;{}\n"
    unlabelled(wages.format(850))
    check(CORRECTED in unlabelled(wages.format(805), code=2)["stderr"],
          "a list without a label is compared like any other")
    equal(counts(unlabelled(wages.format(805), "--batch=March")), (2, 0, 0),
          "the next period's list has a label")
    for text, rows in (("land", "kai;1\nmia;2"), ("dog", "noa;3"), ("land", "eli;4\nkai;1\nmia;2")):
        report = unlabelled(f"who;amount\n{rows}\n", f"--arg=text={text}")
    equal(counts(report), (1, 0, 2), "a list grows after one with another --arg was imported")


def workbooks(bench):
    path = f"{bench.folder}/list.xlsx"

    def save(rows, number_format, sheet="List"):
        book = openpyxl.Workbook()
        book.active.title = sheet
        for row in rows:
            book.active.append(row)
        book.active.cell(len(rows), len(rows[-1])).number_format = number_format
        book.create_sheet("More").append(["amount"])
        book.save(path)

    for heading, number_format, sheet, expected in (
            ("Don en k€", "General", "List", "2500000 EUR"),
            ("Don", "General", "en k€", "2500000 EUR"),
            ("Don", '0.0\\ "k€"', "List", "2500000 EUR"),
            ("Don", '#,##0.0, "k€"', "List", "2500 EUR"),
            ("Don", '_-* #,##0.00\\ [$€-407]_-;[Red]-0', "List", "2500 EUR"),
            ("Don", "[$CHF-807] 0", "List", None), ("Don", "0%", "List", None),
            ("Don", "[h]:mm", "List", None), ("Don en k€", "#,##0,", "List", None),
            ("Don en k€", '0 "€"', "List", None)):
        save([[heading], [2500]], number_format, sheet)
        done = bench.run("request", "import", "club", path, "--event=donate", "--dry-run",
                         "--batch=workbook", f"--column=amount={heading}",
                         code=0 if expected else 2, profile=bench.role(OFFICE))
        check(f'"{expected}"' in done.stdout if expected else not done.stdout,
              f"2500 under '{heading}' as {number_format} is {expected or 'refused'}")
    check("[More]: this sheet is skipped" in done.stderr, "a second sheet is named")
    save([["kind", "since", "free", "part"], ["land", "2026-03-01", 0, 1.5]], "0%")
    done = bench.run("request", "import", "town.tax", path, "--event=set_rate",
                     "--dry-run", code=(0, 1), profile=bench.role(OFFICE))
    check('"150 pct"' in done.stdout, "a percentage is read as it is shown")
    for unit, code in (("Wh", 0), ("kWh", 2)):
        save([["ts", "c01"], ["2025-11-04T09:00:00Z", 250]], f'0 "{unit}"')
        done = bench.run("community", "import", "readings", path, "--print", code=code)
    check("number format" in done.stderr, "a reading's format must agree with its column")


def other_events(bench):
    enrol = importer(bench, "club", "enrol")
    voters = "id,who\na,zoe\nb,zoe\na,ann\na,bob\n"
    check("--split" in enrol(voters, code=2)["stderr"], "a group is not split unasked")
    check(counts(enrol(voters, "--split")) == (3, 0, 0)
          and len(bench.lines("row", "list", "club", "roll", profile=bench.role(OFFICE))) == 4,
          "rows become the items of a list argument")
    fund = importer(bench, "club", "fund", "community import members")
    equal(fund("who,amount\neve,1\n", "--as", OFFICE)["admitted"], 1,
          "an event that anyone may sign is evaluated for its signer")
    check("donate" in importer(bench, "club", "give")("a\n", code=2)["stderr"], "events are listed")


def lists_of_transfers(bench):
    """The command of docs/how-to/use/send-many-transfers.md."""
    bench.run("contract", "deploy", f"{harness.ROOT}/docs/examples/transfer-lists.rules")
    wages = write(bench, "wages.csv", "debtor,creditor,amount\nmill,lea,12.50\nmill,ines,7.25\n")
    first, again = (bench.run("request", "import", "transfer.lists", wages, "--event", "pay_all",
                              "--batch", "2027-01", "--split", profile=bench.role(OFFICE))
                    for _ in range(2))
    check("1 accepted" in first.stdout, "the rows are one event")
    check("1 already recorded" in again.stdout, "the same file pays nobody again")
    pay = importer(bench, "transfer.lists", "pay_all")
    for rows in "mill,lea,12.50\nmill,ines,7.52", "mill,ines,7.25", "mill,ines,7.25\nmill,lea,12.5":
        for options in [], ["--dry-run"], ["--out", f"{bench.folder}/refused.jsonl"]:
            said = pay(f"debtor,creditor,amount\n{rows}\n", "--batch=2027-01", *options, code=2)
            check(CORRECTED in said["stderr"], "nor does a changed, shorter or reordered one")
    check("7.25 EUR" in bench.run("account", "show", "transfer.lists/wallet[ines]",
                                  profile=bench.role(OFFICE)).stdout, "she is paid once")
    check(not Path(bench.folder, "refused.jsonl").exists(), "and no request is left to sign")
    rows = "".join(f"mill,p{n},{n}.00\n" for n in range(1002))  # the first part has a zero
    large = write(bench, "large.csv", f"debtor,creditor,amount\n{rows}")
    done = bench.run("request", "import", "transfer.lists", large, "--event", "pay_all", "--split",
                     code=1, profile=bench.role(OFFICE))
    check("1 accepted, 1 rejected" in done.stdout and "rows in place" in done.stderr,
          "it says how to correct a file of which a part was booked")
    check('args.items[0]: {"debtor": "mill", "creditor": "p0"' in done.stderr,
          "and names the rejected item")


def rejected_list(bench):
    def pay(amounts, *more, code=1):
        items = [{"debtor": "farm", "creditor": f"q{n}", "amount": f"{amount} EUR"}
                 for n, amount in enumerate(amounts)]
        return bench.run("submit", "transfer.lists", "pay_all", "--as", OFFICE, "--arg",
                         f"items={json.dumps(items)}", *more, code=code,
                         profile=bench.role(OFFICE)).stderr

    same_id = "--request-id=" + "ab" * 16
    for option in "--dry-run", same_id:
        check("rejected item is args.items[3]" in pay([1, 1, 1, 0, 1, 0], option),
              f"submit {option} names the first rejected item")
    check("item" not in pay([90_000, 90_000]), "an overdraft is no single item's fault")
    check(f"request show {OFFICE} abab" in pay([1], same_id), "a reused id has a remedy")


def main(bench, _args):
    bench.up(3, election_ms=3000)
    bench.run("contract", "deploy", write(bench, "club.rules", CLUB))
    for part in (repetitions, skipped_rows, replaced_rows, other_events, corrected_files, tax_roll,
                 workbooks, lists_of_transfers, rejected_list):
        part(bench)


if __name__ == "__main__":
    harness.main(main)
