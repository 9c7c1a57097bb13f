import { describe, expect, it } from 'vitest';
import { healthyPlan } from '../../src/cluster/kimberlite/random/swarm.ts';
import { remember } from '../../src/cluster/kimberlite/subject/epilogue.ts';
import type { Simulation } from '../../src/cluster/kimberlite/subject/simulation.ts';
import { heal } from '../../src/engine/liveness.ts';
import { coldRestart } from '../../src/engine/random-run.ts';
import type { Machine } from '../../src/sim/host/machine.ts';
import { clearSectors } from '../support/clear-sectors.ts';
import { honestSimulation } from '../support/simulation.ts';

/** A run without faults up to its epilogue. */
function ended(): Simulation {
  const simulation = honestSimulation(healthyPlan({ clientCount: 2, thinkUs: 10_000 }));
  simulation.cluster.start();
  simulation.advance(3_000_000);
  heal(simulation.engine);
  return simulation;
}

/** A planted bug: once the cluster serves again, the slot of its newest op is cleared on the disks of these hosts. */
function clearsNewest(simulation: Simulation, hosts: readonly number[]): void {
  const { cluster, checks, plan } = simulation;
  const { slotBytes, journalSlots } = plan.cluster;
  const remembered = remember(simulation);
  const audit = (): string => {
    const count = slotBytes / plan.disk.sectorBytes;
    const slot = checks.committed.head % journalSlots;
    for (const host of hosts)
      clearSectors((cluster.world.machines[host] as Machine).disk, 'log/prepares', slot * count, count);
    return remembered.audit();
  };
  simulation.engine.subject.remember = () => ({ ...remembered, audit });
}

// R10: what is acknowledged is on the disks of a quorum at the end, however well the processes remember it.
describe('the audit of the disks after the cold restart', () => {
  it.each([
    { hosts: [], sites: [] },
    { hosts: [1], sites: ['INV-DURABLE-ACK no-copy-of-its-own'] },
    { hosts: [1, 2], sites: ['INV-DURABLE-ACK acknowledged-op-lost'] },
  ])('with the newest op cleared on the disks of $hosts', ({ hosts, sites }) => {
    const simulation = ended();
    clearsNewest(simulation, hosts);
    expect(coldRestart(simulation.engine)).toBe('');
    expect([...new Set(simulation.findings.map(({ property, site }) => `${property} ${site}`))]).toEqual(sites);
  });
});
