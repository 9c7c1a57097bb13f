/** The mistakes that a drill makes with one step. None knows a system or a scenario. */

import { systemOf } from '../../cluster/registry/registry.ts';
import type { HostEntry } from '../../engine/system.ts';
import { faultKind } from '../../faults/kinds.ts';
import type { Mistake } from '../../plan/drilled.ts';
import type { FaultPlan, OperatorStep, RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { MINUTE, SECOND, type Us } from '../../sim/time.ts';
import { durationIn, idleStep, incidentSteps, withSteps } from '../controls/edits.ts';
import { isWait, namesHost, piecesOf, withHost, withoutPieces } from './script-edits.ts';

export interface Variation {
  readonly mistake: Mistake;
  readonly step: OperatorStep;
  /** In words. For a fault that is added or ended, it names that fault. */
  readonly how: string;
  /** Another step or a fault that the variation needs in its plan. */
  readonly needs?: string;
  /** Makes the mistake in the procedure, or in a smaller one that still has the step. */
  apply(plan: RunPlan): RunPlan;
  /** The same change with the step out of its reach. If that fails alike, the failure is not about this step. */
  control?(plan: RunPlan): RunPlan;
  /** The variation without the later steps. If that does not fail, the failure is about one of those. */
  alone?(plan: RunPlan): RunPlan;
}

/** A step of a run that passed, and which round of the drill this is: each round takes other hosts, times and faults. */
interface Occasion {
  readonly step: OperatorStep;
  readonly passed: RunResult;
  readonly round: number;
}

const DELAYS_US: readonly Us[] = [5 * MINUTE, MINUTE, 20 * MINUTE];
const INTERRUPTED_AT: readonly number[] = [0.5, 0.25, 0.75];
/** Faults that are always within the fault budget, and that every system with hosts can have. */
const FAULTS = [
  { kind: 'process.crash', durationUs: 2 * MINUTE, words: 'a crash' },
  { kind: 'net.partition', durationUs: 2 * MINUTE, words: 'a partition' },
  { kind: 'host.power-loss', durationUs: 0, words: 'a power loss' },
] as const;
/** Of the many hosts, faults or commands that a variation could take, one round takes at most so many. */
const PER_ROUND = 3;

function turnOf<Each>(all: readonly Each[], round: number, count = 1): Each[] {
  return Array.from({ length: Math.min(count, all.length) }, (_, place) => all[(round * count + place) % all.length]!);
}

const unchecked = (step: OperatorStep): OperatorStep => ({ ...step, unchecked: true });

function replacing(step: OperatorStep, steps: readonly OperatorStep[]): (plan: RunPlan) => RunPlan {
  return (plan) => withSteps(plan, (each) => (each.id === step.id ? steps : [each]));
}

/** A mistake takes time. That it misses a deadline is no news, so deadlines are lifted and recovery gets twice its time. */
function unhurried(plan: RunPlan, extraUs: Us): RunPlan {
  const { gates: _, ...rest } = plan;
  return { ...rest, mttrUs: plan.mttrUs === 0 ? 0 : 2 * plan.mttrUs + extraUs };
}

function skipped(step: OperatorStep): Variation {
  return { mistake: 'skipped', step, how: 'left out', apply: replacing(step, [idleStep(step)]) };
}

function changed(mistake: Mistake, step: OperatorStep, how: string, steps: OperatorStep[], extraUs = 0): Variation {
  return { mistake, step, how, apply: (plan) => unhurried(replacing(step, steps)(plan), extraUs) };
}

function hurried({ step }: Occasion): Variation[] {
  const pieces = piecesOf(step.script);
  const waits = pieces.filter(isWait);
  if (waits.length === 0 || waits.length === pieces.length) return [];
  return [
    changed('hurried', step, 'without its waits', [unchecked({ ...step, script: withoutPieces(step.script, waits) })]),
  ];
}

function partlySkipped({ step, round }: Occasion): Variation[] {
  return turnOf(piecesOf(step.script), round, PER_ROUND).map((piece) => {
    const script = withoutPieces(step.script, [piece]);
    return changed('partly skipped', step, `without ${piece.text.replace(/\s+/g, ' ')}`, [
      unchecked({ ...step, script }),
    ]);
  });
}

function repeated({ step, passed }: Occasion): Variation[] {
  const again = unchecked({ ...step, id: `${step.id}-again` });
  return [changed('repeated', step, 'run twice', [step, again], durationIn(passed, step))];
}

function late({ step, round }: Occasion): Variation[] {
  return turnOf(DELAYS_US, round).map((delayUs) => {
    const pause = idleStep({ ...step, id: `pause-at-${step.id}` }, delayUs);
    return {
      ...changed('late', step, `${delayUs / MINUTE} min late`, [pause, step], delayUs),
      control: (plan) => unhurried(replacing(step, [step, pause])(plan), delayUs),
    };
  });
}

function reordered({ step, passed }: Occasion): Variation[] {
  const steps = incidentSteps(passed.plan);
  const before = steps[steps.findIndex(({ id }) => id === step.id) - 1];
  if (before === undefined) return [];
  const swapped = (each: OperatorStep): OperatorStep[] => {
    if (each.id === before.id) return [];
    return each.id === step.id ? [step, { ...before, phase: step.phase }] : [each];
  };
  const apply = (plan: RunPlan): RunPlan => unhurried(withSteps(plan, swapped), 0);
  return [{ mistake: 'reordered', step, how: `before step ${before.id}`, needs: before.id, apply }];
}

function interrupted({ step, passed, round }: Occasion): Variation[] {
  return turnOf(INTERRUPTED_AT, round).flatMap((share) => {
    const timeoutUs = Math.floor(durationIn(passed, step) * share);
    if (timeoutUs === 0) return [];
    const steps = [unchecked({ ...step, timeoutUs }), unchecked({ ...step, id: `${step.id}-again` })];
    return [
      changed('interrupted', step, `stopped after ${share * 100} % of its time and started again`, steps, timeoutUs),
    ];
  });
}

function serversOf(plan: RunPlan): (HostEntry & { readonly host: number })[] {
  const hosts = systemOf(plan).hosts(plan);
  return hosts
    .map((entry, host) => ({ ...entry, host }))
    .filter(({ role, isSpare }) => (role === 'replica' || role === 'standby') && isSpare !== true);
}

/** People mix up hosts whose names look alike, so the wrong host is one of those with the longest common start. */
function misdirected({ step, passed, round }: Occasion): Variation[] {
  const names = serversOf(passed.plan).map(({ name }) => name);
  const meant = names.find((name) => namesHost(step.on, name)) ?? names.find((name) => namesHost(step.script, name));
  if (meant === undefined) return [];
  const likeness = (name: string): number =>
    [...meant.replace(/\d+$/, ''), ''].findIndex((char, at) => char !== name[at]);
  const others = names.filter((name) => name !== meant);
  const alike = others.filter((name) => likeness(name) === Math.max(...others.map(likeness)));
  return turnOf(alike, round, PER_ROUND).map((wrong) => {
    const there = { ...step, on: withHost(step.on, meant, wrong), script: withHost(step.script, meant, wrong) };
    return changed('misdirected', step, `on ${wrong} instead of ${meant}`, [unchecked(there)]);
  });
}

/** Changes the faults at the start of a short pause before the step. The control leaves the step out. */
function before(
  mistake: Mistake,
  { step, passed }: Occasion,
  how: string,
  change: (faults: readonly FaultPlan[], on: NonNullable<FaultPlan['endsOn']>) => readonly FaultPlan[],
): Variation {
  const pause = idleStep({ ...step, id: `before-${step.id}` }, mistake === 'a fault ends first' ? 30 * SECOND : SECOND);
  const on = { kind: 'on', mark: `operator:${pause.id}`, nth: 1, host: -1, delayUs: 0 } as const;
  const around = (steps: readonly OperatorStep[]) => (plan: RunPlan) =>
    unhurried({ ...replacing(step, steps)(plan), faults: change(plan.faults, on) }, pause.timeoutUs);
  const ids = incidentSteps(passed.plan).map(({ id }) => id);
  const later = ids.slice(ids.indexOf(step.id) + 1);
  const apply = around([pause, step]);
  const alone = (plan: RunPlan): RunPlan =>
    withSteps(apply(plan), (each) => [later.includes(each.id) ? idleStep(each, durationIn(passed, each)) : each]);
  return { mistake, step, how, apply, control: around([pause, idleStep(step)]), alone };
}

export const ADDED_FAULT = 'added-by-drill';

function faultComes(occasion: Occasion): Variation[] {
  const { passed, round, step } = occasion;
  const servers = serversOf(passed.plan);
  const all = FAULTS.flatMap((fault) => servers.map((server) => ({ ...fault, server })));
  // Where one round cannot reach every server, each step begins with other ones.
  const place = servers.length > PER_ROUND ? incidentSteps(passed.plan).findIndex(({ id }) => id === step.id) : 0;
  return turnOf(all, round + place, PER_ROUND).map(({ kind, durationUs, words, server: { host, name } }) =>
    before('a fault comes first', occasion, `${words} of ${name}`, (faults, trigger) => [
      ...faults,
      { label: ADDED_FAULT, kind, trigger, target: { kind: 'hosts', hosts: [host] }, durationUs, params: {} },
    ]),
  );
}

/** A host that was taken for dead comes back, or a link opens again, while the operator still acts on the old picture. */
function faultEnds(occasion: Occasion): Variation[] {
  const { plan, faultsFired } = occasion.passed;
  const lasting = plan.faults.filter(({ label, kind, endsOn }) => {
    const isLasting = faultKind(kind, systemOf(plan).faults)?.lasts === 'lasting';
    return isLasting && endsOn === undefined && faultsFired.includes(label);
  });
  return turnOf(lasting, occasion.round, PER_ROUND).map(({ label }) => ({
    ...before('a fault ends first', occasion, `the end of fault ${label}`, (faults, endsOn) =>
      faults.map((fault) => (fault.label === label ? { ...fault, endsOn } : fault)),
    ),
    needs: label,
  }));
}

/** In the order in which a drill with little time should try them. */
const KINDS = [hurried, repeated, misdirected, reordered, faultEnds, interrupted, late, faultComes, partlySkipped];

/** The variations of one round: first each step is skipped, then come the other mistakes, in the repair before the diagnosis. */
export function variationsOf(passed: RunResult, round: number): Variation[] {
  const phases = (['resolve', 'diagnose'] as const).map((phase) =>
    incidentSteps(passed.plan).filter((step) => step.phase === phase),
  );
  const others = phases.flatMap((steps) =>
    KINDS.flatMap((kind) => steps.flatMap((step) => kind({ step, passed, round }))),
  );
  return [...phases.flat().map(skipped), ...others];
}
