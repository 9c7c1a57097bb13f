/** Picks from the many writes, syncs and messages of Linux programs (src/linux/steps.ts) those that a crash made matter. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { addressOf } from '../../kernel/packet.ts';
import { contentOf } from '../../linux/steps.ts';
import type { TraceEvent } from '../../sim/events.ts';
import { RECORD } from '../../sim/trace.ts';
import type { ProgramLine } from '../run/story.ts';

const WRITE_CALLS: ReadonlySet<string> = new Set(['write', 'writev', 'pwrite64', 'pwritev', 'pwritev2']);
const ROUTINE: ReadonlySet<TraceEvent['type']> = new Set(['write', 'sync-begin', 'sync-end', 'delay']);

/** Whether a busy server has such events by the thousand. */
export function isRoutine(event: TraceEvent | undefined): boolean {
  return event !== undefined && (ROUTINE.has(event.type) || ('excerpt' in event && event.excerpt === ''));
}

/** The writes of one process lifetime that were still held up at its end, or that no finished sync had covered. */
function unfinishedWrites(lines: readonly ProgramLine[], losesPower: boolean): ProgramLine[] {
  const delayed = new Map<string, ProgramLine>();
  const begunAt = new Map<string, number>();
  const coveredUntil = new Map<string, number>();
  const writes: { readonly line: ProgramLine; readonly path: string; readonly place: number }[] = [];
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
      writes.push({ line: delayed.get(path) ?? line, path, place });
      delayed.delete(path);
    }
  }
  const unsynced = writes.filter(({ path, place }) => losesPower && place > (coveredUntil.get(path) ?? 0));
  return [...unsynced.map(({ line }) => line), ...delayed.values()].sort((one, other) => one.place - other.place);
}

/** The names of the hosts that are not services, by their addresses. */
function clientsOf({ plan: { cluster }, nameOf }: FailedRun): Map<string, string> {
  const count = cluster.clientCount + (cluster.operated ? 2 : 0);
  const hosts = Array.from({ length: count }, (_, at) => cluster.replicaCount + at);
  return new Map(hosts.map((host) => [addressOf(host), nameOf(host)]));
}

/** For each end of a host: the last write that was never durable although a client was answered after it, and that answer. */
export function earlyAnswers(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const clients = clientsOf(run);
  const startedAt = new Map<number, number>();
  return run.records.flatMap(({ kind, host, event: stop }, end): Moment[] => {
    if (kind === RECORD.start) startedAt.set(host, end);
    if (stop?.type !== 'stop') return [];
    const life = lines.filter((line) => line.host === host && line.place > startedAt.get(host)! && line.place < end);
    const answers = life.flatMap(({ place, event }) =>
      event?.type === 'answer' && clients.has(event.address) ? [{ ...event, place }] : [],
    );
    const write = unfinishedWrites(life, stop.cause === 'power-loss').findLast(
      ({ place }) => place < (answers.at(-1)?.place ?? 0),
    );
    if (write === undefined) return [];
    const answer = answers.find(({ place }) => place > write.place)!;
    const step = (place: number, said: string): Moment => ({
      place,
      host,
      kind: 'event',
      text: said,
      weight: 12,
      topic: `${place}`,
    });
    return [
      step(write.place, write.text),
      step(answer.place, `answers ${clients.get(answer.address)} before that write is synced: ${contentOf(answer)}`),
    ];
  });
}
