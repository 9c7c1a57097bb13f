/** Which failure a bundle stands for. */
import { systemOf } from '../../cluster/registry/registry.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Accepted } from '../accepted.ts';
import { FAILURE_KEY, type FailureKey, failuresOf } from '../waivers.ts';
import type { RunPlanFunction } from '../worker-protocol.ts';
import { readBundle, readIntact } from './bundle.ts';

/**
 * `explore` names the failure in its bundles, because the system of a test cannot be loaded by a command. Any other
 * bundle is replayed. Where its run has several failures, the first that is not accepted yet is meant.
 */
export async function failureIn(
  path: string,
  accepted: Accepted,
  runPlan: () => Promise<RunPlanFunction>,
): Promise<FailureKey> {
  const named = FAILURE_KEY.safeParse(readIntact(path).content['failure']);
  if (named.success) return named.data;
  const { plan, expected } = readBundle(path);
  if (expected.verdict !== 'failed')
    throw new UserError(`${path}: nothing failed in this run`, 'name the bundle of a failure');
  const { result } = await (await runPlan())(plan, { recording: false });
  if (result.verdict !== 'failed' || result.property !== expected.property)
    throw new UserError(
      `${path}: the run no longer fails with ${expected.property}`,
      'search again, and accept the bundle of a failure that the present code has',
    );
  const failures = failuresOf(systemOf(plan.system), result);
  return (failures.find((each) => accepted.waiverOf(each) === undefined) ?? failures[0]!).key;
}
