"""Currency, documents, sensors and market, used by parties who each hold only their own key."""
import json
import os
import time
from datetime import datetime
from zoneinfo import ZoneInfo

import harness
from harness import check, equal

CITY, COURT = "gemeente.dam", "rechtbank.midden"
BOARD, BANK, MARKET = "association.board", "bank.cooperative", "market.quartier"


class Contract:
    def __init__(self, bench, file, name):
        self.bench, self.name = bench, name
        bench.run("contract", "deploy", os.path.join(harness.ROOT, "contracts", file + ".rules"))

    def profile(self, *signers):
        with open(self.bench.lab.profile, encoding="utf-8") as f:
            lab = json.load(f)
        own = {key: lab[key] for key in ("origin", "ledger_id", "nodes", "ca")}
        own.update(person=signers[0], parties={who: f"parties/{who}.key" for who in signers})
        with open(self.bench.lab.path("own.json"), "w", encoding="utf-8") as f:
            json.dump(own, f)
        return f.name

    def submit(self, signers, event, command="submit", code=0, **args):
        words = [word for who in signers.split() for word in ("--as", who)]
        words += [word for name, value in args.items() for word in ("--arg", f"{name}={value}")]
        return self.bench.run(*command.split(), self.name, event, *words, code=code,
                              profile=self.profile(*signers.split())).stdout

    def balance(self, who, family):
        return self.bench.run("account", "show", f"{self.name}/{family}[{who}]",
                              profile=self.profile(who)).stdout


def currency(coins):
    for who in ("bob", "eve"):
        coins.submit(BOARD, "admit", who=who, kind="private")
    coins.submit(BANK, "buy", ref="1", who="eve", paid="5 EUR")

    def dry_runs():
        return [coins.submit("eve", "pay", "submit --dry-run", code=code, to_who="bob",
                             coins=amount, memo="").split(maxsplit=1)[1]  # without the position
                for amount, code in (("1 CIG", 0), ("2000 CIG", 1))]
    empty = dry_runs()
    coins.submit(BANK, "buy", ref="2", who="bob", paid="1234.56 EUR")
    equal(dry_runs(), empty, f"dry runs do not reveal the receiver's balance: {empty}")
    check("SELF_PAYMENT" in coins.submit("eve", "pay", code=1, to_who="eve", coins="1 CIG",
                                         memo=""), "a payment to oneself is rejected")


def documents(register):
    day = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 2 * 86400))
    register.submit(f"{CITY} {COURT}", "entitle", type="permit", who=CITY, until="2999-01-01",
                    since=datetime.now(ZoneInfo("Europe/Amsterdam")).date())
    forged, real = ({"id": "PERMIT-42", "no": 1, "seal": byte * 32} for byte in ("01", "02"))
    register.submit("eve", "register", type="agreement", since=day, **forged)
    register.submit(CITY, "register", type="permit", since=day, **real)

    def verify(document, code):
        """Submitted: strict reads refuse a dry run on other people's documents."""
        return register.submit("bob", "verify", code=code, on_day=day, known=day,
                               issued_by=CITY, **document)
    check("OTHER ISSUER" in verify(forged, 1), "a resident's file is not the city's permit")
    check("accepted" in verify(real, 0), "the city's permit is valid under the same id")
    register.submit(CITY, "change", id="PERMIT-42", no=1, what="revoke", from_day=day,
                    reason="error")
    check("REVOKED" in verify(real, 1), "and the city revokes it by that id")
    entry, = register.bench.lines("ledger", "watch", "--action", "change",
                                  profile=register.profile(CITY))
    changed, = (effect[4] for effect in entry["effects"] if effect[0] == "emit")
    check((changed["id"], changed["issuer"]) == ("PERMIT-42", CITY), "which the event names")


def sensors(trigger):
    trigger.submit(CITY, "install", id="bridge", gateway="eve", contractor="bob", most=40,
                   every=900, high_at=20, low_at=10)
    trigger.submit(CITY, "fund_budget", amount="500 EUR")
    start = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 900))
    for seq, value in ((1, 3), (2, 25), (4, 25), (3, 25)):
        trigger.submit("eve", "count", id="bridge", seq=seq, t=start, value=value)
    check("120.00" in trigger.balance("bob", "payable"), "late, small and swapped readings count")


def payments(market):
    market.submit(MARKET, "admit", who="bob")
    for ref in "first", "second":
        market.submit(MARKET, "pay_in", who="bob", amount="10 EUR", ref=ref)
    check("20.00" in market.balance("bob", "wallet"), "two references are two payments")


def corrected_feed_in(market):
    def slot(hours_ahead):
        return time.strftime("%FT%H:00:00Z", time.gmtime(time.time() + hours_ahead * 3600))

    offered = slot(3)
    market.submit(MARKET, "open", start=offered)
    market.submit("bob", "sell", start=offered, energy="1000 Wh", limit="0.10 EUR/kWh")
    path, start = market.bench.lab.path("feed-in.csv"), slot(-3)
    for energy, code in (500, 0), (600, 1):
        with open(path, "w", encoding="utf-8") as f:
            f.write(f"meter,start,production (Wh)\nbob,{start},{energy}\n")
        done = market.bench.run("community", "import", "readings", market.name, path, "--step=15",
                                "--as", MARKET, code=code, profile=market.profile(MARKET))
    check("an import cannot correct this slot" in done.stdout + done.stderr,
          "an import does not deny that the market has an event for corrections")


def main(bench, args):
    """Each party signs and reads with its own key."""
    bench.up(apart=True)
    for party in (CITY, COURT, BOARD, BANK, MARKET, "bob", "eve"):
        key = bench.lab.path("parties", party + ".key")
        bench.run("key", "new", party, "--out", key)
        bench.run("party", "add", party, "--key", key + ".pub", "--as", "ville.officer")
    currency(Contract(bench, "local", "money.cigalon"))
    Contract(bench, "mandates", "registry.mandates")
    documents(Contract(bench, "documents", "documents.care"))
    sensors(Contract(bench, "trigger", "city.trigger"))
    market = Contract(bench, "market", MARKET)
    payments(market)
    corrected_feed_in(market)


if __name__ == "__main__":
    harness.main(main)
