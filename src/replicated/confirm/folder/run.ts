// The command of a reproduction, for somebody who has no firedrill. write.ts bundles it as run.mjs.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { EXIT } from '../../../plan/exit-codes.ts';
import { isUserError, UserError } from '../../../plan/user-error.ts';
import { plainText } from '../../../report/plain-text.ts';
import { requireOwnNode } from '../machine/own-node.ts';
import { checkMachine, NATIVE_SOURCES, requirePlatform } from '../preflight.ts';
import type { Schedule } from '../schedule.ts';
import { DEFAULTS, playSeries } from '../series.ts';
import { exitCodeOf, runLine, summaryLines, verdictOf } from '../verdict.ts';
import type { Origin } from './write.ts';

const folder = import.meta.dirname;
const read = <Content>(name: string): Content => JSON.parse(readFileSync(join(folder, name), 'utf8'));
const USAGE = 'node run.mjs [--project FOLDER] [--runs N] [--controls N] [--disk ext4|model] [--jobs N]';

function readOptions(): Partial<Record<string, string>> {
  const names = ['project', 'runs', 'controls', 'disk', 'jobs'];
  try {
    return parseArgs({ options: Object.fromEntries(names.map((name) => [name, { type: 'string' } as const])) }).values;
  } catch (error) {
    throw new UserError(Object(error).message, USAGE);
  }
}

function countOf(given: string | undefined, usual: number): number {
  if (given === undefined || /^[1-9]\d{0,2}$/.test(given)) return Number(given ?? usual);
  throw new UserError(`${given} is not a number from 1 to 999`, USAGE);
}

function compile(into: string): string {
  const sources = NATIVE_SOURCES.filter((name) => name.endsWith('.c')).map((name) => join(folder, 'parts', name));
  const { status, stderr } = spawnSync('cc', ['-O1', '-o', join(into, 'sandbox'), ...sources], { encoding: 'utf8' });
  if (status === 0) return join(into, 'sandbox');
  throw new UserError(`cc cannot compile the sandbox: ${stderr ?? 'it is not installed'}`, 'install gcc and libc6-dev');
}

function enterProject(given: string | undefined, { config }: Schedule): void {
  const { project, variables } = read<Origin>('origin.json');
  const place = given ?? resolve(folder, project);
  try {
    process.chdir(place);
    readFileSync(config);
  } catch {
    throw new UserError(`${place} has no ${config}`, "name the project's folder with --project");
  }
  for (const [name, value] of Object.entries(variables)) {
    if (value !== null) process.env[name] ??= value;
    else if (process.env[name] === undefined) throw new UserError(`the config needs the variable ${name}`, 'set it');
  }
}

async function main(): Promise<number> {
  const [options, schedule] = [readOptions(), read<Schedule>('schedule.json')];
  const { disk } = options;
  if (disk !== undefined && disk !== 'ext4' && disk !== 'model')
    throw new UserError(`--disk ${disk} is unknown`, USAGE);
  const counts = {
    runs: countOf(options['runs'], DEFAULTS.runs),
    controls: countOf(options['controls'], DEFAULTS.controls),
    jobs: countOf(options['jobs'], DEFAULTS.jobs),
  };
  requirePlatform();
  requireOwnNode(schedule);
  enterProject(options['project'], schedule);
  const work = mkdtempSync(join(tmpdir(), 'firedrill-confirm-'));
  const machine = checkMachine(compile(work), work, disk);
  const runs = await playSeries({ folder, schedule, machine, ...counts }, (run) => {
    writeFileSync(join(work, `${run.name}.log`), `${run.outcome.log.join('\n')}\n`);
    console.log(plainText(runLine(run)));
  });
  const verdict = verdictOf(schedule, machine.disk, runs);
  console.log(plainText(['', ...summaryLines(verdict), `The logs are in ${work}.`].join('\n')));
  return exitCodeOf(verdict);
}

process.exitCode = await main().catch((error) => {
  console.error(isUserError(error) ? error.message : error);
  return isUserError(error) ? EXIT.usage : EXIT.internal;
});
