/** What cannot run on real processes at all. */
import type { RunPlan } from '../../../plan/plan.ts';
import { refusePlanted } from '../../../plan/planted.ts';
import { UserError } from '../../../plan/user-error.ts';
import type { SystemDefinition } from '../../../system/definition/programs.ts';
import { programsOf } from '../../../system/definition/programs-form.ts';
import { isServerPart } from '../../../system/definition/servers.ts';
import { stepsOf } from '../../../system/definition/startup.ts';

const BY_HAND = '`firedrill report --format text` lists the faults and the requests, for repeating them by hand';
const AS_COMMAND = `give the same program as a \`command\`, and search for the failure again; or ${BY_HAND}`;

function notSupported(what: string, remedy = BY_HAND): never {
  throw new UserError(`confirm: ${what} not supported`, remedy);
}

/** `definition` is undefined for a built-in model, a protocol and a Maelstrom node. */
export function requireSupported(definition: SystemDefinition | undefined, plan: RunPlan): SystemDefinition {
  if (definition === undefined) notSupported(`${plan.system} is not a system of \`defineSystem\`, and others are`);
  const { services, workload, outside, jobs } = definition;
  const parts = [...Object.values(services), workload?.adapter ?? [], ...stepsOf(definition).map(([, step]) => step)];
  const programs = parts.flatMap(programsOf);
  if (programs.some(({ pod }) => pod !== undefined)) notSupported('Kubernetes is', AS_COMMAND);
  if (programs.some(({ image }) => image !== undefined) || Object.keys(jobs ?? {}).length > 0)
    notSupported('container images are', AS_COMMAND);
  if (workload === undefined) notSupported('a system without a `workload` is');
  if (outside !== undefined || Object.values(services).some(isServerPart))
    notSupported('outside APIs, and servers such as postgres(), are');
  for (const key of ['localhost', 'instances', 'sqlite'] as const)
    if (programs.some((program) => program[key] !== undefined)) notSupported(`the option \`${key}\` is`);
  refusePlanted(plan, 'confirm');
  if (plan.settings?.['release']) notSupported('a run that begins with another release is');
  return definition;
}
