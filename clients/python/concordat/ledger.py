"""The ledger as a program sees it."""
from __future__ import annotations

import os
import re
import threading
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, datetime
from typing import Any

from .answers import (ENDS, Done, Explanation, ListedAccount, Posting, done_of, explanation_of,
                      posting_of)
from .chunks import fetch_explanation
from .dating import Dating, midnight_ns
from .effects import Versions
from .errors import (REGISTER, BadArgument, ConcordatError, NoQuorum, NotFound, OutcomeUnknown,
                     Unavailable, UnknownParty)
from .nodes import Nodes, Tries, to_timeout
from .profile import Profile
from .request import (AGAIN, RULE_OUT, SIGNATURES_MAX, STATUS, Event, Options, Request, request_id,
                      seal)
from .rows import Rows
from .schema import Lookup, Schema, Schemas, nearest
from .signers import KeyFile, Signer, checked
from .trust import Trust
from .typecheck import typechecked
from .values import (DATE, Amount, check_flags, shown, to_count, to_days, to_name, to_time_ns,
                     told_amount)
from .watch import WATCH, Cursor, Reader, Watch, filter_hash, to_digest
from .wire import METHODS, Body, DecodeError, Message, find_method

EVENTS_MAX = 4096
BODY_BYTES_MAX = 1 << 20
BALANCES_MAX = 256
TIME_NS_MAX = 2**64 - 1


def names(given: str | Iterable[str] | None, path: str) -> list[str]:
    """Of a filter. An empty one would match everything, which is not what it says."""
    found = [given] if isinstance(given, str) else list(given or ())
    if given is not None and not found:
        raise BadArgument(path, "the list is empty", "name at least one, or give None for all")
    return [to_name(name, path) for name in found]


@typechecked
class Ledger:
    """The nodes of a profile. Any number of threads may share one; it connects when it is used.

    profile: a path, or the content; default: $CONCORDAT_PROFILE, ~/.config/concordat/profile.json.
    as_: whose requests these are; default: the signer's party, or the profile's person.
    signer: a key that is not in a file of the profile.
    timeout: for how many seconds a call goes from node to node.
    passphrase: of the profile's encrypted keys; default: a line of $CONCORDAT_PASSPHRASE_FILE.
    """

    def __init__(self, profile: str | os.PathLike[str] | Mapping[str, Any] | None = None,
                 as_: str | None = None, signer: Signer | None = None, timeout: float = 30,
                 passphrase: str | bytes | None = None) -> None:
        self._profile, self._passphrase = Profile(profile), passphrase
        self._lock = threading.Lock()
        self._signers = {} if signer is None else {checked(signer, "signer").party: signer}
        self._party = as_ if as_ is not None else next(iter(self._signers), self._profile.party)
        reader = self._signer(self._profile.party) if self._profile.role else None
        self._nodes = Nodes(Trust(self._profile, reader), to_timeout(timeout))
        self._schemas = Schemas(self._nodes)
        self._level = 0

    def close(self) -> None:
        """Ends its connections, and with them the calls and watches of other threads."""
        self._nodes.close()

    def __enter__(self) -> Ledger:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def submit(self, contract: str, event: str, options: Options | None = None, /,
               **args: object) -> Done:
        """Prepares a request of one event, and sends it."""
        try:
            request = self.prepare(contract, event, options, **args)
        except Unavailable as error:
            raise NoQuorum(f"nothing was sent: {error.text}",
                           f"{STATUS}; submit the same request again", None) from None
        return request.send()

    def prepare(self, contract: str, event: str, options: Options | None = None, /,
                **args: object) -> Request:
        """Checks the arguments by the contract's schema, and signs. None leaves one out."""
        return self.prepare_many([Event(contract, event, args)], options)

    def prepare_many(self, events: Iterable[Event], options: Options | None = None) -> Request:
        """One request of several events, which are judged in this order."""
        options = Options() if options is None else options
        if not isinstance(options, Options):
            raise BadArgument("options", f"Options expected, not {shown(options)}",
                              "the event's arguments go by name: meter=..., or **args")
        check_flags(atomic=options.atomic)
        listed = list(events)
        if not 1 <= len(listed) <= EVENTS_MAX or not all(isinstance(e, Event) for e in listed):
            raise BadArgument("events", f"1 to {EVENTS_MAX} are expected",
                              "give each as Event(contract, event, args)")
        signers = self._signers_of(options)
        parties = [signer.party for signer in signers]
        body = Body(ledger_id=self._profile.ledger_id, on_behalf=parties[0],
                    request_id=None if options.id is None else request_id(options.id),
                    atomic=options.atomic)
        if options.not_after is not None:  # 0 would mean never
            body.not_after_ns = min(max(to_time_ns(options.not_after, "not_after"), 1), TIME_NS_MAX)
        days = [e.legal_date if e.legal_date is not None else options.legal_date for e in listed]
        given = [None if day is None else to_days(day, "legal_date") for day in days]
        encoded = self._schemas.use(lambda lookup: self._encode(lookup, parties, listed, given))
        for message, _ in encoded:
            body.events.add(**message)
        needs = [set(declared.signers.parties) for _, declared in encoded]
        named = {*parties, *(needs[0].union(*needs) if options.atomic
                             else needs[0].intersection(*needs))}
        if len(named) > 1 and self._names_signers():
            body.signers.extend(sorted(named))
        if body.ByteSize() > BODY_BYTES_MAX - 52:  # id and salt
            raise BadArgument("events", f"larger than {BODY_BYTES_MAX} bytes",
                              "put fewer events into one request")
        return Request(self._nodes, self._schemas, seal(body, signers), in_doubt=False)

    def _encode(self, lookup: Lookup, parties: list[str], events: list[Event],
                days: list[int | None]) -> list[tuple[dict[str, object], Message]]:
        dating, encoded = Dating(self._nodes, lookup, parties), []
        for index, (event, day) in enumerate(zip(events, days)):
            try:
                encoded.append(dating.encode(event, day))
            except BadArgument as error:
                if len(events) == 1:
                    raise
                path = f"events[{index}].{error.path}".rstrip(".")
                raise type(error)(path, error.text.removeprefix(f"{error.path}: "),
                                  error.remedy) from None
        return encoded

    def _names_signers(self) -> bool:
        """From level 2 on, so that a request can go around for signatures without harm."""
        if self._level < 2:
            self._level = self.status().level
        return self._level >= 2

    def _signer(self, party: str) -> Signer:
        with self._lock:
            if party not in self._signers:
                if party not in self._profile.keys:
                    raise UnknownParty(
                        "UNKNOWN_KEY", f"{self._profile.name} has no key of {shown(party)}",
                        f'name its key file under "parties", or give signer=; {REGISTER}')
                self._signers[party] = KeyFile(party, self._profile.keys[party], self._passphrase)
            return self._signers[party]

    def _signers_of(self, options: Options) -> list[Signer]:
        """The first is whose request it is."""
        others = [options.signers] if isinstance(options.signers, str) else options.signers
        listed = [self._signer(s) if isinstance(s, str) else checked(s, "signers") for s in others]
        by_party = {to_name(signer.party, "signers"): signer for signer in listed}
        party = self._whose(options.as_, next(iter(by_party), ""))
        signers = [by_party.pop(party) if party in by_party else self._signer(party),
                   *by_party.values()]
        if len(signers) > SIGNATURES_MAX:
            raise BadArgument("signers", f"more than {SIGNATURES_MAX}", "let fewer sign")
        return signers

    def _whose(self, as_: str | None, otherwise: str = "") -> str:
        party = as_ if as_ is not None else self._party or otherwise
        if not party:
            raise BadArgument("as_", "no party is named", 'say whose request it is: as_="PARTY"')
        return to_name(party, "as_")

    def restore(self, saved: bytes) -> Request:
        """The request whose `bytes` were saved; no node is asked."""
        return Request(self._nodes, self._schemas, saved, in_doubt=True)

    def outcome(self, id: bytes | str, as_: str | None = None) -> Done | None:
        """What became of a party's request, accepted or not. None: it is not recorded.

        A copy at a node that does not answer may still enter, until its not_after: to be sure,
        send the same request again. Refused (such as Expired): it reached a block, and was void.
        """
        fields = {"party": self._whose(as_), "request_id": request_id(id)}
        try:
            return done_of(self._nodes.ask("Ledger/GetOutcome", fields))
        except NotFound:
            pass
        # Messages and the command show ids so; None would invite paying again.
        if (isinstance(id, str) and re.fullmatch(r"[0-9a-fA-F]{32}", id)
                and self.outcome(bytes.fromhex(id), as_)):
            raise BadArgument("id", f"no request is named {id!r}, but one with these 16 bytes is "
                              "recorded", "give bytes.fromhex(id)")
        return None

    def schema(self, contract: str, legal_date: date | str | None = None) -> Message:
        """The SchemaReply of the version in force on that day, or today; "ledger" has one too.

        It is read at each call, because it also tells whether the contract is paused.
        """
        day = None if legal_date is None else to_days(legal_date, "legal_date")
        self._schemas.forget(contract)
        reply = METHODS["Contracts/Schema"].reply()
        reply.CopyFrom(self._schemas.use(lambda lookup: lookup.on(contract, day)).reply)
        return reply

    def balance(self, contract: str, family: str, *keys: object, local: bool = False) -> Amount:
        """Reads show all that was committed before; `local` ones what a node has."""
        check_flags(local=local)
        account = self._schemas.use(lambda lookup: lookup.account((contract, family, *keys)))
        reply = self._nodes.ask("Query/Balance", {"account": account, "local": local})
        return told_amount(reply.amount)

    def balances(self, accounts: Iterable[Sequence[object]], local: bool = False) -> list[Amount]:
        """Of up to 256 accounts (contract, family, key, ...), all at one moment."""
        check_flags(local=local)
        listed = list(accounts)
        if len(listed) > BALANCES_MAX:
            raise BadArgument("accounts", f"more than {BALANCES_MAX}", "ask for fewer at once")
        if not listed:
            return []
        named = self._schemas.use(lambda lookup: list(map(lookup.account, listed)))
        reply = self._nodes.ask("Query/Balances", {"accounts": named, "local": local})
        return [told_amount(balance.amount) for balance in reply.balances]

    def accounts(self, contract: str, family: str, *keys: object, page_size: int = 0,
                 local: bool = False) -> Rows[ListedAccount]:
        """Those that were ever posted to and begin with these keys, in their order."""
        check_flags(local=local)

        def name(lookup: Lookup) -> tuple[Schema, Message, str]:
            schema = lookup.latest(contract)
            found = schema.find("family", family)
            return schema, found, schema.place(found, keys, False)

        schema, found, place = self._schemas.use(name)
        pages = self._pages("Query/Accounts", {
            "contract": contract, "family": place,
            "page_size": to_count(page_size, "page_size", 32), "local": local})
        return Rows(pages, lambda page: (
            ListedAccount(schema.account_keys(found, one.place), told_amount(one.amount))
            for one in page.accounts))

    def rows(self, contract: str, table: str, *keys: object, descending: bool = False,
             from_: object = None, through: object = None, before: object = None,
             where: Mapping[str, object] | None = None, page_size: int = 0,
             local: bool = False) -> Rows[dict[str, Any]]:
        """The rows that begin with these keys, in their order, fetched page by page.

        A bound is the next key, or a tuple of the next keys: from_ <= row <= through, row < before.
        where: by key or field, a value, a list of values, None for an absent field, or a mapping
        with the keys ">=", "<=", "<", ">" or "present". The node applies it.
        """
        check_flags(descending=descending, local=local)
        given = {"place": (), "from_place": from_, "through_place": through, "before_place": before}
        bounds = {field: bound if isinstance(bound, (tuple, list)) else (bound,)
                  for field, bound in given.items() if bound is not None}

        def name(lookup: Lookup) -> tuple[Schema, Message, dict[str, Any]]:
            schema = lookup.latest(contract)
            found = schema.find("table", table)
            places = {field: schema.place(found, (*keys, *more), False)
                      for field, more in bounds.items()}
            return schema, found, {**places, "where": schema.conditions(found, where or {})}

        schema, found, places = self._schemas.use(name)
        pages = self._pages("Query/Rows", {
            **places, "contract": found.owner or contract, "descending": descending,
            "page_size": to_count(page_size, "page_size", 32), "local": local})
        return Rows(pages, lambda page: (schema.row(found, row.json) for row in page.rows))

    def statement(self, contract: str, family: str, *keys: object, newest_first: bool = False,
                  since: date | str | None = None, until: date | str | None = None,
                  from_position: int = 0, to_position: int | None = None, page_size: int = 0,
                  local: bool = False) -> Iterator[Posting]:
        """The postings of an account with from_position <= position < to_position.

        since and until are days of the ledger's zone, both included, or times: since <= t < until.
        They are compared with the time of the block, not with the legal date.
        """
        check_flags(newest_first=newest_first, local=local)
        ranges = {
            "to_position": None if to_position is None else to_count(to_position, "to_position"),
            "from_time_ns": self._instant(since, "since", 0),
            "until_time_ns": self._instant(until, "until", 1)}
        account = self._schemas.use(lambda lookup: lookup.account((contract, family, *keys)))
        if 0 in (ranges["to_position"], ranges["until_time_ns"]):  # on the wire it means no bound
            return iter(())
        pages = self._pages("Query/Statement", {
            **ranges, "account": account, "newest_first": newest_first, "local": local,
            "from_position": to_count(from_position, "from_position"),
            "page_size": to_count(page_size, "page_size", 32)})
        return (posting_of(posting) for page in pages for posting in page.postings)

    def _instant(self, given: date | str | None, path: str, days_later: int) -> int | None:
        if given is None:
            return None
        if isinstance(given, datetime) or (isinstance(given, str) and not DATE.fullmatch(given)):
            ns = to_time_ns(given, path)
        else:  # no block is older than 1970, or younger than 64 bits of nanoseconds
            ns = midnight_ns(min(max(to_days(given, path) + days_later, -1), 10**6),
                             self._nodes.zone)
        return min(max(ns, 0), TIME_NS_MAX)

    def _pages(self, method: str, fields: dict[str, Any]) -> Iterator[Message]:
        token = b""
        while True:
            page = self._nodes.ask(method, {**fields, "page_token": token})
            yield page
            if not (token := page.next_page_token):
                return

    def watch(self, contract: str | Iterable[str] | None = None, *,
              actions: str | Iterable[str] | None = None, ends: str | Iterable[str] | None = None,
              accounts: Iterable[Sequence[object]] | None = None,
              parties: str | Iterable[str] | None = None, from_position: int = 0,
              digest: bytes | None = None, checkpoint: str | os.PathLike[str] | None = None,
              checkpoint_every: int = 1, requests: bool = True, follow: bool = True,
              skip_pruned: bool = False) -> Watch:
        """The records that match each filter that is given; accounts and parties are one filter.

        digest: of the entry before from_position; RECORDS_REPLACED if a recovery has lost it.
        checkpoint: a file that keeps how far they are handled, and goes before from_position.
        checkpoint_every: save it after this many entries, when idle and at the end.
        requests: False omits party, request_id and args, and records shown only to their signer.
        follow: keep following; else end behind all that was committed at this call.
        skip_pruned: begin at the oldest record if the position was pruned, instead of PRUNED.
        """
        check_flags(follow=follow, requests=requests, skip_pruned=skip_pruned)
        if type(checkpoint_every) is not int or checkpoint_every < 1:
            raise BadArgument("checkpoint_every", f"{shown(checkpoint_every)} is out of range",
                              "give a whole number from 1")
        numbers = {name: number for number, name in ENDS.items()}
        wanted = names(ends, "ends")
        if any(end not in numbers for end in wanted):
            raise BadArgument("ends", f"not among {', '.join(numbers)}", "name some of these")
        contracts, listed = names(contract, "contract"), list(accounts or ())
        if accounts is not None and not listed:
            names([], "accounts")
        events = names(actions, "actions")

        def name(lookup: Lookup) -> list[str]:
            self._check_names(lookup, contracts, events)
            return ["{contract}/{place}".format(**lookup.account(a)) for a in listed]

        lists = {"contracts": contracts[1:], "actions": events,
                 "ends": [numbers[end] for end in wanted], "accounts": self._schemas.use(name),
                 "parties": names(parties, "parties")}
        request = WATCH.request(contract="".join(contracts[:1]), until_now=not follow, chunks=True,
                                requests=requests, skip_pruned=skip_pruned, **lists)
        start = to_count(from_position, "from_position")
        cursor = Cursor(self._profile.ledger_id, filter_hash(request), start,
                        to_digest(digest, start),
                        None if checkpoint is None else os.path.abspath(checkpoint),
                        checkpoint_every)
        end = None if follow else self._nodes.ask("Contracts/List", {"page_size": 1}).at.size
        return Watch(Reader(self._nodes, Versions(self._schemas), request, cursor, end))

    def _check_names(self, lookup: Lookup, contracts: list[str], actions: list[str]) -> None:
        """Gives a misspelt name its own kind of error, with a suggestion."""
        known = {event.name for one in contracts for event in lookup.on(one).reply.events}
        if not contracts or "ledger" in contracts or known.issuperset(actions):
            return
        for page in self._pages("Contracts/List", {}):
            known.update(event.name for one in page.contracts if one.name in contracts
                         for event in self._schemas.get(one.name, None, one.version, None)
                         .reply.events)
        for action in actions:
            if action not in known:
                raise BadArgument("actions", f"no version of {' or '.join(contracts)} has an event "
                                  f"{shown(action)}{nearest(action, sorted(known))}",
                                  lookup.on(contracts[0]).see)

    def explain(self, position: int, language: str = "en") -> Explanation:
        """A decision told again, in "en", "fr", "nl" or "de"."""
        reply = fetch_explanation(self._nodes, to_count(position, "position"), language)
        return explanation_of(reply, reply.height, reply.time_ns)

    def receipt(self, position: int) -> str:
        """The proof of a record for verify_receipt; waits until a majority has cosigned it."""
        fields = {"position": to_count(position, "position")}
        return str(self._nodes.ask("Ledger/GetReceipt", fields).receipt)

    def policy(self) -> str:
        """Whose signatures make a receipt true, as one node tells it."""
        return str(self._nodes.ask("Ledger/GetPolicy", {}).policy)

    def status(self) -> Message:
        """The StatusReply of a node; it answers without quorum, too."""
        return self._nodes.ask("Operator/Status", {})

    def call(self, method: str, message: Mapping[str, Any] | Message = None) -> Message:
        """Any unary method, as "Proposals/List", with the same patience; it returns the reply.

        The message is a dict of its fields, or one of the program's own generated classes.
        """
        found = find_method(method)
        if found.streams:
            raise BadArgument("method", f"{method} is a stream", "use ledger.watch()")
        try:
            if message is None or isinstance(message, Mapping):
                request = found.request(**(message or {}))
            elif message.DESCRIPTOR.full_name == found.request.DESCRIPTOR.full_name:
                request = found.request.FromString(message.SerializeToString())
            else:
                raise TypeError(f"it is a {message.DESCRIPTOR.name}")
        except (AttributeError, TypeError, ValueError, DecodeError) as error:
            raise BadArgument("message", str(error),
                              f"give the fields of {found.request.DESCRIPTOR.full_name}") from None
        tries = Tries(self._nodes, self._nodes.timeout)
        try:
            return tries.ask(found, request)
        except ConcordatError as error:
            if (found is METHODS["Ledger/Submit"] and tries.unknown
                    and getattr(error, "reason", "") not in RULE_OUT):
                raise OutcomeUnknown(f"it may have entered: {error}", AGAIN, None) from None
            raise
