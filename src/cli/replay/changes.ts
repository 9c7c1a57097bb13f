/** What has changed since a bundle was written: firedrill, Node, the user's programs, or other files of the machine. */
import { activeConfig } from '../../campaign/active-config.ts';
import {
  builtBy,
  environmentChanges,
  isOtherBuild,
  isOtherNode,
  serverChanges,
} from '../../campaign/storage/bundles/built-by.ts';
import type { BundleContent } from '../../campaign/storage/bundles/bundle.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { findSystem } from '../../engine/systems/known.ts';
import { plainText } from '../../report/plain-text.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { lacksFirstRun, machineFiles } from './one-run.ts';

/** Whether something is known to differ from the bundle's run, so that another run is no sign of nondeterminism. */
export function isChanged(bundle: BundleContent, { versions }: Engine): boolean {
  // The digest of the user's system comes from its first run. Without that, only firedrill and Node can be compared.
  const system = findSystem(bundle.plan);
  const isOther =
    system && lacksFirstRun(system)
      ? !bundle.firedrill.startsWith(builtBy(versions, '')) || isOtherNode(bundle, versions)
      : isOtherBuild(bundle, versions);
  return isOther || hasOtherConfig(bundle) || machineFiles().differences().length > 0;
}

/** A key such as `timeoutMs` changes a run with faults, but not the first run, from which a system has its digest. */
function hasOtherConfig({ project }: BundleContent): boolean {
  const present = activeConfig()?.files ?? {};
  return Object.entries(project?.configFiles ?? {}).some(
    ([name, digest]) => present[name]?.startsWith(digest) === false,
  );
}

export function tellChanges(bundle: BundleContent, engine: Engine, out: CommandOutput, namesPack: boolean): void {
  const files = machineFiles();
  const changes = [
    ...(bundle.tiedToMachine ?? []).map((reason) => `the bundle's run is tied to its machine, because ${reason}`),
    ...serverChanges(bundle, engine.versions),
    ...environmentChanges(bundle),
    ...files.differences(bundle.environment),
    ...(namesPack ? files.notice() : []),
  ];
  for (const change of changes) out.stderr(`${plainText(change)}\n`);
}
