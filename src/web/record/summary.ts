/** What `record` says at its end. */
import { startedAs } from '../../campaign/started-as.ts';
import { countText } from '../../plan/count-text.ts';
import { aboutRaw, type RecordReport } from './record.ts';

const ENDINGS: Readonly<Record<Exclude<RecordReport['outcome'], 'written'>, string>> = {
  'nothing seen': 'Nothing was written.',
  'nothing replays': 'No writing route replays in the simulation, so nothing was written.',
  'not applied': 'Nothing was written.',
  interrupted: 'Interrupted. Nothing was written.',
};

export function summaryOf(report: RecordReport): string {
  const { outcome, commandFailure, journeys, covered, uncovered, config, raw } = report;
  const width = Math.max(0, ...uncovered.map(({ route }) => route.length));
  const used =
    outcome === 'written' ? ' The journeys come from the requests that it did send, and may lack routes.' : '';
  const next = `Next: ${startedAs()} explore${config?.startsWith('firedrill.config.') ? '' : ` --config ${config}`}`;
  const sections = [
    journeys.flatMap(({ file, requests, routes }) => [
      `${file} (${countText(requests, 'request')})`,
      ...routes.map((route) => `  ${route}`),
    ]),
    uncovered.length === 0
      ? []
      : ['Not covered:', ...uncovered.map(({ route, reason }) => `  ${route.padEnd(width)}  ${reason}`)],
    outcome === 'written' ? secretLines(report) : [],
    [...report.notes, ...(commandFailure === null ? [] : [`The command failed with ${commandFailure}.${used}`])],
    outcome === 'written'
      ? [
          `The journeys cover ${countText(covered.length, 'writing route')}, and each was verified in the simulation. Routes that the command never requested are not listed.`,
        ]
      : [ENDINGS[outcome]],
    raw === null ? [] : [aboutRaw(raw)],
    outcome === 'written' ? [next] : [],
  ];
  return `${sections
    .filter(({ length }) => length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

function secretLines({ secrets: { replaced, kept, file } }: RecordReport): string[] {
  return [
    `Secrets and personal data: ${countText(replaced, 'value')} replaced with dummies. They are recognised by name and form, so read the files before you commit them.`,
    ...(file === null
      ? []
      : [
          ...(kept.length === 0 ? [] : [`The journeys do not replay with a dummy for ${kept.join(', ')}.`]),
          `The real values are in ${file}, which git ignores. For CI, store that file's text as the secret FIREDRILL_SECRETS, and run this first:`,
          `  printf '%s\\n' "$FIREDRILL_SECRETS" > ${file}`,
        ]),
  ];
}
