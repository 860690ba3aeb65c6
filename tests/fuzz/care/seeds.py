#!/usr/bin/env python3
"""seeds.py TARGET FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import sys
from pathlib import Path

SCHEME = """name: a
title: A
zone: UTC
effective: 2026-01-01
laws: [Wlz, SGB XI]
payer: p
board: b
contracts: {care: a.pgb}
funders:
  f: {officers: {o: 2030-01-01}, attests: [parent], until: 2030-01-01}
  g:
rates: {Wlz: {formal: [1.50 EUR/h from 2026-01-01, 2 EUR/h from 2027-01-01]}}
holidays: {2027-01-01: New Year}
people: a.csv
terms: {care: {carer_weeks: [1, 2 from 2027-01-01]}}
parties: {p: {institution: i, key: p.pub}}
"""
SCHEME_WORDS = [" from 2028-01-01", "---", "&a ", "*a", "court", "checker", "informal",
                "care-office"]
CASELOADS = [
    "Cliëntnr;Naam;BSN;Budgetnr;Wet;Budget van;Budget t/m;Budget (x 1.000);Besteed;Betaald t/m;"
    "Verhuist naar\n1;A;5;B1;Wlz;1-1-2027;31-12-2027;18,5;250,-;31-01-2027;g\n",
    "Client no,Contract no,Carer no,Kind,Rate,Unit,Care,Hours per month,"
    "Contract start,Contract end\n"
    "id:p,Z1,5,formal,20.50,hour,a+b,12:30,2027-01-01,\n"
    ",Z1,5,formal,21,h,a,8,2027-02-01,2027-09-30\n",
    "Klientnr;Sterbedatum;Vertreternr;Beziehung;Vertreter bis\n1;2.1.2027;2;Vormund;1.1.2050\n",
]
CASELOAD_WORDS = ["id:", "111222333", "9999-12-31", " per ", "IBAN", "04/11/2026", "1.250"]
VISITS = [
    "0Cliëntnummer;Datum;Uren;Uurtarief;Bedrag;Zorgsoort\n7;15-02-2027;1,75;€ 20,00;35;zorg\n",
    "0In hours\nClient,Date,Duration,Unit\n7,2027-02-15,2:30,h\n7,2027-02-16,2u30,\nSum,,5\n",
    "1Agreement;Datum;Van;Tot;Pauze;Duur\nA;2026-10-24;22.00;6:00;30;510\n",
    "2Client;Start;End;Received\n7;2026-10-25T02:30:00+02:00;25.10.2026 09:00;2026-11-02\n",
    "3Klient;Tag;Dauer\n;;Std.\n7;03/02/2027;1.30\n",
]
VISIT_WORDS = ["(h.mm)", " min", "decimal", "24:00", "1E-05", "9999-12-31", "0001-01-01", " in "]
SEEDS, WORDS = {"visits": (VISITS, VISIT_WORDS),
                "scheme": ([SCHEME], SCHEME_WORDS),
                "caseload": (CASELOADS, CASELOAD_WORDS)}[sys.argv[1]]

for number, seed in enumerate(SEEDS):
    Path(sys.argv[2], str(number)).write_text(seed, "utf-8")
Path(sys.argv[2] + ".dict").write_text("".join(f'"{word}"\n' for word in WORDS))
