/** What the run without faults has shown. Faults are aimed at the work of that run, so its errors concern every later one. */

import type { FirstRun } from '../../engine/first-run.ts';
import { isOfErrors } from '../../plan/facts/facts.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { readableLine } from '../../plan/log-line.ts';
import { isInQuestion, outcomeOf } from '../../plan/outcome.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import type { RunResult } from '../../plan/result.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { cut } from '../../report/explain/words.ts';
import { explanation } from '../../report/findings.ts';
import type { Definition } from '../definition/definition.ts';
import type { Meter } from './meter.ts';
import { answerText, type NoWork, storesOf } from './no-work.ts';

const PRINTED_ERROR = /\b\w*Error\b[: ]|\b(?:ERROR|FATAL)\b|^\W*error:|"level":(?:50|60|"error"|"fatal")/;
const SHOWN_MAX = 5;
const LINE_LENGTH_MAX = 200;

export interface Observed {
  readonly noWork: NoWork | undefined;
  readonly errors: readonly string[];
}

/** `logs` has the lines of each host until the clients ended, because the last restart causes errors of its own. */
export function errorsIn(meter: Meter, logs: readonly (readonly string[])[]): string[] {
  const { answers, requests, world } = meter;
  const times = (count: number): string => (count === 1 ? '' : ` (${count} times)`);
  const failed = [
    answers.requests,
    ...(answers.probes.succeeded > 0 || answers.requests.succeeded > 0 ? [] : [answers.probes]),
  ]
    .flatMap((outcomes) => [...outcomes.failed.values()])
    .sort((one, other) => (other.status ?? 600) - (one.status ?? 600))
    .map(({ route, status, said, count }) => `${route} got ${answerText(status)}${times(count)}${said && `: ${said}`}`);
  const printed = world.machines.flatMap(({ id, name }) => {
    const lines = logs[id]!.filter((line) => PRINTED_ERROR.test(line)).map(quoted);
    const alike = Map.groupBy(lines, (line) => line.replace(/\d+/g, ''));
    return [...alike.values()].map((same) => `${name} printed${times(same.length)}: ${readableLine(same[0]!).trim()}`);
  });
  const hasWorked = answers.requests.succeeded > 0;
  return [
    [...requests.refused.keys()].map((place) => `no client could connect to ${place}`),
    failed,
    [...meter.rejections].map(([text, count]) => text + times(count)),
    printed,
    storesOf(meter).flatMap(({ host, name }) =>
      hasWorked && !meter.reached.has(host) ? `no request reached ${name}` : [],
    ),
  ].flatMap((lines) => [
    ...lines.slice(0, SHOWN_MAX).map((line) => cut(masked(line).replace(/\s+/g, ' '), LINE_LENGTH_MAX)),
    ...(lines.length > SHOWN_MAX ? [`and ${lines.length - SHOWN_MAX} more of this kind`] : []),
  ]);
}

/** Even a run without faults ends with a restart, which the reader of its failure would not expect. */
export function afterLastRestart(lastRestart: string | undefined): string {
  return lastRestart === undefined ? '' : ` after the ${lastRestart} of all services that ends every run`;
}

export function judgedFirstRun(
  result: RunResult,
  { noWork, errors }: Observed,
  definition: Definition<unknown>,
  lastRestart: string | undefined,
): FirstRun {
  const [finding] = result.findings;
  const isOfService =
    Object.hasOwn(definition.services, readFacts(finding?.args).on ?? '') || finding?.site === 'service-stays-down';
  // `atEnd` and the check of errors always run after that restart, whenever the harm was done.
  const isTimeless = finding === undefined || finding.property === 'INV-AT-END' || isOfErrors(finding.site);
  const when = isTimeless ? '' : afterLastRestart(lastRestart);
  const how = finding === undefined ? `has no verdict: ${explanation(result)}` : `failed${when}: ${finding.site}`;
  const ending = result.verdict === 'passed' ? [] : [cut(masked(`the run ${how}`), LINE_LENGTH_MAX)];
  const lack = definition.requireWork === false ? undefined : noWork;
  return {
    noWork: lack === undefined ? '' : `in the run without faults, ${lack.cause}`,
    remedy: lack === undefined ? '' : `${lack.remedy}. If this is meant, set \`requireWork: false\``,
    isFutile: lack !== undefined && (result.verdict !== 'failed' || (lack.isSetUp && !isOfService)),
    hasFailed: result.verdict === 'failed',
    when,
    failedPlans:
      isInQuestion(outcomeOf({ ...result, expected: true })) || result.verdict === 'failed' ? [result.plan] : [],
    ...(result.verdict === 'failed' && { failure: result }),
    errors: [...errors, ...ending],
    findings: result.findings,
    reached: result.reached,
    facts: result.facts,
    acknowledged: result.acknowledged,
  };
}
