import { countText } from '../../plan/count-text.ts';
import { groupWords, runName, scenarioName } from '../../plan/run-name.ts';
import { isUnreliable } from '../../plan/run-record.ts';
import { exercisedLines } from '../exercised.ts';
import { explanationLines, headlineOf } from '../explanation.ts';
import { errorLines } from '../first-run.ts';
import type { ReportGroup, ReportModel, ReportRun } from '../model.ts';
import { testedLines } from '../rows.ts';
import { objectionsOf } from '../shortfall.ts';
import { element, type XmlElement, xmlText } from './xml.ts';

/** Runs that a test case names. */
const NAMED_MAX = 20;

/**
 * A report as JUnit XML: a suite for each scenario, a test case for each of its groups of seeds. What proves nothing is
 * never green: inconclusive runs stand in a skipped case beside their group, lost and nondeterministic ones make it an
 * error. A gate adds a suite with a failing case for each reason.
 */
export function junitReport(model: ReportModel): string {
  const scenarios = [...new Set(model.groups.map(({ scenario }) => scenario))];
  const suites = scenarios.map((scenario) => scenarioSuite(model, scenario));
  const all = [...(model.gate === null ? campaignSuite(model) : [gateSuite(model)]), ...suites, ...racesSuite(model)];
  return xmlText(element('testsuites', { name: 'firedrill', ...sumOf(all) }, all));
}

interface PlainCase {
  readonly name: string;
  /** Undefined for a case that has passed. */
  readonly mark: 'failure' | 'error' | 'skipped' | undefined;
  readonly message: string;
  readonly lines: readonly string[];
}

/** One suite, for a command that has verdicts and no report. */
export function junitOfCases(name: string, given: readonly PlainCase[]): string {
  const cases = given.map(({ mark, message, lines, ...each }) =>
    testCase(name, each.name, '0.000', [
      ...(mark === undefined ? [] : [element(mark, { message })]),
      element('system-out', {}, [lines.join('\n')]),
    ]),
  );
  const suites = [element('testsuite', { name, ...countsOf(cases) }, cases)];
  return xmlText(element('testsuites', { name: 'firedrill', ...sumOf(suites) }, suites));
}

/** A campaign that has not passed must not look like one whose tests all did, even if none of its runs has failed. */
function campaignSuite(model: ReportModel): XmlElement[] {
  if (model.kind !== 'campaign') return [];
  const message = objectionsOf(model).join('; ');
  const marks = message === '' ? [] : [element('error', { message })];
  const cases = [testCase('campaign', 'runs to its end and tests something', '0.000', marks)];
  return [element('testsuite', { name: 'campaign', ...countsOf(cases) }, [...cases, rowsOut(model)])];
}

const rowsOut = (model: ReportModel): XmlElement => element('system-out', {}, [testedLines(model).join('\n')]);

/** It has no test case, because a note neither passes nor fails. The findings are among the runs. */
function racesSuite({ races }: ReportModel): XmlElement[] {
  if (races === undefined) return [];
  const out = element('system-out', {}, [races.join('\n')]);
  return [element('testsuite', { name: 'the search for races', ...countsOf([]) }, [out])];
}

/** These are about all runs of the report. */
function restsOn({ exercised, firstRunErrors }: ReportModel): string[] {
  return exercised === undefined ? [] : [...exercisedLines(exercised, Infinity), ...errorLines(firstRunErrors)];
}

function scenarioSuite(model: ReportModel, scenario: string): XmlElement {
  const cases = model.groups
    .filter((group) => group.scenario === scenario)
    .flatMap((group) => groupCases(model, group, runsOf(model, group)));
  const properties = element('properties', {}, [
    element('property', { name: 'report', value: model.title }),
    element('property', { name: 'subject', value: model.subject }),
    element('property', {
      name: 'commit',
      value: `${model.made.commit}${model.made.dirty ? ' with changed files' : ''}`,
    }),
  ]);
  const lines = scenario === model.groups[0]!.scenario ? restsOn(model) : [];
  const out = lines.length === 0 ? [] : [element('system-out', {}, [lines.join('\n')])];
  return element('testsuite', { name: scenarioName(scenario), ...countsOf(cases) }, [properties, ...cases, ...out]);
}

/** Of the rows that the report has: the worst runs are always among them. */
function runsOf({ runs }: ReportModel, group: ReportGroup): ReportRun[] {
  const { scenario, variant, profile } = group;
  return runs.filter((run) => run.scenario === scenario && run.variant === variant && run.profile === profile);
}

function groupCases(model: ReportModel, group: ReportGroup, runs: readonly ReportRun[]): XmlElement[] {
  const { inconclusive, wallMs } = group;
  // CI systems follow a test by its name from night to night, so nothing that changes stands in it.
  const [suite, name] = [scenarioName(group.scenario), groupWords(group)];
  const unexpected = runs.filter(({ expected, verdict }) => !expected && verdict !== 'inconclusive');
  const lost = runs.filter(isUnreliable);
  const vague = runs.filter(({ verdict, reason }) => verdict === 'inconclusive' && !isUnreliable({ reason }));
  const cases: XmlElement[] = [];
  const time = (wallMs / 1_000).toFixed(3);
  if (inconclusive < group.runs || lost.length > 0) {
    const marks = [...failureOf(model, group, unexpected), ...errorOf(lost)];
    const again = group.replay === '' ? [] : [`again: ${group.replay}`];
    const out = [countsText(group), ...again, ...linesOf([...unexpected, ...lost])].join('\n');
    cases.push(testCase(suite, name, time, [...marks, element('system-out', {}, [out])]));
  }
  if (vague.length > 0) {
    const message = `${inconclusive} of ${countText(group.runs, 'run proves', 'runs prove')} nothing`;
    const out = element('system-out', {}, [linesOf(vague).join('\n')]);
    cases.push(testCase(suite, `${name} (inconclusive)`, '0.000', [element('skipped', { message }), out]));
  }
  return cases;
}

function testCase(classname: string, name: string, time: string, children: readonly XmlElement[]): XmlElement {
  return element('testcase', { classname, name, time }, children);
}

function failureOf(
  model: ReportModel,
  { declared, runs }: ReportGroup,
  unexpected: readonly ReportRun[],
): XmlElement[] {
  const [first] = unexpected;
  if (first === undefined) return [];
  const passedInstead = first.verdict === 'passed';
  // A report explains one run of each failure, which may be one of these.
  const details = model.signatures.flatMap(({ detail, replay }) =>
    detail?.explanation && unexpected.some(({ id }) => id === detail.run.id)
      ? [{ run: detail.run, explanation: detail.explanation, replay }]
      : [],
  );
  const own = details.find(({ run }) => run.id === first.id);
  const words = own && headlineOf(own.explanation);
  const what = passedInstead ? `passed, although it is expected to fail ${declared}` : (words ?? first.explanation);
  const message = `${unexpected.length} of ${countText(runs, 'run')} did not end as expected; ${runName(first)}: ${what}`;
  const type = passedInstead ? 'unexpected-pass' : first.property;
  // The steps may be those of a shrunk run, which has a command of its own.
  const steps = details.flatMap(({ run, explanation, replay }) => [
    `${runName(run)}:`,
    ...explanationLines(explanation),
    ...(replay === null || replay === run.replay ? [] : [`Replay these steps: ${replay}`]),
    '',
  ]);
  return [element('failure', { message, type }, [[...steps, ...linesOf(unexpected)].join('\n')])];
}

function errorOf(lost: readonly ReportRun[]): XmlElement[] {
  const [first] = lost;
  if (first === undefined) return [];
  const message = `${countText(lost.length, 'run says', 'runs say')} nothing about the system; ${runName(first)}: ${first.reason}`;
  return [element('error', { message, type: first.reason }, [linesOf(lost).join('\n')])];
}

function countsText(group: ReportGroup): string {
  const { runs, seedFrom, seedTo, passed, failed, inconclusive, unexpected, declared } = group;
  const as = declared === '' ? '' : `; expected to fail ${declared}`;
  return `${countText(runs, 'run')}, seeds ${seedFrom}..${seedTo}: ${passed} passed, ${failed} failed, ${inconclusive} inconclusive, ${unexpected} unexpected${as}`;
}

function linesOf(runs: readonly ReportRun[]): string[] {
  const lines = runs.slice(0, NAMED_MAX).flatMap(({ seed, derived, verdict, property, explanation, replay }) => {
    const head = `${runName({ seed, derived })}: ${verdict} ${property}${explanation === '' ? '' : ` (${explanation})`}`;
    return replay === '' ? [head] : [head, `  ${replay}`];
  });
  return runs.length <= NAMED_MAX ? lines : [...lines, `... and ${runs.length - NAMED_MAX} more`];
}

function gateSuite(model: ReportModel): XmlElement {
  const { gate } = model;
  const reasons = gate?.reasons ?? [];
  const failing = reasons.map(({ rule, text, replay }, index) =>
    testCase('gate', ruleName(reasons, index), '0.000', [
      element('failure', { message: text, type: rule }, [replay ?? '']),
      ...(replay === null ? [] : [element('system-out', {}, [replay])]),
    ]),
  );
  const cases = failing.length > 0 ? failing : [testCase('gate', `policy ${gate?.policy ?? ''}`, '0.000', [])];
  return element('testsuite', { name: 'gate', ...countsOf(cases) }, [...cases, rowsOut(model)]);
}

/** The rule's name, with a number from its second reason on: the texts hold figures of this run. */
function ruleName(reasons: readonly { readonly rule: string }[], index: number): string {
  const { rule } = reasons[index]!;
  const before = reasons.slice(0, index).filter((reason) => reason.rule === rule).length;
  return before === 0 ? rule : `${rule} (${before + 1})`;
}

interface Counts {
  readonly tests: number;
  readonly failures: number;
  readonly errors: number;
  readonly skipped: number;
  readonly time: string;
}

function countsOf(cases: readonly XmlElement[]): Record<keyof Counts, number | string> {
  const having = (name: string): number =>
    cases.filter(({ children }) => children.some((child) => typeof child !== 'string' && child.name === name)).length;
  const time = cases.reduce((sum, { attributes }) => sum + Number(attributes['time']), 0).toFixed(3);
  // A case with both counts as a failure only: the figures of a suite must add up.
  const failures = having('failure');
  const both = cases.filter(({ children }) =>
    ['failure', 'error'].every((name) => children.some((child) => typeof child !== 'string' && child.name === name)),
  ).length;
  return { tests: cases.length, failures, errors: having('error') - both, skipped: having('skipped'), time };
}

/** The schema of Jenkins' xUnit plugin, junit-10.xsd, allows `skipped` only on each suite. */
function sumOf(suites: readonly XmlElement[]): Record<Exclude<keyof Counts, 'skipped'>, number | string> {
  const sum = (name: string): number => suites.reduce((total, { attributes }) => total + Number(attributes[name]), 0);
  return {
    tests: sum('tests'),
    failures: sum('failures'),
    errors: sum('errors'),
    time: sum('time').toFixed(3),
  };
}
