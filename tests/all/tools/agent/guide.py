"""The agents of docs/guide/using-an-agent.md, without a model.

It answers the page's one request over ACP. With `--outside`, it edits a file through
the server in `.mcp.json` instead.
"""

import asyncio
import json
import os
import sys
from pathlib import Path
from typing import Any

import acp
from acp import schema

SESSION = "guide"
PAGE = Path("index.html")
NOTES = Path("NOTES.md")


class Guide:
    def on_connect(self, client: Any) -> None:
        self.client = client

    async def initialize(self, **_: Any) -> schema.InitializeResponse:
        return schema.InitializeResponse(protocol_version=1)

    async def new_session(self, **_: Any) -> schema.NewSessionResponse:
        return schema.NewSessionResponse(session_id=SESSION)

    async def prompt(self, prompt: list[Any], **_: Any) -> schema.PromptResponse:
        assert prompt[0].text == "Fix the spelling"
        await self.update("tool_call", toolCallId="1", title="Edit index.html")
        allow = schema.PermissionOption(option_id="y", name="Allow", kind="allow_once")
        deny = schema.PermissionOption(option_id="n", name="Reject", kind="reject_once")
        answer = await self.client.request_permission(
            session_id=SESSION,
            tool_call=schema.ToolCallUpdate(tool_call_id="1"),
            options=[allow, deny],
        )
        assert answer.outcome.option_id == allow.option_id
        edit_on_disk()
        await self.update("tool_call_update", toolCallId="1", status="completed")
        reply = {"type": "text", "text": "I fixed one word."}
        await self.update("agent_message_chunk", content=reply)
        return schema.PromptResponse(stop_reason="end_turn")

    async def update(self, kind: str, **fields: Any) -> None:
        message = {"sessionId": SESSION, "update": {"sessionUpdate": kind, **fields}}
        update = schema.SessionNotification.model_validate(message).update
        await self.client.session_update(session_id=SESSION, update=update)


def edit_on_disk() -> None:
    PAGE.write_text(PAGE.read_text().replace("Welcom", "Welcome"))
    NOTES.write_text("The spelling was checked.\n")


async def edit_from_outside(configuration: str) -> None:
    # Importing it is slow, and only this part needs it.
    import mcp

    entry = json.loads(configuration)["mcpServers"]["apex"]
    server = mcp.StdioServerParameters(**entry, env=dict(os.environ))
    async with mcp.stdio_client(server) as pipes, mcp.ClientSession(*pipes) as session:
        await session.initialize()
        read = await session.call_tool("read", {"path": PAGE.name})
        version = read.structured_content["version"]
        edits = [{"old_text": "daily", "new_text": "every single day"}]
        files = [{"path": PAGE.name, "version": version, "edits": edits}]
        assert not (await session.call_tool("edit", {"files": files})).is_error


if "--outside" in sys.argv:
    asyncio.run(edit_from_outside(Path(".mcp.json").read_text()))
else:
    asyncio.run(acp.run_agent(Guide()))
