"""The fixtures in tests/compat/installed: an institution's folder, as the concordat-configure of a
release has left it, and its mail service's outbox, with the ledger that both refer to."""
import json
import os
import subprocess
import sys
import time
from pathlib import Path

import fixtures
import play_bank
from consortium import PARTY, Consortium, Institution, Node, eventually
from scripted_relay import Relay

NAMES = ["ville", "energie", "social"]
SOLAR, GRID = "solar.roquefort", "enedis"
RELAY = ("127.77.144.1", 7125)
CONSUMERS = SENT, DEFERRED, REFUSED, NO_ADDRESS = "c01", "c02", "c03", "c04"
SETTINGS = f"""server: none
backups: none
url: https://ledger.ville.example
other_gateways: {{energie: https://ledger.energie.example}}
staff:
  anna: {{account: '007', parties: [{PARTY}]}}
tokens:
  billing: {{parties: [{PARTY}]}}
node:
  metrics: ~
gateway:
  listen: 127.77.144.1:7180
  metrics: ~
  pages: none
  desk: none
  institution_name: "Hôtel de ville"
mail:
  relay: {{host: {RELAY[0]}, port: {RELAY[1]}, tls: none}}
  from: office@ville.example
  contracts: [{SOLAR}]
  parties: [{PARTY}]
  directory: ../directory
  delivered: ../directory
  state: ../outbox
"""


class Installation:
    """Three founded institutions, of which ville runs the programs of a build and its source."""

    def __init__(self, bench, source):
        self.bench, self.source = bench, Path(source)
        self.ledger = Consortium(bench.build, Path(bench.folder, "installed"))
        self.folder = self.ledger.folder / "ville"
        self.environment = {
            "PYTHONPATH": fixtures.python_library(bench, source),
            "PATH": ":".join([*(f"{bench.build}/{one}" for one in ("cli", "server", "gateway")),
                              "/usr/bin"])}

    def run(self, *words):
        return self.ledger.run(*words, profile=self.folder / "profile.json")

    def call(self, *command, codes=(0,)):
        done = subprocess.run(command, env=os.environ | self.environment, capture_output=True,
                              text=True, check=False)
        assert done.returncode in codes, f"{command}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def configure(self):
        return self.call(self.source / "deploy/concordat-configure", self.folder)

    def mail(self, *options, codes=(0,)):
        return self.call(sys.executable, "-m", "concordat", "mail", self.folder / "mail/mail.yaml",
                         *options, codes=codes)

    def by_post(self):
        return [json.loads(line) for line in self.mail("--post", "--json").splitlines()]

    def store_list(self, changed=None):
        """`changed` gets another bank account."""
        path = self.folder / "members.csv"
        rows = ["party;name;street;postcode;city;vat;register;email;iban"]
        for i, party in enumerate((PARTY, "p01", *CONSUMERS), 1):
            email = f"{party}@members.example" if party in (SENT, DEFERRED, REFUSED) else ""
            rows.append(f"{party};Name {i};{i} rue Haute;12250;Roquefort;FR0000000000{i};"
                        f"00000000{i};{email};{play_bank.iban('FR', i + 10 * (party == changed))}")
        path.write_text("\n".join(rows) + "\n", encoding="utf-8")
        self.run("directory", "store", SOLAR, path, f"--owner={PARTY}")

    def raise_level(self):
        """To the newest, below which no signed list is stored."""
        status = self.ledger.json("status", profile=self.folder / "profile.json", codes=(0, 1))
        for _ in range(status["level"], status["nodes"][0]["level_known"]):
            self.ledger.decide(self.ledger.institutions[:2], "upgrade", "raise")

    def start(self):
        for institution in self.ledger.institutions:
            self.ledger.start_unchanged(institution.node)
        eventually(lambda: self.run("contract", "list"))


def addresses(name):
    return [f"127.77.144.{NAMES.index(name) + 1}:{port}" for port in (7101, 7102)]


def bill(place):
    readings = place.folder / "readings.csv"
    readings.write_text(f"ts,{','.join(CONSUMERS)},p01\n2026-07-04T12:00:00+02:00,"
                        "2000,3000,4000,5000,9000\n", encoding="ascii")
    for meter in CONSUMERS:
        place.run("submit", SOLAR, "admit", "--as", PARTY, f"--arg=meter={meter}")
    place.run("submit", SOLAR, "admit", "--as", PARTY, "--arg=meter=p01", "--arg=price=0.1 EUR/kWh")
    place.run("community", "import", "readings", SOLAR, readings, "--as", GRID)
    place.run("submit", SOLAR, "close", "--as", PARTY, "--arg=period=2026-07-01")
    place.run("invoice", "write", SOLAR, "2026-07", "--out", Path(place.bench.folder, "invoices"))


def create(place, relay: Relay):
    """With the released build. Returns what the later ones must find."""
    ledger = place.ledger
    contracts = [place.source / f"contracts/{name}.rules" for name in ("solar", "directory")]
    ledger.found(NAMES, addresses=addresses, contracts=contracts,
                 keys_options=lambda name: ["--party", GRID, "--party", "supplier.surplus"]
                 if name == "ville" else [])
    for institution in ledger.institutions:
        ledger.start(institution.node)
    ledger.wait_healthy()
    place.configure()
    (place.folder / "settings.yaml").write_text(SETTINGS, encoding="utf-8")
    (place.folder / "directory").mkdir()
    place.configure()
    place.store_list()
    place.mail("--once")  # its first run skips all that exists
    bill(place)
    answers = {DEFERRED: "450 4.2.0 try again later", REFUSED: "550 5.1.1 unknown recipient"}
    relay.script = lambda step, to: answers.get(to.partition("@")[0]) if step == "RCPT" else None
    place.mail("--once", codes=(0, 1))
    assert set(relay.recipients()) == {SENT}, relay.recipients()
    for institution in ledger.institutions:
        institution.node.stop()
    return {"made": int(time.time()), "by_post": place.by_post()}


def unpack(place, path):
    """Returns what create() has returned, and the clock."""
    said, clock = fixtures.extract(place.bench, path, place.ledger.folder)
    for name in NAMES:
        folder = place.ledger.folder / name
        place.ledger.institutions.append(Institution(
            name, folder, folder / "institution", Node(name, folder / "node", *addresses(name))))
    return said, clock
