#!/usr/bin/env python3
"""seeds.py yaml FOLDER: writes a first corpus into FOLDER, and a dictionary beside it."""
import sys
from pathlib import Path

NODE = """{institution: a, node: a, data: d, genesis: g, genesis_signatures: s, certificate: c,
private_key: k, listen_client: '127.0.0.1:1', listen_peer: '127.0.0.1:2'}
---
snapshot_bytes: 65536
workers: 3
log_level: warn
"""
GATEWAY = """{node_address: '127.0.0.1:1', institution: &a a, node: *a, authority: c, pages: none,
origins: ['https://a.example'], trusted_proxies: [10.0.0.0/8, '::1'], managers: a.b, stall_s: 1,
tokens: [{token_file: t, certificate: c, private_key: k}]}
"""
WORDS = ["checkpoint_bytes: ", "listen: ", "${CREDENTIALS_DIRECTORY}/", "---", "&a ", "*a", "? "]

Path(sys.argv[2], "node").write_text(NODE)
Path(sys.argv[2], "gateway").write_text(GATEWAY)
Path(sys.argv[2] + ".dict").write_text("".join(f'"{word}"\n' for word in WORDS))
