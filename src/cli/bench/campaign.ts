import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { promisify } from 'node:util';

const PLANS = 1_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** What a short campaign costs as a whole: starting, compiling, drawing, running and storing. */
export interface CampaignCost {
  readonly name: 'campaign';
  readonly plans: number;
  readonly events: number;
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
}

/** Runs a fresh `fuzz` with its defaults. `firedrill`: the words that start this program. */
export async function campaignCost(firedrill: readonly string[]): Promise<CampaignCost> {
  const fuzz = [...firedrill, 'fuzz', '--seeds', `1..${PLANS}`, '--jobs', '2', '--json'];
  const { stdout, ...times } = await timeCommand(fuzz);
  const { summary } = JSON.parse(stdout) as { summary: { runs: number; events: number } };
  return { name: 'campaign', plans: summary.runs, events: summary.events, ...times };
}

export interface Timed {
  readonly stdout: string;
  /** Of all its processes and threads. */
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
}

export async function timeIn(
  folder: string,
  words: readonly string[],
): Promise<Timed & { readonly stderr: string; readonly exitCode: number }> {
  const startedMs = performance.now();
  // Node cannot tell the CPU time of its children; the shell can.
  const script = '"$@"; code=$?; times >&2; echo "$code" >&2';
  const { stdout, stderr } = await promisify(execFile)('sh', ['-c', script, 'sh', ...words], {
    cwd: folder,
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  const wallSeconds = Math.round(performance.now() - startedMs) / 1_000;
  const exitCode = Number(stderr.trimEnd().split('\n').at(-1));
  return { stdout, stderr, exitCode, cpuSeconds: childrenSeconds(stderr), wallSeconds };
}

/** Runs a command in an empty folder. */
export async function timeCommand(words: readonly string[]): Promise<Timed> {
  const folder = await mkdtemp(join(tmpdir(), 'firedrill-bench-'));
  try {
    const { stderr, exitCode, ...timed } = await timeIn(folder, words);
    // Exit codes 1 and 2 are verdicts, but Node also exits with 1 if it cannot load the program.
    if (exitCode > 2 || timed.stdout === '')
      throw Object.assign(new Error(`the command has given no result: ${stderr}`), { stderr });
    return timed;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** User and system time of a shell's children: the last two figures that `times` prints. */
export function childrenSeconds(text: string): number {
  const figures = [...text.matchAll(/(\d+)m(\d+)[.,](\d+)s/g)].slice(-2);
  const sum = figures.reduce(
    (all, [, minutes, whole, part]) => all + Number(minutes) * 60 + Number(`${whole}.${part}`),
    0,
  );
  return Math.round(sum * 1_000) / 1_000;
}
