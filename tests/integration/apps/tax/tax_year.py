"""A tax year of the demo's city, by the commands of the guide and with the office's key alone."""
import datetime
import json
import os
import pty
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path

import harness
import play_bank
from harness import check, equal
from wall_clock import Clock

from apps.common.demo import Story

TAX, OFFICE, LEA, OMAR = "taxes.annecy", "annecy.fisc", "annecy.c1001", "annecy.c1002"
CONTROLLER = "annecy.controle"
YEAR = datetime.date.today().year + 1
GUIDE = Path(harness.ROOT, "docs/how-to/use/taxes.md").read_text("utf-8").replace("\\\n", "")


class City:
    def __init__(self, bench):
        self.bench, self.clock = bench, Clock(bench.build, bench.folder)
        self.set_clock("04-14")
        bench.up(3, election_ms=3000, options=["--directory"])
        files = Path(harness.ROOT, "apps/tax/demo")
        self.story = Story(files, Path(bench.lab.folder), Path(bench.build).resolve(), [])
        self.story.register(OFFICE, LEA, OMAR, "annecy.conseil", "annecy.controle")
        self.story.deploy("tax")
        self.work = Path(shutil.copytree(files, f"{bench.folder}/office"))
        self.bank = play_bank.Bank(play_bank.iban("FR", 1))

    def set_clock(self, day):
        noon = datetime.datetime.fromisoformat(f"{YEAR}-{day}T12:00+00:00")
        self.clock.go((noon.timestamp() - time.time()) / 86400)

    def go(self, day):
        self.set_clock(day)
        self.bench.wait_for_time(f"{YEAR}-{day}", TAX, OFFICE)

    def environment(self, party=OFFICE):
        return os.environ | {"CONCORDAT_PROFILE": self.bench.lab.path(f"as-{party}/profile.json"),
                             "CONCORDAT_DIRECTORY": "directory"}

    def run(self, words, code=0, party=OFFICE, prefix=""):
        done = subprocess.run(
            f"{prefix} {os.path.abspath(self.bench.cli)} {words}", shell=True, cwd=self.work,
            text=True, capture_output=True, env=self.environment(party))
        assert done.returncode == code, (words, done)
        return done.stdout + done.stderr

    def guide(self, start, code=0, party=OFFICE):
        command = re.search(f"^    concordat ({start}.*)", GUIDE, re.M)[1]
        return self.run(command.replace("2027", str(YEAR)), code, party)

    def date_records(self, pattern):
        """The file system keeps the real time, by which they are too old to wait."""
        noon = datetime.datetime(YEAR, 8, 20, 12).timestamp()
        for record in self.work.glob(f"directory/*/issued/??/{pattern}.json"):
            os.utime(record, (noon, noon))

    def pages(self, name):
        text = subprocess.check_output(["pdftotext", "-layout", self.work / name, "-"], text=True)
        return [" ".join(page.replace("−", "-").split()) for page in text.split("\f")[:-1]]

    def letters(self, kind, selection, party=OFFICE):
        (self.work / "some.pdf").unlink(missing_ok=True)
        self.run(f"letter write {kind} {TAX} {selection} --lang fr --pdf some.pdf", party=party)
        return self.pages("some.pdf") if (self.work / "some.pdf").exists() else []

    def dues(self, party, reader=OFFICE, contract=TAX):
        """By bill: the amount, day and method of each payment, and what is special about it."""
        answer = json.loads(self.run(f"dues show {contract} {party} --json", party=reader))
        for case in answer["cases"]:
            assert sum(one["cents"] for one in case["payments"]) == case["open_cents"], case
        return {case["id"]: [(one["cents"], one["day"], one["method"],
                              *(flag for flag in ("ordered", "overdue") if one[flag]),
                              *([one["reason"]] if "reason" in one else []))
                             for one in case["payments"]] for case in answer["cases"]}


def debit_day(day):
    """The year's TARGET holidays are all before May or in late December."""
    date = datetime.date.fromisoformat(f"{YEAR}-{day}")
    return date + datetime.timedelta(7 - date.weekday() if date.weekday() > 4 else 0)


def says(page, *phrases):
    for phrase in phrases:
        assert phrase in page, f"'{phrase}' is not in: {page}"
    harness.note("; ".join(phrases))


def mistyped_roll(city):
    (city.work / "typos.csv").write_text(
        f"id;payer;base\nTF1001;{LEA};900\nA-7;annecy.c1020;900\nA7;{OMAR};900\n")
    command = (f"request import {TAX} typos.csv --event assess --arg kind=land "
               f"--arg base_day={YEAR}-01-01")
    says(city.run(command, 2), "typos.csv:3", "annecy.c1020", "not in the people list",
         "same payment reference", "A7, A-7", "2 times")
    says(city.run(f"{command} --directory empty", 2), "store it first")
    equal(len(city.run(f"row list {TAX}/bill --json").splitlines()), 4, "nothing was assessed")


def spring(city):
    city.story.submit(["annecy.conseil", OFFICE], TAX, "set_rate", kind="land",
                      since=f"{YEAR}-01-01", part="31 pct", free="200 EUR")
    (city.work / "typo.csv").write_text(f"party,iban\n{OFFICE},FR4900000000000000000000007\n")
    says(city.run(f"letter write tax-notice {TAX} --people typo.csv", 2), "directory store")
    says(city.run(f"directory store {TAX} typo.csv", 2), "check digits")
    (city.work / "typo" / TAX).mkdir(0o700, parents=True)  # as release 0.6 has stored it
    shutil.copyfile(city.work / "typo.csv", city.work / "typo" / TAX / f"{OFFICE}.csv")
    says(city.run(f"letter write tax-notice {TAX} --directory typo", 2), "need a valid IBAN")
    (city.work / "creditor.csv").write_text(f"party,creditor\n{OFFICE},FR73ZZZ123456\n")
    says(city.run(f"directory store {TAX} creditor.csv", 2), "FR73ZZZ123456")
    city.guide("directory store")
    check("IBAN" not in city.run(f"letter write tax-notice {TAX}"),
          "a valid account causes no warning")
    check("people list" not in city.guide("request import"), "a right roll causes no warning")
    mistyped_roll(city)
    says(city.guide("letter write tax-notice"), "4 letters, 2185.66 EUR")
    lea, omar, _, _ = city.pages("notices.pdf")
    says(lea, "Léa Martin", "2 200,00", "Abattement -200,00", "31 %", "À payer 620,00", "juin")
    says(omar, "À payer 996,81", "RUM-1002", "Nous prélèverons 996,81")
    for reader in OFFICE, OMAR:
        equal(city.dues(OMAR, reader), {"TF-1002": [(99681, str(debit_day("05-29")), "debit")]},
              f"{reader} learns that the tax is debited, and when")
    equal(city.dues(LEA, LEA), {"TF-1001": [(62000, f"{YEAR}-05-29", "transfer")]},
          "without a mandate she transfers")
    city.run(f"dues show {TAX} {OMAR}", 1, LEA)  # a neighbour is refused, and is not told "nothing"
    equal(city.letters("tax-notice", YEAR, LEA), [lea], "a taxpayer prints only her own notice")
    says(city.run(f"letter write tax-notice {TAX} bill:TF-1002 --pdf x.pdf", 2, LEA), "no bill")
    says(city.run(f"letter write tax-notice {TAX} TF-1002 --pdf x.pdf", 2), "bill:NUMBER")
    return re.search(r"RF\d\d ?TF10 ?01", lea)[0].replace(" ", "")


def notice(city, options):
    shutil.rmtree(city.work / "one", ignore_errors=True)
    city.run(f"letter write tax-notice {TAX} bill:TF-1001 --out one {options}")
    return (city.work / "one/notice-TF-1001.pdf").read_bytes()


def reprints(city):
    sent = notice(city, "")
    city.go("04-20")
    people = (city.work / "people.csv").read_text("utf-8")
    (city.work / "left.csv").write_text(re.sub(".*Léa Martin.*\n", "", people), "utf-8")
    (city.work / "renamed.csv").write_text(people.replace("Léa Martin", "Léa Roux"), "utf-8")
    for changed in "left.csv", "renamed.csv":
        city.run(f"directory store {TAX} {changed}")
        check(notice(city, "") == sent, f"a later reprint is the same: {changed}")
    notice(city, "--reissue")
    city.guide("directory store")
    says(*city.pages("one/notice-TF-1001.pdf"), "Léa Roux", f"Réédité le 20 avril {YEAR}")
    return sent


def corrections(city):
    story, both = city.story, [OFFICE, "annecy.controle"]
    city.go("05-04")
    story.submit(LEA, TAX, "spread", id="TF-1001", parts=[{"no": n} for n in (1, 2, 3)])
    story.submit(LEA, TAX, "object", id="TF-1001", grounds="A NUL stops no print run\0")
    story.submit(both, TAX, "relieve", id="TF-1001", amount="20 EUR", reason="<b>Cave",
                 upholds=True)
    for table in "objection", "decision":
        rows = city.run(f"row list {TAX}/{table} --json")
        check("TF-1001" in rows and not re.search("print run|Cave", rows), f"no text in {table}")
    says(*city.letters("tax-notice", "bill:TF-1001", LEA), "<b>Cave")
    says(*city.letters("tax-notice", "bill:TF-1001"), "À payer 600,00", f"29 mai {YEAR} 186,67",
         f"29 juillet {YEAR} 206,66", f"dégrèvement le 4 mai {YEAR} : <b>Cave")
    equal([cents for cents, *_ in city.dues(LEA, LEA)["TF-1001"]], [18667, 20667, 20666],
          "relief lowers the first instalment")
    story.submit(both, TAX, "supplement", id="TF10", of="TF-1002", amount="40 EUR", reason="Abri")
    [supplement] = city.letters("tax-notice", f"{YEAR}-05-04")
    says(supplement, "complète l’avis TF-1002", "À payer 40,00")


def summer(city, reference):
    city.guide("bank export")
    [order] = city.work.glob("bank/*.xml")
    equal([debit.cents for debit in city.bank.take(str(order))], [99681, 48980, 7905],
          "one file debits what is due from those with a mandate")
    says(city.run(f"letter write tax-notice {TAX} bill:TF-1002"), "1 letter, 996.81 EUR")
    [debited] = city.letters("tax-notice", "bill:TF-1002")
    says(debited, "À payer 996,81", "Nous prélèverons 996,81", "RUM-1002")
    [(cents, ordered_for, *how)] = city.dues(OMAR, OMAR)["TF-1002"]
    equal([cents, *how], [99681, "debit", "ordered"], "an open order is what he pays")
    check(f"<ReqdColltnDt>{ordered_for}<" in order.read_text("utf-8"), "on the day of the file")
    says(city.run(f"submit {TAX} spread --as {OMAR} --arg id=TF-1002 "
                  """--arg 'parts=[{"no":1},{"no":2}]'""", 1, OMAR), "already on its way")
    city.story.submit([OFFICE, CONTROLLER], TAX, "relieve", id="TF-1004", amount="9.05 EUR",
                      reason="Remise")
    says(city.guide("bank export"), "collects 79.05 EUR from TF-1004, who now owes 70.00 EUR")
    says(*city.letters("tax-notice", "bill:TF-1004"), "À payer 70,00", "Nous prélèverons 79,05",
         "9,05 € de plus")
    city.go("06-04")
    day, account = datetime.date(YEAR, 5, 28), play_bank.iban("FR", 9)
    city.bank.receive(day, 10000, account, f"taxe {reference[:4].lower()} tf10 01 merci")
    city.bank.receive(day, 1111, account, f"{reference[:4]} TF10 02")
    city.bank.charge(day, 450)
    city.bank.write(str(city.work / "statement.xml"))
    says(city.guide("bank import", code=1), "@fees", "names nothing")  # not TF10 or TF-1002
    city.go("06-06")
    city.guide("letter write tax-reminder")
    [reminder] = city.pages("reminders.pdf")
    says(reminder, "Léa Martin", "Frais de relance 7,50", "Déjà payé -100,00",
         "Échéances suivantes -413,33", "À payer 94,17")
    equal(city.dues(LEA, LEA)["TF-1001"][0], (9417, f"{YEAR}-06-29", "transfer", "overdue"),
          "arrears that she paid only on 5 July would make her next instalment late")
    city.run(f"letter write tax-reminder {TAX} --original --out sent")
    equal(city.pages("sent/reminder-TF-1001-1.pdf"), [reminder], "the archive has the reminder")
    check(not city.letters("tax-reminder", f"{YEAR}-06-07"), "a later run does not repeat it")
    says(*city.letters("tax-notice", "bill:TF-1002"), "Déjà payé -996,81", "À payer 0,00")
    says(*city.letters("tax-notice", "bill:TF-1004"), "Déjà payé -79,05", "Dont trop-perçu 9,05")


def corrected_list(city):
    """Office and controller each sign the list with their own key."""
    city.go("08-20")
    (city.work / "corrections.csv").write_text(
        "id;no;base;reason\nTF-1001;1;1 200,00;Surface\nTF-1003;1;1 880,00;Garage\n")
    says(city.guide(r"request import \S+ corrections.csv"), "only the values were checked")
    city.guide(f"request sign corrections.jsonl --as {OFFICE}")
    says(city.guide("submit corrections.jsonl$", code=2), "line 1", "1 of 2 signatures")
    says(city.guide("submit corrections.jsonl --dry-run", party=CONTROLLER),
         "2 would be accepted, 0 rejected")
    signed = (city.work / "corrections.jsonl").read_text()
    (city.work / "forged.jsonl").write_text(signed.replace("Garage", "Abri"))
    says(city.run(f"request sign forged.jsonl --as {CONTROLLER}", 2, CONTROLLER), "line 2",
         "changed")
    says(city.guide(f"request sign corrections.jsonl --as {CONTROLLER}", party=CONTROLLER),
         "Surface")
    for _ in range(2):
        city.guide("submit corrections.jsonl$", party=CONTROLLER)
    says(city.guide("submit corrections.jsonl --dry-run", 1, CONTROLLER), "line 2: ",
         "not the next correction", "0 would be accepted, 2 rejected")
    supplement, lower, higher = city.letters("tax-notice", f"{YEAR}-08-20")
    says(lower, "rectifiée de 600,00 € à 290,00 €. Motif : Surface", "base 1 200,00")
    check("excédent" not in higher, "only a lowered tax speaks of a refund")
    check("Majorations" not in lower, "the lower tax was paid in time for the first penalty")
    says(higher, "de 489,80 € à 520,80 €", "avis COR100001")
    says(supplement, "complète l’avis TF-1003. Motif : Garage", "Déjà payé -9,05", "À payer 21,95")
    equal(city.letters("tax-notice", "bill:COR100001"), [supplement], "also if printed alone")
    says(*city.letters("tax-reminder", "bill:TF-1001"), "Motif : Surface")


def write_off(city):
    city.story.submit([OFFICE, CONTROLLER], TAX, "write_off", ref="D-1", who="COR100001",
                      amount="11 EUR", grounds="Faillite")
    says(*city.letters("tax-notice", "bill:COR100001"), "Admis en non-valeur -11,00",
         "À payer 10,95", "Nous ne recouvrons plus")


def debit_ends(city):
    """Omar is told of a direct debit. Then its amount, his mandate and its day change."""
    def waiting():
        city.date_records("notice-TF-9*")
        report = json.loads(city.run(f"letter list-waiting {TAX} --mark-outdated --json"))
        [letter] = [one for one in report["letters"] if one["number"] == "TF-9"]
        return letter.get("outdated", False), "TF-9" in [one["case"] for one in
                                                         report["to_correct"]]

    def write():
        city.run(f"letter write tax-notice {TAX} bill:TF-9 --lang fr --pdf again.pdf")
        return " ".join(city.pages("again.pdf"))

    def relieve(no):
        city.story.submit([OFFICE, CONTROLLER], TAX, "relieve", id="TF-9", amount="20 EUR",
                          reason="Remise", no=no)

    def export(day="10-04"):
        report = city.run(f"bank export {TAX} --due {debit_day(day)} --only collect --out ends")
        return re.findall(r"DD\d{6}-\d+-\w+", report)[-1]

    def versions():
        return len(list(city.work.glob("directory/*/issued/??/notice-TF-9*.json")))

    city.story.submit(OFFICE, TAX, "assess", id="TF-9", payer=OMAR, kind="land", base="2200 EUR",
                      base_day=f"{YEAR}-01-01", object="AB 9")
    says(write(), "Nous prélèverons 620,00")
    equal(waiting(), (False, False), "a new notice is current")
    relieve(1)
    equal(waiting(), (True, False), "one whose debit has changed is outdated")
    says(write(), "Nous prélèverons 600,00", "réduite de 20,00")
    before, batch = versions(), export()
    write()
    equal(versions(), before, "the order that it announces makes no new version")
    relieve(2)
    says(write(), "Nous prélèverons 600,00")
    equal(waiting(), (False, False), "a notice may state an order that takes too much")
    city.run(f"bank withdraw {TAX} {batch} --reason MS03 TF-9")
    batch = export()
    equal(waiting(), (True, True), "the office learns that another amount is ordered")
    equal(city.dues(OMAR, OMAR)["TF-9"],
          [(58000, str(debit_day("10-04")), "debit", "ordered", "returned")],
          "he still reads that the last debit has failed")
    says(city.run(f"letter print {TAX} notice-TF-9+{versions()} --pdf post.pdf", 1), "have changed")
    says(write(), "Nous prélèverons 580,00")
    equal(waiting(), (False, False), "until it has written to him")
    city.run(f"bank withdraw {TAX} {batch}")
    city.run(f"directory edit {TAX} {OMAR} --set mandate= --set signed=")
    equal(waiting(), (True, True), "the office learns that he must now transfer")
    says(write(), "Merci de virer 580,00", "ne sera pas prélevée")
    equal(waiting(), (False, False), "until it has written to him")
    relieve(3)
    says(write(), "Merci de virer 560,00", "ne sera pas prélevée")
    city.run(f"directory edit {TAX} {OMAR} --set mandate=NEW-1 --set signed={YEAR}-08-20")
    equal(waiting(), (True, True), "the office learns that he must not transfer after all")
    says(write(), "Nous prélèverons 560,00")
    equal(waiting(), (False, False), "until it has written to him")
    city.run(f"directory confirm {TAX} {OMAR} --iban {play_bank.iban('FR', 2)}", party=CONTROLLER)
    later = export("10-11")
    equal(waiting(), (True, False), "a later debit needs no letter")
    write()
    city.run(f"bank withdraw {TAX} {later}")
    export()
    equal(waiting(), (True, True), "an earlier one does")


def strangers_payment(city):
    city.story.submit(OFFICE, TAX, "bank_received", ref="S1", who="TF10", amount="30 EUR",
                      booked=f"{YEAR}-08-01")
    city.run(f"bank import {TAX} --assign S1=TF-1001", code=1)
    last_day = debit_day("09-03")  # like a debit, the term moves from a weekend to Monday
    says(city.run(f"row list {TAX}/payment --where ref=S1 --json"), str(last_day))
    city.run(f"letter write tax-notice {TAX} bill:TF10 --lang fr --pdf moved.pdf")
    says(" ".join(city.pages("moved.pdf")), "par erreur un paiement de 30,00",
         f"au plus tard le {last_day.day} septembre")

    city.story.submit(OFFICE, TAX, "assess", id="TF-8", payer=LEA, kind="land", base="2200 EUR",
                      base_day=f"{YEAR}-01-01", object="AB 8")
    write = f"letter write tax-notice {TAX} bill:TF-8 --lang fr --pdf moved.pdf"
    city.run(write)
    city.story.submit(OFFICE, TAX, "bank_received", ref="S2", who="TF-8", amount="30 EUR",
                      booked=f"{YEAR}-08-20")
    city.run(f"bank import {TAX} --assign S2=TF-1001", code=1)
    city.run(write)
    says(" ".join(city.pages("moved.pdf")), "par erreur", "réglée au plus tard le 4 octobre")
    equal(len(list(city.work.glob("directory/*/issued/??/notice-TF-8*.json"))), 2,
          "that is a new version, although the amount is the same again")


def refunded_payment_undone(city):
    city.go("11-15")
    submit = city.story.submit
    submit(OFFICE, TAX, "assess", id="TF-7", payer="annecy.c2001", kind="land", base="2200 EUR",
           base_day=f"{YEAR}-01-01", object="AB 7")
    submit(OFFICE, TAX, "bank_received", ref="S3", who="TF-7", amount="700 EUR",
           booked=f"{YEAR}-11-14")
    submit(OFFICE, TAX, "bank_order", batch="R7", way="pay", due=f"{YEAR}-11-20", whom=["TF-7"])
    submit(OFFICE, TAX, "bank_returned", ref="S4", of="S3", booked=f"{YEAR}-11-14", misbooked=True)
    city.run(f"letter write tax-notice {TAX} bill:TF-7 --lang fr --pdf moved.pdf")
    text = " ".join(city.pages("moved.pdf"))
    says(text, "réglée au plus tard le 30 décembre", "sur un paiement annulé")
    check("Déjà payé" not in text, "a refund that she owes again is not called a payment")


def failed_debits(city):
    """The import says how to tell Omar, after a rejection and after a return."""
    def order(day="10-04"):
        city.run(f"bank export {TAX} --due {debit_day(day)} --only collect --out failed")
        path = str(max(city.work.glob("failed/*.xml"), key=os.path.getmtime))
        return path, city.bank.read(path)[0]

    def advised(file, is_too_late):
        said = city.run(f"bank import {TAX} {file}")
        equal(waits_for_letter(city, "TF-9"), is_too_late, "a task, if he must now transfer")
        city.run(re.search("debit has failed for .*: concordat (letter write .*)", said)[1]
                 + " --lang fr")
        says(city.pages("letter.pdf")[0], "Omar")

    _, batch = order()
    (city.work / "report.xml").write_text(play_bank.status_report(batch, "10", "AM04"))
    advised("report.xml", is_too_late=False)
    path, batch = order()
    city.go(f"{batch.day:%m-%d}")
    city.bank.give_back(city.bank.take(path)[-1], batch.day)
    advised(city.bank.write(str(city.work / "return.xml"), batch.day, batch.day), is_too_late=True)

    def debited():
        day = batch.day + datetime.timedelta(7)
        report = city.run(f"bank export {TAX} --due {day} --dry-run --json")
        return [order["who"] for one in json.loads(report.splitlines()[0])["batches"]
                for order in one["orders"]]

    [(_, _, method, *_)] = city.dues(OMAR, OMAR)["TF-9"]
    equal(method, "transfer", "no debit can be in time any more, so he must transfer")
    letter = " ".join(city.pages("letter.pdf"))
    says(letter, "Merci de virer 560,00", "n’a pas exécuté notre prélèvement", "reste valable")
    check("Ne virez pas" not in letter and "ne sera pas prélevée" not in letter,
          "the letter does not contradict itself")
    equal(waits_for_letter(city, "TF-9"), False, "the letter ends the task")
    check("TF-9" not in debited(),
          "he is not debited on top of his transfer")
    city.go("10-08")
    equal(city.dues(OMAR, OMAR)["TF-9"][0][1], str(batch.day + datetime.timedelta(14)),
          "he has 14 days from the return")

    # No export orders a debit from somebody who was asked to transfer.
    city.story.submit(OFFICE, TAX, "bank_order", batch="THIRD", way="collect",
                      due=debit_day("11-03"), whom=["TF-9"])
    _, batch = order("11-03")
    city.go(f"{batch.day:%m-%d}")
    (city.work / "report.xml").write_text(play_bank.status_report(batch, "10", "AM04"))
    city.run(f"bank import {TAX} report.xml")
    check("TF-9" not in debited(),
          "nor is he debited on top after a rejection for lack of funds on the due date")

    again = debit_day("11-10")
    city.story.submit(OFFICE, TAX, "bank_order", batch="AGAIN", way="collect", due=again,
                      whom=["TF-9"])
    (city.work / "report.xml").write_text(
        play_bank.report_of(batch, "10", f"{batch.day}T09:00:00Z", ["ACSC"]))
    city.run(f"bank import {TAX} report.xml", 1)
    says(city.run(f"bank export {TAX} --due {again} --only collect --out failed"),
         "repeats the withdrawn order", "ask the bank before you upload it")


def waits_for_letter(city, bill):
    city.date_records(f"notice-{bill}*")
    report = json.loads(city.run(f"letter list-waiting {TAX} --json"))
    return bill in [one["case"] for one in report["to_correct"] if one["change"] == "transfer"]


def interrupted_print(city, command):
    """Presses Ctrl-C at the first sign of progress, and returns what the terminal shows."""
    screen, terminal = pty.openpty()
    shown = b""
    with subprocess.Popen([os.path.abspath(city.bench.cli), *command.split()], cwd=city.work,
                          env=city.environment(), stderr=terminal, start_new_session=True,
                          preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as run:
        os.close(terminal)
        while b"50 letters" not in shown:
            shown += os.read(screen, 4096)
        os.killpg(run.pid, signal.SIGINT)
        equal(run.wait(120), -signal.SIGINT, "the command ends by the signal")
    shown += os.read(screen, 4096)
    os.close(screen)
    return shown.decode()


def large_print(city):
    city.go("08-21")
    rows = "".join(f"R-{n};{LEA};900;R{n}\n" for n in range(1, 150))
    (city.work / "large.csv").write_text(f"id;payer;base;object\n{rows}")
    city.run(f"request import {TAX} large.csv --event assess --arg kind=land "
             f"--arg base_day={YEAR}-01-01")
    city.story.submit(OFFICE, TAX, "assess", id="R-150", payer="annecy.c1020", kind="land",
                      base="900 EUR", base_day=f"{YEAR}-01-01", object="R150")
    command = f"letter write tax-notice {TAX} {YEAR}-08-21 --lang fr"
    (city.work / "locked").mkdir(0o500)
    obeys_modes = "setpriv --bounding-set=-dac_override" if os.geteuid() == 0 else ""
    says(city.run(f"{command} --out locked", 2, prefix=obeys_modes), "cannot write locked")
    [folder] = (path.parent for path in city.work.glob("directory/*/issued"))
    modes = {path: path.stat().st_mode for path in (folder, *folder.iterdir())}
    for path, mode in modes.items():
        path.chmod(mode & ~0o222)
    says(city.run(f"{command} --pdf large.pdf", 2, prefix=obeys_modes), "could not be archived")
    for path, mode in modes.items():
        path.chmod(mode)
    check(not list(city.work.glob("directory/*/issued/??/notice-R-*")), "and nothing was issued")
    shown = interrupted_print(city, f"{command} --pdf large.pdf")
    issued = len(list(city.work.glob("directory/*/issued/??/notice-R-*.json")))
    says(shown, "interrupted; run the same command again", f"before the failure: {issued};")
    report = json.loads(city.run(f"{command} --pdf large.pdf --json").splitlines()[0])
    equal([report[count] for count in ("letters", "reprinted", "issued", "incomplete")],
          [150, issued, 149 - issued, 1], "the next run issues the rest, if it has an address")
    printed = [re.search(r"\bR-\d+", page)[0] for page in city.pages("large.pdf")]
    city.date_records("notice-R-*")
    waiting = re.findall(r"^notice-(R-\d+)", city.run(f"letter list-waiting {TAX}"), re.M)
    equal(printed, [*waiting, "R-150"], "the print file has the order of the list for the post")
    says(city.run(f"letter write tax-notice {TAX} bill:R-150 --pdf x.pdf"),
         "1 of them written but not issued")


def instalments_after_an_order(city):
    """The contract of release 0.4 accepts them, and the bank takes the whole tax all the same."""
    old, office, collector = "city.tax", "tax.office", "tax.collector"
    submit, due = city.story.submit, debit_day("10-04")
    city.story.register(office, collector, "council.dam")
    city.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/released/0.4/tax.rules")
    submit(["council.dam", office], old, "set_rate", kind="land", since=f"{YEAR}-01-01",
           part="10 pct", free="0 EUR")
    submit(office, old, "assess", id="T", payer=OMAR, kind="land", base_day=f"{YEAR}-01-01",
           base="4000 EUR")
    submit(collector, old, "bank_order", batch=f"DD{due:%y%m%d}-1-000000", way="collect", due=due,
           whom=["T"])
    submit(OMAR, old, "spread", id="T", parts=[{"no": 1}, {"no": 2}])
    equal(city.dues(OMAR, OMAR, old), {"T": [(40000, str(due), "debit", "ordered")]},
          "he is told what the bank will take, not what he has chosen")


def credit_after_a_discharge(city):
    """The contract refunds it, since the debt is waived. The list has no account of hers."""
    payer, submit = "annecy.c2000", city.story.submit
    for bill in "W-1", "W-2":
        submit(OFFICE, TAX, "assess", id=bill, payer=payer, kind="land", base="1200 EUR",
               base_day=f"{YEAR}-01-01", object=bill)
    submit([OFFICE, CONTROLLER], TAX, "write_off", ref="D-2", who="W-1", amount="310 EUR",
           grounds="Effacement", waived=True)
    submit(OFFICE, TAX, "pay", ref="W", id="W-2", paid="330 EUR")
    equal(city.dues(payer), {"W-1": [(-2000, None, "carried", "no_account")], "W-2": []},
          "a waived debt withholds no credit")


def main(bench, _args):
    city = City(bench)
    reference = spring(city)
    sent = reprints(city)
    corrections(city)
    check(notice(city, "--original") == sent, "the original outlives a reissue and a relief")
    summer(city, reference)
    corrected_list(city)
    write_off(city)
    debit_ends(city)
    instalments_after_an_order(city)
    strangers_payment(city)
    large_print(city)
    failed_debits(city)
    credit_after_a_discharge(city)
    refunded_payment_undone(city)


if __name__ == "__main__":
    harness.main(main)
