"""Runs pytest like `python -m pytest`, and prints each result as JSON when it is known."""

import importlib
import json
import os
import re
import shlex
import sys
from typing import Any

NO_TESTS = 5


class Reporter:
    def __init__(self) -> None:
        # pytest redirects descriptor 1 while a test runs.
        self.output = os.fdopen(os.dup(1), "w")
        self.root = ""

    def pytest_configure(self, config: Any) -> None:
        self.root = str(config.rootpath)

    def pytest_collectreport(self, report: Any) -> None:
        if report.failed:
            self.send(report)

    def pytest_runtest_logreport(self, report: Any) -> None:
        if report.failed or report.skipped or (report.passed and report.when == "call"):
            self.send(report)

    def send(self, report: Any) -> None:
        file, _, rest = report.nodeid.partition("::")
        path, bracket, parameters = rest.partition("[")
        names = [it for it in [*path.split("::"), bracket + parameters] if it]
        result = {"file": os.path.join(self.root, file), "names": names, "status": report.outcome}
        if report.failed:
            text = re.sub(r"\x1b\[[\d;]*m", "", report.longreprtext)
            text = re.sub(r'File "(.*)", line (\d+)', r"\1:\2", text)
            errors = re.findall(r"^E +(.*)", text, re.MULTILINE) or [text]
            crash = getattr(report.longrepr, "reprcrash", None)
            result["message"] = (crash.message if crash else errors[-1])[:1000]
            sections = [f"{title}:\n{body[-4000:]}" for title, body in report.sections]
            result["detail"] = "\n\n".join([text, *sections])
        line = json.dumps(result, ensure_ascii=False).encode(errors="replace")
        self.output.buffer.write(b"##apex " + line + b"\n")
        self.output.flush()


def main() -> int:
    sys.path[:] = [it or os.getcwd() for it in sys.path]
    if sys.prefix != sys.base_prefix:
        programs = os.path.abspath(os.path.dirname(sys.executable))
        os.environ["PATH"] = os.pathsep.join([programs, *os.get_exec_path()])
    try:
        pytest = importlib.import_module("pytest")
    except ModuleNotFoundError:
        python = shlex.quote(os.path.abspath(sys.executable))
        sys.exit(f"error: pytest is not installed; run `{python} -m pip install pytest`")
    code = int(pytest.main(sys.argv[1:], plugins=[Reporter()]))
    return 0 if code == NO_TESTS else code


sys.exit(main())
