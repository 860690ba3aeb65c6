"""A manager sets up her community and bills a month in seven commands, with her key alone and under
strict reads. With --data real, the readings are a real community's October."""
import csv
import datetime
import json
import os
import pty
import re
import subprocess
from pathlib import Path

import harness
import own_statements
from harness import check, equal
from managed_community import ZONE, Community

NOON = int(datetime.datetime(2022, 10, 4, 12, tzinfo=ZONE).timestamp())
# Member 1 has a meter in each direction.
SMALL = {NOON + 900 * i: {"c01": "1000", "c02": "2000", "c03": "1500", "p01": "3000"}
         for i in range(16)}


def real_october():
    with open(harness.real_readings(), encoding="utf-8") as f:
        return {int(row["ts"]): {m: wh for m, wh in row.items() if len(m) == 3}
                for row in csv.DictReader(f)
                if datetime.datetime.fromtimestamp(int(row["ts"]), ZONE).month == 10}


def first_community(bench, readings):
    c = Community(bench, "sonnental", readings)
    bench.run("party", "write-profile", c.manager, "--dir", str(c.home))
    c.run("community", "new", c.name, "--dir", c.home, "--country", "AT", "--title",
          "EEG Sonnental: Süd", "--effective", "2022-10-01", "--vat", "19", "--fee", "0,01")
    c.approve("ville")
    c.settle(19)
    check(c.commands == 7, "the manager ran seven commands")
    history = c.run("ledger", "watch", "--contract", c.contract, "--json").stdout
    check(f"{c.contract}.m2" in history and not re.search("Huber|Feldweg|AT00300|FR[0-9]", history),
          "the ledger has pseudonyms only")
    return c


def answer(bench, command, answers):
    keyboard, terminal = pty.openpty()
    os.write(keyboard, answers)
    done = subprocess.run([bench.cli, *command, "--profile", bench.role("enedis")], stdin=terminal,
                          capture_output=True, text=True, timeout=120, check=False)
    os.close(keyboard)
    os.close(terminal)
    return done


def selling_producers(bench):
    home = Path(bench.folder, "lyon")
    command = ["community", "new", "lyon", "--no-key", "--dir", str(home)]
    answer(bench, command, b"producers\nfr\nLyon\n2022-10-01\n\n0\n\n\n\n\nart. 293 B\n\n")
    example = bench.run(*command, "--seller=producers").stdout
    check("close_sale" in example, "the example has a producer's invoice")
    check("not accepted" not in example, "and runs to its end")
    text = (home / "lyon.rules").read_text("utf-8")
    check(re.search(r'parameter seller:.*= "producers"', text), "the questions lead to community")
    check(re.search(r'parameter exemption:.*= "art. 293 B"', text), "and ask why there is no VAT")
    check("Accise" in (home / "members.csv").read_text("utf-8"), "its list has sellers' columns")


def second_community(bench):
    """Set up on a terminal, with one wrong answer."""
    c = Community(bench, "beauval", SMALL)
    command = ["community", "new", c.name, "--dir", str(c.home)]
    done = answer(bench, command, b"\nfr\nBeauval\n2022-10-04\n2022-10-01\n\n10\n" + b"\n" * 6)
    check(done.returncode == 0 and "first of a month" in done.stderr, "it asks until it is right")
    c.list.write_bytes(c.list.read_bytes().replace(b"PMO", b"pmo"))
    kept = {path: path.read_bytes() for path in (c.list, c.home / f"{c.manager}.key")}
    check("--vat" in c.run(*command, "--json", "--vat", "1 pct; term x", code=2).stderr,
          "a wrong option is named")
    again = c.run(*command, "--json", "--vat", "5,5 %").stdout
    check("Europe/Paris" in again and all(p.read_bytes() == old for p, old in kept.items()),
          "a second run keeps the key, the list and the other settings")
    c.approve("social")
    c.settle(5.5)
    return c


def mistyped_price(bench):
    said = subprocess.run(
        [bench.cli, "community", "new", "bach", "--dir", f"{bench.folder}/bach", "--country=AT",
         "--title=Bach", "--effective=2022-10-01", "--vat=20", "--price=14", "--fee=0",
         "--monthly-fee=1", "--profile", bench.role("enedis")], stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout
    last = said.splitlines()[-1]
    check("violates" in last and not Path(bench.folder, "bach/bach.rules").exists(),
          f"the output ends with the refusal: {last}")


def settings_of_solar(bench):
    path = Path(bench.folder, "old.yaml")
    path.write_text("name: solar.old\neffective: 2022-10-01\nterms: {member_fee: 0.01 EUR/kWh}\n")
    command = ["community", "new", "old", "--no-key", "--country=AT", f"--settings={path}",
               f"--dir={bench.folder}/old"]
    check("--seller producers" in bench.run(*command, code=2).stderr,
          "settings without a price do not sell at the sample's")
    bench.run(*command, "--seller=producers")


def separation(bench, first, second):
    home, member = f"{bench.folder}/home", f"{first.contract}.m2"
    bench.run("party", "write-profile", member, "--dir", home)
    bench.run("key", "new", member, "--out", f"{home}/{member}.key")
    bench.run("party", "add", member, "--key", f"{home}/{member}.key.pub", "--as", "ville.officer")
    for folder, own, other in ((home, first, second), (first.home, first, second),
                               (second.home, second, first)):
        for table in ("daily", "document", "point"):
            seen = [bench.lines("row", "list", c.contract, table, code=(0, 1),
                                profile=f"{folder}/profile.json") for c in (own, other)]
            equal([any("key" in row for row in rows) for rows in seen], [True, False],
                  f"{Path(folder).name} reads {table} in {own.name} only")
    again = json.loads(first.run("community", "import", "members", first.contract, first.list,
                                 "--json").stdout)
    check(again["there"] == 4 and {"party": member, "name": "Huber 2"} in again["people"],
          "importing the list again changes nothing")


def pdf_pages(path):
    return subprocess.check_output(["pdftotext", path, "-"], encoding="utf-8").split("\f")[:-1]


def invitations(bench, c):
    codes = c.home / "codes.csv"
    c.list.write_text(c.list.read_text("utf-8").replace("Huber 3", "=1+1"), "utf-8")
    command = ["party", "invite-all", str(c.list), "--contract", c.contract,
               "--as", "ville.officer", "--pdf", str(c.home / "letters.pdf"), "--out"]
    bench.run(*command, str(c.list), code=2)
    counts = [bench.json(*command, str(codes), *more)["invited"] for more in (["--dry-run"], [],
                                                                              [])]
    rows = list(csv.DictReader(codes.read_text("utf-8-sig").splitlines()))
    check(counts == [2, 2, 0] and [row["name"] for row in rows] == ["Huber 1", "'=1+1"]
          and codes.stat().st_mode & 0o077 == 0, "members without a key are invited, once")
    pages = pdf_pages(c.home / "letters.pdf")
    check(len(pages) == 2 and all(row["code"] in page and row["name"].lstrip("'") in page
                                  for row, page in zip(rows, pages)),
          "each gets a letter, which a repeated run does not erase")
    command = ["party", "invite", rows[0]["party"], "--as", "ville.officer", "--lang", "nl",
               "--people", str(c.list), "--contract", c.contract, "--pdf"]
    bench.run(*command, str(c.home / "missing" / "one.pdf"), code=(1, 2))
    again = bench.json(*command, str(c.home / "one.pdf"))
    [page] = pdf_pages(c.home / "one.pdf")
    check(again["code"] in page and "Beste Huber 1" in page and again["other_keys"] == 1,
          "one person gets a letter, and a wrong path creates no code")


def main(bench, args):
    readings = real_october() if args.data == "real" else SMALL
    bench.up(3, election_ms=3000)
    mistyped_price(bench)
    settings_of_solar(bench)
    selling_producers(bench)
    first = first_community(bench, readings)
    if args.data != "real":
        separation(bench, first, second_community(bench))
        own_statements.run(first)
        invitations(bench, first)


if __name__ == "__main__":
    harness.main(main, data="generated")
