"""Logs the events of events.wit, like tests/guests/listener."""

import asyncio

import apex
from apex import answers, consoles, diagnostics, events, hovers, keymaps, overlays, services, tasks


def log(*words):
    words = (str(word).lower() if isinstance(word, bool) else str(word) for word in words)
    apex.log(apex.Level.INFO, " ".join(words))


async def ask():
    log("answered", await apex.ask.question("Which?", ["first", "second"]))


@apex.export_tool
class Listener(apex.Tool):
    FOLLOW = ("meta", "buffer:*")

    def start(self):
        apex.viewports.visible()
        diagnostics.watch()
        overlays.provide_completions()
        hovers.provide()
        services.provide("later")

    @apex.command("Do", "prepares an event")
    async def do(self, call):
        match call.arguments():
            case "trust":
                apex.project.require_trust(call.body().id, "git")
            case "watch":
                apex.repository.watch(call.body().id)
            case "grow":
                await asyncio.gather(asyncio.sleep(0.02), asyncio.sleep(0.01))
                bytearray(40 << 20)
            case "key":
                apex.input.read_key(call.call, "reading")
                log("key-read", (await tasks.until(events.KeyRead)).key or "none")
            case "mode":
                keymaps.bind(keymaps.Scope_Mode("quiet"), [keymaps.Binding("x", "Do", "", None)])
                keymaps.enter_mode(call.call, "quiet")
            case "console":
                consoles.show(consoles.Console("+chat", 1, 0), call.call)
            case "ask":
                self.asking = asyncio.create_task(ask())
            case path:
                apex.files.read(path)

    def answer(self, call):
        services.defer()
        return ""

    async def event(self, event):
        match event:
            case events.Attached(client, name):
                log("attached", client, name)
            case events.Detached(client):
                log("detached", client)
            case events.SessionRenamed(label):
                log("session-renamed", label)
            case events.SettingChanged(buffer, "tab"):
                log("setting-changed", buffer)
            case events.FileChanged(buffer):
                log("file", buffer)
            case events.FileRestored(buffer):
                log("file-restored", buffer)
            case events.RepositoryChanged(buffer):
                log("repository-changed", buffer)
            case events.ViewportsChanged():
                log("viewports-changed")
            case events.DiagnosticsChanged():
                for found in await tasks.answer(diagnostics.read(None), answers.diagnostics):
                    log("diagnostics-changed", found.severity.value, found.message)
            case events.TrustDecided(root, scope, trusted):
                log("trust-decided", root, scope.value, trusted)
            case events.AccessDecided(kind, target, allowed):
                log("access-decided", kind.value, target, allowed)
            case events.ModeEnded(mode):
                log("mode-ended", mode)
            case events.MessageSent(name, text):
                log("message-sent", name, text)
            case events.CompletionRequest(request):
                item = overlays.Completion("zebra", "", "", "", "", None, "zebra", False, [])
                overlays.complete(request, [item], False)
            case events.CompletionAccepted(_, index):
                log("completion-accepted", index)
            case events.Deferred(call):
                services.reply(call, apex.Ok("7"))
                log("deferred")
            case events.HoverRequested(request, _, _, position):
                hovers.answer(request, apex.Span(0, 0), "pointed", [])
                log("hover-requested", position)
            case events.MemoryRequested():
                log("memory-requested")
