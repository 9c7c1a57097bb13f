// Starts an adapter that is a Linux program, and exchanges lines of JSON with it. It runs on a client's host.
// docs/reference/adapters.md describes the lines.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Operation, Perform, Result } from './messages.ts';

/** An adapter's own error at the timeout says more than ours, so it gets the time to arrive. */
const GRACE_MS = 50;
const LINE_LENGTH_MAX = 300;
const LAST_LINES = 15;

interface Answer {
  readonly id: number;
  readonly result?: unknown;
  readonly error?: string | null;
  readonly notDone?: boolean | null;
  readonly wrong?: boolean | null;
  readonly unsupported?: boolean | null;
}

const TYPES = new Map(
  Object.entries({ id: 'number', error: 'string', notDone: 'boolean', wrong: 'boolean', unsupported: 'boolean' }),
);

/** The answer, or what is wrong with the line. A misspelt key must not turn a failure into a success. */
function answerIn(line: string): Answer | string {
  let answer: Answer;
  try {
    answer = JSON.parse(line);
  } catch {
    return 'is not JSON (logs belong on stderr)';
  }
  if (typeof answer?.id !== 'number') return 'has no numeric `id` (logs belong on stderr)';
  for (const [key, value] of Object.entries(answer)) {
    if (key === 'result') continue;
    if (!TYPES.has(key)) return `has the unknown key \`${key}\``;
    if (value !== null && typeof value !== TYPES.get(key)) return `needs a ${TYPES.get(key)} as \`${key}\``;
  }
  if (typeof answer.error === 'string' || answer.unsupported) return answer;
  if (answer.notDone) return 'has `notDone` without an `error`';
  if (answer.wrong) return 'has `wrong` without an `error`';
  return 'result' in answer ? answer : 'has neither `result` nor `error`';
}

function resultOf({ result, error, notDone, wrong, unsupported }: Answer, { input }: Operation): Result {
  if (unsupported)
    return {
      outcome: 'malformed',
      error: `has no function ${input.op === 'action' ? `actions.${input.name}` : input.op}`,
    };
  if (typeof error !== 'string') return { outcome: 'ok', output: result };
  const outcome = wrong ? 'wrong' : notDone ? 'not-done' : 'unknown';
  return { outcome, error: error || 'the answer has an empty `error`' };
}

/** Returns the function that sends a line to the program. */
function start(
  command: readonly string[],
  onLine: (line: string) => void,
  reject: (problem: string) => void,
): (line: string) => void {
  const child = spawn(command[0]!, command.slice(1));
  const printed: string[] = [];
  createInterface({ input: child.stdout }).on('line', (line) => line.trim() !== '' && onLine(line));
  createInterface({ input: child.stderr }).on('line', (line) => {
    console.error('%s', line);
    if (printed.push(`\n  ${line.slice(0, LINE_LENGTH_MAX)}`) > LAST_LINES) printed.shift();
  });
  child.stdin.on('error', () => {});
  child.on('error', (error) => reject(`cannot be started: ${error.message}`));
  child.on('close', (code, signal) => {
    const lastWords = printed.length === 0 ? '' : `, after printing:${printed.join('')}`;
    reject(`ends with ${signal ?? `exit code ${code}`}${lastWords}`);
  });
  return (line) => void child.stdin.write(`${line}\n`);
}

/** With `isOurs` the program is real-node.ts, which sends finished results, and problems of the adapter under the id 0. */
export function openBridge(command: readonly string[], isOurs: boolean, reject: (problem: string) => void): Perform {
  /** A request stays here after its timeout, because a late answer is allowed and a second one is not. */
  const open = new Map<number, (answer: Answer) => void>();
  if (isOurs) open.set(0, ({ result }) => reject(Object(result).error));
  let lastId = 0;
  let hint = isOurs ? '' : '; the adapter has not printed a line yet, so check that it flushes stdout';

  function receive(line: string): void {
    const answer = answerIn(line);
    const shown = line.slice(0, LINE_LENGTH_MAX);
    hint = '';
    if (typeof answer === 'string') reject(`printed a line that ${answer}: ${shown}`);
    else if (!open.has(answer.id)) reject(`printed a line whose \`id\` is not that of an open request: ${shown}`);
    else {
      open.get(answer.id)!(answer);
      open.delete(answer.id);
    }
  }

  const send = start(command, receive, reject);
  return (operation) =>
    new Promise((resolve) => {
      const { node, input, timeoutMs } = operation;
      const giveUp = (): void => resolve({ outcome: 'unknown', error: `no answer in ${timeoutMs} ms${hint}` });
      const timer = setTimeout(giveUp, timeoutMs + GRACE_MS);
      open.set(++lastId, (answer) => {
        clearTimeout(timer);
        resolve(isOurs ? (answer.result as Result) : resultOf(answer, operation));
      });
      send(JSON.stringify({ id: lastId, node, timeoutMs, ...input }));
    });
}
