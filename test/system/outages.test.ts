import { expect, it } from 'vitest';
import { preparePrograms } from '../../src/commands/assembly/prepare.ts';
import type { FailedRun } from '../../src/engine/narrator.ts';
import { packetOf } from '../../src/programs/kernel/packet.ts';
import { Scene } from '../../src/replicated/explain/scene.ts';
import { MS } from '../../src/sim/time.ts';
import { RECORD } from '../../src/sim/trace.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { program } from '../programs/node/programs.ts';

const STORE = `import fs from 'node:fs';
  import net from 'node:net';
  net.createServer((socket) => socket.on('error', () => {}).end()).listen(8000);
  setInterval(() => fs.writeFileSync('log', 'x', { flush: true }), 20);`;
const PEER = `import net from 'node:net';
  setInterval(() => net.connect(8000, 'n1').on('error', () => {}).resume(), 5);`;

it.each([
  ['before the faults end', 1_500],
  ['although the faults end during it', 300],
])('a host that loses power in a file call is silent for its whole outage, %s', async (_, durationMs) => {
  const strikes = [{ fault: 'process.crash', host: 'n1', atMs: 200 }] as const;
  const services = { n1: program(STORE), n2: program(PEER) };
  const system = await preparePrograms('outage', { services, faults: [], strikes, finalRestart: false, durationMs });
  const plan = system.draw(1);
  const fault = {
    ...plan.faults[0]!,
    kind: 'host.power-loss-in-call',
    durationUs: 0,
    params: { call: 'fsync', when: 'before' },
  };
  const { records } = await runOn(system, { ...plan, faults: [fault] }, { recording: true });
  const lostUs = records.find(({ text }) => text === 'power lost')!.atUs;
  const firstAfter = (found: typeof records) => found.find(({ atUs }) => atUs > lostUs + 10 * MS)?.atUs ?? Infinity;
  const startUs = firstAfter(records.filter(({ kind, host }) => kind === RECORD.start && host === 0));
  expect(startUs - lostUs).toBe(700 * MS);
  expect(firstAfter(records.filter(({ kind, a: from }) => kind === RECORD.deliver && from === 0))).toBeGreaterThan(
    startUs,
  );
});

it('a reset is no packet of a node', () => {
  const flow = { connection: 1, fromPort: 1, toPort: 2, address: '' };
  const records = (['reset', 'unreachable', 'data'] as const).map((kind, index) => ({
    kind: RECORD.deliver,
    atUs: 5,
    host: 0,
    a: index + 1,
    b: packetOf(kind, flow).tag,
  }));
  const scene = { run: { records } as unknown as FailedRun, nodes: [0, 1, 2, 3] };
  expect(Scene.prototype.heardBy.call(scene, 0, 0, 10)).toEqual([3]);
});
