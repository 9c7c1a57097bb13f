/** Picks from the many writes, syncs and messages of Linux programs (src/programs/linux/steps.ts) those that a crash made matter. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { addressOf } from '../../programs/kernel/packet.ts';
import { contentOf } from '../../programs/linux/steps.ts';
import type { OperationEvent, TraceEvent } from '../../sim/events.ts';
import { SECOND } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { contradictionOf } from './notes.ts';
import type { ProgramLine } from './story.ts';

const WRITE_CALLS: ReadonlySet<string> = new Set(['write', 'writev', 'pwrite64', 'pwritev', 'pwritev2']);
const REFUSAL = /^([345]\d\d [A-Z]|-[A-Z]+ |\W*(?:ERR|[Ee]rror))/;
const ROUTINE: ReadonlySet<TraceEvent['type']> = new Set([
  'write',
  'sync-begin',
  'sync-end',
  'delay',
  'lookup',
  'create',
  'remove',
  'truncate',
]);

/** Whether a busy server has such events by the thousand. */
export function isRoutine(event: TraceEvent | undefined): boolean {
  return event !== undefined && (ROUTINE.has(event.type) || ('excerpt' in event && event.excerpt === ''));
}

/** A write, with the line of its delay if it had one. */
interface Write {
  readonly line: ProgramLine;
  readonly path: string;
  /** The workload's values in it. They are not known of a write that was never made. */
  readonly values?: readonly string[];
}

/** The writes of one process lifetime that were still held up at its end, or that no finished sync had covered. */
function unfinishedWrites(lines: readonly ProgramLine[], losesPower: boolean): Write[] {
  const delayed = new Map<string, ProgramLine>();
  const begunAt = new Map<string, number>();
  const coveredUntil = new Map<string, number>();
  const writes: (Write & { readonly place: number })[] = [];
  for (const line of lines) {
    const { event, place } = line;
    if (event === undefined || !('path' in event) || !event.path.startsWith('/')) continue;
    const { path } = event;
    if (event.type === 'sync-begin') begunAt.set(path, place);
    else if (event.type === 'sync-end') coveredUntil.set(path, begunAt.get(path) ?? 0);
    // A file that is renamed may be synced under its new name, so nothing is said about it.
    else if (event.type === 'rename') coveredUntil.set(path, place);
    else if (event.type === 'delay' && WRITE_CALLS.has(event.call)) delayed.set(path, line);
    else if (event.type === 'write') {
      writes.push({ line: delayed.get(path) ?? line, path, place, values: event.values });
      delayed.delete(path);
    }
  }
  const unsynced = writes.filter(({ path, place }) => losesPower && place > (coveredUntil.get(path) ?? 0));
  const unmade = [...delayed].map(([path, line]) => ({ line, path }));
  return [...unsynced, ...unmade].sort((one, other) => one.line.place - other.line.place);
}

/** The names of the hosts that are not services, by their addresses. */
function clientsOf({ plan: { cluster }, nameOf }: FailedRun): Map<string, string> {
  const count = cluster.clientCount + (cluster.operated ? 2 : 0);
  const hosts = Array.from({ length: count }, (_, at) => cluster.replicaCount + at);
  return new Map(hosts.map((host) => [addressOf(host), nameOf(host)]));
}

type Answer = Extract<TraceEvent, { type: 'answer' | 'send' }> & { readonly place: number };
type Pair = readonly [Write | undefined, Answer | undefined];

/** One lifetime of a host's programs. */
interface Life {
  readonly lines: readonly ProgramLine[];
  readonly answers: readonly Answer[];
  /** Its unfinished writes, without those to files that nothing ever syncs or reads again. */
  readonly writes: readonly Write[];
}

/** The answer that acknowledged an operation, and the write that was to store it. */
function pairFor({ records }: FailedRun, life: Life, { client, callUs, returnUs, value = '' }: OperationEvent): Pair {
  const isWithin = ({ place }: { place: number }): boolean =>
    records[place]!.atUs >= callUs && records[place]!.atUs <= returnUs!;
  const answer = life.answers.findLast((each) => each.address === addressOf(client) && isWithin(each));
  const before = life.writes.filter(({ line }) => isWithin(line) && line.place < (answer?.place ?? 0));
  const holding = life.lines.filter(({ event }) => event?.type === 'write' && event.values.includes(value));
  const holds = ({ values }: Write): boolean => values?.includes(value) === true;
  // If any copy of the value became durable, an early answer is not why it was lost.
  if (holding.length > 0)
    return [life.writes.filter(holds).length === holding.length ? before.find(holds) : undefined, answer];
  const syncs = life.lines.filter((line) => isWithin(line) && line.event?.type === 'sync-end');
  return [before.findLast(({ values }) => values === undefined || (values.length === 0 && syncs.length === 0)), answer];
}

/** Where no operation is known, the last answer that closely follows an unfinished write. */
function lastPair({ records }: FailedRun, { writes, answers }: Life): Pair {
  const write = writes.findLast(({ line }) => line.place < (answers.at(-1)?.place ?? 0));
  const answer = write && answers.find(({ place }) => place > write.line.place);
  return [write, answer && records[answer.place]!.atUs - records[write.line.place]!.atUs < SECOND ? answer : undefined];
}

/** For a failed check of the data: an acknowledgement whose write had not become durable when its host stopped. */
export function earlyAnswers(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const { property } = run.finding;
  if (property === 'INV-RECOVERS' || property === 'INV-NO-EXCEPTION') return [];
  const [clients, operations] = [clientsOf(run), contradictionOf(run)];
  const writing = operations.filter(({ isWrite }) => isWrite);
  const lasting = new Set(
    lines.map(({ event }) => (event?.type === 'sync-begin' || event?.type === 'lookup' ? event.path : '')),
  );
  const startedAt = new Map<number, number>();
  return run.records.flatMap(({ kind, host, atUs, event: stop }, end): Moment[] => {
    if (kind === RECORD.start) startedAt.set(host, end);
    if (stop?.type !== 'stop' || atUs > (operations.at(-1)?.returnUs ?? Infinity)) return [];
    const own = lines.filter((line) => line.host === host && line.place > startedAt.get(host)! && line.place < end);
    const answers = own.flatMap(({ place, event }) =>
      event?.type === 'answer' && clients.has(event.address) && !REFUSAL.test(event.excerpt)
        ? [{ ...event, place }]
        : [],
    );
    const writes = unfinishedWrites(own, stop.cause === 'power-loss').filter(({ path }) => lasting.has(path));
    const life = { lines: own, answers, writes };
    const pairs = operations.length === 0 ? [lastPair(run, life)] : writing.map((each) => pairFor(run, life, each));
    const [write, answer] = pairs.findLast((pair) => pair.every(Boolean)) ?? [];
    if (write === undefined || answer === undefined) return [];
    const step = (place: number, text: string): Moment => ({
      place,
      host,
      kind: 'event',
      text,
      weight: 14,
      topic: `${place}`,
    });
    const values = writing.flatMap(({ value }, at) => (pairs[at]![0] === write && value) || []);
    return [
      { ...step(write.line.place, write.line.text), blame: { mark: 'no fsync yet', path: write.path, values } },
      step(answer.place, `answers ${clients.get(answer.address)} before that write is synced: ${contentOf(answer)}`),
    ];
  });
}
