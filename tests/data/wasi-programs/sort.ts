// Sorts the words of its input. Then the argument `exit` exits with 3, `trap` traps, and `throw`
// throws. This is AssemblyScript.

function readInput(): string {
  const input = new Uint8Array(1 << 20);
  const chunk = new ArrayBuffer(4096);
  let length = 0;
  for (let count = process.stdin.read(chunk); count > 0; count = process.stdin.read(chunk)) {
    input.set(Uint8Array.wrap(chunk, 0, count), length);
    length += count;
  }
  return String.UTF8.decode(input.buffer.slice(0, length));
}

process.stdout.write(readInput().trim().replaceAll("\n", " ").split(" ").sort().join(" "));
process.stderr.write("sorted\n");

if (process.argv.includes("exit")) process.exit(3);
if (process.argv.includes("trap")) unreachable();
if (process.argv.includes("throw")) throw new Error("asked to throw");
