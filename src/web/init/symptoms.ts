/** What a boot says about why the service does not work. */
import { isErrorLine } from '../../system/explain/excerpt.ts';
import type { Answers } from './answers.ts';
import type { Boot } from './boot.ts';
import type { Setup } from './setup.ts';

/** What a repair rule decides on. */
export interface Situation {
  readonly setup: Setup;
  readonly boot: Boot;
  readonly answers: Answers;
}

const PRINTED_LINES = 60;

/** All that is known about it, as one text. */
export function complaintOf({ failure, printed, reached, visits, observed }: Boot): string {
  if (reached !== 'answers')
    return [failure, ...printed.slice(-PRINTED_LINES), ...observed.flatMap(({ sqlError }) => sqlError ?? [])].join(
      '\n',
    );
  const broken = visits.filter(({ response: { status } }) => status === 0 || status >= 500);
  return [failure, ...broken.flatMap(({ response, errors = [] }) => [response.error ?? response.body, ...errors])].join(
    '\n',
  );
}

export function headlineOf(boot: Boot): string {
  const lines = complaintOf(boot)
    .trim()
    .split('\n')
    .filter((line) => !/^\s+at /.test(line));
  return (lines.find(isErrorLine) ?? lines.at(-1)!).slice(0, 300) || 'no request that writes';
}

export const hasErrors = (boot: Boot): boolean => complaintOf(boot).trim() !== '';

export const lacksOwnModule = ({ diagnosis }: Boot): boolean =>
  diagnosis?.code === 'missing-module' && diagnosis.request.startsWith('.');

export const hasWrite = ({ visits }: Boot): boolean =>
  visits.some(({ works, isWrite, mayHaveWritten }) => works && isWrite && mayHaveWritten);

/** Whether a request has failed for want of a row that no request creates, or for want of an account. */
export function lacksRows({ sqlErrors, visits }: Boot): boolean {
  const isLoggedIn = visits.some(({ name, works }) => name === 'login' && works);
  return (
    sqlErrors.some((error) =>
      /^insert or update .* violates foreign key|^Cannot add or update a child row/.test(error),
    ) ||
    visits.some(
      ({ route, response }) => /^POST [^{]*$/.test(route) && /\brole\b.{0,20}not (found|exist)/i.test(response.body),
    ) ||
    (!isLoggedIn && visits.some(({ response }) => response.status === 401))
  );
}

const errorsOf = (boot: Boot): string => [complaintOf(boot), ...boot.sqlErrors].join('\n');

/** Whether the service has no table at all, or has asked for one that is not there. */
export function lacksTables(boot: Boot): boolean {
  return (
    boot.tables?.isEmpty ||
    /no such table|Table '[^']+' doesn't exist|(?<!of )relation \\?"[^"]+" does not exist/.test(errorsOf(boot))
  );
}

/** Migrations often fall behind the models, if the author lets the ORM change the tables. */
export const lacksColumns = (boot: Boot): boolean =>
  /\bcolumn \S+ (of relation \S+ )?does not exist|Unknown column '/.test(errorsOf(boot));

/** The extensions that come with PostgreSQL, by what is missing without them. */
const EXTENSIONS: Readonly<Record<string, RegExp>> = {
  'uuid-ossp': /function (public\.)?uuid_generate_v\w+\(/,
  pgcrypto: /function (public\.)?(crypt|gen_salt|digest|gen_random_bytes|pgp_sym_\w+)\(/,
  citext: /type \\?"(public\.)?citext\\?" does not/,
  hstore: /type \\?"(public\.)?hstore\\?" does not/,
  ltree: /type \\?"(public\.)?ltree\\?" does not/,
  unaccent: /function (public\.)?unaccent\(/,
  pg_trgm: /operator class \\?"gi\w+_trgm_ops|function (word_)?similarity\(/,
};

/** The statements for the extensions and schemas that are missing. People create those by hand, before the first migration. */
export function missingPrerequisites(boot: Boot): string[] {
  const errors = errorsOf(boot);
  const schemas = [...errors.matchAll(/\bschema \\?"(\w+)\\?" does not exist/g)].map(([, name]) => name!);
  return [
    ...Object.keys(EXTENSIONS)
      .filter((name) => EXTENSIONS[name]!.test(errors))
      .map((name) => `CREATE EXTENSION IF NOT EXISTS "${name}"`),
    ...schemas.map((name) => `CREATE SCHEMA IF NOT EXISTS "${name}"`),
  ];
}
