import { durationText } from '../clients/duration.ts';
import type { ReportScenario } from '../model.ts';
import type { PageModel } from '../overview.ts';
import { RecoveryChart } from './charts.tsx';
import { Incidents } from './incident.tsx';
import { useKept } from './kept.ts';
import { groupName } from './names.ts';
import { Search, Section, Table, WithCode } from './parts.tsx';
import { addressOf } from './route.ts';
import { countOf, grouped, matches, sentenceOf } from './words.ts';

type Page = ReportScenario['page'];

export function Scenarios({ model }: { model: PageModel }) {
  const [search, setSearch] = useKept('scenarios search', '');
  const rows = model.scenarios.filter(({ page }) => matches(search, `${page.id} ${page.title} ${page.severity}`));
  return (
    <Section title="Scenarios">
      <div class="filters">
        <Search label="Search the scenarios" value={search} onValue={setSearch} />
        <span class="quiet" role="status">
          {rows.length} of {countOf(model.scenarios.length, 'scenario')}
        </span>
      </div>
      <Table heads={['scenario', 'severity', 'recovered', 'median', '95 %', 'longest', 'target', 'over it']}>
        {rows.map(({ page, recovery }) => (
          <tr key={page.id}>
            <td>
              <a href={addressOf({ view: 'scenario', id: page.id })}>{page.id}</a>
              <div class="quiet">{page.title}</div>
            </td>
            <td>{page.severity}</td>
            <td class="number">{grouped(recovery.count)}</td>
            <td class="number">{durationText(recovery.medianUs)}</td>
            <td class="number">{durationText(recovery.p95Us)}</td>
            <td class="number">{durationText(recovery.maxUs)}</td>
            <td class="number">{recovery.targetUs === 0 ? 'none' : durationText(recovery.targetUs)}</td>
            <td class="number">{grouped(recovery.overTarget)}</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}

/** The page of one scenario: what breaks, what one sees, what one types, how it ended. */
export function Scenario({ model, id }: { model: PageModel; id: string }) {
  const found = model.scenarios.find(({ page }) => page.id === id);
  if (found === undefined) return <p>This report has no scenario {id}.</p>;
  const { page } = found;
  return (
    <>
      <Section title={page.title}>
        <p class="quiet">
          {page.id}, {page.system}, {page.severity}
          {page.source === null ? '' : `; ${page.source.document}, ${page.source.section}`}
        </p>
        <p>
          <WithCode text={page.why} />
        </p>
      </Section>
      <Outcome model={model} found={found} />
      <Incidents model={model} scenario={id} />
      <Section title="What breaks">
        <List items={page.breaks.map(({ text }) => text)} />
      </Section>
      <Section title="What one sees">
        {page.alerts.length === 0 && <p>No alert is required.</p>}
        <ul>
          {page.alerts.map((alert) => (
            <li key={alert.id}>
              <b>{alert.id}</b> ({alert.severity}) {alert.text} <code>{alert.expr}</code>
            </li>
          ))}
        </ul>
        <p class="quiet">
          {page.mayFire.length > 0 ? `May fire too: ${page.mayFire.join(', ')}. ` : ''}
          {page.silentCount > 0 ? `${countOf(page.silentCount, 'other alert')} must stay silent.` : ''}
        </p>
      </Section>
      <Section title="What one types">
        <p>
          {page.procedure} {page.starts}
        </p>
        <Steps title="Before anything breaks" steps={page.prepare} />
        <Steps title="Diagnose" steps={page.diagnose} />
        <Steps title="Resolve" steps={page.resolve} />
        <List items={page.gates} />
      </Section>
      <Wrong page={page} />
      {page.elsewhere && (
        <Section title="In other profiles">
          <List items={page.elsewhere} />
        </Section>
      )}
      <Section title="What a pass shows">
        <List items={page.proven} />
      </Section>
    </>
  );
}

function Outcome({ model, found: { page, recovery } }: { model: PageModel; found: ReportScenario }) {
  const groups = model.groups.filter(({ scenario }) => scenario === page.id);
  return (
    <Section title="How it ended here">
      <ul>
        {groups.map((group) => (
          <li key={`${group.variant} ${group.profile}`}>
            {sentenceOf(groupName(model, group))}: {grouped(group.passed)} passed, {grouped(group.failed)} failed,{' '}
            {grouped(group.inconclusive)} inconclusive of {countOf(group.runs, 'run')};{' '}
            {group.unexpected === 0 ? 'all as expected' : `${grouped(group.unexpected)} not as expected`}
          </li>
        ))}
      </ul>
      {recovery.count === 0 ? (
        <p class="quiet">No run has a time from alert to recovery.</p>
      ) : (
        <>
          <p>
            From alert to recovery over {countOf(recovery.count, 'run')}: median {durationText(recovery.medianUs)}, 95
            of 100 within {durationText(recovery.p95Us)}, longest {durationText(recovery.maxUs)}
            {recovery.targetUs > 0
              ? `; target ${durationText(recovery.targetUs)}, ${grouped(recovery.overTarget)} over it`
              : '; no target'}
            . {recovery.without > 0 ? `${countOf(recovery.without, 'run')} without such a time.` : ''}
          </p>
          <RecoveryChart timing={recovery} />
        </>
      )}
    </Section>
  );
}

function Wrong({ page }: { page: Page }) {
  const { wrong } = page;
  if (wrong === null) return null;
  return (
    <Section title="Followed as written">
      <p>
        {wrong.title}: fails by <b>{wrong.property}</b>, {wrong.meaning}
      </p>
      {wrong.class !== undefined && (
        <p>
          <b>{wrong.class}</b>. {wrong.shown}
        </p>
      )}
      {wrong.standing !== undefined && (
        <p>
          Standing: <b>{wrong.standing}</b>. {wrong.judged}
        </p>
      )}
      <List items={wrong.controls ?? []} />
      <List items={page.source?.ambiguities ?? []} />
      <Steps title="Its steps" steps={wrong.steps} />
    </Section>
  );
}

function Steps({ title, steps }: { title: string; steps: Page['resolve'] }) {
  if (steps.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      {steps.map((step) => (
        <pre key={step.id}>
          {step.on === '' ? '' : `${step.on}`}$ {step.run}
        </pre>
      ))}
    </>
  );
}

function List({ items }: { items: readonly string[] }) {
  if (items.length === 0) return null;
  return (
    <ul>
      {items.map((item) => (
        <li key={item}>
          <WithCode text={item} />
        </li>
      ))}
    </ul>
  );
}

/** Procedures that fail when they are followed to the letter. */
export function RunbookFindings({ model }: { model: PageModel }) {
  return (
    <Section title="Procedures that fail when they are followed to the letter">
      <p class="quiet">
        Findings come first, and only they say something about a runbook. A what-if rests on an assumption. In an
        operator error, the section does not apply or the steps are not the document's.
      </p>
      <Table heads={['procedure', 'standing', 'class', 'source', 'fails by', 'failed of literal runs']}>
        {model.runbookFindings.map((found) => (
          <tr key={found.scenario}>
            <td>
              <a href={addressOf({ view: 'scenario', id: found.scenario })}>{found.scenario}</a>
              <div>{found.title}</div>
            </td>
            <td>
              {found.standing}
              <div class="quiet">{found.judged}</div>
            </td>
            <td>
              {found.class}
              <div class="quiet">{found.shown}</div>
            </td>
            <td class="quiet">
              {found.source}
              <div>{found.instruction}</div>
            </td>
            <td>
              {found.property}
              <div class="quiet">{found.meaning}</div>
            </td>
            <td class="number">
              {found.runs === 0 ? 'none ran' : `${grouped(found.failed)} of ${grouped(found.runs)}`}
            </td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
