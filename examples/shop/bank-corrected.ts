// A charge counts from its beginning: a second attempt waits for the first instead of charging again.
import { appendFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { LEDGER, readLedger } from './ledger.ts';

const charges = new Map((await readLedger()).map((order) => [order, Promise.resolve()]));

createServer(async (request, response) => {
  const { order } = (await json(request)) as { order: string };
  if (!charges.has(order)) charges.set(order, appendFile(LEDGER, `${order}\n`, { flush: true }));
  await charges.get(order);
  response.end(order);
}).listen(8080);
