import { existsSync, globSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Ended } from '../../../support/firedrill.ts';
import { inProcess } from '../../../support/in-process.ts';
import { userProject } from '../../../support/user-project.ts';

/** A key of a definition. A run fails if a fault has hit the host, so the run without faults passes. */
export const failsIfHit = (host: string): string =>
  `atEnd: ({ touched, fail }) => { if (touched('${host}')) fail('a fault has come'); }`;

export function projectFailingBy(host: string, definition: object, files: Record<string, string> = {}): string {
  const all = JSON.stringify({ faults: [], durationMs: 300, requireWork: false, ...definition });
  return userProject({
    ...files,
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({ ...${all}, ${failsIfHit(host)} });`,
  });
}

/** Saves the failure of seed 1 in the project, and returns its hash. */
export async function failureIn(folder: string): Promise<string> {
  const words = ['explore', '--seed', '1', '--jobs', '1', '--shrink-for', '1ms', '--reports', 'reports'];
  const { out, err } = await inProcess(folder, ...words);
  const bundles = globSync(join(folder, 'reports/runs/*.json'));
  expect(bundles, out + err).toHaveLength(1);
  return JSON.parse(readFileSync(bundles[0]!, 'utf8')).expected.hash;
}

/** Debugs the newest failure with real gdb. `script` has a command in each line, and `gdb` is what they have printed. */
export async function debugged(folder: string, words: string[], script: string): Promise<Ended & { gdb: string }> {
  const log = join(folder, 'gdb.log');
  rmSync(log, { force: true });
  const logging = [`file ${log}`, 'redirect on', 'enabled on'].flatMap((each) => ['-iex', `set logging ${each}`]);
  const commands = script.split('\n').flatMap((line) => ['-ex', line.trim()]);
  const ended = await inProcess(folder, 'debug', ...words, '--', '-nx', '-batch', ...logging, ...commands);
  return { ...ended, gdb: existsSync(log) ? readFileSync(log, 'utf8') : '' };
}

/** The values that `print` has shown, in their order. */
export const printed = (gdb: string): string[] => [...gdb.matchAll(/^\$\d+ = (.*)$/gm)].map(([, value]) => value!);

export function expectReproduced({ code, out, err }: Ended, hash: string): void {
  expect([code, out], err).toEqual([0, `FAILED again under the debugger, and exactly reproduced: hash ${hash}\n`]);
}
