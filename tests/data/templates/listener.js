// Logs the events of events.wit, like tests/guests/listener.
import apex from "apex";
import * as answers from "apex:tool/answers@1.6.0";
import * as desk from "apex:tool/desk@1.6.0";
import * as diagnostics from "apex:tool/diagnostics@1.6.0";
import * as project from "apex:tool/project@1.6.0";

const log = (...words) => desk.log(2, words.join(" "));

apex.command("Do", "prepares an event", async (call) => {
  switch (call.args) {
    case "trust":
      return project.requireTrust(call.buffer.id, "git");
    case "watch":
      return call.buffer.watchRepository();
    case "grow":
      return void new Uint8Array(40 << 20);
    case "key":
      return log("key-read", (await call.readKey("reading")) ?? "none");
    case "mode":
      apex.bind({ mode: "quiet" }, { x: "Do" });
      return call.enterMode("quiet");
    case "console":
      return apex.console("+chat").show({ focus: call });
    case "ask":
      apex.question("Which?", ["first", "second"]).answer.then((index) => log("answered", index));
      return;
    default:
      apex.files.read(call.args);
  }
});

apex.provide("later", () => (log("deferred"), 7), { async: true });
apex.onComplete(() => ["zebra"]);
apex.onHover((_buffer, position) => (log("hover-requested", position), "pointed"));

apex.on("attach", (client, name) => log("attached", client, name));
apex.on("detach", (client) => log("detached", client));
apex.on("label", (label) => log("session-renamed", label));
apex.on("settings", (buffer) => log("setting-changed", buffer.id));
apex.on("restore", (buffer) => log("file-restored", buffer.id));
apex.on("repository", (buffer) => log("repository-changed", buffer.id));
apex.on("scroll", () => log("viewports-changed"));
apex.on("leave", (mode) => log("mode-ended", mode));
apex.on("input", (name, text) => log("message-sent", name, text));
apex.on("accept", (_request, index) => log("completion-accepted", index));
apex.on("memory", () => log("memory-requested"));
apex.on("trust", (root, scope, isTrusted) => {
  log("trust-decided", root, ["code", "files"].indexOf(scope), isTrusted);
});
apex.on("access", (kind, target, isAllowed) => {
  log("access-decided", ["connect", "read", "change"].indexOf(kind), target, isAllowed);
});
apex.on("diagnostics", async () => {
  const request = diagnostics.read(null);
  await apex.finished(request);
  for (const { severity, message } of answers.diagnostics(request)) {
    log("diagnostics-changed", ["hint", "information", "warning"].indexOf(severity), message);
  }
});
apex.on("entry", ({ event: { tag, val } }) => {
  if (tag === "file") log("file", val.buffer);
  if (tag === "other") log("other", val.kind);
});
