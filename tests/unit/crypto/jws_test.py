#!/usr/bin/python3
"""Verifies at least 1,000 ES256 signatures, until each of x, y, r and s has had a leading zero."""
import base64
import json
import re
import subprocess
import sys

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, utils


def decode(text):
    assert re.fullmatch(r"[\w-]*", text), text
    return base64.urlsafe_b64decode(text + "==")


short, count = set(), 0
while len(short) < 4:
    assert count < 20000, f"only {short} had a leading zero"
    for index, line in enumerate(subprocess.check_output(sys.argv[1], text=True).splitlines()):
        *point, token = line.split()
        header, payload, signature = map(decode, token.split("."))
        assert json.loads(header)["alg"] == "ES256" and payload == b"\xfb\xff\xfe{}"[:index % 6]
        scalars = [*map(decode, point), signature[:32], signature[32:]]
        assert all(len(scalar) == 32 for scalar in scalars), line
        short |= {name for name, scalar in zip("xyrs", scalars) if scalar[0] == 0}
        x, y, r, s = (int.from_bytes(scalar, "big") for scalar in scalars)
        ec.EllipticCurvePublicNumbers(x, y, ec.SECP256R1()).public_key().verify(
            utils.encode_dss_signature(r, s), token.rpartition(".")[0].encode(),
            ec.ECDSA(hashes.SHA256()))
        count += 1
print(f"ok: {count} signatures")
