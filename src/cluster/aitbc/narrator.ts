import { type FailedRun, type Moment, type Narrator, type Wording, worded } from '../../engine/narrator.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { RECORD } from '../../sim/trace.ts';
import { GUARDS, PROCEDURE_GUARDS } from './rules.ts';

// biome-ignore format: a table
const WORDINGS: readonly Wording[] = [
  ['log', /startup complete|Ready to accept|chain opened|ready to accept|selected new timeline/, 0],
  ['log', /FATAL|PANIC|ERROR|Killed|No space/, 4],
  ['log', /./, 3],
  ['mark', /^postgres-promoted$/, 8, 'is promoted to primary, and begins a new timeline'],
  ['mark', /^postgres-recovered$/, 3, 'recovers from its WAL'],
  ['mark', /^postgres-timeline-diverged$/, 7, 'has a timeline that differs from that of the primary'],
  ['mark', /^postgres-slots-exhausted$/, 5, 'has no free connection'],
  ['mark', /^postgres-volume-full$/, 6, 'has no space left on its volume'],
  ['mark', /^redis-evicted$/, 6, 'evicts a key'],
  ['mark', /^redis-out-of-memory$/, 5, 'refuses a write for lack of memory'],
  ['mark', /^redis-clients-exhausted$/, 5, 'has no free connection'],
  ['mark', /^tip-replaced$/, 4, 'gives up the tip of its chain for another block'],
  ['mark', /^job-requeued$/, 3, 'puts a job back into the queue'],
  ['mark', /^pod-backs-off$/, 4, 'is in CrashLoopBackOff'],
  ['mark', /^pod-evicted$/, 5, 'is evicted from its node'],
  ['mark', /^(pod|unit)-oom-killed$/, 5, 'is killed for lack of memory'],
];

// biome-ignore format: a table
const VIOLATIONS: Narrator['violations'] = {
  'INV-JOB-ONCE submitted-twice': 'one submission became the two jobs {first} and {job}',
  'INV-JOB-ONCE run-twice': 'the job {job} was run twice',
  'INV-JOB-KEPT stranded': 'the job {job} stays claimed for {@miner}, which does not know of it',
  'INV-SECURITY port-open': 'the incident was closed while port {port} of {@replica}, which its packet filter had blocked, is open',
  'INV-JOB-TERMINAL changed': 'the job {job} had ended as {from}, and was changed to {to}',
  'INV-DB-ACKED lost-by-promotion': '{@replica} was promoted without the job {job}, whose commit had been acknowledged',
  'INV-DB-ONE-PRIMARY promoted-beside-primary': '{@replica} was promoted while the primary {other} still takes writes',
  'INV-DB-ONE-PRIMARY old-primary-returned': 'the former primary {@replica} came back and takes writes, after another server was promoted',
  'INV-VERIFY passes-during-outage': 'the verification "{step}" passed although {outage}',
  'INV-VERIFY fails-when-healthy': 'the verification "{step}" failed although the system was healthy',
  'INV-AVAIL last-endpoint': 'a recovery action took away {pod}, the last coordinator that was ready',
  'INV-EVIDENCE destroyed': 'the log {path} on {@replica} was destroyed without a copy',
};

/** What happens without each guard, and the properties to which that matters. */
const WITHOUT: Readonly<Record<(typeof GUARDS)[number], readonly [words: string, matters: RegExp]>> = {
  'idempotency-key': ['a repeated submission is a second job', /JOB-ONCE/],
  'claim-lock': ['a claim is read, then written unconditionally', /JOB-ONCE/],
  requeue: ['a lost claim stays', /JOB-KEPT/],
  'result-retry': ['a miner posts its result only once', /JOB/],
  'result-checks-state': ['a late result completes any job', /JOB|RECEIPT/],
  'health-asks-database': ['/v1/health answers without asking the database', /VERIFY/],
  'peer-routes': ['/v1/peers and /v1/consensus answer 404', /STEP/],
  'pod-tools': ['the pods lack redis-cli, psycopg2 and the right to run iptables', /STEP/],
  'leave-standby': ['the pool keeps its connections to a former primary', /RECOVERS/],
  'runbook-names': ['the resources have other names than the runbook says', /STEP/],
  'chain-volume': ['the chain is lost with its pod', /HEIGHT|FINAL|FORK|TX/],
  'durable-mempool': ['accepted transactions are lost with the process', /TX/],
  'redis-persistence': ['Redis loses its keys when it restarts', /REDIS|QUOTA/],
  'recreate-database': ['a restart of the database waits for its own volume', /RECOVERS|STEP/],
  'fence-first': ['the operator promotes the replica without fencing the primary', /DB-/],
  'declare-loss': ['the operator does not declare the loss of rows', /DB-ACKED/],
  'spare-living-primary': ['the operator fails over although the primary still has the rows', /DB-/],
  'cache-keys-only': ['the operator deletes all keys of Redis, not only cached values', /REDIS|QUOTA/],
  'verify-by-write': ['the operator verifies by the health route, not by a write', /VERIFY/],
};

export const NARRATOR: Narrator = {
  moments: (run) => [...worded(run.records, WORDINGS), ...procedures(run), ...messagesAbout(run)],
  violations: VIOLATIONS,
  weaknesses,
};

/** The commands of the operator of a generated plan, who has no shell. */
function procedures({ records }: FailedRun): Moment[] {
  return records.flatMap(({ event }, place): Moment[] => {
    if (event?.type !== 'decision') return [];
    return [{ place, host: -1, kind: 'command', text: event.words, weight: 6 }];
  });
}

/** The messages to and from clients and miners that name a job, key or transfer of the finding. */
function messagesAbout({ records, finding: { args }, nameOf }: FailedRun): Moment[] {
  const { job, first, transfer, key } = readFacts(args);
  const ids = [job, first, transfer, key].filter((id) => typeof id === 'string');
  if (ids.length === 0) return [];
  return records.flatMap(({ kind, host, a, text }, place): Moment[] => {
    const id =
      kind === RECORD.send && !text.includes('postgres.wal')
        ? ids.find((each) => text.includes(`"${each}"`))
        : undefined;
    if (id === undefined) return [];
    const message = text.slice(text.indexOf(' ') + 1);
    const topic = `${id} ${message.replace(/ [[{"].*/, '')}`;
    return [{ place, host, kind: 'event', text: `sends to ${nameOf(a >> 8)}: ${message}`, weight: 7, topic }];
  });
}

function weaknesses({ guardsOff, profile }: RunPlan, property: string): string[] {
  const isOff = (guard: string): boolean =>
    guardsOff.includes(guard) || (profile === 'as_built' && !PROCEDURE_GUARDS.some((each) => each === guard));
  const off = GUARDS.filter(isOff);
  const shown = off.length <= 2 ? off : off.filter((guard) => WITHOUT[guard][1].test(property));
  return shown.map((guard) => `${guard} (${WITHOUT[guard][0]})`);
}
