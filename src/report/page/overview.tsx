import { durationText } from '../clients/duration.ts';
import type { ReportGroup } from '../model.ts';
import type { PageModel } from '../overview.ts';
import { ExercisedDetails, Lines, LinesPart, Logged, Tested } from './exercised.tsx';
import { FirstFailures } from './failures.tsx';
import { useKept } from './kept.ts';
import { groupName } from './names.ts';
import { NightsPart } from './nights.tsx';
import { Figures, Folded, Search, Section, ShellLine, Table } from './parts.tsx';
import { Rounds, UntestedPairs } from './rounds.tsx';
import { addressOf } from './route.ts';
import { Trend } from './trend.tsx';
import { Reasons } from './verdict.tsx';
import { countOf, grouped, matches } from './words.ts';

export function Overview({ model }: { model: PageModel }) {
  const { verdict, gate } = model;
  const reasons = verdict?.reasons ?? [];
  const hasFailed = model.failures.some(({ status }) => status === 'new' || status === 'known');
  const why = reasons.length > 0 && (
    <Section title={hasFailed ? 'Further reasons for the verdict' : 'Why it did not pass'}>
      <Reasons reasons={reasons} />
    </Section>
  );
  const rounds = model.exercised?.rounds;
  const Last = verdict === null ? Section : Folded;
  return (
    <>
      {verdict === null ? <Totals totals={model.totals} /> : null}
      {!hasFailed && why}
      <FirstFailures model={model} />
      {hasFailed && why}
      {model.limits.length > 0 && <LinesPart title="What this verdict leaves out" lines={model.limits} />}
      <Problems problems={model.problems.filter((problem) => !reasons.some(({ text }) => text === problem))} />
      {model.nights && model.nightWords && <NightsPart nights={model.nights} words={model.nightWords} />}
      {rounds && <Rounds count={rounds} rows={model.roundRows} />}
      <Tested model={model} />
      <LinesPart title="The upgrade" lines={model.upgrade} />
      <LinesPart title="The search for races" lines={model.races} />
      {model.nights ? null : <Trend rows={model.trend ?? []} />}
      {rounds && <UntestedPairs count={rounds} />}
      <Logged lines={model.exercised?.loggedErrors} />
      {model.exercised && <ExercisedDetails exercised={model.exercised} />}
      {model.counts.length > 0 && (
        <Folded title="More counts">
          <Lines lines={model.counts} />
        </Folded>
      )}
      <Last title="Runs by scenario">
        <Groups model={model} />
      </Last>
      {gate && (
        <p class="quiet">
          Policy {gate.policy}, SHA-256 <code>{gate.policySha256}</code>
        </p>
      )}
      <p class="quiet">
        Keys: digits go to the parts, <kbd>/</kbd> to the search; in a run <kbd>j</kbd> and <kbd>k</kbd> to the next and
        the previous event, in the diagram arrows, <kbd>+</kbd> and <kbd>-</kbd>, and the wheel with <kbd>Ctrl</kbd>.
      </p>
    </>
  );
}

function Totals({ totals }: Pick<PageModel, 'totals'>) {
  const reasons = totals.byReason.map(([reason, runs]) => `${grouped(runs)} ${reason}`).join(', ');
  return (
    <Section title="Verdicts">
      <Figures
        rows={[
          ['runs', grouped(totals.runs)],
          ['passed', grouped(totals.passed)],
          ['failed', grouped(totals.failed)],
          ['inconclusive', grouped(totals.inconclusive)],
          ['not as expected', grouped(totals.unexpected), totals.unexpected > 0 ? 'bad' : 'good'],
          ['events', grouped(totals.events)],
          ['simulated time', durationText(totals.virtualUs)],
        ]}
      />
      {reasons === '' ? null : <p class="quiet">By reason: {reasons}</p>}
    </Section>
  );
}

function Problems({ problems }: Pick<PageModel, 'problems'>) {
  if (problems.length === 0) return null;
  return (
    <Section title="What this report lacks">
      <Lines lines={problems} kind="problems" />
    </Section>
  );
}

/** The verdict table: a row for each scenario, variant and profile; what did not end as declared stands first. */
function Groups({ model }: { model: PageModel }) {
  const [search, setSearch] = useKept('overview search', '');
  const [worse, setWorse] = useKept('overview worse', false);
  const rows = model.groups
    .filter(
      (group) =>
        (!worse || group.unexpected > 0) &&
        matches(
          search,
          `${group.scenario} ${groupName(model, group)} ${group.title} ${group.variant} ${group.profile} ${group.declared}`,
        ),
    )
    .sort((one, other) => Number(other.unexpected > 0) - Number(one.unexpected > 0));
  return (
    <>
      <div class="filters">
        <Search label="Search the scenarios" value={search} onValue={setSearch} />
        <label>
          <input type="checkbox" checked={worse} onChange={() => setWorse(!worse)} /> only runs that did not end as
          expected
        </label>
        <span class="quiet" role="status">
          {rows.length} of {countOf(model.groups.length, 'row')}
        </span>
      </div>
      <Table heads={['scenario', 'runs', 'passed', 'failed', 'inconclusive', 'as expected', 'run the worst again']}>
        {rows.map((group) => (
          <GroupRow key={`${group.scenario} ${group.variant} ${group.profile}`} group={group} model={model} />
        ))}
      </Table>
    </>
  );
}

function GroupRow({ group, model }: { group: ReportGroup; model: PageModel }) {
  const { scenario, title, runs, seedFrom, seedTo, unexpected, declared, replay } = group;
  const name = groupName(model, group);
  const paged = model.scenarios.some(({ page }) => page.id === scenario);
  const seeds = seedFrom === seedTo ? `seed ${seedFrom}` : `seeds ${seedFrom}..${seedTo}`;
  return (
    <tr>
      <td>
        {paged ? <a href={addressOf({ view: 'scenario', id: scenario })}>{name}</a> : <b>{name}</b>}
        <div class="quiet">{title}</div>
      </td>
      <td class="number">
        {grouped(runs)}
        <div class="quiet">{seeds}</div>
      </td>
      <td class="number">{grouped(group.passed)}</td>
      <td class="number">{grouped(group.failed)}</td>
      <td class="number">{grouped(group.inconclusive)}</td>
      <td>
        <span class={`verdict ${unexpected === 0 ? 'good' : 'bad'}`}>
          {unexpected === 0 ? '✓ all' : `✗ ${grouped(unexpected)} not`}
        </span>
        {declared === '' ? null : <div class="quiet">must fail by {declared}</div>}
      </td>
      <td>
        <ShellLine line={replay} />
      </td>
    </tr>
  );
}
