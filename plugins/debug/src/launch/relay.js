// Joins standard input and output to the debug adapter at a Unix socket, once that listens.

const net = require("net");

const RETRY_MS = 20;
const deadline = Date.now() + 60000;

function connect() {
  const link = net.connect(process.argv[1]);

  link.on("connect", () => {
    process.stdin.pipe(link);
    link.pipe(process.stdout);
    link.on("close", () => process.stdin.destroy());
  });

  link.on("error", (/** @type {NodeJS.ErrnoException} */ error) => {
    const isEarly = error.code === "ENOENT" || error.code === "ECONNREFUSED";
    if (isEarly && Date.now() < deadline) {
      setTimeout(connect, RETRY_MS);
    } else if (error.syscall === "connect") {
      console.error(`cannot connect to the adapter: ${error.message}`);
      process.exitCode = 1;
    }
  });
}

connect();
