"""Rows or accounts, and whether read rights have hidden any."""
from collections.abc import Callable, Iterable, Iterator
from typing import TypeVar

from .wire import Message

T = TypeVar("T")


class Rows(Iterator[T]):
    """An iterator of rows or accounts.

    sifted: the caller may read only some of them. None until the first page has arrived.
    """

    def __init__(self, pages: Iterable[Message], items: Callable[[Message], Iterable[T]]) -> None:
        self.sifted: bool | None = None
        self._rows = (item for page in pages for item in items(self._note(page)))

    def _note(self, page: Message) -> Message:
        self.sifted = self.sifted or page.sifted
        return page

    def __next__(self) -> T:
        return next(self._rows)

    def close(self) -> None:
        """Ends the iteration."""
        self._rows.close()
