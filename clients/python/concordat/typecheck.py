"""Reports an argument of the wrong type as BadArgument, for the whole public API.

Arguments are compared with their annotations only after a call has failed. So a correct call does
not pay for the check, duck typing works, and an exception from the program's own code, such as a
signer, passes through unchanged.
"""
from __future__ import annotations

import dataclasses
import functools
import inspect
import types
import typing
from collections.abc import Callable, Collection, Iterator
from typing import Any, TypeVar

from .errors import BadArgument

T = TypeVar("T", bound=Callable[..., Any])


class WrongType(BadArgument, TypeError):
    """Also a TypeError, which is what Python programs expect to catch."""


def alternatives(hint: Any) -> tuple[Any, ...]:
    union = typing.get_origin(hint) in (typing.Union, types.UnionType)
    return typing.get_args(hint) if union else (hint,)


def is_instance(value: object, kind: Any) -> bool:
    try:
        return isinstance(value, (int, float) if kind is float else kind)
    except TypeError:  # Any, or a protocol
        return True


def mismatches(value: Any, hint: Any, path: str) -> Iterator[tuple[str, str]]:
    """The path and the description of each part of a value that does not fit its annotation."""
    kinds = {typing.get_origin(one) or one: typing.get_args(one) for one in alternatives(hint)}
    kind = next((one for one in kinds if is_instance(value, one)), None)
    if kind is None:
        expected = " or ".join(one.__name__ for one in kinds)
        yield path, f"{expected} expected, not {type(value).__name__}".replace("NoneType", "None")
    elif dataclasses.is_dataclass(kind):
        for name, field in typing.get_type_hints(kind).items():
            yield from mismatches(getattr(value, name), field, f"{path}.{name}")
    elif kinds[kind] and isinstance(value, Collection):
        for index, item in enumerate(value):
            yield from mismatches(item, kinds[kind][0], f"{path}[{index}]")


def diagnose(function: Callable[..., Any], args: tuple[Any, ...],
             kwargs: dict[str, Any]) -> Iterator[tuple[str, str]]:
    try:
        given = inspect.signature(function).bind(*args, **kwargs).arguments
    except TypeError as error:
        yield "", str(error)
        return
    hints = typing.get_type_hints(function)
    for name, value in given.items():
        yield from mismatches(value, hints.get(name, Any), name)


def typechecked(target: T) -> T:
    """Decorates a function, or the constructor and all public methods of a class."""
    if isinstance(target, type):
        for name, member in list(vars(target).items()):
            if name.startswith("_") and name != "__init__":
                continue
            if isinstance(member, classmethod):
                setattr(target, name, classmethod(typechecked(member.__func__)))
            elif inspect.isfunction(member):
                setattr(target, name, typechecked(member))
        return typing.cast(T, target)

    @functools.wraps(target)
    def call(*args: Any, **kwargs: Any) -> Any:
        try:
            return target(*args, **kwargs)
        except WrongType:
            raise
        except (TypeError, AttributeError, ValueError):
            for path, text in diagnose(target, args, kwargs):
                name = target.__qualname__.removesuffix(".__init__")
                raise WrongType(path, text, f"see help(concordat.{name})") from None
            raise

    return typing.cast(T, call)
