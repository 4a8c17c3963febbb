"""Checks values on their way to apex.

The bindings crash on a value of the wrong type or a negative position, where Python would raise an
exception. The checks come from the bindings' own annotations.
"""

import inspect
import operator
from collections.abc import Callable
from dataclasses import is_dataclass
from enum import Enum
from functools import cache, partial, wraps
from types import ModuleType, NoneType, UnionType
from typing import Any, Union, get_args, get_origin, get_type_hints

from componentize_py_types import Err, Ok

Check = Callable[[Any], None]

_SIGNED = ("minutes", "priority")
"""The fields and parameters that may be negative, which an annotation does not say."""


def check_calls(interface: ModuleType) -> None:
    """Makes each function of an interface check its arguments."""
    for name, function in inspect.getmembers(interface, inspect.isfunction):
        if function.__module__ == interface.__name__:
            setattr(interface, name, _checking(function))


def _checking(function: Callable[..., object]) -> Callable[..., object]:
    @wraps(function)
    def call(*positional: object, **named: object) -> object:
        checks = _checks_of(function)
        for check, value in zip(checks.values(), positional, strict=False):
            check(value)
        for name, value in named.items():
            if name in checks:
                checks[name](value)

        return function(*positional, **named)

    return call


@cache
def _checks_of(owner: Any) -> dict[str, Check]:
    """Returns a check for each parameter of a function, or for each field of a record."""
    hints = get_type_hints(owner)
    hints.pop("return", None)
    return {name: checker(name, hint) for name, hint in hints.items()}


def checker(name: str, hint: Any) -> Check:
    """Returns a function that raises an exception unless its argument has this type."""
    kind = get_origin(hint) or hint
    parts = [checker(name, part) for part in get_args(hint)]

    if kind in (Union, UnionType):
        cases = (get_origin(case) or case for case in get_args(hint))
        return partial(_check_union, name, dict(zip(cases, parts, strict=True)))
    if kind in (Ok, Err):
        return lambda result: parts[0](result.value)
    if kind is list:
        return partial(_check_list, name, parts[0])
    if kind is tuple:
        return partial(_check_tuple, name, parts)
    if kind is int:
        return partial(_check_int, name)
    if kind is str:
        return partial(_check_str, name)
    if kind is bytes or (isinstance(kind, type) and issubclass(kind, Enum)):
        return partial(_check_class, name, kind)
    if is_dataclass(hint):
        return partial(_check_record, name, kind, _checks_of(kind))

    # Any value can serve as a bool.
    return lambda _: None


def _check_union(name: str, cases: dict[type, Check], value: Any) -> None:
    is_option = len(cases) == 2 and NoneType in cases
    if type(value) in cases:
        cases[type(value)](value)
    elif is_option:
        for check in cases.values():
            check(value)
    else:
        raise _mismatch(name, value, *cases)


def _check_list(name: str, check: Check, value: Any) -> None:
    _check_class(name, list, value)
    for item in value:
        check(item)


def _check_tuple(name: str, checks: list[Check], value: Any) -> None:
    _check_class(name, tuple, value)
    if len(value) < len(checks):
        raise TypeError(f"{name} must have {len(checks)} items, not {len(value)}")

    for check, item in zip(checks, value, strict=False):
        check(item)


def _check_int(name: str, value: Any) -> None:
    try:
        number = operator.index(value)
    except TypeError:
        raise _mismatch(name, value, int) from None

    if number < 0 and name not in _SIGNED:
        raise OverflowError(f"{name} must not be negative, but is {number}")
    if number >= 1 << 64:
        raise OverflowError(f"{name} does not fit in 64 bits")


def _check_str(name: str, value: Any) -> None:
    if not isinstance(value, str):
        raise _mismatch(name, value, str)

    if not value.isascii():
        # This raises an exception for a lone surrogate.
        value.encode()


def _check_record(name: str, kind: type, checks: dict[str, Check], value: Any) -> None:
    try:
        for field, check in checks.items():
            check(getattr(value, field))
    except AttributeError:
        raise _mismatch(name, value, kind) from None


def _check_class(name: str, kind: type, value: Any) -> None:
    if not isinstance(value, kind):
        raise _mismatch(name, value, kind)


def _mismatch(name: str, value: object, *kinds: type) -> TypeError:
    expected = " or ".join(kind.__name__ for kind in kinds)
    return TypeError(f"{name} must be {expected}, not {type(value).__name__}")
