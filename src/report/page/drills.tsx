import type { DrillView } from '../drill-model.ts';
import { Section, ShellLine, Table } from './parts.tsx';

/** For each procedure: what its steps are good for, and the mistakes that are dangerous. */
export function Drills({ drills }: { drills: readonly DrillView[] }) {
  return (
    <>
      {drills.map(({ scenario, title, extent, steps, dangers, lost }) => (
        <Section key={scenario} title={`${scenario}: ${title}`}>
          <p class="quiet">{extent}</p>
          <Table heads={['step', 'finding', 'runs', 'dangerous when']}>
            {steps.map(({ id, script, role, runs, dangerousWhen }) => (
              <tr key={id}>
                <td title={script}>{id}</td>
                <td>{role}</td>
                <td class="number">{runs}</td>
                <td>{dangerousWhen}</td>
              </tr>
            ))}
          </Table>
          {dangers.map(({ step, text, counterexample, typed, replay }) => (
            <details key={`${step} ${text}`}>
              <summary>
                <b>{step}</b>: {text}
              </summary>
              <p>{counterexample}</p>
              <pre>{typed}</pre>
              {replay !== '' && <ShellLine line={replay} />}
            </details>
          ))}
          {lost !== '' && <p>{lost}</p>}
        </Section>
      ))}
    </>
  );
}
