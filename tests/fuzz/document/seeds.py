#!/usr/bin/env python3
"""seeds.py KIND FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import sys
from pathlib import Path

SEEDS = {
    # The JPEG has padding, and a thumbnail with an end marker of its own.
    "bitmap": [b"\xff\xd8\xff\xff\xe1\0\6\xff\xd8\xff\xd9\xff\xda\0\2scan\xff\xd9",
               b"\x89PNG\r\n\x1a\n\0\0\0\0IEND"],
    "letter": ["lea.roux@example.org", "RF18 5390 0754 7034", "Österreich",
               "é€ \r\n<script>" * 12],
    "svg": ["<svg><style>a{fill:rgb(var(--a))}</style><rect fill='oklch(1 0 0)'/></svg>",
            "<svg><image xlink:href='data:img/png;base64,UE5H'/><use href='other.svg#a'/></svg>",
            "<svg><image href='data:,%3Csvg%3E%3CforeignObject/%3E%3C/svg%3E'/></svg>",
            "<?xml version='1.0' encoding='windows-1252'?><svg><feDropShadow dx='1'/></svg>"],
}
WORDS = {"bitmap": [r"\xff\xd9", r"\xff\xda"], "letter": ["<script", "=?UTF-8?"],
         "svg": ["data:,X", "feImage", "color-mix("]}

kind, folder = sys.argv[1:]
for number, seed in enumerate(SEEDS[kind]):
    Path(folder, str(number)).write_bytes(seed if isinstance(seed, bytes) else seed.encode())
Path(folder + ".dict").write_text("".join(f'"{word}"\n' for word in WORDS[kind]))
