// Behaves like js-debug: it listens where it is told, asks for a second connection, and has the
// program started in a terminal, with the inspector's address published over HTTP.

const fs = require("fs");
const net = require("net");
const path = require("path");

const address = process.argv[2];
if (fs.existsSync("broken")) {
  process.exit(7);
}

const PROGRAM = `
  const inspector = require("inspector");
  inspector.open(0);
  require("http").get("http://" + new URL(inspector.url()).host + "/json/list", (response) => {
    console.log("listing: " + response.statusCode);
  });
  setInterval(() => {}, 1000);`;

function handle(request, send) {
  const { command, seq } = request;
  const say = (output) => send({ type: "event", event: "output", body: { output } });
  const ask = (command, values) => send({ type: "request", seq: 1, command, arguments: values });
  send({ type: "response", request_seq: seq, command, success: true, body: {} });

  if (command === "launch" && request.arguments.isChild) {
    const mode = fs.statSync(path.dirname(address)).mode & 0o777;
    say(`listening at ${address} in mode ${mode.toString(8)}\n`);
    const env = { NODE_OPTIONS: "--inspect-publish-uid=http", VSCODE_INSPECTOR_OPTIONS: "{}" };
    ask("runInTerminal", { args: [process.execPath, "-e", PROGRAM], env });
  } else if (command === "launch") {
    ask("startDebugging", { request: "launch", configuration: { isChild: true } });
  }
}

function serve(link) {
  const send = (message) => {
    const body = JSON.stringify(message);
    link.write(`Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
  };

  let input = "";
  link.on("error", () => {});
  link.on("data", (bytes) => {
    input += bytes.toString("latin1");
    for (let head; (head = input.match(/^Content-Length: (\d+)\r\n\r\n/)); ) {
      const end = head[0].length + Number(head[1]);
      if (input.length < end) {
        return;
      }

      const message = JSON.parse(input.slice(head[0].length, end));
      input = input.slice(end);
      if (message.type === "request") {
        handle(message, send);
      }
    }
  });
}

net.createServer(serve).listen({ path: address });
