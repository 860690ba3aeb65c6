"""A collective with a chosen key on real nodes: 41 members and 10 producers, from a quarter-hour
to documents by seller, and through the bank."""
import datetime
from typing import Any

import harness
from bank_desk import Desk, ordered
from harness import check, equal
from meter_files import deploy
from party_keys import register

OWN = "pmo.roquefort"
# A month that is over in every time zone, and still open for corrections.
MONTH = (datetime.date.today() - datetime.timedelta(days=40)).replace(day=1)
MEMBERS = [f"c{n:02d}" for n in range(41)]
PRODUCERS = [f"p{n:02d}" for n in range(10)]


def share(bench: Any) -> None:
    """Each member gets 1 kWh from each producer; the value of c00 is a substitute."""
    Desk(bench, "solar.keys", OWN, []).submit(OWN, *[
        ("join", {"side": side, "meter": meter, "since": str(MONTH)})
        for side, meters in (("made", PRODUCERS), ("used", MEMBERS)) for meter in meters])
    Desk(bench, "solar.shares", OWN, []).submit("enedis", ("metering", {
        "start": f"{MONTH}T10:00:00Z", "revision": 1,
        "made": [{"meter": p, "energy": "41 kWh"} for p in PRODUCERS],
        "used": [{"meter": c, "energy": "10 kWh", "substitute": c == "c00"} for c in MEMBERS]}))


def settle(desk: Desk, sellers: list[str]) -> None:
    for seller in sellers:
        register(desk.bench, seller, "ville")
        desk.submit(seller,
                    ("set_tariff", {"code": "day", "since": str(MONTH), "price": "0.13 EUR/kWh"}),
                    ("set_vat", {"code": "full", "since": str(MONTH), "rate": "20 pct",
                                 "reverse": False}))
    lines = [{"no": 100 * PRODUCERS.index(p) + n, "kind": "local", "payer": c, "payee": p,
              "tariff": "day", "vat": "full", "energy": "1 kWh"}
             for p in sellers for n, c in enumerate(MEMBERS)]
    desk.submit(OWN, ("settle", {"period": str(MONTH), "revision": 1, "lines": lines}))


def main(bench: Any, args: Any) -> None:
    """Shares, bills in two parts, direct debits and transfers."""
    del args
    bench.up(3)
    deploy(bench, "solar-keys", "solar.keys", MONTH, **{"since > today()": "true"})
    deploy(bench, "solar-shares", "solar.shares", MONTH)
    deploy(bench, "solar-bill", "energy.bill", MONTH)
    share(bench)
    desk = Desk(bench, "energy.bill", OWN, MEMBERS + PRODUCERS)
    settle(desk, PRODUCERS[1:])
    settle(desk, PRODUCERS[:1])
    invoices = bench.lines("row", "list", "energy.bill", f"invoice[{MONTH},c40]")
    check([(r["row"]["no"], r["row"]["gross"], r["row"]["substitutes"]) for r in invoices]
          == [(41, "0.16 EUR", 1)] * 10, "each seller numbers its own; the substitute is marked")
    desk.submit(OWN, *[("pay_tax", {"period": str(MONTH), "seller": p, "tax": "vat",
                                    "total": "1.23 EUR", "receiver": p}) for p in PRODUCERS])
    exported = desk.export()
    equal(ordered(exported), {**dict.fromkeys(MEMBERS, 160), **dict.fromkeys(PRODUCERS, -656)},
          "members are debited, sellers get their price and their VAT")
    desk.send(exported)
    check(desk.book(desk.statement())["equal"] and
          [desk.balance(a) for a in ("ar[c00]", "ap[p00]", "under_way", "at_bank")] == [0] * 4,
          "the bank's statement settles everybody")


if __name__ == "__main__":
    harness.main(main)
