"""The rows of a table, and whether read rights have hidden any."""
from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

from .wire import Message

T = TypeVar("T")


class Rows(Iterator[T]):
    """An iterator of rows.

    sifted: the caller may read only a part of the table. None until the first page has arrived.
    """

    def __init__(self, pages: Iterable[Message], decode: Callable[[str], T]) -> None:
        self.sifted: bool | None = None
        self._rows = (decode(row.json) for page in pages for row in self._note(page).rows)

    def _note(self, page: Message) -> Message:
        self.sifted = self.sifted or page.sifted
        return page

    def __next__(self) -> T:
        return next(self._rows)

    def close(self) -> None:
        """Ends the iteration."""
        self._rows.close()
