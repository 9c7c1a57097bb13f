import { blankPlan } from '../../../engine/blank-plan.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { type Stream, stream } from '../../../sim/random.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { hostsOf, type Purpose } from '../layout.ts';
import { PROCEDURE_GUARDS } from '../rules.ts';

type Draft = Omit<FaultPlan, 'label'>;

/** What an episode is drawn with. */
interface Lot {
  readonly chance: Stream;
  readonly isOnSystemd: boolean;
  readonly hasValidators: boolean;
  /** The hosts in use for a purpose. */
  hosts(purpose: Purpose): readonly number[];
  /** A fault so long after the episode's start, on some hosts or on one of a purpose. */
  at(
    afterUs: Us,
    kind: string,
    whom: Purpose | readonly number[],
    durationUs?: Us,
    params?: FaultPlan['params'],
  ): Draft;
  seconds(min: number, max: number): Us;
}

const REACHER = { kind: 'role', role: 'reacher', index: 0 } as const;
const SERVERS: readonly Purpose[] = ['postgresql', 'postgresql-replica', 'redis', 'blockchain-node', 'coordinator'];

function outage({ chance, at, seconds, isOnSystemd }: Lot, whom: Purpose, afterUs = 0): Draft {
  const kind = chance.pick([
    'process.crash',
    isOnSystemd ? 'process.crash' : 'pod.deleted',
    'process.pause',
    'host.down',
    'host.down',
    'net.partition',
  ]);
  const durationUs = kind === 'process.crash' || kind === 'pod.deleted' ? 0 : seconds(1, 20);
  return at(afterUs, kind, whom, durationUs, kind === 'host.down' ? { mode: chance.pick(['mix', 'unreadable']) } : {});
}

/** A kill between an effect and its answer. */
function killAtMark({ chance }: Lot): Draft[] {
  const mark = chance.pick(['job-stored', 'job-claimed', 'job-completed', 'transfer-accepted']);
  return [
    {
      kind: chance.pick(['process.crash', 'host.power-loss']),
      trigger: { kind: 'on', mark, nth: chance.int(1, 5), host: -1, delayUs: chance.int(0, 2 * MS) },
      target: REACHER,
      durationUs: 0,
      params: {},
    },
  ];
}

function badLinks({ chance, at, seconds }: Lot): Draft[] {
  const latencyUsMin = chance.int(100 * MS, 1_200 * MS);
  const params = chance.pick<FaultPlan['params']>([
    { latencyUsMin },
    { latencyUsMin },
    { lossPer65536: 16_384 },
    { duplicatePer65536: 16_384 },
  ]);
  return [at(0, 'net.degrade', chance.pick([...SERVERS, 'postgresql']), seconds(5, 20), params)];
}

/** What a disk reports, and what a wall clock gets wrong: class A (R1). */
function badHardware({ chance, at, seconds }: Lot): Draft[] {
  const store = chance.pick(SERVERS.filter((purpose) => purpose !== 'coordinator'));
  return [
    chance.pick([
      at(0, 'disk.fsync-error', store, 0, { semantics: chance.pick(['ext4', 'btrfs']) }),
      at(0, 'disk.short-write', store),
      at(0, 'clock.skew', 'blockchain-node', seconds(10, 30), { ms: chance.int(-25_000, 25_000) }),
    ]),
  ];
}

/** The operator may do either step of the database's runbook, early or late. */
function primaryInTrouble(lot: Lot): Draft[] {
  const { chance, at, seconds } = lot;
  const lag = at(0, 'database.replica-lags', 'postgresql-replica', seconds(5, 10), { lagUs: seconds(1, 10) });
  // Under systemd nothing fences a host without power: its next boot starts the unit.
  const steps = lot.isOnSystemd ? ['operator.verify'] : ['operator.verify', 'operator.fail-over'];
  const others = [lag, ...steps.map((kind) => at(seconds(5, 15), kind, 'operator'))];
  return [outage(lot, 'postgresql', 5 * SECOND), ...others.filter(() => chance.chance(2, 3))];
}

function redisFills({ chance, at, seconds }: Lot): Draft[] {
  const fill = at(0, 'redis.cache-fills', 'redis', 0, { ttlUs: seconds(5, 25) });
  return chance.chance(1, 2) ? [fill] : [fill, at(seconds(1, 10), 'operator.clear-keys', 'operator')];
}

/** At any time, or so that a proposer is left alone with its block. */
function chainSplits({ chance, hosts, at, seconds, hasValidators }: Lot): Draft[] {
  const split = at(
    0,
    'net.partition',
    chance.shuffle(hosts('blockchain-node')).slice(0, chance.int(1, 2)),
    seconds(8, 35),
  );
  if (!hasValidators || chance.chance(2, 3)) return [split];
  return [
    {
      ...split,
      trigger: { kind: 'on', mark: 'block-proposed', nth: chance.int(1, 2), host: -1, delayUs: 0 },
      target: REACHER,
    },
  ];
}

const EPISODES: readonly ((lot: Lot) => Draft[])[] = [
  (lot) => [outage(lot, lot.chance.pick(SERVERS))],
  killAtMark,
  badLinks,
  badHardware,
  primaryInTrouble,
  redisFills,
  chainSplits,
  ({ chance, at }) => [at(0, 'operator.restart', chance.pick(SERVERS))],
  ({ chance, at, seconds }) => [
    chance.pick([
      at(0, 'client.crash', 'miner'),
      at(0, 'net.dns-down', 'operator', seconds(5, 20)),
      at(0, 'process.workers-hang', 'coordinator', seconds(5, 15)),
    ]),
  ],
];

/** Several nodes of `seed_poa` fork without any fault. */
const CHAINS = [
  ['seed_poa', 1],
  ['hub_followers', 3],
  ['hub_followers', 3],
  ['multi_validator', 4],
  ['multi_validator', 5],
] as const;

/** Two to four different episodes within 40 seconds, on the intended product with the corrected procedures. */
export function drawPlan(seed: number, replicaCount = 2): RunPlan {
  const blank = blankPlan('aitbc', seed, { replicaCount, clientCount: 2 });
  const frame = stream(seed, 'frame');
  const [nodeProfile, chainNodes] = frame.pick(CHAINS);
  const isOnSystemd = frame.chance(1, 5);
  const all = hostsOf(blank);
  const hosts = (purpose: Purpose): number[] => {
    const used = all.flatMap((host, id) => (host.purpose === purpose && host.group !== 'spare' ? [id] : []));
    return purpose === 'blockchain-node' ? used.slice(0, chainNodes) : used;
  };
  const faults = frame
    .shuffle(EPISODES)
    .slice(0, frame.int(2, 4))
    .flatMap((episode, nth) => {
      const chance = stream(seed, `e${nth}`);
      const seconds = (min: number, max: number): Us => chance.int(min * 1_000, max * 1_000) * MS;
      const startUs = seconds(3, 25);
      const at: Lot['at'] = (afterUs, kind, whom, durationUs = 0, params = {}) => ({
        kind,
        trigger: { kind: 'at', atUs: startUs + afterUs },
        target: { kind: 'hosts', hosts: typeof whom === 'string' ? [chance.pick(hosts(whom))] : whom },
        durationUs,
        params,
      });
      const lot = { chance, isOnSystemd, hasValidators: nodeProfile === 'multi_validator', hosts, at, seconds };
      return episode(lot).map((draft, part) => ({ label: `e${nth}-${part}`, ...draft }));
    });
  return {
    ...blank,
    ...(isOnSystemd && {
      deployment: {
        platform: 'systemd',
        releases: new Array(replicaCount).fill('v1.4.2'),
        volume: 'claim',
        joining: 0,
      },
      cluster: { ...blank.cluster, restart: 'on-failure', restartDelayUs: 5 * SECOND },
    }),
    settings: {
      nodeProfile,
      chainNodes,
      jobUs: SECOND,
      replication: frame.pick(['asynchronous', 'asynchronous', 'synchronous']),
    },
    workload: { ...blank.workload, thinkUsMin: 500 * MS, thinkUsMax: 1_800 * MS, operationsMax: 24 },
    faults,
    faultPhaseUs: 68 * SECOND,
  };
}

/** The same plan with an operator who follows the runbook to the letter. */
export function drawLiteralPlan(seed: number): RunPlan {
  return { ...drawPlan(seed), guardsOff: PROCEDURE_GUARDS };
}
