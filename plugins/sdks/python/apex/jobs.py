"""Runs a program with all of its input, and collects its output."""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass, field

from componentize_py_types import Err
from wit_world.imports import process

from .errors import failed
from .events import ChildExited, ChildOutput, ChildWritable, Event

_WRITE_LEN_MAX = 256 << 10
_OUTPUT_LEN_MAX = 8 << 20


@dataclass
class Output:
    """The result of a program. The code is -1 if it was killed."""

    code: int = -1
    stdout: bytearray = field(default_factory=bytearray)
    stderr: bytearray = field(default_factory=bytearray)

    def success(self) -> bytes:
        """Returns standard output if the program succeeded, or raises standard error."""
        if self.code != 0:
            message = self.stderr.decode(errors="replace").strip()
            raise failed(message or f"the program exited with code {self.code}")
        return bytes(self.stdout)


@dataclass
class _Job:
    id: int
    stdin: memoryview
    done: Callable[[Output], object]
    output: Output = field(default_factory=Output)
    is_cut: bool = False

    def write(self) -> None:
        while self.stdin:
            try:
                count = process.write(self.id, bytes(self.stdin[:_WRITE_LEN_MAX]))
            except Err:
                # The program has exited, which is an event of its own.
                return
            if count == 0:
                return
            self.stdin = self.stdin[count:]
        process.close_stdin(self.id)

    def collect(self, event: ChildOutput) -> None:
        stream = self.output.stdout if event.channel == 1 else self.output.stderr
        if len(stream) + len(event.data) > _OUTPUT_LEN_MAX:
            self.is_cut = True
            process.kill(self.id)
        else:
            stream.extend(event.data)


_jobs: dict[int, _Job] = {}


def run(argv: list[str], directory: str, stdin: bytes, done: Callable[[Output], object]) -> int:
    """Starts a program without a shell, and returns its id for `process.kill`.

    `done` is called when it has exited. A program that writes more than 8 MiB is killed.
    """
    job = _Job(process.start(argv, directory, []), memoryview(stdin), done)
    _jobs[job.id] = job
    job.write()
    return job.id


async def output_of(argv: list[str], directory: str, stdin: bytes = b"") -> Output:
    """Like `run`, but waits for the result. Cancelling the task kills the program."""
    results: asyncio.Queue[Output] = asyncio.Queue()
    child = run(argv, directory, stdin, results.put_nowait)
    try:
        return await results.get()
    except asyncio.CancelledError:
        process.kill(child)
        raise


def handle(event: Event) -> bool:
    """Passes an event to its job, and returns whether it has one."""
    match event:
        case ChildOutput(child) if child in _jobs:
            _jobs[child].collect(event)
        case ChildWritable(child) if child in _jobs:
            _jobs[child].write()
        case ChildExited(child, code) if child in _jobs:
            job = _jobs.pop(child)
            job.output.code = code
            too_long = Output(stderr=bytearray(b"the program wrote more than 8 MiB"))
            job.done(too_long if job.is_cut else job.output)
        case _:
            return False
    return True
