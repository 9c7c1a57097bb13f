import type { FaultPlan } from '../plan/plan.ts';
import { type FaultKind, type ParamSpec, wholeOf } from './kind.ts';
import { FAULT_KINDS } from './kind-table.ts';
import type { ZoneName } from './surface.ts';

/** The kind's description, or null for a name that is no kind. `own`: the kinds that a system adds. */
export function faultKind(name: string, own: readonly FaultKind[] = []): FaultKind | null {
  return FAULT_KINDS.find((known) => known.kind === name) ?? own.find((known) => known.kind === name) ?? null;
}

export function faultKindNames(own: readonly FaultKind[] = []): string[] {
  return [...FAULT_KINDS, ...own].map(({ kind }) => kind);
}

/** Stands for any kind that a system adds, so that its hashes do not move when the table grows. */
const OWN_KIND_INDEX = 1_000;

/** The numbers that stand for kinds in traces. Some kinds of a built-in system keep a place, which stored hashes hold. */
const NUMBERED: readonly string[] = FAULT_KINDS.map(({ kind }): string => kind)
  .toSpliced(36, 0, 'process.poison-op')
  .toSpliced(49, 0, 'load.offered', 'process.slow-encoder', 'backup.job-fails', 'config.wrong', 'tls.mismatch')
  .toSpliced(54, 0, 'release.regression', 'load.reads');

export function faultKindIndex(name: string): number {
  const index = NUMBERED.indexOf(name);
  return index < 0 ? OWN_KIND_INDEX : index;
}

/** The fault with every parameter of its kind. */
export function withDefaults(fault: FaultPlan, own?: readonly FaultKind[]): FaultPlan {
  const params = { ...fault.params };
  for (const spec of faultKind(fault.kind, own)?.params ?? []) params[spec.name] ??= spec.default;
  return { ...fault, params };
}

/** A numeric parameter of a fault, or its default. Throws for a name that the kind does not have. */
export function numberParam(fault: FaultPlan, name: string): number {
  return param(fault, name, 'number') as number;
}

/** A parameter out of a closed set, or its default. Throws for a name that the kind does not have. */
export function choiceParam(fault: FaultPlan, name: string): string {
  return param(fault, name, 'choice') as string;
}

function param(fault: FaultPlan, name: string, kind: ParamSpec['kind']): number | string {
  const spec = faultKind(fault.kind)?.params.find(
    (known) => known.name === name && (known.kind === 'number') === (kind === 'number'),
  );
  if (spec === undefined) throw new Error(`fault ${fault.label}: ${fault.kind} has no ${kind} parameter ${name}`);
  return fault.params[name] ?? spec.default;
}

/**
 * What is wrong with a fault of a plan: names the fault, the parameter and the remedy; null when nothing is. Whether
 * its hosts exist is known only to the system that it strikes (see `Nemesis`).
 */
export function validateFault(fault: FaultPlan, own?: readonly FaultKind[]): string | null {
  const place = `fault ${fault.label === '' ? '(without a label)' : fault.label}`;
  if (fault.label === '') return `${place}: label is empty; give each fault a label of its own`;
  const kind = faultKind(fault.kind, own);
  if (kind === null) {
    return `${place}: kind ${fault.kind} is not known; use one of ${faultKindNames(own).join(', ')}`;
  }
  return (
    validateDuration(place, fault, kind) ??
    validateTrigger(place, fault) ??
    validateTarget(place, fault, kind) ??
    validateParams(place, fault, kind)
  );
}

function validateDuration(place: string, fault: FaultPlan, kind: FaultKind): string | null {
  if (!isCount(fault.durationUs)) {
    return `${place}: durationUs is ${fault.durationUs}; give an integer of microseconds from 0`;
  }
  if (kind.lasts === 'instant' && fault.durationUs > 0) {
    return `${place}: durationUs is ${fault.durationUs}, but ${fault.kind} is done at once; set it to 0`;
  }
  if (kind.lasts === 'instant' && fault.endsOn !== undefined) {
    return `${place}: endsOn is given, but ${fault.kind} is done at once; leave it out`;
  }
  if (fault.durationUs === 0 && kind.needsDuration === true) {
    return `${place}: durationUs is 0, but ${fault.kind} needs an end; give microseconds from 1`;
  }
  return null;
}

function validateTrigger(place: string, fault: FaultPlan): string | null {
  const { trigger, endsOn } = fault;
  if (trigger.kind === 'at' && !isCount(trigger.atUs)) {
    return `${place}: trigger.atUs is ${trigger.atUs}; give microseconds from 0`;
  }
  const started = trigger.kind === 'on' ? validateState(`${place}: trigger`, trigger) : null;
  return started ?? (endsOn === undefined ? null : validateState(`${place}: endsOn`, endsOn));
}

/** What is wrong with a trigger by state, or null. */
function validateState(place: string, on: NonNullable<FaultPlan['endsOn']>): string | null {
  if (on.mark === '') return `${place}.mark is empty; name a mark such as view-change-started`;
  if (!isCount(on.nth) || on.nth < 1) return `${place}.nth is ${on.nth}; give an integer from 1 (the first time)`;
  if (!Number.isInteger(on.host) || on.host < -1)
    return `${place}.host is ${on.host}; give a host number, or -1 for any`;
  return isCount(on.delayUs) ? null : `${place}.delayUs is ${on.delayUs}; give microseconds from 0`;
}

function validateTarget(place: string, fault: FaultPlan, kind: FaultKind): string | null {
  const target = fault.target;
  if (target.kind === 'role') {
    if (kind.targets === 'clients') {
      return `${place}: target is the role ${target.role}, but ${fault.kind} hits clients; list their hosts`;
    }
    return isCount(target.index) ? null : `${place}: target.index is ${target.index}; give an integer from 0`;
  }
  if (target.hosts.length === 0) return `${place}: target.hosts is empty; list a host at least`;
  for (const [index, host] of target.hosts.entries()) {
    if (!isCount(host)) return `${place}: target.hosts holds ${host}; give host numbers from 0`;
    if (target.hosts.indexOf(host) !== index) return `${place}: target.hosts names host ${host} twice; name it once`;
  }
  return null;
}

function validateParams(place: string, fault: FaultPlan, kind: FaultKind): string | null {
  const unknown: Record<string, number | string> = { ...fault.params };
  for (const spec of kind.params) {
    delete unknown[spec.name];
    const value = fault.params[spec.name];
    const mistake = value === undefined ? null : validateParam(place, spec, value);
    if (mistake !== null) return mistake;
  }
  const rest = JSON.stringify(unknown);
  if (rest !== '{}') {
    const names = kind.params.map((spec) => spec.name).join(', ');
    return `${place}: ${fault.kind} has no parameter as in ${rest}; it takes ${names === '' ? 'none' : names}`;
  }
  const between = kind.mistake?.(withDefaults(fault, [kind]).params) ?? null;
  return between === null ? null : `${place}: ${between}`;
}

export function validateParam(place: string, spec: ParamSpec, value: number | string): string | null {
  // Which zones there are is the system's to say: see `validateZone`.
  if (spec.kind === 'zone') return null;
  if (spec.kind === 'text') return typeof value === 'string' ? null : `${place}: ${spec.name} is ${value}; give a text`;
  if (spec.kind === 'choice') {
    return typeof value === 'string' && spec.choices.includes(value)
      ? null
      : `${place}: ${spec.name} is ${value}; use one of ${spec.choices.join(', ')}`;
  }
  if (typeof value === 'string' && spec.words.includes(value)) return null;
  const words = spec.words.map((word) => `, or ${word}`).join('');
  return typeof value === 'number' && Number.isInteger(value) && value >= spec.min && value <= spec.max
    ? null
    : `${place}: ${spec.name} is ${value}; give an integer from ${spec.min} to ${spec.max}${words}`;
}

/** What is wrong with the zone that a fault strikes, given or by default, in a system that has these. */
export function validateZone(fault: FaultPlan, zones: readonly ZoneName[]): string | null {
  const spec = faultKind(fault.kind)?.params.find((known) => known.kind === 'zone');
  if (spec === undefined) return null;
  const fit = zones.filter(({ holds }) => holds === 'anything' || spec.holds.includes(holds));
  const names = fit.map((zone) => (spec.takesWholes ? wholeOf(zone) : zone.name));
  const choices = [...new Set(spec.default === 'any' ? ['any', ...names] : names)];
  const place = `fault ${fault.label}`;
  if (choices.length === 0) return `${place}: this system's disks have no zone for ${fault.kind}; take another fault`;
  return validateParam(place, { ...spec, kind: 'choice', choices }, choiceParam(fault, 'zone'));
}

function isCount(value: number): boolean {
  return Number.isInteger(value) && value >= 0;
}
