import { type FailedRun, type Moment, type Narrator, type Wording, worded } from '../../engine/narrator.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { RECORD } from '../../sim/trace.ts';

// biome-ignore format: a table
const WORDINGS: readonly Wording[] = [
  ['log', /^election won, entering leader state: term=(\d+)$/, 6, 'becomes leader of term $1'],
  ['log', /^failed to contact quorum.*/, 5, 'steps down as leader, because it reaches no quorum'],
  ['log', /^entering candidate state: term=(\d+)$/, 2.5, 'asks for votes in term $1'],
  ['log', /^clearing log suffix: from=(\d+) to=(\d+)$/, 5, 'removes the entries $1 to $2 from its log'],
  ['log', /^pre-vote campaign failed.*/, 2, 'finds no majority for an election'],
  ['log', /^(entering follower|heartbeat timeout|starting HTTP|Starting RaftKV|creating snapshot|compacting logs)|nothing new|keys=0 replayed=0/, 0],
  ['log', /^(snapshot (complete|created)|successfully joined|WAL compacted|HTTP request)/, 1.5],
  ['log', /fail|corrupt|panic|error|Killed|removed/i, 5],
  ['log', /./, 3.5],
  ['mark', /^wal-tail-torn$/, 5, 'finds a torn record at the end of its WAL'],
  ['mark', /^raft-log-tail-torn$/, 5, "finds a torn record at the end of Raft's log"],
  ['mark', /^membership-reverted$/, 5, 'goes back to the former membership'],
  ['mark', /^leadership-transferred$/, 4, 'hands over its leadership'],
];

// biome-ignore format: a table
const VIOLATIONS: Narrator['violations'] = {
  'INV-ONE-VOTE voted-twice': '{@replica} voted for both {@first} and {@second} in term {term}',
  'INV-ELECT second-leader': '{@replica} and {@other} were both elected leader of term {term}',
  'INV-LEADER-COMPLETE elected-without': '{@replica} became leader of term {term} without entry {index}, which was committed in term {ofTerm}',
  'INV-APPEND-ONLY leader-cut-its-log': 'the leader {@replica} removed its own entries from index {index} on',
  'INV-SM other-entry-applied': '{@replica} applied another entry at index {index} than the one that was committed',
  'INV-SM version-lost': '{@replica} lost the version of the key {key}: it holds {found} where the log says {expected} (value#version)',
  'INV-QUORUM committed-by-minority': '{@replica} committed entry {index} while only {holders} of {voters} voters had synced it',
  'INV-AVAIL needless-election': '{@replica} started an election although the leader {@leader} was healthy',
  'INV-MARGIN quorum-stopped': 'the command "{command}" stopped {@replica}, which the quorum of {quorum} needed',
  'INV-CUT restored-too-little': '{@replica} was restored to write {position}, although the restore was to keep everything up to write {promised}',
  'INV-BACKUP not-restorable': 'the backup cannot be restored: {problem}',
  'INV-OBS wrong-figure': 'the monitoring shows {value} for {figure}, but the truth is {truth}',
};

/** What the binary does for lack of each guard (`DEFECTS`). A run gets the mark of the same name where that matters. */
export const DEFECT_WORDS: Readonly<Record<string, string>> = {
  'amb-01': 'snapshots lie beside the WAL, and snapshots/ is never read',
  'amb-03': "in a cluster, the snapshot call takes only Raft's snapshot",
  'amb-13': 'replay counts records from the first that it finds, so it skips new ones after the WAL was deleted',
  'amb-15': 'a restored store acknowledges and drops the entries of a new log, up to its old index',
  'amb-16': 'restored keys never reach the servers that join',
  'amb-21': 'HTTP opens only when a leader is known, and without one the process ends after 30 election timeouts',
  'amb-22': 'every start joins the cluster again, and ends on any answer but 200',
  'amb-23': '/cluster/join is appended to a join_addr that already has it',
  'amb-24': 'a new member votes before it has caught up',
  'amb-32': 'there is no endpoint to hand over the leadership',
  'amb-36': 'the metric raftkv_raft_is_leader does not exist',
  'amb-37': 'the label status of the request metrics is a text, not a number',
  'amb-38': 'only gRPC operations are measured, not those over HTTP',
  'amb-40': 'the gauges for keys, WAL and log stay at 0',
  'amb-43': 'the WAL settings are ignored, so there are no batches and no compaction',
  'amb-44': 'a cluster has no cache',
  'amb-48': "each entry of Raft's log is synced by itself",
  'amb-50': 'the rate limit never refills',
  'amb-51': 'there is no command raftkv --validate',
  'amb-52': 'the secret is read from RAFTKV_AUTH__JWT_SECRET, not from RAFTKV_JWT_SECRET',
  'amb-54': 'a cluster checks no token',
  'amb-55': "after a restart, new entries overwrite the beginning of Raft's log and cannot be read",
  'amb-56': 'records are appended behind a torn one, where the next start misses them',
  'amb-57': 'replay skips a record that is damaged or of a later release',
  'amb-58': 'a snapshot claims the writes that came while it copied the keys',
  'amb-59': "Raft's snapshot is restored at every start, with version 1 for every key",
  'amb-60': 'a restart forgets expiry times, and a cluster ignores ttl',
  'amb-61': 'a failed write leaves its first bytes, and all later writes fail until a restart',
  'amb-62': 'term and vote are not synced, so a power loss may bring back older ones',
  'amb-63': 'entries that a conflict removed are back after a restart',
  'amb-64': 'a consistent read checks only that the server thinks it is the leader',
  'amb-66': "a redirect names Raft's port, or nothing",
  'amb-67': 'a damaged newest snapshot stops the start',
  'amb-69': 'the cache serves expired keys',
  'amb-75': 'a server that was emptied votes and acknowledges under its old name',
  'amb-76': 'a leader whose disk hangs goes on leading',
};

/** The defects that can break a property. Many act in every run, so having acted says little by itself. */
const CAN_BREAK: readonly (readonly [property: RegExp, defects: RegExp])[] = [
  [/RECOVERS|AVAIL|EXIT|MARGIN|LINEAGE/, /15|2[1-4]|32|5[0-25]|6[167]|7[56]/],
  [/DUR|SM|CUT|LIN$|STALE/, /01|1[356]|5[5-9]|6[0134]|75/],
  [/ELECT|VOTE|LOGMATCH|LEADER|QUORUM|PROMISE/, /55|6[23]|75/],
  [/TTL|CACHE/, /6[09]/],
  [/BACKUP/, /0[13]|1[36]|58/],
  [/ALERT|OBS/, /3[678]|4[034]/],
  [/BOUND|LATENCY|HIT-RATE/, /03|4[348]/],
  [/AUTH/, /54/],
  [/STEP|CMD/, /./],
];

export const NARRATOR: Narrator = {
  moments: (run) => [
    ...worded(run.records, WORDINGS).map((moment) => withVotes(run, moment)),
    ...defects(run),
    ...answers(run),
  ],
  violations: VIOLATIONS,
  isReplicated: true,
};

function withVotes({ records, nameOf }: FailedRun, moment: Moment): Moment {
  const term = /entering leader state: term=(\d+)/.exec(records[moment.place]!.text)?.[1];
  if (term === undefined) return moment;
  const granted = new RegExp(`^vote-reply term=${term} .*ok$`);
  // The delivery of the deciding vote is recorded after what its handler logs.
  const voters = records
    .slice(Math.max(0, moment.place - 2_000), moment.place + 40)
    .filter(({ atUs }) => atUs <= (records[moment.place]?.atUs ?? 0))
    .filter(({ kind, host, text }) => kind === RECORD.deliver && host === moment.host && granted.test(text));
  const names = [...new Set(voters.map(({ a }) => nameOf(a)))].join(', ');
  return {
    ...moment,
    topic: `leader ${term}`,
    text: `${moment.text}${names === '' ? '' : `, with votes from ${names}`}`,
  };
}

/** The last time that each known defect of the binary made a difference. */
function defects({ records, finding }: FailedRun): Moment[] {
  const last = new Map<string, number>();
  for (const [place, { kind, text }] of records.entries()) {
    if (kind === RECORD.mark && Object.hasOwn(DEFECT_WORDS, text)) last.set(text, place);
  }
  return [...last].map(([mark, place]): Moment => {
    const id = mark.toUpperCase();
    const moment = {
      place,
      host: (records[place]?.b ?? 0) - 1,
      text: `the known defect ${id} acts: ${DEFECT_WORDS[mark]}`,
    };
    const matters = CAN_BREAK.some(([property, marks]) => property.test(finding.property) && marks.test(mark));
    if (!matters) return { ...moment, kind: 'event', weight: 2, topic: mark };
    return { ...moment, kind: 'defect', weight: 9, topic: mark, cause: `the known defect ${id}` };
  });
}

/** The last write and the last answer that concern the key of the finding. */
function answers({ records, finding }: FailedRun): Moment[] {
  const last = (mustWrite: boolean): number =>
    records.findLastIndex(
      ({ event }) =>
        event?.type === 'key-answer' && event.key === readFacts(finding.args).key && (event.hasWritten || !mustWrite),
    );
  return [...new Set([last(true), last(false)])].flatMap((place): Moment[] => {
    const record = records[place];
    return record === undefined ? [] : [{ place, host: record.host, kind: 'event', text: record.text, weight: 8 }];
  });
}
