import { describe, expect, it } from 'vitest';
import { KIMBERLITE } from '../../src/cluster/kimberlite/system.ts';
import { runRandom } from '../../src/engine/random-run.ts';
import { runSystem } from '../../src/engine/run.ts';
import { Connection } from '../../src/programs/kernel/connection.ts';
import { packetOf } from '../../src/programs/kernel/packet.ts';
import { SimulatorBug } from '../../src/sim/api.ts';
import { EVENT } from '../../src/sim/core.ts';
import { drain } from '../support/core.ts';
import { bench, filled, prepared, syncNow, writeNow } from '../support/disk.ts';
import { goldenPlan } from '../support/pinned-plans.ts';
import { tinyWorld } from './tiny-world.ts';

describe('the queue', () => {
  it('takes no event in the past', () => {
    const { world } = tinyWorld([{}]);
    world.runUntil(10);
    expect(() => world.scheduleControl(9, 0, 0, null)).toThrow('broken at 10 µs: an event is scheduled in the past');
  });

  it('never turns the time back', () => {
    const { world } = tinyWorld([{}]);
    world.runUntil(10);
    world.queue.push(9, 0, EVENT.control, -1, 0, 0, null);
    expect(() => world.step()).toThrow('has held back an event of 9 µs');
  });
});

describe('a disk', () => {
  it('completes a request once', () => {
    const { core, disk } = prepared(1);
    disk.fsync(1, 'zone', 0, 0);
    const [request] = drain(core, disk);
    expect(() => disk.complete(request)).toThrow('the file zone of host 0 completes more requests than were issued');
  });

  it('keeps no sync of an empty file that a power loss brings back', () => {
    const cameBack = [1, 2, 3, 4, 5, 6, 7, 8].map((seed) => {
      const { disk } = bench(seed);
      disk.createFile('empty', 0);
      disk.fsync(1, 'empty', 0, 0);
      disk.removeFile('empty');
      disk.powerLoss('cut');
      return disk.fileExists('empty');
    });
    expect(cameBack).toContain(true);
  });

  it('writes the pages of a sync', () => {
    const made = prepared(1);
    made.disk.identityOf('zone').finishSync = () => {};
    expect(() => syncNow(made, 'zone')).toThrow('has pages that a finished sync should have written');
  });

  it.each([
    ['has kept the cached page of sector 0', (file) => file.open.sectors.pop()],
    ['has sector 1 in the place of sector 0', (file) => file.sectors.reverse()],
    ['has 2 sectors, but counts 3', (file) => file.sectorCount++],
  ])('is checked at a power loss: it %s', (text, spoil) => {
    const made = prepared(2);
    writeNow(made, 'zone', 0, filled(8, 7));
    spoil(made.disk.identityOf('zone'));
    expect(() => made.disk.powerLoss('cut')).toThrow(text);
  });
});

describe('a connection', () => {
  const flow = { connection: 1, fromPort: 1, toPort: 2, address: '10.0.0.1' };
  const data = (sequence) => packetOf('data', flow, sequence, 0, filled(1, 1));

  it.each([
    ['got an acknowledgement of unwritten data', [packetOf('ack', flow, 0, 1)]],
    ['got a segment beyond its window', [data(63), data(64)]],
    ['got a segment after the end', [packetOf('fin', flow), packetOf('fin', flow), data(1)]],
  ])('notices that it %s', (text, packets) => {
    const wire = { due: [], readable: new Set(), broken: (_, said) => expect.fail(said) };
    const connection = new Connection(wire, { opened: new Set(), enter: (action) => action() }, 1, flow, {}, {});
    connection.events = { onEnd: () => {} };
    for (const packet of packets.slice(0, -1)) {
      connection.receive(packet);
      connection.deliver();
    }
    expect(() => connection.receive(packets.at(-1))).toThrow(text);
  });
});

it('a broken invariant leaves no verdict, even if the program catches the error', () => {
  const catching = (engine) => {
    engine.appoint(10, () => {
      try {
        engine.world.scheduleControl(9, 0, 0, null);
      } catch {
        engine.report('INV-NO-EXCEPTION', 'uncaught', {});
      }
    });
    return runRandom(engine);
  };
  expect(() => runSystem(KIMBERLITE, goldenPlan(1), { recording: false }, catching)).toThrow(SimulatorBug);
});
