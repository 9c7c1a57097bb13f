import { countText, listText } from '../plan/count-text.ts';
import type { Danger, Drill, DrilledStep } from '../plan/drilled.ts';
import type { DrillView } from './drill-model.ts';
import { propertyMeaning } from './findings.ts';

/** `replay` gives the command that replays a bundle. */
export function drillView(drill: Drill, replay: (bundle: string) => string): DrillView {
  const { scenario, title, lost } = drill;
  const steps = drill.seeds.length === 0 ? [] : drill.steps;
  const dangers = steps.flatMap(({ id, dangers: own }) => own.map((danger) => ({ step: id, danger })));
  dangers.sort((one, other) => Number(other.danger.harm) - Number(one.danger.harm));
  const firstLost = `which say nothing about the procedure. The first: ${lost[0]?.split('\n')[0]}`;
  return {
    scenario,
    title,
    extent: extentText(drill),
    steps: steps.map((step) => ({
      id: step.id,
      script: step.script,
      role: roleText(step),
      runs: step.runs,
      dangerousWhen: step.dangers.map(({ mistake, harm }) => (harm ? mistake : `${mistake} (no repair)`)).join(', '),
    })),
    dangers: dangers.map(({ step, danger }) => ({
      step,
      text: dangerText(danger, drill.system),
      counterexample: counterexampleText(step, danger),
      typed: danger.counterexample.steps.map(({ on, script }) => `${on}$ ${script}`).join('\n'),
      replay: danger.counterexample.bundle === null ? '' : replay(danger.counterexample.bundle),
    })),
    lost: lost.length === 0 ? '' : `firedrill itself failed in ${countText(lost.length, 'run')}, ${firstLost}`,
  };
}

/** What leaving the step out has shown. */
function roleText({ role, property, against, runsWithout }: DrilledStep): string {
  switch (role) {
    case 'necessary':
      return `necessary (${property === 'INV-STEP-AS-EXPECTED' ? 'a later step fails' : property})`;
    case 'protective':
      return `protective against ${listText(against)} (${property})`;
    case 'no effect seen':
      return `no effect seen in ${countText(runsWithout, 'run')}`;
    case 'not tried':
      return 'not tried';
  }
}

const isFault = (mistake: Danger['mistake']): boolean =>
  mistake === 'a fault comes first' || mistake === 'a fault ends first';

function dangerText({ mistake, how, property, harm, noticedBy }: Danger, system: string): string {
  const done = `When the step is ${mistake}${mistake === 'skipped' ? '' : ` (${how})`}`;
  const when = isFault(mistake) ? `When the step runs after ${how}` : done;
  const effect = harm
    ? `${property} fails: ${propertyMeaning(property, system)}`
    : `${property} fails, as it does when the operator does nothing`;
  const noticed = noticedBy === '' ? '' : ` Step ${noticedBy} notices it, so the operator must also ignore that step.`;
  return `${when}, ${effect}.${noticed}`;
}

function counterexampleText(step: string, { mistake, counterexample }: Danger): string {
  const { seed, faults, steps, isSmallest } = counterexample;
  const kind = isSmallest ? 'Smallest counterexample' : 'Counterexample (the budget ended before it was fully reduced)';
  const typed = steps.map(({ id, script }) => {
    if (script === 'true') return `${id} (skipped)`;
    return id === step && !isFault(mistake) ? `${id} (${mistake})` : id;
  });
  return `${kind}: seed ${seed}; faults ${faults.join(', ') || 'none'}; steps ${typed.join(', ')}.`;
}

function extentText({ runs, seeds, isComplete, problem }: Drill): string {
  const where = seeds.length < 2 ? `seed ${seeds[0]}` : `seeds ${seeds[0]}..${seeds.at(-1)}`;
  const done = seeds.length === 0 ? 'Nothing was varied.' : `${countText(runs, 'run')} on ${where}.`;
  if (problem !== '') return `${done} The drill stopped because ${problem}.`;
  return isComplete ? done : `${done} The budget ended before all variations had run.`;
}
