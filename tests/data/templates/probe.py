"""Replaces the template's tool.py, to try the rest of the SDK."""

from apex import Buffer, Call, Err, Event, Kind, Layer, Progress, Span, Tool
from apex import command, events, export_tool, failed, run, timers


@export_tool
class Probe(Tool):
    FOLLOW = ("buffer:*.txt",)
    fault_count = 0

    @command("Shout", "")
    def shout(self, call: Call) -> Progress:
        buffer = call.body()

        def done(output):
            buffer.replace(Span(0, buffer.length), output.success().decode())
            call.finish()

        run(["tr", "a-z", "A-Z"], buffer.directory, buffer.text().encode(), done)
        return Progress.PENDING

    @command("Later", "")
    def later(self, call: Call) -> Progress:
        self.waiting = call
        timers.set(1, 7)
        return Progress.PENDING

    @command("Missing", "")
    def missing(self, call: Call) -> None:
        try:
            Buffer.of(999)
        except Err as error:
            raise failed(f"kind {error.value.code}") from error

    @command("Churn", "")
    def churn(self, call: Call) -> None:
        buffer = call.body()
        (text,) = {buffer.text() for _ in range(300)}
        call.print(f"read {len(text)}\n")

    @command("Break", "")
    def fail(self, call: Call) -> None:
        self.fault_count += 1
        raise ValueError(f"fault {self.fault_count}")  # The fault.

    @command("BreakLater", "")
    def fail_later(self, call: Call) -> Progress:
        run(["tr", "a-z", "A-Z"], call.body().directory, b"", lambda _: self.fail(call))
        return Progress.PENDING

    @command("Eval", "")
    def evaluate(self, call: Call) -> None:
        call.print(f"got {eval(call.arguments())}\n")

    def event(self, event: Event) -> None:
        match event:
            case events.Timer(tag):
                print("timer", tag, "for", self.waiting.arguments())
                self.waiting.finish()
            case events.Edited():
                buffer, layer = Buffer.of(event.buffer), Layer()
                layer.add(Kind.END_OF_LINE, Span(0, 0), "comment", f"length {buffer.length}")
                layer.show(buffer, "length")
