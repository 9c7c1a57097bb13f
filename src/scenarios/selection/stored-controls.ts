/** The results of the control runs of the shipped literal variants: `scenarios/<system>/controls.json`. */
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import type { Classified, Judgement } from '../../plan/classified.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { SCENARIO_ROOT } from '../format/files.ts';
import type { Grounds } from '../format/grounds.ts';

/** `digest` names the experiment that the class belongs to, and `judged.digest` the grounds of the standing. */
interface Stored extends Classified {
  readonly digest: string;
  readonly judged: Judgement & { readonly digest: string };
}

/** By the id of the scenario. */
type StoredControls = Readonly<Record<string, Stored>>;

/** @public */
export function controlsPath(system: string): string {
  return `${SCENARIO_ROOT}${system}/controls.json`;
}

/** @public */
export function readControls(system: string): StoredControls {
  const path = controlsPath(system);
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
}

/**
 * Covers what a scenario says about its incident and its steps. It leaves out the model's code and trace hashes, which
 * move far more often than a class does. CI runs the controls again to catch a class that has moved with the model.
 @public */
export function digestOf(plan: RunPlan): string {
  const { profile, seed, settings, faults, operator, alerts, guardsOff, properties, mttrUs, gates, deployment } = plan;
  const said = [profile, seed, settings, faults, operator, alerts, guardsOff, properties, mttrUs, gates, deployment];
  const setting = [plan.expectedFailure?.property, plan.cluster.replicaCount, plan.cluster.clientCount, plan.workload];
  return hash('sha256', JSON.stringify([said, setting])).slice(0, 16);
}

/** Leaves out the advice, which decides no standing. @public */
export function groundsDigest({ happens: _happens, correction: _correction, ...decisive }: Grounds): string {
  return hash('sha256', JSON.stringify(decisive)).slice(0, 16);
}

/**
 * Looks up the class of a literal variant, given its plan for any seed. The result has the standing too, if that was computed
 * from these `grounds`. Reads each system's file once.
 */
export function storedClasses(): (
  planOf: (seed: number) => RunPlan,
  grounds?: Grounds,
) => (Classified & Partial<Judgement>) | undefined {
  const files = new Map<string, StoredControls>();
  return (planOf, grounds) => {
    const { system, scenario } = planOf(1);
    const file = files.get(system) ?? readControls(system);
    files.set(system, file);
    if (!Object.hasOwn(file, scenario)) return undefined;
    const { digest, judged, ...classified } = file[scenario]!;
    if (digest !== digestOf(planOf(classified.seed))) return undefined;
    if (grounds === undefined || judged?.digest !== groundsDigest(grounds)) return classified;
    return { ...classified, standing: judged.standing, reasons: judged.reasons };
  };
}
