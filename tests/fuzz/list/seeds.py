#!/usr/bin/env python3
"""seeds.py events FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import sys
from pathlib import Path

SEEDS = [
    "0Title\nMitgliedsnummer;PRM;Preis (€/kWh);Seit;Richtung\n01a;5;0,12;1.2.2026;made\nPMO\n",
    '4meter,amount,rate,n,paid,kind,ref\na,"1,250.00 EUR",5 %,1.000,yes,land,1E+3\nTotal,1\n',
    "0x € 1.000, 2 Mio. EUR\nmeter;amount;heat_kwh;Unit;price (ct/100 kWh)\n;k€\na;1;2;kWh;3\n",
    "0Times in hours\nmeter;minutes;unit;max days\na;1.30;h;2 weeks\nb;2u30;;48:00\n",
    "3who;no\na;3\nb;1\na;1\na;2\na;4\n",
    "0party;Vorname;Name;Straße;Nr.;Land;IBAN;Mandatsdatum\nm1;Ida;Berg;Am Bach;4;AT;;1.2.2026\n",
]
WORDS = ["04/11/2026", "1.250", "E-05", "supplier", "party", " in ", "parts", "[1]"]

for number, seed in enumerate(SEEDS):
    Path(sys.argv[2], str(number)).write_text(seed, "utf-8")
Path(sys.argv[2] + ".dict").write_text("".join(f'"{word}"\n' for word in WORDS))
