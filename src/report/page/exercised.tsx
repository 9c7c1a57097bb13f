import type { Exercised } from '../exercised.ts';
import type { LoggedLine } from '../model.ts';
import type { PageModel } from '../overview.ts';
import { Folded, Section, Table } from './parts.tsx';
import { countOf, grouped } from './words.ts';

export function Lines({ lines, kind }: { lines: readonly string[]; kind?: 'problems' }) {
  return (
    <ul class={kind}>
      {lines.map((line) => (
        <li key={line} class={kind === undefined && line.startsWith(' ') ? 'detail' : undefined}>
          {line}
        </li>
      ))}
    </ul>
  );
}

export function LinesPart({ title, lines }: { title: string; lines: readonly string[] | undefined }) {
  if (lines === undefined) return null;
  return (
    <Section title={title}>
      <Lines lines={lines} />
    </Section>
  );
}

/** What the verdict rests on. */
export function Tested({ model: { tested: all, limits, firstRunErrors = [] } }: { model: PageModel }) {
  const tested = all.filter((line) => !limits.includes(line));
  if (tested.length + firstRunErrors.length === 0) return null;
  return (
    <Section title="What was tested">
      <Lines lines={tested} />
      {firstRunErrors.length === 0 ? null : (
        <>
          <p>The run without faults had errors:</p>
          <Lines lines={firstRunErrors} kind="problems" />
        </>
      )}
    </Section>
  );
}

/** The long lists, each folded away. */
export function ExercisedDetails({
  exercised: { routes, faults, crashPoints, excusedLines = [] },
}: {
  exercised: Exercised;
}) {
  return (
    <>
      {crashPoints === undefined || crashPoints.open.length === 0 ? null : <NotTried {...crashPoints} />}
      <Routes routes={routes} />
      {faults.length === 0 ? null : (
        <Folded title="Faults by kind">
          <Table heads={['fault', 'took effect', 'met work in progress']}>
            {faults.map(({ kind, tookEffect, metWork }) => (
              <tr key={kind}>
                <td>{kind}</td>
                <td>{grouped(tookEffect)}</td>
                <td>{metWork === undefined ? 'not measured' : grouped(metWork)}</td>
              </tr>
            ))}
          </Table>
        </Folded>
      )}
      {excusedLines.length === 0 ? null : (
        <Folded title="Exits that a fault or the config allows">
          <Table heads={['exits', 'reason', 'last line of the program']}>
            {excusedLines.map(({ count, reason, line }, place) => (
              <tr key={place}>
                <td class="number">{grouped(count)}</td>
                <td>{reason}</td>
                <td>
                  <code>{line}</code>
                </td>
              </tr>
            ))}
          </Table>
        </Folded>
      )}
    </>
  );
}

export function Logged({ lines = [] }: { lines: readonly LoggedLine[] | undefined }) {
  if (lines.length === 0) return null;
  return (
    <Folded title={`Logged or noticed in runs that passed: ${countOf(lines.length, 'line')}`}>
      <Table heads={['runs', 'kind', 'line', 'file for replay --logs']}>
        {lines.map(({ runs, kind, line, bundle }, place) => (
          <tr key={place}>
            <td class="number">{grouped(runs)}</td>
            <td>{kind}</td>
            <td>
              <code>{line}</code>
            </td>
            <td>
              <code>{bundle}</code>
            </td>
          </tr>
        ))}
      </Table>
    </Folded>
  );
}

function NotTried({ open, tried, reached }: NonNullable<Exercised['crashPoints']>) {
  return (
    <Folded title={`Not tried: faults at ${countOf(open.length, 'file call')}`}>
      <p>
        The runs tried {grouped(tried)} of {countOf(reached, 'crash point')}.
      </p>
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
    </Folded>
  );
}

function Routes({ routes }: Pick<Exercised, 'routes'>) {
  if (routes.length === 0) return null;
  return (
    <Folded title="Requests by route">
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
    </Folded>
  );
}
