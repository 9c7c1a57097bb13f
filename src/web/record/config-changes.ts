/** Puts what was observed into a config. */
import { ConfigText, keyCode, NotEditable, quoted } from './config-text.ts';
import { type Hosts, SCHEMA_FILE, SECRETS_FILE, standInFile } from './files.ts';
import { VARIABLE } from './formats.ts';
import type { Material } from './material.ts';
import { isMysqlSchema } from './mysql.ts';
import { isLoopback } from './recording.ts';
import type { ObservedService } from './service.ts';

export const EMPTY_CONFIG = `import { defineSystem } from 'firedrill/node';

const file = (path: string) => new URL(path, import.meta.url);

// This is all of the service's environment. Neither .env nor the real environment gets in.
const env = {
};

export default defineSystem({
  // Each key is a host, and the hosts reach each other by these names.
  services: {
    api: { entry: '', env },
  },
  // These checks need no invariant; docs/guides/checks.md of firedrill explains them. Add your own as atEnd.
  checks: true,
});
`;

export interface Changes {
  readonly service: ObservedService;
  readonly hosts: Hosts;
  readonly entry: string;
  readonly material: Material;
  /** The folder of the recorded files. */
  readonly folder: string;
  readonly startTime: string;
  /** Variables that `init` has guessed, with its values. They go unless they were observed, or the user has changed them. */
  readonly guessed: Readonly<Record<string, string>>;
  /** Whether the config is a draft of `init`, in which every variable is a guess. */
  readonly isDraft: boolean;
  /** The code of the config's journeys that stay. */
  readonly otherJourneys: readonly string[];
}

export function hostsIn(config: ConfigText, { smtp, launch }: ObservedService): Hosts {
  const names = config.keys(['services']);
  const codeOf = (name: string): string => config.get(['services', name])!;
  const server = (kind: string, usual: string): string =>
    names.find((name) => codeOf(name).startsWith(`${kind}(`)) ?? (names.includes(usual) ? kind : usual);
  const programs = names.filter((name) => !/^(postgres|redis|mongodb|mysql|smtp)\(/.test(codeOf(name)));
  const api =
    programs.find((name) => launch && codeOf(name).includes(launch.entry)) ?? programs.find((name) => name === 'api');
  if (api === undefined && programs.length !== 1)
    throw new NotEditable('it is not clear which of its services was recorded');
  return {
    api: api ?? programs[0]!,
    postgres: server('postgres', 'db'),
    redis: server('redis', 'cache'),
    mongodb: server('mongodb', 'mongo'),
    mysql: server('mysql', 'mysql'),
    smtp: smtp === undefined || isLoopback(smtp.host) ? server('smtp', 'mail') : smtp.host,
  };
}

/** A string, in which the references to the file of secrets are calls. */
function stringCode(value: string): string {
  const parts = value.split(VARIABLE).filter(Boolean);
  const secretOf = (part: string) => /^\{\{\$dotenv (\w+)\}\}$/.exec(part)?.[1];
  if (!parts.some(secretOf)) return quoted(value);
  return parts.map((part) => (secretOf(part) ? `secret('${secretOf(part)}')` : quoted(part))).join(' + ');
}

export function changedConfig(text: string, changes: Changes): string {
  const config = new ConfigText(text);
  const { material, folder } = changes;
  const hasHelper = /const file = \(path(: string)?\) => new URL\(path, import\.meta\.url\)/.test(text);
  const file = (path: string): string => {
    const code = quoted(`./${path.replace(/[%#?]/g, encodeURIComponent)}`);
    return hasHelper ? `file(${code})` : `new URL(${code}, import.meta.url)`;
  };
  setProgram(config, changes, file(changes.entry));
  setServers(config, changes, material.schema === '' ? undefined : file(`${folder}/${SCHEMA_FILE}`));
  for (const host of config.keys(['outside']))
    if (/\/recorded(-\d+)?\//.test(config.get(['outside', host])!)) config.remove(['outside', host]);
  for (const { host, ports } of changes.service.outside) {
    const names = new Set(JSON.stringify(material.answers.get(host)).match(/(?<=\{\{\$dotenv )\w+/g));
    const options = [
      `entry: ${file(`${folder}/${standInFile(host)}`)}`,
      ...(ports.length > 0 ? [`ports: [${ports.join(', ')}]`] : []),
      ...(names.size > 0 ? [`env: { ${[...names].map((name) => `${name}: secret('${name}')`).join(', ')} }`] : []),
    ];
    const code = `{ ${options.join(', ')} }`;
    // A stand-in that the user has written is better than recorded answers.
    if (config.get(['outside']) === undefined) config.set(['outside'], `{\n  ${keyCode(host)}: ${code},\n}`);
    else if (/^(unreachable\(\))?$/.test(config.get(['outside', host]) ?? '')) config.set(['outside', host], code);
  }
  const journeys = [...material.journeys.map(({ name }) => file(`${folder}/${name}.http`)), ...changes.otherJourneys];
  config.set(['journeys'], `[\n${journeys.map((each) => `  ${each},\n`).join('')}]`);
  config.set(['startTime'], quoted(changes.startTime));
  const source = `secretsIn(${file(`${folder}/${SECRETS_FILE}`)})`;
  if (/\bsecret\('/.test(config.text)) {
    config.importName('secretsIn');
    if (config.declares('secret') && !/const secret = secretsIn\(/.test(text))
      throw new NotEditable('it has a constant called secret');
    config.declare('secret', source, 'Git ignores this file, because it holds real secrets.', hasHelper ? 'file' : '');
  }
  return config.text;
}

const ADDRESS = /HOST|PORT|SERVER|UR[LI]|SECURE/i;
const VARIABLES_OF = { smtp: /SMTP|MAIL/i, redis: /REDIS|VALKEY/i, mongodb: /MONGO/i } as const;

/** Tests often replace the client of a server, and give it a dummy address. The config's own address then stays. */
function leadsToUnseenServer(config: ConfigText, service: ObservedService, hosts: Hosts, name: string): boolean {
  return (['smtp', 'redis', 'mongodb'] as const)
    .filter((kind) => service[kind] === undefined && config.get(['services', hosts[kind]]) !== undefined)
    .some((kind) => VARIABLES_OF[kind].test(name) && ADDRESS.test(name));
}

function setProgram(config: ConfigText, { service, hosts, material, guessed, isDraft }: Changes, entry: string): void {
  const api = ['services', hosts.api];
  if (!config.isObject(api)) config.set(api, '{}');
  config.set([...api, 'entry'], entry);
  if (material.args.length > 0) config.set([...api, 'args'], `[${material.args.map(stringCode).join(', ')}]`);
  else config.remove([...api, 'args']);
  const env = [...api, 'env'];
  if (config.get(env) === undefined && !config.declares('env')) {
    config.declare('env', '{\n}', "This is all of the service's environment.");
    config.set(env, 'env');
  }
  const kept = new Set<string>();
  for (const name of config.keys(env)) {
    const code = config.get([...env, name])!;
    const isOld = isDraft || (name in guessed && code === quoted(guessed[name]!)) || /\bsecret\('/.test(code);
    if (!code.includes('secret(') && leadsToUnseenServer(config, service, hosts, name)) kept.add(name);
    else if (isOld && !(name in material.env)) config.remove([...env, name]);
  }
  for (const [name, value] of Object.entries(material.env))
    if (!kept.has(name)) config.set([...env, name], stringCode(value));
  // The simulation hides such files. The service gets one with the same variables, in case it reads only that.
  const variables = /^\w+$/.test(config.get(env) ?? '') ? config.get(env) : undefined;
  if (variables === undefined || service.envFiles.length === 0) return;
  config.importName('dotenvOf');
  for (const path of service.envFiles) config.set([...api, 'files', path], `dotenvOf(${variables})`);
}

function setServers(config: ConfigText, { service, hosts, material }: Changes, schema: string | undefined): void {
  const localhost = ['services', hosts.api, 'localhost'];
  for (const port of config.keys(localhost))
    if (/^'mock-\d+'$/.test(config.get([...localhost, port])!)) config.remove([...localhost, port]);
  for (const kind of ['postgres', 'redis', 'mongodb', 'mysql', 'smtp'] as const) {
    const [peer, path] = [service[kind], ['services', hosts[kind]]];
    if (peer === undefined) continue;
    config.importName(kind);
    const usual = { postgres: 5_432, redis: 6_379, mongodb: 27_017, mysql: 3_306, smtp: 0 }[kind];
    const set = (key: string, code: string): void =>
      config.isObject(path) ? config.set([...path, key], code) : config.set(path, `${kind}({ ${key}: ${code} })`);
    if (config.get(path) === undefined)
      config.set(path, kind === 'redis' ? "redis({ persist: 'everysec' })" : `${kind}()`);
    if (peer.port !== usual) set('port', `${peer.port}`);
    else config.remove([...path, 'port']);
    // Each journey loads all collections as they were.
    if (kind === 'mongodb') for (const key of ['setup', 'migrate']) config.remove([...path, key]);
    if (kind === (isMysqlSchema(material.schema) ? 'mysql' : 'postgres') && schema !== undefined) {
      set('setup', schema);
      config.remove([...path, 'migrate']);
    }
    for (const port of config.keys(localhost))
      if (config.get([...localhost, port]) === quoted(hosts[kind]) && port !== `${peer.port}`)
        config.remove([...localhost, port]);
    if (isLoopback(peer.host)) config.set([...localhost, `${peer.port}`], quoted(hosts[kind]));
  }
  if (service.sqlite !== undefined && schema !== undefined)
    config.set(['services', hosts.api, 'sqlite'], `{ file: ${quoted(service.sqlite)}, setup: ${schema} }`);
  for (const { host, ports, isLocal } of service.outside)
    if (isLocal) config.set([...localhost, `${ports[0]}`], quoted(host));
}
