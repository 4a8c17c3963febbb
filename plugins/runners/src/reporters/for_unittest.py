"""Runs `python -m unittest` or `manage.py test`, and reports to apex or stops in its debugger.

The first argument is `unittest` or `django`. Tests are selected as FILE::CLASS::METHOD.
"""

from __future__ import annotations

import argparse
import contextlib
import glob
import importlib
import json
import os
import re
import runpy
import sys
import threading
import traceback
import unittest
from collections.abc import Callable
from typing import Any

INHERITORS = "--apex-inheritors="
NO_TESTS = 5


def file_of(module: str) -> str:
    known = getattr(sys.modules.get(module), "__file__", None)
    if known:
        return os.path.abspath(known)
    # A module that has failed to load is not there.
    paths = [os.path.join(folder, *module.split(".")) + ".py" for folder in sys.path]
    return next((os.path.abspath(path) for path in paths if os.path.isfile(path)), "")


def identify(test: Any) -> dict[str, Any]:
    kind = type(test)
    if not isinstance(test, unittest.TestCase):
        # Such as "setUpClass (module.Class)".
        module = test.id().partition("(")[2].rstrip(")")
        file = file_of(module) or file_of(module.rpartition(".")[0])
        return {"file": file, "names": [test.id()]}
    if kind.__module__ == "unittest.loader":
        return {"file": file_of(test._testMethodName), "names": []}
    if kind.__module__ == "doctest":
        module, _, name = test.id().rpartition(".")
        file = file_of(module) or file_of(test.id())
        return {"file": file, "names": [name], "subtest": "doctest"}
    names = [*kind.__qualname__.split("."), test._testMethodName]
    return {"file": file_of(kind.__module__), "names": names}


class Reporter:
    """Prints each result as JSON when its test has ended."""

    def __init__(self, is_inherited: bool) -> None:
        self.is_inherited = is_inherited
        # A test may replace `sys.stdout`.
        self.output = os.fdopen(os.dup(1), "wb")
        self.current: Any = None
        self.result: dict[str, Any] = {}
        self.namesakes: dict[str, int] = {}

    def startTest(self, test: Any) -> None:
        self.current = test
        self.result = {"status": "passed"}
        key = json.dumps(identify(test))
        self.namesakes[key] = self.namesakes.get(key, -1) + 1
        self.send(test, {"kind": "started"})

    def stopTest(self, test: Any) -> None:
        if test is self.current:
            self.send(test, self.result)
        self.current = None

    def addSkip(self, test: Any, reason: str) -> None:
        is_subtest = hasattr(test, "test_case")
        if not is_subtest:
            self.conclude(test, {"status": "skipped", "message": reason})

    def addExpectedFailure(self, test: Any, _error: Any) -> None:
        self.conclude(test, {"status": "skipped", "message": "expected to fail"})

    def addUnexpectedSuccess(self, test: Any) -> None:
        self.conclude(test, {"status": "failed", "message": "passed, but was expected to fail"})

    def addSubTest(self, test: Any, subtest: Any, error: Any) -> None:
        if error:
            self.addFailure(test, error, f"{subtest}\n")

    def addError(self, test: Any, error: Any) -> None:
        self.addFailure(test, error)

    def addFailure(self, test: Any, error: Any, heading: str = "") -> None:
        text = "".join(traceback.format_exception(*error))
        text = re.sub(r'File "(.*)", line (\d+)', r"\1:\2", text)
        message = "".join(traceback.format_exception_only(*error[:2])).strip()
        if not identify(test)["names"]:
            # The cause follows the loader's own words.
            message = message.splitlines()[-1]
        result = {"status": "failed", "message": message[:1000], "detail": heading + text}
        if frames := traceback.extract_tb(error[2]):
            result["origin"] = f"{frames[-1].filename}:{frames[-1].lineno}"
        if test is self.current and self.result["status"] == "failed":
            self.result["detail"] = f"{self.result.get('detail', '')}\n{result['detail']}"[:16000]
        else:
            self.conclude(test, result)

    def conclude(self, test: Any, result: dict[str, Any]) -> None:
        if test is self.current:
            # It can be skipped after a subtest has failed.
            if self.result["status"] != "failed":
                self.result = result
        else:
            kind = "error" if result["status"] == "failed" else "result"
            self.send(test, {**result, "kind": kind})

    def send(self, test: Any, more: dict[str, Any]) -> None:
        report = identify(test)
        report["occurrence"] = self.namesakes.get(json.dumps(report), 0)
        report.update(more, selected=self.is_inherited or not isinstance(test, unittest.TestCase))
        line = "##apex " + json.dumps(report, ensure_ascii=False) + "\n"
        self.output.write(line.encode(errors="replace"))
        self.output.flush()


class Stopper:
    """Shows a failure to debugpy as an uncaught exception, which it would not see otherwise."""

    def __init__(self) -> None:
        with contextlib.suppress(KeyError, AttributeError):
            debugger = sys.modules["pydevd"].get_global_debugger()
            debugger.set_ignore_system_exit_codes([None, *range(256)])

    def addSubTest(self, test: Any, _subtest: Any, error: Any) -> None:
        if error:
            self.addFailure(test, error)

    def addError(self, test: Any, error: Any) -> None:
        self.addFailure(test, error)

    def addFailure(self, _test: Any, error: Any) -> None:
        thread: Any = threading.current_thread()
        # These are debugpy's internals. Without them, the test only fails.
        with contextlib.suppress(KeyError, AttributeError):
            debugger = sys.modules["pydevd"].get_global_debugger()
            # Without this, debugpy can stop at the wrong line in Python 3.12 and later.
            if hasattr(debugger, "trigger_exception_handler"):
                debugger.trigger_exception_handler(error)
                return
            thread.additional_info.is_tracing += 1
            try:
                debugger.stop_on_unhandled_exception(
                    debugger, thread, thread.additional_info, error
                )
            finally:
                thread.additional_info.is_tracing -= 1


def listen(listener: object) -> None:
    """Passes on the calls of the outermost result, so that a project can keep its own runner."""
    running: list[Any] = []

    def forward(name: str) -> Callable[..., None]:
        original = getattr(unittest.TestResult, name)

        def method(result: Any, *arguments: Any) -> None:
            if name == "startTestRun" and not running:
                running.append((result, os.getpid()))
            # Tests can run other tests, and Django's workers report through their parent.
            if running == [(result, os.getpid())] and hasattr(listener, name):
                getattr(listener, name)(*arguments)
            original(result, *arguments)

        return method

    names = [name for name in vars(Reporter) if hasattr(unittest.TestResult, name)]
    for name in ["startTestRun", *(name for name in names if not name.startswith("_"))]:
        setattr(unittest.TestResult, name, forward(name))


def label(selection: str) -> str:
    """Returns the dotted name of a selected test, and lets Python find its module."""
    file, *names = selection.split("::")
    folder, module = os.path.split(os.path.splitext(os.path.abspath(file))[0])
    while os.path.isfile(os.path.join(folder, "__init__.py")) and folder != os.getcwd():
        folder, package = os.path.split(folder)
        module = f"{package}.{module}"
    if folder not in sys.path:
        sys.path.insert(1, folder)
    return ".".join([module, *names])


def is_runnable(selection: str) -> bool:
    """Returns false for a class that only provides its tests to others."""
    file, *names = selection.split("::")
    if not names:
        return True
    try:
        kind = getattr(importlib.import_module(label(file)), names[0], None)
    except Exception:  # noqa: BLE001
        # A module can raise anything, and the runner reports it.
        return True
    return isinstance(kind, type) and issubclass(kind, unittest.TestCase)


def keep_inheritors(test: str) -> None:
    """Has every loader find only the tests that derive from FILE::CLASS or FILE::CLASS::METHOD."""
    file, *names = test.split("::")
    original = unittest.TestLoader.getTestCaseNames

    def find(loader: Any, kind: Any) -> list[str]:
        own = [base for base in kind.__mro__ if file_of(base.__module__) == file]
        bases = [base.__qualname__.split(".") for base in own]
        methods = original(loader, kind)
        return [it for it in methods if any(names in (base, [*base, it]) for base in bases)]

    unittest.TestLoader.getTestCaseNames = find  # type: ignore[assignment, method-assign]


def run_unittest(options: list[str], selections: list[str]) -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("-s", "--start-directory")
    parser.add_argument("-p", "--pattern", default="test*.py")
    parser.add_argument("-t", "--top-level-directory")
    discovery, rest = parser.parse_known_args(options)

    class Loader(unittest.TestLoader):
        def loadTestsFromModule(self, module: Any, *more: Any, **keys: Any) -> unittest.TestSuite:
            if module is not sys.modules["__main__"]:
                return super().loadTestsFromModule(module, *more, **keys)
            if selections:
                return unittest.TestSuite([self.load(it) for it in selections])
            start = discovery.start_directory or "."
            found = self.discover(start, discovery.pattern, discovery.top_level_directory)
            if found.countTestCases() or discovery.start_directory:
                return found
            # Discovery does not enter a folder that is not a package.
            plain = filter(os.path.isdir, ["test", "tests"])
            return unittest.TestSuite([self.discover(it, discovery.pattern, it) for it in plain])

        def load(self, selection: str) -> unittest.TestSuite:
            folder, file = os.path.split(os.path.abspath(selection.split("::")[0]))
            module = label(os.path.join(folder, file))
            try:
                importlib.import_module(module)
            except Exception:  # noqa: BLE001
                # Unlike loading by name, discovery reports any error as that of its file.
                top = os.path.join(folder, *[".."] * module.count("."))
                return self.discover(folder, glob.escape(file), os.path.normpath(top))
            return self.loadTestsFromName(label(selection))

    missing = [it for it in selections if not is_runnable(it)]
    if missing:
        sys.exit(f"ERROR: not found: {missing[0]}")
    unittest.main(argv=["unittest", *rest], testLoader=Loader())


def run_django(options: list[str], selections: list[str]) -> None:
    try:
        runner: Any = importlib.import_module("django.test.runner").DiscoverRunner
    except ModuleNotFoundError:
        sys.exit(f"error: Django is not installed for {sys.executable}; install the requirements")
    build_suite = runner.build_suite

    # Modules of tests can be imported only after Django has been set up.
    def build_checked_suite(*arguments: Any, **keys: Any) -> Any:
        missing = [it for it in selections if not is_runnable(it)]
        if missing:
            sys.exit(f"ERROR: not found: {missing[0]}")
        return build_suite(*arguments, **keys)

    runner.build_suite = build_checked_suite
    sys.argv = ["manage.py", "test", "--noinput", *options, *map(label, selections)]
    runpy.run_path("manage.py", run_name="__main__")


def main() -> None:
    sys.path[:] = [it or os.getcwd() for it in sys.path]
    programs = os.path.abspath(os.path.dirname(sys.executable))
    if sys.prefix != sys.base_prefix:
        os.environ["PATH"] = os.pathsep.join([programs, *os.get_exec_path()])

    kind, *words = sys.argv[1:]
    inherited = "".join(it[len(INHERITORS) :] for it in words if it.startswith(INHERITORS))
    words = [it for it in words if not it.startswith(INHERITORS)]
    selections = [it for it in words if os.path.isfile(it.split("::")[0])]
    options = [it for it in words if it not in selections]
    if options and os.path.isabs(options[-1]) and os.path.isdir(options[-1]):
        # This is the package, where VS Code's settings have chosen another directory.
        package = options.pop()
        options += [package] if kind == "django" else ["-s", package]

    if inherited:
        keep_inheritors(inherited)
    is_debugged = os.environ.pop("APEX_DEBUG_TEST", None) is not None
    listen(Stopper() if is_debugged else Reporter(bool(inherited)))
    try:
        (run_django if kind == "django" else run_unittest)(options, selections)
    except SystemExit as exit:
        if exit.code != NO_TESTS:
            raise


main()
