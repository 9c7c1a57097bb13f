import type { Exercised } from '../exercised.ts';
import type { RoundRow } from '../round-table.ts';
import { Folded, Section, Table } from './parts.tsx';
import { countOf, grouped } from './words.ts';

type Count = NonNullable<Exercised['rounds']>;

/** Rounded down, so that 100 % means all. */
const percentOf = ({ tested, possible }: Count['pairs']): string =>
  `${Math.floor((100 * tested) / Math.max(1, possible))} %`;

export function Rounds({ count: { rounds, pairs, triples }, rows }: { count: Count; rows: readonly RoundRow[] }) {
  return (
    <Section title="Tested rounds">
      <p>
        In a round, a node goes away, misses something and comes back.{' '}
        {rounds === 0 ? (
          'No round has been checked to its end.'
        ) : (
          <>
            {countOf(rounds, 'round')} tested <b>{percentOf(pairs)}</b> of the {grouped(pairs.possible)} possible pairs
            of the levels below, and {percentOf(triples)} of the triples.
          </>
        )}
      </p>
      {rounds === 0 ? null : (
        <Table heads={['question', 'its levels, and the rounds in which each took effect', 'pairs tested']}>
          {rows.map((row) => (
            <tr key={row.question}>
              <td class="question">{row.question}</td>
              <td>
                {row.levels.map((level) => (
                  <span key={level.key} title={level.key} class={level.rounds === 0 ? 'level untested' : 'level'}>
                    {level.words} <b>{grouped(level.rounds)}</b>
                  </span>
                ))}
                {row.without > 0 && (
                  <span class="level">
                    none of these took effect <b>{grouped(row.without)}</b>
                  </span>
                )}
                {row.levels.length === 1 && <span class="quiet">The config allows nothing else.</span>}
              </td>
              <td class="number">{row.levels.length === 1 ? '–' : percentOf(row.pairs)}</td>
            </tr>
          ))}
        </Table>
      )}
    </Section>
  );
}

export function UntestedPairs({ count: { pairs, levels } }: { count: Count }) {
  const open = levels.filter(({ untested }) => untested.length > 0);
  if (open.length === 0) return null;
  return (
    <Folded title={`Not tried: ${countOf(pairs.possible - pairs.tested, 'pair')} of levels in a round`}>
      <Table heads={['level, as a scenario names it', 'never in one round with']}>
        {open.map(({ dimension, level, rounds, untested }) => (
          <tr key={`${dimension}=${level}`}>
            <td class="name">
              <code>
                {dimension}={level}
              </code>
            </td>
            <td>{rounds === 0 ? 'any other, because it never took effect' : <code>{untested.join(', ')}</code>}</td>
          </tr>
        ))}
      </Table>
    </Folded>
  );
}
