"""The banks and the residents' mailboxes. Answers each line [METHOD, ARGUMENT...] with a line."""
import base64
import dataclasses
import email
import email.policy
import json
import os
import socket
import sys
from datetime import date
from pathlib import Path
from typing import Any

import play_bank
import python_package
from aiosmtpd.controller import Controller


class Outside:
    def __init__(self) -> None:
        self.banks: dict[str, play_bank.Bank] = {}  # by the office's IBAN
        self.orders: dict[str, tuple[play_bank.Batch, play_bank.Payment]] = {}
        self.messages: list[dict[str, Any]] = []

    def bank(self, own: str) -> play_bank.Bank:
        return self.banks.setdefault(own, play_bank.Bank(own, style="nl"))

    def upload(self, own: str, path: str) -> list[dict[str, Any]]:
        """Checks a pain.008 or pain.001, and returns its orders."""
        orders = [(batch, one) for batch in self.bank(own).read(path) for one in batch.payments]
        self.orders.update({one.id: (batch, one) for batch, one in orders})
        return [{**dataclasses.asdict(one), "day": str(batch.day)} for batch, one in orders]

    def execute(self, own: str, ids: list[str]) -> None:
        """These orders of one batch."""
        self.bank(own).book_batch(self.orders[ids[0]][0].day, [self.orders[i][1] for i in ids])

    def give_back(self, own: str, order: str, day: str, reason: str) -> None:
        self.bank(own).give_back(self.orders[order][1], date.fromisoformat(day), reason)

    def receive(self, own: str, day: str, cents: int, iban: str, text: str) -> None:
        self.bank(own).receive(date.fromisoformat(day), cents, iban, text)

    def statement(self, own: str, path: str, day: str) -> None:
        """It repeats the last day of the one before, which may have got more entries."""
        self.bank(own).write(path, self.bank(own).told, date.fromisoformat(day))

    def reject(self, order: str, reason: str, path: str) -> None:
        report = play_bank.status_report(self.orders[order][0], "03", {order: reason})
        Path(path).write_text(report, "utf-8")

    def start_relay(self) -> dict[str, Any]:
        """Returns its port, and the path of the mail service's package."""
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        Controller(self, hostname="127.0.0.1", port=port, server_hostname="relay",
                   ready_timeout=60).start()
        return {"port": port, "library": python_package.installed(os.environ["CONCORDAT_BUILD"])}

    async def handle_DATA(self, _server: Any, _session: Any, envelope: Any) -> str:
        message: Any = email.message_from_bytes(envelope.content, policy=email.policy.default)
        files = [base64.b64encode(part.get_content()).decode()
                 for part in message.iter_attachments()]
        self.messages.append({"to": envelope.rcpt_tos[0], "files": files,
                              "text": message.get_body(("plain",)).get_content()})
        return "250 OK"

    def take_messages(self) -> list[dict[str, Any]]:
        return [self.messages.pop(0) for _ in range(len(self.messages))]


if __name__ == "__main__":
    outside = Outside()
    for line in sys.stdin:
        method, *arguments = json.loads(line)
        print(json.dumps(getattr(outside, method)(*arguments)), flush=True)
