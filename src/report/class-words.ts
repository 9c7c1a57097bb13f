/** The sentences for the class of a literal variant and for a safe one. Each claims only what the control runs showed. */
import type { Classified, Control, Procedure } from '../plan/classified.ts';

/** `a`, `a and b`, `a, b and c`. */
export function listed(names: readonly string[]): string {
  return names.length < 2 ? (names[0] ?? '') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

const named = (noun: string, names: readonly string[]): string =>
  `${names.length === 1 ? noun : `${noun}s`} ${listed(names)}`;

const STEP_PROPERTY = 'INV-STEP-AS-EXPECTED';

/** What was shown, in one or two sentences that do not repeat the class. */
export function classText(found: Classified): string {
  const { property, faults, guards, controls } = found;
  const together = faults.length === 0 ? '' : ` It takes the ${named('fault', faults)} together.`;
  if (found.class === 'unclassified') return `${property} fails, and a control run gave no result.`;
  if (found.class !== 'product defect') return effectText(found) + together;
  const others = controls.find(({ change }) => change === 'with guards')?.others ?? [];
  const then = others.length === 0 ? 'no property fails' : `the run fails by ${listed(others)} instead`;
  const on = `With the ${named('guard', guards)} on, ${then}.`;
  const cause = found.steps.length === 0 ? '' : ` after ${named('step', found.steps)}`;
  return `${failure(found)}${cause}, but only on a product without a guard. ${on}${together}`;
}

function failure({ property, at }: Classified): string {
  return property === STEP_PROPERTY ? `Step ${at} does not end as expected` : `${property} fails`;
}

function effectText(found: Classified): string {
  const { property, at, steps, controls } = found;
  if (found.class === 'misleading') {
    const what = at !== '' ? `The check in step ${at}` : property.includes('ALERT') ? 'An alert' : 'A reading';
    return `${what} contradicts the true state of the system (${property}).`;
  }
  if (found.class !== 'ineffective') {
    const [verb, it] = steps.length === 1 ? ['breaks', 'it'] : ['break', 'them'];
    const what = property === STEP_PROPERTY ? `step ${at}, which works` : `${property}, which holds`;
    return `${named('Step', steps)} ${verb} ${what} without ${it}.`;
  }
  const hasSteps = controls.some(({ change, names }) => change === 'without steps' && names.length > 0);
  if (property === STEP_PROPERTY) return `${failure(found)}${hasSteps ? ', with or without the steps before it' : ''}.`;
  if (!hasSteps) return `${property} fails before the operator takes any step.`;
  return `${property} fails with the steps, and also when the operator does nothing.`;
}

/** One control and its result, in a line. */
export function controlText({ change, names, outcome, others }: Control, property: string): string {
  const subject = {
    'without steps': ['without the', 'step', 'no other step has begun'],
    'without faults': ['without the', 'fault', 'there is no additional fault'],
    'with guards': ['with the', 'guard', 'no guard is off'],
    'with corrected alerts': ['with the corrected', 'alert', 'there is no corrected alert'],
  } as const;
  const [start, noun, none] = subject[change];
  if (names.length === 0) return none;
  const result = outcome === 'unknown' ? 'no result' : `${property} ${outcome === 'fails' ? 'still fails' : 'holds'}`;
  const beside = others.length === 0 ? '' : ` (other failures: ${others.join(', ')})`;
  return `${start} ${named(noun, names)}: ${result}${beside}`;
}

export function procedureText({ follows, repair }: Procedure): string {
  const whose = follows === 'text' ? "follows the document's text" : 'is a corrected procedure';
  const how = {
    commands: 'repairs with real commands',
    mend: 'uses mend, which removes a fault without showing how',
    none: 'has no repair step',
  }[repair];
  return `${whose} and ${how}`;
}
