// A program for `firedrill bench`: a service of middle size, whose boot loads several hundred files.
import type { IncomingMessage } from 'node:http';
import { createRequire } from 'node:module';

interface Reply {
  status(code: number): { json(body: unknown): void };
}

// These are development dependencies of firedrill, so this workload runs only where they are installed.
const [express, knex, pino] = ['express', 'knex', 'pino'].map((name) => createRequire(import.meta.url)(name));

const log = pino();
const db = knex({ client: 'pg', connection: 'postgres://postgres@db/postgres', acquireConnectionTimeout: 2_000 });

express()
  .get('/:item', async ({ params }: IncomingMessage & { params: object }, reply: Reply) => {
    try {
      const [row] = await db('orders').insert(params).returning('id').timeout(2_000);
      log.info({ row }, 'ordered');
      reply.status(201).json(row);
    } catch (error) {
      log.error({ code: Object(error).code }, 'failed');
      reply.status(503).json({});
    }
  })
  .listen(80);
