import { readFileSync } from 'node:fs';
import { memo } from '../../../sim/memo.ts';
import { PRISMA_HOOK } from '../sources.ts';

/** Only the runtime of Prisma 5 and 6 that loads the native query engine has this name in it. */
const SIGN = 'PrismaLibraryEngineCache';
/** The runtime that starts the engine as a program has no stand-in. Its own error would only say that a file is missing. */
const BINARY_SIGN = 'name="BinaryEngine"';
const BINARY_START = /async start\(\)\{(?=this\.stopPromise&&)/;
const FINDS_TARGET = /async get(?:CurrentBinaryTarget|Platform)\(\)\s*\{/;
const TARGET = 'return "debian-openssl-3.0.x";';

/**
 * The runtime has no option for another engine, and it lies in a package, in a generated folder or in a bundle. So its text
 * is edited, within its lines, at methods whose names are the same in all releases.
 */
const EDITS: readonly (readonly [RegExp, string])[] = [
  [
    /async loadLibrary\(\w*\)\s*\{(?=\s*(?:let|const) \w+\s*=\s*await )/,
    `$& return ${PRISMA_HOOK}.library(arguments[0] ?? this.config);`,
  ],
  // The search for the machine's OpenSSL, which only chooses the native file, runs shell commands.
  [FINDS_TARGET, `$& ${TARGET}`],
  // These two carry the line of a call to its statements. A query starts only when it is awaited, and runs in a later tick.
  [/(?<![\w$.])([\w$]+\._createPrismaPromise)\(/g, `${PRISMA_HOOK}.lazily($1)(`],
  [/this\.dataloader\.request\((\w+)\)/, `this.dataloader.request(${PRISMA_HOOK}.asked($1))`],
];

const edited = memo((text) => EDITS.reduce((each, [pattern, by]) => each.replace(pattern, by), text));

/** The text of a module, changed to load firedrill's stand-in if it would load Prisma's native query engine. */
export function withPrismaStandIn(text: string): string {
  if (text.includes(SIGN)) return edited(text);
  if (!text.includes(BINARY_SIGN)) return text;
  // A new client looks for its target at once, so the engine is named even if no request gets as far as a query.
  const refusal = `${PRISMA_HOOK}.binary();`;
  return text.replace(BINARY_START, `$&${refusal}`).replace(FINDS_TARGET, `$& try { ${refusal} } catch {} ${TARGET}`);
}

/** Compiles a real file once for all contexts. Later releases of Prisma 6 keep the bytes as base64 in a script. */
export const compileWasm = memo((path): object => {
  const file = readFileSync(path);
  const bytes = path.endsWith('.wasm')
    ? file
    : Buffer.from(/["'](AGFzbQ[^"']*)/.exec(String(file))?.[1] ?? '', 'base64');
  return new (Reflect.get(globalThis, 'WebAssembly').Module)(bytes);
});
