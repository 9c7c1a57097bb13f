import { pool } from '../db.js';
import { payments } from '../queue.js';

export function requestPayment(id) {
  return payments.add('pay', { id }, { jobId: id });
}

// The table says what is still to be paid, so a job that was lost is added again. One that exists is not added twice.
setInterval(async () => {
  try {
    const { rows } = await pool.query(
      `SELECT id FROM orders WHERE payment IS NULL AND placed_at < now() - interval '5 s'`,
    );
    for (const { id } of rows) await requestPayment(id);
  } catch (error) {
    console.error(`the search for unpaid orders failed: ${error.message}`);
  }
}, 10_000);
