import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runHere, systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem } from '../../../src/library/node.ts';
import { HELD_CALL, LATE_ERROR } from '../../../src/plan/crash-points.ts';
import { MS } from '../../../src/sim/time.ts';
import { compiled, needs } from './kit.ts';

const HEADER = '/usr/include/liburing.h';
needs(HEADER);
const root = compiled(existsSync(HEADER) ? { pending: ['pending.c', '-luring'] } : {});
const EIO = -5;

const CASES = ['thread', 'aio', 'ring'].flatMap((way) => ['write', 'fsync'].map((call) => ({ way, call })));

it.for(CASES)('one $call in a $way stays pending while the disk serves others', async ({ way, call }) => {
  const services = { db: { command: ['./pending', way, call] } };
  const system = await systemOf(
    defineSystem({ root, services, durationMs: 2_500, finalRestart: false, requireWork: false }),
  );
  const logsWith = async (kind: string) => {
    const fault = {
      label: 'held',
      kind,
      trigger: { kind: 'at', atUs: 300 * MS },
      target: { kind: 'hosts', hosts: [0] },
      durationUs: 1_500 * MS,
      params: {},
    } as const;
    const { subject } = await runHere(system, { ...system.draw(1), faults: [fault] }, false);
    return subject.evidence.logs(0);
  };
  const good = call === 'write' ? 4 : 0;
  expect(await logsWith(HELD_CALL)).toEqual(['other: 0 after 0 s', `pending: ${good} after 1 s`]);
  expect(await logsWith(LATE_ERROR)).toEqual(['other: 0 after 0 s', `pending: ${EIO} after 1 s`]);
});
