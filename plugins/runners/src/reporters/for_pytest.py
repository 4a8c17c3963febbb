"""Runs pytest like `python -m pytest`, and reports to apex or stops in its debugger."""

import contextlib
import importlib
import importlib.util
import json
import os
import re
import shlex
import sys
import threading
from typing import Any

TESTS_FAILED = 1
NO_TESTS = 5
INHERITORS = "--apex-inheritors="


def subtest_of(report: Any) -> str:
    context: Any = getattr(report, "context", None)
    if not hasattr(context, "kwargs"):
        return ""
    parts = [f"[{context.msg}]"] if context.msg is not None else []
    if context.kwargs:
        parts.append(f"({', '.join(f'{key}={it}' for key, it in context.kwargs.items())})")
    return " ".join(parts) or "(subtest)"


def inherits(item: Any, test: str) -> bool:
    """Returns whether an item's class derives from that of FILE::CLASS or FILE::CLASS::METHOD."""
    file, *names = test.split("::")
    for base in getattr(getattr(item, "cls", None), "__mro__", []):
        if getattr(sys.modules.get(base.__module__), "__file__", None) == file:
            classes = base.__qualname__.split(".")
            if names in (classes, [*classes, item.originalname]):
                return True
    return False


class Reporter:
    """Prints each result as JSON when it is known."""

    def __init__(self, inherited: str) -> None:
        self.inherited = inherited
        # pytest redirects descriptor 1 while a test runs.
        self.output = os.fdopen(os.dup(1), "wb")
        self.config: Any = None
        self.subtests: dict[tuple[str, str], int] = {}

    def pytest_configure(self, config: Any) -> None:
        self.config = config

    def pytest_collection_modifyitems(self, items: Any) -> None:
        if self.inherited:
            items[:] = [item for item in items if inherits(item, self.inherited)]

    def pytest_deselected(self, items: Any) -> None:
        option = self.config.option
        filters = [("-m", option.markexpr), ("-k", option.keyword)]
        why = " and ".join(f"{name} {shlex.quote(it)}" for name, it in filters if it)
        self.write(f"\n{len(items)} deselected by {why or 'an option or a plugin'}")

    def pytest_collection_finish(self, session: Any) -> None:
        for item in session.items:
            self.send(item.nodeid, kind="listed")

    def pytest_xdist_node_collection_finished(self, ids: Any) -> None:
        for node in ids:
            self.send(node, kind="listed")

    def pytest_runtest_logstart(self, nodeid: str) -> None:
        self.send(nodeid, kind="started")

    def pytest_collectreport(self, report: Any) -> None:
        if not report.passed and not self.inherited:
            self.report(report)

    def pytest_runtest_logreport(self, report: Any) -> None:
        is_call = report.passed and report.when == "call" and not subtest_of(report)
        if report.failed or report.skipped or is_call:
            self.report(report)

    def report(self, report: Any) -> None:
        message = text = origin = ""
        if report.failed:
            text = re.sub(r"\x1b\[[\d;]*m", "", report.longreprtext)
            text = re.sub(r'File "(.*)", line (\d+)', r"\1:\2", text)
            errors = re.findall(r"^E +(.*)", text, re.MULTILINE) or [text]
            crash = getattr(report.longrepr, "reprcrash", None)
            message = crash.message if crash else errors[-1]
            origin = f"{crash.path}:{crash.lineno}" if crash else ""
        elif report.skipped and hasattr(report, "wasxfail"):
            message = f"expected to fail: {report.wasxfail}".rstrip(": ")
        elif report.skipped and isinstance(report.longrepr, (tuple, list)):
            message = re.sub("^Skipped(: )?", "", report.longrepr[2])
        sections = [f"{title}:\n{body[-4000:]}" for title, body in report.sections]
        detail = "\n\n".join(it for it in [text, *sections] if it)
        result = {"status": report.outcome, "message": message[:1000], "detail": detail}
        result["origin"] = origin
        result["error"] = report.failed and report.when != "call"
        # The test's own result has come before, and stays.
        teardown = "teardown" if report.when == "teardown" else ""
        if subtest := subtest_of(report) or teardown:
            key = (report.nodeid, subtest)
            self.subtests[key] = self.subtests.get(key, -1) + 1
            result.update(subtest=subtest, occurrence=self.subtests[key])
        self.send(report.nodeid, **result)

    def send(self, node: str, **more: Any) -> None:
        file, _, rest = node.partition("::")
        path, bracket, parameters = rest.partition("[")
        names = [it for it in [*path.split("::"), bracket + parameters] if it]
        result = {"file": os.path.join(self.config.rootpath, file), "names": names, **more}
        if self.inherited:
            result["selected"] = True
        self.write("##apex " + json.dumps(result, ensure_ascii=False))

    def write(self, line: str) -> None:
        self.output.write(line.encode(errors="replace") + b"\n")
        self.output.flush()


class Stopper:
    """Shows a failure to debugpy as an uncaught exception, which it would not see otherwise."""

    def __init__(self, subtest: str) -> None:
        self.subtest = subtest

    def pytest_exception_interact(self, call: Any, report: Any) -> None:
        if self.subtest not in ("", subtest_of(report), report.when):
            return
        thread: Any = threading.current_thread()
        error = call.excinfo.value
        # These are debugpy's internals. Without them, the test only fails.
        with contextlib.suppress(KeyError, AttributeError):
            debugger = sys.modules["pydevd"].get_global_debugger()
            arguments = (type(error), error, error.__traceback__)
            # Without this, debugpy can stop at the wrong line in Python 3.12 and later.
            if hasattr(debugger, "trigger_exception_handler"):
                debugger.trigger_exception_handler(arguments)
                return
            state = thread.additional_info
            state.is_tracing += 1
            try:
                debugger.stop_on_unhandled_exception(debugger, thread, state, arguments)
            finally:
                state.is_tracing -= 1

    def pytest_configure(self) -> None:
        with contextlib.suppress(KeyError, AttributeError):
            debugger = sys.modules["pydevd"].get_global_debugger()
            debugger.set_ignore_system_exit_codes([None, *range(256)])


def main() -> int:
    sys.path[:] = [it or os.getcwd() for it in sys.path]
    programs = os.path.abspath(os.path.dirname(sys.executable))
    is_first = os.path.realpath(os.get_exec_path()[0]) == os.path.realpath(programs)
    if sys.prefix != sys.base_prefix and not is_first:
        os.environ["PATH"] = os.pathsep.join([programs, *os.get_exec_path()])
    try:
        pytest = importlib.import_module("pytest")
    except ModuleNotFoundError:
        python = shlex.quote(os.path.abspath(sys.executable))
        sys.exit(f"error: pytest is not installed; run `{python} -m pip install pytest`")
    pytest.hookimpl(optionalhook=True)(Reporter.pytest_xdist_node_collection_finished)
    sys.argv[0] = os.path.join(pytest.__path__[0], "__main__.py")
    arguments = [word for word in sys.argv[1:] if not word.startswith(INHERITORS)]
    inherited = "".join(it[len(INHERITORS) :] for it in sys.argv if it.startswith(INHERITORS))
    arguments.append("--continue-on-collection-errors")
    if inherited and importlib.util.find_spec("xdist"):
        # Its workers would collect without this plugin.
        arguments.append("-n0")
    subtest = os.environ.pop("APEX_DEBUG_TEST", None)
    if subtest is not None:
        # Coverage replaces the debugger's trace function, and xdist's workers have none.
        switches = {"pytest": "--capture=no", "pytest_cov": "--no-cov", "xdist": "-n0"}
        arguments += [it for name, it in switches.items() if importlib.util.find_spec(name)]
    plugin = Reporter(inherited) if subtest is None else Stopper(subtest.strip())
    code = int(pytest.main(arguments, plugins=[plugin]))
    if inherited and code == TESTS_FAILED:
        # The failures have been reported, except for files that have nothing to do with the test.
        return 0
    return 0 if code == NO_TESTS else code


sys.exit(main())
