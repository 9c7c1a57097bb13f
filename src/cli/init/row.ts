import { UserError } from '../../plan/user-error.ts';
import type { InitOptions } from '../../system/project/options.ts';
import { readInteger } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, list, type Row, text, value } from '../row.ts';

const YES_OR_NO = ['yes', 'no'];

export const INIT: Row<{ readonly name: 'init'; readonly options: InitOptions }> = {
  name: 'init',
  usage: 'init',
  summary: 'set up firedrill for the cluster or Node service in this folder',
  brief: {
    summary: 'write a config and an adapter for your cluster',
    typical: '--workload log',
    options: ['language', 'workload', 'compose', 'kubernetes', 'values', 'ci', 'yes'],
    notes:
      'Run it twice. The first time it writes a config and an adapter to fill in. The second time it writes a gate policy and the CI jobs. It never overwrites a file that you have edited.',
  },
  positionals: [],
  options: [
    value('language', 'write a config of one to five nodes, and an adapter in this language', [
      'go',
      'rust',
      'java',
      'cpp',
      'python',
      'javascript',
    ]),
    value('workload', 'what the clients of the cluster do (default: key-value)', [
      'log',
      'key-value',
      'register',
      'set',
      'lock',
      'transactions',
      'queue',
      'own',
    ]),
    value('compose', 'the Compose file of the cluster (default: the one in this folder), or none'),
    value(
      'kubernetes',
      'a file or folder of manifests, a chart or a kustomization (default: the one with a StatefulSet), or none; may be repeated',
    ),
    value('values', 'a file with values for the chart; may be repeated'),
    value('entry', 'the file that starts the service (default: from the scripts of package.json)'),
    value('package', 'at the root of a workspace: the folder of the package that has the service'),
    value('name', 'the name of the system in reports (default: that of the package)'),
    value('port', 'the port that the service listens on'),
    value('postgres', 'whether it needs PostgreSQL', YES_OR_NO),
    value('redis', 'whether it needs Redis', YES_OR_NO),
    value('mongodb', 'whether it needs MongoDB', YES_OR_NO),
    value('mysql', 'whether it needs MySQL', YES_OR_NO),
    value('migrations', 'an SQL file, a folder of SQL files, a migration program, or none'),
    value('openapi', 'the OpenAPI document for the journey (default: the one that the service serves), or none'),
    value('env', 'NAME=VALUE: a variable of the service or of the Compose file; may be repeated'),
    value('header', "'Name: value': a header for every request of the journey, such as a key; may be repeated"),
    value('runner', 'the test runner', ['vitest', 'jest', 'node']),
    value('ci', 'the CI service to write files for', ['github', 'gitlab', 'none']),
    value('package-manager', 'the package manager that the CI files use', ['npm', 'pnpm', 'yarn']),
    { ...flag('yes', 'never ask a question'), short: 'y' },
    JSON_FLAG,
  ],
  examples: [
    ['$0 init', 'read the project, and ask what it does not show'],
    ['$0 init --workload log', 'a replicated log, with an adapter in the language of the project'],
    ['$0 init --workload own', 'a state machine with operations and a model of your own'],
    ['$0 init --language javascript', 'a cluster in any language, with an adapter in JavaScript'],
    ['$0 init --kubernetes ./chart --values prod.yaml', 'a cluster that a Helm chart deploys'],
    ['$0 init --entry server.ts --port 8080 --redis no --ci none', 'answer with flags'],
  ],
  notes:
    'For a cluster, run it twice. The first time it writes a config and an adapter to fill in, from a Compose file or Kubernetes manifests if there are any. The second time it writes a gate policy and the CI jobs. For a Node web service, it boots the service in the simulation and generates a journey from its routes, and writes all files at once. It never overwrites a file that you have edited. It exits with 0 if the run without faults passes and changes data, and with 2 if something is still missing for that.',
  read: (values) => ({ name: 'init', options: readInit(values) }),
};

function readInit(values: Record<string, unknown>): InitOptions {
  const wanted = (name: string): boolean | undefined => (name in values ? values[name] === 'yes' : undefined);
  const paths = (name: string): string[] | undefined => (name in values ? list(values, name) : undefined);
  const port = text(values, 'port');
  const variables = pairsOf(values, 'env', /^([\w.-]+)=(.*)$/s, 'NAME=VALUE');
  const headers = pairsOf(values, 'header', /^([\w-]+):\s*((?!.*\{\{)[ -~]+)$/, "'Name: value'");
  return {
    name: text(values, 'name'),
    language: text(values, 'language') as InitOptions['language'],
    workload: text(values, 'workload') as InitOptions['workload'],
    compose: text(values, 'compose'),
    kubernetes: paths('kubernetes'),
    values: paths('values'),
    package: text(values, 'package'),
    entry: text(values, 'entry'),
    port: port === undefined ? undefined : readInteger('--port', port, 1, 65_535),
    postgres: wanted('postgres'),
    redis: wanted('redis'),
    mongodb: wanted('mongodb'),
    mysql: wanted('mysql'),
    migrations: text(values, 'migrations'),
    openapi: text(values, 'openapi'),
    env: variables.length === 0 ? undefined : Object.fromEntries(variables),
    headers: headers.length === 0 ? undefined : headers,
    runner: text(values, 'runner') as InitOptions['runner'],
    ci: text(values, 'ci') as InitOptions['ci'],
    manager: text(values, 'package-manager') as InitOptions['manager'],
    yes: isSet(values, 'yes'),
    json: isSet(values, 'json'),
  };
}

function pairsOf(values: Record<string, unknown>, option: string, form: RegExp, usage: string): [string, string][] {
  return list(values, option).map((given) => {
    const [, name, content = ''] = form.exec(given) ?? [];
    if (name === undefined) throw new UserError(`--${option} ${given} cannot be used`, `write --${option} ${usage}`);
    return [name, content];
  });
}
