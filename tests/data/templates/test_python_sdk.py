"""Runs the Python template's SDK in CPython, with stand-ins for the generated bindings."""

import contextlib
import importlib
import importlib.metadata
import importlib.resources
import io
import pkgutil
import re
import socket
import sys
import tempfile
import unittest
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any, Generic, TypeVar
from unittest.mock import Mock, patch

ROOT = Path(__file__).resolve().parents[3]
SDK = ROOT / "plugins/sdks/python"
T = TypeVar("T")

TOOL = """\
import asyncio, contextlib, json, sys, apex

@apex.export_tool
class Faulty(apex.Tool):
    @apex.command("Run", "")
    def handle(self, *arguments):
        return eval(EXPRESSION)

    start = stop = event = plumb = answer = before_put = highlight = suspend = resume = handle

class Unprintable(Exception):
    __str__ = None

def throw(error):
    raise error

async def later(expression, call=None):
    await apex.tasks.until(apex.events.Timer)
    return eval(expression)

async def poll(future):
    while not future.done():
        await asyncio.sleep(0)

def managed(error):
    with contextlib.contextmanager(lambda: (yield))():
        raise error
"""
DIVISION = "src/tool.py:7: ZeroDivisionError: division by zero"


@dataclass
class Ok(Generic[T]):
    value: T


@dataclass(frozen=True)
class Err(Generic[T], Exception):
    value: T


@dataclass
class Error:
    code: int
    message: str
    retry: bool


class Bindings(ModuleType):
    """Has a record for every capitalized name, and an interface for every other."""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        setattr(self, name, type(name, (SimpleNamespace,), {}) if name[0].isupper() else Mock())
        return getattr(self, name)


def install_bindings() -> None:
    source = "".join(path.read_text() for path in SDK.rglob("*.py"))
    names = {"wit_world.exports", *re.findall(r"from ((?:wit_world|componentize)\S*)", source)}
    for name in sorted(names):
        sys.modules[name] = Bindings(name)
        parent, _, child = name.rpartition(".")
        if parent:
            setattr(sys.modules[parent], child, sys.modules[name])

    vars(sys.modules["componentize_py_types"]).update(Ok=Ok, Err=Err, Result=tuple)
    vars(sys.modules["wit_world.imports.types"]).update(Error=Error)


install_bindings()
sys.path.insert(0, str(SDK))
tool: Any = sys.modules.setdefault("tool", ModuleType("tool"))
exec(compile(TOOL, "/0/tool.py", "exec"), vars(tool))
exports = importlib.import_module("apex_exports")
exchange = importlib.import_module("apex._http.exchange")
desk = tool.apex.desk
tool.apex.session.batch_continues.return_value = False
tool.apex.session.windows.return_value = []


def run(expression: str, call: int = 1) -> bool:
    tool.EXPRESSION = expression
    return exports.Commands().run("Run", SimpleNamespace(call=call, window=3))


class Faults(unittest.TestCase):
    def setUp(self) -> None:
        tool.EXPRESSION = "1 / 0"
        tool.apex._faults._last_shown = ""
        desk.reset_mock()
        self.log = sys.__stderr__ = io.StringIO()

    def error_of(self, export: Any, *arguments: object) -> str:
        try:
            export(*arguments)
        except Err as error:
            return error.value.message
        self.fail("the call succeeded")

    def test_a_command_fails_with_the_authors_innermost_line(self) -> None:
        for expression, start in {
            "1 / 0": DIVISION,
            "json.loads('')": "src/tool.py:7: JSONDecodeError: Expecting value",
            "sys.exit('no')": "src/tool.py:7: SystemExit: no",
            "self.handle()": "src/tool.py:7: RecursionError: maximum",
            "throw(MemoryError)": "src/tool.py:15: MemoryError: out of memory; raise",
            "throw(Unprintable)": "src/tool.py:15: Unprintable",
            "throw(OSError(chr(0xd800)))": r"src/tool.py:15: OSError: \ud800",
            "throw(apex.Err('text'))": "src/tool.py:15: Err: text",
            "throw(apex.failed('plain'))": "plain",
            "managed(apex.failed('plain'))": "plain",
            "throw(ExceptionGroup('', [apex.failed('plain')]))": "plain",
            "throw(ExceptionGroup('', [OSError('inner')]))": "OSError: inner",
        }.items():
            self.assertEqual(self.error_of(run, expression)[: len(start)], start)
        self.assertIn('File "src/tool.py", line 15, in throw', self.log.getvalue())
        self.assertTrue(run("sys.exit(0)"))

    def test_an_export_with_a_result_returns_the_fault(self) -> None:
        self.assertEqual(self.error_of(exports.Lifecycle().start, []), DIVISION)
        self.assertEqual(self.error_of(exports.Plumber().plumb, "", SimpleNamespace()), DIVISION)
        self.assertEqual(self.error_of(exports.ServiceProvider().answer, None), DIVISION)

    def test_the_rest_of_a_batch_is_delivered(self) -> None:
        entry = SimpleNamespace(event=Ok(None))
        self.assertEqual(self.error_of(exports.Follower().apply, [entry, entry]), DIVISION)
        self.assertEqual(self.log.getvalue().count("Traceback"), 2)

    def test_the_other_exports_continue_and_show_a_fault_once(self) -> None:
        self.assertTrue(exports.SaveHook().before_put(1, 1))
        self.assertEqual(exports.Highlighter().highlight("", "", None), [])
        self.assertEqual(exports.Transfer().suspend(), b"")
        exports.Transfer().resume(b"")
        exports.Alarms().fired(1)
        exports.Lifecycle().stop()

        self.assertEqual(self.log.getvalue().count("Traceback"), 6)
        desk.notify.assert_called_once_with(4, DIVISION)

    def test_a_fault_ends_only_the_commands_that_still_wait(self) -> None:
        run("None", call=1)
        run("arguments[0].finish() or apex.Progress.PENDING", call=2)
        run("apex.Progress.PENDING", call=3)
        desk.reset_mock()
        with contextlib.suppress(Err):
            run("1 / 0", call=4)
        desk.done.assert_not_called()

        exports.Alarms().fired(1)
        desk.done.assert_called_once_with(3, Err(Error(11, DIVISION, False)))

    def test_a_result_of_the_wrong_type_is_a_fault(self) -> None:
        tool.EXPRESSION = "5"
        message = self.error_of(exports.ServiceProvider().answer, None)
        self.assertEqual(message, "TypeError: the result of handle must be str, not int")
        self.assertEqual(exports.Transfer().suspend(), b"")


class Awaiting(unittest.TestCase):
    def setUp(self) -> None:
        exports._loop.install()
        desk.reset_mock()
        sys.__stderr__ = io.StringIO()

    def start(self, expression: str) -> None:
        self.assertFalse(run(expression))
        tool.EXPRESSION = "None"
        desk.done.assert_not_called()

    def test_a_command_ends_with_its_task(self) -> None:
        for expression, result in {
            "None": Ok(None),
            "sys.exit()": Ok(None),
            "throw(apex.failed('no'))": Err(Error(11, "no", False)),
            "1 / 0": Err(Error(11, DIVISION.replace(":7:", ":19:"), False)),
        }.items():
            desk.reset_mock()
            self.start(f"later({expression!r})")
            exports.Alarms().fired(1)
            desk.done.assert_called_once_with(1, result)

    def test_the_body_is_refused_once_the_selection_is_stale(self) -> None:
        session = tool.apex.session
        self.enterContext(patch.object(session, "windows", lambda: [SimpleNamespace(id=3, body=4)]))
        stale = Err(Error(8, "the text has changed since the command started; run it again", False))

        for method, version, result in [
            ("body", 1, Ok(None)),
            ("body", 2, stale),
            ("current_body", 2, Ok(None)),
        ]:
            desk.reset_mock()
            session.buffer.return_value = SimpleNamespace(id=4, version=1)
            self.start(f"later('call.{method}() and None', arguments[0])")
            session.buffer.return_value = SimpleNamespace(id=4, version=version)
            exports.Alarms().fired(1)
            desk.done.assert_called_once_with(1, result)

    def test_a_pending_command_cannot_read_later_text_as_if_it_were_earlier(self) -> None:
        session = tool.apex.session
        self.enterContext(patch.object(session, "windows", lambda: [SimpleNamespace(id=3, body=4)]))
        session.buffer.return_value = SimpleNamespace(id=4, version=1, length=0)
        tool.kept = []
        run("kept.extend([arguments[0], arguments[0].body()]) or apex.Progress.PENDING")
        call, buffer = tool.kept
        self.addCleanup(call.finish)

        session.buffer.return_value = SimpleNamespace(id=4, version=2, length=0)
        for method, code in [(call.body, 8), (lambda: buffer.read(None), 5)]:
            with self.assertRaises(Err) as raised:
                method()
            self.assertEqual(raised.exception.value.code, code)

    def test_results_can_arrive_in_any_order(self) -> None:
        self.start("asyncio.gather(apex.tasks.finished(1), apex.tasks.finished(2))")
        exports.Responses().finished(2, Ok(None))
        desk.done.assert_not_called()
        exports.Responses().finished(1, Err(Error(3, "gone", False)))
        desk.done.assert_called_once_with(1, Err(Error(3, "gone", False)))

    def test_a_timeout_kills_the_program(self) -> None:
        tool.apex.process.start.return_value = 5
        self.start("asyncio.wait_for(apex.output_of(['sleep'], '/'), 60)")
        with patch("time.monotonic", return_value=exports._loop.time() + 61):
            exports.Alarms().fired(exports.ALARM_TAG)
        tool.apex.process.kill.assert_called_once_with(5)
        self.assertIn("TimeoutError", desk.done.call_args.args[1].value.message)

    def test_a_task_that_polls_lets_events_arrive(self) -> None:
        self.start("poll(apex.tasks.finished(1))")
        exports.Responses().finished(1, Ok(None))
        desk.done.assert_called_once_with(1, Ok(None))

    def test_a_task_waits_for_the_end_of_a_batch(self) -> None:
        self.start("apex.tasks.until(apex.events.Detached)")
        with patch.object(tool.apex.session, "batch_continues", return_value=True):
            exports.SessionEvents().detached(1)
        desk.done.assert_not_called()
        exports.Follower().apply([])
        desk.done.assert_called_once()

    def test_a_save_continues_after_its_hook_has_failed(self) -> None:
        tool.EXPRESSION = "later('1 / 0')"
        self.assertFalse(exports.SaveHook().before_put(9, 1))
        tool.EXPRESSION = "None"
        exports.Alarms().fired(1)
        tool.apex.editor.continue_put.assert_called_once_with(9)


class Values(unittest.TestCase):
    def test_a_value_that_would_crash_the_bindings_raises_an_exception(self) -> None:
        for hint, good, bad, message in [
            (int, True, -1, "x must not be negative"),
            (int | None, None, 1.5, "x must be int, not float"),
            (str, "é", "\ud800", "surrogates"),
            (bytes, b"", bytearray(), "x must be bytes"),
            (list[tuple[str, int]], [("", 1)], [("",)], "x must have 2 items"),
            (Error, Error(1, "", False), (), "x must be Error, not tuple"),
            (Ok[int] | Err[Error], Ok(1), Err(Error(1, None, False)), "message must be str"),
            (Ok[int] | Err[Error], Ok(1), 1, "x must be Ok or Err"),
        ]:
            check = exports.checker("x", hint)
            check(good)
            self.assertRaisesRegex(Exception, message, check, bad)

    def test_every_signed_argument_may_be_negative(self) -> None:
        wit = "".join(path.read_text() for path in (ROOT / "wit").rglob("*.wit"))
        only_received = {"code", "signal"}
        signed = set(re.findall(r"([\w-]+): (?:\w+<)*s(?:8|16|32|64)\b", wit)) - only_received
        self.assertEqual({name.replace("-", "_") for name in signed}, {*tool.apex._values._SIGNED})


class Library(unittest.TestCase):
    def install(self, files: dict[str, str]) -> str:
        """Stores the files as a build does its packages, and then moves them away."""
        root = f"{self.enterContext(tempfile.TemporaryDirectory())}/packages"
        for name, text in files.items():
            Path(root, name).parent.mkdir(parents=True, exist_ok=True)
            Path(root, name).write_text(text)

        sys.path.append(root)
        exports.store(root, with_data=True)
        importlib.import_module(next(iter(files)).partition("/")[0])
        exports.import_from_memory()
        Path(root).rename(f"{root}.gone")
        return root

    def test_modules_and_data_outlive_their_files(self) -> None:
        names = ["early/__init__.py", "early/late.py", "early/data.txt", "spaced/late.py"]
        self.install({name: f"NAME = {name!r}" for name in names})
        early = sys.modules["early"]

        self.assertEqual(importlib.import_module("early.late").NAME, "early/late.py")
        self.assertEqual(importlib.import_module("spaced.late").NAME, "spaced/late.py")
        self.assertRaises(ModuleNotFoundError, importlib.import_module, "early.missing")
        self.assertEqual([found.name for found in pkgutil.iter_modules(early.__path__)], ["late"])

        data = importlib.resources.files(early) / "data.txt"
        self.assertEqual(data.read_text(), "NAME = 'early/data.txt'")

    def test_the_ordinary_file_functions_see_a_package(self) -> None:
        metadata = "Name: plain\nVersion: 1.2"
        root = self.install({"plain/a.txt": "é\n", "plain-1.2.dist-info/METADATA": metadata})
        path = Path(root, "plain/a.txt")

        with open(f"{root}/plain/../plain/a.txt", encoding="latin-1") as file:
            self.assertEqual(list(file), ["Ã©\n"])
        self.assertEqual(path.stat().st_size, 3)
        self.assertEqual(list(Path(root).rglob("*.txt")), [path])
        self.assertEqual(importlib.metadata.version("plain"), "1.2")
        self.assertRaisesRegex(OSError, "Read-only", path.write_text, "")
        self.assertRaises(FileNotFoundError, path.with_name("b.txt").read_text)

    def test_a_module_of_machine_code_is_explained(self) -> None:
        record = "fast/core.cpython-315-x86_64-linux-gnu.so,,"
        self.install({"fast/__init__.py": "", "fast_py-1.dist-info/RECORD": record})

        for name, count in [("fast.core", 1), ("fast.cor", 0)]:
            error = ModuleNotFoundError(name=name)
            exports.note_native_code(error)
            notes = "".join(getattr(error, "__notes__", []))
            self.assertEqual(notes.count("fast_py needs machine code"), count)

    def test_the_build_leaves_no_socket_or_file_open(self) -> None:
        with tempfile.TemporaryFile() as file, exports.building():
            self.assertRaisesRegex(OSError, "during the build", socket.socket)
            self.assertRaisesRegex(OSError, "during the build", exchange.send, None, None, None)
            kept = open(file.fileno(), closefd=False)  # noqa: SIM115
        self.assertTrue(kept.closed)
        socket.socket().close()


class Clients(unittest.TestCase):
    """`libraries.py` tries them with a real apex."""

    def setUp(self) -> None:
        self.send = self.enterContext(patch.object(exchange, "send"))
        self.send.return_value = exchange.Response(201, [("a", b"b")], io.BytesIO(b"made"))
        self.urllib = importlib.import_module("urllib.request")
        self.opener = self.urllib.build_opener(self.urllib.ProxyHandler({}))

    def test_a_request_goes_to_apex_and_its_response_comes_back(self) -> None:
        with self.opener.open("https://a.test/b?c", iter([b"1\r\n", b"2"]), timeout=5) as response:
            self.assertEqual((response.status, response.headers["A"]), (201, "b"))
            self.assertEqual(response.read(), b"made")

        sent, *timeouts = self.send.call_args.args
        self.assertEqual((sent.method, sent.is_tls, sent.authority), ("POST", True, "a.test"))
        self.assertEqual((sent.target, sent.body, timeouts), ("/b?c", b"1\r\n2", [5, 5]))
        self.assertEqual([name for name, _ in sent.own_headers() if "Transfer" in name], [])

    def test_a_refusal_is_the_error_that_urllib_promises(self) -> None:
        self.send.side_effect = PermissionError("refused")
        self.assertRaisesRegex(self.urllib.URLError, "refused", self.opener.open, "http://a.test")

    def test_an_option_that_apex_cannot_honour_is_refused(self) -> None:
        ssl = importlib.import_module("ssl")
        self.assertRaisesRegex(ssl.SSLError, "trust", ssl.create_default_context, cafile="own.pem")
        self.assertRaisesRegex(ssl.SSLError, "client", ssl.SSLContext().load_cert_chain, "me.pem")
        self.assertRaisesRegex(ssl.SSLError, "only for HTTP", ssl.SSLContext().wrap_socket, Mock())

        request = self.urllib.Request("https://a.test")
        request.set_proxy("proxy.test:80", "http")
        self.assertRaisesRegex(OSError, "choose a proxy", self.opener.open, request)
        self.send.assert_not_called()


unittest.main()
