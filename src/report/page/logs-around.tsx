import type { LogsAround as Around, LogEntry } from '../logs-around.ts';
import { Section } from './parts.tsx';

function Entry({ entry, isAtIndex }: { entry: LogEntry; isAtIndex: boolean }) {
  const kinds = [isAtIndex && 'at-index', entry?.isCommitted && 'committed', entry?.isUnsynced && 'unsynced'];
  return <td class={['entry', ...kinds].filter(Boolean).join(' ')}>{entry === null ? '' : (entry.term ?? '?')}</td>;
}

/** The logs of the nodes around the entry at which a rule broke, a row for each node. */
export function LogsAround({ logs: { index, from, rows } }: { logs: Around }) {
  return (
    <Section title={`The logs around entry ${index}`}>
      <div class="scroll">
        <table class="logs-around">
          <thead>
            <tr>
              <th scope="col">node</th>
              {rows[0]!.entries.map((_, at) => (
                <th key={at} scope="col" class={from + at === index ? 'entry at-index' : 'entry'}>
                  {from + at}
                </th>
              ))}
              <th scope="col">state</th>
            </tr>
          </thead>
          <tbody>
            {rows.map(({ node, entries, words }, row) => (
              <tr key={row}>
                <td class="name">{node}</td>
                {entries.map((entry, at) => (
                  <Entry key={at} entry={entry} isAtIndex={from + at === index} />
                ))}
                <td>{words}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="quiet logs-around">
        A cell has the term of an entry, or ? if the node did not report it. An entry may be{' '}
        <span class="committed">committed</span> or <span class="unsynced">not synced</span> on its node.
      </p>
    </Section>
  );
}
