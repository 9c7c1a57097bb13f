import type { DirectedLink } from '../../../../src/sim/network/link.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import type { Rig } from '../rig.ts';

/** Strikes host 0 or its links, and heals them. The kit starts whatever is down afterwards. */
export type Fault = (rig: Rig, label: string) => void;

const LASTS_US = 5 * SECOND;

const outward = ({ world }: Rig): DirectedLink[] => world.machines.slice(1).map(({ id }) => ({ from: 0, to: id }));
const bothWays = (rig: Rig): DirectedLink[] => outward(rig).flatMap((link) => [link, { from: link.to, to: 0 }]);

const cut =
  (links: (rig: Rig) => DirectedLink[]): Fault =>
  (rig, label) => {
    rig.world.network.cut(label, links(rig));
    rig.pass(LASTS_US);
    rig.world.network.heal(label);
  };

const ofDisk =
  (arm: Fault): Fault =>
  (rig, label) => {
    arm(rig, label);
    rig.pass(LASTS_US);
    rig.host(0).disk.faults.disarm();
    rig.host(0).disk.fillBytes = 0;
  };

/** Class A (R1): none of them may break a promise. */
export const FAULTS: Readonly<Record<string, Fault>> = {
  crash: (rig) => rig.host(0).stop('crash'),
  'power loss': (rig, label) => rig.host(0).powerLoss(label, 'mix'),
  'power loss with unreadable sectors': (rig, label) => rig.host(0).powerLoss(label, 'unreadable'),
  pause(rig) {
    rig.host(0).pause();
    rig.pass(LASTS_US);
    rig.host(0).resume(true);
  },
  partition: cut(bothWays),
  'lost answers': cut(outward),
  'lost answers and a crash'(rig, label) {
    rig.world.network.cut(label, outward(rig));
    rig.pass(SECOND / 2);
    rig.host(0).stop('crash');
    rig.world.network.heal(label);
  },
  'lost, doubled and late packets'(rig, label) {
    const often = { lossPer65536: 9_000, duplicatePer65536: 30_000, reorderPer65536: 9_000, reorderUsMax: SECOND };
    rig.world.network.degrade(label, bothWays(rig), often);
    rig.pass(LASTS_US);
    rig.world.network.restore(label);
  },
  'short write': ofDisk((rig, label) => rig.host(0).disk.faults.shortenNextWrite(label, '', 50)),
  'failing fsync': ofDisk((rig, label) => rig.host(0).disk.faults.failNextFsync(label, '', 'ext4')),
  'full disk': ofDisk((rig) => {
    rig.host(0).disk.fillBytes = rig.host(0).disk.freeBytes();
  }),
};
