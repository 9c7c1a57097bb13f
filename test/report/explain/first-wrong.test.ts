/** Which node is found to have gone wrong first, and by which act, from traces whose records have only events. */
import { expect, it } from 'vitest';
import type { Chain } from '../../../src/engine/chain.ts';
import { withFirstWrong } from '../../../src/replicated/explain/first-wrong/first-wrong.ts';
import { Scene } from '../../../src/replicated/explain/scene.ts';

type Row = [ms: number, host: number, event: { type: string; [field: string]: unknown }];

const [N1, N2, N3] = [0, 1, 2];
const END_MS = 9_000;

/** `asked` is the node that has given a wrong answer at the end. */
function explained(rows: Row[], asked?: number): Chain {
  const records = rows
    .toSorted(([one], [other]) => one - other)
    .map(([ms, host, event]) => ({ atUs: ms * 1_000, host, event }));
  const nameOf = (host: number): string => `n${host + 1}`;
  const run = { plan: { cluster: { replicaCount: 3 } }, finding: { property: 'INV-WORKLOAD' }, records, nameOf };
  const end = { atUs: END_MS * 1_000, place: records.length, host: 3, text: 'wrong', rank: 0, afterFaultOn: asked };
  return withFirstWrong(new Scene(run as never, []), { facts: [], links: [], end, sinceUs: 0, hosts: [N1, N2, N3] });
}

const digests = (ms: number, position: number, ...all: string[]): Row[] =>
  all.flatMap((digest, host): Row[] =>
    digest === '' ? [] : [[ms + host, host, { type: 'digest', position, digest }]],
  );
const stack = (...names: string[]) => names.map((name) => ({ name, source: 'store.c:1' }));
const write = (ms: number, host: number, path: string, values: string[], ...names: string[]): Row => [
  ms,
  host,
  { type: 'write', path, values, stack: stack(...names) },
];
const restart = (ms: number, host: number): Row => [ms, host, { type: 'restart' }];
const state = (ms: number, term: number, commit: number, op: number): Row => [
  ms,
  N2,
  { type: 'state', term, commit, op },
];

const AGREED = digests(1_000, 5, 'a', 'a', 'a');

it.each<[string, Row[], string | undefined]>([
  ['restart', [restart(2_000, N1)], undefined],
  ['snapshot', [restart(1_500, N1), write(2_000, N1, '/d/tmp', [], 'put', 'install_snapshot')], 'install_snapshot'],
  [
    'snapshot',
    [
      [1_300, 3, { type: 'outcome', value: 'v101' }],
      write(1_200, N2, '/d/log', ['v101'], 'add'),
      write(2_000, N1, '/d/7.snap', ['v101'], 'put'),
    ],
    'put',
  ],
  ['snapshot', [[2_000, N1, { type: 'print', line: 'received a snapshot' }]], undefined],
  [
    'truncation',
    [[2_000, N1, { type: 'truncate', path: '/d/log', toBytes: 9, values: ['v101'], stack: stack('cut') }]],
    'cut',
  ],
  [
    'write',
    [
      write(900, N1, '/d/log', ['v101'], 'add'),
      write(1_900, N1, '/d/7.snap', ['v101'], 'save'),
      write(2_000, N1, '/d/log', ['v102'], 'add'),
    ],
    'add',
  ],
])('the act before the first difference is a %s', (kind, acts, name) => {
  const { firstWrong, facts } = explained([
    restart(500, N1),
    ...AGREED,
    ...acts,
    ...digests(3_000, 9, 'x', 'b', 'b'),
    restart(4_000, N1),
  ]);
  expect(firstWrong).toMatchObject({ kind, node: 'n1', atUs: 2_000_000 });
  expect(firstWrong!.place?.name).toBe(name);
  expect(facts[0]).toBe('n1 still agreed with a peer at 1.000 s, and differed from n2 at 3.000 s, both at entry 9.');
});

it('of two nodes, the one that has restarted is suspected, even if it reported first', () => {
  const differing = digests(3_000, 9, 'x', 'b');
  expect(explained([...AGREED, restart(2_000, N1), ...differing]).firstWrong).toMatchObject({ node: 'n1' });
  expect(explained([...AGREED, ...differing]).firstWrong).toMatchObject({ kind: 'unknown', node: 'n2' });
});

it('a received snapshot is shown with the last one that the leader wrote', () => {
  const { links } = explained([
    ...AGREED,
    [1_100, N2, { type: 'election' }],
    write(1_500, N2, '/d/snap', ['v101'], 'put', 'take_snapshot'),
    write(2_000, N1, '/d/snap', ['v101'], 'put', 'install_snapshot'),
    ...digests(3_000, 9, 'x', 'b', 'b'),
  ]);
  expect(links.flatMap(({ host, frame }) => (frame ? `${host} ${frame.name}` : []))).toEqual([
    '0 install_snapshot',
    '1 take_snapshot',
  ]);
});

it('a node that lags does not differ', () => {
  expect(
    explained([...digests(1_000, 5, 'a', 'a'), ...digests(2_000, 9, 'b', 'b'), ...digests(3_000, 5, '', '', 'a')])
      .firstWrong,
  ).toBeUndefined();
});

it.each<[string | undefined, Row[], number | undefined]>([
  ['reports term 2 after a restart', [state(3_000, 2, 7, 7)], undefined],
  ['reports a log up to 4 after a restart', [state(3_000, 3, 0, 4)], undefined],
  ['reports commit 0 after a restart', [state(3_000, 3, 0, 7)], N2],
  [undefined, [state(3_000, 3, 0, 7)], N1],
  [undefined, [state(3_000, 3, 0, 7), state(3_200, 3, 7, 7)], N2],
  [undefined, [state(3_000, 0, 0, 0), state(3_200, 3, 7, 7)], N2],
])('a number that a restart has lowered counts only if it can matter: %s', (text, after, asked) => {
  const { links, firstWrong } = explained([state(1_000, 3, 7, 7), restart(2_000, N2), ...after], asked);
  expect(links[0]?.text).toBe(text);
  expect(firstWrong?.kind.startsWith('lowered')).toBe(text && true);
});
