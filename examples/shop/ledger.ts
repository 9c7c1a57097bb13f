import { open } from 'node:fs/promises';

export const LEDGER = 'charges.log';

/** The orders that were charged before this start. */
export async function readLedger(): Promise<string[]> {
  const file = await open(LEDGER, 'a+');
  // A power loss may have left half a line, or zeroes where one was to be.
  const [whole = ''] = /^([\w-]+\n)*/.exec(await file.readFile('utf8')) ?? [];
  await file.truncate(whole.length);
  // What a killed process wrote can be read although it is not on the disk yet.
  await file.sync();
  await file.close();
  return whole.split('\n').slice(0, -1);
}
