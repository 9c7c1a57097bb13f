import { durationText } from '../clients/duration.ts';
import type { ReportRun } from '../model.ts';
import type { PageModel } from '../overview.ts';
import { useKept } from './kept.ts';
import { groupName } from './names.ts';
import { Choice, Search, Section, ShellLine, Table, useFirst, Verdict } from './parts.tsx';
import { addressOf } from './route.ts';
import { countOf, grouped, matches } from './words.ts';

/** Single runs, worst first. */
export function Runs({ model }: { model: PageModel }) {
  const [search, setSearch] = useKept('runs search', '');
  const [verdict, setVerdict] = useKept('runs verdict', '');
  const found = model.runs.filter(
    (run) =>
      (verdict === '' || run.verdict === verdict) &&
      matches(search, `${run.scenario} ${groupName(model, run)} ${run.seed} ${run.signature} ${run.explanation}`),
  );
  const { first, more } = useFirst('runs', found);
  return (
    <Section title="Runs, worst first">
      <div class="filters">
        <Search label="Search the runs" value={search} onValue={setSearch} />
        <Choice label="verdict" value={verdict} options={['passed', 'failed', 'inconclusive']} onValue={setVerdict} />
        <span class="quiet" role="status">
          {grouped(found.length)} of {countOf(model.runs.length, 'row')}
          {model.runsLeftOut > 0 ? `; ${countOf(model.runsLeftOut, 'run')} that ended no worse left out` : ''}
        </span>
      </div>
      <Table heads={['run', 'seed', 'verdict', 'why', 'events', 'simulated time', 'run it again']}>
        {first.map((run) => (
          <tr key={run.id}>
            <td>
              <b>{groupName(model, run)}</b>
            </td>
            <td class="number">{run.derived ?? run.seed}</td>
            <td>
              <Verdict verdict={run.verdict} expected={run.expected} />
              {run.reason === '' ? null : <div class="quiet">{run.reason}</div>}
            </td>
            <td>
              <Why run={run} model={model} />
            </td>
            <td class="number">{grouped(run.events)}</td>
            <td class="number">{durationText(run.virtualUs)}</td>
            <td>
              <ShellLine line={run.replay} />
            </td>
          </tr>
        ))}
      </Table>
      {more}
    </Section>
  );
}

/** A report shows one run of each failure. Where several failures have the signature of another run, the link leads to their list. */
function Why({ run, model: { signatures, failures } }: { run: ReportRun; model: PageModel }) {
  const own = signatures.findIndex(({ detail }) => detail?.run.id === run.id);
  const alike = [...signatures.keys()].filter((place) => signatures[place]!.signature === run.signature);
  if (alike.length === 0) return <>{run.explanation}</>;
  const place = own < 0 && alike.length === 1 ? alike[0]! : own;
  const to = addressOf(place < 0 ? { view: 'failures' } : { view: 'failure', number: place + 1, event: -1 });
  return <a href={to}>{own < 0 ? run.explanation : failures[own]!.symptom}</a>;
}
