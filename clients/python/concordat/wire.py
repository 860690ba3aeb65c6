"""The messages and methods of the .proto files.

They are loaded from a descriptor set into a pool of their own: generated modules would be tied to
one version of protobuf, and clash with a program's own.
"""
import functools
import pkgutil
from dataclasses import dataclass
from typing import Any

from google.protobuf import (descriptor_pb2, descriptor_pool,  # type: ignore[import]
                             message, message_factory)

from .errors import BadArgument

Message = Any
DecodeError = message.DecodeError

POOL = descriptor_pool.DescriptorPool()
FILES = descriptor_pb2.FileDescriptorSet.FromString(
    pkgutil.get_data("concordat", "descriptors.bin")).file
for file in FILES:
    POOL.AddSerializedFile(file.SerializeToString())
make_class = (getattr(message_factory, "GetMessageClass", None)  # since protobuf 4.22
              or message_factory.MessageFactory(POOL).GetPrototype)


@functools.cache
def message_class(name: str) -> Any:
    return make_class(POOL.FindMessageTypeByName(name))


@dataclass(frozen=True)
class Method:
    path: str
    request: Any
    reply: Any
    streams: bool


METHODS = {
    f"{service.name}/{m.name}": Method(
        f"/{file.package}.{service.name}/{m.name}", message_class(m.input_type[1:]),
        message_class(m.output_type[1:]), m.server_streaming)
    for file in FILES for service in file.service for m in service.method}
Args = message_class("concordat.rules.v1.Args")
Body = message_class("concordat.v1.Body")
Envelope = message_class("concordat.v1.Envelope")


def find_method(name: str) -> Method:
    """By "Ledger/Submit", or by its whole path."""
    found = METHODS.get(name) or next((m for m in METHODS.values() if m.path == name), None)
    if found is None:
        raise BadArgument("method", f"there is no {name!r}", f"these are: {', '.join(METHODS)}")
    return found


def enum_name(holder: Message, field: str) -> str:
    """The name of the value in an enum field; "" if it is of a newer release."""
    values = holder.DESCRIPTOR.fields_by_name[field].enum_type.values_by_number
    number = getattr(holder, field)
    return str(values[number].name) if number in values else ""


# Arguments are written by hand: the salt of a request depends on their bytes, and the command
# writes zeros that protobuf leaves out.

def varint(value: int) -> bytes:
    out = bytearray()
    while value > 0x7f:
        out.append(value & 0x7f | 0x80)
        value >>= 7
    out.append(value)
    return bytes(out)


def put_uint(number: int, value: int) -> bytes:
    return varint(number << 3) + varint(value)


def put_sint(number: int, value: int) -> bytes:
    return put_uint(number, value << 1 ^ value >> 63)


def put_bytes(number: int, value: bytes) -> bytes:
    return varint(number << 3 | 2) + varint(len(value)) + value
