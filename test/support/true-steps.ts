/** Checks the steps of a cluster's failure against its trace. It reads their words, and knows nothing of the rules that made them. */
import type { FailedRun } from '../../src/engine/narrator.ts';
import type { Explanation, Step } from '../../src/report/explanation.ts';
import type { TraceEvent } from '../../src/sim/events.ts';
import { RECORD } from '../../src/sim/trace.ts';

type Run = Pick<FailedRun, 'records' | 'nameOf'>;
// biome-ignore lint/suspicious/noExplicitAny: each row of the table knows the fields of its own types of events.
type Fields = any;

/** An event, on the host and at the time that it is about. */
interface Sighting {
  readonly host: number;
  readonly atUs: number;
  readonly event: Fields;
}

/** Whether an event bears out the words. `earlier` has those of the same host before it. */
type Proof = (event: Fields, words: string[], earlier: readonly Fields[]) => boolean;

const isOfFile = (event: Fields, name = ''): boolean =>
  `${event.formerPath ?? event.path ?? event.file}`.endsWith(name.split('...').at(-1)!);
const hasValue = (event: Fields, value: string | undefined): boolean =>
  value === undefined || `${event.values ?? event.quoted}`.includes(value);
const listOf = (event: Fields): string => event?.voters?.toSorted().join(' ') ?? '';

/** The first row that matches a step counts. */
const CLAIMS: readonly (readonly [words: RegExp, types: string, proof?: Proof])[] = [
  [/^"/, 'print'],
  [/^writes (a snapshot|newer values)/, 'write', (event) => event.values.length > 0],
  [
    /^writes (?:(v\d+) )?(?:to )?([^\s,]+)/,
    'write file-call',
    (event, [value, file]) => hasValue(event, value) && isOfFile(event, file),
  ],
  [/^begins to sync (?:a range of )?([^\s,]+)/, 'sync-begin', (event, [file]) => isOfFile(event, file)],
  [/^renames (\S+)/, 'rename', (event, [file]) => isOfFile(event, file)],
  [/^(?:truncates|removes|creates) ([^\s,]+)/, 'truncate remove create', (event, [file]) => isOfFile(event, file)],
  [
    /^\w+ of (\S+) fails: (\w+)/,
    'failure failed-call',
    (event, [file, errno]) => isOfFile(event, file) && event.errno === errno,
  ],
  [/^(\w+) fails: (\w+)/, 'failed-call', (event, [call, errno]) => event.call === call && event.errno === errno],
  [/^(sends|answers) /, 'send answer message'],
  [
    /^acknowledges (v\d+)/,
    'send answer outcome',
    (event, [value]) => event.type !== 'outcome' || (event.isOk && event.value === value),
  ],
  [
    /^leads(?: in term (\d+))?/,
    'election print',
    (event, [term]) => event.type === 'print' || !term || `${event.term}` === term,
  ],
  [
    /^reports term (\d+) after a restart/,
    'state',
    (event, [term], earlier) => `${event.term}` === term && earlier.some(({ type }) => type === 'stop'),
  ],
  [
    /^(?:reports|reaches|falls from commit \d+ to)(?: commit)? (\d+)/,
    'state',
    (event, [commit]) => `${event.commit}` === commit,
  ],
  [/^(reports|has last reported)/, 'state stop broken-rule'],
  [
    /^has the voters (.*) \(before: (.*)\)/,
    'state',
    (event, [now, before], earlier) =>
      listOf(event) === now && listOf(earlier.findLast((each) => each.type === 'state' && listOf(each))) === before,
  ],
  [/^(loses|the power loss undoes) /, 'loss discard'],
  [/^starts again/, 'restart'],
  [/^fails/, 'exit error-exit clean-exit crash fatal print stop assertion'],
  [/^has another digest/, 'digest'],
  [/^waits for a lock/, 'waits'],
  // No event shows what a message means.
  [/^receives /, ''],
];

/** Some notes are left at the end of a run, and some are about another host than the one that has them. */
function sightingsOf(host: number, atUs: number, event: TraceEvent): Sighting[] {
  const { type, returnUs, callUs, copies = [], last, earlier } = event as Fields;
  if (type === 'operation') return [{ host, atUs: returnUs ?? callUs, event }];
  if (type === 'value-life') return copies.map((copy: Fields) => ({ host: copy.host, atUs: copy.untilUs, event }));
  if (type === 'broken-rule') return [last, earlier ?? last].map((seen) => ({ ...seen, event }));
  return [{ host, atUs, event }];
}

function restsOnEvent(step: Step, { records, nameOf }: Run): boolean {
  const isOwn = ({ host, event }: Sighting): boolean =>
    host === step.host || (event.type === 'outcome' && event.node === nameOf(step.host));
  const own = records.flatMap(({ host, atUs, event }) => (event ? sightingsOf(host, atUs, event) : [])).filter(isOwn);
  const [pattern, types, proof = () => true] = CLAIMS.find(([words]) => words.test(step.text)) ?? [];
  const words = pattern?.exec(step.text)?.slice(1) ?? [];
  // These say themselves that they look back.
  const looksBack = /^has last reported|failed since the last write/.test(step.text);
  // The packets of a Node program have no events, so an answer that has outlived its node is borne out by its outcome.
  const sends = records.some(
    ({ kind, host, atUs }) => kind === RECORD.send && host === step.host && atUs === step.atUs,
  );
  const isUnderWay = (event: Fields, atUs: number): boolean =>
    sends && step.text.startsWith('acknowledges') && event.callUs <= step.atUs && step.atUs < atUs;
  return own.some(
    ({ atUs, event }, at) =>
      (looksBack ? atUs <= step.atUs : atUs === step.atUs || isUnderWay(event, atUs)) &&
      (step.kind === 'fault' ? event.type === 'fault' : (types?.split(' ').includes(event.type) ?? true)) &&
      (step.kind === 'fault' ||
        proof(
          event,
          words,
          own.slice(0, at).map((each) => each.event),
        )),
  );
}

/** The steps that no recorded event of their host bears out. Those of firedrill itself name no host, and a probe is a run of its own. */
export function unfoundedSteps({ steps }: Explanation, run: Run): string[] {
  return steps
    .filter((step) => step.host >= 0 && !step.text.startsWith('item ') && !restsOnEvent(step, run))
    .map(({ atUs, actor, text }) => `${atUs} ${actor}: ${text}`);
}
