#!/usr/bin/env python3
"""embed.py LAYOUT...: prints the delivered layouts as C."""
import json
import sys
from pathlib import Path

print('#include "apps/energy/keys/key_layout.h"')
print("const struct delivered_layout DELIVERED_LAYOUTS[] = {")
for path in map(Path, sys.argv[1:]):
    print(f'    {{"{path.stem}", {json.dumps(path.read_text("ascii"))}}},')
print("    {NULL, NULL},\n};")
