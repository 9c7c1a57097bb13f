/** How a stored failure is recognised in a run of another build. */

import { z } from 'zod';
import { systemOf } from '../../../engine/systems/known.ts';
import { faultKind } from '../../../faults/kinds.ts';
import { FAULT_MARK } from '../../../faults/triggers.ts';
import { readCircumstance, writeCircumstance } from '../../../plan/circumstance.ts';
import { type Fact, LAST_POWER_LOSS, LAST_RESTART } from '../../../plan/facts/facts.ts';
import { readFacts } from '../../../plan/finding-facts.ts';
import { allNamesOf } from '../../../plan/former-names/findings.ts';
import { fileOfOffset } from '../../../plan/own-code.ts';
import type { Finding, RunResult } from '../../../plan/result.ts';
import { failureSignature, readSignature } from '../../known-failures/signature.ts';
import type { BundleContent } from '../../storage/bundle-form.ts';

const STORED = z.strictObject({
  property: z.string().min(1),
  signature: z.string().optional(),
  function: z.string().optional(),
  circumstance: z.string().optional(),
  /** The operations, promises and last restart that every measured run with the failure had, as in "answers: trim". */
  checks: z.array(z.string()).optional(),
});

type Stored = z.output<typeof STORED>;

/** Older bundles and entries have only the property. */
export type Sought = Omit<Stored, 'signature'> & { readonly site?: string | undefined };

export const SOUGHT = STORED.transform(
  ({ signature, ...rest }): Sought =>
    signature === undefined ? rest : { ...rest, site: readSignature(signature).site },
);

export function storedSought({ property, site, ...rest }: Sought): Stored {
  return { property, signature: site === undefined ? undefined : failureSignature(property, site), ...rest };
}

export function soughtOf({ property, site, args }: Finding): Sought {
  const facts = readFacts(args);
  return { property, site, function: facts.function, circumstance: facts.circumstance };
}

/** Whether faults have taken effect in this run of a workload, but none has ended a node, and no last restart has come. */
export function isWithoutRestart({ plan, reached, facts }: RunResult): boolean {
  const { hasWorkload, faults } = systemOf(plan);
  const names = reached.flatMap(([mark]) => (mark.startsWith(FAULT_MARK) ? mark.slice(FAULT_MARK.length) : []));
  const kinds = names.map((name) => faultKind(name, faults));
  const sparesNodes = kinds.every((kind) => kind !== null && !kind.stops && !kind.restarts);
  return hasWorkload === true && kinds.length > 0 && sparesNodes && !facts?.hasLastRestart;
}

/** Only a wrong answer says by itself whether it needs a restart. For other failures, these runs with it may show that. */
export function withCircumstance(sought: Sought, failures: readonly RunResult[]): Sought {
  if (sought.property === 'INV-WORKLOAD' || !failures.every(isWithoutRestart)) return sought;
  return { ...sought, circumstance: writeCircumstance({ restart: 'none' }) };
}

/** A failure may need an option without naming it, as a loss may need `trim`, or the power loss at the end of a run. */
export function withChecks(sought: Sought, failures: readonly RunResult[]): Sought {
  // The promises of a workload are those about an operation.
  const isNeeded = ({ kind, name, operation }: Fact['comparisons']): boolean =>
    kind === 'promise'
      ? sought.property === (operation === '' ? 'INV-RECOVERS' : 'INV-WORKLOAD')
      : kind === 'answers' || (kind === 'recovery' && [LAST_RESTART, LAST_POWER_LOSS].includes(name));
  const [first = [], ...others] = failures.map(({ facts }) =>
    (facts?.comparisons ?? []).filter(isNeeded).map(({ kind, name }) => `${kind}: ${name}`),
  );
  const checks = [...new Set(first)].filter((check) => others.every((each) => each.includes(check))).sort();
  return checks.length === 0 ? sought : { ...sought, checks };
}

export function soughtIn({ expected, failure }: BundleContent): Sought {
  if (failure === undefined) return { property: expected.property };
  return { ...readSignature(failure.signature), function: failure.function, circumstance: failure.circumstance };
}

/** Lines move, and the sources may be in another folder. */
export const withoutLines = (text = ''): string => text.replace(/\S*\/(?=\S+\.\w)|:\d+/g, '').trim();

/** The anomalies in which something is missing or old. Any other, such as a value that is there twice, is another failure. */
const LOSSES = [
  'lost',
  'stale ',
  'diverged',
  'replicas differ',
  'not linearizable',
  'G-single',
  'read goes back',
  'commit goes back',
  'deleted key is back',
  'trimmed entry is back',
  'ended lease is back',
  'resurrected message',
  'lease ends early',
  'two holders',
  'revision falls',
  'revision repeats',
];

/** A write that a restart has lost can show as several of a workload's anomalies. Older entries have no circumstance. */
function mayBeLoss({ property, site = '', circumstance }: Sought): boolean {
  if (property !== 'INV-WORKLOAD' || !LOSSES.some((start) => site.startsWith(start))) return false;
  return readCircumstance(circumstance)?.restart !== 'none';
}

/** An offset is another one in each build. */
const hasName = ({ function: name }: Sought): boolean => name !== undefined && fileOfOffset(name) === undefined;

function isAlike(found: Sought, sought: Sought): boolean {
  return (mayBeLoss(found) && mayBeLoss(sought)) || hasSameSite(found, sought);
}

function hasSameSite(found: Sought, sought: Sought): boolean {
  if (found.property !== sought.property) return false;
  if (sought.site === undefined) return true;
  if (hasName(found) && hasName(sought)) return found.function === sought.function;
  return withoutLines(found.site) === withoutLines(sought.site);
}

export function soughtFinding({ verdict, findings }: RunResult, sought: Sought): Finding | undefined {
  const isSought = (finding: Finding): boolean => isAlike(soughtOf(finding), sought);
  return verdict === 'failed' ? findings.find((each) => allNamesOf(each).some(isSought)) : undefined;
}

/** For a run with the sought finding: whether it also has the stored symptom, and as before with or without a restart. */
export function isSameSymptom({ findings }: RunResult, sought: Sought): boolean {
  const restartOf = ({ circumstance }: Sought) => readCircumstance(circumstance)?.restart;
  const isSame = (found: Sought): boolean => {
    const restarts = [restartOf(found), restartOf(sought)];
    const isAsBefore = restarts.includes(undefined) || (restarts[0] === 'none') === (restarts[1] === 'none');
    return hasSameSite(found, sought) && isAsBefore;
  };
  return findings.flatMap(allNamesOf).map(soughtOf).some(isSame);
}
