/** Writes the visits of a tour as a journey, and checks that it plays. */

import { JOURNEY } from '../../system/project/names.ts';
import { parseJourney } from '../races/journeys/parse.ts';
import { REFERENCE } from '../races/journeys/references.ts';
import { bodyText, headersOf, type Line } from './line.ts';
import type { OpenSystem } from './play.ts';
import type { Visit } from './tour.ts';

/** Every seed plays the whole journey, and the search for races grows with the square of its writes. */
const [WRITES_MAX, READS_MAX] = [30, 20];
const PLAYS_MAX = 3;

export interface Entry extends Visit {
  /** Why it is commented out; '' if it is part of the journey. */
  readonly leftOut: string;
}

const oneLine = (text: string): string =>
  text
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .slice(0, 200);

function answerOf({ status, body, error }: Visit['response']): string {
  if (status === 0) return `got no answer: ${oneLine(error ?? '')}`;
  const text = /^\s*</.test(body) ? (/<(?:pre|title)>([^<]*)/.exec(body)?.[1] ?? '') : body;
  return `answered ${status} ${oneLine(text)}`.trim();
}

/** The names of the requests whose values it uses. */
const needsOf = ({ target, headers, body }: Visit): string[] =>
  [...JSON.stringify([target, headers, body]).matchAll(REFERENCE)].map(([, reference]) => reference!.split('.')[0]!);

/** Leaves out what needs a request that is left out. */
function consistent(entries: readonly Entry[]): Entry[] {
  const kept = new Set<string>();
  return entries.map((entry) => {
    const lacking = needsOf(entry).find((name) => !kept.has(name));
    if (entry.leftOut === '' && lacking !== undefined) return { ...entry, leftOut: `needs the request ${lacking}` };
    if (entry.leftOut === '') kept.add(entry.name);
    return entry;
  });
}

export function entriesOf(visits: readonly Visit[]): Entry[] {
  const working = visits.filter(({ works }) => works);
  const [reads, writes] = [true, false].map((isRead) => working.filter(({ method }) => (method === 'GET') === isRead));
  const resources = new Set(writes!.map(({ route }) => route.split(' ')[1]!.split('/{')[0]));
  // The reads of what the journey writes are those that show a lost or doubled write.
  const telling = reads!.toSorted((one, other) => Number(isTelling(other)) - Number(isTelling(one)));
  function isTelling({ route }: Visit): boolean {
    return resources.has(route.split(' ')[1]!.split('/{')[0]);
  }
  const kept = new Set([...writes!.slice(0, WRITES_MAX), ...telling.slice(0, READS_MAX)]);
  for (const visit of working.toReversed())
    if (kept.has(visit)) for (const each of working) if (needsOf(visit).includes(each.name)) kept.add(each);
  const reasonFor = (visit: Visit): string =>
    kept.has(visit) ? '' : visit.works ? 'works, and is left out to keep runs short' : answerOf(visit.response);
  return consistent(visits.map((visit) => ({ ...visit, leftOut: reasonFor(visit) })));
}

export function journeyText(entries: readonly Entry[], values: Line['values'], port: number): string {
  const used = new Set(entries.flatMap(needsOf));
  const requestLines = (entry: Entry): string[] => [
    `${entry.method} ${entry.target.startsWith('/') ? '{{base}}' : ''}${entry.target}`,
    ...headersOf(entry).map(([name, value]) => `${name}: ${value}`),
    ...(entry.body === undefined ? [] : ['', ...bodyText(entry, values).split('\n')]),
  ];
  const kept = entries.filter(({ leftOut }) => leftOut === '');
  const others = entries.filter(({ leftOut }) => leftOut !== '');
  return [
    '# What one user does. firedrill lets several users play this at once while it injects faults.',
    '# docs/reference/journeys.md of firedrill has the format, which is that of the REST Client for VS Code.',
    `@base = http://localhost:${port}`,
    ...(kept.length > 0 ? [] : ['', '### No other request works yet.', '# @expect 2xx 3xx 4xx 5xx', 'GET {{base}}/']),
    ...kept.flatMap((entry) => [
      '',
      '###',
      ...(used.has(entry.name) ? [`# @name ${entry.name}`] : []),
      `# @expect ${entry.response.status}`,
      ...requestLines(entry),
    ]),
    ...(others.length === 0
      ? []
      : [
          '',
          '### The requests below are not played. To add one, correct it, remove its # signs and move it to its place above.',
        ]),
    ...others.flatMap((entry) => [
      '',
      `### ${oneLine(entry.route)} ${entry.leftOut}`,
      ...requestLines(entry).map((line) => `# ${line}`.trimEnd()),
    ]),
    '',
  ].join('\n');
}

/** The tour's failed attempts may have left data behind, so the journey is played alone. What then fails is left out. */
export async function verified(
  given: readonly Entry[],
  textOf: (entries: readonly Entry[]) => string,
  system: OpenSystem,
): Promise<readonly Entry[]> {
  let entries = given;
  for (let plays = 0; plays < PLAYS_MAX; plays++) {
    const kept = entries.filter(({ leftOut }) => leftOut === '');
    if (kept.length === 0) break;
    const { played, failure } = await system.play(parseJourney(JOURNEY, textOf(entries)));
    const last = failure === '' ? -1 : Math.max(0, played.length - 1);
    if (last < 0 && played.every(({ isExpected }) => isExpected)) break;
    entries = consistent(
      entries.map((entry) => {
        const at = kept.indexOf(entry);
        const { isExpected = true, response = entry.response, request } = played[at] ?? {};
        if (at >= 0 && at === last) return { ...entry, works: false, leftOut: `ended the run: ${oneLine(failure)}` };
        if (isExpected) return entry;
        if (request === undefined) return { ...entry, leftOut: 'needs a value that an earlier answer lacks' };
        // An attempt before it may have turned a 201 into a 200.
        const works = response.status >= 200 && response.status < 300;
        return { ...entry, response, works, leftOut: works ? '' : answerOf(response) };
      }),
    );
  }
  return entries;
}
