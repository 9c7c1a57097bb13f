/** What `firedrill run` prints below a single finding, so that the document's author can check it and act on it. */
import type { FoundRun } from './class-sums.ts';
import { findingText, hostNames } from './findings.ts';
import { wrappedCell } from './fitted-table.ts';
import { plainText } from './plain-text.ts';

/** The last lines of a step's output hold its result. `--json` has the rest. */
const OUTPUT_LINES_MAX = 12;

/** Empty unless the scenario says what happens. */
export function evidenceLines({ finding, result }: FoundRun, columns: number): string[] {
  const { standing, instruction, happens, cites = [], correction } = finding;
  if (standing !== 'finding' || happens === undefined) return [];
  const wrapped = (text: string): string => wrappedCell(plainText(text), columns);
  const indented = (text: string, indent: string): string[] =>
    text.trim() === ''
      ? []
      : text
          .trimEnd()
          .split('\n')
          .map((line) => indent + plainText(line));
  const steps = result.commands.flatMap(({ step, on, script, code, stdout, stderr }) => {
    const output = indented([stdout.trimEnd(), stderr].join('\n').replace(/^\n/, ''), '    ');
    const cut = output.length > OUTPUT_LINES_MAX ? ['    ...'] : [];
    const head = `${step}, on ${on}${code === 0 ? '' : `, exit code ${code}`}:`;
    return [head, ...indented(script, '  $ '), ...cut, ...output.slice(-OUTPUT_LINES_MAX)];
  });
  const failure = result.findings.find(({ property }) => property === finding.property);
  return [
    '',
    ...steps,
    ...(failure === undefined ? [] : [wrapped(findingText(failure, hostNames(result.plan)))]),
    '',
    wrapped(`${instruction}: ${happens}`),
    // A break would cut an address in two.
    ...cites.map((source) => `Source: ${plainText(source)}`),
    ...(correction === undefined ? [] : ['Corrected:', ...indented(correction, '  ')]),
  ];
}
