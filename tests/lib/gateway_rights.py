"""The table of read rights (persons_table.py) again, through gateways: JSON that protobuf's
own library writes and reads, and a token for each certificate."""
import contextlib
from typing import Any

import persons_table
from gateways import Gateway, frame, frames
from google.protobuf import json_format
from persons_town import MEALS, NODES, Reader, Town, grpc

CERTIFICATES = ("ville/client/client", "ville/officer/officer", "ville/node/node", "foreign/client")


class Refusal(grpc.RpcError):
    """As grpcio tells it."""

    def trailing_metadata(self) -> list[tuple[str, str]]:
        return [("concordat-reason", self.args[0].get("reason"))]


def carry(gateway: Gateway, schema: Any, call: str, fields: Any, headers: dict[str, str]) -> Any:
    """The reply, or of a watch the list of them."""
    method = schema.calls[call]
    request = json_format.MessageToJson(schema.message(method.input_type, **fields)).encode()
    if call != "Ledger/Watch":
        answer = gateway.call(call, request, headers)
        if answer.status != 200:
            raise Refusal({**answer.json(), "reason": answer.headers.get("concordat-reason")})
        return json_format.Parse(answer.body, schema.message(method.output_type))
    messages, end = frames(gateway.call(
        call, frame(request), {**headers, "content-type": "application/connect+json"}).body)
    if "error" in end:
        raise Refusal(end["error"])
    return [json_format.Parse(m, schema.message(method.output_type)) for m in messages]


class Caller(Reader):
    """A reader whose way is a gateway."""

    def __init__(self, town: Town, gateway: Gateway, certificate: str | None = None) -> None:
        self.town, self.gateway, self.certificate = town, gateway, certificate
        self.session: Any = None
        self.node = gateway.settings["node"]

    def headers(self) -> dict[str, str]:
        return {**(self.gateway.bearer(self.certificate) if self.certificate else {}),
                **({} if self.session is None else {"concordat-session": self.session})}

    def start(self, call: str, **fields: Any) -> Any:
        return carry(self.gateway, self.town.schema, call, fields, self.headers())


def check_rights(town: Town) -> None:
    persons_table.certify_foreigner(town.bench)
    town.enter("nurse", MEALS, "put_meeting", {"no": 1, "text": "keyless"})
    with contextlib.ExitStack() as stack:
        readers = {}
        for node in NODES:
            gateway = stack.enter_context(Gateway(
                town.bench, node, tokens={name: name for name in CERTIFICATES},
                person_calls_per_s=100000, address_calls_per_s=100000))
            client, officer, of_node, foreign = (Caller(town, gateway, c) for c in CERTIFICATES)
            readers[node] = [Caller(town, gateway), Caller(town, gateway).open("lea"), client,
                             officer, Caller(town, gateway).open("court", True), of_node, foreign]
        persons_table.check_calls(town, readers)
