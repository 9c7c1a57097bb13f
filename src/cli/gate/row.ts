import { GATE_FOLDER } from '../../commands/gate/withdraw.ts';
import { readShard } from '../../plan/shard.ts';
import { UserError } from '../../plan/user-error.ts';
import { readJobs } from '../argument-values.ts';
import { ENGINE_OPTIONS, readRedis, readShardFolders } from '../machine-options.ts';
import { flag, isSet, JSON_FLAG, type Row, SCENARIOS_OPTION, text, VERBOSE_FLAG, value } from '../row.ts';
import type { GateOptions } from './gate.ts';

export const GATE: Row<{ readonly name: 'gate'; readonly options: GateOptions }> = {
  name: 'gate',
  usage: 'gate [files..]',
  summary: 'check a commit against a policy file, and record what ran in an attestation',
  brief: {
    summary: 'decide whether this commit may be released',
    typical: '--policy FILE',
    options: ['policy', 'baseline', 'verify', 'commit', 'reports', 'jobs', 'shard', 'merge', 'verbose'],
    notes: 'It exits with 0 if the gate passes, 1 if it fails, and 2 if inconclusive runs are the only problem.',
  },
  positionals: [['files', 'with --merge, the folders or files of all shards']],
  options: [
    SCENARIOS_OPTION,
    value('policy', "the policy, YAML as in docs/reference/policy.md (default: the project's firedrill.gate.yaml)"),
    value('baseline', 'the attestation of an earlier gate, to compare with'),
    value('verify', 'only check that this attestation is of a gate that passed on the present build'),
    value('commit', 'the commit under test, from which the seeds derive (default: HEAD of the working directory)'),
    value('config-from', 'use this cluster configuration in runs with random faults'),
    flag('config-schema', 'print the JSON Schema of such a configuration, and exit'),
    value('reports', 'folder of the report, the JUnit file and the attestation (default: reports/gate)'),
    value('jobs', 'worker processes (default: one for each core that memory allows)'),
    value('shard', 'make only this part of the runs, such as 1/3, and leave their records in --reports'),
    flag('merge', 'give the verdict and the attestation from the records of all shards'),
    flag('strength', "turn off one sync of your programs at a time, and report whether the policy's runs notice"),
    ...ENGINE_OPTIONS,
    VERBOSE_FLAG,
    JSON_FLAG,
  ],
  examples: [
    ['$0 gate', 'before a deploy'],
    ['$0 gate --baseline last/attestation.json', 'also reject results that are worse than those of that gate'],
    ['$0 gate --shard 1/3 --reports shards/1', 'one job of a CI matrix'],
    ['$0 gate --merge shards', 'the job after that matrix'],
    ['$0 gate --policy gate.yaml --config-from cluster.yaml', 'with your own timeouts'],
  ],
  notes: [
    'The exit code is 0 if the gate passes, 1 if something failed or the policy is not met, and 2 if inconclusive',
    'runs are the only problem. It is 3 for nondeterminism, 64 for an error in the policy, and 70 if a run crashed or',
    'hung. A shard exits with 0 unless its own runs already keep the gate from passing.',
  ].join(' '),
  read: (values) => ({ name: 'gate', options: readOptions(values) }),
};

function readOptions(values: Record<string, unknown>): GateOptions {
  const configSchema = isSet(values, 'config-schema');
  const policy = text(values, 'policy') ?? '';
  const verify = text(values, 'verify');
  if (verify !== undefined && policy !== '')
    throw new UserError('--verify runs no policy', 'leave out one of --verify and --policy');
  const commit = text(values, 'commit') ?? null;
  if (commit !== null && !/^[0-9a-zA-Z._/-]{1,128}$/.test(commit)) {
    throw new UserError(
      `--commit ${JSON.stringify(commit)} is not a name of a commit`,
      'write such as --commit $GITHUB_SHA',
    );
  }
  return {
    policy,
    ...(verify !== undefined && { verify }),
    baseline: text(values, 'baseline') ?? null,
    commit,
    configFrom: text(values, 'config-from') ?? null,
    configSchema,
    out: text(values, 'reports') ?? GATE_FOLDER,
    jobs: readJobs(text(values, 'jobs')),
    json: isSet(values, 'json'),
    ...(isSet(values, 'strength') && { strength: true }),
    ...readMachines(values),
  };
}

function readMachines(values: Record<string, unknown>): Pick<GateOptions, 'shard' | 'merge' | 'redis'> {
  const shard = text(values, 'shard');
  const [one, other] = ['verify', 'merge', 'strength', 'shard'].filter((name) => values[name]);
  if (other !== undefined) throw new UserError(`--${one} and --${other} exclude each other`, 'leave out one of them');
  if (text(values, 'redis') !== undefined && (one === 'verify' || one === 'merge'))
    throw new UserError(`--${one} needs no workers`, 'leave out --engine and --redis');
  const merge = readShardFolders(values, 'policy');
  const redis = readRedis(values);
  return {
    ...(shard !== undefined && { shard: readShard(shard) }),
    ...(merge && { merge }),
    ...(redis !== undefined && { redis }),
  };
}
