/** Picks from the many writes, syncs and messages of Linux programs (src/linux/steps.ts) those that a crash made matter. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { RECORD } from '../../sim/trace.ts';
import type { ProgramLine } from '../run/story.ts';

const WRITE = /^writes \d+ bytes to (\/.*)$/;
const DELAYED_WRITE = /^thread \d+ is delayed .* before its p?write\w* of (\/.*)$/;
const SYNC = /^(begins to sync|has synced) (\/.*)$/;
const ANSWER = /^answers ([a-z][\w.-]*): /;

/** Lines that a busy server has by the thousand. */
export const ROUTINE =
  /^(writes \d+ bytes to|begins to sync|has synced) \/|^thread \d+ is delayed |^(answers|sends to) \S+: \d+ bytes$/;

const pathOf = ({ text }: ProgramLine): string | undefined => (WRITE.exec(text) ?? DELAYED_WRITE.exec(text))?.[1];

/** The writes of one process lifetime that were still held up at its end, or that no finished sync had covered. */
function unfinishedWrites(lines: readonly ProgramLine[], losesPower: boolean): ProgramLine[] {
  const delayed = new Map<string, ProgramLine>();
  const begunAt = new Map<string, number>();
  const coveredUntil = new Map<string, number>();
  const writes: { readonly line: ProgramLine; readonly place: number }[] = [];
  for (const line of lines) {
    const path = pathOf(line);
    const [, step, synced = ''] = SYNC.exec(line.text) ?? [];
    if (step === 'begins to sync') begunAt.set(synced, line.place);
    else if (step !== undefined) coveredUntil.set(synced, begunAt.get(synced) ?? 0);
    // A file that is renamed may be synced under its new name, so nothing is said about it.
    else if (line.text.startsWith('renames ')) coveredUntil.set(line.text.split(' ')[1]!, line.place);
    else if (path !== undefined && !WRITE.test(line.text)) delayed.set(path, line);
    else if (path !== undefined) {
      writes.push({ line: delayed.get(path) ?? line, place: line.place });
      delayed.delete(path);
    }
  }
  const unsynced = writes.filter(({ line, place }) => losesPower && place > (coveredUntil.get(pathOf(line)!) ?? 0));
  return [...unsynced.map(({ line }) => line), ...delayed.values()].sort((one, other) => one.place - other.place);
}

/** For each end of a host: the last write that was never durable although a client was answered after it, and that answer. */
export function earlyAnswers({ records, plan, nameOf }: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const services = Array.from({ length: plan.cluster.replicaCount }, (_, host) => nameOf(host));
  const answersClient = ({ text }: ProgramLine): boolean =>
    ANSWER.test(text) && !services.includes(ANSWER.exec(text)![1]!);
  const startedAt = new Map<number, number>();
  return records.flatMap(({ kind, host, text }, end): Moment[] => {
    if (kind === RECORD.start) startedAt.set(host, end);
    if (kind !== RECORD.crash || !text.startsWith('process ends')) return [];
    const life = lines.filter((line) => line.host === host && line.place > startedAt.get(host)! && line.place < end);
    const answers = life.filter(answersClient);
    const write = unfinishedWrites(life, text.endsWith('power-loss')).findLast(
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
      step(answer.place, answer.text.replace(ANSWER, 'answers $1 before that write is synced: ')),
    ];
  });
}
