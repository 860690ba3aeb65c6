"""Subscribes to the broker and fills the queue."""
import sqlite3
from typing import Any

from .bridge_config import Broker, optional_module
from .bridge_queue import Queue
from .bridge_retry import Backoff, log

KEEPALIVE_S = 30


class Subscriber:
    """A persistent QoS 1 session, so the broker keeps messages while the bridge is down."""

    def __init__(self, broker: Broker, topics: list[str], queue: Queue) -> None:
        self._mqtt = optional_module("paho.mqtt.client")
        self._broker, self._topics, self._queue = broker, topics, queue
        self._name = f"broker {broker.host}:{broker.port}"
        self._backoff = Backoff(self._name)
        if queue.is_new and not broker.client_id:
            log.warning("%s: this is a new session, without messages that an earlier one has "
                        "queued; set mqtt.client_id, so that it survives a lost state", self._name)

    def _client(self) -> Any:
        versions = getattr(self._mqtt, "CallbackAPIVersion", None)  # since paho-mqtt 2
        client = self._mqtt.Client(*([versions.VERSION2] if versions else []), clean_session=False,
                                   client_id=self._broker.client_id or self._queue.client_id)
        if self._broker.tls:
            client.tls_set_context(self._broker.tls)
        if self._broker.username:
            client.username_pw_set(self._broker.username, self._broker.password)
        client.on_connect, client.on_subscribe = self._on_connect, self._on_subscribe
        client.on_message = self._on_message
        return client

    def _on_connect(self, client: Any, _data: object, _flags: object, code: Any,
                    _properties: object = None) -> None:
        if code != 0:
            raise ConnectionError(self._mqtt.connack_string(code))
        client.subscribe([(topic, 1) for topic in self._topics])

    def _on_subscribe(self, _client: object, _data: object, _id: int, granted: list[Any],
                      _properties: object = None) -> None:
        for topic, qos in zip(self._topics, granted):
            if qos == 1:
                log.info("%s: subscribed to %s", self._name, topic)
            else:
                log.error("%s: no subscription to %s at QoS 1, so messages may be lost; check the "
                          "broker's access rules", self._name, topic)

    def _on_message(self, _client: object, _data: object, message: Any) -> None:
        """paho-mqtt 1.6 and later acknowledge the message only after this returns."""
        try:
            self._queue.put(message.topic, message.payload)
        except UnicodeDecodeError:
            log.warning("malformed message: its topic is not UTF-8")
        self._backoff.reset()

    def run(self) -> None:
        while True:
            client = self._client()
            try:
                client.connect(self._broker.host, self._broker.port, KEEPALIVE_S)
                while client.loop() == 0:
                    pass
                cause = "the connection was lost"
            except OSError as error:
                cause = str(error)
            except sqlite3.OperationalError as error:
                cause = f"cannot queue messages, so the broker keeps them: {error}"
            if connection := client.socket():
                connection.close()
            self._backoff.wait(cause)
