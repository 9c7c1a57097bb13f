/** Reads the operations of a workload from a recorded run, and condenses them for the views. */
import { isOfWatch } from '../../engine/histories/workloads/attempt.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { mainFinding } from '../../plan/same-failure.ts';
import type { OperationEvent, OutcomeEvent } from '../../sim/events.ts';
import {
  type ClientHistory,
  type ClientOperation,
  ENDINGS,
  type Ending,
  isContradicting,
  type Leadership,
} from '../clients/history.ts';
import { failedRun, type Recorded } from '../explain/explain.ts';
import { cut } from '../explain/words.ts';
import { hostNames } from '../findings.ts';
import { plainText } from '../plain-text.ts';
import type { TraceModel } from '../trace-model.ts';

const OPERATIONS_MAX = 2_000;
const TEXT_MAX = 300;
const INTERVALS_MAX = 120;
/** Clients send four times a second by default, so a shorter interval would show gaps where nothing is wrong. */
const INTERVAL_US_MIN = 250_000;
/** The grid of the latencies, whose rows are logarithmic. */
const [COLUMNS, ROWS_A_DECADE] = [200, 8];

type States = Pick<TraceModel, 'states' | 'hosts' | 'virtualUs'>;

function endingOf({ isOk, isProgress, isUnknown }: OutcomeEvent): Ending {
  if (isOk) return isProgress ? 'written' : 'answered';
  return isUnknown ? 'unknown' : 'not-done';
}

function contradictionIn(recorded: Recorded): (OperationEvent & { readonly atUs: number })[] {
  const system = systemOf(recorded.result.plan);
  const finding = mainFinding(system, recorded.result);
  const events = (finding && system.narrator?.contradiction?.(failedRun(system, recorded, finding))) ?? [];
  return events.map((event) => {
    const { atUs } = recorded.records.findLast((record) => record.event === event)!;
    return { ...event, atUs };
  });
}

/** In the order of their calls. Polls and actions say nothing about the service, so they count only in a contradiction. */
export function operationsOf(recorded: Recorded): ClientOperation[] {
  const { plan } = recorded.result;
  if (!systemOf(plan).hasWorkload) return [];
  const nameOf = hostNames(plan);
  const all = recorded.records.flatMap(({ event, host, atUs, text }): ClientOperation[] => {
    if (event?.type !== 'outcome' || event.op === 'action' || isOfWatch(event)) return [];
    const words = text.slice(text.indexOf(': ') + 2);
    return [
      {
        client: nameOf(host),
        callUs: event.callUs,
        endUs: atUs,
        ending: endingOf(event),
        text: words,
        label: event.label,
      },
    ];
  });
  for (const { client: host, callUs, returnUs, isWrite, words: text, label, number, atUs } of contradictionIn(
    recorded,
  )) {
    const client = nameOf(host);
    const isSame = (each: ClientOperation): boolean =>
      each.client === client &&
      each.callUs === callUs &&
      !isContradicting(each) &&
      (returnUs === null ? each.text.startsWith(text) : each.endUs === returnUs);
    // A client may have several operations under way, and a checker may show only a part of an answer.
    const alike = all.filter(isSame);
    const known = alike.find((each) => each.text.startsWith(text)) ?? alike[0];
    const ending = returnUs === null ? 'unknown' : isWrite ? 'written' : 'answered';
    if (known === undefined) all.push({ client, callUs, endUs: returnUs ?? atUs, ending, text, label, number });
    else Object.assign(known, { number, text, label });
  }
  return all.sort((one, other) => one.callUs - other.callUs);
}

/** `timesUs` are those of the failure's steps. */
export function condensed(all: readonly ClientOperation[], trace: States, timesUs: readonly number[]): ClientHistory {
  const endUs = all.reduce((last, each) => Math.max(last, each.endUs), trace.virtualUs);
  const intervalUs = Math.max(1, Math.ceil(endUs / INTERVALS_MAX / INTERVAL_US_MIN)) * INTERVAL_US_MIN;
  const answers = Array.from({ length: Math.floor(endUs / intervalUs) + 1 }, () => ENDINGS.map(() => 0));
  const latencies = new Map<string, ClientHistory['latencies'][number]>();
  let lastWriteUs = -1;
  for (const { callUs, endUs: atUs, ending } of all) {
    answers[Math.floor(atUs / intervalUs)]![ENDINGS.indexOf(ending)]!++;
    const row = Math.floor(Math.log10(atUs - callUs + 1) * ROWS_A_DECADE);
    latencies.set(`${Math.floor((callUs / endUs) * COLUMNS)} ${row} ${ending}`, [callUs, atUs - callUs, ending]);
    if (ending === 'written') lastWriteUs = Math.max(lastWriteUs, atUs);
  }
  return {
    count: all.length,
    operations: nearest(all, [...timesUs, lastWriteUs, ...all.filter(isContradicting).map(({ callUs }) => callUs)]),
    lastWriteUs,
    answers,
    intervalUs,
    latencies: [...latencies.values()],
    commits: commitsOf(trace, intervalUs, answers.length),
    leaders: leadersOf(trace),
  };
}

const shown = (text: string): string => plainText(cut(text, TEXT_MAX));

function nearest(all: readonly ClientOperation[], timesUs: readonly number[]): ClientOperation[] {
  const centres = timesUs.map((us) => all.findLastIndex(({ callUs }) => callUs <= us));
  const distances = all.map((each, place) =>
    isContradicting(each) ? -1 : Math.min(...centres.map((centre) => Math.abs(place - centre))),
  );
  const byDistance = [...all.keys()].sort((one, other) => distances[one]! - distances[other]!);
  const places = byDistance.slice(0, OPERATIONS_MAX).sort((one, other) => one - other);
  return places.map((place, at) => {
    const skipped = place - (places[at - 1] ?? -1) - 1;
    const { text, label } = all[place]!;
    return { ...all[place]!, text: shown(text), label: label?.map(shown), ...(skipped > 0 && { skipped }) };
  });
}

function leadersOf({ states, hosts, virtualUs }: States): Leadership[] {
  const leaders: Leadership[] = [];
  const open = new Map<number, { toUs: number }>();
  for (const { host, atUs, isPrimary, status } of states) {
    const leads = isPrimary && status !== 'down';
    if (leads && !open.has(host)) {
      leaders.push({ node: hosts[host]?.name ?? '', fromUs: atUs, toUs: virtualUs });
      open.set(host, leaders.at(-1)!);
    } else if (!leads && open.has(host)) {
      open.get(host)!.toUs = atUs;
      open.delete(host);
    }
  }
  return leaders;
}

function commitsOf({ states, hosts }: States, intervalUs: number, count: number): ClientHistory['commits'] {
  const all = hosts.map(({ name }) => ({ node: name, numbers: new Array<number>(count).fill(-1) }));
  for (const { host, atUs, commit, status } of states)
    all[host]?.numbers.fill(status === 'down' ? -1 : commit, Math.floor(atUs / intervalUs));
  return all.filter(({ numbers }) => numbers.some((commit) => commit > 0));
}
