// A ticket shop. Its tests pass, and it has a bug that shows only when two requests arrive at once.
import { randomUUID } from 'node:crypto';
import express from 'express';
import pg from 'pg';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 5000,
  query_timeout: 5000,
});
pool.on('error', console.error).on('connect', (client) => client.on('error', console.error));

async function transaction(work) {
  const db = await pool.connect();
  try {
    await db.query('BEGIN');
    const result = await work(db);
    await db.query('COMMIT');
    db.release();
    return result;
  } catch (error) {
    // Closing the connection rolls the transaction back.
    db.release(true);
    throw error;
  }
}

async function loggedIn(request, response, next) {
  const token = request.headers.authorization?.replace('Bearer ', '');
  [request.user] = (await pool.query('SELECT id FROM users WHERE token = $1', [token])).rows;
  if (request.user) next();
  else response.sendStatus(401);
}

export const app = express().use(express.json());

app.post('/users', async (request, response) => {
  const insert = 'INSERT INTO users (email, token) VALUES ($1, $2) ON CONFLICT DO NOTHING RETURNING id, token';
  const [user] = (await pool.query(insert, [request.body.email, randomUUID()])).rows;
  response.status(user ? 201 : 409).json(user);
});

app.get('/concerts/:id', async (request, response) => {
  const [concert] = (await pool.query('SELECT * FROM concerts WHERE id = $1', [request.params.id])).rows;
  response.status(concert ? 200 : 404).json(concert);
});

app.post('/bookings', loggedIn, async (request, response) => {
  const { concertId, seats } = request.body;
  const booking = await transaction(async (db) => {
    const [concert] = (await db.query('SELECT seats_left FROM concerts WHERE id = $1', [concertId])).rows;
    if (!concert || !(seats > 0) || concert.seats_left < seats) return undefined;
    await db.query('UPDATE concerts SET seats_left = $1 WHERE id = $2', [concert.seats_left - seats, concertId]);
    const insert = 'INSERT INTO bookings VALUES (DEFAULT, $1, $2, $3) RETURNING id';
    return (await db.query(insert, [request.user.id, concertId, seats])).rows[0];
  });
  response.status(booking ? 201 : 409).json(booking);
});

app.delete('/bookings/:id', loggedIn, async (request, response) => {
  const booking = await transaction(async (db) => {
    const remove = 'DELETE FROM bookings WHERE id = $1 AND user_id = $2 RETURNING *';
    const [found] = (await db.query(remove, [request.params.id, request.user.id])).rows;
    const giveBack = 'UPDATE concerts SET seats_left = seats_left + $1 WHERE id = $2';
    if (found) await db.query(giveBack, [found.seats, found.concert_id]);
    return found;
  });
  response.sendStatus(booking ? 204 : 404);
});
