// The command `{{Word}}` lists the most frequent words in a buffer in the window `+{{name}}`.
import apex from 'apex';

import { mostFrequent } from './words.ts';

apex.command('{{Word}}', 'lists the most frequent words in a buffer', async (call) => {
  const { start, end } = call.selection;
  const text = call.buffer.read(start < end ? call.selection : undefined);
  await apex.output('+{{name}}', mostFrequent(text));
});
