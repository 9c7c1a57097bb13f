import { isUserError, UserError } from '../../plan/user-error.ts';
import { adapterName, clientNames, partsOf } from '../../system/definition/hosts.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { type Parts, runnableOf } from '../../system/prepare/prepare.ts';
import { runBaseline } from '../../system/prepare/system.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { NOT_LOADED } from './messages.ts';
import { adapterOf, runtimeOf } from './placement.ts';

/** Any other error may come from the absence of the cluster. */
const CERTAIN = new RegExp(`^${NOT_LOADED}(SyntaxError|.*Cannot find (package|module))`);

/** A cluster of Linux programs may need a minute to boot. So a JavaScript adapter is first loaded on a host of its own. */
export async function requireLoadableAdapter(parts: Parts): Promise<void> {
  const { definition, programs } = parts;
  const { workload } = definition;
  if (workload === undefined || runtimeOf(adapterOf(definition)) === 'none') return;
  if (!programs.flat().some(({ command }) => command !== undefined)) return;
  const host = clientNames(workload)[0]!;
  const client = programs[partsOf(definition).findIndex(([name]) => name === host)]![0]!;
  const hosts = [[{ ...client, restart: 'no' as const, args: [...client.args!, 'only-load'] }]];
  const alone: SystemDefinition = { services: { [host]: [] }, faults: [], finalRestart: false, durationMs: 1_000 };
  const runnable = runnableOf({
    ...parts,
    name: 'adapter-alone',
    definition: alone,
    general: alone,
    hosts,
    servers: [],
    outside: undefined,
  });
  const run = await runBaseline(runnable).catch((error) => {
    if (!isUserError(error)) throw error;
  });
  // What is missing after a denial, such as a stand-in for an addon, may not be needed on the real node.
  if (!run || new UnsupportedUses().addRun(run.result).list.length > 0) return;
  const problem = run.subject.evidence.logs(0).find((line) => CERTAIN.test(line));
  if (problem === undefined) return;
  throw new UserError(
    `workload: ${adapterName(workload)} ${problem}`,
    'correct the file, or install its packages in the root or in a folder above it',
  );
}
