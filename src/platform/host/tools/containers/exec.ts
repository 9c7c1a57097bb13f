import type { Machine } from '../../../../sim/host/machine.ts';
import { type CommandResult, ok } from '../../command.ts';
import type { Call } from '../../tool.ts';

/**
 * `kubectl exec` and `docker exec`. A container sees what its host sees, but its server is process 1, which ends on TERM
 * and, as the first process of a namespace, is spared a KILL from within.
 */
export function execIn({ args, fleet }: Call, machine: Machine, argv: readonly string[]): CommandResult {
  const killing = /^kill (?:-(?:SIG)?(?:15|TERM|(9|KILL)) )?1$/.exec(argv.join(' '));
  if (killing === null) return { ...ok(''), exec: { host: machine.name, argv } };
  if (killing[1] === undefined) {
    fleet.stopping?.(machine, `${args.name} ${args.operands[0]} -- kill 1`);
    if (fleet.runtime.terminate?.(machine) !== true) machine.stop('exit');
  }
  return ok('');
}
