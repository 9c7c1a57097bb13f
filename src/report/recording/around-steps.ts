import type { Narrator } from '../../engine/narrator.ts';
import type { TraceRecord } from '../../sim/trace.ts';
import type { Step } from '../explanation.ts';
import type { ReportExcerpt, ReportStatement } from '../model.ts';

const LINES_BESIDE = 4;
const LINE_MAX = 200;
const STATEMENTS_BESIDE = 30;

/** The user's code around each step that names a file and a line. */
export function excerptsOf(narrator: Narrator | undefined, steps: readonly Step[]): ReportExcerpt[] {
  return steps.flatMap(({ host, source = '' }, index) => {
    const [, file, number] = /^(.+?):(\d+)(?: via | from |$)/.exec(source) ?? [];
    const all = file === undefined ? undefined : narrator?.source?.(host, file)?.split(/\r?\n/);
    const line = Number(number);
    if (file === undefined || all === undefined || line > all.length) return [];
    const firstLine = Math.max(1, line - LINES_BESIDE);
    const lines = all.slice(firstLine - 1, line + LINES_BESIDE).map((text) => text.slice(0, LINE_MAX));
    return [{ step: index + 1, file, line, firstLine, lines }];
  });
}

/** The statements to real servers near each of these times. */
export function statementsOf(records: readonly TraceRecord[], timesUs: readonly number[]): ReportStatement[] {
  const all = records.flatMap(({ data, index, atUs, host }): ReportStatement[] => {
    if (data?.type !== 'statement') return [];
    const { session, client, site, text, outcome, sentUs, transaction } = data;
    const isTrouble = outcome.startsWith('ERROR') || (data.mishap ?? data.waitsFor) !== undefined;
    const within = transaction === undefined ? {} : { transaction };
    return [
      {
        event: index,
        atUs,
        sentUs,
        host,
        client,
        session,
        site,
        text: text.slice(0, 600),
        outcome,
        isTrouble,
        ...within,
      },
    ];
  });
  const centres = timesUs.map((us) => all.findLastIndex(({ atUs }) => atUs <= us));
  return all.filter((_, place) => centres.some((centre) => Math.abs(place - centre) <= STATEMENTS_BESIDE));
}
