import type { ReportSignature } from '../model.ts';
import type { ListedFailure, PageModel } from '../overview.ts';
import { useKept } from './kept.ts';
import { Choice, Search, Section, ShellLine, useFirst } from './parts.tsx';
import { addressOf } from './route.ts';
import { countOf, grouped, matches, secondsOf } from './words.ts';

interface Numbered {
  readonly signature: ReportSignature;
  readonly failure: ListedFailure;
  /** Its place among all, from 1: part of its address. */
  readonly number: number;
}

/** A failure with the others that have its cause. */
interface Entry extends Numbered {
  readonly others: readonly Numbered[];
}

/** Failures on the first page; the part Failures has all of them. */
const FIRST = 5;
const ORDER: readonly ListedFailure['status'][] = ['new', 'unexpected', 'known', 'accepted', 'expected'];

/** A new failure is usually rarer than the known ones, and must still come first. */
function numbered({ signatures, failures }: PageModel): Entry[] {
  const rank = ({ failure }: Numbered): number => ORDER.indexOf(failure.status);
  const all = signatures.map((signature, index) => ({ signature, failure: failures[index]!, number: index + 1 }));
  return all
    .filter(({ failure }) => failure.sameCauseAs === undefined)
    .map((row) => ({ ...row, others: all.filter(({ failure }) => failure.sameCauseAs === row.number - 1) }))
    .sort((one, other) => rank(one) - rank(other));
}

export function Failures({ model }: { model: PageModel }) {
  const [search, setSearch] = useKept('failures search', '');
  const [kind, setKind] = useKept('failures kind', '');
  const all = numbered(model);
  const isSought = ({ signature: { signature, meaning, scenarios, note }, failure }: Numbered): boolean =>
    (kind === '' || kind === failure.status) &&
    matches(search, [failure.id, failure.symptom, ...failure.facts, signature, meaning, ...scenarios, note].join(' '));
  const rows = all.filter((entry) => [entry, ...entry.others].some(isSought));
  const { first, more } = useFirst('failures', rows);
  const statuses = [...new Set(all.map(({ failure }) => failure.status))];
  return (
    <Section title="Failures">
      <div class="filters">
        <Search label="Search the failures" value={search} onValue={setSearch} />
        <Choice label="show" value={kind} options={statuses} onValue={setKind} />
        <span class="quiet" role="status">
          {rows.length} of {countOf(all.length, 'failure')}
        </span>
      </div>
      {first.map((row) => (
        <Card key={row.number} {...row} runs={model.totals.runs} isOpen={false} />
      ))}
      {more}
    </Section>
  );
}

export function FirstFailures({ model }: { model: PageModel }) {
  const all = numbered(model);
  if (all.length === 0) return null;
  return (
    <Section title="Failures">
      {all.slice(0, FIRST).map((row, place) => (
        <Card key={row.number} {...row} runs={model.totals.runs} isOpen={place === 0 && !isTolerated(row.failure)} />
      ))}
      {all.length > FIRST ? (
        <p>
          <a href={addressOf({ view: 'failures' })}>{countOf(all.length - FIRST, 'more failure')}</a>
        </p>
      ) : null}
    </Section>
  );
}

const isTolerated = ({ status }: ListedFailure): boolean => status === 'accepted' || status === 'expected';

export function FailureCard({ model, number }: { model: PageModel; number: number }) {
  const own = { signature: model.signatures[number - 1]!, failure: model.failures[number - 1]! };
  return <Card {...own} number={number} others={[]} runs={model.totals.runs} isOpen />;
}

function Card({ signature, failure, number, others, runs, isOpen }: Entry & { runs: number; isOpen: boolean }) {
  const { count, note, replay } = signature;
  const about = [
    `In ${grouped(count)} of ${countOf(runs, 'run')}`,
    failure.run,
    note === failure.status ? '' : note,
    signature.signature,
  ];
  return (
    <article class={`card ${isTolerated(failure) ? 'tolerated' : ''}`}>
      <h3>
        <span class="status">{failure.status}</span>{' '}
        <a href={addressOf({ view: 'failure', number, event: -1 })}>{failure.symptom}</a>
      </h3>
      <Facts failure={failure} />
      {failure.steps.length === 0 ? null : (
        <details open={isOpen}>
          <summary>{countOf(failure.steps.length, 'step')}</summary>
          <Chain failure={failure} />
        </details>
      )}
      {replay === null ? null : (
        <p>
          <ShellLine line={replay} />
        </p>
      )}
      <p class="quiet">{about.filter((part) => part !== '').join(' · ')}</p>
      {others.map((other) => (
        <p key={other.number}>
          The same cause in {countOf(other.signature.count, 'more run')}:{' '}
          <a href={addressOf({ view: 'failure', number: other.number, event: -1 })}>{other.failure.symptom}</a>
        </p>
      ))}
    </article>
  );
}

export function Facts({ failure: { facts } }: { failure: ListedFailure }) {
  return (
    <>
      {facts.map((fact) => (
        <p key={fact} class="fact">
          {fact}
        </p>
      ))}
    </>
  );
}

export function RoundFaults({ faults = [] }: { faults: ListedFailure['faults'] }) {
  if (faults.length === 0) return null;
  return (
    <div class="round-faults">
      <p>The faults of the last round:</p>
      <ul>
        {faults.map((fault, place) => (
          <li key={place}>{fault}</li>
        ))}
      </ul>
    </div>
  );
}

function Chain({ failure: { steps, faults, otherFaults } }: { failure: ListedFailure }) {
  return (
    <div class="scroll">
      <table class="brief">
        <tbody>
          {steps.map(({ atUs, actor, kind, text, source, mark, details = [] }, place) => (
            <tr key={place} data-kind={kind}>
              <td class="number">{secondsOf(atUs)}</td>
              <td class="name">{actor}</td>
              <td>
                {text} {mark === undefined ? null : <b class="bad">← {mark}</b>}
                <div class="quiet">{details.join('\n')}</div>
              </td>
              <td class="name">
                <code>{source}</code>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <RoundFaults faults={faults} />
      {otherFaults === 0 ? null : (
        <p class="quiet">The run has {countOf(otherFaults, 'more fault')}, which may not be needed.</p>
      )}
    </div>
  );
}
