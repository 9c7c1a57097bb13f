/** `firedrill fuzz` over the fake engine, as a process that a test can kill: node fuzz-child.ts <arguments>. */
import { readCommandLine } from '../../src/cli/command-line.ts';
import { fuzz } from '../../src/cli/fuzz/fuzz.ts';
import { processOutput } from '../../src/cli/terminal/output.ts';
import { fakeEngine } from '../cli/kit.ts';

const line = await readCommandLine(['fuzz', ...process.argv.slice(2)], '9.9.9');
if (line.kind !== 'command' || line.command.name !== 'fuzz') throw new Error(JSON.stringify(line));
const worker = new URL('./stuck-worker.ts', import.meta.url);
process.exitCode = await fuzz(line.command.options, processOutput(), { ...fakeEngine(), worker });
