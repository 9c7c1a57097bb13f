/** What became of an acknowledged value: who answered, which disks had it, and what removed its last copy. */
import type { FailedRun, Moment } from '../../engine/narrator.ts';
import { addressOf } from '../../programs/kernel/packet.ts';
import { listText } from '../../report/explain/words.ts';
import { secondsText } from '../../report/explanation.ts';
import type { DurableCopy, OperationEvent } from '../../sim/events.ts';
import { SECOND } from '../../sim/time.ts';
import { callText, changesFile } from './damage.ts';
import { pathOf } from './file-moments.ts';
import { contradictionOf } from './notes.ts';
import type { ProgramLine } from './story.ts';

const WEIGHT = 17;

export interface Life {
  readonly value: string;
  readonly write: Pick<OperationEvent, 'client' | 'node' | 'callUs' | 'returnUs'>;
  readonly copies: readonly DurableCopy[];
}

/** The byte after a value may happen to be a digit. */
const holds = ({ event }: ProgramLine, value: string): boolean =>
  event !== undefined && 'values' in event && event.values.some((each) => each.startsWith(value));

function momentAt({ records }: FailedRun, atUs: number, host: number, text: string, details: string[]): Moment {
  const place = records.findLastIndex((record) => record.atUs <= atUs);
  return { place, atUs, host, kind: 'event', text, details, weight: WEIGHT, topic: `${host} ${text}` };
}

/** Of the last acknowledged write before the operation that contradicts it, or else of the first value that the finding names. */
export function lifeIn(run: FailedRun): Life | undefined {
  const { records, finding } = run;
  const earlier = contradictionOf(run)
    .slice(0, -1)
    .findLast(({ isWrite }) => isWrite);
  const value = earlier?.value ?? /\bv\d{3,}\b/.exec(String(finding.args['problem']))?.[0];
  const life = records.find(({ event }) => event?.type === 'value-life' && event.value === value)?.event;
  const outcome = records.find(({ event }) => event?.type === 'outcome' && event.isOk && event.value === value);
  if (life?.type !== 'value-life' || outcome?.event?.type !== 'outcome') return undefined;
  return {
    ...life,
    write: { client: outcome.host, node: life.node, callUs: outcome.event.callUs, returnUs: outcome.atUs },
  };
}

/** A node that had written the value without a durable copy, with what it did next. */
function unsyncedOn(run: FailedRun, own: readonly ProgramLine[], { value }: Life, untilUs: number): Moment[] {
  const timeOf = ({ place }: ProgramLine): number => run.records[place]!.atUs;
  const write = own.findLast((line) => timeOf(line) <= untilUs && line.event?.type === 'write' && holds(line, value));
  if (write === undefined) return [];
  const later = own.filter((line) => line.place > write.place && timeOf(line) <= untilUs);
  const isOfFile = (line: ProgramLine): boolean => pathOf(line) === pathOf(write) && line.event?.type !== 'write';
  const peers = [...Array(run.plan.cluster.replicaCount).keys()].map(addressOf);
  const sends = ({ event }: ProgramLine): boolean =>
    event?.type === 'send' || (event?.type === 'answer' && peers.includes(event.address));
  const next = later.filter((line) => isOfFile(line) || line.event?.type === 'restart' || sends(line));
  const calls = [write, ...next.filter((line, at) => !sends(line) || at === 0 || !sends(next[at - 1]!)).slice(0, 4)];
  const text = `writes ${value}, which is not durable here when it is acknowledged`;
  return [
    momentAt(
      run,
      timeOf(write),
      write.host,
      text,
      calls.map((call) => callText(run, call)),
    ),
  ];
}

function lastCopy(run: FailedRun, lines: readonly ProgramLine[], { value, copies }: Life, failedUs: number): Moment[] {
  const left = copies.filter(({ fromUs, untilUs = Infinity }) => fromUs <= failedUs && untilUs > failedUs);
  const ended = copies.filter(
    ({ host, untilUs = Infinity }) => untilUs <= failedUs && !left.some((copy) => copy.host === host),
  );
  const last = ended.toSorted((one, other) => one.untilUs! - other.untilUs!).at(-1);
  if (last === undefined) return [];
  const { host, path, untilUs = 0, endedBy } = last;
  const call = lines.findLast(
    (line) =>
      line.host === host &&
      run.records[line.place]!.atUs <= untilUs &&
      changesFile(line) &&
      line.text.includes(path) &&
      line.event?.type !== 'sync-begin',
  );
  const which = left.length === 0 ? 'the last' : "this node's";
  const text = `${which} durable copy of ${value} ends${endedBy ? ` with the ${endedBy} of` : ' in'} ${path}`;
  const isOwn = call !== undefined && untilUs - run.records[call.place]!.atUs < SECOND;
  return [momentAt(run, untilUs, host, text, isOwn ? [callText(run, call)] : [])];
}

/** The steps end with the wrong answer, and the last copy may outlast it. A key's old value rightly goes in a compaction. */
function laterEnd(run: FailedRun, lines: readonly ProgramLine[], life: Life): string[] {
  if (run.finding.site.startsWith('not linearizable') && life.copies.every(({ endedBy }) => endedBy !== 'truncation'))
    return [];
  return lastCopy(run, lines, life, run.finding.atUs).flatMap(({ host, text, details = [] }) => [
    `later, on ${run.nameOf(host)}, ${text}`,
    ...details,
  ]);
}

/** Empty if the values of the workload are not visible on the disks. */
export function valueLife(run: FailedRun, lines: readonly ProgramLine[]): Moment[] {
  const life = lifeIn(run);
  if (life === undefined) return [];
  const { value, write, copies } = life;
  const failedUs = contradictionOf(run).at(-1)!.returnUs ?? run.finding.atUs;
  const nodes = [...Array(run.plan.cluster.replicaCount).keys()];
  const answer = lines.findLast(({ event, place }) => {
    const { atUs } = run.records[place]!;
    return (
      event?.type === 'answer' &&
      event.address === addressOf(write.client) &&
      atUs >= write.callUs &&
      atUs <= write.returnUs!
    );
  });
  const answeredUs = answer === undefined ? write.returnUs! : run.records[answer.place]!.atUs;
  const holdersAt = (atUs: number): number[] =>
    nodes.filter((node) =>
      copies.some(({ host, fromUs, untilUs = Infinity }) => host === node && fromUs <= atUs && untilUs > atUs),
    );
  const namesOf = (hosts: readonly number[]): string => listText(hosts.map(run.nameOf)) || 'no disk';
  const holders = holdersAt(answeredUs);
  const lacking = nodes.filter((node) => !holders.includes(node));
  const later = lacking.flatMap(
    (node) => copies.find(({ host, fromUs }) => host === node && fromUs > answeredUs && fromUs <= failedUs) ?? [],
  );
  const details = [
    ...later.map(
      ({ host, fromUs, path }) => `it becomes durable on ${run.nameOf(host)} at ${secondsText(fromUs)}, in ${path}`,
    ),
    `at ${secondsText(failedUs)} its bytes are durable on ${namesOf(holdersAt(failedUs))}`,
    ...(holdersAt(failedUs).length > 0 && holdersAt(run.finding.atUs).length === 0 ? laterEnd(run, lines, life) : []),
  ];
  const host = answer?.host ?? nodes.find((node) => run.nameOf(node) === write.node) ?? write.client;
  const acknowledged = momentAt(
    run,
    answeredUs,
    host,
    `acknowledges ${value}, which is now durable on ${namesOf(holders)}`,
    details,
  );
  // A minority may always be late.
  const late = 2 * holders.length > nodes.length ? [] : lacking;
  const unsynced = late.flatMap((node) =>
    unsyncedOn(
      run,
      lines.filter((line) => line.host === node),
      life,
      answeredUs,
    ),
  );
  return [...unsynced, acknowledged, ...lastCopy(run, lines, life, failedUs)];
}
