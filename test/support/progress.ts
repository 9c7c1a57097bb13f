import { vi } from 'vitest';
import { displayOf } from '../../src/cli/terminal/progress.ts';
import { listen } from '../cli/kit.ts';

/** Every line of progress that a command in this process offers to its log, which prints only one a minute. */
export async function progressOf(command: () => Promise<unknown>): Promise<string> {
  const log: ReturnType<typeof displayOf> = Object.getPrototypeOf(displayOf(listen(), true));
  const show = vi.spyOn(log, 'show');
  try {
    await command();
    return show.mock.calls.map(([, line]) => `${line}\n`).join('');
  } finally {
    show.mockRestore();
  }
}
