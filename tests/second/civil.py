"""Dates, times and zones (docs/reference/language/, 5.3, 9), as days and nanoseconds since 1970."""

import calendar
import datetime
import re
from fractions import Fraction

from faults import Fault, checked

SECOND = 10**9
MINUTE = 60 * SECOND
HOUR = 60 * MINUTE
DAY = 24 * HOUR
EPOCH = datetime.date(1970, 1, 1).toordinal()
FIRST_DAY = datetime.date.min.toordinal() - EPOCH
LAST_DAY = datetime.date.max.toordinal() - EPOCH
WINTER = {
    -1: "Atlantic/Azores",
    0: "Dublin Lisbon London Atlantic/Canary Atlantic/Faroe Atlantic/Madeira",
    1: """Amsterdam Andorra Belgrade Berlin Bratislava Brussels Budapest Busingen Copenhagen
          Gibraltar Ljubljana Luxembourg Madrid Malta Monaco Oslo Paris Podgorica Prague Rome
          San_Marino Sarajevo Skopje Stockholm Tirane Vaduz Vatican Vienna Warsaw Zagreb Zurich
          Africa/Ceuta""",
    2: "Athens Bucharest Helsinki Mariehamn Sofia",
}
ZONES = {
    name if "/" in name else "Europe/" + name: hours * HOUR
    for hours, names in WINTER.items()
    for name in names.split()
}
SPANS = {"h": HOUR, "ms": 10**6, "m": MINUTE, "s": SECOND, "us": 1000, "ns": 1}
SPAN = r"([0-9]+(?:\.[0-9]*)?|\.[0-9]+)(h|ms|m|s|us|ns)"
OFFSET = r"[+-](?:[01][0-9]|2[0-3]):[0-5][0-9]"
CLOCK = r"([01][0-9]|2[0-3]):([0-5][0-9]):([0-5][0-9])(?:\.([0-9]{1,9}))?"


def days_of(year: int, month: int, day: int) -> int:
    return datetime.date(year, month, day).toordinal() - EPOCH


def valid_date(days: int) -> int:
    if not FIRST_DAY <= days <= LAST_DAY:
        raise Fault("range")
    return days


def valid_time(time: int) -> int:
    valid_date(time // DAY)
    return time


def date_of(days: int) -> datetime.date:
    return datetime.date.fromordinal(valid_date(days) + EPOCH)


def weekday(days: int) -> int:
    return (days + 3) % 7 + 1


def add_months(days: int, months: int, mode: str) -> int:
    date = date_of(days)
    year, month = divmod(date.year * 12 + date.month - 1 + months, 12)
    if not 1 <= year <= 9999:
        raise Fault("range")
    last = calendar.monthrange(year, month + 1)[1]
    if date.day <= last:
        return days_of(year, month + 1, date.day)
    if mode == "fail":
        raise Fault("civil")
    return days_of(year, month + 1, last) + (mode == "up")


def clock_change(year: int, month: int) -> int:
    last = days_of(year, month, 31)
    return (last - weekday(last) % 7) * DAY + HOUR


def offset(time: int, zone: str) -> int:
    if zone in ZONES:
        if time + ZONES[zone] < days_of(1997, 1, 1) * DAY:
            raise Fault("civil")
        year = date_of(time // DAY).year
        return ZONES[zone] + HOUR * (clock_change(year, 3) <= time < clock_change(year, 10))
    if zone == "UTC":
        return 0
    ahead = int(zone[-5:-3]) * HOUR + int(zone[-2:]) * MINUTE
    return -ahead if zone[0] == "-" else ahead


def local(time: int, zone: str = "UTC") -> int:
    return valid_time(time + offset(time, zone))


def day(time: int, zone: str) -> int:
    return local(time, zone) // DAY


def midnight(days: int, zone: str) -> int:
    if zone not in ZONES:
        return valid_time(days * DAY - offset(0, zone))
    winter = days * DAY - ZONES[zone]
    if days == days_of(1997, 1, 1) or day(winter - HOUR, zone) < days:
        return winter
    return winter - HOUR


def parse_date(text: str) -> int:
    if not re.fullmatch(r"[0-9]{4}-[0-9]{2}-[0-9]{2}", text):
        raise Fault("form")
    try:
        return days_of(*map(int, text.split("-")))
    except ValueError:
        raise Fault("form") from None


def parse_time(text: str) -> int:
    found = re.fullmatch(f"(.{{10}})[Tt]{CLOCK}(Z|{OFFSET})", text)
    if not found:
        raise Fault("form")
    date, hours, minutes, seconds, fraction, zone = found.groups("")
    time = parse_date(date) * DAY + int(hours) * HOUR + int(minutes) * MINUTE
    time += int(seconds) * SECOND + int(fraction.ljust(9, "0"))
    return valid_time(time - (0 if zone == "Z" else offset(0, zone)))


def parse_duration(text: str) -> int:
    if not re.fullmatch(f"[+-]?(0|({SPAN})+)", text):
        raise Fault("form")
    total = int(sum(Fraction(count) * SPANS[unit] for count, unit in re.findall(SPAN, text)))
    return checked(-total if text[0] == "-" else total)


def date_text(days: int) -> str:
    return date_of(days).isoformat()


def fraction_text(nanoseconds: int) -> str:
    return f".{nanoseconds % SECOND:09}".rstrip("0").rstrip(".")


def time_text(time: int) -> str:
    clock = f"{time // HOUR % 24:02}:{time // MINUTE % 60:02}:{time // SECOND % 60:02}"
    return f"{date_text(time // DAY)}T{clock}{fraction_text(time)}Z"


def duration_text(span: int) -> str:
    return f"{'-' * (span < 0)}{abs(span) // SECOND}{fraction_text(abs(span))}s"
