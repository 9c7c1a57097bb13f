import { Worker } from 'bullmq';
import Stripe from 'stripe';
import { pool } from './db.js';
import { connection } from './queue.js';
import { load } from './versions.js';

const { charge } = await load('charge');

const address = new URL(process.env.STRIPE_URL ?? 'https://api.stripe.com');
const stripe = new Stripe(process.env.STRIPE_KEY, {
  protocol: address.protocol.slice(0, -1),
  host: address.hostname,
  port: address.port || (address.protocol === 'https:' ? 443 : 80),
  timeout: 5_000,
});

async function pay({ data: { id } }) {
  const { rows } = await pool.query(
    'SELECT cents FROM orders JOIN products ON products.id = product WHERE orders.id = $1 AND payment IS NULL',
    [id],
  );
  if (rows.length === 0) return;
  const payment = await charge(stripe, id, rows[0].cents);
  await pool.query('UPDATE orders SET payment = $2 WHERE id = $1', [id, payment.id]);
}

new Worker('payments', pay, { connection, concurrency: 5 })
  .on('failed', (job, error) => console.error(`the payment of ${job?.data.id} failed: ${error.message}`))
  .on('error', () => {});
