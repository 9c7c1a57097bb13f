import { expect, it } from 'vitest';
import { KIMBERLITE_OPERATION, KimberliteMachine } from '../../src/cluster/kimberlite/server/machine.ts';
import type { Prepare } from '../../src/cluster/storage/prepare.ts';
import { operationBody } from '../../src/cluster/vsr/client.ts';
import { Sessions } from '../../src/cluster/vsr/sessions.ts';
import { mix3 } from '../../src/sim/mix.ts';

const STEPS = 400;
const draw = (step: number, which: number, max: number): number => (mix3(7, 3, step, which, 0) >>> 0) % max;

/** Encodes after every step in which `looks` says so, and at the end. */
function sessionBytes(looks: (step: number) => boolean): Uint8Array {
  const sessions = new Sessions(12);
  for (let step = 1; step <= STEPS; step++) {
    const client = draw(step, 0, 40);
    const session = sessions.get(client);
    if (session === null || draw(step, 1, 8) === 0) sessions.register(client, step, step * 1_000, new Uint8Array(12));
    else Object.assign(session, { request: session.request + 1, op: step, reply: new Uint8Array(12).fill(step) });
    if (looks(step)) sessions.encode();
    if (looks(step) && draw(step, 2, 20) === 0) sessions.decode(sessions.encode());
  }
  return sessions.encode();
}

function machineBytes(looks: (step: number) => boolean): Uint8Array {
  const machine = new KimberliteMachine();
  for (let op = 1; op <= STEPS; op++) {
    const body = operationBody(draw(op, 0, 60), op, 16);
    const sum = { a: op, b: 0, c: 0, d: 0 };
    machine.apply({
      op,
      operation: KIMBERLITE_OPERATION.append,
      client: 1,
      request: op,
      sum,
      body,
    } as unknown as Prepare);
    if (looks(op)) machine.snapshot();
    if (looks(op) && draw(op, 2, 20) === 0) machine.restore(machine.snapshot());
  }
  return machine.snapshot();
}

// Replicas take checkpoints at the same ops, but one that was restored from a peer's has not taken the former ones.
it.each([
  ['sessions', sessionBytes],
  ['streams', machineBytes],
])('the bytes of equal %s do not depend on what was encoded before', (_name, bytesOf) => {
  const once = bytesOf(() => false);
  expect(bytesOf(() => true)).toEqual(once);
  expect(bytesOf((step) => step % 7 === 0)).toEqual(once);
  const keys = new DataView(once.buffer);
  expect(once.length).toBeGreaterThan(200);
  expect(keys.getUint32(bytesOf === sessionBytes ? 0 : 12, true)).toBeGreaterThan(10);
});
