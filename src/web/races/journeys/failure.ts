import { stripVTControlCharacters } from 'node:util';
import { UserError } from '../../../plan/user-error.ts';
import type { Played } from './journey.ts';
import type { JourneySubject } from './subject.ts';

const BODY_SHOWN_MAX = 1_000;
const LOG_LINES = 8;

/** What a service sent is shown as text, and cannot steer the terminal. */
const printable = (text: string): string =>
  stripVTControlCharacters(text)
    .replace(/\s+/g, ' ')
    .replace(/\p{Cc}/gu, '?')
    .trim();

/** Why the run has ended before its time; '' if it has not. */
export function earlyEndOf({ journeys }: JourneySubject): string {
  const { findings, exhausted } = journeys.engine;
  const [finding] = findings;
  if (finding === undefined) return exhausted ? 'the run has used up its budget of events or memory' : '';
  return [finding.site, ...Object.entries(finding.args).map(([name, value]) => `${name}: ${value}`)].join(', ');
}

/** Throws unless the first user got the expected answer to every request, alone and without faults. */
export function checkFirstPlay(subject: JourneySubject): void {
  const { journey, known } = subject.journeys;
  const failed = known.played.find(({ isExpected }) => !isExpected);
  const step = failed?.step ?? journey.steps[known.played.length];
  if (step === undefined) return;
  const ending = earlyEndOf(subject);
  const what = failed === undefined ? `the run ended before ${step.route} was answered` : outcomeOf(failed);
  const body = printable(failed?.response.body ?? '').slice(0, BODY_SHOWN_MAX);
  const status = failed?.response.status ?? 0;
  const isOfService = status >= 500 || (status === 0 && (failed === undefined || failed.request !== undefined));
  const lines = [
    `${journey.file}:${step.line}: the journey fails without faults: ${what}`,
    ...(body === '' ? [] : [`body: ${body}`]),
    ...(ending === '' ? [] : [`the run ended with: ${printable(ending)}`]),
    ...(isOfService ? stateOf(subject, status === 0 && ending === '') : []),
  ];
  const remedy = `correct the request or the service${status > 0 ? `, or put # @expect ${status} above the request` : ''}`;
  throw new UserError(lines.join('\n  '), remedy);
}

function outcomeOf({ step, request, response: { status, error = '' } }: Played): string {
  if (request === undefined) return `${step.route} cannot be sent: ${printable(error)}`;
  const sent = `${request.method} ${request.url}`;
  if (status === 0) return `${sent} gets no answer: ${error}`;
  return `${sent} is answered with ${status}, not ${step.expected.join(' or ') || 'a status below 400'}`;
}

function stateOf(subject: JourneySubject, withPorts: boolean): string[] {
  return subject.servers.flatMap((host) => {
    const { name } = subject.world.machines[host]!;
    const ports = [...(subject.journeys.known.ports.get(host) ?? [])].join(', ') || 'no port';
    // The frames of a stack would push the error itself out.
    const lines = subject.evidence.logs(host).filter((line) => !/^(at .*|\W*)$/.test(printable(line)));
    const logs = lines.slice(-LOG_LINES);
    return [
      ...(withPorts ? [`${name} listens on ${ports}`] : []),
      ...logs.map((line) => `${name} printed: ${printable(line).slice(0, 300)}`),
    ];
  });
}
