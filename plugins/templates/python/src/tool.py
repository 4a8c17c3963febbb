"""The command `{{Word}}` lists the most frequent words in a buffer in the window `+{{name}}`."""

from apex import Call, Tool, command, export_tool, show_output
from words import most_frequent


@export_tool
class Frequency(Tool):
    @command("{{Word}}", "lists the most frequent words in a buffer")
    def count(self, call: Call) -> None:
        buffer, at = call.body(), call.body_selection
        text = buffer.text() if at.q0 == at.q1 else buffer.read(at)
        show_output("+{{name}}", most_frequent(text))
