import { parse } from 'libpg-query';
import { expect, it } from 'vitest';
import { briefSql } from '../../../src/web/races/brief-sql.ts';
import { deliveryOf } from '../../../src/web/races/delivery.ts';
import { checksExistence, countsUp, keysCheckedBy } from '../../../src/web/races/index-cure.ts';
import { cursorParameterOf } from '../../../src/web/races/kinds/feed.ts';
import { reordered } from '../../../src/web/races/reorder.ts';
import { Schedule } from '../../../src/web/races/schedule.ts';

const LONG = [...'abcd'].map((letter) => letter.repeat(25)).join(', ');

const requestOf = (path: string, body: object, headers = {}) => ({
  url: `http://api${path}`,
  headers: Object.entries({ 'Content-Type': 'application/json', ...headers }),
  body: Buffer.from(JSON.stringify(body)),
});

it.each([
  ['/webhooks/billing', {}, {}, {}, 'twice or late'],
  ['/github', {}, { 'X-GitHub-Delivery': 'a' }, {}, 'twice or late'],
  ['/ingest', { event_id: 'new' }, {}, {}, 'twice or late'],
  ['/ingest', { id: 'a', type: 'payment.captured' }, {}, {}, 'twice or late'],
  ['/files', { id: 'a', type: 'image/png' }, {}, {}, 'once'],
  ['/ingest', {}, {}, { isEvent: true }, 'twice or late'],
  ['/webhooks/billing', {}, {}, { isOrdered: true }, 'twice'],
  ['/orders', {}, { 'Idempotency-Key': 'a' }, {}, 'twice'],
  ['/webhooks/billing', {}, {}, { isEvent: false }, 'once'],
  ['/webhooks', { url: 'https://example.com' }, {}, {}, 'once'],
  ['/auth/callback', {}, {}, {}, 'once'],
  ['/tickets', { eventId: 'concert' }, {}, {}, 'once'],
])('POST %s with %j, %j and %j arrives %s', (path, body, headers, tags, expected) => {
  const before = new Map([['events', { rows: [{ cells: () => ({ id: 'concert' }) }] }]]);
  const step = { method: 'POST', route: `POST ${path}`, headers: [], ...tags };
  const delivery = deliveryOf({ step, request: requestOf(path, body, headers) }, before);
  expect(delivery === undefined ? 'once' : delivery.mayBeLate ? 'twice or late' : 'twice').toBe(expected);
});

it.each([
  ['lists', '/carts?ids=1,2', { items: [{ id: 1 }, { id: 2 }] }, '/carts?ids=2%2C1', { items: [{ id: 2 }, { id: 1 }] }],
  ['parties', '/pay', { fromId: 1, toId: 2, total: 5 }, '/pay', { fromId: 2, toId: 1, total: 5 }],
  ['parties', '/v1/accounts/1/pay', { to: 2 }, '/v1/accounts/2/pay', { to: 1 }],
  ['parties', '/users/1/follow/2', {}, '/users/2/follow/1', {}],
  ['lists', '/carts?id=1&id=2', {}, '/carts?id=2&id=1', {}],
  ['parties', '/pay?from=1&to=2', {}, '/pay?from=2&to=1', {}],
  ['parties', '/meet', { input: { hostId: 1, guestId: 2 } }, '/meet', { input: { hostId: 2, guestId: 1 } }],
])('reorders the %s of %s', (what, path, body, newPath, newBody) => {
  expect(reordered(requestOf(path, body), what)).toEqual(requestOf(newPath, newBody));
});

it.each([
  ['SELECT id FROM t WHERE "t"."a" = ? AND ("t"."b" = ?) LIMIT ?', [['a', 'b']]],
  ['SELECT id FROM t WHERE a = ? OR b = ?', [['a'], ['b']]],
  ['SELECT id FROM t WHERE lower(a) = ?', []],
  ['SELECT id FROM t WHERE a = ? AND b >= ?', []],
  ['SELECT id FROM t WHERE a = ? AND b IS NULL', []],
  ['t.findOne({$or: [{a: ?}, {b: ?}]})', [['a'], ['b']]],
  ['t.findOne({a: ?, b: {$gt: ?}})', []],
])('takes the keys of a unique index from %s', (shape, keys) => {
  expect(keysCheckedBy(shape, ['a', 'b'])).toEqual(keys);
});

it.each([
  [
    'SELECT LONG, max("order"."place") FROM "order" WHERE a = 1',
    'SELECT max("order"."place") /* ... */ FROM "order" WHERE a = 1',
  ],
  [
    `INSERT INTO t (LONG, details) VALUES (1, 'a, b', now(), 4, '{"a":"b"}') ON CONFLICT DO NOTHING`,
    `INSERT INTO t (details /* ... */) VALUES ('{"a":"b"}' /* ... */) ON CONFLICT DO NOTHING`,
  ],
  [
    'SELECT DISTINCT d.x FROM (SELECT LONG, t.id AS x FROM t WHERE (a = 1)) d ORDER BY x;',
    'SELECT DISTINCT d.x FROM (SELECT t.id AS x /* ... */ FROM t WHERE (a = 1)) d ORDER BY x',
  ],
  ['SELECT LONG, e AS f FROM t ORDER BY f', 'SELECT e AS f /* ... */ FROM t ORDER BY f'],
  ['SELECT LONG, details IS DISTINCT FROM e FROM t', 'SELECT details IS DISTINCT FROM e /* ... */ FROM t'],
  [
    String.raw`SELECT LONG, E'it\'s, so' AS details FROM t`,
    String.raw`SELECT E'it\'s, so' AS details /* ... */ FROM t`,
  ],
  [`UPDATE t SET a = (16 bytes), b = 'LONG'`, `UPDATE t SET a = '(16 bytes)', b = '${LONG.slice(0, 40)}...'`],
])('shortens %s to valid SQL with the part that matters', async (sql, expected) => {
  const brief = briefSql(sql.replace('LONG', LONG), ['details']);
  expect(brief).toBe(expected);
  expect((await parse(brief)).stmts).toHaveLength(1);
});

it.each([
  `SELECT ${LONG}, e FROM t GROUP BY 1, 5`,
  `SELECT ${LONG}, e FROM t UNION SELECT * FROM u`,
  `INSERT INTO u SELECT ${LONG}, e FROM t`,
])('keeps all columns of %s', (sql) => {
  expect(briefSql(sql, [])).toBe(sql);
});

it.each([
  ['SELECT coalesce(max("t"."number"), ?) FROM t', 'number', true],
  ['SELECT * FROM t ORDER BY number DESC LIMIT ?', 'number', true],
  ['t.findOne({}, {sort: {number: ?}})', 'number', true],
  ['SELECT * FROM t ORDER BY number ASC LIMIT ?', 'number', false],
  ['SELECT * FROM t ORDER BY id DESC LIMIT ?', 'total', false],
  ['SELECT max(position) FROM t', 'position', false],
])('knows whether %s draws a unique %s', (shape, column, expected) => {
  expect(countsUp(shape, column)).toBe(expected);
});

it.each([
  ['SELECT * FROM t WHERE email = ?', 'email', true],
  ['SELECT ? FROM t WHERE order_id = ?', 'order_id', true],
  ['SELECT * FROM t WHERE room = ?', 'room', false],
  ['SELECT count(*) FROM t WHERE course = ? LIMIT ?', 'course', false],
  ['SELECT * FROM t WHERE email = ? ORDER BY sent DESC LIMIT ?', 'email', false],
])('knows whether %s allows one row for each %s', (shape, column, expected) => {
  expect(checksExistence(shape, [column], true)).toBe(expected);
});

it.each(['/feed?after=0&room=7', '/rooms/7/sync/0', '/feed?seq=0&limit=20'])('finds the cursor in %s', (path) => {
  expect(cursorParameterOf(requestOf(path, {}))?.value).toBe('0');
});

it.each([
  [Infinity, 'aaaaabccccc'],
  [6, 'aabcca'],
])('with the time for %d cases, takes the kinds in the order %s', (time, expected) => {
  const schedule = new Schedule([...'aaaaabccccc'].map((title) => ({ kind: { title } })));
  let order = '';
  while (order.length < time && schedule.left.length > 0) {
    const item = schedule.next(time - order.length)!;
    schedule.charge(item, 1);
    schedule.finish(item);
    order += item.kind.title;
  }
  expect(order).toBe(expected);
});
