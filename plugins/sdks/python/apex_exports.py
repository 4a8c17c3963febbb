"""Implements the component's exports in terms of `apex.Tool`. Only componentize-py imports this."""

import asyncio
import importlib
import inspect
import sys
from collections.abc import Callable
from functools import cache, partial
from io import TextIOWrapper
from typing import Any, TypeVar

from apex import Call, Level, Progress, Tool, events, failed, jobs, log, tasks
from apex._faults import Fault, attempt, show
from apex._files import overlay, store
from apex._library import import_from_memory, note_native_code
from apex._loop import ALARM_TAG, Loop
from apex._snapshot import building
from apex._user import provide_user
from apex._values import check_calls, checker
from apex.buffer import UNFINISHED, note_start
from apex.tool import COMMANDS, EXPORTED
from componentize_py_types import Err, Result
from wit_world import exports, imports
from wit_world.exports.commands import Command
from wit_world.exports.highlighter import StyledSpan
from wit_world.exports.http_responses import HttpResponse
from wit_world.exports.lifecycle import Interest
from wit_world.exports.outcomes import Landed
from wit_world.exports.overlay_events import Choice, CompletionRequest
from wit_world.exports.responses import FileChange, LineMatch, Response
from wit_world.exports.service_provider import ServiceCall
from wit_world.exports.trust_events import AccessKind, TrustScope
from wit_world.imports import desk, editor, session
from wit_world.imports.types import Entry, Error, Executed, Span

T = TypeVar("T")

for _, _interface in inspect.getmembers(imports, inspect.ismodule):
    check_calls(_interface)

try:
    importlib.import_module("apex._http").install()
except ImportError as _error:
    # An older project's Makefile does not ask for the bindings of `wasi:http`.
    if _error.name != imports.__name__:
        raise

# This is build/packages. A package that keeps a data file open then has the copy in memory.
store("/2", with_data=True)
overlay()
provide_user()

try:
    with building():
        importlib.import_module("tool")
except ImportError as _error:
    note_native_code(_error)
    raise
if len(EXPORTED) != 1:
    raise ImportError("src/tool.py must mark exactly one class with @export_tool")

# The standard library, src and sdk. Other files in src may be private.
store("/python")
store("/0")
store("/1")
import_from_memory()


@cache
def _tool() -> Tool:
    # Modules are imported during the build, when a constructor could not call apex.
    return EXPORTED[0]()


def _required(action: Callable[..., T], *arguments: object) -> T | None:
    """Calls the tool for an export that can return an error."""
    try:
        return attempt(action, *arguments)
    except Fault as fault:
        raise failed(str(fault)) from None


def _report(fault: Fault) -> None:
    if UNFINISHED:
        _fail_unfinished(fault)
    else:
        show(fault)


def _fail_unfinished(fault: Fault) -> None:
    # Any of them may have waited for the handler that failed, and would now never end.
    while UNFINISHED:
        desk.done(UNFINISHED.pop(), failed(str(fault)))


def _logged(
    action: Callable[..., T], *arguments: object, on_fault: Callable[[Fault], None] = _report
) -> T | None:
    """Calls the tool, and continues even if it fails."""
    try:
        return attempt(action, *arguments)
    except Err as error:
        log(Level.WARNING, error.value.message)
    except Fault as fault:
        on_fault(fault)
    return None


def _report_unawaited(error: BaseException) -> None:
    def throw() -> None:
        raise error

    _logged(throw, on_fault=show)


# The methods for sockets and threads stay abstract, and raise NotImplementedError.
_loop = Loop(_report_unawaited)  # type: ignore[abstract]


def _log_result(task: asyncio.Future[object]) -> None:
    if not task.cancelled():
        _logged(task.result)


def _spawn(result: object, done: Callable[[asyncio.Future[object]], None] = _log_result) -> bool:
    """Makes a task of the result of an async method. Returns false for any other result."""
    if not inspect.isawaitable(result):
        return False
    asyncio.ensure_future(result, loop=_loop).add_done_callback(done)
    return True


def _flush(on_fault: Callable[[Fault], None] = _report) -> None:
    """Ends a call. `flush` sees the tasks' work, and may start more."""
    _logged(_loop.run_ready)
    _logged(_tool().flush, on_fault=on_fault)
    _logged(_loop.run_ready)


def _flushed(action: Callable[..., T], *arguments: object) -> T:
    try:
        return action(*arguments)
    finally:
        _flush()


def _returning(hint: Any, method: Callable[..., T], *arguments: object) -> T:
    """Calls a method whose result goes to apex."""
    result = method(*arguments)
    checker(f"the result of {getattr(method, '__name__', method)}", hint)(result)
    return result


def _deliver(event: events.Event) -> None:
    if not jobs.handle(event):
        tasks.handle(event)
        _spawn(_tool().event(event))


def _send(event: events.Event) -> None:
    _logged(_deliver, event)
    _flush()


def _send_in_batch(event: events.Event) -> None:
    _logged(_deliver, event)
    if not session.batch_continues():
        _flush()


class Lifecycle(exports.Lifecycle):
    def start(self, settings: list[tuple[str, str]]) -> Interest:
        if isinstance(sys.stdout, TextIOWrapper):
            sys.stdout.reconfigure(line_buffering=True)

        # componentize-py has replaced the build's variables with those that are granted.
        provide_user()
        _loop.install()
        if _required(_tool) is None:
            raise failed("the tool's constructor called sys.exit")
        _required(_flushed, lambda: _spawn(_tool().start()))
        return Interest(list(_tool().FOLLOW), history=False)

    def stop(self) -> None:
        _logged(_tool().stop)


class Follower(exports.Follower):
    def apply(self, batch: list[Entry]) -> None:
        faults: list[Fault] = []
        for entry in batch:
            for event in events.translate(entry):
                _logged(_deliver, event, on_fault=faults.append)
        if not session.batch_continues():
            _flush(faults.append)

        if faults:
            _fail_unfinished(faults[0])
            raise failed(str(faults[0]))


class Commands(exports.Commands):
    def list_commands(self) -> list[Command]:
        return [Command(name, summary) for name, (summary, _) in COMMANDS.items()]

    def run(self, name: str, call: Executed) -> bool:
        if name not in COMMANDS:
            raise failed(f"{name} is not implemented")
        _, method = COMMANDS[name]

        invocation = Call(**vars(call))
        progress = None
        UNFINISHED.add(call.call)
        try:
            progress = _required(method, _tool(), invocation)
            is_task = _spawn(progress, partial(_finish_command, invocation))
            if is_task or progress is Progress.PENDING:
                note_start(invocation)
        finally:
            if progress is not Progress.PENDING:
                UNFINISHED.discard(call.call)
            _flush()
        return not is_task and progress is not Progress.PENDING


def _finish_command(call: Call, task: asyncio.Future[object]) -> None:
    if task.cancelled():
        call.finish(failed("the command was cancelled"))
        return

    try:
        _required(task.result)
    except Err as error:
        call.finish(error)
    else:
        call.finish()


class Plumber(exports.Plumber):
    def plumb(self, port: str, message: Executed) -> bool:
        return bool(_required(_flushed, _tool().plumb, port, Call(**vars(message))))


class SaveHook(exports.SaveHook):
    def before_put(self, put: int, buffer: int) -> bool:
        def finish(task: asyncio.Future[object]) -> None:
            _log_result(task)
            editor.continue_put(put)

        progress = _logged(_tool().before_put, put, buffer)
        is_task = _spawn(progress, finish)
        _flush()
        return not is_task and progress is not Progress.PENDING


class Transfer(exports.Transfer):
    def suspend(self) -> bytes:
        return _logged(_returning, bytes | None, _tool().suspend) or b""

    def resume(self, state: bytes) -> None:
        _logged(_flushed, _tool().resume, state)


class ServiceProvider(exports.ServiceProvider):
    def answer(self, call: ServiceCall) -> str:
        # `flush` would run with only the caller's permissions.
        return _required(_returning, str, _tool().answer, call) or ""


class Highlighter(exports.Highlighter):
    def highlight(self, language: str, text: str, within: Span) -> list[StyledSpan]:
        hint = list[StyledSpan] | None
        return _logged(_returning, hint, _tool().highlight, language, text, within) or []


class Outcomes(exports.Outcomes):
    def decided(self, id: int, outcome: Result[list[Landed], Error]) -> None:
        if isinstance(outcome, Err):
            log(Level.INFO, f"proposal {id}: {outcome.value.message}")
        _send(events.Decided(id, outcome))


class Alarms(exports.Alarms):
    def fired(self, tag: int) -> None:
        if tag == ALARM_TAG:
            _loop.wake_sleepers()
            _flush()
        else:
            _send(events.Timer(tag))


class Children(exports.Children):
    def output(self, process: int, channel: int, bytes: bytes) -> None:
        _send(events.ChildOutput(process, channel, bytes))

    def writable(self, process: int) -> None:
        _send(events.ChildWritable(process))

    def exited(self, process: int, code: int, signal: int) -> None:
        _send(events.ChildExited(process, code, signal))


class Responses(exports.Responses):
    def listed(self, request: int, paths: list[str]) -> None:
        _send(events.Listed(request, paths))

    def matched(self, request: int, matches: list[LineMatch]) -> None:
        _send(events.Matched(request, matches))

    def changed(self, request: int, changes: list[FileChange]) -> None:
        _send(events.Changed(request, changes))

    def finished(self, request: int, outcome: Result[Response, Error]) -> None:
        _send(events.Finished(request, outcome))

    def lease_ended(self, buffer: int) -> None:
        _send(events.LeaseEnded(buffer))


class HttpResponses(exports.HttpResponses):
    def received(self, request: int, outcome: Result[HttpResponse, Error]) -> None:
        _send(events.Fetched(request, outcome))


class OverlayEvents(exports.OverlayEvents):
    def query_changed(self, id: int, generation: int, query: str) -> None:
        _send(events.QueryChanged(id, generation, query))

    def picked(self, id: int, chosen: Choice) -> None:
        _send(events.Picked(id, chosen))

    def submitted(self, id: int, text: str) -> None:
        _send(events.Submitted(id, text))

    def cancelled(self, id: int) -> None:
        _send(events.Cancelled(id))

    def completion_requested(self, request: CompletionRequest) -> None:
        _send(request)

    def completion_selected(self, request: int, index: int) -> None:
        _send(events.CompletionSelected(request, index))


class SessionEvents(exports.SessionEvents):
    def attached(self, client: int, name: str) -> None:
        _send_in_batch(events.Attached(client, name))

    def detached(self, client: int) -> None:
        _send_in_batch(events.Detached(client))

    def session_renamed(self, label: str) -> None:
        _send_in_batch(events.SessionRenamed(label))


class BufferEvents(exports.BufferEvents):
    def setting_changed(self, buffer: int, key: str) -> None:
        _send_in_batch(events.SettingChanged(buffer, key))

    def file_restored(self, buffer: int) -> None:
        _send_in_batch(events.FileRestored(buffer))


class RepositoryEvents(exports.RepositoryEvents):
    def repository_changed(self, buffer: int) -> None:
        _send_in_batch(events.RepositoryChanged(buffer))


class ViewportEvents(exports.ViewportEvents):
    def viewports_changed(self) -> None:
        _send_in_batch(events.ViewportsChanged())


class DiagnosticEvents(exports.DiagnosticEvents):
    def diagnostics_changed(self) -> None:
        _send_in_batch(events.DiagnosticsChanged())


class TrustEvents(exports.TrustEvents):
    def trust_decided(self, root: str, scope: TrustScope, trusted: bool) -> None:
        _send_in_batch(events.TrustDecided(root, scope, trusted))

    def access_decided(self, kind: AccessKind, target: str, allowed: bool) -> None:
        _send_in_batch(events.AccessDecided(kind, target, allowed))


class InputEvents(exports.InputEvents):
    def key_read(self, call: int, key: str | None) -> None:
        _send_in_batch(events.KeyRead(call, key))

    def mode_ended(self, mode: str, ui: int) -> None:
        _send_in_batch(events.ModeEnded(mode, ui))


class ConsoleEvents(exports.ConsoleEvents):
    def message_sent(self, name: str, text: str) -> None:
        _send_in_batch(events.MessageSent(name, text))


class QuestionEvents(exports.QuestionEvents):
    def answered(self, question: int, choice: int) -> None:
        _send_in_batch(events.Answered(question, choice))


class CompletionEvents(exports.CompletionEvents):
    def completion_accepted(self, request: int, index: int) -> None:
        _send_in_batch(events.CompletionAccepted(request, index))


class HoverEvents(exports.HoverEvents):
    def hover_requested(self, request: int, buffer: int, version: int, position: int) -> None:
        _send_in_batch(events.HoverRequested(request, buffer, version, position))


class ServiceEvents(exports.ServiceEvents):
    def deferred(self, id: int) -> None:
        _send_in_batch(events.Deferred(id))


class ResourceEvents(exports.ResourceEvents):
    def memory_requested(self) -> None:
        _send_in_batch(events.MemoryRequested())
