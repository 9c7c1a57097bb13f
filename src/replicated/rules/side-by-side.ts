/** The logs of the nodes around the entry at which a rule broke, as the views draw them. */
import { secondsText } from '../../report/explanation.ts';
import type { LogRow, LogsAround } from '../../sim/events.ts';
import { termAt } from './log.ts';
import type { Report } from './report.ts';

/** So many entries are kept on each side. */
const RADIUS = 3;

export function standingText({ node, state }: Report): string {
  const { role, term, vote, commit_number: commit, synced_number: synced, matches = {} } = state;
  const others = Object.entries(role === 'leader' ? matches : {}).filter(([peer]) => peer !== node);
  return [
    [role, term === undefined ? undefined : `term ${term}`].filter(Boolean).join(' in '),
    role !== 'leader' && vote !== undefined && (vote === null ? 'no vote' : `vote ${vote}`),
    commit !== undefined && `commit ${commit}`,
    synced !== undefined && `synced ${synced}`,
    others.length > 0 && `match ${others.map(([peer, match]) => `${peer}=${match}`).join(' ')}`,
  ]
    .filter(Boolean)
    .join(', ');
}

/** `isPresent` says whether a report still holds. Others get their time. */
export function logsAround(
  reports: readonly Report[],
  index: number,
  isPresent: (report: Report) => boolean,
): LogsAround | undefined {
  const from = Math.max(Math.min(1, index), index - RADIUS);
  const rows = reports.flatMap((report): LogRow[] => {
    const { node, log, state, atUs } = report;
    if (log === undefined) return [];
    const entries = Array.from({ length: 2 * RADIUS + 1 }, (_, at) =>
      from + at > log.last
        ? null
        : {
            term: termAt(log, from + at) ?? null,
            isCommitted: from + at <= (state.commit_number ?? -Infinity),
            isUnsynced: from + at > (state.synced_number ?? Infinity),
          },
    );
    return [
      { node: isPresent(report) ? node : `${node} at ${secondsText(atUs)}`, entries, words: standingText(report) },
    ];
  });
  return rows.length === 0 ? undefined : { index, from, rows };
}
