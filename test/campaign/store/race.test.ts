import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

test('processes that make one database at the same moment all get it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-'));
  const openers = Array.from({ length: 3 }, () =>
    fork(new URL('./racing-opener.ts', import.meta.url), { execArgv: [] }),
  );
  onTestFinished(() => {
    for (const opener of openers) opener.kill();
    rmSync(folder, { recursive: true });
  });
  const answers: unknown[][] = [];
  for (let round = 0; round < 100; round++) {
    for (const opener of openers) opener.send(join(folder, `${round}.db`));
    answers.push(...(await Promise.all(openers.map((opener) => once(opener, 'message')))));
  }
  expect(answers.map(([problem]) => problem).filter(Boolean)).toEqual([]);
});
