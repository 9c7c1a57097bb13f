// The program that asks a JavaScript adapter for its model. Its argument is the adapter's file, and it imports nothing of firedrill.
import { writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';

/** The adapter may print to stdout, so the answers have a descriptor of their own. */
const ANSWERS = 3;

const answer = (fields: object): void => writeFileSync(ANSWERS, `${JSON.stringify(fields)}\n`);

// Node's own report is longer than the lines that are shown, and begins with the cause.
process.on('uncaughtException', (error) => {
  console.error(String(error));
  process.exit(1);
});

const exported = await import(pathToFileURL(process.argv[2]!).href);
const adapter = exported.default?.default ?? exported.default ?? exported;
for await (const line of createInterface({ input: process.stdin })) {
  const { id, op, ...request } = JSON.parse(line);
  try {
    const has = typeof adapter[op] === 'function';
    answer(has ? { id, result: (await adapter[op](request)) ?? null } : { id, unsupported: true });
  } catch (error) {
    answer({ id, error: String(Object(error).stack ?? error) });
  }
}
process.exit();
