/** The sentences for the class of a literal variant and for a safe one. Each claims only what the control runs showed. */
import type { Advice, Classified, Control, Judgement, Procedure } from '../plan/classified.ts';
import { listText } from '../plan/count-text.ts';

const named = (noun: string, names: readonly string[]): string =>
  `${names.length === 1 ? noun : `${noun}s`} ${listText(names)}`;

const STEP_PROPERTY = 'INV-STEP-AS-EXPECTED';

/** What was shown, in a few sentences that do not repeat the class. */
export function classText(found: Classified): string {
  const { property, faults } = found;
  const second = faults.length === 0 ? '' : ` This happens only together with the ${named('fault', faults)}.`;
  const together = second + guardText(found);
  switch (found.class) {
    case 'harmful':
    case 'harmful with a second fault':
      return harmText(found) + together;
    case 'product defect':
      return defectText(found) + together;
    case 'misleading':
      return `${readingText(found)} (${property}).${together}`;
    case 'ineffective':
      return futileText(found) + together;
    default:
      return `${property} fails, and a control run gave no result.`;
  }
}

function failure({ property, at }: Classified): string {
  return property === STEP_PROPERTY ? `Step ${at} does not end as expected` : `${property} fails`;
}

function harmText({ property, at, steps, worse }: Classified): string {
  if (worse !== undefined)
    return `${property} also fails without the steps, but they break ${listText(worse)} as well.`;
  const [verb, it] = steps.length === 1 ? ['breaks', 'it'] : ['break', 'them'];
  const what = property === STEP_PROPERTY ? `the check in step ${at}, which passes` : `${property}, which holds`;
  return `${named('Step', steps)} ${verb} ${what} without ${it}.`;
}

function defectText(found: Classified): string {
  const { steps, guards } = found;
  const cause = steps.length === 0 ? '' : ` through ${named('step', steps)}`;
  const off = `the ${named('guard', guards)} ${guards.length === 1 ? 'is' : 'are'} off`;
  return `${failure(found)}${cause}, but only while ${off}. With all guards on, the run passes.`;
}

/** What the guards that are off have to do with a failure that is no defect of the product. */
function guardText({ class: name, guards, controls }: Classified): string {
  if (guards.length === 0 || name === 'product defect') return '';
  const others = controls.find(({ change }) => change === 'with guards')?.others ?? [];
  const then =
    others.length === 0
      ? 'the corrected steps pass without that protection'
      : `with all guards on the run fails by ${listText(others)} instead`;
  return ` It needs the ${named('guard', guards)} to be off, but ${then}.`;
}

/** What happens and what that rests on, or why it is no finding. */
export function judgedText({ standing, reasons = [], happens = '', cites = [] }: Partial<Judgement> & Advice): string {
  if (standing !== 'finding') return reasons.join(' ');
  return [happens, ...cites.map((source) => `Source: ${source}`)].join(' ').trim();
}

/** Whether a failure says something about the document, and why not. */
export function standingText({ standing, reasons }: Judgement): string {
  if (standing === 'finding') return 'This is a finding about the document.';
  return `This is no finding about the document (${standing}). ${reasons.join(' ')}`;
}

function readingText({ property, site, at, state }: Classified): string {
  if (property === 'INV-ALERT-FIRES') return 'An alert stays silent during the incident';
  if (property === 'INV-ALERT-CLEARS') return 'An alert goes on firing after the corrected alert has cleared';
  if (property === 'INV-NO-FALSE-ALERT') return 'An alert fires without its incident';
  if (site === 'passes-during-outage') return `Step ${at} reports health during the outage: ${state}`;
  if (site === 'fails-when-healthy') return `Step ${at} reports an outage of a healthy system`;
  return 'What the operator reads off differs from the true state';
}

function futileText(found: Classified): string {
  const { property, state, controls } = found;
  const idle = controls.find(({ change, names }) => change === 'without steps' && names.length > 0);
  if (property === STEP_PROPERTY) return `${failure(found)}${idle ? ', with or without the steps before it' : ''}.`;
  if (idle === undefined) return `${property} fails before the operator takes any step.`;
  const [withSteps, without] =
    state === idle.state ? ['', ''] : [state, idle.state].map((text) => text && ` (${text})`);
  return `${property} fails with the steps${withSteps}, and also without them${without}.`;
}

/** One control and its result, in a line. */
export function controlText({ change, names, outcome, others }: Control, property: string): string {
  const subject = {
    'without steps': ['without the', 'step', 'no other step has begun'],
    'without faults': ['without the', 'fault', 'there is no additional fault'],
    'with guards': ['with the', 'guard', 'no guard is off'],
    'with corrected alerts': ['with the corrected', 'alert', 'there is no corrected alert'],
    'with corrected steps': ['with the corrected steps and without the', 'guard', 'no guard is off'],
    'to the end': ['to the end of the run, with the', 'step', 'no step has begun'],
    'to the end without steps': ['to the end of the run, without the', 'step', 'no step has begun'],
  } as const;
  const [start, noun, none] = subject[change];
  if (names.length === 0) return none;
  const result = outcome === 'unknown' ? 'no result' : `${property} ${outcome === 'fails' ? 'still fails' : 'holds'}`;
  const beside = others.length === 0 ? '' : ` (other failures: ${others.join(', ')})`;
  return `${start} ${named(noun, names)}: ${result}${beside}`;
}

export function procedureText({ follows, repair }: Procedure): string {
  const whose = {
    text: "follows the document's text",
    correction: 'is a corrected procedure',
    own: 'has steps that are not taken from a runbook',
  }[follows];
  const how = {
    commands: 'repairs with real commands',
    mend: 'uses mend, which removes a fault without showing how',
    none: 'has no repair step',
  }[repair];
  return `${whose} and ${how}`;
}
