// Makes a JavaScript adapter, whose file is its argument, a program for the bridge. It runs in the real `node`.
import { closeSync, openSync, writeSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { createInterface } from 'node:readline';
import { loadFunctions } from './functions.ts';
import type { Result } from './messages.ts';

// The answers get a descriptor of their own, so that the adapter and its tools may print to stdout.
const answers = openSync('/dev/stdout', 'a');
closeSync(1);
openSync('/dev/stderr', 'a');

// The project need not have firedrill installed. placement.ts puts the probes beside this file.
registerHooks({
  resolve(name, context, next) {
    try {
      return next(name, context);
    } catch (error) {
      if (!/^firedrill\/(node|probes)$/.test(name)) throw error;
      return { url: import.meta.url.replace('real-node', 'probes'), shortCircuit: true };
    }
  },
});

const answer = (id: number, result: Result): void => void writeSync(answers, `${JSON.stringify({ id, result })}\n`);
const perform = await loadFunctions(process.argv[2]!, (error) => answer(0, { outcome: 'malformed', error }));

createInterface({ input: process.stdin }).on('line', async (line) => {
  const { id, node, timeoutMs, ...input } = JSON.parse(line);
  answer(id, await perform({ node, input, timeoutMs }));
});
