import type { Exercised } from '../exercised.ts';
import type { ReportModel } from '../model.ts';
import { Section, Table } from './parts.tsx';
import { grouped } from './words.ts';

export function LinesPart({ title, lines }: { title: string; lines: readonly string[] | undefined }) {
  if (lines === undefined) return null;
  return (
    <Section title={title}>
      <ul>
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </Section>
  );
}

function OpenCrashPoints({ open }: Pick<NonNullable<Exercised['crashPoints']>, 'open'>) {
  if (open.length === 0) return null;
  return (
    <Table heads={['file call', 'faults that were not tried there']}>
      {open.map(({ site, faults }) => (
        <tr key={site}>
          <td>
            <code>{site}</code>
          </td>
          <td>{faults.join(', ')}</td>
        </tr>
      ))}
    </Table>
  );
}

/** What the verdicts rest on. */
export function ExercisedPart({ model: { exercised, firstRunErrors = [] } }: { model: ReportModel }) {
  if (exercised === undefined) return null;
  const { routes, faults, crashPoints } = exercised;
  return (
    <Section title="What was exercised">
      <ul>
        {exercised.lines.map((line) => (
          <li key={line} class={line.startsWith(' ') ? 'detail' : undefined}>
            {line}
          </li>
        ))}
      </ul>
      {firstRunErrors.length === 0 ? null : (
        <>
          <p>The run without faults had errors:</p>
          <ul class="problems">
            {firstRunErrors.map((error) => (
              <li key={error}>{error}</li>
            ))}
          </ul>
        </>
      )}
      {routes.length === 0 ? null : (
        <Table heads={['route', 'requests', 'answers', 'changed data']}>
          {routes.map(({ route, requests, statuses, changedData }) => (
            <tr key={route}>
              <td>
                <code>{route}</code>
              </td>
              <td>{grouped(requests)}</td>
              <td>
                {Object.entries(statuses)
                  .map(([name, count]) => `${grouped(count)} ${name === 'none' ? 'unanswered' : name}`)
                  .join(', ')}
              </td>
              <td>{changedData ? 'yes' : 'not seen'}</td>
            </tr>
          ))}
        </Table>
      )}
      <OpenCrashPoints open={crashPoints?.open ?? []} />
      {faults[0]?.metWork === undefined ? null : (
        <Table heads={['fault', 'took effect', 'met work in progress']}>
          {faults.map(({ kind, tookEffect, metWork = 0 }) => (
            <tr key={kind}>
              <td>{kind}</td>
              <td>{grouped(tookEffect)}</td>
              <td>{grouped(metWork)}</td>
            </tr>
          ))}
        </Table>
      )}
    </Section>
  );
}
