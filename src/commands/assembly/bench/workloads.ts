import { extname } from 'node:path';
import { lend } from '../../../engine/systems/known.ts';
import type { Workload } from '../../../engine/workload.ts';
import type { LinuxProgram, SystemDefinition } from '../../../system/definition/programs.ts';
import { isServerPart } from '../../../system/definition/servers.ts';
import { runOn } from '../../../system/prepare/system.ts';
import { postgres } from '../../../web/databases/postgres.ts';
import { redis } from '../../../web/databases/redis.ts';
import { preparePrograms } from '../prepare.ts';

const beside = (name: string): URL => new URL(name + extname(import.meta.url), import.meta.url);
const ofShop = (name: string): URL => new URL(`../../../../examples/shop/${name}.ts`, import.meta.url);

function asking(...args: string[]): SystemDefinition {
  return { services: { server: beside('server') }, clients: { client: { entry: beside('client'), args } }, faults: [] };
}

const ACCOUNTS = 'CREATE TABLE accounts AS SELECT 0 AS cents; CREATE TABLE ledger (at timestamptz)';
const ORDERS = 'CREATE TABLE orders (id serial, item text)';
const TELLER = beside('teller');

const MEMBERS = ['n1', 'n2', 'n3'];
const etcd = (name: string): LinuxProgram => ({
  command: [
    'etcd',
    `--name=${name}`,
    '--listen-client-urls=http://0.0.0.0:2379',
    '--listen-peer-urls=http://0.0.0.0:2380',
    `--advertise-client-urls=http://${name}:2379`,
    `--initial-advertise-peer-urls=http://${name}:2380`,
    `--initial-cluster=${MEMBERS.map((each) => `${each}=http://${each}:2380`).join()}`,
  ],
});
const CLUSTER = Object.fromEntries(MEMBERS.map((name) => [name, etcd(name)]));

const ROWS: readonly (readonly [name: string, seeds: number, definition: SystemDefinition])[] = [
  ['node-tcp', 1, asking('tcp', '10000')],
  ['node-http', 1, asking('http', '1000')],
  ['node-redis', 1, { ...asking('redis', '10000'), services: { server: redis({ persist: 'everysec' }) } }],
  [
    'node-postgres',
    100,
    { services: { db: postgres({ setup: ACCOUNTS }) }, clients: { ann: TELLER, bob: TELLER, cy: TELLER }, faults: [] },
  ],
  [
    'node-service',
    10,
    { services: { db: postgres({ setup: ORDERS }), service: beside('service') }, clients: { buyer: beside('buyer') } },
  ],
  [
    'node-large',
    16,
    {
      services: { db: postgres({ setup: ORDERS }), service: beside('large') },
      clients: { buyer: beside('buyer') },
      shareBoots: true,
    },
  ],
  ['node-shop', 100, { services: { bank: ofShop('bank-corrected') }, clients: { alice: ofShop('alice') } }],
  [
    'linux-etcd',
    2,
    {
      services: CLUSTER,
      clients: { counter: { entry: beside('counter'), args: MEMBERS } },
      faults: ['process.crash', 'process.pause'],
      faultMsMax: 2_000,
      bootMs: 100,
    },
  ],
];

/** Ordinary programs: long runs, and short ones under faults. Each is loaded when it is measured. */
export const NODE_WORKLOADS = ROWS.map(([name, seeds, definition]) => ({
  name,
  needsServer: Object.values(definition.services).some((part) => isServerPart(part) || 'command' in Object(part)),
  async prepare(): Promise<Workload> {
    const system = await preparePrograms(name, definition);
    // The benchmark looks the system up by its name, and must find the one that has all kinds of faults.
    lend(system);
    const { draw } = system;
    return { name, measures: 'runs', plans: () => Array.from({ length: seeds }, (_, index) => draw(index + 1)) };
  },
}));

/** Returns a function that boots three nodes of etcd without faults, and makes so many puts. */
export async function simulatedPuts(count: number): Promise<(seed: number) => Promise<void>> {
  const args = [`${count}`, ...MEMBERS.map((name) => `http://${name}:2379`)];
  const clients = { writers: { entry: beside('writers'), args } };
  const system = await preparePrograms(`puts-${count}`, {
    services: CLUSTER,
    clients,
    faults: [],
    finalRestart: false,
  });
  return async (seed) => {
    const { result } = await runOn(system, system.draw(seed), { recording: false });
    if (result.verdict !== 'passed')
      throw new Error(`the puts did not pass at seed ${seed}: ${result.property || result.pending}`);
  };
}
