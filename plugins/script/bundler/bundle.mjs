// Bundles a one-file tool with its npm packages, and prints the result. apex rewrites this file.
//
// Usage, in a project that has the packages esbuild and @jspm/core:
//   node bundle.mjs main.js >NAME.js
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, join, resolve } from "node:path";

/** The modules of Node.js that the engine has. @jspm/core imitates the others. */
const ENGINE_MODULES = ["crypto", "fs", "fs/promises"];
const NAMESPACE = "node";
/** Packages use these without importing them. A bundle has only those that it mentions. */
const GLOBALS = `
  export { Buffer } from "node:buffer";
  export { default as process } from "node:process";
  export { clearImmediate, setImmediate } from "node:timers";`;
/** The engine's modules return a Buffer only if they find this global. */
const SHARE_BUFFER = `globalThis.Buffer ??= require("node:buffer").Buffer;`;
/** @type {Record<string, string>} Code that adapts a module to apex, instead of a browser. */
const ADAPTATIONS = {
  crypto: SHARE_BUFFER,
  fs: SHARE_BUFFER,
  "fs/promises": SHARE_BUFFER,
  process: `
    library.platform = "linux";
    library.versions.node = library.version.slice(1);
    library.nextTick = (callback, ...values) => queueMicrotask(() => callback(...values));`,
};

/** @type {(message: string) => never} */
function fail(message) {
  console.error(`bundle.mjs: ${message}`);
  process.exit(1);
}

/** Returns the file of a package in the project, which is not where this script is. */
function locate(/** @type {string} */ entry, /** @type {string} */ name) {
  try {
    return createRequire(resolve(entry)).resolve(name);
  } catch {
    return fail(`cannot find ${name}; run \`npm install --save-dev esbuild @jspm/core\``);
  }
}

/** Returns the manifest's comment, which esbuild would remove. */
function headerOf(/** @type {string} */ entry) {
  const header = /^\/\/ apex-tool\s*?\n(\/\/.*\r?\n)*/m.exec(readFileSync(entry, "utf8"));
  return header?.[0] ?? fail(`${entry} has no header; start it with the line \`// apex-tool\``);
}

/**
 * Returns a module of Node.js in CommonJS. That way `require` returns what it does in Node.js, and
 * importing a function that the imitation lacks fails only if the function is called.
 * @param {string} name
 * @param {string} imitations the directory with the modules of @jspm/core for browsers
 */
function wrapperOf(name, imitations) {
  // Its imitation awaits at the top level, which CommonJS cannot do.
  if (name === "worker_threads") return "module.exports = { isMainThread: true };";

  const source = ENGINE_MODULES.includes(name) ? `node:${name}` : join(imitations, `${name}.js`);
  return `
    import * as named from ${JSON.stringify(source)};
    const library = named.default;
    for (const key in named) if (!(key in library) && key !== "default") library[key] = named[key];
    ${ADAPTATIONS[name] ?? ""}
    module.exports = library;`;
}

/** Returns the plugin for esbuild that supplies the modules and globals of Node.js. */
function nodePlugin(/** @type {string} */ imitations) {
  /** @param {{path: string, namespace: string, kind: string}} request */
  const resolveModule = ({ path, namespace, kind }) => {
    const name = path.replace(/^node:/, "");
    const isFromWrapper = namespace === NAMESPACE && kind === "import-statement";
    if (isFromWrapper && ENGINE_MODULES.includes(name)) return { path, external: true };
    const isSupplied = isBuiltin(path) || path === "node:globals";
    return isSupplied ? { path: name, namespace: NAMESPACE, sideEffects: false } : undefined;
  };
  /** @param {{path: string}} module */
  const loadModule = ({ path }) => ({
    contents: path === "globals" ? GLOBALS : wrapperOf(path, imitations),
    resolveDir: imitations,
  });

  return {
    name: "node",
    /** @param {Record<"onResolve" | "onLoad", (filter: object, hook: Function) => void>} build */
    setup(build) {
      build.onResolve({ filter: /^[a-z_]/ }, resolveModule);
      build.onLoad({ filter: /./, namespace: NAMESPACE }, loadModule);
    },
  };
}

const entry = process.argv[2] ?? fail("name the tool's main file, as in `bundle.mjs main.js`");
const { build } = await import(locate(entry, "esbuild"));
const imitations = join(dirname(locate(entry, "@jspm/core/nodelibs/path")), "../browser");

const options = {
  entryPoints: [entry],
  bundle: true,
  format: "esm",
  banner: { js: headerOf(entry) },
  external: ["apex", "apex:*"],
  // Like a web worker, a script has the web's globals but no document.
  conditions: ["worker", "module"],
  inject: ["node:globals"],
  define: { global: "globalThis", __dirname: '"/"', "import.meta.url": '"file:///tool.js"' },
  plugins: [nodePlugin(imitations)],
};
// esbuild prints the bundle, or else its errors.
await build(options).catch(() => process.exit(1));
