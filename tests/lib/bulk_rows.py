"""Fills a table with many rows."""
import json
import os
import time

import transfer_load

PEOPLE, PARTS = 500, 10  # rows of one event: each of so many people, in so many parts
ROWS = f"""rules 1
contract rows.roquefort version 1 effective 2010-01-01
"Many rows"
party office = "pmo.roquefort"
table entry [no: int, part: int, who: party] {{ text: string(40) }}
on enter(no: int, who: list<party, max {PEOPLE}>) signed by office dated day(now, "Europe/Paris") {{
  clause 1 "Each person has an entry in each part"
  for part in [{", ".join(map(str, range(PARTS)))}] {{
    for person in who {{ set entry[no, part, person] = {{ text: "as agreed" }} }}
  }}
}}
"""


def deploy(bench):
    path = os.path.join(bench.folder, "rows.rules")
    with open(path, "w", encoding="utf-8") as f:
        f.write(ROWS)
    bench.run("contract", "deploy", path)


def people():
    return [f"c{i:03}" for i in range(PEOPLE)]


def submit(bench, contract, action, party, events):
    path = os.path.join(bench.folder, "events")
    with open(path, "w", encoding="utf-8") as f:
        f.writelines(json.dumps({"args": args}) + "\n" for args in events)
    bench.run("submit", contract, action, "--events", path, "--as", party, "--deadline", "120",
              timeout=300, profile=bench.role(party))


def fill(bench, first, last):
    """Rows of events number first to last - 1."""
    began = time.time()
    for no in range(first, last, 10):
        submit(bench, "rows.roquefort", "enter", transfer_load.PARTY,
               [{"no": n, "who": people()} for n in range(no, min(no + 10, last))])
        if no % 200 == 0:
            print(f"{no * PEOPLE * PARTS} rows, {time.time() - began:.0f} s", flush=True)
