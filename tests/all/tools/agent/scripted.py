"""An agent on the official SDK, without a model. A message is a list of steps: `say hi | sh ls`."""

import asyncio
import json
import os
import sys
from os.path import abspath as absolute
from typing import Any

import acp
from acp import schema


class Scripted:
    def __init__(self) -> None:
        self.needs_login = "--login" in sys.argv
        self.cancelled = asyncio.Event()
        self.context: list[Any] = []
        self.server: Any = None
        self.mode = "bold"

    def on_connect(self, client: Any) -> None:
        self.client = client

    async def initialize(self, client_capabilities: Any, **_: Any) -> Any:
        assert not client_capabilities.terminal and client_capabilities.fs.write_text_file
        abilities = {"loadSession": True, "promptCapabilities": {"embeddedContext": True}}
        abilities["sessionCapabilities"] = {"list": {}}
        script = "echo Code:; read code; test $code = 42 && touch ../logged-in"
        terminal = {"terminal-auth": {"command": "sh", "args": ["-c", script]}}
        methods = [
            {"id": "browser", "name": "In a browser"},
            {"id": "code", "name": "With a code", "_meta": terminal},
        ]
        about = {"protocolVersion": 1, "agentCapabilities": abilities, "authMethods": methods}
        return schema.InitializeResponse.model_validate(about)

    async def authenticate(self, method_id: str, **_: Any) -> None:
        self.needs_login = method_id != "browser"

    async def new_session(self, mcp_servers: list[Any], **_: Any) -> Any:
        if self.needs_login:
            raise acp.RequestError.auth_required()
        [self.server] = mcp_servers
        self.session = f"session-{os.getpid()}"
        offered = [{"id": "bold", "name": "Bold"}, {"id": "careful", "name": "Careful"}]
        modes = {"currentModeId": self.mode, "availableModes": offered}
        return schema.NewSessionResponse.model_validate({"sessionId": self.session, "modes": modes})

    async def set_session_mode(self, mode_id: str, **_: Any) -> None:
        if os.path.exists("../no-modes"):
            raise acp.RequestError.invalid_params()
        self.mode = mode_id

    async def list_sessions(self, cwd: str, **_: Any) -> Any:
        sessions = [{"sessionId": "old", "cwd": cwd, "title": "Yesterday's work"}]
        return schema.ListSessionsResponse.model_validate({"sessions": sessions})

    async def load_session(self, session_id: str, mcp_servers: list[Any], **_: Any) -> None:
        [self.server] = mcp_servers
        self.session = session_id
        await self.say("repeated")

    async def cancel(self, **_: Any) -> None:
        self.cancelled.set()

    async def prompt(self, prompt: list[Any], **_: Any) -> Any:
        self.cancelled.clear()
        message, *self.context = prompt
        for step in message.text.split(" | "):
            verb, _space, argument = step.partition(" ")
            await getattr(self, verb)(argument)
        reason = "cancelled" if self.cancelled.is_set() else "end_turn"
        return schema.PromptResponse(stop_reason=reason)

    async def update(self, kind: str, **fields: Any) -> None:
        message = {"sessionId": self.session, "update": {"sessionUpdate": kind, **fields}}
        update = schema.SessionNotification.model_validate(message).update
        await self.client.session_update(session_id=self.session, update=update)

    async def say(self, text: str) -> None:
        """The brackets tell an answer from the message that asked for it.

        It is one chunk, because the user's next message can appear between two.
        """
        await self.update("agent_message_chunk", content={"type": "text", "text": f"<{text}>\n"})

    async def plan(self, step: str) -> None:
        for status in ["pending", "completed"]:
            entry = {"content": step, "priority": "high", "status": status}
            await self.update("plan", entries=[entry])

    async def quote(self, _: str) -> None:
        for block in self.context:
            if block.type == "text":
                await self.say(" ".join(block.text.split()))
            else:
                await self.say(f"{os.path.basename(block.resource.uri)} {block.resource.text!r}")

    async def tell(self, _: str) -> None:
        await self.say(f"mode {self.mode}")
        commands = [{"name": "compact", "description": "Shortens it"}]
        await self.update("available_commands_update", availableCommands=commands)
        await self.update("usage_update", used=30, size=200)

    async def demand(self, _: str) -> None:
        if not os.path.exists("../logged-in"):
            raise acp.RequestError.auth_required()

    async def call(self, _: str) -> None:
        locations = [{"path": os.path.abspath("a.txt"), "line": 4}]
        await self.update("tool_call", toolCallId="3", title="Look", locations=locations)
        for chunk in ["**bo", "ld** words"]:
            await self.update("agent_message_chunk", content={"type": "text", "text": chunk})
        output = [{"type": "content", "content": {"type": "text", "text": "hidden output"}}]
        await self.update("tool_call_update", toolCallId="3", status="completed", content=output)

    async def identify(self, _: str) -> None:
        await self.say("new" if self.session == f"session-{os.getpid()}" else "loaded")

    async def sh(self, command: str) -> None:
        shell = await asyncio.create_subprocess_shell(command, stdout=sys.stderr)
        assert await shell.wait() == 0

    async def later(self, command: str) -> None:
        """Runs a command in the background, and reports only its end."""

        async def work() -> None:
            await self.sh(command)
            await self.update("tool_call", toolCallId="2", title="Later", status="completed")

        self.background = asyncio.create_task(work())

    async def wait(self, name: str) -> None:
        """Waits for a file beside the project, and ignores cancelling."""
        await self.say(f"waiting for {name}")
        await self.sh(f"until [ -e ../{name} ]; do sleep 0.02; done")

    async def propose(self, _: str) -> None:
        diff = {"type": "diff", "path": os.path.abspath("a.txt"), "oldText": "two", "newText": "2!"}
        await self.permit("Edit", content=[diff])

    async def overwrite(self, path: str) -> None:
        diff = {"type": "diff", "path": absolute(path), "newText": "new"}
        await self.permit("Write", content=[diff])

    async def permit(self, title: str, **fields: Any) -> None:
        command = {"command": "rm x"}
        await self.update("tool_call", toolCallId="1", title=title, rawInput=command, **fields)
        options = [
            schema.PermissionOption(option_id="yes", name="Allow", kind="allow_once"),
            schema.PermissionOption(option_id="no", name="Reject", kind="reject_once"),
        ]
        call = schema.ToolCallUpdate(tool_call_id="1")
        answer = await self.client.request_permission(
            session_id=self.session, tool_call=call, options=options
        )
        await self.say(getattr(answer.outcome, "option_id", "dismissed"))

    async def read(self, path: str) -> None:
        try:
            file = await self.client.read_text_file(session_id=self.session, path=absolute(path))
            self.text = file.content
            await self.say(f"read {len(self.text)}")
        except acp.RequestError as error:
            await self.say(str(error.code))

    async def peek(self, path: str) -> None:
        """Reads the last of five lines."""
        await self.client.read_text_file(
            session_id=self.session, path=absolute(path), line=5, limit=1
        )

    async def abandon(self, path: str) -> None:
        """Exits without waiting for its write."""
        params = {"sessionId": self.session, "path": absolute(path), "content": "a\r\n"}
        request = {"jsonrpc": "2.0", "id": "last", "method": "fs/write_text_file", "params": params}
        os.write(1, json.dumps(request).encode() + b"\n")
        os._exit(3)

    async def write(self, words: str) -> None:
        """Writes the text that was read last, with one word replaced."""
        path, old, new = words.split(" ")
        self.text = self.text.replace(old, new)
        try:
            await self.client.write_text_file(
                session_id=self.session, path=absolute(path), content=self.text
            )
        except acp.RequestError as error:
            await self.say(str(error))

    async def edit(self, words: str) -> None:
        # Importing it takes longer than most tests.
        import mcp

        path, old, new = words.split(" ")
        env = {variable.name: variable.value for variable in self.server.env}
        apex = mcp.StdioServerParameters(
            command=self.server.command, args=self.server.args, env=env
        )
        async with mcp.stdio_client(apex) as streams, mcp.ClientSession(*streams) as session:
            await session.initialize()
            read = (await session.call_tool("read", {"path": path})).structured_content
            edits = [{"old_text": old, "new_text": new}]
            files = [{"path": path, "version": read["version"], "edits": edits}]
            assert not (await session.call_tool("edit", {"files": files})).is_error

    async def flood(self, count: str) -> None:
        for number in range(int(count)):
            await self.say(f"{number} \x1b[2J" + "many words\n" * 200)

    async def shout(self, length: str) -> None:
        await self.say("x" * int(length))

    async def crash(self, _: str) -> None:
        print("out of luck", file=sys.stderr, flush=True)
        os._exit(3)


print("a banner that is not JSON", flush=True)
asyncio.run(acp.run_agent(Scripted()))
