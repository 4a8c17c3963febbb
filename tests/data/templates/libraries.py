"""Replaces the template's tool.py, to use libraries as any program would. See `servers.py`."""

import asyncio
import gc
import importlib.metadata
import json
import os
import socket
import sys
import tempfile
import unittest
import urllib.error
import urllib.request
from pathlib import Path

import certifi
import httpx
import requests
from apex import Call, Tool, command, export_tool

check = unittest.TestCase()

# Each of these would leave a handle of the build in the component, as importing urllib3 would.
print("building")
print("building", file=sys.stderr)
SOURCE = open(__file__)  # noqa: SIM115
ROOTS = open(certifi.where())  # noqa: SIM115
check.assertRaisesRegex(OSError, "during the build", socket.socket)
check.assertRaisesRegex(OSError, "during the build", socket.getaddrinfo, None, 0)
TEMPORARY = tempfile.gettempdir()


def use_files() -> None:
    check.assertEqual((os.getuid(), Path.home()), (65534, Path("/tmp")))
    with tempfile.TemporaryFile(dir=TEMPORARY):
        check.assertRaisesRegex(ValueError, "closed file", SOURCE.read)
    check.assertIn("BEGIN CERTIFICATE", ROOTS.read())
    check.assertIn(Path(certifi.where()), Path(certifi.__file__).parent.glob("*.pem"))
    check.assertEqual(importlib.metadata.version("requests"), requests.__version__)


def use_socket(port: str) -> None:
    with socket.create_connection(("127.0.0.1", int(port))) as connection:
        connection.sendall(b"GET /missing HTTP/1.0\r\n\r\n")
        check.assertIn(b"404", connection.recv(100))


def use_urllib(url: str) -> None:
    with urllib.request.urlopen(f"{url}/a?b", b"form") as response:
        seen = json.load(response)
    check.assertEqual((seen["line"], seen["body"]), ("POST /a?b", "form"))

    with check.assertRaises(urllib.error.HTTPError) as raised:
        urllib.request.urlopen(f"{url}/missing")
    check.assertEqual(raised.exception.read(), b"no such page")


def use_requests(url: str) -> None:
    with requests.Session() as session:
        seen = session.get(f"{url}/moved", auth=("me", "pw")).json()
        check.assertEqual(seen["line"], "GET /here")
        check.assertEqual((seen["cookie"], seen["authorization"]), ("a=b", "Basic bWU6cHc="))

        pieces = (b"ab\r\n" * 1000 for _ in range(100))
        check.assertEqual(session.put(url, data=pieces).json()["body"], "ab\r\n" * 100_000)
        check.assertEqual(session.get(f"{url}/gzip").text, "packed")
        check.assertEqual(session.get(f"{url}/chunks").content, b"x" * (1 << 20))
        check.assertEqual(session.head(url).content, b"")

    check.assertRaises(requests.RequestException, requests.get, f"{url}/cut")
    check.assertRaises(requests.Timeout, requests.get, f"{url}/silent", timeout=(60, 0.05))

    # Only the garbage collector can free this unread response.
    unread = requests.get(f"{url}/chunks", stream=True)
    unread.itself = unread
    del unread
    gc.collect()


def use_httpx(url: str) -> None:
    with httpx.Client(base_url=url, follow_redirects=True, timeout=60) as client:
        check.assertEqual(client.get("/moved").json()["cookie"], "a=b")
        check.assertEqual(client.post("/", json=[1]).json()["body"], "[1]")
        check.assertEqual(client.get("/gzip").text, "packed")
        with client.stream("GET", "/chunks") as response:
            check.assertEqual(sum(map(len, response.iter_bytes())), 1 << 20)

        check.assertRaises(httpx.TransportError, client.get, "/cut")
        check.assertRaises(httpx.TimeoutException, client.get, "/silent", timeout=0.05)


async def use_async_httpx(url: str) -> None:
    async with httpx.AsyncClient(base_url=url, timeout=60) as client:
        silent = asyncio.ensure_future(client.get("/silent"))
        echo, packed = await asyncio.gather(client.post("/", content="a"), client.get("/gzip"))
        check.assertEqual((echo.json()["body"], packed.text), ("a", "packed"))
        check.assertTrue(silent.cancel())

        with check.assertRaises(httpx.TimeoutException):
            await client.get("/silent", timeout=0.05)


async def expect_refusal(url: str, reason: str) -> None:
    check.assertRaisesRegex(urllib.error.URLError, reason, urllib.request.urlopen, url)
    check.assertRaisesRegex(requests.ConnectionError, reason, requests.get, url)
    check.assertRaisesRegex(httpx.ConnectError, reason, httpx.get, url)
    with check.assertRaisesRegex(httpx.ConnectError, reason):
        await httpx.AsyncClient().get(url)


def expect_options_to_be_refused(url: str, proxy: str) -> None:
    with tempfile.NamedTemporaryFile() as file:
        for options, reason in [
            ({"verify": file.name}, "whom to trust"),
            ({"cert": file.name}, "client certificate"),
            ({"proxies": {"https": proxy}}, "choose a proxy"),
        ]:
            check.assertRaisesRegex(OSError, reason, requests.get, url, **options)
    check.assertRaisesRegex(httpx.ProxyError, "choose a proxy", httpx.get, url, proxy=proxy)


@export_tool
class Libraries(Tool):
    @command("Libraries", "")
    async def use_all(self, call: Call) -> None:
        plain, secure, untrusted, forbidden = call.arguments().split()
        urls = [f"http://127.0.0.1:{plain}", f"https://127.0.0.1:{secure}"]

        use_files()
        use_socket(plain)
        check.assertRaises(PermissionError, use_socket, forbidden)
        for url in urls:
            use_urllib(url)
            use_requests(url)
            use_httpx(url)
            await use_async_httpx(url)

        await expect_refusal(f"http://127.0.0.1:{forbidden}", r"net\.connect")
        await expect_refusal(f"https://127.0.0.1:{untrusted}", "certificate")
        expect_options_to_be_refused(urls[1], proxy=urls[0])
        print("checked", "all")
