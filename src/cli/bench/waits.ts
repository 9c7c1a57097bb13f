/** Times the commands that a user waits for, each once on a small and on a large input. */
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { timeIn } from './campaign.ts';
import { SIZES, writeProject } from './waits-project.ts';

/** In this order, because the later ones read the bundle that the first `run` of the failing log has saved. */
const COMMANDS: readonly (readonly [name: string, words: string])[] = [
  ['boot', 'boot --quiet --config correct.mjs'],
  ['run, an incident', 'run quorum-loss --seed 1 --jobs 1 --config correct.mjs'],
  ['fuzz, 2 runs', 'fuzz --seeds 1..2 --jobs 1 --config correct.mjs'],
  ['gate, 2 seeds', 'gate --policy gate.yaml --commit abc1234 --jobs 1 --config correct.mjs'],
  ['run, a failure', 'run log-swarm --seed 2 --jobs 1'],
  ['replay', 'replay BUNDLE'],
  ['report', 'report BUNDLE --out report.html'],
  ['shrink, 4 runs', 'shrink BUNDLE --runs 4 --jobs 1 --out shrunk.json'],
  ['why, 4 runs', 'why BUNDLE --runs 4'],
  ['corpus add', 'corpus add BUNDLE --note bench --runs 2 --jobs 1'],
  ['corpus run', 'corpus run --runs 2 --jobs 1'],
  ['explore, a failure', 'explore --seeds 2..2 --jobs 1'],
  ['accept', 'accept BUNDLE --reason bench'],
  ['run, the rules', 'run terms-swarm --seed 1 --jobs 1 --config terms-config.mjs'],
  ['check-history', 'check-history history.jsonl'],
];

export interface Wait {
  readonly command: string;
  readonly input: string;
  readonly cpuSeconds: number;
  /** Times can be compared only if both commands have done the same work. */
  readonly exitCode: number;
  readonly otherCpuSeconds?: number;
  readonly otherExitCode?: number;
}

/** `firedrill` has the words that start an installation, of which the last is its main file. */
async function waitsOf(firedrill: readonly string[], input: string, report: (line: string) => void): Promise<Wait[]> {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-bench-'));
  const waits: Wait[] = [];
  let bundle: string | undefined;
  try {
    writeProject(folder, resolve(firedrill.at(-1)!, '../../..'), SIZES[input]!);
    for (const [command, words] of COMMANDS) {
      if (words.includes('BUNDLE')) bundle ??= globSync('reports/runs/log-swarm-*-2-????????.json', { cwd: folder })[0];
      const filled = words.split(' ').map((word) => (word === 'BUNDLE' ? (bundle ?? word) : word));
      const { cpuSeconds, exitCode } = await timeIn(folder, [...firedrill, ...filled]);
      report(`${command}, ${input}: ${cpuSeconds} CPU seconds, exit code ${exitCode}`);
      waits.push({ command, input, cpuSeconds, exitCode });
    }
    return waits;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export async function waitCosts(
  own: readonly string[],
  other: readonly string[] | undefined,
  report: (line: string) => void,
): Promise<Wait[]> {
  const rows: Wait[] = [];
  for (const input of Object.keys(SIZES)) {
    // Side by side, both meet the same load.
    const [here, there] = await Promise.all([
      waitsOf(own, input, report),
      other && waitsOf(other, input, (line) => report(`the other firedrill: ${line}`)),
    ]);
    for (const [at, wait] of here.entries())
      rows.push({
        ...wait,
        ...(there && { otherCpuSeconds: there[at]!.cpuSeconds, otherExitCode: there[at]!.exitCode }),
      });
  }
  return rows;
}
