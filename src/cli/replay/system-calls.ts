import { systemOf } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { shownCall } from '../../report/recording/calls.ts';

interface Part {
  readonly fromUs: number | null;
  readonly untilUs: number | null;
  readonly node: number | null;
}

export function isWithin({ fromUs, untilUs, node }: Part, atUs: number, host: number): boolean {
  return atUs >= (fromUs ?? 0) && atUs <= (untilUs ?? Infinity) && host === (node ?? host);
}

/** A listener for a run that puts the system calls within a part of it into `lines`. */
export function collectCalls(
  plan: RunPlan,
  part: Part,
  lines: string[],
): (line: string, atUs: number, host: number) => void {
  if (systemOf(plan).environment === undefined)
    throw new UserError(`--strace: ${plan.system} has no Linux program`, 'use --raw to see the records of its trace');
  return (line, atUs, host) => {
    if (isWithin(part, atUs, host)) lines.push(shownCall(line));
  };
}
