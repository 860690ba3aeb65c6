#!/usr/bin/env python3
"""seeds.py scheme FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import sys
from pathlib import Path

SCHEME = """name: a
title: A
zone: UTC
effective: 2026-01-01
upgrade_from: 2026-01-01
exact_reads: true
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
WORDS = [" from 2028-01-01", "---", "&a ", "*a", "court", "checker", "informal", "care-office"]

Path(sys.argv[2], "scheme").write_text(SCHEME)
Path(sys.argv[2] + ".dict").write_text("".join(f'"{word}"\n' for word in WORDS))
