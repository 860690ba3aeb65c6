"""Submits queued messages as events, each once and in the order of their timestamps."""
import hashlib
import itertools
import time
from typing import NamedTuple

from .answers import Done
from .bridge_config import Config, optional_module
from .bridge_mapping import check_input, to_arguments
from .bridge_queue import Queue, Queued
from .bridge_retry import log, retry
from .errors import BadArgument, ConcordatError, Refused, Rejected, ReusedId
from .ledger import Ledger
from .request import Options
from .schema import Schema
from .values import NS_PER_S, Time, shown

# Caused by the message. Other refusals, such as a revoked key, must not empty the queue.
FINAL_REFUSALS = {"MALFORMED", "TOO_LARGE", "TOO_COSTLY"}
# The request crossed midnight, or overtook a timer: a new one can succeed.
TRANSIENT_CLAUSES = {"0.3", "0.6"}
ATTEMPTS_MAX = 5


class Pending(NamedTuple):
    time_ns: int
    message: Queued
    event: str
    args: dict[str, object]
    fingerprint: str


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
        schema = Schema(self._ledger.schema(self._config.contract))
        for input_ in self._config.inputs:
            check_input(input_, schema)
        return schema

    def _convert(self, schema: Schema, message: Queued) -> Pending:
        for input_ in self._config.inputs:
            if self._matches(input_.topic, message.topic):
                break
        else:
            raise BadArgument("", "no input has this topic", "add one, or change client_id to "
                              "drop earlier subscriptions")
        args = to_arguments(input_, schema, message.topic, message.payload)
        encoded = schema.encode(schema.find("event", input_.event), args)
        times = [value.ns for value in args.values() if isinstance(value, Time)]
        return Pending(times[0] if times else int(message.received * NS_PER_S), message,
                       input_.event, args, hashlib.sha256(encoded).hexdigest())

    def _send(self, pending: Pending, attempt: int) -> Done:
        contract = self._config.contract
        id_ = f"bridge/{contract}/{pending.event}/{pending.fingerprint}/{attempt}"
        try:
            return self._ledger.submit(contract, pending.event, Options(id=id_, as_=self._party),
                                       **pending.args)
        except Rejected as rejected:
            return rejected.done
        except ReusedId:  # it was first sent on another day, or with another key
            if done := self._ledger.outcome(id_, self._party):
                return done
            raise

    def _submit(self, pending: Pending) -> None:
        topic = shown(pending.message.topic)
        for attempt in itertools.count(1):
            try:
                done = self._send(pending, attempt)
            except (BadArgument, Refused) as error:
                if isinstance(error, Refused) and error.reason not in FINAL_REFUSALS:
                    raise
                log.warning("malformed message on %s: %s", topic, error)
                return
            outcome = done.outcomes[0]
            if outcome.clause not in TRANSIENT_CLAUSES or attempt == ATTEMPTS_MAX:
                break
            time.sleep(0 if done.duplicate else attempt)
        if done.accepted:
            log.debug("%s message on %s: position %d",
                      "duplicate" if done.duplicate else "accepted", topic, done.position)
        else:
            log.warning("rejected message on %s: clause %s: %s; see `concordat explain %d`", topic,
                        outcome.clause, outcome.text or outcome.kind, done.position)

    def _delay(self, message: Queued) -> float:
        """How long it still waits for messages that it overtook. The clock may have been reset."""
        age = time.time() - message.received
        return self._config.reorder_s - age if 0 <= age < self._config.reorder_s else 0

    def _submit_due(self, queue: Queue) -> None:
        schema, batch = self.check(), []  # after an incompatible upgrade, messages stay queued
        messages = queue.oldest()
        due = {message.id for message in messages if not self._delay(message)}
        for message in messages:
            try:
                batch.append(self._convert(schema, message))
            except BadArgument as error:
                log.warning("malformed message on %s: %s", shown(message.topic), error)
                queue.remove(message)
        batch.sort()
        while batch and batch[-1].message.id not in due:
            batch.pop()
        for pending in batch:
            self._submit(pending)
            queue.remove(pending.message)

    def run(self, queue: Queue) -> None:
        while True:
            time.sleep(self._delay(queue.oldest(1)[0]))
            retry("ledger", ConcordatError, lambda: self._submit_due(queue))
