import { INCIDENTS } from '../../plan/incident-names.ts';
import type { Variant } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Without } from '../../plan/without.ts';
import { DEFAULT_SEED } from '../../scenarios/selection/select.ts';
import { readJobs, readSeeds } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, list, type Row, SCENARIOS_OPTION, text, VERBOSE_FLAG, value } from '../row.ts';
import { settingOption } from '../setting-option.ts';
import type { RunCommandOptions } from './run.ts';

export const RUN: Row<{ readonly name: 'run'; readonly options: RunCommandOptions }> = {
  name: 'run',
  usage: 'run [scenario..]',
  summary: 'run scenarios, such as quorum-loss, and check their results',
  brief: {
    summary: 'run a scenario, from the fault to the recovery',
    typical: 'quorum-loss --seed 1',
    options: ['system', 'setting', 'seed', 'seeds', 'jobs', 'verbose', 'json'],
    notes:
      'Begin with the scenarios quorum-loss, clock-skew, torn-writes and disk-full. They run on your cluster, or on the built-in log if you have no config.',
  },
  positionals: [['scenario', 'ids as firedrill list shows them, or paths of files; all of them when none is named']],
  scenarios: { namedBy: 'scenario', only: true },
  options: [
    SCENARIOS_OPTION,
    value('system', 'only scenarios of this system'),
    value('variant', 'the corrected procedure (safe), or the runbook as written (literal)', ['safe', 'literal']),
    value(
      'profile',
      'the version of the modelled product: intended (as documented), as_built (as coded), both, another name, or all',
    ),
    value('setting', 'values from `settings` in the config, such as voters=5 or voters=1,batch=2'),
    value('plan', 'run this plan file instead of scenarios'),
    value('seed', 'one seed'),
    value('seeds', 'a number of seeds from 1, or a range such as 1..200'),
    value('jobs', 'worker processes (default: one for each core that memory allows); the results do not depend on it'),
    value(
      'without',
      'a control run: without faults it must be inconclusive, and without the repair steps it must fail',
      ['faults', 'resolve'],
    ),
    flag('check-determinism', 'run everything twice and compare the hashes; a difference exits 3'),
    flag('table', 'print a row for each scenario and variant, also for a single run or more than 20 scenarios'),
    flag('controls', 'run the controls of literal variants again, instead of using their stored results'),
    flag('bundle', 'write a bundle for every failure, not only for unexpected ones'),
    value('reports', 'folder of the reports; bundles go into its subfolder runs (default: reports)'),
    value('html', 'write a page with the faults, alerts, commands and recovery of the runs to this file'),
    flag('logs', "show the nodes' output with the faults between the lines, also of runs that pass"),
    value('keep-logs', 'write that output into this folder, with a file for each run and node'),
    value('history', 'write the client operations of a single run to this file, for check-history'),
    VERBOSE_FLAG,
    JSON_FLAG,
  ],
  examples: [
    ['$0 run', 'every scenario and variant, also those of the built-in models'],
    ['$0 run quorum-loss', 'one scenario, from the fault to the recovery'],
    ['$0 run --system my-log', 'all scenarios of the system with that name in your config'],
    ['$0 run crash-points', 'crash your services at each of their file calls'],
    ['$0 run scn1-a-systemd --variant safe --seed 7', 'one run'],
    ['$0 run --seeds 1..200 --jobs 2 --json', 'run many seeds, and print JSON'],
  ],
  notes: [
    `The names ${[...INCIDENTS.keys()].join(', ')} run that scenario on your system, which needs a workload. Without a config, they run on the built-in log if that has them.`,
    `Without --seed or --seeds, all scenarios run with seed ${DEFAULT_SEED}, so that CI sees the same runs each time.`,
    'A single named scenario gets a random seed, which is printed first. A literal variant that fails only on some',
    'seeds uses its pinned seed. An expected failure exits with 0. For random faults, name SYSTEM-swarm (or swarm, for the built-in log) as the',
    'scenario. A profile that the scenario does not list has no expected results, so the table only shows what',
    'happens.',
  ].join(' '),
  read: (values) => ({ name: 'run', options: readRun(values) }),
};

function readRun(values: Record<string, unknown>): RunCommandOptions {
  const planFile = text(values, 'plan') ?? null;
  const scenarios = list(values, 'scenario');
  if (planFile !== null) {
    const other = ['system', 'variant', 'profile', 'setting', 'seed', 'seeds'].find(
      (name) => values[name] !== undefined,
    );
    if (other !== undefined || scenarios.length > 0) {
      const what = scenarios.length > 0 ? 'scenarios' : `--${other}`;
      throw new UserError(`--plan and ${what} exclude each other`, 'a plan says by itself what runs: leave one out');
    }
  }
  return {
    scenarios,
    system: text(values, 'system') ?? null,
    variant: (text(values, 'variant') as Variant | undefined) ?? null,
    ...profilesOption(values),
    ...settingOption(values),
    planFile,
    seeds: readSeeds(text(values, 'seed'), text(values, 'seeds')),
    jobs: readJobs(text(values, 'jobs')),
    without: (text(values, 'without') as Without | undefined) ?? null,
    checkDeterminism: isSet(values, 'check-determinism'),
    json: isSet(values, 'json'),
    bundle: isSet(values, 'bundle'),
    ...(isSet(values, 'table') && { table: true }),
    ...(isSet(values, 'controls') && { controls: true }),
    reports: text(values, 'reports') ?? 'reports',
    html: text(values, 'html'),
    ...(isSet(values, 'logs') && { logs: true }),
    keepLogs: text(values, 'keep-logs'),
    ...historyOption(values),
  };
}

function profilesOption(values: Record<string, unknown>): Pick<RunCommandOptions, 'profiles'> {
  const profile = text(values, 'profile');
  if (profile === undefined) return {};
  if (profile === 'all') return { profiles: profile };
  return { profiles: profile === 'both' ? ['intended', 'as_built'] : [profile] };
}

export function historyOption(values: Record<string, unknown>): { readonly history?: string } {
  const history = text(values, 'history');
  return history === undefined ? {} : { history };
}
