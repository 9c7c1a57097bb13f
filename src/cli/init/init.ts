import { existsSync, lstatSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { findConfig } from '../../campaign/config.ts';
import { makeFolder, writeWhole } from '../../plan/input/write-file.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { type Answers, type Ask, answersOf, type InitOptions } from '../../services/init/answers.ts';
import { type FirstRun, firstRun } from '../../services/init/first-run.ts';
import { lackingIds, worthKeeping } from '../../services/init/guesses.ts';
import { isFile, Package } from '../../services/init/project.ts';
import { unsupportedStores } from '../../services/init/stores.ts';
import {
  CLIENT,
  CONFIG,
  ciFiles,
  clientText,
  commandOf,
  configText,
  example,
  POLICY,
  testFile,
} from '../../services/init/templates.ts';
import { EXIT } from '../exit-codes.ts';
import type { CommandOutput } from '../terminal/output.ts';

interface Report {
  readonly found: Readonly<Record<string, string>>;
  readonly written: readonly string[];
  /** Files that were there already. */
  readonly kept: readonly string[];
  readonly firstRun: 'passed' | 'failed' | 'not run';
  readonly missing: readonly string[];
}

/** Writes what a project needs for firedrill, runs one seed without faults, and says what is still missing. */
export async function init(
  options: InitOptions,
  out: CommandOutput,
  ask: Ask = askerFor(options, out),
): Promise<number> {
  const answers = await answersOf(options, ask);
  const present = findConfig();
  const config = present !== undefined && dirname(present) === '.' ? present : CONFIG;
  const files = [
    [config, configText(answers)],
    [CLIENT, clientText(answers.requests)],
    testFile(answers),
    [POLICY, example(POLICY)],
    ...ciFiles(answers),
  ] as const;
  const written = files.filter(([path, text]) => writeNew(path, text)).map(([path]) => path);
  const blockers = [...notInstalled(answers), ...notGenerated(answers)];
  if (blockers.length === 0 && !options.json) out.stderr('running one seed without faults ...\n');
  const run = blockers.length === 0 ? await firstRun(config) : undefined;
  // The client keeps all guesses until a run has tried them, which may be that of a later init. An edited one is left alone.
  const wasTried = run !== undefined && run.statuses.size > 1 && isFile(CLIENT);
  const isUntouched = wasTried && readFileSync(CLIENT, 'utf8') === clientText(answers.requests);
  const aboutClient = isUntouched ? keepWorkingRequests(answers, run) : [];
  const report: Report = {
    found: foundOf(answers),
    written,
    kept: files.map(([path]) => path).filter((path) => !written.includes(path)),
    firstRun: run === undefined ? 'not run' : run.problems.length === 0 ? 'passed' : 'failed',
    missing: [...blockers, ...(run?.problems ?? []), ...aboutClient, ...otherGaps(answers, written, run)],
  };
  out.stdout(options.json ? `${JSON.stringify({ version: 1, ...report }, null, 2)}\n` : reportText(report, answers));
  return report.firstRun === 'passed' ? EXIT.expected : EXIT.inconclusive;
}

function askerFor({ yes, json }: InitOptions, out: CommandOutput): Ask {
  return async (question) => {
    if (yes || json || !out.terminal || !process.stdin.isTTY) return '';
    const lines = createInterface({ input: process.stdin, output: process.stderr });
    try {
      return (await lines.question(`${question} `)).trim();
    } catch {
      throw new UserError(
        'init was ended before it had written anything',
        'run it again; --help lists a flag for each answer',
      );
    } finally {
      lines.close();
    }
  };
}

/** False when something is there already, be it only a broken link. */
function writeNew(path: string, text: string): boolean {
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) return false;
    makeFolder(dirname(path));
    writeFileSync(path, text, { flag: 'wx' });
    return true;
  } catch (error) {
    throw new UserError(`cannot write ${path}: ${systemReason(error)}`, 'make the folder writable, and run init again');
  }
}

function notInstalled({ own, tooling }: Answers): string[] {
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
  ];
}

/** firedrill runs no script of the project, so what a build or a generator writes must be there already. */
function notGenerated({ own, migrations, tooling }: Answers): string[] {
  const args = migrations === undefined || 'sql' in migrations ? [] : migrations.args;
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

const some = (names: readonly string[]): string =>
  `${names.slice(0, 8).join(', ')}${names.length > 8 ? ` and ${names.length - 8} more` : ''}`;

/** Takes wrong guesses out of the client. Returns what is left for the user to do there. */
function keepWorkingRequests({ requests, openapi }: Answers, run: FirstRun): string[] {
  const kept = worthKeeping(requests, run.statuses, openapi === undefined);
  writeWhole(CLIENT, clientText(kept.length > 0 ? kept : [{ method: 'GET', path: '/' }]));
  if (kept.length === 0) return [`No route of the service was found. Write its requests into ${CLIENT}.`];
  const failing = kept
    .filter(({ status }) => status >= 400)
    .map(({ method, path, status }) => `${method} ${path} (${status})`);
  const what = `Of the ${kept.length} requests in ${CLIENT}, these never succeed and so test little`;
  const needIds = lackingIds(requests, kept);
  return [
    ...(failing.length === 0 ? [] : [`${what}: ${some(failing)}. Give them a login or a body, or remove them.`]),
    ...(needIds.length === 0
      ? []
      : [`These routes did not work with the id 1, and are not in ${CLIENT}: ${some(needIds)}.`]),
  ];
}

function otherGaps(answers: Answers, written: readonly string[], run: FirstRun | undefined): string[] {
  const { own, postgres, migrations, unset } = answers;
  const hasErrors = run?.problems.length !== 0 || [...run.statuses.values()].flat().some((status) => status >= 500);
  const compilesConfig =
    existsSync('tsconfig.json') && !/"(include|files)"\s*:/.test(readFileSync('tsconfig.json', 'utf8'));
  return [
    ...(run?.warnings ?? []),
    ...own.problems,
    ...unsupportedStores(own),
    ...(postgres && migrations === undefined && hasErrors
      ? [
          'No migrations were found, so the database is empty. Give postgres() a `setup` or `migrate`, unless the service creates its tables.',
        ]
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

function foundOf({ service, port, postgres, redis, migrations, openapi, runner, tooling }: Answers): Report['found'] {
  const schema =
    migrations && ('sql' in migrations ? migrations.sql : [migrations.entry, ...migrations.args].join(' '));
  return {
    service: `${service.entry}, port ${port}`,
    postgres: postgres ? `yes, schema from ${schema ?? 'nowhere'}` : 'no',
    redis: redis ? 'yes' : 'no',
    requests: openapi ?? 'guessed from the routes in the sources',
    tests: `${runner === 'node' ? 'node:test' : runner}, ${tooling.manager}`,
  };
}

function reportText({ found, written, kept, firstRun: verdict, missing }: Report, answers: Answers): string {
  const command = commandOf(answers);
  return [
    ...Object.entries(found).map(([name, text]) => `${name.padEnd(9)} ${text}`),
    '',
    ...written.map((path) => `wrote     ${path}`),
    ...kept.map((path) => `kept      ${path}, which was there already`),
    '',
    `One seed without faults: ${verdict}.`,
    ...(missing.length === 0 ? [] : ['', 'Still missing:']),
    ...missing.map((text) => `  - ${text.replaceAll('\n', '\n    ')}`),
    '',
    verdict === 'passed'
      ? `Next: ${command} explore, or ${command} fuzz --for 5m on all cores. Both write to reports/, which git should ignore.`
      : `When that is fixed, run ${command} init again. It overwrites nothing, and repeats this check.`,
    '',
  ].join('\n');
}
