import pg from 'pg';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  max: Number(process.env.POOL_SIZE ?? 10),
  connectionTimeoutMillis: 5_000,
  query_timeout: 10_000,
  idle_in_transaction_session_timeout: 10_000,
});
pool.on('error', (error) => console.error(`database: ${error.message}`));
// The query in progress gets the error too. Without a listener it would end the process.
pool.on('connect', (client) => client.on('error', () => {}));

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    // Closing the connection rolls back, also when the connection is what has failed.
    client.release(true);
    throw error;
  }
}
