"""Reassembles the effects of a large record (WatchReply and ExplainReply in the .proto files)."""
from .errors import ConcordatError
from .link import Failure
from .nodes import Nodes
from .wire import Message

EFFECTS_BYTES_MAX = 16 << 20


class Chunks:
    def __init__(self) -> None:
        self.held, self.size = bytearray(), 0

    def add(self, part: bytes, offset: int, size: int) -> bool:
        """False: the part does not continue those held, because the read rights have changed."""
        if offset == 0:
            self.held, self.size = bytearray(), size
        if (offset, size) != (len(self.held), self.size):
            return False
        if not offset < offset + len(part) <= size <= EFFECTS_BYTES_MAX:
            raise self._invalid()
        self.held += part
        return True

    def take(self) -> bytes:
        if len(self.held) != self.size:
            raise self._invalid()
        effects, self.held = bytes(self.held), bytearray()
        return effects

    def complete(self, reply: Message) -> None:
        """Keeps a WatchReply's chunk. With the last one, its entry gets the complete effects."""
        if not reply.effects_size:
            return
        part = reply.entries[0].effects if reply.entries else reply.effects_chunk
        if not self.add(part, reply.effects_offset, reply.effects_size):
            raise Failure("the read rights changed in the middle of a record")
        if reply.entries:
            reply.entries[0].effects = self.take()

    def _invalid(self) -> ConcordatError:
        return ConcordatError(f"a node sent invalid chunks for {self.size} bytes of effects",
                              "install the library of the nodes' release")


def fetch_explanation(nodes: Nodes, position: int, language: str) -> Message:
    """The ExplainReply, with complete effects."""
    chunks, offset = Chunks(), 0
    while True:
        reply = nodes.ask("Contracts/Explain", {"position": position, "language": language,
                                                "chunks": True, "effects_offset": offset})
        if offset == 0:
            first = reply  # only this one has the trace and the words
        if not first.effects_size:
            return first
        offset = len(chunks.held) if chunks.add(reply.effects, offset, reply.effects_size) else 0
        if offset == first.effects_size:
            first.effects = chunks.take()
            return first
