"""Delivers emitted events in ledger order, at least once, signed as in Standard Webhooks 1.0.0."""
import base64
import contextlib
import hashlib
import hmac
import http.client
import json
import os
import time
from collections import Counter
from collections.abc import Iterator

from .answers import Entry
from .bridge_config import Config, Webhook
from .bridge_retry import Backoff, log
from .errors import BadArgument, Unavailable
from .ledger import Ledger
from .schema import nearest
from .values import time_text
from .watch import Watch

TIMEOUT_S = 15
BACKOFF_MAX_S = 300
CURSOR_EVERY = 1000  # records without a delivery; after a delivery it is saved at once


def signature(secret: bytes, key: str, timestamp: str, body: bytes) -> str:
    mac = hmac.digest(secret, f"{key}.{timestamp}.".encode() + body, "sha256")
    return f"v1,{base64.b64encode(mac).decode()}"


def notifications(entry: Entry, events: list[str]) -> Iterator[tuple[str, bytes]]:
    """Idempotency keys and bodies. A key depends neither on the position, which a recovery can
    reuse, nor on the effect's index, which changes with the reader's permissions."""
    seen: Counter[str] = Counter()
    for effect in entry.named_effects or ():
        if effect["kind"] == "emit" and effect["name"] in events:
            content = json.dumps([effect["name"], effect["fields"]], sort_keys=True)
            seen[content] += 1
            digest = hashlib.sha256(entry.digest + f"{content}{seen[content]}".encode())
            key = f"msg_{digest.hexdigest()[:32]}"
            yield key, json.dumps({
                "id": key, "type": effect["name"], "timestamp": time_text(entry.time.ns),
                "contract": entry.contract, "position": entry.position, "data": effect["fields"],
            }).encode()


class Sender:
    def __init__(self, ledger: Ledger, config: Config, webhook: Webhook) -> None:
        self._ledger, self._contract, self._webhook = ledger, config.contract, webhook
        self._cursor = os.path.join(config.state, f"{webhook.name}.cursor")
        self._name = f"webhook {webhook.name}"

    def check(self) -> None:
        """A misspelt event would never be delivered."""
        latest = self._ledger.schema(self._contract).latest_version
        schema = self._ledger.call("Contracts/Schema",
                                   {"contract": self._contract, "version": latest})
        emitted = sorted(schema.names.emitted_events)
        for event in self._webhook.events:
            if event not in emitted:
                raise BadArgument(self._name, f"{self._contract} does not emit {event}"
                                  f"{nearest(event, emitted)}", "correct its events")

    def open(self) -> Watch:
        """Creates the cursor file on the first run."""
        self.check()
        end = self._ledger.call("Contracts/List", {"page_size": 1}).at.size
        is_new = not os.path.exists(self._cursor)
        if is_new and not self._webhook.replays:
            log.warning("%s has no cursor, so it skips all earlier events; if the state was lost, "
                        "delete %s and set `start: beginning`", self._name, self._cursor)
        return self._ledger.watch(self._contract, ends="accepted", requests=False,
                                  from_position=0 if self._webhook.replays else end,
                                  checkpoint=self._cursor, checkpoint_every=CURSOR_EVERY,
                                  skip_pruned=is_new)

    def _post(self, key: str, body: bytes) -> tuple[int, str]:
        """The status and Retry-After. It follows no redirect and reads no response body."""
        url, tls, now = self._webhook.url, self._webhook.tls, str(int(time.time()))
        connection = (http.client.HTTPSConnection(url.netloc, timeout=TIMEOUT_S, context=tls)
                      if tls else http.client.HTTPConnection(url.netloc, timeout=TIMEOUT_S))
        with contextlib.closing(connection):
            connection.request("POST", (url.path or "/") + (url.query and f"?{url.query}"), body, {
                "Content-Type": "application/json", "User-Agent": "concordat-bridge",
                "Idempotency-Key": key, "Webhook-Id": key, "Webhook-Timestamp": now,
                "Webhook-Signature": signature(self._webhook.secret, key, now, body)})
            with connection.getresponse() as response:
                return response.status, response.headers.get("Retry-After", "")

    def _deliver(self, key: str, body: bytes) -> None:
        backoff = Backoff(f"{self._name}: {key}", BACKOFF_MAX_S)
        while True:
            try:
                status, after = self._post(key, body)
            except OSError as error:
                backoff.wait(error)
            except http.client.HTTPException:
                backoff.wait("the response is not HTTP")
            else:
                if 200 <= status < 300:
                    return
                backoff.wait(f"HTTP {status}", float(after) if after.isdecimal() else 0)

    def _handle(self, watch: Watch, entry: Entry) -> None:
        due = list(notifications(entry, self._webhook.events))
        for key, body in due:
            self._deliver(key, body)
            log.info("%s: delivered %s from position %d", self._name, key, entry.position)
        if due:
            watch._reader.cursor.move(entry.position + 1, entry.digest)
            watch._reader.cursor.save()

    def run(self, watch: Watch) -> None:
        log.info("%s: watching %s from position %d", self._name, self._contract,
                 watch.next_position)
        while True:
            try:
                self._handle(watch, next(watch))
            except Unavailable as error:  # the watch has already waited for its timeout
                log.warning("%s: %s; retrying", self._name, error.text)
