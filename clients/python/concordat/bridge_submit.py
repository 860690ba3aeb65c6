"""Submits queued messages as events, each once and in the order of their timestamps."""
import hashlib
import itertools
import time
from collections import Counter
from collections.abc import Callable
from typing import NamedTuple

from .answers import Done
from .bridge_config import Config, optional_module
from .bridge_dead_letters import DeadLetters
from .bridge_mapping import Input, check_input, split, to_arguments
from .bridge_queue import Queue, Queued
from .bridge_retry import log, retry
from .errors import BadArgument, ConcordatError, Paused, Refused, Rejected
from .ledger import Ledger
from .request import Options, Request
from .schema import Schema
from .values import NS_PER_S, Time, shown

# Caused by the message. Other refusals, such as a revoked key, must not empty the queue.
FINAL_REFUSALS = {"MALFORMED", "TOO_LARGE", "TOO_COSTLY", "REQUEST_ID_REUSED"}
# The request crossed midnight, or overtook a timer: a new one can succeed.
TRANSIENT_CLAUSES = {"0.3", "0.6"}
TRANSIENT_ATTEMPTS_MAX = 5
# Of one message, if the profile may not simulate it: each may record another rejection.
UNSIMULATED_ATTEMPTS_MAX = 20


class Pending(NamedTuple):
    time_ns: int
    message: Queued
    event: str
    args: dict[str, object]
    fingerprint: str


def set_aside(dead_letters: DeadLetters, message: Queued, kind: str, reason: object,
              fingerprint: str | None = None) -> None:
    dead_letters.put(message, str(reason), fingerprint)
    log.warning("%s message on %s: %s; it is kept for the next start", kind, shown(message.topic),
                reason)


class Submitter:
    def __init__(self, ledger: Ledger, config: Config) -> None:
        self._ledger, self._config = ledger, config
        self._matches = optional_module("paho.mqtt.client").topic_matches_sub
        keys = ledger._profile.keys
        self._party = config.party or ledger._party or (next(iter(keys)) if len(keys) == 1 else "")
        if not self._party:
            raise BadArgument("party", f"{ledger._profile.name} has {len(keys)} keys",
                              "set party to the one that signs the events")
        ledger._signer(self._party)

    def check(self) -> Schema:
        schema = self._ledger._schemas.use(lambda lookup: lookup.on(self._config.contract))
        for input_ in self._config.inputs:
            check_input(input_, schema)
        return schema

    def _input_of(self, message: Queued) -> Input:
        for input_ in self._config.inputs:
            if self._matches(input_.filter, message.topic):
                return input_
        raise BadArgument("", "no input has this topic", "add one, or change client_id to "
                          "drop earlier subscriptions")

    def _convert(self, schema: Schema, input_: Input, message: Queued) -> Pending:
        args = to_arguments(input_, schema, message.topic, message.payload)
        encoded = schema.encode(schema.find("event", input_.event), args)
        times = [value.ns for value in args.values() if isinstance(value, Time)]
        return Pending(times[0] if times else int(message.received * NS_PER_S), message,
                       input_.event, args, f"{input_.event}/{hashlib.sha256(encoded).hexdigest()}")

    def _events_of(self, schema: Schema, message: Queued,
                   dead_letters: DeadLetters) -> list[Pending]:
        """Only the failed objects of an array are set aside: after a change of the mapping, the
        others would be recorded a second time."""
        try:
            input_ = self._input_of(message)
            parts = [message._replace(payload=part) for part in split(input_, message.payload)]
        except BadArgument as error:
            set_aside(dead_letters, message, "malformed", error)
            return []
        events = []
        for part in parts:
            try:
                events.append(self._convert(schema, input_, part))
            except BadArgument as error:
                set_aside(dead_letters, part, "malformed", error)
        return events

    def _would_add_rejection(self, request: Request, attempt: int) -> bool:
        try:
            return not (self._ledger.outcome(request.id, self._party)
                        or request.simulate().accepted)
        except Paused:
            raise
        except Refused:
            return attempt > UNSIMULATED_ATTEMPTS_MAX

    def _send(self, pending: Pending) -> Done:
        """A rejection is final for its ID, so attempts are numbered. Each is sent only after the
        one before it was rejected; hence at most one is accepted, even with several bridges."""
        contract, done, rejections = self._config.contract, None, 0
        for attempt in itertools.count(1):
            id_ = f"bridge/{contract}/{pending.fingerprint}/{attempt}"
            request = self._ledger.prepare(contract, pending.event,
                                           Options(id=id_, as_=self._party), **pending.args)
            if done and done.duplicate and self._would_add_rejection(request, attempt):
                break
            try:
                return request.send()
            except Rejected as rejected:
                done = rejected.done
            if not done.duplicate:
                rejections += 1
                if (done.outcomes[0].clause not in TRANSIENT_CLAUSES
                        or rejections == TRANSIENT_ATTEMPTS_MAX):
                    break
                time.sleep(rejections)
        assert done is not None
        return done

    def _submit(self, pending: Pending, dead_letters: DeadLetters) -> None:
        try:
            done = self._send(pending)
        except (BadArgument, Refused) as error:
            if isinstance(error, Refused) and error.reason not in FINAL_REFUSALS:
                raise
            set_aside(dead_letters, pending.message, "refused", error)
            return
        if done.accepted:
            dead_letters.remove_accepted(pending.fingerprint)
            log.debug("%s message on %s: position %d",
                      "duplicate" if done.duplicate else "accepted", shown(pending.message.topic),
                      done.position)
        else:
            outcome = done.outcomes[0]
            set_aside(dead_letters, pending.message, "rejected",
                      f"clause {outcome.clause}: {outcome.text or outcome.kind}; "
                      f"see `concordat request explain {done.position}`", pending.fingerprint)

    def _delay(self, message: Queued) -> float:
        """How long it still waits for messages that it overtook. The clock may have been reset."""
        age = time.time() - message.received
        return self._config.reorder_s - age if 0 <= age < self._config.reorder_s else 0

    def _submit_due(self, schema: Schema, messages: list[Queued], remove: Callable[[Queued], None],
                    dead_letters: DeadLetters) -> None:
        due = {message.id for message in messages if not self._delay(message)}
        batch: list[Pending] = []
        for message in messages:
            if events := self._events_of(schema, message, dead_letters):
                batch += events
            else:
                remove(message)
        events_left = Counter(pending.message.id for pending in batch)
        batch.sort(key=lambda pending: pending.time_ns)
        while batch and batch[-1].message.id not in due:
            batch.pop()
        for pending in batch:
            self._submit(pending, dead_letters)
            events_left[pending.message.id] -= 1
            if not events_left[pending.message.id]:
                remove(pending.message)

    def run(self, queue: Queue, dead_letters: DeadLetters) -> None:
        """After an incompatible upgrade of the contract, check() fails and messages stay queued."""
        for batch in dead_letters.batches():
            time.sleep(self._delay(batch[0]))
            retry("ledger", ConcordatError,
                  lambda: self._submit_due(self.check(), batch, dead_letters.remove, dead_letters))
        while True:
            time.sleep(self._delay(queue.oldest(1)[0]))
            retry("ledger", ConcordatError, lambda: self._submit_due(
                self.check(), queue.oldest(), queue.remove, dead_letters))
