import { dirname, join } from 'node:path';
import type { Commit } from '../../campaign/commit.ts';
import type { FuzzReport } from '../../commands/fuzz/report.ts';
import { makeFolder, OTHER_REPORTS, orCannotWrite, writeWhole } from '../../plan/input/write-file.ts';
import { paceText } from './progress-text.ts';
import { fuzzText } from './text.ts';

/**
 * Writes the final report of a campaign as JSON and as Markdown, with the command that made it. Returns the paths.
 * Throws a `UserError` that names the folder when it cannot be written.
 */
export function keepReport(
  report: FuzzReport,
  reports: string,
  name: string,
  command: string,
  commit: Commit,
): string[] {
  const base = join(reports, 'kept', name);
  const kept = { ...commit, command, ...report };
  const files: [string, string][] = [
    [`${base}.json`, `${JSON.stringify(kept, null, 2)}\n`],
    [`${base}.md`, markdown(report, command, commit)],
  ];
  orCannotWrite(`the report ${base}.json`, `${OTHER_REPORTS}; the campaign itself is stored`, () => {
    makeFolder(dirname(base));
    for (const [path, text] of files) writeWhole(path, text);
  });
  return files.map(([path]) => path);
}

function markdown(report: FuzzReport, command: string, { commit, dirty }: Commit): string {
  const { summary, bound, campaign, session } = report;
  const rows: [string, string][] = [
    ['commit', `${commit}${dirty ? ' with changed files' : ''}`],
    ['command', `\`${command}\``],
    ['state', campaign.state],
    ['runs', String(summary.runs)],
    ['passed / failed / inconclusive', `${summary.passed} / ${summary.failed} / ${summary.inconclusive}`],
    ['bound', bound === null ? 'none: there were failures, or no run' : bound.text],
    ...summary.sizes.map(({ name, median }): [string, string] => [`median ${name}`, String(median)]),
    ['throughput', `${paceText(session.runsPerSecond)}, ${Math.round(session.eventsPerSecond)} events/s`],
  ];
  return [
    `# Campaign ${campaign.seedFrom}..${campaign.seedTo < 0 ? '' : campaign.seedTo} of ${campaign.scenarios.join(', ')}`,
    '',
    `Subject: ${report.subject}`,
    '',
    '| | |',
    '|---|---|',
    ...rows.map(([what, value]) => `| ${what} | ${value} |`),
    '',
    '## Report',
    '',
    '```text',
    fuzzText(report, { colour: false, isVerbose: true }).trimEnd(),
    '```',
    '',
    '## Marks',
    '',
    '| mark | runs |',
    '|---|---|',
    ...summary.marks.map(([mark, runs]) => `| ${mark} | ${runs} |`),
    '',
  ].join('\n');
}
