/** The screen of an entry's failure, for a test runner that shows it as the message of a test. */
import { readBundle } from '../../campaign/storage/bundles/bundle.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { explainRun } from '../../report/explain/explain.ts';
import { screenText } from '../../report/screen/screen.ts';
import { failureScreen } from '../failure-screen.ts';

const UNCHECKED = { tone: 'bad', text: 'No further run has checked what this failure depends on.' } as const;

async function linesOf(path: string, engine: Engine): Promise<string[] | undefined> {
  const { plan, expected } = readBundle(path);
  const outcome = await (await engine.runPlan())(plan, { recording: true });
  const { traceHash } = outcome.result;
  const explanation = traceHash === expected.hash ? explainRun(systemOf(plan), outcome) : null;
  if (explanation === null) return undefined;
  const screen = failureScreen({ path, plan, traceHash, explanation, isExpected: false }, [], UNCHECKED);
  return ['', ...screenText(screen, { colour: false }).trimEnd().split('\n')];
}

/** It costs one run. A screen that cannot be made must not cost the verdict. */
export async function screenOf(path: string, engine: Engine): Promise<string[]> {
  return (
    (await linesOf(path, engine).catch(ignoreUserError)) ?? ['  A second run gave no steps. That command says why.']
  );
}
