/** The screen of an entry's failure, for a test runner that shows it as the message of a test. */
import type { Engine } from '../commands/runner/engine.ts';
import { isUserError } from '../plan/user-error.ts';
import type { CommandOutput } from './terminal/output.ts';

/** It costs one run, as `replay --runs 1` does. A screen that cannot be made must not cost the verdict. */
export async function screenOf(bundle: string, out: CommandOutput, engine: Engine): Promise<string[]> {
  const { replay } = await import('./replay/replay.ts');
  let text = '';
  const heard = { ...out, colour: false, stdout: (part: string): void => void (text += part) };
  try {
    await replay({ bundle, runs: 1, json: false, fromUs: null, untilUs: null, node: null, kinds: [] }, heard, engine);
  } catch (error) {
    if (!isUserError(error)) throw error;
    text = `The steps cannot be shown: ${error.message}`;
  }
  return ['', ...text.trimEnd().split('\n')];
}
