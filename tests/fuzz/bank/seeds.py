#!/usr/bin/env python3
"""seeds.py camt FOLDER: statements of the tests' bank in each style, and their words."""
import datetime
import importlib
import os
import re
import sys
import zipfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../integration"))
play_bank = importlib.import_module("play_bank")

ANN = "DE89370400440532013000"


def main() -> None:
    folder = sys.argv[2]
    day = datetime.date(2026, 8, 17)
    words = set()
    for style in play_bank.STYLES:
        bank = play_bank.Bank("FR1420041010050500013M02606", style)
        debits = [play_bank.Payment(100 * n, ANN, "A", "c01", f"DD1-{n}", f"M-{n}") for n in (1, 2)]
        bank.book(day, "PMNT IDDT ESDD", debits, batch="DD1")
        bank.give_back(debits[0], day, fee=30)
        bank.receive(day, 5, ANN, "c01")
        with open(bank.write(os.path.join(folder, style)), encoding="utf-8") as f:
            words.update(re.findall(r"</?\w+>|[\w.-]{2,}", f.read(), re.ASCII))
    with zipfile.ZipFile(os.path.join(folder, "zip"), "w") as archive:
        archive.write(os.path.join(folder, "fr"), "a.xml")
    with open(folder + ".dict", "w", encoding="utf-8") as f:
        f.writelines(f'"{word}"\n' for word in sorted(words))


if __name__ == "__main__":
    main()
