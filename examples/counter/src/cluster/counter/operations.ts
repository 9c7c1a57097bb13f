import type { Engine } from '../../engine/engine.ts';
import { type MetricSample, type Operations, reachOf } from '../../engine/operations.ts';
import { PlainFleet } from '../../platform/host/plain-fleet.ts';
import { HOST_TOOLS } from '../../platform/host/tools/table.ts';

/** For rehearsals: one metric, the tools of any host, and what counts as recovered. */
export function operationsOf({ plan, world, subject }: Engine): Operations {
  const { servers } = subject;
  const fleet = new PlainFleet(world, {
    startWallMs: plan.startWallMs,
    unit: 'counter',
    program: 'counterd',
    dataDirectory: '/var/lib/counter',
    servers,
  });
  const scrape = (host: number): MetricSample[] | null => {
    const look = world.machines[host]?.paused ? null : subject.look(host);
    return look === null ? null : [{ name: 'counter_total', labels: [], value: look.commitNumber }];
  };
  return {
    reach: reachOf({
      fleet,
      table: { commands: new Map(HOST_TOOLS) },
      resolveHost: (name) => fleet.resolve(name),
      canReach: (from, to) => fleet.canReach(from, to),
    }),
    targets: () => servers.map((host) => ({ host, job: 'counter', scrape: () => scrape(host) })),
    // An answer has passed through both servers.
    lack: (answered) => (answered ? null : { pending: 'no request is answered' }),
  };
}
