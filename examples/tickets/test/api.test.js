// Ordinary end-to-end tests, which know nothing of firedrill. DATABASE_URL must name a database that they may overwrite.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { after, beforeEach, test } from 'node:test';
import { app, pool } from '../app.js';

assert(process.env.DATABASE_URL, 'set DATABASE_URL to an empty PostgreSQL database');
const server = app.listen(0, '127.0.0.1');
await once(server, 'listening');
after(() => Promise.all([server.close(), pool.end()]));

beforeEach(async () => {
  await pool.query('DROP TABLE IF EXISTS bookings, concerts, users');
  await pool.query(readFileSync(new URL('../schema.sql', import.meta.url), 'utf8'));
  await pool.query("INSERT INTO concerts (title, seats_left) VALUES ('Late Quartets', 10)");
});

async function call(method, path, token, body) {
  const response = await fetch(`http://127.0.0.1:${server.address().port}${path}`, {
    method,
    headers: {
      ...(body && { 'content-type': 'application/json' }),
      ...(token && { authorization: `Bearer ${token}` }),
    },
    body: JSON.stringify(body),
  });
  return { status: response.status, body: await response.json().catch(() => undefined) };
}

const signUp = async () => (await call('POST', '/users', undefined, { email: 'ann@example.com' })).body.token;
const seatsLeft = async () => (await call('GET', '/concerts/1')).body.seats_left;

test('a booking takes seats, and cancelling gives them back', async () => {
  const token = await signUp();
  const booking = await call('POST', '/bookings', token, { concertId: 1, seats: 2 });
  assert.equal(await seatsLeft(), 8);
  assert.equal((await call('DELETE', `/bookings/${booking.body.id}`, token)).status, 204);
  assert.equal(await seatsLeft(), 10);
});

test('a concert is not overbooked', async () => {
  assert.equal((await call('POST', '/bookings', await signUp(), { concertId: 1, seats: 11 })).status, 409);
});

test('booking needs a login', async () => {
  assert.equal((await call('POST', '/bookings', undefined, { concertId: 1, seats: 1 })).status, 401);
});
