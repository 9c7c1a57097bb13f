/** With `publishText`, a plan is published as it is, or it would give another run. So the user is told if a declared secret is in one. */
import { hasSecrets, MASK, masked } from './masking.ts';

/** Returns whether the text of this file still has such a secret, in any of its encodings. */
export function warnOfSecrets(path: string, text: string): boolean {
  // The data of a page was masked before it was packed, and its code is ours.
  if (!hasSecrets() || text.startsWith('<!doctype')) return false;
  const left = [...new Set(masked(text.replace(MASK, '')).match(MASK))];
  if (left.length > 0)
    process.stderr.write(
      `warning: do not publish ${JSON.stringify(path)}: it has the value of ${left.join(', ')}. A plan is stored as it is, so keep secrets out of scenarios and \`settings\`.\n`,
    );
  return left.length > 0;
}
