import { choice } from '../../../faults/kind.ts';
import { modelKind } from '../../../faults/own-kind.ts';
import { fired, type InjectionResult, refused, type Strike } from '../../../faults/strike.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { HOUR, MS } from '../../../sim/time.ts';
import { ClickHouse } from '../../infrastructure/clickhouse/server.ts';
import { Postgres } from '../../infrastructure/postgres/server.ts';
import { PrefectServer } from '../../infrastructure/prefect/server.ts';
import { attempt } from '../../infrastructure/runtime/tasks.ts';
import { Spark } from '../../infrastructure/spark/container.ts';
import type { Installation, Neighbour } from '../installation.ts';
import { HOST, METRICS_PORT, PATH, UNIT } from '../layout.ts';
import { Scheduler } from '../pipeline/scheduler.ts';
import { within } from './within.ts';

type Trouble = (site: Installation, machine: Machine, strike: Strike) => InjectionResult;

const SLOW_LINK = { latencyUsMin: 245 * MS, latencyUsMean: 250 * MS } as const;
/** All that max_connections leaves to those who are no superusers. */
const SLOTS = 97;

const atOnce =
  (effect: (site: Installation, machine: Machine) => unknown): Trouble =>
  (site, machine) => {
    effect(site, machine);
    return fired();
  };

const script =
  (text: string): Trouble =>
  (_site, { id }, { surface, fault }) => {
    surface.runScript?.(id, fault.label, text);
    return surface.runScript === undefined ? refused('the plan has no shell') : fired();
  };

/** A change that shows at the scheduler's next start. */
const deployed = (text: string): Trouble => script(`${text}; systemctl restart ${UNIT}`);

const leak =
  (percent: number): Trouble =>
  (site, { id }) =>
    within<Spark | ClickHouse>(site, id, id === HOST.spark ? Spark : ClickHouse, (running) => {
      running.leakedBytes = Math.floor((site.container(id).limits.memoryBytes * percent) / 100);
    });

const sessions =
  (state: { sql?: string }): Trouble =>
  (site, { id }) =>
    within(site, id, Postgres, (server) =>
      server.occupy({ count: SLOTS, application: 'reports', ageUs: HOUR, ...state }),
    );

function addNeighbour(site: Installation, takes: Neighbour['takes'], command: string, ended?: () => void): void {
  const startedUs = site.world.nowUs;
  const neighbour: Neighbour = {
    pid: Math.max(6_000, ...[...site.neighbours].map(({ pid }) => pid)) + 1,
    user: 'batch',
    command,
    takes,
    startedUs,
    ports: takes === 'port' ? [METRICS_PORT] : [],
    get cpuUs() {
      return takes === 'cores' ? site.world.nowUs - startedUs : 0;
    },
    end() {
      site.neighbours.delete(neighbour);
      ended?.();
    },
  };
  site.neighbours.add(neighbour);
}

const TROUBLES: ReadonlyMap<string, Trouble> = new Map<string, Trouble>([
  ['stopped', atOnce((_, machine) => machine.stop('stop'))],
  ['crashed', atOnce((_, machine) => machine.stop('crash'))],
  ['hung', (site, { id }) => within(site, id, Scheduler, (running) => Object.assign(running, { isHung: true }))],
  [
    'schedule-paused',
    (site) => within(site, HOST.prefect, PrefectServer, (server) => server.spawn(attempt(server.setPaused(true)))),
  ],
  ['memory-tight', leak(88)],
  ['memory-full', leak(96)],
  ['cores-taken', atOnce((site) => addNeighbour(site, 'cores', 'python3 backtest.py'))],
  ['detached', atOnce((site, machine) => site.compose.disconnect(machine))],
  ['bad-endpoint', atOnce((site, machine) => site.compose.degrade(machine, SLOW_LINK))],
  [
    'bridge-busy',
    atOnce((site, machine) =>
      addNeighbour(site, 'bandwidth', 'rsync -a /srv backup:', site.compose.degrade(machine, SLOW_LINK, 'bridge')),
    ),
  ],
  ['idle-sessions', sessions({})],
  ['open-transactions', sessions({ sql: 'BEGIN; SELECT 1' })],
  ['no-driver', script(`rm ${PATH.driver}`)],
  ['warehouse-read-only', script(`chmod a-w ${PATH.warehouse}`)],
  ['no-psycopg2', deployed(`rm -r ${PATH.packages}/psycopg2`)],
  ['log-read-only', deployed(`chmod a-w ${PATH.log}`)],
  ['no-environment', deployed(`: > ${PATH.environment}`)],
  ['no-metrics-module', deployed(`rm -r ${PATH.packages}/prometheus_client`)],
  [
    'exporter-dead',
    (site, { id }) => within(site, id, Scheduler, (running) => Object.assign(running, { isExporting: false })),
  ],
  [
    'port-taken',
    atOnce((site, machine) => {
      machine.stop('stop');
      addNeighbour(site, 'port', `python3 -m http.server ${METRICS_PORT}`);
      machine.start();
    }),
  ],
]);

/** One kind for all, so that a scenario can draw the cause of its incident by seed. */
export const SERVICE_TROUBLE = modelKind<Installation>({
  kind: 'pipeline.trouble',
  words: 'something is wrong with a service until an operator repairs it',
  lasts: 'instant',
  params: [choice('how', [...TROUBLES.keys()], 'stopped')],
  strike(strike, site) {
    const [host = -1, ...more] = strike.hosts;
    if (more.length > 0 || !site.servers.includes(host)) return refused('it takes one server of the pipeline');
    return (TROUBLES.get(strike.choice('how')) as Trouble)(site, site.machine(host), strike);
  },
});
