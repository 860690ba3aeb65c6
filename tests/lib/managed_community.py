"""An energy community that its manager runs with her own key."""
import datetime
import json
from decimal import Decimal
from pathlib import Path
from zoneinfo import ZoneInfo

import harness
import play_bank
from harness import check, equal
from reading_gaps import excuse_all
from template_files import key

ZONE = ZoneInfo("Europe/Vienna")


def meter_id(meter):
    return f"AT0030000000000000000000000900{int(meter[0] == 'p')}{meter[1:]}"


class Community:
    def __init__(self, bench, name, readings):
        self.bench, self.name, self.readings = bench, name, readings
        self.home = Path(bench.folder, name)
        self.contract, self.manager = f"solar.{name}", f"{name}.office"
        self.list = self.home / "members.csv"
        self.commands = 0

    def run(self, *words, code=0):
        self.commands += 1
        return self.bench.run(*map(str, words), profile=f"{self.home}/profile.json", code=code)

    def excuses(self):
        """Not counted, because a manager with whole months needs none."""
        return excuse_all(lambda *words: self.bench.run(
            *words, profile=f"{self.home}/profile.json"), self.contract)

    def approve(self, institution):
        if "registry.holds" not in self.bench.run("contract", "list").stdout:
            self.bench.run("contract", "deploy", f"{harness.ROOT}/contracts/holds.rules")
        self.bench.run("party", "add", self.manager, "--as", f"{institution}.officer",
                       "--key", f"{self.home}/{self.manager}.key.pub")
        number = str(self.bench.json("proposal", "new", "contract",
                                     f"{self.home}/{self.name}.rules",
                                     *key(self.bench, institution))["proposal"]["number"])
        origin = self.bench.json("proposal", "show", number)["difference"]["provenance"]
        check((origin["status"], origin["policy"]) == ("verified", "template"),
              "voters can verify the contract and its read policy")
        self.bench.run("proposal", "vote", number, "yes", *key(self.bench, "energie"))

    def store(self):
        self.run("directory", "store", self.contract, self.list)

    def fill_in(self):
        header, organiser, supplier = self.list.read_text("utf-8").splitlines()
        address = "Feldweg 1;4020;Linz;AT;ATU12345675;123;Kleinunternehmer"
        rows = [header, f"{supplier};Strom AG;{address}",
                f"{organiser};Verein;{address};{play_bank.iban('FR', 99)};;;DE98ZZZ09999999999"]
        for meter in next(iter(self.readings.values())):
            first = min((t for t, row in self.readings.items() if row[meter]), default=1669849200)
            n = int(meter[1:]) + (50 if meter[0] == "p" and meter != "p01" else 0)
            rows.append(f"{n:03};Huber {n};{address};{play_bank.iban('FR', n)};M-{n};15.09.2022;;"
                        f"{meter_id(meter)};{'0,12' if meter[0] == 'p' else ''};"
                        f"{datetime.datetime.fromtimestamp(first, ZONE):%d.%m.%Y}")
        self.list.write_text("\r\n".join(rows), "utf-8")
        (self.home / "october.csv").write_text("ts_utc,meter,wh\n" + "".join(
            f"{datetime.datetime.fromtimestamp(t, ZONE).isoformat()},{meter_id(m)},{wh}\n"
            for t, row in self.readings.items() for m, wh in row.items() if wh))

    def settle(self, vat):
        self.fill_in()
        done = self.run("community", "import", "members", self.contract, self.list)
        check("not used" not in done.stderr, "every column of the blank list is understood")
        self.run("community", "import", "readings", self.contract, self.home / "october.csv",
                 "--points", self.list, "--as", self.manager)
        self.store()
        self.run("community", "close", self.contract, "2022-10", *self.excuses())
        bills = self.run("invoice", "write", self.contract, "2022-10",
                         "--out", self.home, "--json").stdout
        self.run("bank", "export", self.contract, "--only", "collect",
                 "--due", datetime.date.today() + datetime.timedelta(30), "--out", self.home)
        self.check_results([json.loads(line) for line in bills.splitlines()], vat)

    def check_results(self, bills, vat):
        lines = [line for bill in bills if bill["party"].startswith(self.contract)
                 for invoice in bill["bought"] for line in invoice["lines"]]
        equal({float(line["vat_pct"]) for line in lines}, {vat}, f"bills charge {vat}% VAT")
        shared = sum(min(sum(Decimal(wh or 0) for m, wh in row.items() if m[0] == side)
                         for side in "cp") for row in self.readings.values())
        billed = sum(line["mwh"] for line in lines if line["kind"] == "local")
        check(billed == shared * 1000, f"they add up to the {shared} Wh that could be shared")
        page = next(self.home.glob(f"2022-10-{self.contract}.m2-*.html")).read_text("utf-8")
        debits = "".join(path.read_text() for path in self.home.glob("*.xml"))
        check(all(name in text for name in ("Huber 2", "Verein") for text in (page, debits))
              and play_bank.iban("FR", 2) in debits, "bill and debit file name both sides")
