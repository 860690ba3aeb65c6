#!/usr/bin/env python3
"""seeds.py certificate FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import shutil
import sys
from pathlib import Path

shutil.copy(Path(__file__).with_name("permit.certificate"), sys.argv[2])
Path(sys.argv[2] + ".dict").write_text('"outcome "\n"receipt "\n"\\xff\\xfe"\n', encoding="utf-8")
