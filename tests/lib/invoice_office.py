"""A community's office that has issued invoices, and readers of their files."""
import base64
import json
import re
import shutil
import subprocess
from typing import Any

import unregistered_list
from gateways import Gateway, Headers
from seller_community import Seller, generated

Files = dict[str, bytes]


def text_of(pdf: bytes) -> str:
    text = subprocess.check_output(["pdftotext", "-raw", "-", "-"], input=pdf).decode()
    return " ".join(text.split())


def only_pdf(files: Files) -> bytes:
    [pdf] = (content for name, content in files.items() if name.endswith(".pdf"))
    return pdf


class Office(Seller):
    """Member 4 joins in November, and pays by direct debit."""

    def __init__(self, bench: Any) -> None:
        super().__init__(bench, "vale", generated())
        self.set_up("operator")
        self.load(self.readings)
        self.member = self.party(4)
        self.listed = self.list.read_text("utf-8")
        self.directory = self.home / "directory"
        self.issued = self.directory / self.contract / "issued"
        self.messages = ""

    def edit(self, pattern: str = "", replacement: str = "", by_hand: bool = False) -> None:
        self.list.write_text(re.sub(pattern, replacement, self.listed), "utf-8")
        if by_hand:
            unregistered_list.replace(self.list, self.directory, self.contract, self.manager)
        self.store()

    def write(self, month: str, *more: object, code: int = 0) -> Files:
        """Her files, from an empty folder."""
        out = self.home / "out"
        shutil.rmtree(out, ignore_errors=True)
        self.messages = self.run("invoice", "write", self.contract, month,
                                 "--member", self.member, "--out", out, *more, code=code).stderr
        return {path.name: path.read_bytes() for path in out.glob("*")}

    def seals(self) -> int:
        return len(self.lines("row", "list", "registry.directory", "issued"))


def sign_in(c: Office, gateway: Gateway, party: str) -> Headers:
    key, signed = c.home / f"{party}.key", c.home / "challenge"
    if not key.exists():
        c.bench.run("key", "new", party, "--out", str(key))
        c.bench.run("party", "add", party, "--key", f"{key}.pub", "--as", "ville.officer")
    request = {"party": party, "node": "ville/ville",
               "challenge": gateway.call("Persons/Challenge", {}).json()["challenge"]}
    ledger = json.loads((c.home / "profile.json").read_bytes())["ledger_id"]
    signed.write_text("\n".join(["concordat/session/v1", ledger, request["node"], party, "person",
                                 request["challenge"], ""]))
    for field, size, words in (("signature", 64, f"pkeyutl -sign -rawin -in {signed.name} -inkey"),
                               ("publicKey", 32, "pkey -pubout -outform DER -in")):
        raw = subprocess.check_output(["openssl", *words.split(), key.name], cwd=c.home)
        request[field] = base64.b64encode(raw[-size:]).decode()
    return {"concordat-session": gateway.call("Persons/Open", request).json()["session"]}
