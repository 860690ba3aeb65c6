#!/usr/bin/env python3
"""seeds.py letter FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import sys
from pathlib import Path

SEEDS = ["lea.roux@example.org", "RF18 5390 0754 7034", "Österreich", "é€ \r\n<script>" * 12]

for number, seed in enumerate(SEEDS):
    Path(sys.argv[2], str(number)).write_text(seed, "utf-8")
Path(sys.argv[2] + ".dict").write_text('"<script"\n"=?UTF-8?"\n')
