// Counts words. This module does not use apex, so ordinary unit tests can import it.
import { orderBy } from 'es-toolkit';

const LISTED = 10;

/** Returns a line for each of the most frequent words. Ties are in alphabetical order. */
export function mostFrequent(text: string): string {
  const counts = new Map<string, number>();
  for (const word of text.match(/[\p{L}\p{N}_]+/gu) ?? []) {
    counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  const entries = Array.from(counts, ([word, count]) => ({ word, count }));
  return orderBy(entries, ['count', 'word'], ['desc', 'asc'])
    .slice(0, LISTED)
    .map(({ word, count }) => `${String(count).padStart(7)} ${word}\n`)
    .join('');
}
