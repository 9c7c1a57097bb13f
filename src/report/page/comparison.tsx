import type { Comparison as Compared, Explanation } from '../explanation.ts';
import { Section } from './parts.tsx';

interface ComparisonProps {
  readonly comparison: Compared;
  readonly steps: Explanation['steps'];
  /** From 1. */
  readonly current: number;
  readonly onChoose: (step: number) => void;
}

/** Two requests, or a request and its retry: a column for each, with time running down, and how they ended. */
export function Comparison({
  comparison: { lanes, statuses, differences },
  steps,
  current,
  onChoose,
}: ComparisonProps) {
  const rows = steps
    .map((step, index) => ({ step, number: index + 1 }))
    .filter(({ step }) => step.kind !== 'violation');
  const others = rows.some(({ step }) => step.lane === undefined) ? ['other services'] : [];
  const columns = [...lanes, ...others];
  return (
    <Section title="The requests side by side">
      <div class="transactions comparison">
        <table>
          <thead>
            <tr>
              <th scope="col">step</th>
              {columns.map((name) => (
                <th key={name} scope="col">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ step: { text, source, kind, lane = lanes.length }, number }) => (
              <tr key={number} class={number === current ? 'chosen' : ''} onClick={() => onChoose(number)}>
                <td>{number}</td>
                {columns.map((name, at) => (
                  <td key={name}>
                    {at === lane ? <span class={kind === 'fault' ? 'outcome bad' : 'sql'}>{text}</span> : null}
                    {at === lane && source !== undefined ? <span class="outcome source">{source}</span> : null}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
          <tfoot>
            {statuses.map(({ label, values }) => (
              <tr key={label}>
                <th scope="row">{label}</th>
                {columns.map((name, at) => (
                  <td key={name}>{values[at]}</td>
                ))}
              </tr>
            ))}
          </tfoot>
        </table>
      </div>
      <Differences differences={differences} />
    </Section>
  );
}

function Differences({ differences }: Pick<Compared, 'differences'>) {
  return (
    <>
      {differences.map(({ against, lines }) => (
        <div key={against} class="differences">
          {against}:
          <ul>
            {lines.map((line) => (
              <li key={line} class="sql">
                {line}
              </li>
            ))}
          </ul>
        </div>
      ))}
    </>
  );
}
