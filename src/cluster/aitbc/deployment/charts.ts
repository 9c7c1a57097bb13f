import type { Guards } from '../../../engine/guards.ts';
import type { Policy, Template, WorkloadSpec } from '../../../platform/host/kubernetes/objects.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { POSTGRES_PORT } from '../../infrastructure/postgres/protocol.ts';
import { REDIS_PORT } from '../../infrastructure/redis/protocol.ts';
import type { App } from '../layout.ts';
import type { Rule } from '../rules.ts';
import type { Settings } from '../settings.ts';

export const MIB = 1_048_576;
export const GIB = 1_024 * MIB;
export const GOOD_IMAGE = 'aitbc/coordinator-api:v1.4.2';
export const NEXT_IMAGE = 'aitbc/coordinator-api:v1.5.0';
/** With the value `slave` a former primary rewinds at its start, and follows the other server. */
export const REPLICATION_MODE = 'POSTGRESQL_REPLICATION_MODE';
export const NODE_CAPACITY = { milliCpu: 8_000, bytes: 16 * GIB } as const;

export interface Values {
  readonly coordinators: number;
  readonly settings: Settings;
  readonly isOnSystemd: boolean;
  readonly guards: Guards<Rule>;
  machinesOf(app: App): readonly Machine[];
}

function template(image: string, bytes = GIB, ...env: readonly (readonly [string, string])[]): Template {
  return { image, limits: { milliCpu: 1_000, bytes }, env: new Map(env) };
}

/** The workloads as the runbook addresses them, or without `runbook-names` as the charts name them. */
export function workloadsOf(values: Values): WorkloadSpec[] {
  const { guards, isOnSystemd } = values;
  const workload = (app: App, own: Pick<WorkloadSpec, 'port' | 'template'> & Partial<WorkloadSpec>): WorkloadSpec => ({
    kind: 'Deployment',
    name: app,
    app,
    container: app,
    hosts: values.machinesOf(app),
    claims: [],
    strategy: 'recreate',
    requestBytes: 512 * MIB,
    priority: 0,
    startUs: 2 * SECOND,
    replicas: 1,
    ...own,
  });
  const database = (app: App): WorkloadSpec =>
    workload(app, {
      port: POSTGRES_PORT,
      template: template('bitnami/postgresql:15', 2 * GIB),
      ...(guards.has('runbook-names')
        ? { claims: [`${app}-data`], strategy: guards.has('recreate-database') ? 'recreate' : 'surge' }
        : { kind: 'StatefulSet', name: `aitbc-${app}`, claims: [`data-aitbc-${app}-0`] }),
    });
  return [
    database('postgresql'),
    database('postgresql-replica'),
    workload('redis', { port: REDIS_PORT, template: template('redis:7'), claims: ['redis-data'] }),
    workload('blockchain-node', {
      port: isOnSystemd ? 8202 : 8080,
      template: template('aitbc/blockchain-node:v1.4.2', 2 * GIB),
      replicas: values.settings.chainNodes,
      strategy: 'one-by-one',
      claims: guards.has('chain-volume') ? values.machinesOf('blockchain-node').map(({ name }) => `data-${name}`) : [],
    }),
    // Ours: the neighbour that leaks connections and memory.
    workload('reporting', { port: 0, template: template('aitbc/reporting:v0.9.0', NODE_CAPACITY.bytes), priority: 1 }),
    workload('coordinator', {
      port: isOnSystemd ? 8203 : 8011,
      template: template(GOOD_IMAGE, GIB, ['LOG_LEVEL', 'info']),
      container: guards.has('runbook-names') ? 'coordinator' : 'aitbc-coordinator',
      replicas: values.coordinators,
      strategy: guards.waives('rolling-update') ? 'recreate' : 'surge',
      startUs: 3 * SECOND,
    }),
  ];
}

export const DEFAULT_DENY: readonly Policy[] = [
  { name: 'default-deny-all-ingress', app: '', ingress: [] },
  { name: 'default-deny-all-egress', app: '', egress: [] },
];

const DATABASES = { apps: ['postgresql', 'postgresql-replica'], ports: [POSTGRES_PORT] } as const;

export const NETWORK_POLICIES: readonly Policy[] = [
  ...DEFAULT_DENY,
  { name: 'coordinator-ingress', app: 'coordinator', ingress: [{ apps: [], ports: [8011] }] },
  { name: 'coordinator-to-postgresql', app: 'coordinator', egress: [DATABASES] },
  { name: 'coordinator-to-redis', app: 'coordinator', egress: [{ apps: ['redis'], ports: [REDIS_PORT] }] },
  { name: 'reporting-netpol', app: 'reporting', egress: [{ apps: [''], ports: [POSTGRES_PORT, REDIS_PORT] }] },
  { name: 'redis-netpol', app: 'redis', ingress: [{ apps: [''], ports: [REDIS_PORT] }] },
  ...DATABASES.apps.map((app) => ({
    name: `${app}-netpol`,
    app,
    ingress: [{ apps: [''], ports: [POSTGRES_PORT] }],
    egress: [DATABASES],
  })),
  {
    name: 'blockchain-node-netpol',
    app: 'blockchain-node',
    ingress: [{ apps: [], ports: [8080] }],
    egress: [{ apps: ['blockchain-node'], ports: [8080] }],
  },
];
