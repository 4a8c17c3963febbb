"""An event loop for asyncio that never blocks. It runs at the end of each call into the tool."""

import asyncio
import math
import sys
import time
from collections import deque
from collections.abc import AsyncGenerator, Callable
from contextlib import suppress
from contextvars import Context, copy_context
from functools import partial
from typing import Any, TypeVarTuple

from wit_world.imports import timers

ALARM_TAG = 3 << 62
"""A tool has few timers, so all sleeping tasks share the one with this tag."""
_DELAY_SECONDS_MAX = 24 * 60 * 60
"""Keeps an endless sleep within the range of a timer."""
_ROUND_COUNT_MAX = 100
"""Tasks that never wait for apex, as in a loop of `sleep(0)`, then continue in a later call."""

_Ts = TypeVarTuple("_Ts")
_Action = Callable[[], object]


class Loop(asyncio.AbstractEventLoop):
    """Has tasks, futures and timers, but no sockets, threads or subprocesses."""

    def __init__(self, report: Callable[[BaseException], None]) -> None:
        """`report` receives the exceptions that nobody awaits."""
        self._report = report
        self._ready: deque[tuple[asyncio.Handle, _Action]] = deque()
        self._sleeping: list[tuple[asyncio.TimerHandle, _Action]] = []
        self._alarm: float | None = None

    def install(self) -> None:
        """Becomes the running loop, for the life of the instance."""
        asyncio._set_running_loop(self)
        sys.set_asyncgen_hooks(finalizer=self._close_generator)

    def run_ready(self) -> None:
        """Runs the tasks until all of them wait for apex."""
        for _ in range(_ROUND_COUNT_MAX):
            if not self._ready:
                break
            self._run_round()
        self._set_alarm()

    def _run_round(self) -> None:
        for _ in range(len(self._ready)):
            handle, action = self._ready.popleft()
            if handle.cancelled():
                continue
            try:
                # A task raises these here as well as keeping them as its result.
                with suppress(SystemExit, KeyboardInterrupt):
                    action()
            except (Exception, asyncio.CancelledError) as error:  # noqa: BLE001 It is reported.
                self._report(error)

    def _close_generator(self, generator: AsyncGenerator[Any, Any]) -> None:
        self.create_task(generator.aclose())

    def wake_sleepers(self) -> None:
        """Handles the end of the shared timer."""
        self._alarm = None
        now = self.time()
        self._sleeping.sort(key=lambda sleeper: sleeper[0].when())
        while self._sleeping and self._sleeping[0][0].when() <= now:
            self._ready.append(self._sleeping.pop(0))

    def _set_alarm(self) -> None:
        earliest = min((handle.when() for handle, _ in self._sleeping), default=None)
        if self._ready:
            earliest = self.time()
        if earliest == self._alarm:
            return

        if earliest is None:
            timers.cancel(ALARM_TAG)
        else:
            seconds = min(max(earliest - self.time(), 0), _DELAY_SECONDS_MAX)
            timers.set(math.ceil(seconds * 1000), ALARM_TAG)
        self._alarm = earliest

    # asyncio calls the rest.

    def time(self) -> float:
        return time.monotonic()

    def call_soon(
        self, callback: Callable[[*_Ts], object], *args: *_Ts, context: Context | None = None
    ) -> asyncio.Handle:
        handle = asyncio.Handle(callback, args, self, context)
        self._ready.append((handle, _bind(context, callback, args)))
        return handle

    def call_at(
        self,
        when: float,
        callback: Callable[[*_Ts], object],
        *args: *_Ts,
        context: Context | None = None,
    ) -> asyncio.TimerHandle:
        handle = asyncio.TimerHandle(when, callback, args, self, context)
        self._sleeping.append((handle, _bind(context, callback, args)))
        return handle

    def call_later(
        self,
        delay: float,
        callback: Callable[[*_Ts], object],
        *args: *_Ts,
        context: Context | None = None,
    ) -> asyncio.TimerHandle:
        return self.call_at(self.time() + delay, callback, *args, context=context)

    def _timer_handle_cancelled(self, handle: asyncio.TimerHandle) -> None:
        self._sleeping = [sleeper for sleeper in self._sleeping if sleeper[0] is not handle]

    def create_future(self) -> asyncio.Future[Any]:
        return asyncio.Future(loop=self)

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        return asyncio.Task(coro, loop=self, **options)

    def call_exception_handler(self, context: dict[str, Any]) -> None:
        self._report(context.get("exception") or RuntimeError(context["message"]))

    def run_in_executor(self, executor: Any, func: Callable[[*_Ts], Any], *args: *_Ts) -> Any:
        raise NotImplementedError("a tool has no threads; call the function directly")

    def get_debug(self) -> bool:
        return False

    def is_running(self) -> bool:
        return True

    def is_closed(self) -> bool:
        return False


def _bind(context: Context | None, callback: Any, args: tuple[Any, ...]) -> _Action:
    return partial((copy_context() if context is None else context).run, callback, *args)
