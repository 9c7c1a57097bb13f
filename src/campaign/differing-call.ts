import type { RunOptions } from '../engine/run.ts';

const ATTEMPTS = 3;

/** Runs a plan of Linux programs a few more times, and says at which system call two of those runs first differ. */
export async function differingCallLines(run: (options: RunOptions) => Promise<unknown>): Promise<string[]> {
  const callsOfRun = async (): Promise<string[]> => {
    const calls: string[] = [];
    await run({ recording: false, onSystemCall: (line) => void calls.push(line) });
    return [...calls, 'the run ends'];
  };
  const first = await callsOfRun();
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const other = await callsOfRun();
    const at = first.findIndex((line, index) => line !== other[index]);
    if (at < 0) continue;
    return [
      `Two runs of this plan first differ at system call ${at + 1}:`,
      `  ${first[at]}`,
      `  ${other[at]}`,
      'A program may use an instruction such as rdrand, or read a real file that changes (docs/reference/linux-programs.md).',
    ];
  }
  return [`${ATTEMPTS + 1} further runs of this plan made the same system calls.`];
}
