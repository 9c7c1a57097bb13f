/** Compares what the same plans cost in two projects, each with its own definition and its own release of firedrill. */

import { type ChildProcess, fork } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, extname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findConfig } from '../../campaign/config.ts';
import { workerFlags } from '../../campaign/workers/worker-flags.ts';
import { countText } from '../../plan/count-text.ts';
import { parseJson } from '../../plan/input/json.ts';
import { readText } from '../../plan/input/text.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import { planAt } from '../../scenarios/selection/plan-files.ts';
import type { Cost, Reply, Request } from './paired-worker.ts';

export interface Pairing {
  /** The folder of the other project. */
  readonly folder: string;
  readonly seeds: { readonly from: number; readonly to: number };
  /** Files with plans, which take the place of the seeds. */
  readonly plans: readonly string[];
}

export interface PairedSide {
  readonly name: string;
  readonly runs: number;
  readonly cpuSeconds: number;
  readonly faults: number;
  readonly faultsPerCpuMinute: number;
  /** Its faults in a CPU minute, divided by those of the other project. */
  readonly ratio: number;
}

const OWN_FILE = fileURLToPath(import.meta.url);
const REMEDY = 'name the folder of a project that has a firedrill.config.* and firedrill among its packages';
const OTHER_PLANS = 'choose other --seeds, or give plans that its release has made with --plans';
const HERE = '.';

/** An entry point of the firedrill that a project has installed. */
function installationOf(folder: string): string {
  if (!existsSync(folder) || findConfig(folder) === undefined)
    throw new UserError(`--against: ${folder} has no config`, REMEDY);
  try {
    return createRequire(resolve(folder, 'package.json')).resolve('firedrill/node');
  } catch {
    throw new UserError(`--against: firedrill is not installed in ${folder}`, REMEDY);
  }
}

/** A process that runs plans in one project. */
class Side {
  readonly folder: string;
  readonly costs: Cost[] = [];
  private readonly child: ChildProcess;

  /** `entryPoint` shows where the code of its firedrill lies, and whether that is compiled. */
  constructor(folder: string, entryPoint: string) {
    this.folder = folder;
    const entry = join(dirname(OWN_FILE), `paired-worker${extname(OWN_FILE)}`);
    // What a config prints must not get into the JSON document.
    this.child = fork(entry, [join(entryPoint, '../..'), extname(entryPoint)], {
      cwd: folder,
      execArgv: workerFlags(),
      stdio: ['ignore', 2, 2, 'ipc'],
    });
  }

  ask<Value>(request: Request): Promise<Value> {
    return new Promise((settle, fail) => {
      const onExit = (): void => fail(new Error(`the process that runs the plans in ${this.folder} has ended`));
      this.child.once('exit', onExit).once('message', (reply: Reply<Value>) => {
        this.child.off('exit', onExit);
        if ('value' in reply) settle(reply.value);
        else if (reply.remedy !== undefined) fail(new UserError(`in ${this.folder}: ${reply.problem}`, reply.remedy));
        else if (this.folder === HERE) fail(new Error(reply.problem));
        else fail(new UserError(`the firedrill in ${this.folder} cannot run a plan: ${reply.problem}`, OTHER_PLANS));
      });
      this.child.send(request);
    });
  }

  close(): void {
    this.child.kill('SIGKILL');
  }
}

function planIn(path: string): RunPlan {
  const { value, located } = parseJson(readText(path, 'plan'), path);
  return planAt(value, located, []);
}

function rowsOf(sides: readonly Side[]): PairedSide[] {
  const sums = sides.map(({ folder, costs }) => {
    const cpuSeconds = costs.reduce((sum, cost) => sum + cost.cpuSeconds, 0);
    const faults = costs.reduce((sum, cost) => sum + cost.faults, 0);
    return { name: folder, runs: costs.length, cpuSeconds, faults, faultsPerCpuMinute: (60 * faults) / cpuSeconds };
  });
  return sums.map((sum, at) => ({ ...sum, ratio: sum.faultsPerCpuMinute / sums[1 - at]!.faultsPerCpuMinute }));
}

/** The two take turns, so that a machine whose speed drifts slows both alike. The first plan also warms them up. */
export async function comparePaired(pairing: Pairing, report: (line: string) => void): Promise<PairedSide[]> {
  const { folder, seeds } = pairing;
  const [other, given] = [installationOf(folder), pairing.plans.map(planIn)];
  if (findConfig() === undefined)
    throw new UserError('there is no firedrill.config.* here', 'run bench --against in the project of your system');
  const sides = [new Side(HERE, join(OWN_FILE, `../../../library/node${extname(OWN_FILE)}`)), new Side(folder, other)];
  try {
    const plans = given.length > 0 ? given : await sides[0]!.ask<RunPlan[]>({ seeds });
    for (const side of sides) await side.ask({ plan: plans[0]! });
    for (const [index, plan] of plans.entries()) {
      for (const side of index % 2 === 0 ? sides : sides.toReversed()) side.costs.push(await side.ask<Cost>({ plan }));
      const [here, there] = sides.map(({ costs }) => {
        const { cpuSeconds, faults, verdict } = costs.at(-1)!;
        return `${cpuSeconds.toFixed(1)} CPU s with ${countText(faults, 'fault')} (${verdict})`;
      });
      report(`plan ${index + 1} of ${plans.length}: ${here} here, and ${there} in ${folder}`);
    }
    return rowsOf(sides);
  } finally {
    for (const side of sides) side.close();
  }
}
