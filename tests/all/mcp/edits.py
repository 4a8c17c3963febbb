"""Makes 1,000 edits through the official MCP client, and prints whether each was applied."""

import asyncio
import json
import os
import sys

from mcp import ClientSession, StdioServerParameters, stdio_client


async def edit(session, number):
    read = (await session.call_tool("read", {"path": "a.txt"})).structured_content
    # Every other edit is around the user's cursor, which is in front of the "|".
    end = read["text"].index("|") + 1
    old = read["text"][end - 2 : end] if number % 2 else "TOP"
    edits = [{"old_text": old, "new_text": f"{old}\n<{number}>"}]
    files = [{"path": "a.txt", "version": read["version"], "edits": edits}]
    result = await session.call_tool("edit", {"files": files})
    assert not result.is_error or result.structured_content["error"] == "conflict", result
    return not result.is_error


async def main():
    server = StdioServerParameters(command=sys.argv[1], args=["mcp"], env=dict(os.environ))
    async with stdio_client(server) as streams, ClientSession(*streams) as session:
        await session.initialize()
        for number in range(1000):
            print(json.dumps(await edit(session, number)), flush=True)


asyncio.run(main())
