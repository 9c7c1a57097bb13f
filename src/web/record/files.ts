/** The texts of the files that `record` writes. What comes from the recording enters them as data, never as code. */

import { dotenvOf } from '../../system/definition/dotenv.ts';
import type { Block } from './blocks.ts';
import { collectionsText } from './collections.ts';
import { type Data, redisText, rowsText } from './data.ts';
import type { Answer, JourneyMaterial } from './material.ts';
import { isMysqlSchema, mysqlInsertsOf } from './mysql.ts';
import type { Hidden } from './secrets.ts';
import { insertsOf, isSqliteSchema, withoutKeys } from './sqlite.ts';

export const SCHEMA_FILE = 'schema.sql';
export const SECRETS_FILE = '.env';
export const OLD_CONFIG_FILE = 'config-before.txt';

export const standInFile = (host: string): string => `${host.replace(/[^\w.-]/g, '-')}.mjs`;

export type Files = Map<string, string | Buffer>;

/** The names of the hosts. Those that the config has already are used. */
export interface Hosts {
  readonly api: string;
  readonly postgres: string;
  readonly redis: string;
  readonly mongodb: string;
  readonly mysql: string;
  readonly smtp: string;
}

export interface Setting {
  /** Where the service listens, with the prefix that its entry file adds to all paths. */
  readonly base: string;
  readonly hosts: Omit<Hosts, 'smtp'>;
}

const rowsOf = (schema: string, data: Parameters<typeof rowsText>[0]): string =>
  isSqliteSchema(schema)
    ? insertsOf(data.tables)
    : isMysqlSchema(schema)
      ? mysqlInsertsOf(data.tables)
      : rowsText(data);

export function filesOf({ material, kept }: Hidden, setting: Setting): Files {
  const files: Files = new Map([['.gitignore', `${SECRETS_FILE}\n${OLD_CONFIG_FILE}\n`]]);
  if (kept.size > 0) files.set(SECRETS_FILE, dotenvOf(Object.fromEntries(kept)));
  // Only a journey's own rows can refer to the file of secrets.
  const { true: referring = [], false: plain = [] } = Object.groupBy(
    material.common,
    ([, { rows }]) => `${rows.some((row) => row.includes('{{$dotenv '))}`,
  );
  const isCommon = (sequence: string): boolean =>
    plain.some(([table]) => sequence.replaceAll('"', '') === `${table.replaceAll('"', '')}_id_seq`);
  const sequencesOf = (data: Data | undefined, common: boolean) =>
    new Map([...(data?.sequences ?? [])].filter(([name]) => isCommon(name) === common));
  const rows = rowsOf(material.schema, {
    tables: new Map(plain),
    sequences: sequencesOf(material.journeys[0]?.data, true),
    afterwards: '',
  });
  if (material.schema !== '') files.set(SCHEMA_FILE, `${withoutKeys(material.schema)}\n${rows && `\n${rows}`}`);
  for (const [host, answers] of material.answers) files.set(standInFile(host), standInText(answers));
  for (const journey of material.journeys) {
    const data = {
      ...journey.data,
      tables: new Map([...referring, ...journey.data.tables]),
      sequences: sequencesOf(journey.data, false),
    };
    addJourney(files, { ...journey, data }, setting);
  }
  return files;
}

function addJourney(files: Files, { name, blocks, data }: JourneyMaterial, { base, hosts }: Setting): void {
  const head = [
    '# Recorded by firedrill. You can edit this file, and send its requests from VS Code with REST Client.',
  ];
  for (const [host, file, text] of [
    [
      isSqliteSchema(data.schema) ? hosts.api : isMysqlSchema(data.schema) ? hosts.mysql : hosts.postgres,
      `${name}.sql`,
      rowsOf(data.schema, data),
    ],
    [hosts.redis, `${name}.redis`, redisText(data.redis)],
    [hosts.mongodb, `${name}.json`, collectionsText(data.mongodb)],
  ] as const) {
    if (text === '') continue;
    files.set(file, text);
    head.push(`# @setup ${host} ./${file}`);
  }
  // A credential that no answer has given, such as a token that the test has signed, is written once.
  const variables = new Map<string, string>();
  const variableFor = (stem: string, value: string): string => {
    const count = [...variables.values()].filter((each) => each.replace(/\d+$/, '') === stem).length;
    if (!variables.has(value)) variables.set(value, count === 0 ? stem : `${stem}${count + 1}`);
    return `{{${variables.get(value)}}}`;
  };
  const texts = blocks.map((block, at) => {
    const headers = block.headers.map(([header, value]) => {
      const [, scheme = '', rest = ''] = /^(\w+ (?=\S+$))?(.*)$/s.exec(value)!;
      const isLiteral = /authorization|cookie|token|key$/.test(header) && !/\{\{|\\/.test(value) && rest !== '';
      const stem = /cookie|key/.exec(header)?.[0] ?? 'token';
      return `${header.replace(/\b[a-z]/g, (letter) => letter.toUpperCase())}: ${isLiteral ? scheme + variableFor(stem, rest) : value}`;
    });
    const file = `${name}-${at + 1}.body`;
    if (typeof block.body !== 'string') files.set(file, block.body);
    return blockText(block, headers, typeof block.body === 'string' ? block.body : `< ./${file}`);
  });
  head.push(`@base = ${base}`, ...[...variables].map(([value, variable]) => `@${variable} = ${value}`));
  files.set(`${name}.http`, `${[head.join('\n'), ...texts].join('\n\n')}\n`);
}

function blockText(
  { exchange, title, name, status, method, url, leavesJar }: Block,
  headers: readonly string[],
  body: string,
): string {
  return [
    `### ${title}`,
    ...(name === undefined ? [] : [`# @name ${name}`]),
    `# @expect ${status}`,
    ...(leavesJar ? ['# @no-cookie-jar'] : []),
    `${method} ${exchange === undefined ? '' : '{{base}}'}${url}`,
    ...headers,
    ...(body === '' ? [] : ['', body]),
  ].join('\n');
}

function standInText(answers: readonly Answer[]): string {
  const lines = answers.map((answer) => `  ${JSON.stringify(answer)},\n`).join('');
  return String.raw`// A stand-in for an outside API, with the answers that firedrill has recorded. You can edit this file.
const answers = [
${lines}];

const withSecrets = (text) => text.replace(/\{\{\$dotenv (\w+)\}\}/g, (_, name) => process.env[name]);
const withoutIds = (path) => path.replace(/[^/]*\d[^/]*/g, ':id');
const created = [];

export default function answer({ method, url, headers }) {
  const { pathname } = new URL(url);
  const fitting = answers.filter((each) => each.method === method && withoutIds(withSecrets(each.path)) === withoutIds(pathname));
  const found = fitting.find((each) => withSecrets(each.path) === pathname) ?? fitting[0];
  if (found === undefined) return new Response('firedrill has recorded no answer to this request', { status: 404 });
  let body = withSecrets(found.body);
  if (method === 'POST') {
    // A real API gives each new object its own id, and the same one to a repeated Idempotency-Key.
    const key = headers.get('idempotency-key') ?? Symbol();
    const number = created.includes(key) ? created.indexOf(key) : created.push(key) - 1;
    const fresh = (id) => (/^\d+$/.test(id) ? BigInt(id) + BigInt(number) : id.slice(0, id.length < 12 ? undefined : -4) + String(number).padStart(4, '0'));
    if (number > 0) body = body.replace(/(?<="id":\s*"?)[\w-]+/, fresh);
  }
  return new Response(body || null, { status: found.status, headers: { 'content-type': found.type ?? 'text/plain' } });
}
`;
}
