// Appends a function to a bundle that returns the origin of each of its lines, for places.js.
// Usage: node append-places.mjs BUNDLE
import { appendFileSync, readFileSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { dirname, join } from 'node:path';

const bundle = process.argv[2];
const map = new SourceMap(JSON.parse(readFileSync(`${bundle}.map`, 'utf8')));

const places = {};
for (const [index, text] of readFileSync(bundle, 'utf8').split('\n').entries()) {
  // esbuild joins the lines of a long expression, so a line may have several origins.
  const origins = [];
  for (const token of text.matchAll(/\w+|\S/g)) {
    const entry = map.findEntry(index, token.index);
    if (entry.generatedLine !== index || !entry.originalSource) continue;

    const file = join(dirname(bundle), entry.originalSource);
    if (/^(sdk|runtime)\/|(^|\/)node_modules\//.test(file)) break;

    const line = entry.originalLine + 1;
    if (origins.at(-1)?.line === line) continue;
    origins.push({ from: token.index + 1, file, line, column: entry.originalColumn + 1 });
  }
  if (origins.length > 0) places[index + 1] = origins;
}

appendFileSync(bundle, `function apexPlaces() { return ${JSON.stringify(places)}; }\n`);
