/** Says what is in the way of a system that works, all at once. */

import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { excerptOf } from '../../system/explain/excerpt.ts';
import { CONFIG, commandOf, JOURNEY } from '../../system/project/names.ts';
import { isFile, Package } from '../../system/project/package.ts';
import type { Answers } from './answers.ts';
import type { Boot } from './boot.ts';
import type { Entry } from './journey-text.ts';
import { mongoClientOf } from './mongodb.ts';
import { mysqlClientOf } from './mysql.ts';
import { prismaSchemaAdvice } from './prisma.ts';
import { connectionsOf } from './repairs/connections.ts';
import { missingSqlite } from './sqlite.ts';
import { unsupportedStores } from './stores.ts';
import { hasWrite, lacksOwnModule, lacksTables } from './symptoms.ts';

const some = (names: readonly string[]): string =>
  `${names.slice(0, 8).join(', ')}${names.length > 8 ? ` and ${names.length - 8} more` : ''}`;

/** On Node 14 and later, these versions neither connect nor fail. */
function oldDriver(own: Package): string[] {
  const folder = own.uses('pg') && own.installed('pg');
  const version = folder === undefined ? '' : String(Object(new Package(folder).manifest).version);
  return /^(7\.|8\.0\.[0-2]$)/.test(version)
    ? [`pg ${version} cannot connect on Node 14 or later. Update it to version 8.`]
    : [];
}

/** Without these, a boot would show nothing new. */
export function blockersOf({ own, tooling, service, sqlite }: Answers): string[] {
  if (existsSync(`${tooling.installIn}/.pnp.cjs`))
    return ["Yarn's Plug'n'Play is not supported. Set `nodeLinker: node-modules` in .yarnrc.yml and install again."];
  const absent = Object.keys(own.manifest.dependencies ?? {}).filter((name) => own.installed(name) === undefined);
  return [
    ...(new Package('.').installed('firedrill') === undefined
      ? ['firedrill is not installed in this project, and the config imports it. Add it as a development dependency.']
      : []),
    ...(absent.length > 0
      ? [`These dependencies are not installed: ${some(absent)}. Run ${tooling.manager} install.`]
      : []),
    ...(sqlite === undefined ? [] : missingSqlite(own)),
    ...oldDriver(own),
    ...(isFile(service.entry)
      ? []
      : [`The service's source needs Babel, and ${service.entry} is not built. Run ${tooling.manager} run build.`]),
  ];
}

/** firedrill runs no script of the project, so what a build or a generator writes must be there already. */
export function notGenerated({ own, migrations: [migration], tooling }: Answers): string[] {
  const args = migration === undefined || 'sql' in migration ? [] : migration.args;
  const unbuilt = args.find((arg) => /^(\.\/)?(dist|build|out)\//.test(arg) && !existsSync(own.path(arg)));
  const client = own.installed('@prisma/client');
  const lacksClient =
    client !== undefined &&
    [...own.sources().values()].some((text) => /PrismaClient\b[^;]*['"]@prisma\/client['"]/.test(text)) &&
    !existsSync(join(realpathSync(client), '../../.prisma/client'));
  return [
    ...(unbuilt === undefined ? [] : [`The migration needs ${unbuilt}. Run ${tooling.manager} run build.`]),
    ...(lacksClient ? ["Prisma's client is not generated. Run prisma generate."] : []),
  ];
}

export function bootObstacles(boot: Boot, answers: Answers): string[] {
  if (boot.failure === '') return [];
  if (boot.reached === 'no schema') return [boot.failure];
  const printed = excerptOf(boot.printed).map((line) => `  ${line}`);
  const refused = [
    ...new Set(
      connectionsOf(boot)
        .filter(({ port }) => port > 0)
        .map(({ host, port }) => `${host}:${port}`),
    ),
  ];
  return [
    [
      `${boot.reached === 'answers' ? 'The run ended while the routes were tried' : 'The service does not answer'}: ${boot.problem ?? boot.failure}`,
      ...(refused.length > 0 ? [`It could not connect to ${some(refused)}.`] : []),
      ...(printed.length > 0 ? ['The service printed:', ...printed] : []),
      ...stepAfter(boot, answers),
    ].join('\n'),
  ];
}

/** One thing to do about a failed boot. */
function stepAfter(boot: Boot, answers: Answers): string[] {
  const { own, tooling } = answers;
  const { built } = answers.service;
  if (own.uses('next'))
    return [`firedrill cannot run Next.js. To test a part that runs without it, name its file with --entry FILE.`];
  if (own.uses('prisma') && lacksOwnModule(boot)) return ["If that is Prisma's client, run prisma generate."];
  if (boot.reached === 'no answer' && built !== undefined && !isFile(built))
    return [`It ran from its source. If it needs ${built}, run ${tooling.manager} run build.`];
  return boot.remedy !== undefined
    ? [`remedy: ${boot.remedy}`]
    : [`It has only the variables in ${CONFIG}. If it needs another, run ${commandOf(answers)} init --env NAME=VALUE.`];
}

export function requestObstacles(entries: readonly Entry[]): string[] {
  const failing = entries.filter(({ works }) => !works);
  const having = (test: (status: number) => boolean): Entry[] =>
    failing.filter(({ response }) => test(response.status));
  const listed = (group: readonly Entry[]): string =>
    some(group.map(({ route, response }) => `${route} (${response.status})`));
  const count = ({ length }: readonly Entry[]): string => (length === 1 ? '1 route' : `${length} routes`);
  const denied = having((status) => status === 401 || status === 403);
  const others = failing.filter((each) => !denied.includes(each) && each.response.status > 0);
  const isLoggedIn = entries.some(({ name, works }) => name === 'login' && works);
  return [
    ...(entries.every(({ route }) => route === 'GET /')
      ? [`No route of the service was found. Write its requests into ${JOURNEY}.`]
      : []),
    ...(denied.length === 0
      ? []
      : [
          `${count(denied)} answered 401 or 403, for want of ${isLoggedIn ? 'a login with more rights' : 'a login'}: ${listed(denied)}.\n` +
            `Add the login to ${JOURNEY}, or give init a key with --header 'Authorization: Bearer KEY'.`,
        ]),
    ...(others.length === 0
      ? []
      : [
          `${count(others)} did not accept what init sent: ${listed(others)}.\n${JOURNEY} has these requests as comments, with the answers.`,
        ]),
    ...having((status) => status === 0)
      .slice(0, 8)
      .map(({ route, leftOut }) => `${route} ${leftOut}`),
  ];
}

/** `seen` is the last boot, if there was one. */
export function otherGaps(
  answers: Answers,
  written: readonly string[],
  isWorking: boolean,
  seen: Boot | undefined,
  env: Readonly<Record<string, string>>,
): string[] {
  const { own, postgres, mysql, migrations, service, tooling } = answers;
  const hasErrors =
    !isWorking && (seen?.reached !== 'answers' || seen.visits.some(({ response }) => response.status >= 500));
  const unset = answers.unset.filter((name) => !(name in env) && name !== 'NODE_ENV');
  const compilesConfig =
    existsSync('tsconfig.json') && !/"(include|files)"\s*:/.test(readFileSync('tsconfig.json', 'utf8'));
  return [
    ...own.problems,
    // Many projects can use one of several databases, and bring the clients of all.
    ...((postgres || mysql) && (isWorking || (seen !== undefined && hasWrite(seen))) ? [] : unsupportedStores(own)),
    ...(!answers.mongodb && !isWorking && mongoClientOf(own) !== undefined
      ? [`${mongoClientOf(own)} is a client of MongoDB. If the service uses it, run init with --mongodb yes.`]
      : []),
    ...(!mysql && !isWorking && mysqlClientOf(own) !== undefined
      ? [`${mysqlClientOf(own)} is a client of MySQL. If the service uses it, run init with --mysql yes.`]
      : []),
    ...((postgres || mysql) &&
    migrations.length === 0 &&
    hasErrors &&
    (seen?.reached !== 'answers' || lacksTables(seen))
      ? [
          prismaSchemaAdvice(own) ??
            `No migrations were found, so the database is empty. Give ${postgres ? 'postgres' : 'mysql'}() a \`setup\` or \`migrate\`, unless the service creates its tables.`,
        ]
      : []),
    ...(hasErrors && seen?.reached === 'answers' && service.built !== undefined && !isFile(service.built)
      ? [`The service ran from its source. If it needs ${service.built}, run ${tooling.manager} run build.`]
      : []),
    ...(unset.length > 0 && hasErrors
      ? [`The sources read variables that the config does not set: ${some(unset)}.`]
      : []),
    ...(compilesConfig && written.includes(CONFIG)
      ? [`tsconfig.json has no \`include\`, so your build would compile ${CONFIG}. Add it to \`exclude\`.`]
      : []),
    ...(written.some((path) => path.endsWith('gitlab-ci.yml'))
      ? ['Add `include: firedrill.gitlab-ci.yml` to .gitlab-ci.yml.']
      : []),
  ];
}
