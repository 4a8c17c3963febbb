import assert from 'node:assert/strict';
import { test } from 'node:test';

import { mostFrequent } from './words.ts';

test('words are listed by their counts', () => {
  const text = 'b_1 (a) größer, b_1;\r\n\tgrößer b_1';
  assert.equal(mostFrequent(text), '      3 b_1\n      2 größer\n      1 a\n');
});

test('no more than ten are listed', () => {
  const lines = mostFrequent('l k j i h g f e d c b a').trimEnd().split('\n');
  assert.deepEqual([lines.length, lines.at(-1)], [10, '      1 j']);
});

test('a text without words has none', () => {
  assert.equal(mostFrequent(''), '');
  assert.equal(mostFrequent(' -\n'), '');
});
