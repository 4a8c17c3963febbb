// Compresses a file with Brotli, which is too slow to leave to the gateway: compress.mjs FROM TO

import { readFileSync, writeFileSync } from "node:fs";
import { argv } from "node:process";
import { brotliCompressSync, constants } from "node:zlib";

const [from, to] = argv.slice(2);
const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS };
writeFileSync(to, brotliCompressSync(readFileSync(from), { params }));
