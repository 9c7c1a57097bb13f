import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Script } from 'node:vm';
import { cachedScript } from './cached-scripts.ts';

/** The build writes this file. When firedrill runs from its sources, the guest is bundled at each start. */
const PREBUILT = new URL('./guest.txt', import.meta.url);
/** The tests start hundreds of processes from the sources, and bundle the guest once for all of them. */
const LENT = process.env['FIREDRILL_PREBUILT_GUEST'];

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
export async function prebuildGuest(to: URL | string = PREBUILT): Promise<void> {
  writeFileSync(to, await bundle());
}

let script: Promise<Script> | undefined;

/** All that runs inside a realm beside Node's library and the program, as one script. */
export function loadGuest(): Promise<Script> {
  const compile = async (): Promise<Script> => {
    const file = existsSync(PREBUILT) ? PREBUILT : LENT;
    return cachedScript(file ? readFileSync(file, 'utf8') : await bundle(), 'node:firedrill');
  };
  return (script ??= compile());
}
