import { useLayoutEffect, useRef } from 'preact/hooks';
import type { ReportDetail, ReportStatement } from '../model.ts';
import type { Cursor } from './cursor.ts';
import { Section } from './parts.tsx';
import { momentOf } from './words.ts';

const COLUMNS_MAX = 4;

interface TransactionsProps {
  readonly detail: ReportDetail;
  readonly cursor: Cursor;
  readonly onChoose: (event: number) => void;
}

/** The transaction at the cursor, and beside it those that were open at the same time: a column for each session. */
export function Transactions({ detail: { statements = [], trace }, cursor, onChoose }: TransactionsProps) {
  const list = useRef<HTMLDivElement>(null);
  const here =
    statements.findLast(({ atUs, event }) => atUs < cursor.atUs || (atUs === cursor.atUs && event <= cursor.event)) ??
    statements.findLast(({ atUs }) => atUs <= cursor.atUs) ??
    statements[0];
  useLayoutEffect(() => {
    const row = list.current?.querySelector<HTMLElement>('tr.chosen');
    if (list.current !== null && row != null) list.current.scrollTop = row.offsetTop - list.current.clientHeight / 2;
  }, [here]);
  if (here === undefined) return null;
  const concurrent = concurrentWith(
    statements.filter(({ host }) => host === here.host),
    here,
  );
  const sessions = [...new Set([sessionOf(here), ...concurrent.map(sessionOf)])];
  const rows = concurrent.filter((each) => sessions.indexOf(sessionOf(each)) < COLUMNS_MAX);
  const columns = [...new Map(rows.map((each) => [sessionOf(each), each])).values()];
  const nameOf = (host: number) => trace.hosts.find((each) => each.host === host)?.name ?? '';
  return (
    <Section title="Transactions side by side">
      <div class="transactions" ref={list}>
        <table>
          <thead>
            <tr>
              <th scope="col">time</th>
              {columns.map((each) => (
                <th key={sessionOf(each)} scope="col">
                  {nameOf(each.client)}, session {each.session} of {nameOf(each.host)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, place) => (
              <tr key={place} class={row === here ? 'chosen' : ''} onClick={() => onChoose(row.event)}>
                <td class="number">{momentOf(row.atUs)}</td>
                {columns.map((column) => (
                  <td key={sessionOf(column)}>
                    {sessionOf(column) === sessionOf(row) ? <Statement {...row} /> : null}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {sessions.length > COLUMNS_MAX ? (
        <p class="quiet">{sessions.length - COLUMNS_MAX} more sessions were active.</p>
      ) : null}
    </Section>
  );
}

function Statement({ text, outcome, site, isTrouble }: ReportStatement) {
  return (
    <>
      <span class="sql">{text}</span>
      <span class={isTrouble ? 'outcome bad' : 'outcome'}>
        → {outcome} <span class="source">{site.split(' via ')[0]}</span>
      </span>
    </>
  );
}

function sessionOf({ host, session }: ReportStatement): string {
  return `${host} ${session}`;
}

/** A statement outside a transaction is a transaction of its own. With nothing beside it, its neighbours in time are shown. */
function concurrentWith(statements: readonly ReportStatement[], here: ReportStatement): ReportStatement[] {
  const keyOf = (each: ReportStatement, place: number) => `${each.host} ${each.transaction ?? `alone ${place}`}`;
  const spans = new Map<string, { fromUs: number; toUs: number }>();
  for (const [place, each] of statements.entries()) {
    const key = keyOf(each, place);
    spans.set(key, { fromUs: spans.get(key)?.fromUs ?? each.sentUs, toUs: each.atUs });
  }
  const at = statements.indexOf(here);
  const own = spans.get(keyOf(here, at))!;
  return statements.filter((each, place) => {
    const { fromUs, toUs } = spans.get(keyOf(each, place))!;
    return (fromUs <= own.toUs && toUs >= own.fromUs) || (here.transaction === undefined && Math.abs(place - at) <= 5);
  });
}
