import { UserError } from '../../plan/user-error.ts';
import { readJobs } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, type Row, SCENARIOS_OPTION, text, value } from '../row.ts';
import type { GateOptions } from './gate.ts';

export const GATE: Row<{ readonly name: 'gate'; readonly options: GateOptions }> = {
  name: 'gate',
  usage: 'gate',
  summary: 'check a commit against a policy file, and record what ran in an attestation',
  positionals: [],
  options: [
    SCENARIOS_OPTION,
    value('policy', "the policy, YAML as in docs/reference/policy.md (default: the project's firedrill.gate.yaml)"),
    value('accepted', 'attestation of the last accepted run, to compare with'),
    value('verify', 'only check that this attestation is of a gate that passed on the present build'),
    value('commit', 'the commit under test, from which the seeds derive (default: HEAD of the working directory)'),
    value('config-from', 'use this cluster configuration in runs with random faults'),
    flag('config-schema', 'print the JSON Schema of such a configuration, and exit'),
    value('out', 'folder of the report, the JUnit file and the attestation (default: reports/gate)'),
    value('jobs', 'worker processes (default: one for each core); the verdict does not depend on it'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 gate', 'before a deploy'],
    [
      '$0 gate --policy gate.yaml --accepted accepted/attestation.json',
      'also reject results that are worse than the last accepted ones',
    ],
    ['$0 gate --policy gate.yaml --config-from cluster.yaml', 'with your own timeouts'],
  ],
  notes: [
    'The exit code is 0 if the gate passes, 1 if something failed or the policy is not met, and 2 if inconclusive',
    'runs are the only problem. It is 3 for nondeterminism, 64 for an error in the policy, and 70 if a run crashed or',
    'hung.',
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
    accepted: text(values, 'accepted') ?? null,
    commit,
    configFrom: text(values, 'config-from') ?? null,
    configSchema,
    out: text(values, 'out') ?? 'reports/gate',
    jobs: readJobs(text(values, 'jobs')),
    json: isSet(values, 'json'),
  };
}
