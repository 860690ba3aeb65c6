#!/usr/bin/env python3
"""Prints zone_table.inc from this machine's IANA time zone database.

The table decides recorded results. Regenerate it only while its feature level is a draft.
"""
import re
import struct
import textwrap
from datetime import date, datetime
from pathlib import Path
from typing import NamedTuple
from zoneinfo import ZoneInfo

DATABASE = Path("/usr/share/zoneinfo")
START_S = 852076800 - 86400  # no zone is in 1997 yet
LEVEL = 3
# The names of the earlier levels; the default prefix is Europe/.
EARLIER = {
    1: "Amsterdam Berlin Brussels Madrid Paris Rome",
    2: """Andorra Athens Belgrade Bratislava Bucharest Budapest Busingen Copenhagen Dublin Gibraltar
          Helsinki Lisbon Ljubljana London Luxembourg Malta Mariehamn Monaco Oslo Podgorica Prague
          San_Marino Sarajevo Skopje Sofia Stockholm Tirane Vaduz Vatican Vienna Warsaw Zagreb
          Zurich Africa/Ceuta Atlantic/Azores Atlantic/Canary Atlantic/Faroe Atlantic/Madeira""",
}
ABBREVIATION, TIME = r"(?:<.*?>|[A-Za-z]+)", r"(-?[\d:]+)"


class Yearly(NamedTuple):
    """struct yearly_change of zones.c."""

    month: int
    week: int
    weekday: int
    utc_min: int
    offset_min: int

    def instant(self, year: int) -> int:
        first = date(year, self.month, 1).toordinal()
        day = first + (self.weekday - first) % 7 + 7 * (self.week - 1)
        day -= 7 * (date.fromordinal(day).month != self.month)
        return (day - date(1970, 1, 1).toordinal()) * 86400 + self.utc_min * 60


Changes = tuple[tuple[int, int], ...]  # instant, new offset in minutes
History = tuple[Changes, tuple[Yearly, ...]]


def minutes(text: str) -> int:
    hours, _, rest = text.lstrip("-").partition(":")
    return (int(hours) * 60 + int(rest or 0)) * (-1 if text.startswith("-") else 1)


def yearly_changes(footer: str) -> tuple[Yearly, ...]:
    """From the TZ string at the end of a file (RFC 8536, section 3.3), in the order of months."""
    offsets, *dates = footer.split(",")
    if not dates:
        return ()
    [(first, second)] = re.findall(f"^{ABBREVIATION}{TIME}{ABBREVIATION}{TIME}?$", offsets)
    before = -minutes(first)
    after = -minutes(second) if second else before + 60
    changes = []
    for text in dates:
        [(month, week, day, time)] = re.findall(rf"^M(\d+)\.(\d)\.(\d)(?:/{TIME})?$", text)
        assert 1 < int(month) < 12, "zones.c expects no change near New Year"
        changes.append(Yearly(int(month), int(week), int(day), minutes(time or "2") - before,
                              after))
        before, after = after, before
    return tuple(sorted(changes))


def read_history(name: str) -> History:
    data = (DATABASE / name).read_bytes()
    body = data[data.index(b"TZif", 4):]  # the part with 64-bit times
    [count] = struct.unpack_from(">I", body, 32)
    yearly = yearly_changes(data.split(b"\n")[-2].decode())
    changes: list[tuple[int, int]] = []
    for instant in (START_S, *(t for t in struct.unpack_from(f">{count}q", body, 44)
                               if t > START_S)):
        offset = datetime.fromtimestamp(instant, ZoneInfo(name)).utcoffset()
        assert offset is not None and offset.seconds % 60 == 0
        if not changes or changes[-1][1] * 60 != offset.total_seconds():
            assert not changes or instant - changes[-1][0] > 2 * 86400 or len(changes) == 1
            changes.append((instant, int(offset.total_seconds()) // 60))
    # Drop the last change as long as the yearly rule already holds from the one before it.
    regular = [(y.instant(year), y.offset_min) for year in range(1996, 2100) for y in yearly]
    previous = dict(zip(regular[1:], regular))
    while len(changes) > 1 and changes[-1] in previous:
        since, offset_min = previous[changes[-1]]
        if since > changes[-2][0] or offset_min != changes[-2][1]:
            break
        changes.pop()
    return tuple(changes), yearly


def braces(*items: object) -> str:
    return "{" + ",".join(map(str, items)) + "}"


def print_array(declaration: str, items: list[str]) -> None:
    print(f"static const struct {declaration}[] = {{")
    print(textwrap.fill(", ".join(items), 100, break_on_hyphens=False) + "\n};")


def main() -> None:
    source = (DATABASE / "tzdata.zi").read_text()
    levels = {name if "/" in name else f"Europe/{name}": level
              for level, names in EARLIER.items() for name in names.split()}
    numbers: dict[History, int] = {}
    zones: list[str] = []
    histories: list[str] = []
    all_changes: list[str] = []
    for name in sorted(set(re.findall(r"^(?:Z|L \S+) (\S+)", source, re.M)) - {"UTC", "Factory"}):
        changes, yearly = history = read_history(name)
        standard = min((y.offset_min for y in yearly), default=changes[-1][1])
        european = len(changes) == 1 and yearly == (Yearly(3, 5, 0, 60, standard + 60),
                                                    Yearly(10, 5, 0, 60, standard))
        assert european or name not in levels, f"{name} would change at an earlier level"
        if not european and history not in numbers:
            histories.append(braces(len(all_changes), len(changes),
                                    braces(*[braces(*y) for y in yearly] or ["{0}"])))
            all_changes += [braces(*change) for change in changes]
            numbers[history] = len(histories)
        zones.append(braces(f'"{name}"', levels.get(name, LEVEL),
                            braces(standard * 60, int(european), numbers.get(history, 0))))
    print(f"/* Generated by make_zone_table.py from the IANA time zone database {source.split()[2]}"
          " (public domain). */")
    print_array("named_zone ZONES", zones)
    print_array("history HISTORIES", histories)
    print_array("change CHANGES", all_changes)


if __name__ == "__main__":
    main()
