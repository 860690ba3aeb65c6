"""Fallbacks for nodes of older releases. Nothing else in this package reads contract source."""
import re

from .ledger import Ledger
from .wire import Message

TOKEN = re.compile(r"""
    //[^\n]*                                        # comment
  | [bB]?[rR][bB]?("{3}|'{3}|"|').*?\1              # raw string
  | ("{3}|'{3}|"|')(?:\\.|[^\\])*?\2                # string
  | \w+ | \S
""", re.VERBOSE | re.DOTALL)


def emitted_events(ledger: Ledger, schema: Message) -> list[str]:
    """The events that a contract version emits. Up to release 0.3, schemas do not list them."""
    if schema.HasField("names"):
        return list(schema.names.emitted_events)
    wanted = {"name": schema.contract.name, "version": schema.contract.version}
    source = ledger.call("Contracts/Get", wanted).text.decode()
    tokens = [match[0] for match in TOKEN.finditer(source) if not match[0].startswith("//")]
    names = [name for keyword, name, brace in zip(tokens, tokens[1:], tokens[2:])
             if keyword == "emit" and brace == "{"]
    return list(dict.fromkeys(names))
