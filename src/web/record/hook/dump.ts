import { spawnSync } from 'node:child_process';
import { logOnce, settings } from './log.ts';

const DUMP_MS_MAX = 60_000;

/** Runs one of firedrill's programs that print a store. See `Store.save` for the result. */
export function dumpedBy(
  [program, ...args]: readonly string[],
  options: object,
  title: string,
): Buffer | 'huge' | null {
  const { status, stdout, stderr, error } = spawnSync(program!, args, {
    input: JSON.stringify(options),
    env: {},
    maxBuffer: settings.dataBytesMax,
    timeout: DUMP_MS_MAX,
  });
  if (/ENOBUFS|ETIMEDOUT/.test(String(error))) return 'huge';
  for (const line of String(error ?? stderr)
    .split('\n')
    .filter(Boolean)
    .slice(0, 3))
    logOnce({ kind: 'problem', text: `${title} could not be saved whole: ${line}` });
  return status === 0 ? stdout : null;
}
