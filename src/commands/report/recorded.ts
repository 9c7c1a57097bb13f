/** The report of a bundle's recording. It needs neither the system nor its scenarios. */

import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { firedrill, storedVariables } from '../../campaign/project.ts';
import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { runTitle } from '../../plan/run-name.ts';
import type { ReportModel } from '../../report/model.ts';
import type { MutantFate } from '../../report/mutant-table.ts';
import type { SavedRun } from '../../report/recording/load.ts';
import type { SavedScenario } from '../../report/recording/saved.ts';
import { RANDOM } from '../../scenarios/selection/scenario-source.ts';
import { ReportAssembly } from './assemble.ts';
import type { AssemblyContext } from './context.ts';
import { reportRun } from './run.ts';

function contextOf(bundle: BundleContent, scenario: SavedScenario | undefined): AssemblyContext {
  const { plan, project, node } = bundle;
  const { commit = UNKNOWN_COMMIT, dirty = false } = project ?? {};
  const random = plan.variant === 'swarm' ? { ...RANDOM, id: plan.scenario, system: plan.system } : undefined;
  const entry = scenario?.entry ?? random;
  return {
    source: { plan: () => plan },
    entries: new Map(entry && [[plan.scenario, entry]]),
    pages: { page: () => scenario?.page ?? null },
    firedrill: firedrill(storedVariables(project)),
    origin: (source) => ({ firedrill: bundle.firedrill, node, commit, dirty, source }),
  };
}

export async function recordedModel(
  saved: SavedRun,
  path: string,
  mutants: readonly MutantFate[],
  otherBuild: string | undefined,
): Promise<ReportModel> {
  const { bundle, result, summary } = saved;
  const { isExpected, listings } = summary.account;
  const { subject, detail, scenario } = saved.report();
  const context = contextOf(bundle, scenario);
  const run = reportRun(result.plan, {
    ...result,
    expected: isExpected,
    signature: summary.account.signature,
    explanation: summary.meaning,
    wallMs: 0,
    bundle: path,
    replay: commandFor('replay', path, context.firedrill),
  });
  const assembly = new ReportAssembly(context, subject);
  assembly.add(run);
  const title = runTitle(bundle.plan);
  const model = await assembly.model({ kind: 'bundle', title, source: path, mutants }, async () => ({
    run,
    ...detail,
    ...(otherBuild && { otherBuild }),
  }));
  return { ...model, ...(listings && { listings }) };
}
