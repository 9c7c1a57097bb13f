import { choice, defineKind, type FaultKind, HOUR_US, number, UNTREATED } from '../../../faults/kind.ts';
import { ALIKE } from '../../../faults/recipe.ts';
import { fired, later, refused, type Strike } from '../../../faults/strike.ts';

/** What the faults that only Kimberlite has act on. It is the `own` part of its `FaultSurface`. */
export interface FaultHooks {
  /**
   * From now on the next operation that a client's append brings to the state machine ends every server that executes it,
   * by an assertion of its own; null ends that, as a corrected build does. Absent: the system has no such defect.
   */
  readonly poison?: (on: boolean) => void;
  /** The backup job of a host has failed for so many days; a negative number: it works again. False where there is none. */
  readonly failBackups?: (host: number, days: number) => boolean;
  /** Sets what is offered per second by clients that are not simulated one by one; returns what it was. */
  readonly offerLoad?: (opsPerS: number) => number;
  /** Lets an operation cost that much CPU time on a host, in ns (0: as planned); false where nothing costs any. */
  readonly setCost?: (host: number, nsPerOp: number) => boolean;
  /** Somebody changes a setting of the cluster, or of some hosts; false when nothing can be changed now. */
  readonly changeSetting?: (hosts: readonly number[], key: string, value: number) => boolean;
  /** The certificate of a host gets a flaw: 'wrong-san', 'wrong-ca', or 'expired' so many days ago. */
  readonly flawCertificate?: (host: number, flaw: string, agoDays: number) => void;
  /** Releases of the server, where a run has them: one gets a defect, and is mended. */
  readonly releases?: {
    regress(
      label: string,
      release: number,
      kind: 'latency' | 'crash-on-start',
      amount: { readonly cpuUs: number; readonly afterUs: number },
    ): void;
    mend(label: string): void;
  };
  /** Applications that only read: they come to some hosts, read, and go. Absent: the system answers no such reads. */
  readonly readers?: {
    begin(
      hosts: readonly number[],
      load: { qps: number; answerBytes: number; bufferUs: number; cpuUs: number; workers: number },
    ): boolean;
    end(): void;
    /** The reads since the last turn; returns the time until the next one. */
    turn(): number;
  };
}

const hooksOf = ({ surface }: Strike): FaultHooks => surface.own as FaultHooks;

/** Clients that are not simulated one by one offer more, or less, for a while. */
const LOAD_OFFERED = defineKind({
  kind: 'load.offered',
  words: 'clients offer more, or fewer, operations a second',
  isMild: true,
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('opsPerS', 0, 1_000_000, 50_000)],
  random: { never: 'needs background load, which runs with random faults never have' },
  strike(strike) {
    const { offerLoad: offer } = hooksOf(strike);
    if (offer === undefined) return refused('the plan has no background load');
    const before = offer(strike.number('opsPerS'));
    return fired(() => {
      offer(before);
    });
  },
});

/** Applications that only read come to the struck hosts, until they go again. */
const LOAD_READS = defineKind({
  kind: 'load.reads',
  words: 'a server receives many reads',
  isMild: true,
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [
    number('qps', 1, 1_000_000, 5_000),
    number('answerBytes', 1, 16_777_216, 28_000),
    number('bufferUs', 1, HOUR_US, 1_000_000),
    number('cpuUs', 0, 1_000_000, 0),
    number('workers', 1, 4_096, 256),
  ],
  random: { never: 'needs servers that answer reads by themselves, which runs with random faults never have' },
  strike(strike) {
    const { readers } = hooksOf(strike);
    if (readers === undefined) return refused('the system answers no such reads');
    const load = {
      qps: strike.number('qps'),
      answerBytes: strike.number('answerBytes'),
      bufferUs: strike.number('bufferUs'),
      cpuUs: strike.number('cpuUs'),
      workers: strike.number('workers'),
    };
    if (!readers.begin(strike.hosts, load)) return later('other readers are there');
    return fired(
      () => readers.end(),
      -1,
      () => readers.turn(),
    );
  },
});

/** A function on the way of every operation has become slow on some hosts, until its cause is taken away. */
const PROCESS_SLOW_ENCODER = defineKind({
  kind: 'process.slow-encoder',
  words: 'the server takes long to write an operation into its batch',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('nsPerOp', 1, 100_000_000, 200_000)],
  random: { never: 'needs background load, which runs with random faults never have' },
  strike(strike) {
    const { setCost } = hooksOf(strike);
    if (setCost === undefined) return refused('operations cost no CPU time in this plan');
    for (const host of strike.hosts) setCost(host, strike.number('nsPerOp'));
    return fired(() => {
      for (const host of strike.hosts) setCost(host, 0);
    });
  },
});

/** The nightly backups of some hosts have failed for so many days, until somebody mends the job. */
const BACKUP_JOB_FAILS = defineKind({
  kind: 'backup.job-fails',
  words: 'the backup job has failed for days',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [number('days', 0, 365, 9)],
  random: { never: 'needs backups, which runs with random faults never have' },
  strike(strike) {
    const fail = hooksOf(strike).failBackups;
    if (fail === undefined) return refused('the system has no backups');
    const struck = strike.hosts.filter((host) => fail(host, strike.number('days')));
    if (struck.length === 0) return refused('the run has no backups');
    return fired(() => {
      for (const host of struck) fail(host, -1);
    });
  },
});

/** Somebody sets a wrong value. It stays until somebody sets the right one. */
const CONFIG_WRONG = defineKind({
  kind: 'config.wrong',
  words: 'a setting has a wrong value',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'replicas',
  params: [
    choice('key', ['max-batch-size', 'batching-enabled', 'compaction', 'cluster-name', 'node-id'], 'max-batch-size'),
    number('value', 0, 1_000_000, 0),
  ],
  random: { never: 'needs settings of throughput or compaction, which runs with random faults never have' },
  strike(strike) {
    const change = hooksOf(strike).changeSetting;
    if (change === undefined) return refused('the system has no such setting');
    return change(strike.hosts, strike.choice('key'), strike.number('value'))
      ? fired()
      : later('nobody can set it now');
  },
});

/** The certificate of some hosts does not fit, until somebody installs another one. */
const TLS_MISMATCH = defineKind({
  kind: 'tls.mismatch',
  words: "a server's certificate is expired, or not the one that it should have",
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'replicas',
  params: [choice('flaw', ['wrong-san', 'expired', 'wrong-ca'], 'wrong-san'), number('agoDays', 0, 365, 1)],
  random: { never: 'needs certificates, which runs with random faults never have' },
  strike(strike) {
    const flaw = hooksOf(strike).flawCertificate;
    if (flaw === undefined) return refused('servers have no certificates in this plan');
    for (const host of strike.hosts) flaw(host, strike.choice('flaw'), strike.number('agoDays'));
    return fired();
  },
});

/** A release turns out to have a defect, wherever it runs: hosts are not struck, the release is. */
const RELEASE_REGRESSION = defineKind({
  kind: 'release.regression',
  words: 'the new release has a bug',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [
    number('release', 100, 999_999, 400),
    choice('defect', ['latency', 'crash-on-start'], 'latency'),
    number('cpuUsPerEvent', 1, 10_000_000, 5_000),
    number('afterUs', 0, HOUR_US, 0),
  ],
  random: { never: 'needs servers installed from releases, which runs with random faults never have' },
  strike(strike) {
    const { label } = strike.fault;
    const { releases } = hooksOf(strike);
    if (releases === undefined) return refused('this run has no releases');
    releases.regress(label, strike.number('release'), strike.choice('defect') as 'latency' | 'crash-on-start', {
      cpuUs: strike.number('cpuUsPerEvent'),
      afterUs: strike.number('afterUs'),
    });
    return fired(() => releases.mend(label));
  },
});

/** The next client operation is one that the product's code cannot execute; ended by a build that can. */
const PROCESS_POISON_OP = defineKind({
  kind: 'process.poison-op',
  words: 'one operation of the log kills every server that applies it',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [],
  random: { never: ALIKE },
  strike(strike) {
    const { poison } = hooksOf(strike);
    if (poison === undefined) return refused('this system has no operation that its servers cannot execute');
    poison(true);
    return fired(() => poison(false));
  },
});

const OPERATOR_ISOLATE = defineKind({
  kind: 'operator.isolate',
  words: 'an operator isolates a replica, and lets it rejoin later',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'replicas',
  params: [],
  random: [],
  strike({ surface, hosts }) {
    const operator = surface.maintenance as { isolate(host: number): (() => void) | string } | undefined;
    if (operator === undefined) return refused('a scenario isolates a replica by a step of its operator');
    const rejoin = operator.isolate(hosts[0] as number);
    return typeof rejoin === 'string' ? later(rejoin) : fired(rejoin);
  },
});

export const OWN_FAULTS: readonly FaultKind[] = [
  PROCESS_POISON_OP,
  LOAD_OFFERED,
  PROCESS_SLOW_ENCODER,
  BACKUP_JOB_FAILS,
  CONFIG_WRONG,
  TLS_MISMATCH,
  RELEASE_REGRESSION,
  LOAD_READS,
  OPERATOR_ISOLATE,
];
