import express from 'express';
import { pool, transaction } from './db.js';
import { load } from './versions.js';

const { takeFromStock } = await load('stock');
const { requestPayment } = await load('jobs');

const app = express().use(express.json());
if (process.env.METRICS) (await import('./metrics.js')).serveMetrics(app);

// The customer chooses the order's id, so a repeated request places no second order.
app.put('/orders/:id', async ({ params: { id }, body: { product } }, response) => {
  const isNew = await transaction(async (db) => {
    const insert = 'INSERT INTO orders (id, product) VALUES ($1, $2) ON CONFLICT DO NOTHING';
    const { rowCount } = await db.query(insert, [id, product]);
    if (rowCount === 1) await takeFromStock(db, product);
    return rowCount === 1;
  });
  if (isNew) await requestPayment(id);
  response.status(isNew ? 201 : 200).json({ id });
});

app.get('/orders/:id', async ({ params: { id } }, response) => {
  const { rows } = await pool.query('SELECT id, payment IS NOT NULL AS paid FROM orders WHERE id = $1', [id]);
  response.status(rows.length === 0 ? 404 : 200).json(rows[0] ?? {});
});

app.use((error, _request, response, _next) => {
  console.error(error.message);
  response.status(503).json({ error: 'try again' });
});

app.listen(Number(process.env.PORT ?? 3000));
