import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { OutputLine } from '../trace-model.ts';
import { Choice, Search } from './parts.tsx';
import { countOf, matches, momentOf } from './words.ts';

interface OutputProps {
  readonly lines: readonly OutputLine[];
  /** The moment at which all panels stand. */
  readonly atUs: number;
  /** Whether the faults and restarts of that instant have begun by the chosen event. */
  readonly isAfterFault: boolean;
}

/** What the nodes printed, with the faults between their lines. */
export function Output({ lines, atUs, isAfterFault }: OutputProps) {
  const [search, setSearch] = useState('');
  const [node, setNode] = useState('');
  const list = useRef<HTMLDivElement>(null);
  const nodes = [...new Set(lines.map((line) => line.node))].filter((name) => name !== '').sort();
  const isMatch = (line: OutputLine): boolean =>
    (node === '' || line.node === node) && matches(search, `${line.node} ${line.text}`);
  // The faults stay between the matches, without being counted.
  const found = lines.filter((line) => line.node === '' || isMatch(line));
  const now = found.filter((line) => line.atUs === atUs);
  const current =
    (isAfterFault
      ? (now.find(({ kind }) => kind === 'fault') ?? now[0])
      : now.find(({ kind }) => kind !== 'fault' && kind !== 'event')) ?? found.findLast((line) => line.atUs < atUs);
  useLayoutEffect(() => {
    const row = list.current?.querySelector<HTMLElement>('tr.chosen');
    if (list.current && row) list.current.scrollTop = row.offsetTop - list.current.clientHeight / 2;
  }, [current, found.length]);
  return (
    <>
      <div class="filters">
        <Search label="Search the output" value={search} onValue={setSearch} />
        <Choice label="node" value={node} options={nodes} onValue={setNode} />
        <span class="quiet" role="status">
          {found.filter(isMatch).length} of {countOf(lines.length, 'line')}
        </span>
      </div>
      <div class="node-output" ref={list}>
        <table>
          <tbody>
            {found.map((line, place) => (
              <OutputRow key={place} line={line} isCurrent={line === current} />
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

function OutputRow({ line, isCurrent }: { line: OutputLine; isCurrent: boolean }) {
  return (
    <>
      {line.skipped === undefined ? null : (
        <tr class="gap">
          <td colSpan={3}>
            {countOf(line.skipped, 'line')} left out, which <code>replay --logs</code> prints
          </td>
        </tr>
      )}
      <tr data-kind={line.kind} class={isCurrent ? 'chosen' : ''}>
        <td class="number">{momentOf(line.atUs)}</td>
        <td class="name">{line.node}</td>
        <td class="text">{line.text}</td>
      </tr>
    </>
  );
}
