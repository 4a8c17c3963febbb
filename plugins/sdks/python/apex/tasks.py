"""Futures for the results that apex sends later.

Call a function here before the next `await`, and await its future at any time. A failure raises
`Err`. asyncio's own `sleep`, `gather`, `timeout`, tasks, locks and queues work too.
"""

import asyncio
from collections.abc import Callable
from typing import Any, TypeVar

from componentize_py_types import Err
from wit_world.exports.http_responses import HttpResponse
from wit_world.exports.outcomes import Landed
from wit_world.exports.responses import Response

from .events import Decided, Event, Fetched, Finished

T = TypeVar("T")
E = TypeVar("E")

_waiting: dict[asyncio.Future[Any], Callable[[Event], None]] = {}


def decided(proposal: int) -> asyncio.Future[list[Landed]]:
    """Waits for the decision on a proposal."""
    return _expect(Decided, lambda event: event.proposal == proposal, _outcome)


def finished(request: int) -> asyncio.Future[Response]:
    """Waits for the end of a request."""
    return _expect(Finished, lambda event: event.request == request, _outcome)


def answer(request: int, read: Callable[[int], T]) -> asyncio.Future[T]:
    """Waits for a result in `answers`, as in `answer(history.versions(path), answers.versions)`."""

    def take(event: Finished) -> T:
        _outcome(event)
        return read(request)

    return _expect(Finished, lambda event: event.request == request, take)


def fetched(request: int) -> asyncio.Future[HttpResponse]:
    """Waits for the response to `http.fetch`."""
    return _expect(Fetched, lambda event: event.request == request, _outcome)


def until(kind: type[E], matches: Callable[[E], bool] = lambda _: True) -> asyncio.Future[E]:
    """Waits for the next event of a class that passes a test."""
    return _expect(kind, matches, lambda event: event)


def _expect(
    kind: type[E], matches: Callable[[E], bool], take: Callable[[E], T]
) -> asyncio.Future[T]:
    future: asyncio.Future[T] = asyncio.get_running_loop().create_future()

    def offer(event: Event) -> None:
        try:
            if isinstance(event, kind) and matches(event):
                future.set_result(take(event))
        except Exception as error:  # noqa: BLE001 The awaiting task gets it.
            future.set_exception(error)

    _waiting[future] = offer
    future.add_done_callback(_waiting.pop)
    return future


def _outcome(event: Decided | Finished | Fetched) -> Any:
    if isinstance(event.outcome, Err):
        raise event.outcome
    return event.outcome.value


def handle(event: Event) -> None:
    """Completes the futures that wait for an event. The SDK calls this."""
    for future, offer in list(_waiting.items()):
        if not future.done():
            offer(event)
