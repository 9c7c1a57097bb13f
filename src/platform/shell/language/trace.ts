import { toBytes } from '../../../sim/byte-strings.ts';
import type { Steps } from '../kernel/process.ts';
import { parseQuoted } from '../syntax/parse.ts';
import { expandText } from './expand.ts';
import type { Shell } from './shell.ts';

/** A line of `set -x`. */
export function* trace(shell: Shell, text: string): Steps<void> {
  const { status, substituted, options } = shell;
  // What PS4 runs is not traced.
  if (!options.delete('xtrace')) return;
  let prompt: string;
  try {
    prompt = yield* expandText(shell, parseQuoted(shell.text('PS4')));
  } finally {
    options.add('xtrace');
    Object.assign(shell, { status, substituted });
  }
  const descriptor = Number(shell.text('BASH_XTRACEFD') || 2);
  if (shell.files[descriptor] !== undefined)
    yield* shell.write(descriptor, toBytes(`${prompt.charAt(0).repeat(shell.level - 1)}${prompt}${text}\n`));
}
