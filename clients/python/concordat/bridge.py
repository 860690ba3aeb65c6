"""`python3 -m concordat bridge`: MQTT messages become events, and emitted events webhooks.

    broker > Subscriber > Queue > Submitter > ledger > Sender > receiver
                                      > DeadLetters, submitted again at the next start

Each stage has a thread, and releases an item only once the next stage has it. The process can
therefore be killed at any moment: request IDs and idempotency keys absorb what is repeated.
"""
import functools
import threading
from collections.abc import Callable
from queue import SimpleQueue

from .bridge_config import Config
from .bridge_dead_letters import DeadLetters
from .bridge_mqtt import Subscriber
from .bridge_queue import Queue
from .bridge_retry import retry
from .bridge_submit import Submitter
from .bridge_webhook import Sender
from .errors import Unavailable
from .ledger import Ledger


class Bridge:
    def __init__(self, config: Config, timeout: float) -> None:
        connect = functools.cache(lambda profile: Ledger(profile or None, timeout=timeout))
        self._config = config
        self._submitter = Submitter(connect(config.profile), config) if config.inputs else None
        self._senders = [Sender(connect(hook.profile), config, hook) for hook in config.webhooks]
        self._failures: SimpleQueue[Exception] = SimpleQueue()

    def check(self) -> None:
        """Compares the configuration with the contract. Contacts neither broker nor receiver."""
        if self._submitter:
            self._submitter.check()
        for sender in self._senders:
            sender.check()

    def _start(self, stage: Callable[..., None], *args: object) -> None:
        def run() -> None:
            try:
                stage(*args)
            except Exception as error:
                self._failures.put(error)

        threading.Thread(target=run, daemon=True).start()

    def run(self) -> None:
        """Ends only by raising an error that retrying cannot fix."""
        queue = Queue(self._config.state)
        if self._config.broker:  # first, so that messages are queued while the ledger is down
            topics = [input_.topic for input_ in self._config.inputs]
            self._start(Subscriber(self._config.broker, topics, queue).run)
        for sender in self._senders:  # a new cursor must precede the first submission
            self._start(sender.run, retry("ledger", Unavailable, sender.open))
        if self._submitter:
            retry("ledger", Unavailable, self._submitter.check)
            self._start(self._submitter.run, queue, DeadLetters(self._config.state))
        raise self._failures.get()
