/** How a stored failure is recognised in a run of another build. */
import { z } from 'zod';
import { readCircumstance } from '../../plan/circumstance.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import type { BundleContent } from '../bundle-form.ts';
import { failureSignature } from '../signature.ts';

/** Older bundles and entries have only the property. */
export const SOUGHT = z.strictObject({
  property: z.string().min(1),
  signature: z.string().optional(),
  function: z.string().optional(),
  circumstance: z.string().optional(),
});

export type Sought = z.output<typeof SOUGHT>;

export function soughtOf({ property, site, args }: Finding): Sought {
  return {
    property,
    signature: failureSignature(property, site),
    function: args['function']?.toString(),
    circumstance: args['circumstance']?.toString(),
  };
}

export function soughtIn({ expected, failure }: BundleContent): Sought {
  if (failure === undefined) return { property: expected.property };
  const { signature, circumstance } = failure;
  return { property: signature.split(' @ ')[0]!, signature, function: failure.function, circumstance };
}

/** Lines move, and the sources may be in another folder. */
export const withoutLines = (text = ''): string => text.replace(/\S*\/(?=\S+\.\w)|:\d+/g, '').trim();

/** No lost write causes the anomalies whose signatures begin so. */
const NO_LOSSES = ['watch ', 'rejected write'].map((name) => failureSignature('INV-WORKLOAD', name));

/** A write that a restart has lost can show as several of a workload's anomalies. Older entries have no circumstance. */
function mayBeLoss({ property, signature = '', circumstance }: Sought): boolean {
  if (property !== 'INV-WORKLOAD' || NO_LOSSES.some((start) => signature.startsWith(start))) return false;
  return readCircumstance(circumstance)?.restart !== 'none';
}

function isAlike(found: Sought, sought: Sought): boolean {
  if (found.property !== sought.property) return false;
  if (sought.signature === undefined) return true;
  if (mayBeLoss(found) && mayBeLoss(sought)) return true;
  if (found.function !== undefined && sought.function !== undefined) return found.function === sought.function;
  return withoutLines(found.signature) === withoutLines(sought.signature);
}

export function soughtFinding({ verdict, findings }: RunResult, sought: Sought): Finding | undefined {
  return verdict === 'failed' ? findings.find((finding) => isAlike(soughtOf(finding), sought)) : undefined;
}
