// The program that asks a JavaScript adapter for its model. It imports nothing of firedrill.
// Its arguments are the adapter's file, and the URL of the probes, which the project need not have installed.
import { writeFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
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

registerHooks({
  resolve: (name, context, next) =>
    /^firedrill\/(node|probes)$/.test(name) ? { url: process.argv[3]!, shortCircuit: true } : next(name, context),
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
