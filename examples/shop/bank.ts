// A bank that charges each order once. Or so it seems.
import { appendFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { LEDGER, readLedger } from './ledger.ts';

const charged = new Set(await readLedger());

createServer(async (request, response) => {
  const { order } = (await json(request)) as { order: string };
  if (!charged.has(order)) {
    await appendFile(LEDGER, `${order}\n`, { flush: true });
    charged.add(order);
  }
  response.end(order);
}).listen(8080);
