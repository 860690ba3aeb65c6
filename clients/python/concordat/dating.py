"""The legal date that an event must carry, where it is not the day on which it is recorded."""
from __future__ import annotations

import json
import re
import secrets
import zoneinfo
from collections.abc import Mapping
from datetime import date, datetime, timedelta, timezone

from .errors import BadArgument, Refused
from .nodes import Nodes
from .request import Event
from .schema import Lookup, Schema
from .values import NS_PER_S, day_of, to_days, to_time_ns
from .wire import Body, Message, enum_name

DAY_S = 86400
VERSIONS_MAX = 64


def day_in_zone(ns: int, offset_s: int, summer_time: bool) -> int:
    """By the ledger's own rule (docs/reference/language/authorization-and-time.md, 9),
    not by this machine's database of zones."""
    seconds = ns // NS_PER_S
    if summer_time:
        year = day_of(seconds // DAY_S).year
        ends = (date(year, month, 31) for month in (3, 10))
        sundays = [to_days(end, "") - end.isoweekday() % 7 for end in ends]
        offset_s += 3600 * (sundays[0] * DAY_S + 3600 <= seconds < sundays[1] * DAY_S + 3600)
    return (seconds + offset_s) // DAY_S


def midnight_ns(days: int, zone: str) -> int:
    """The first instant of a day in the ledger's zone."""
    offset = re.fullmatch(r"([+-]?)([0-9]{2}):([0-9]{2})", "00:00" if zone == "UTC" else zone)
    start = datetime.combine(day_of(days), datetime.min.time())
    if offset:
        ahead = timedelta(hours=int(offset[2]), minutes=int(offset[3]))
        return to_time_ns(start.replace(tzinfo=timezone(-ahead if offset[1] == "-" else ahead)), "")
    return to_time_ns(start.replace(tzinfo=_named_zone(zone)), "")


def day_by_rule(ns: int, rule: Message) -> int:
    """The day of an instant in the zone of a SchemaLegalDate."""
    if rule.summer_time or rule.zone == "UTC" or not rule.zone[:1].isalpha():
        return day_in_zone(ns, rule.utc_offset_s, rule.summer_time)
    try:
        return to_days(datetime.fromtimestamp(ns // NS_PER_S, _named_zone(rule.zone)).date(), "")
    except OverflowError:
        raise BadArgument("", f"the time is out of range in {rule.zone}",
                          "give one in the years 1997 to 9999") from None


def _named_zone(zone: str) -> zoneinfo.ZoneInfo:
    try:
        return zoneinfo.ZoneInfo(zone)
    except zoneinfo.ZoneInfoNotFoundError:
        raise BadArgument("", f"this machine does not know the zone {zone}",
                          "install tzdata") from None


class Dating:
    """Turns the events of one request into messages."""

    def __init__(self, nodes: Nodes, lookup: Lookup, parties: list[str]) -> None:
        self._nodes, self._lookup, self._parties = nodes, lookup, parties
        self._now_ns = 0

    def encode(self, event: Event, given: int | None) -> tuple[dict[str, object], Message]:
        """The message Event, by the version in force on its legal date, and its declaration."""
        schema = self._lookup.on(event.contract, given)
        if given is None and all(e.name != event.event for e in schema.reply.events):
            schema = self._lookup.latest(event.contract)  # it may be dated for a version to come
        for _ in range(VERSIONS_MAX):
            declared = schema.find("event", event.event)
            if enum_name(declared.signers, "kind") == "CLOCK":
                raise schema.bad("", f"only a timer may do '{event.event}'")
            day = given if given is not None else self._by_argument(schema, declared, event.args)
            in_force = self._lookup.on(event.contract, day)
            if in_force.reply.contract.version == schema.reply.contract.version:
                message: dict[str, object] = {"contract": event.contract, "action": event.event,
                                              "args": schema.encode(declared, event.args)}
                day = day if day is not None else self._by_state(schema, declared, event, message)
                if day is None or schema.covers(day):
                    return {**message, "legal_date": day}, declared
                given, in_force = day, self._lookup.on(event.contract, day)
            schema = in_force
        raise schema.bad("legal_date", "the versions of the contract do not agree on it")

    def _by_argument(self, schema: Schema, declared: Message, args: object) -> int | None:
        rule = declared.legal_date
        kind = enum_name(rule, "kind")
        if kind not in ("ARGUMENT", "DAY_OF_ARGUMENT") or not isinstance(args, Mapping):
            return None
        try:
            if kind == "ARGUMENT":
                return to_days(args.get(rule.argument), "")
            return day_by_rule(to_time_ns(args.get(rule.argument), ""), rule)
        except BadArgument:
            return None  # encoding tells it, in its turn

    def _by_state(self, schema: Schema, declared: Message, event: Event,
                  message: dict[str, object]) -> int | None:
        """None also where the ledger finds none: it rejects the event, and says why."""
        rule = declared.legal_date
        kind = enum_name(rule, "kind")
        if kind == "TODAY":
            return self._by_clock(rule)
        try:
            if kind == "ROW":
                table = schema.find("table", rule.table)
                place = schema.place(table, [event.args.get(key) for key in rule.keys], True)
                rows = self._nodes.ask("Query/Rows", {"contract": table.owner or schema.name,
                                                      "place": place}).rows
                told = schema.row(table, rows[0].json).get(rule.field) if rows else None
                return None if told is None else to_days(told, "legal_date")
            if kind == "EXPRESSION":
                return self._by_trial(declared, message)
        except Refused as error:
            raise BadArgument("legal_date", f"it is {rule.expression}, which this client cannot "
                              f"find ({error.text})", "give Options(legal_date=...)") from None
        return None

    def _by_clock(self, rule: Message) -> int | None:
        """In the hours in which the contract's zone has another day than the ledger's."""
        if not rule.zone or rule.zone == self._nodes.zone:
            return None
        self._now_ns = self._now_ns or self._nodes.ask("Operator/Status", {}).clock_ns
        day = day_by_rule(self._now_ns, rule)
        begins, ends = (midnight_ns(d, self._nodes.zone) for d in (day, day + 1))
        return None if begins <= self._now_ns < ends else day

    def _by_trial(self, declared: Message, message: dict[str, object]) -> int | None:
        """A date that moves with the clock, and is the day itself, is the ledger's to say."""
        body = Body(ledger_id=self._nodes.profile.ledger_id, request_id=secrets.token_bytes(16),
                    salt=secrets.token_bytes(32), on_behalf=self._parties[0], events=[message])
        signers = [{"party": p} for p in sorted({*self._parties, *declared.signers.parties})]

        def tried(now_ns: int | None) -> tuple[int | None, bool, int]:
            reply = self._nodes.ask("Contracts/Simulate", {
                "body": body.SerializeToString(), "signers": signers, "now_ns": now_ns})
            event = next(e for e in reply.events if not e.timer)
            other = re.fullmatch(r"the legal date is (\S+)", event.outcome.text)
            other = other if event.outcome.clause == "0.3" else None
            told = other[1] if other else json.loads(event.outcome_json or "{}").get("legal")
            return None if told is None else to_days(told, "legal_date"), not other, reply.now_ns

        day, is_today, now_ns = tried(None)
        if day is not None and is_today and tried(now_ns + 2 * DAY_S * NS_PER_S)[0] != day:
            return None
        return day
