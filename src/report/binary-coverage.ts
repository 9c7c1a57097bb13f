import { countText } from '../plan/count-text.ts';
import { type BinaryCoverage, shortFile, shortName } from '../plan/own-code.ts';
import { plainText } from './plain-text.ts';

const SHOWN_PER_TOPIC = 5;

function untestedLines({ untested }: BinaryCoverage): string[] {
  return [...Map.groupBy(untested, ({ topic }) => topic || 'other')].flatMap(([topic, functions]) =>
    functions.slice(0, SHOWN_PER_TOPIC).map(({ name, file, line, lines, linesReached }, index) => {
      const place =
        file === '' ? '' : `  (${shortFile(file)}:${line}, ${linesReached} of ${countText(lines, 'line')} reached)`;
      return `  ${(index === 0 ? topic : '').padEnd(12)}${shortName(name)}${place}`;
    }),
  );
}

/** For the summary of a campaign. */
export function binaryCoverageLines(coverage: BinaryCoverage): string[] {
  const { binary, lack, functions, functionsReached, lines, linesReached, untested, growth } = coverage;
  if (functions === 0) return [plainText(`No functions of ${binary} are known. It ${lack || 'has not run'}.`)];
  const ofLines = lines === 0 ? '' : ` and ${linesReached} of ${countText(lines, 'line')}`;
  const { runs } = growth.at(-1)!;
  return [
    `${countText(runs, 'run')} reached ${functionsReached} of ${countText(functions, 'function')}${ofLines} of ${binary}.`,
    ...(lack === '' ? [] : [`It ${lack}.`]),
    ...(untested.length === 0
      ? []
      : ['The largest untested functions, by what their names suggest:', ...untestedLines(coverage)]),
    'Libraries count only if you choose them, as docs/reference/evidence.md says.',
  ].map(plainText);
}

/** A gate's summary leaves the list of untested functions to its report. */
export function briefCoverageLines(coverage: BinaryCoverage): string[] {
  const lines = binaryCoverageLines({ ...coverage, untested: [] });
  return coverage.untested.length === 0
    ? lines
    : [...lines.slice(0, -1), 'report.html lists the largest untested functions.'];
}
