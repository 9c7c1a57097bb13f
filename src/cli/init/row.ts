import { UserError } from '../../plan/user-error.ts';
import type { InitOptions } from '../../setup/init/answers.ts';
import { readInteger } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, list, type Row, text, value } from '../row.ts';

const YES_OR_NO = ['yes', 'no'];

export const INIT: Row<{ readonly name: 'init'; readonly options: InitOptions }> = {
  name: 'init',
  usage: 'init',
  summary: 'set up firedrill for the cluster or Node service in this folder',
  positionals: [],
  options: [
    value('language', 'write a config of three nodes, and an adapter in this language', [
      'go',
      'rust',
      'java',
      'python',
    ]),
    value('compose', 'the Compose file of the cluster (default: the one in this folder), or none'),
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
    ['$0 init --entry server.ts --port 8080 --redis no --ci none', 'answer with flags'],
  ],
  notes:
    'It boots the service in the simulation until it answers, and generates a journey from its routes. It writes a config, the journey, a test, a gate policy and CI files, and overwrites only its own unedited drafts. It exits 0 if one seed without faults passes and changes data, and 2 if something is still missing for that. Beside the Compose file of a cluster, or in a Go, Rust, Java or Python project, it writes a config and an adapter to fill in. With a config of Linux programs it writes only the policy and the CI files.',
  read: (values) => ({ name: 'init', options: readInit(values) }),
};

function readInit(values: Record<string, unknown>): InitOptions {
  const wanted = (name: string): boolean | undefined => (name in values ? values[name] === 'yes' : undefined);
  const port = text(values, 'port');
  const variables = pairsOf(values, 'env', /^([\w.-]+)=(.*)$/s, 'NAME=VALUE');
  const headers = pairsOf(values, 'header', /^([\w-]+):\s*((?!.*\{\{)[ -~]+)$/, "'Name: value'");
  return {
    name: text(values, 'name'),
    language: text(values, 'language') as InitOptions['language'],
    compose: text(values, 'compose'),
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
