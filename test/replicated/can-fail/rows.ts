/** For each check and each option: a bug of fixtures/misbehaving that breaks it. */
import type { WorkloadKind } from '../../../src/library/firedrill.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { PLAIN } from '../../../src/plan/rounds.ts';
import { type NodeState, READY } from '../../../src/system/definition/cluster.ts';
import { STORAGE_FAULTS } from '../../../src/system/definition/definition.ts';
import { CASES } from '../rule-cases.ts';

export const NODES = ['n1', 'n2', 'n3'];
const TIMER_MS = 400;

interface Bug {
  readonly bug: string;
  readonly members?: readonly string[];
  readonly isAfterRestart?: true;
  readonly oneIn?: number;
  readonly script?: readonly (readonly [node: string, state: NodeState | null])[];
}

export interface Row {
  /** The names of the checks and options that this row is for. */
  readonly covers: readonly string[];
  /** The site of the failure, or a part of its hint or of the reason why the run is inconclusive. */
  readonly ends: string | RegExp;
  readonly bug: Bug | undefined;
  /** What the user adds to the config of `init`. */
  readonly workload: Pick<WorkloadKind, 'kind'> & Readonly<Record<string, unknown>>;
  readonly service?: Readonly<Record<string, unknown>>;
  readonly more?: Readonly<Record<string, unknown>>;
  /** A search makes the runs of this strategy beside its seeds. */
  readonly strategy?: string;
  /** Spares the seeds that cannot bring the occasion. */
  readonly needs?: (plan: RunPlan) => boolean;
}

const has =
  (...kinds: string[]) =>
  ({ faults }: RunPlan): boolean =>
    faults.some(({ kind }) => kinds.includes(kind));

function beginsWithIdleRound({ faults }: RunPlan): boolean {
  const { proof, traffic } = { ...PLAIN, ...faults[0]!.params };
  return proof === 'converge' && traffic === 'idle';
}

const UNDER_PARTITION = { needs: has('net.partition', 'host.down') };
const UNDER_STRAIN = { strategy: 'takeover', needs: has('load.sustained') };

const KEYS = { kind: 'key-value' } as const;
const LOG = { kind: 'log' } as const;
const SET = { kind: 'set' } as const;
const WATCHED = { ...KEYS, revisions: true, watch: true };
const LEASES = { ...KEYS, leaseMs: TIMER_MS };
const LOCK = { kind: 'lock', leaseMs: TIMER_MS, renew: true } as const;
const QUEUE = { kind: 'queue', redeliveryMs: TIMER_MS } as const;
const lists = (isolation: string) => ({ kind: 'transactions', isolation, allow: ['read goes back'] }) as const;
const LONG = { more: { durationMs: 10_000 } };
/** Only n1 ever leads, so nothing is written without it. */
const HOOK = { state: 'hook', promises: { outageMs: false } };
const restarted = (bug: string, ...members: string[]): Bug => ({
  bug,
  isAfterRestart: true,
  ...(members.length > 0 && { members }),
});

function row(covers: string, ends: Row['ends'], bug: Bug | string, workload: Row['workload'], rest = {}): Row {
  const given = typeof bug === 'string' ? (bug === '' ? undefined : { bug }) : bug;
  return { covers: covers.split(', '), ends, bug: given, workload, ...rest };
}

/** The failure must print the line that allows it. */
const allowable = (name: string, bug: Bug | string, workload: Row['workload'], rest = {}): Row =>
  row(name, new RegExp(`allow: \\['${name}'\\]`), bug, workload, rest);

const promise = (
  name: string,
  value: unknown,
  site: string,
  bug: Bug | string,
  how: Pick<Row, 'needs' | 'strategy'>,
): Row =>
  row(`promises.${name}, ${site}`, site, bug, LOG, {
    more: { ...HOOK, promises: { ...HOOK.promises, [name]: value } },
    ...how,
  });

const ofAction = (site: string, bug: string, name: string, strategy: string): Row =>
  row(site, site, bug, LOG, { strategy, more: { state: 'adapter', faults: ['net.partition', `action.${name}`] } });

function recital(rule: string, steps: readonly (readonly [string, NodeState | 'dies', unknown?])[]): Row {
  const named = JSON.stringify(steps).replace(/"([abc])"/g, (_, letter) => `"${NODES['abc'.indexOf(letter)]}"`);
  const script = JSON.parse(named.replaceAll('"dies"', 'null'));
  const more = { ...HOOK, consensus: rule in CASES ? 'raft' : 'other' };
  return row(`${rule}, consensus`, rule, { bug: 'reports nothing', script }, LOG, { more });
}

// biome-ignore format: a row on each line
export const ROWS: readonly Row[] = [
  promise('outageMs', 1_000, 'quorum-makes-no-progress', '', { needs: has('host.down', 'process.pause', 'net.partition') }),
  promise('stableLeader', true, 'needless-election', 'elects needlessly', { strategy: 'takeover' }),
  promise('idleCatchUp', true, 'catch-up-needs-a-write', 'repairs only with writes', { strategy: 'rounds', needs: beginsWithIdleRound }),
  promise('catchUpMs', 1_000, 'member-catches-up-late', { bug: 'repairs late', members: ['n3'] }, { strategy: 'rounds' }),
  promise('partialOutageMs', 1_000, 'connected-node-makes-no-progress', { bug: 'needs all peers', members: ['n1'] }, UNDER_STRAIN),
  promise('nodeOutageMs', 1_000, 'healthy-node-does-not-serve', 'sulks', UNDER_STRAIN),
  promise('slowdownMax', 10, 'writes-stay-slow', restarted('writes slowly'), { needs: has('process.crash', 'host.power-loss') }),
  row('healQuorum', 'quorum-makes-no-progress', '', LOG, { more: { healQuorum: true } }),
  row('damage.repairs', /./, '', LOG, { more: { faults: STORAGE_FAULTS, damage: { repairs: true } } }),
  row('finalRestart', 'lost', restarted('lists nothing'), SET),

  row('key-value, INV-WORKLOAD', 'not linearizable', 'reads old values', KEYS),
  row('key-value.readLevels, register.readLevels, log.readLevels, set.readLevels', 'stale read', 'reads old levels', { ...SET, readLevels: { leased: { linearizable: true } } }),
  row('register', 'not linearizable', 'reads old values', { kind: 'register' }),
  row('key-value.cas, register.cas', 'not linearizable', 'always swaps', { ...KEYS, cas: true }),
  row('key-value.delete, register.delete', 'deleted key is back', 'ignores deletes', { ...KEYS, delete: true }),
  row('key-value.revisions, register.revisions', /revision/, 'repeats revisions', { ...KEYS, revisions: true }),
  row('key-value.watch, register.watch', /^watch skips/, 'hides events', WATCHED),
  row('key-value.leaseMs, register.leaseMs', 'lease ends early', 'has short timers', { ...LEASES, allow: ['renewal refused'] }),
  row('valueBytesMax', /invented|not linearizable/, 'cuts values', KEYS, { needs: ({ settings }: RunPlan) => Number(settings?.['valueBytes']) > 1_000 }),
  row('log', 'invented', 'invents an entry', LOG),
  row('log.partitions', /invented|diverged/, 'has one partition', { ...LOG, partitions: 2 }),
  row('log.commit', /^lost commit|^commit goes back/, 'forgets the offset', { ...LOG, commit: true, allow: ['commit goes back'] }),
  row('log.trim', /lost|trim/, 'trims too much', { ...LOG, trim: true }),
  row('log.linearizable', 'stale read', '', { ...LOG, linearizable: true }),
  row('log.watch', /in a watch/, 'hides events', { ...LOG, watch: true }),
  row('set', 'lost', 'loses adds', SET),
  row('set.linearizable', 'stale read', '', { ...SET, linearizable: true }),
  row('lock', 'two holders', 'grants a held lock', LOCK),
  row('lock.leaseMs', 'two holders', 'has short timers', { ...LOCK, renew: false }),
  row('lock.renew', 'two holders', 'ignores renewals', LOCK),
  row('transactions, transactions.isolation, read-committed', 'invented', 'invents an element', lists('read-committed')),
  row('snapshot-isolation', 'G-single', 'loses updates', lists('snapshot-isolation')),
  row('serializable', 'G2', 'skews writes', lists('serializable')),
  row('strict-serializable', /realtime/, 'reads old snapshots', lists('strict-serializable')),
  row('queue', 'lost', 'loses messages', QUEUE),
  row('queue.redeliveryMs', 'lost', 'has no timers', QUEUE),
  row('queue.exclusive', 'duplicated', 'has short timers', { ...QUEUE, exclusive: true }),
  row('queue.ordered', 'reordered', 'delivers the newest', { ...QUEUE, ordered: true }),
  row('own', 'wrong reply to count', 'miscounts', { kind: 'own' }),
  row('own.lateMs', /^wrong reply/, 'writes late', { kind: 'own', lateMs: 500 }),
  row('dump', 'replicas differ', { bug: 'dumps too little', members: ['n3'] }, { ...LOG, dump: true }),

  allowable('read goes back', 'serves less', LOG),
  allowable('commit goes back', 'returns an old offset', { ...LOG, commit: true }),
  allowable('trimmed entry is back', 'serves trimmed entries', { ...LOG, trim: true }),
  allowable('repeated value', 'lists a value twice', SET),
  allowable('renewal refused', 'refuses renewals', LEASES),
  allowable('lock refused', 'refuses a free lock', LOCK),
  allowable('resurrected message', 'ignores acknowledgements', QUEUE),
  allowable('trimmed entry stays', 'ignores trims', { ...LOG, trim: true }),
  allowable('lease ends late', 'has long timers', LEASES, LONG),
  allowable('lock expires late', 'has long timers', LOCK, LONG),
  allowable('late delivery', 'has long timers', QUEUE, LONG),
  allowable('acknowledgement refused', 'refuses acknowledgements', QUEUE),
  allowable('outdated receipt', 'ignores old receipts', { ...QUEUE, everyMs: 50 }),
  allowable('duplicated under faults', { bug: 'has short timers without a peer', members: ['n1'] }, { ...QUEUE, everyMs: 100 }, UNDER_PARTITION),
  allowable('watch skips a lease', 'hides the ends of leases', { ...WATCHED, ...LEASES }),
  allowable('watch stalls', 'lets a watch fall silent', WATCHED),
  allowable('lost in a dump', 'dumps too little', { ...LOG, dump: true }),
  allowable('stale in a dump', 'dumps old values', { ...KEYS, dump: true }),
  allowable('invented in a dump', 'dumps a further value', { ...LOG, dump: true }),
  allowable('duplicated in a dump', 'dumps an entry twice', { ...LOG, dump: true }),
  allowable('reordered in a dump', 'dumps in another order', { ...LOG, dump: true }),
  allowable('node rejects writes', restarted('refuses writes', 'n3'), LOG),
  allowable('node has left', { bug: 'leaves', members: ['n3'] }, LOG, { more: HOOK }),
  allowable('unexplained error', { bug: 'throws', oneIn: 10 }, LOG),
  allowable('unexplained refusal', { bug: 'sheds load', oneIn: 10 }, LOG),

  row('no-progress', 'no-progress', restarted('refuses writes'), LOG),
  row('no-final-read', 'no-final-read', restarted('refuses reads'), LOG),
  row('node-does-not-answer', 'node-does-not-answer', restarted('ignores reads', 'n3'), LOG),
  row('operation-makes-no-progress', 'operation-makes-no-progress', restarted('refuses offsets'), { ...LOG, commit: true }),
  // The run without faults must not meet the loop, because it gives no verdict then.
  row('endless-loop', /^endless-loop/, restarted('loops for ever'), LOG, { more: { finalRestart: false }, needs: has('process.crash') }),
  row('not-ready', 'not-ready', { bug: 'does not always start', members: ['n1'] }, LOG),
  row('INV-NO-EXCEPTION', /^crash at/, 'fails an assertion', LOG),
  row('fatal-exit', /^fatal-exit/, { bug: 'exits', members: ['n3'], oneIn: 10 }, LOG, { service: { restart: 'always' } }),
  row('fatal-line', /^fatal-line/, 'serves less', LOG, { more: { logLines: { fatal: [/MISBEHAVED/] } } }),
  row('INV-AT-END', 'at the end', '', LOG, { more: { atEnd: ({ fail }: { fail(name: string): void }) => fail('at the end') } }),
  row('properties, INV-ALWAYS', 'short', '', LOG, { more: { ...HOOK, properties: { short: { when: 'always', holds: (nodes: Map<string, NodeState>) => (nodes.get('n1')?.op_number ?? 0) < 20 } } } }),

  row(`state, ${READY.bounded}`, READY.bounded, 'commits ahead', LOG, { more: { state: 'adapter' } }),
  row('nodes converge', 'nodes converge', { bug: 'stays behind', members: ['n3'] }, LOG, { more: HOOK }),
  row('committed entries are applied', 'committed entries are applied', 'stops applying', LOG, { more: HOOK }),
  row('positions move', /positions move/, 'stays behind', LOG, { more: HOOK }),
  ofAction('actions work again', 'tires of actions', 'tidy', 'maintenance'),
  ofAction('transfers take effect', 'ignores later transfers', 'lead', 'maintenance'),
  ofAction('removed nodes do not disturb', 'hears removed nodes', 'remove', 'members'),
  row('voters agree', 'voters agree', 'has its own voters', LOG, { more: HOOK }),
  recital(READY.commit_number, [['a', { commit_number: 2 }], ['a', { commit_number: 1 }]]),
  recital(READY.term, [['a', { term: 2 }], ['a', { term: 1 }]]),
  recital(READY.oneLeader, [['a', { role: 'leader', term: 1 }], ['b', { role: 'leader', term: 1 }]]),
  recital(READY.digest, [['a', { commit_number: 1, digest: 1 }], ['b', { commit_number: 1, digest: 2 }]]),
  ...Object.entries(CASES).map(([rule, { breaks }]) => recital(rule, breaks)),
];

/** The names that no row covers, under the reason. */
export const WITHOUT_ROW: Readonly<Record<string, readonly string[]>> = {
  'They shape the load or the faults, and promise nothing.': [
    ...['adapter', 'clients', 'inFlight', 'inFlightMax', 'everyMs', 'timeoutMs', 'burstMax', 'fill'],
    ...['damage.nodes', 'damage.files', 'wipeBeforeAdd'],
  ],
  'They say who is checked, or turn a check off.': ['allow', 'nodes', 'passive', 'learners', 'spares', 'groups'],
  'Only an incident makes these checks, and incidents.test.ts has the stores that fail them.': [
    ...['writesNeedQuorum', 'INV-WRITE-NEEDS-QUORUM', 'INV-QUORUM-SERVES', 'not-healthy'],
  ],
  'They need a procedure for lost machines, and lost-machines.test.ts has the stores that fail them.': [
    ...['rejoin.steps', 'rejoin.args', 'rejoin.env', 'lost node does not rejoin', 'cluster grows again'],
  ],
  'They need elections, and disturbances.test.ts has the stores that fail them.': [
    ...['restarts do not disturb', 'transfers work under writes'],
  ],
  'The config of init has no web service and no setup.': ['INV-CHECK', 'not-ready-from-saved-disks'],
};
