/** Picks from the many writes, syncs and messages of Linux programs (src/programs/linux/steps.ts) those that a crash made matter. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { isOfType } from '../../engine/recorded-events.ts';
import { addressOf } from '../../programs/kernel/packet.ts';
import { contentOf } from '../../programs/linux/steps.ts';
import { eventsOf } from '../../report/explain/events-of.ts';
import type { TraceEvent } from '../../sim/events.ts';
import { SECOND } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { contradictionOf } from './notes.ts';
import { hasValue, hostsOf, type ProgramLine } from './story.ts';

const WRITE_CALLS: ReadonlySet<string> = new Set(['write', 'writev', 'pwrite64', 'pwritev', 'pwritev2']);
const REFUSAL = /^([345]\d\d [A-Z]|-[A-Z]+ |\W*(?:ERR|[Ee]rror))/;

/** Whether a busy server has such events by the thousand. */
export function isRoutine(event: TraceEvent | undefined): boolean {
  if (event !== undefined && 'excerpt' in event) return event.excerpt === '';
  if (event?.type === 'failed-call') return event.reason === '';
  return isOfType(event, 'write', 'sync-begin', 'sync-end', 'delay', 'lookup', 'create', 'remove', 'truncate');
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

/** For a failed check of the data: the last answer to a client that closely follows a write which a stop then left unfinished. */
export function earlyAnswers(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const { records, plan, finding } = run;
  if (finding.property === 'INV-RECOVERS' || finding.property === 'INV-NO-EXCEPTION') return [];
  const clients = hostsOf(plan).slice(plan.cluster.replicaCount);
  const operations = contradictionOf(run);
  const timeOf = ({ place }: ProgramLine): number => records[place]!.atUs;
  // Nothing depends on a file that is never synced or read.
  const lasting = new Set(eventsOf(run, 'sync-begin', 'lookup').map(({ event }) => event.path));
  return eventsOf(run, 'stop').flatMap(({ host, atUs, place: end, event: { cause } }): Moment[] => {
    // Where the check names operations, only the time of their last write before the stop counts.
    const { callUs = 0, returnUs, value } = operations.findLast((each) => each.isWrite && each.callUs <= atUs) ?? {};
    const isWithin = (line: ProgramLine): boolean => timeOf(line) >= callUs && timeOf(line) <= (returnUs ?? Infinity);
    const mayHold = ({ values = [] }: Write): boolean => !value || values.length === 0 || hasValue(values, value);
    if (atUs > (operations.at(-1)?.returnUs ?? Infinity) || (operations.length > 0 && returnUs === undefined))
      return [];
    const start = records.findLastIndex((each, at) => at < end && each.host === host && each.kind === RECORD.start);
    const life = lines.filter((line) => line.host === host && line.place > start && line.place < end);
    const answers = life.filter(isWithin).flatMap((line) => {
      const { event } = line;
      if (event?.type !== 'answer' || REFUSAL.test(event.excerpt)) return [];
      return clients.filter((each) => addressOf(each) === event.address).map((client) => ({ ...line, event, client }));
    });
    const write = unfinishedWrites(life, cause === 'power-loss')
      .filter((each) => lasting.has(each.path) && isWithin(each.line) && mayHold(each))
      .findLast(({ line }) => line.place < (answers.at(-1)?.place ?? 0));
    const answer = write && answers.find(({ place }) => place > write.line.place);
    if (write === undefined || answer === undefined || timeOf(answer) - timeOf(write.line) >= SECOND) return [];
    const step = (place: number) => ({ place, host, kind: 'event', weight: 14, topic: `${place}` }) as const;
    const blame = { mark: 'no fsync yet', path: write.path, values: value ? [value] : [] };
    const text = `answers ${run.nameOf(answer.client)} before that write is synced: ${contentOf(answer.event)}`;
    return [
      { ...step(write.line.place), text: write.line.text, blame },
      { ...step(answer.place), text },
    ];
  });
}
