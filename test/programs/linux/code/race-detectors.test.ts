import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem } from '../../../../src/library/node.ts';
import { conflictArgs, conflictIn } from '../../../../src/programs/linux/race-report.ts';
import { program } from '../../../support/programs.ts';
import { REPETITION } from '../../../support/sweep.ts';
import { compiled } from '../kit.ts';
import { explanationOf, FIXTURES } from './kit.ts';

const root = compiled({
  thread: ['-g', '-fsanitize=thread', 'racy.c'],
  address: ['-g', '-fsanitize=address', 'racy.c'],
});
const outcomeOf = (...command: string[]): Promise<string> =>
  explanationOf(defineSystem({ root, services: { db: { command } }, faults: [], durationMs: 500 }));

it.each([
  ['thread', 'race', /earlier write by thread T1 is in advance \(\S*racy.c:10\), called from replicate /],
  ['address', 'free', /earlier free by thread T1 is in discard \(\S*racy.c:12\), called from replicate /],
])('a report of -fsanitize=%s fails the run with both stacks', async (binary, bug, earlier) => {
  const text = await outcomeOf(`./${binary}`, bug);
  expect(text).toMatch(/the read by .* is in report \(\S*racy.c:11\), called from main \(\S*racy.c:28\)\n/);
  expect(text).toMatch(earlier);
  expect(await outcomeOf(`./${binary}`, 'locked')).toBe('passed');
});

it("a report of Go's race detector does too", { ...REPETITION, timeout: 900_000 }, async () => {
  execFileSync(program('go'), ['build', '-race', '-o', join(root, 'go'), 'racy.go'], { cwd: join(FIXTURES, 'go') });
  const text = await outcomeOf('./go', 'race');
  expect(text).toMatch(/the read by the main goroutine is in .*main.main \(go\/racy.go:29\)\n/);
  expect(text).toContain('is in main.advance (go/racy.go:13), called from main.replicate (go/racy.go:19)\n');
  expect(await outcomeOf('./go', 'locked')).toBe('passed');
});

it('the stacks of a finding have no frames from other sections or from the next report', () => {
  const first = [
    'WARNING: DATA RACE',
    'Write at 0x10 by goroutine 7:',
    '  main.(*Log).add()',
    '      /src/log.go:3 +0x1',
  ];
  const second = ['Previous atomic read at 0x10 by goroutine 8:', '  [failed to restore the stack]'];
  const creation = ['Goroutine 7 (running) created at:', '  main.main()', '      /src/main.go:9 +0x2'];
  expect(conflictArgs(conflictIn([...first, ...second, ...creation])!)).toEqual({
    access: 'write',
    accessStack: 'main.(*Log).add (src/log.go:3)',
    earlierAccess: 'atomic read',
    earlierStack: '',
  });
  expect(conflictIn([...first, '==========', ...first])).toBeUndefined();
});
