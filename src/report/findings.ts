import { MEANINGS } from '../engine/meanings.ts';
import { askSystems, findSystem, systemOf } from '../engine/systems/known.ts';
import { type Finding, type InconclusiveReason, type RunResult, shownArgs } from '../plan/result.ts';
import { durationText, instantText } from './duration.ts';

/** Without a colon, these names would read as the first word of their values. */
const SENTENCE_ARGUMENTS = ['pending', 'problem', 'circumstance', 'printed', 'error', 'hint'];

/** Two systems can use one id for different properties, so the system of the run is asked first. */
function meaningOf(property: string, system = ''): string | undefined {
  const within = (table: Readonly<Record<string, string>>) =>
    Object.hasOwn(table, property) ? table[property] : undefined;
  return (
    within(MEANINGS) ?? within(findSystem(system)?.meanings ?? {}) ?? askSystems(({ meanings }) => within(meanings))
  );
}

const REASON: Readonly<Record<InconclusiveReason, string>> = {
  vacuous: 'what the run is about did not happen, so the run proves nothing',
  undecided: 'something happened that may be a failure, and the run cannot decide it',
  excused: 'the faults made recovery impossible, and an injected fault accounts for every missing copy',
  'out-of-budget': 'the limit of events or of simulated time ended the run first',
  'out-of-model': 'a property failed after a fault had broken an assumption of the model (--unrestricted)',
  crashed: 'the process of this run crashed twice; this says nothing about the system',
  hung: 'firedrill gave the run up after ten times its wall time; this says nothing about the system',
};

/** What a property says when it fails, in a few words; the id itself where nothing is written about it. */
export function propertyMeaning(property: string, system?: string): string {
  return meaningOf(property, system) ?? property;
}

export function reasonMeaning(reason: InconclusiveReason): string {
  return REASON[reason];
}

/** One finding in one line: what failed, when and where it was seen, and the facts that it names. */
export function findingText({ property, site, atUs, args }: Finding, nameOf?: (host: number) => string): string {
  const facts = factsOf(args, nameOf);
  const meaning = meaningOf(property);
  const head = meaning === undefined ? property : `${property}: ${meaning}`;
  return `${head} (${instantText(atUs)} s, ${[site, ...facts].join(', ')})`;
}

/** Why a run ended as it did, in one line; empty for one that passed. */
export function explanation(result: RunResult): string {
  switch (result.verdict) {
    case 'passed':
      return '';
    case 'failed':
      return propertyMeaning(result.property, result.plan.system);
    case 'inconclusive': {
      if (result.isGivenUp) return result.pending;
      const reason = result.reason === '' ? 'without a reason' : reasonMeaning(result.reason);
      const words = result.pending === '' ? reason : `${reason} (${result.pending})`;
      return result.reason === 'excused' && result.certificates.length > 0 ? `${excuseText(result)}: ${words}` : words;
    }
  }
}

/** The faults that excuse a run, each with the hosts and the first op whose copies it took (R11). */
function excuseText({ certificates, plan }: RunResult): string {
  const nameOf = hostNames(plan);
  const faults = [...Map.groupBy(certificates, ({ label }) => label)].map(([label, own]) => {
    const kind = plan.faults.find((fault) => fault.label === label)?.kind ?? 'damage';
    const names = new Set(own.map(({ host }) => nameOf(host)));
    const op = own.find((certificate) => certificate.op > 0)?.op;
    return `${label} (${kind} on ${[...names].join(', ')}${op === undefined ? '' : `, op ${op}`})`;
  });
  return `excused by ${faults.join(' and ')}`;
}

/** `opNumber` reads `op number`. */
function words(name: string): string {
  return name.replace(/Us$/, '').replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

/** Arguments of findings that are numbers of hosts. */
const HOST_ARGUMENTS: readonly string[] = ['replica', 'host', 'leader', 'primary', 'other'];

/** The arguments of a finding in words. With `nameOf`, hosts have the names that they have in the trace. */
export function factsOf(args: Finding['args'], nameOf?: (host: number) => string): string[] {
  return shownArgs(args).map(([name, value]) => {
    const text = factText(name, value, nameOf);
    if (SENTENCE_ARGUMENTS.includes(name)) return `${name}: ${text}`;
    return name === 'replica' && text !== String(value) ? `on ${text}` : `${words(name)} ${text}`;
  });
}

/** The names of a plan's hosts, for {@link findingText}. */
export function hostNames(plan: RunResult['plan']): (host: number) => string {
  const hosts = systemOf(plan).hosts(plan);
  return (host) => hosts[host]?.name ?? `host-${host}`;
}

export function factText(name: string, value: number | string, nameOf?: (host: number) => string): string {
  if (typeof value === 'string') {
    if (nameOf === undefined || name !== 'pending') return value;
    return value.replace(/\breplica (\d+)\b/g, (_, host) => nameOf(Number(host)));
  }
  // A client's id in the protocol is `life * 1024 + host`.
  if (nameOf !== undefined && name === 'client' && value > 0) return `${nameOf(value % 1_024)} (id ${value})`;
  if (nameOf !== undefined && HOST_ARGUMENTS.includes(name) && value >= 0) return nameOf(value);
  return name.endsWith('Us') ? durationText(value) : String(value);
}
