/**
 * Decides whether a failed literal variant is a finding about its document. A scenario cannot declare that: it states its
 * grounds, and they are compared here with the plan, the run and the controls.
 */
import { STRUCK_MARK } from '../../faults/triggers.ts';
import type { Classified, Judgement } from '../../plan/classified.ts';
import { compilePattern } from '../../plan/pattern.ts';
import type { FaultPlan, OperatorStep, RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { loadRuleSet } from '../../platform/alerts/rule-file.ts';
import { ruleFiles } from '../format/files.ts';
import type { Grounds } from '../format/grounds.ts';
import { incidentSteps, startOf } from './edits.ts';

/** The value of `symptoms` for planned work, such as an upgrade, to which its section always applies. */
const PLANNED = 'none';

/** Words of a command that a reason quotes. */
const QUOTED_MAX = 8;

export function judge(grounds: Grounds, failed: RunResult, found: Classified): Judgement {
  const errors = [...inapplicable(grounds, failed), ...departures(grounds, failed.plan, found)];
  const doubts = [...undocumented(grounds, failed.plan), ...timedFaults(failed, found)];
  if (grounds.purpose !== undefined) doubts.push(`The harm is the step's stated purpose. ${grounds.purpose}`);
  if (found.class === 'unclassified') doubts.push('A control run gave no result.');
  const standing = errors.length > 0 ? 'operator-error' : doubts.length > 0 ? 'what-if' : 'finding';
  return { standing, reasons: [...errors, ...doubts] };
}

function inapplicable({ symptoms, checks = [] }: Grounds, failed: RunResult): string[] {
  const stated = symptoms === undefined || symptoms === PLANNED ? '' : ` (${symptoms})`;
  const unmet = (what: string): string[] => [`The run does not show that the section applies${stated}: ${what}.`];
  if (checks.length > 0) {
    const missing = checks.flatMap((check) =>
      'alert' in check ? silentAlerts([check.alert], failed) : unmetStep(check.step, check.match ?? [], failed),
    );
    return missing.length === 0 ? [] : unmet(missing.join(', and '));
  }
  if (symptoms === PLANNED) return [];
  const paging = failed.plan.operator?.onAlerts ?? [];
  if (paging.length === 0) return unmet('the scenario has no check and no alert for it');
  return silentAlerts(paging, failed).flatMap(unmet);
}

/** Empty if one of the alerts fires at the moment when the operator begins. */
function silentAlerts(ids: readonly string[], failed: RunResult): string[] {
  const startUs = startOf(failed);
  if (startUs < 0) return ['the operator never begins'];
  const fires = failed.alerts.some(
    ({ id, firingUs, resolvedUs }) =>
      ids.includes(id) && firingUs <= startUs && (resolvedUs < 0 || resolvedUs > startUs),
  );
  return fires ? [] : [`${ids.join(' or ')} does not fire when the operator begins`];
}

function unmetStep(step: string, patterns: readonly string[], { commands }: RunResult): string[] {
  const record = commands.findLast((each) => each.step === step);
  if (record === undefined) return [`step ${step} does not run`];
  if (!record.asExpected) return [`step ${step} does not end as expected`];
  const missing = patterns.find((pattern) => !compilePattern(pattern)(record.stdout + record.stderr));
  return missing === undefined ? [] : [`step ${step} does not show "${missing}"`];
}

function departures(grounds: Grounds, plan: RunPlan, found: Classified): string[] {
  const { departs, printed, names = {}, rule, observers = [] } = grounds;
  const reasons = departs === undefined ? [] : [departs];
  // A wrong reading needs the step that reads it. Any other failure must not need a step of ours.
  const isReading = (step: string): boolean => found.class === 'misleading' && step === found.at;
  const ours = found.steps.filter((step) => (rule !== undefined || observers.includes(step)) && !isReading(step));
  if (ours.length > 0) reasons.push(`The failure needs step ${ours.join(' and ')}, which the document does not have.`);
  if (printed !== undefined) {
    const renamed = Object.entries(names).reduce((text, [from, to]) => text.replaceAll(from, () => to), printed);
    const steps = incidentSteps(plan).filter(({ id }) => !observers.includes(id));
    const typed = rule === undefined ? steps.map(({ script }) => script).join('\n') : expressionOf(rule, plan);
    reasons.push(...difference(wordsOf(renamed), wordsOf(typed)));
  }
  return reasons.length === 0 ? [] : [`The steps are not the document's. ${reasons.join(' ')}`];
}

function expressionOf(id: string, { system, alerts }: RunPlan): string {
  const { groups } = loadRuleSet(ruleFiles(system, alerts?.files));
  return groups.flatMap(({ rules }) => rules).find((rule) => rule.id === id)?.exprText ?? '';
}

/** The words of commands, without comments and without what only lays them out. */
export function wordsOf(commands: string): string[] {
  return commands
    .replaceAll(/(^|\s)#.*$/gm, '')
    .replaceAll(/\\\n|;/g, ' ')
    .replaceAll(/[()]/g, ' $& ')
    .split(/\s+/)
    .filter((word) => word !== '');
}

function difference(printed: readonly string[], typed: readonly string[]): string[] {
  const longer = printed.length > typed.length ? printed : typed;
  const at = longer.findIndex((_, index) => printed[index] !== typed[index]);
  if (at < 0) return [];
  const quote = (words: readonly string[]): string =>
    at < words.length ? `"${words.slice(at, at + QUOTED_MAX).join(' ')}"` : 'nothing more';
  return [`Where the document has ${quote(printed)}, the scenario has ${quote(typed)}.`];
}

function undocumented(grounds: Grounds, plan: RunPlan): string[] {
  const { departs, purpose, printed, observers = [], cites = [], assumes } = grounds;
  const repairs = incidentSteps(plan).filter(({ id, phase }) => phase === 'resolve' && !observers.includes(id));
  const isCompared = printed !== undefined || (repairs.length > 0 && repairs.every(isPublished));
  // A user's system runs its real code, which is the source of its behaviour.
  const isCited = cites.length > 0 || plan.cluster.operated === true;
  if (assumes !== undefined) return [`The failure rests on an assumption. ${assumes}`];
  // A scenario that admits to being no finding need not quote or cite.
  if (departs !== undefined || purpose !== undefined) return [];
  return [
    ...(isCompared ? [] : ['The steps were not compared with a document.']),
    ...(isCited ? [] : ['The scenario cites no source for the behaviour of the model.']),
  ];
}

/** Whether every command of the step was read from a Markdown runbook. A line `NAME=VALUE` only fills a placeholder. */
function isPublished({ script, places = [] }: OperatorStep): boolean {
  const isOwn = (line: string): boolean => wordsOf(line).length > 0 && !/^\s*\w+=("[^"]*"|'[^']*'|\S*)\s*$/.test(line);
  return places.length > 0 && script.split('\n').every((line, index) => Boolean(places[index]) || !isOwn(line));
}

/** Faults that wait for a step of the operator, unless a control shows that the failure does not need them. */
function timedFaults({ plan, faultsFired }: RunResult, { controls }: Classified): string[] {
  const marks = new Set(incidentSteps(plan).map(({ id }) => `operator:${id}`));
  const timed: FaultPlan[] = [];
  const waits = (fault: FaultPlan): boolean =>
    !timed.includes(fault) && fault.trigger.kind === 'on' && marks.has(fault.trigger.mark);
  // A fault that waits for a timed one is timed, too.
  for (let next = plan.faults.find(waits); next !== undefined; next = plan.faults.find(waits)) {
    timed.push(next);
    marks.add(`${STRUCK_MARK}${next.label}`);
    if (plan.faults.find(({ kind }) => kind === next?.kind) === next) marks.add(`fault:${next.kind}`);
  }
  const spared = controls.flatMap(({ change, names, outcome }) =>
    change === 'without faults' && outcome === 'fails' ? names : [],
  );
  return timed
    .filter(({ label }) => faultsFired.includes(label) && !spared.includes(label))
    .map(({ label }) => `The fault ${label} is timed against a step of the operator.`);
}
