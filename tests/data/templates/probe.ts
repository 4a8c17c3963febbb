// Replaces the template's tool.ts, to try the SDK on the engine of componentize-qjs.
import apex from 'apex';
import * as session from 'apex:tool/session@1.6.0';

apex.command('Shout', '', async ({ buffer }) => {
  const options = { input: buffer.read(), directory: buffer.directory };
  const { stdout } = await apex.run(['tr', 'a-z', 'A-Z'], options);
  await buffer.setText(stdout);
});

apex.command('Later', '', async (call) => {
  async function* ticks() {
    yield new Promise((resolve) => setTimeout(resolve, 1, 7));
  }
  for await (const tag of ticks()) console.log('timer', tag, 'for', call.args);
});

apex.command('Missing', '', async () => {
  await null;
  try {
    session.buffer(999n);
  } catch (error: any) {
    apex.fail(`kind ${error.payload.code}`);
  }
});

apex.command('Churn', '', (call) => {
  let text = '';
  for (let i = 0; i < 300; i++) text = call.buffer.read();
  call.print(`read ${text.length}`);
});

let faultCount = 0;

function fail() {
  throw new RangeError(`fault ${++faultCount}`); // The fault.
}

apex.command('Break', '', fail);

apex.command('BreakLater', '', async () => {
  await new Promise((resolve) => setTimeout(resolve, 1));
  fail();
});

apex.on('edit', (buffer) => {
  const text = `length ${buffer.length}`;
  buffer.decorate('length', [{ start: 0, end: 0, kind: 'end-of-line', style: 'comment', text }]);
});
