"""Part of own_community.py: the manager imports one day in several formats."""
import datetime
import json

import play_bank
from harness import check, equal


def run(c):
    bank = play_bank.Bank(play_bank.iban("FR", 99))
    two, three = f"{c.contract}.m2", f"{c.contract}.m3"
    day = datetime.date.today()
    payments = [(500, two), (500, two), (900, f"{two} {three}")]
    shared = [bank.receive(day, cents, "", text) for cents, text in payments][-1].ref
    camt = bank.write(str(c.home / "day.camt"))
    table, swift, mapping = c.home / "day.csv", c.home / "day.sta", c.home / "bank.yaml"
    rows = [f"{day:%d.%m.%Y};{cents // 100},00;{text}\n" for cents, text in payments]
    swift.write_text(f":20:1\n:25:{bank.iban}\n:60F:C{day:%y%m%d}EUR0,\n" + "".join(
        f":61:{day:%y%m%d}C{cents // 100},NTRFNONREF\n:86:{text}\n" for cents, text in payments)
        + f":62F:C{day:%y%m%d}EUR19,\n")

    def command(*words, code=0):
        return c.run("bank", words[0], c.contract, *words[1:], "--json",
                     code=code)

    def book(*words, code=0):
        return json.loads(command("import", *words, code=code).stdout)

    def booked(*words):
        return [(b["who"], b["amount"]) for b in book(*words)["booked"]]

    def warns():
        return "exceed" in command("export", "--only=pay", "--dry-run", "--due",
                                   day + datetime.timedelta(30)).stderr

    check(warns(), "export warns of transfers before any money came in")
    table.write_text("Buchungstag;Betrag;Text\n" + rows[0])
    equal(book(table, code=2)["mapping"]["columns"]["amount"], "Betrag",
          "proposed columns book nothing until they are confirmed")
    book(table, "--save-mapping", c.list, code=2)
    table.write_text("Tag;Betrag;Wofür: #\n" + rows[0], "cp1252")
    check("--encoding windows-1252" in command("import", table, code=2).stderr,
          "its encoding is asked for, and the mapping then keeps the answer")
    equal(booked(table, "--column=date=1", "--column=text=Wofür: #", "--encoding=windows-1252",
                 "--save-mapping", mapping),
          [(two, "5.00 EUR")], "the morning's table books the first payment")
    equal(booked(table, "--mapping", mapping), [], "and only once")
    equal([one["amount"] for one in book(camt, code=1)["not_recorded"]], ["5.00 EUR", "9.00 EUR"],
          "the day's statement has another format, so its further rows are only listed")
    replace = (camt, f"--replace-from={day}")
    for wrong in ("nobody:9", f"{two}:9.000", f"{two}:-9", two):
        command("import", *replace, f"--split={shared}={wrong}", code=2)
    split = [f"--split={shared}={two}:2,50", f"--split={shared}={three}:6.50"]
    equal(sorted(booked(*replace, *split)), [(two, "2.50 EUR"), (two, "5.00 EUR"),
                                             (three, "6.50 EUR")],
          "in place of the table, it books the second, equal payment, and a split")
    table.write_text("Tag;Betrag;Wofür: #\n" + "".join(reversed(rows)), "utf-16")
    for files in ([swift], [table], [table, swift, camt, *split]):
        report = book(*files, "--mapping", mapping)
        equal((report["booked"], report["there"], report["accounts"][0]["ledger"]),
              ([], 3, "19.00 EUR"), "other formats add nothing")
    check(not warns(), "the transfers are now covered")

    later = bank.receive(day, 500, "", two)
    notice = bank.notify(str(c.home / "notice.camt"), later)
    equal(booked(notice), [], "a notification records no money")
    equal(booked(notice, bank.write(camt, day)), [(two, "5.00 EUR")], "its statement does")
