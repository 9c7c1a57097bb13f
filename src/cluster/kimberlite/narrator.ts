import { type FailedRun, type Moment, type Narrator, type Wording, worded } from '../../engine/narrator.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { RECORD } from '../../sim/trace.ts';
import { COMMAND_GUARDS } from './guards.ts';
import { AS_BUILT } from './subject/profiles.ts';

// biome-ignore format: a table
const WORDINGS: readonly Wording[] = [
  ['log', /^leading view (\d+) from op (\d+), commit (\d+)$/, 6, 'becomes primary of view $1, with a log up to op $2 and commit $3'],
  ['log', /^view change to (\d+) proposed: (.*)$/, 3, 'proposes view $1: $2'],
  ['log', /^leader appears partitioned from quorum.*/, 4, 'gives up as primary, because it hears no quorum'],
  ['log', /^(replica \d+ starts|view change to \d+ started|quorum not reached)/, 0],
  ['log', /^journal missing.*/, 6, 'starts without its journal'],
  ['log', /^(superblock unreadable|Checksum mismatch|disk error|no space left|membership|removed from|no progress)/, 5],
  ['log', /^request refused: cluster clock/, 2],
  ['log', /^(recovery complete|state transfer)/, 3],
  ['log', /./, 3.5],
  ['mark', /^blank-restart$/, 8, 'restarts with an empty log in view 0, without reading its disk'],
  ['mark', /^log-truncated$/, 4, 'truncates its log'],
  ['mark', /^torn-append-found$/, 4, 'finds a torn record at the end of its journal'],
  ['mark', /^assertion-failed$/, 7, 'stops, because one of its assertions failed'],
  ['mark', /^new-node-started$/, 5, 'starts as a new node with an empty log'],
  ['mark', /^data-loss-declared$/, 5, 'the loss of data is declared'],
  ['mark', /^release-defect-hit$/, 7, 'runs into the defect of the new release'],
  ['mark', /^view-change-undecidable$/, 7, 'cannot decide which log the new view starts with'],
];

// biome-ignore format: a table
const VIOLATIONS: Narrator['violations'] = {
  'INV-DURABLE-ACK view-starts-without': '{@replica} started view {view} without op {op}, which had been acknowledged to a client (its log ends at op {head})',
  'INV-DURABLE-ACK ack-without-quorum': '{@replica} told a client that op {op} is done while {held} replicas had it on disk, where {quorum} are needed',
  'INV-DURABLE-ACK promised-without-copy': '{@replica} acknowledged op {op} to its primary without having it on disk',
  'INV-DURABLE-ACK acknowledged-op-replaced': '{@replica} replaced op {op}, which had been acknowledged to a client',
  'INV-DURABLE-ACK acknowledged-op-lost': 'op {op}, which had been acknowledged to a client, is left on {held} disks, where {quorum} are needed',
  'INV-SUPERBLOCK denies-acknowledged': '{@replica} voted as if it had never seen op {op}, although it had acknowledged everything up to op {acknowledged}',
  'INV-AGREEMENT applied-other-entry': '{@replica} applied another entry at op {op} than the one that was committed',
  'INV-STATE-EQUAL state-differs': '{@replica} has another state after op {op} than the other replicas had',
  'INV-COMMIT-LE-OP commit-above-op': '{@replica} counts op {commit} as committed, but its log ends at op {op}',
  'INV-VIEW-MONOTONIC view-went-back': '{@replica} went back from view {before} to view {view}',
  'INV-NO-SPLIT-BRAIN two-entries-acknowledged': 'the cluster has split in two: {@replica} acknowledged another operation as op {op} than the other part had',
  'INV-QUORUM-KEPT one-failure-domain': 'the zone {zone} failed after the operator had moved voters into it, which left {left} voters where {quorum} are needed',
  'INV-QUORUM-KEPT server-ended': 'the command "{command}" stopped {@host}, which left {left} of {voters} voters where {quorum} are needed',
  'INV-LOSS-APPROVED no-copy-left': 'the command "{command}" on {@host} destroyed the last copy of {lostOps} acknowledged operations, without an approval',
  'INV-EVIDENCE-FIRST changed-before-evidence': 'the state of {@replica} was changed ({what}) before any evidence was saved',
  'INV-TEMPORARY-REVERTED setting-left': 'the emergency setting {setting} of {@replica} is still {now} at the end; it was {before}',
};

/** What the replicas do without the guards of the protocol (`GUARDS`). */
const WITHOUT: Readonly<Record<string, string>> = {
  'durable-restart': 'a restarted replica does not read its disk',
  'lost-journal-loses-vote': 'a replica that lost its journal votes at once',
  'newcomers-catch-up': 'a new member votes before it has caught up',
  fsync: 'replicas acknowledge and vote before they have synced',
};

export const NARRATOR: Narrator = {
  moments: (run) => [...worded(run.records, WORDINGS).map((moment) => withVotes(run, moment)), ...acknowledgement(run)],
  violations: VIOLATIONS,
  isReplicated: true,
  weaknesses,
};

/** A new view is explained by the votes that it was built from. */
function withVotes({ records, nameOf }: FailedRun, moment: Moment): Moment {
  const view = /: leading view (\d+)/.exec(records[moment.place]!.text)?.[1];
  if (view === undefined) return moment;
  const votes = new Map<number, string>();
  for (const { kind, host, a, text } of records.slice(Math.max(0, moment.place - 5_000), moment.place)) {
    if (kind !== RECORD.deliver || host !== moment.host || !text.startsWith(`doViewChange view=${view} `)) continue;
    votes.set(a, `${nameOf(a)} (log up to op ${/ op=(\d+)/.exec(text)?.[1]})`);
  }
  const topic = 'becomes primary';
  return votes.size === 0
    ? { ...moment, topic }
    : { ...moment, topic, details: [`votes from ${[...votes.values()].join(', ')}`] };
}

/** When the operation that a finding names was acknowledged, and on whose word. */
function acknowledgement({ records, finding, nameOf }: FailedRun): Moment[] {
  const op = ` op=${readFacts(finding.args).op} `;
  const place = records.findIndex(
    ({ kind, text }) => kind === RECORD.send && text.includes(op) && text.includes(' reply '),
  );
  const reply = records[place];
  if (reply === undefined) return [];
  const oks = records.filter(
    ({ kind, host, atUs, text }) =>
      kind === RECORD.deliver &&
      host === reply.host &&
      atUs <= reply.atUs &&
      text.startsWith('prepareOk') &&
      text.includes(op),
  );
  const from = [...new Set(oks.map(({ a }) => nameOf(a)))].join(', ');
  const text = `tells ${nameOf(reply.a >> 8)} that op ${readFacts(finding.args).op} is done${from === '' ? '' : `, with a prepare_ok from ${from}`}`;
  return [{ place, host: reply.host, kind: 'event', text, weight: 10 }];
}

function weaknesses({ guardsOff, profile }: RunPlan): string[] {
  const ofGuards = guardsOff.map((name) => {
    const guard = COMMAND_GUARDS.find((each) => each.name === name);
    if (guard === undefined) return `${name} (${WITHOUT[name] ?? 'off'})`;
    return 'refuses' in guard ? `${name} (it would refuse ${guard.refuses})` : `${name} (with it, ${guard.ensures})`;
  });
  return [...ofGuards, ...(profile === 'as_built' ? AS_BUILT.map(({ what }) => what) : [])];
}
