import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Script } from 'node:vm';
import { cachedScript } from './cached-scripts.ts';

/** The build writes this file. When firedrill runs from its sources, the guest is bundled at each start. */
const PREBUILT = new URL('./guest.txt', import.meta.url);

async function bundle(): Promise<string> {
  const { build } = await import('esbuild');
  const entry = fileURLToPath(new URL(`../guest/guest${extname(import.meta.url)}`, import.meta.url));
  const { outputFiles } = await build({
    absWorkingDir: fileURLToPath(new URL('..', import.meta.url)),
    entryPoints: [entry],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    logLevel: 'silent',
  });
  return `(function (module, require, $outside) {'use strict';${outputFiles[0]?.text}\nreturn module.exports})`;
}

/** @public */
export async function prebuildGuest(): Promise<void> {
  writeFileSync(PREBUILT, await bundle());
}

let script: Promise<Script> | undefined;

/** All that runs inside a realm beside Node's library and the program, as one script. */
export function loadGuest(): Promise<Script> {
  const compile = async (): Promise<Script> =>
    cachedScript(existsSync(PREBUILT) ? readFileSync(PREBUILT, 'utf8') : await bundle(), 'node:firedrill');
  return (script ??= compile());
}
