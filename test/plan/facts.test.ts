import { expect, it, vi } from 'vitest';
import { FactLog, factsIn } from '../../src/plan/facts/fact-log.ts';
import { loggedOf } from '../../src/plan/facts/facts.ts';
import { FLAG_NAMES, FORMS, TOTAL_NAMES } from '../../src/plan/facts/names.ts';
import { addNotice } from '../../src/plan/facts/notices.ts';
import { fromStoredMarks, toStoredMarks } from '../../src/plan/facts/stored.ts';
import type { World } from '../../src/sim/world.ts';

const one = (kind: string, fact: object) => ({ [kind]: [{ ...fact, count: 1 }] });

it.each([
  ['work:request 2xx GET /a b', one('requests', { status: '2xx', route: 'GET /a b' })],
  ['work:excused-line killed: panic: no log', one('excusedLines', { reason: 'killed', line: 'panic: no log' })],
  ['work:logged error line: a: b\nc', one('logged', { kind: 'error line', line: 'a: b\nc' })],
  [
    'work:overlap action.a b net.flap leader',
    one('overlaps', { activity: 'action.a b', kind: 'net.flap', role: 'leader' }),
  ],
  ['work:avoided lost\nwrite\nkills', one('avoided', { failure: 'lost\nwrite', what: 'kills' })],
  ['work:risk answer ', one('risks', { moment: 'answer', file: '' })],
  ['work:round who=leader away=cut', one('rounds', { levels: ['who=leader', 'away=cut'] })],
  ['work:total read back 2 of 3', one('readBack', { proved: 2, members: 3 })],
  ['work:total unproved data passive n1', one('unproved', { item: 'data', excuse: 'passive', node: 'n1' })],
  ['work:total sync at fsync of log', one('syncSites', { site: 'fsync of log' })],
  ['jvm-no-archive:it has an agent', one('missingArchives', { reason: 'it has an agent' })],
  ['caveat:Threads shared memory.', one('caveats', { sentence: 'Threads shared memory.' })],
  [
    'caveat:A NetworkPolicy dropped packets from log to the name server.',
    one('droppedPackets', { source: 'log', target: 'the name server' }),
  ],
  ['tied:a runs cpuid', one('ties', { reason: 'a runs cpuid' })],
  ['unsupported:a pod uses x, which uses y', one('unsupported', { site: 'a pod', what: 'x, which uses y' })],
  ['module-form:path my app.js:2', one('looseForms', { form: 'path', site: 'my app.js:2' })],
  ['work:total values on disks', { valuesOnDisks: 1 }],
  ['work:total planted bug', { hasPlantedBugFired: true }],
])('the stored mark %j is a fact, and is stored again as it was', (name, facts) => {
  const stored = [['ack', 2] as const, [name, 1] as const];
  expect(fromStoredMarks(stored)).toEqual({ reached: [['ack', 2]], facts });
  expect(toStoredMarks(fromStoredMarks(stored))).toEqual(stored);
});

it('no stored name can be taken for another kind of fact', () => {
  const starts = Object.values(FORMS).map(({ start }) => start);
  const names = [...starts, ...Object.values(TOTAL_NAMES), ...Object.values(FLAG_NAMES)];
  expect(new Set(names).size).toBe(names.length);
  const firstFitting = (name: string) => starts.find((start) => name.startsWith(start)) ?? name;
  expect(names.map(firstFitting)).toEqual(names);
});

it('a result has its facts in order, and nothing that was taken back', () => {
  const log = new FactLog();
  for (const point of ['b kill', 'a kill', 'b kill']) log.add('passedPoints', { point });
  for (const change of [1, -1]) log.add('logged', { kind: 'exception', line: 'x' }, change);
  const passedPoints = [
    { point: 'a kill', count: 1 },
    { point: 'b kill', count: 2 },
  ];
  expect([log.result(), new FactLog().result()]).toStrictEqual([{ facts: { passedPoints } }, {}]);
});

it('a state in memory that never settled is an observation', () => {
  expect(loggedOf({ facts: { isUnsettled: true } })).toMatchObject([
    { kind: 'observation', line: expect.stringContaining('has never settled') },
  ]);
});

it('a notice is no mark, but the fault of a stored plan that waits for its former name hears of it', () => {
  const world = { marks: new Map(), onMark: vi.fn() } as unknown as World;
  addNotice(world, 'caveats', { sentence: 'A stand-in ran.' });
  expect(world.onMark).toHaveBeenCalledExactlyOnceWith('caveat:A stand-in ran.', -1, 1, undefined);
  expect(factsIn(world).result()).toEqual({ facts: one('caveats', { sentence: 'A stand-in ran.' }) });
  expect(world.marks.size).toBe(0);
});
