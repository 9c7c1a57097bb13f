import { onTestFinished, vi } from 'vitest';

const realTimeout = setTimeout;

/** From now on a watchdog fires only when the test advances the time, so a healthy run may take as long as the machine needs. */
export function holdClock(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
}

/** Unlike `vi.waitFor`, this does not advance a held clock. */
export async function until(isMet: () => boolean): Promise<void> {
  while (!isMet()) await new Promise((settle) => realTimeout(settle, 20));
}
