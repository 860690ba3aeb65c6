"""every_value.py write|read JOB BUILD: the part of every_value.mjs that needs the Python package,
namely the library, the bridge and the SQL mirror."""
import contextlib
import json
import os
import sqlite3
import subprocess
import sys
from datetime import date
from decimal import Decimal
from pathlib import Path

import psycopg

import python_package
from harness import check, equal
from postgres_server import postgresql

from apps.sensors.services import HOST, Broker, Process

STEP, JOB_FILE, BUILD = sys.argv[1:]
JOB, FOLDER = json.loads(Path(JOB_FILE).read_text("utf-8")), Path(JOB_FILE).parent
CONTRACT, ARGS, SENDERS = JOB["contract"], JOB["args"], JOB["senders"]
PAUSE_NS, MOMENT_NS = -5400_000000001, 253402300800 * 10**9 - 1


def submit_through_bridge():
    """Devices send bare numbers, so the configuration names each unit."""
    amounts = {amount["name"]: amount["given"] for amount in JOB["amounts"]}
    sources = {name: {"field": name, "unit": amounts[name]["unit"]} if name in amounts else name
               for name in ("sender", *ARGS)}
    message = ARGS | {name: float(given["figure"]) for name, given in amounts.items()}
    broker, config = Broker(FOLDER), FOLDER / "bridge.yaml"
    config.write_text(json.dumps({
        "contract": CONTRACT, "profile": JOB["profile"], "party": JOB["party"], "reorder_s": 0,
        "mqtt": {"url": f"mqtt://{HOST}:{broker.port}"},
        "inputs": [{"topic": "samples", "event": "keep", "args": sources}]}), "utf-8")
    bridge = Process(FOLDER / "bridge.log", sys.executable, "-m", "concordat", "bridge", config,
                     "--verbose")
    with contextlib.ExitStack() as running:
        for process in broker, bridge:
            running.callback(process.stop)
            process.start()
        bridge.wait_log("subscribed")
        broker.publish([("samples", json.dumps(message | {"sender": "bridge"}).encode())])
        bridge.wait_log("message on")
        assert "accepted message" in bridge.log(), bridge.log()


def read_in_library(ledger):
    from concordat import Amount, BadArgument, Duration, Time
    row = ARGS | {
        "mark": b"\0\xff", "birthday": date(1, 1, 1), "moment": Time.from_ns(MOMENT_NS),
        "pause": Duration.from_ns(PAUSE_NS), "volumes": [Amount(2, 0, "m3")],
        "part": {"surface": Amount(3, 0, "m2")},
        **{one["name"]: Amount(one["count"], one["decimals"], one["type"])
           for one in JOB["amounts"]}}
    rows = list(ledger.rows(CONTRACT, "sample"))
    equal(rows, [{"sender": sender, **row} for sender in SENDERS],
          "the Python library reads every row")
    equal({(one["moment"].ns, one["pause"].ns) for one in rows}, {(MOMENT_NS, PAUSE_NS)},
          "it keeps nanoseconds")
    equal(ledger.balances([(CONTRACT, f"held_{one['name']}") for one in JOB["held"]]),
          [Amount(one["count"] * len(SENDERS), one["decimals"], one["type"])
           for one in JOB["held"]], "it reads a balance in every measure")
    accepted = []
    for text in JOB["no_amounts"]:
        with contextlib.suppress(BadArgument):
            accepted.append(Amount(text))
    equal(accepted, [], "it refuses what only resembles an amount")


def read_in_mirror(name, target, db):
    def select(query):
        return [tuple(str(value) if isinstance(value, (date, Decimal)) else value for value in row)
                for row in db.execute(f"select {query}")]

    db.execute("create view every_value_sample as select 7 as own")
    subprocess.run([sys.executable, "-m", "concordat", "mirror", target, "--profile",
                    JOB["profile"], "--deadline=120"], check=True, stdout=subprocess.DEVNULL)
    equal(select("distinct sql_table from concordat_columns where table_name = 'sample'"),
          [("every_value_sample_2",)], f"{name}: a table avoids the name of the user's own view")

    columns = {**ARGS, "mark": b"\0\xff", "pause": PAUSE_NS, "volumes": '["2.000 m3"]',
               "part": '{"surface":"3.000 m2"}', "absent": None, "absent_quanta": None}
    for one in JOB["amounts"]:
        columns |= {one["name"]: one["json"].split()[0], f"{one['name']}_quanta": one["quanta"]}
    equal(select(f"sender, {', '.join(columns)} from every_value_sample_2 order by sender"),
          [(sender, *columns.values()) for sender in SENDERS], f"{name}: the mirror has every row")
    units = dict(select("sql_column, unit from concordat_columns where table_name = 'sample'"))
    check(all(units[one["name"]] == one["type"] for one in JOB["amounts"]),
          f"{name}: it names the unit of each column")
    equal(sorted(select("family, amount, quanta, unit from concordat_postings where side = 'to'")),
          sorted((f"held_{one['name']}", one["json"].split()[0], one["quanta"], one["type"])
                 for one in JOB["held"] * len(SENDERS)), f"{name}: it has every posting")


def main():
    os.environ["PYTHONPATH"] = python_package.installed(BUILD)
    sys.path.insert(0, os.environ["PYTHONPATH"])
    from concordat import Ledger
    with Ledger(JOB["profile"], as_=JOB["party"], timeout=120) as ledger:
        if STEP == "write":
            ledger.submit(CONTRACT, "keep", sender="python", **ARGS)
            submit_through_bridge()
            return
        read_in_library(ledger)
    path = str(FOLDER / "ledger.db")
    with contextlib.closing(sqlite3.connect(path, isolation_level=None)) as db:
        read_in_mirror("SQLite", path, db)
    with postgresql() as url, psycopg.connect(url, autocommit=True) as db:
        read_in_mirror("PostgreSQL", url, db)


if __name__ == "__main__":
    main()
