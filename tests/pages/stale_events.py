#!/usr/bin/env python3
"""The command and the web UI agree on the events that change a billed period, and no event of an
energy community, current or released, is overlooked."""
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COMMAND = (ROOT / "apps/energy/billing/stale_periods.c").read_text("utf-8")
PAGES = (ROOT / "pages/src/community/stale.ts").read_text("utf-8")
# They move money, number documents or delete old rows, and change no amount of a bill.
HARMLESS = re.compile(r"bank_.*|forget_.*|.*_floor|.*_hold|adjust|close_books|pay_vat|refund"
                      r"|refund_deposit|remind|set_deposit|set_first_number|set_sale_numbers"
                      r"|write_off")


def listed(source, name):
    return re.findall(r'"(\w+)"', re.search(rf"\b{name}(?:\[\])? = ([^;]*);", source)[1])


def events_of_communities():
    paths = [path for path in ROOT.glob("contracts/**/community.rules")
             if path.parent.name != "src"]
    return {event for path in paths
            for event in re.findall(r"(?m)^on (\w+)", path.read_text("utf-8"))}


def main():
    assert listed(COMMAND, "FIRST_DAYS") == listed(PAGES, "FIRST_DAYS"), "FIRST_DAYS differ"
    in_pages = {
        "CLOSINGS": listed(PAGES, "CLOSINGS"),
        "FROM_A_DAY": listed(PAGES, "FROM_A_DAY"),
        # The web UI asks only whether there is a new quarter-hour.
        "OF_A_DAY": listed(PAGES, "OF_A_MONTH") + ["metering"],
    }
    for name, events in in_pages.items():
        differing = set(listed(COMMAND, name)) ^ set(events)
        assert not differing, f"{name}: only one of stale_periods.c and stale.ts has {differing}"
    watched = {event for events in in_pages.values() for event in events}
    declared = events_of_communities()
    assert watched <= declared, f"no contract has {watched - declared}"
    overlooked = {event for event in declared - watched if not HARMLESS.fullmatch(event)}
    assert not overlooked, f"add {overlooked} to stale_periods.c and stale.ts, or to HARMLESS"
    print(f"stale_events: both lists have the same {len(watched)} of {len(declared)} events")


if __name__ == "__main__":
    main()
