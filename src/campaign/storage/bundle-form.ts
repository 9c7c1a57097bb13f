/** What a bundle holds. Commands and `explore` both write it. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { System } from '../../engine/system.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { maskedBesidePlans, publishedWithSum } from '../../plan/publishing/data.ts';
import { withholdsText } from '../../plan/publishing/mode.ts';
import { keepWhole } from '../../plan/publishing/private.ts';
import type { Published } from '../../plan/publishing/text.ts';
import type { SeenTree } from '../../plan/real-files.ts';
import type { RunResult } from '../../plan/result.ts';
import { tiesOf } from '../../plan/tied.ts';
import type { FailureKey } from '../known-failures/failure-key.ts';
import { type Project, publishedProject } from '../project.ts';

/** Version of the bundle's own form; the plan in it has its own. */
export const BUNDLE_VERSION = 1;

/** What a replay of a plan must give. All of it follows from the plan. */
export interface Fingerprint {
  readonly hash: string;
  readonly verdict: string;
  readonly property: string;
  readonly events: number;
  /** The hash along the way (`RunResult.traceCheckpoints`), to find the first difference. */
  readonly checkpoints: readonly number[];
}

export interface BundleContent {
  readonly version: typeof BUNDLE_VERSION;
  /** What ran it: firedrill's version with its build, and Node's with its `v`. */
  readonly firedrill: string;
  readonly node: string;
  /** Of a system with Linux programs: `System.environment`. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Why another machine may give another run. Absent if there is no such reason. */
  readonly tiedToMachine?: readonly string[];
  /** What Linux programs have seen of the real files, in this run and in those before it. */
  readonly files?: readonly SeenTree[];
  readonly plan: RunPlan;
  readonly expected: Fingerprint;
  /** The failure for which `explore` wrote it, as `firedrill accept` records it. */
  readonly failure?: FailureKey;
  /** Only of a user's system. */
  readonly project?: Project;
  /** Its explanation and the nodes' output, as src/report/account.ts describes them. */
  readonly account?: unknown;
  /** The file lacks the text of programs. On the machine that wrote it, readers get that from the private place. */
  readonly isTextWithheld?: true;
}

export function bundleContent(result: RunResult, firedrill: string, node: string, system?: System): BundleContent {
  const { plan, traceHash, verdict, property, events, traceCheckpoints } = result;
  const expected = { hash: traceHash, verdict, property, events, checkpoints: traceCheckpoints };
  const { environment, realFiles } = system ?? {};
  const ties = environment ? tiesOf(result) : [];
  const machine = { ...(environment && { environment }), ...(ties.length > 0 && { tiedToMachine: ties }) };
  const files = environment && realFiles && { files: realFiles.seen() };
  return { version: BUNDLE_VERSION, firedrill, node, ...machine, plan, expected, ...files };
}

/** The text of a bundle file. The checksum covers everything else in it: its values, not their layout or line ends. */
export function bundleText(given: BundleContent): Published {
  const whole = maskedBesidePlans(given);
  const isWithheld = withholdsText() && !isBuiltIn(given.plan.system);
  const shown = isWithheld
    ? { ...whole, project: whole.project && publishedProject(whole.project), isTextWithheld: true }
    : whole;
  const sumOf = (content: object): { checksum: string } => {
    const checksum = checksumOf(content);
    if (isWithheld) keepWhole(checksum, JSON.stringify(whole));
    return { checksum };
  };
  return publishedWithSum(shown, sumOf, 1);
}

export function checksumOf(content: object): string {
  return createHash('sha256').update(JSON.stringify(content)).digest('hex');
}

/** Where a run's bundle goes: the first eight digits of the hash keep two plans of one seed apart. */
export function bundlePath(reports: string, { plan, traceHash }: Pick<RunResult, 'plan' | 'traceHash'>): string {
  const name =
    plan.trial === undefined ? `${plan.scenario}-${plan.variant}` : plan.scenario.replace(/(-swarm)?$/, '-races');
  return join(reports, 'runs', `${name}-${plan.derived ?? plan.seed}-${traceHash.slice(0, 8)}.json`);
}

/** A shrunk plan can have the hash of its original, whose bundle it must not replace. */
export const shrunkPath = (path: string): string => path.replace(/\.json$/, '-shrunk.json');
