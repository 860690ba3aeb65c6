"""Residents who pay and read their own data while the city benchmark runs.

The load is an open loop. Latency counts from the time at which a call was due, so a stall
delays every call scheduled during it and cannot hide in a lower rate.
"""
import copy
import json
import math
import threading
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import city_model as model
import district  # type: ignore[import]

PAYMENTS, TAX = "payments.bench", "city.tax"
PAYMENTS_PER_READ, CALLS_MAX = 10, 32  # while latency is measured, there is a read for each payment
READS_MIN = 500  # of a measurement, so that five lie beyond its p99
LATE_S = 120


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        raise AssertionError(f"{what}: found {found}, expected {wanted}")


def percentiles(seconds: list[float], prefix: str = "") -> dict[str, float]:
    ranked = sorted(seconds)
    return {f"{prefix}{name}_ms": round(1000 * ranked[math.ceil(share * len(ranked)) - 1], 2)
            for name, share in (("p50", .5), ("p90", .9), ("p99", .99), ("max", 1)) if ranked}


class Traffic:
    def __init__(self, town: Any, size: model.Size, rate: int) -> None:
        self.town, self.size, self.rate = town, size, rate
        self.readers = [district.Reader(town, node) for node in town.bench.nodes]
        self.sent = 0
        self.billed = 0  # residents below this index must find their bill
        self.payments: list[float] = []  # latencies of the last run
        self.reads: list[float] = []
        self.failures: list[Exception] = []

    def payment(self, n: int) -> tuple[str, str, int]:
        """Payers take turns and are spread over the whole register."""
        payers, step = self.size.payers, self.size.residents // self.size.payers
        return (model.resident(n % payers * step), model.resident(7 * n % payers * step + 1),
                1 + n % 997)

    def pay(self, n: int) -> None:
        debtor, creditor, cents = self.payment(n)
        body = self.town.body(debtor, PAYMENTS, "pay", {
            "debtor": debtor, "creditor": creditor, "amount": model.euros(cents)})
        [outcome] = self.town.send(body)
        expect(f"end of payment {n} ({outcome.text})", outcome.end, 1)

    def pay_rest(self) -> None:
        """Every payer who has not had a turn yet signs once."""
        rest = range(self.sent, self.size.payers)
        self.sent += len(rest)
        with ThreadPoolExecutor(CALLS_MAX) as pool:
            list(pool.map(self.pay, rest))

    def wallets(self) -> Counter[str]:
        balances: Counter[str] = Counter()
        for debtor, creditor, cents in map(self.payment, range(self.sent)):
            balances.update({debtor: -cents, creditor: cents})
        return balances

    def read(self, n: int) -> None:
        """A resident signs in and lists the tax bills. She must see hers and no other."""
        i = n * 104729 % self.size.residents
        billed = i < self.billed
        reader = copy.copy(self.readers[n % len(self.readers)])
        for retries in reversed(range(10)):  # advancing the clock ends challenges and sessions
            try:
                reader.session = None
                reply = reader.open(model.resident(i)).start("Query/Rows", contract=TAX,
                                                             place="bill")
                break
            except district.read_calls.grpc.RpcError as error:
                if not retries or error.code().name == "DEADLINE_EXCEEDED":
                    raise
                time.sleep(0.1)
        found = [(row["key"], row["row"]["amount"])
                 for row in (json.loads(r.json) for r in reply.rows)]
        if found or billed:
            expect(f"bills of {model.resident(i)}", found,
                   [([model.bill(i)], model.euros(model.tax(i)))])

    def timed(self, call: Callable[[int], None], n: int, due: float, into: list[float]) -> None:
        try:
            if time.monotonic() - due > LATE_S:
                raise TimeoutError(f"{call.__name__} {n} could not start within {LATE_S} s")
            call(n)
        except Exception as failure:  # raised again by check(), in the main thread
            self.failures.append(failure)
        into.append(time.monotonic() - due)

    def check(self) -> None:
        """Reports the failures since the last check."""
        failures, self.failures = self.failures, []
        if failures:
            raise AssertionError(f"{len(failures)} calls of residents failed, the first with: "
                                 f"{failures[0]}") from failures[0]

    def generate(self, stop: threading.Event, may_slow: bool) -> None:
        due, first = time.monotonic(), self.sent
        with ThreadPoolExecutor(CALLS_MAX) as payers, ThreadPoolExecutor(CALLS_MAX) as readers:
            while not stop.wait(max(0, due - time.monotonic())):
                if may_slow and self.sent - first - len(self.payments) >= CALLS_MAX:
                    due = time.monotonic() + 1 / self.rate
                    continue
                payers.submit(self.timed, self.pay, self.sent, due, self.payments)
                visit, rest = divmod(self.sent, PAYMENTS_PER_READ if may_slow else 1)
                if rest == 0:
                    readers.submit(self.timed, self.read, visit, due, self.reads)
                self.sent += 1
                due += 1 / self.rate

    def during(self, work: Callable[[], None], may_slow: bool) -> None:
        """Returns when the work is done and every call has been answered. With `may_slow` the rate
        drops instead of a backlog building up, and the latencies mean nothing."""
        self.payments, self.reads = [], []
        stop = threading.Event()
        thread = threading.Thread(target=self.generate, args=(stop, may_slow))
        thread.start()
        try:
            work()
            while not may_slow and len(self.reads) < READS_MIN and thread.is_alive():
                time.sleep(0.1)
        finally:
            stop.set()
            thread.join()
