/** Replays a plan once, and makes the schedule of that run. */
import { activeConfig } from '../../campaign/active-config.ts';
import { readConfig } from '../../campaign/config.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { mainFinding } from '../../plan/same-failure.ts';
import { Listener } from '../../replicated/confirm/recording/listener.ts';
import { hostsOf, type Recorded, scheduleOf } from '../../replicated/confirm/recording/schedule-of.ts';
import type { Expected, Schedule } from '../../replicated/confirm/schedule.ts';
import type { RunOutcome } from '../../scenarios/run.ts';
import { runPlan } from '../../scenarios/selection/run-any.ts';
import type { Watcher } from '../../scenarios/watcher.ts';
import { definitionOf } from '../../system/definition/clusters.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import type { ProgramsSubject } from '../../system/run/programs-subject.ts';

export async function definitionOfPlan(plan: RunPlan): Promise<SystemDefinition | undefined> {
  const file = activeConfig()?.file;
  const found = file === undefined ? undefined : (await readConfig(file)).find(({ name }) => name === plan.system);
  return found && definitionOf(found, plan);
}

/** What is played if the plan gives another run than that of its bundle, in which the property `before` has failed. */
export function otherRunText(before: string, { property, site }: Expected): string {
  const how = property === before ? `still violates ${property}` : `now violates ${property}, unlike the bundle's run`;
  return [
    `  The plan was simulated again. It ${how}, and fails the check "${site}".\n`,
    "  The real runs play this new run, so their result is not added to the bundle's report.\n",
  ].join('');
}

export interface Replayed {
  readonly outcome: RunOutcome;
  /** Only of a run that has failed. */
  schedule(): Schedule;
}

export async function replay(plan: RunPlan, definition: SystemDefinition): Promise<Replayed> {
  let heard: Omit<Recorded, 'finding'> | undefined;
  const ignore = (): void => {};
  const watcher: Watcher = {
    built({ subject }) {
      const listener = new Listener(subject as ProgramsSubject);
      heard = { listener, hosts: hostsOf(listener, definition) };
    },
    monitored: ignore,
    hired: ignore,
    commandBegins: ignore,
    commandPrints: ignore,
    commandEnds: ignore,
  };
  const outcome = await runPlan(plan, { recording: true, watcher });
  const finding = mainFinding(systemOf(plan), outcome.result)!;
  return { outcome, schedule: () => scheduleOf({ ...heard!, finding }, definition, activeConfig()!.file) };
}
