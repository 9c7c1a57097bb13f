/** Works out which file a script of package.json runs. */

import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { UserError } from '../../plan/user-error.ts';
import { isFile, Package } from './package.ts';

export interface Launch {
  readonly entry: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The built file that the script names, if `entry` is its source. */
  readonly built?: string;
}

const RUNNERS = /^(node|nodemon|tsx|ts-node(-dev|-esm)?|tsnd|babel-node|node-dev|esno|pm2(-runtime)?|forever|bun)$/;
/** These take their own options after the file too, so the words there are not the program's. */
const SUPERVISORS = /^(nodemon|pm2(-runtime)?|forever)$/;
/** Commands that build, watch or fork. They are never the service itself. */
const BUILDERS =
  /^(nest|next|nuxt|vite|tsc(-watch)?|tsup|swc|babel|webpack|esbuild|rimraf|concurrently|run-[sp]|npm-run-all|turbo|nx|prisma|drizzle-kit|dbmate|serverless|sls|wrangler|react-scripts)$/;
/** Preloads that compile, which the loader does itself, or that read `.env`, which programs do not see. */
const NEEDLESS_PRELOADS = /ts-node|tsx|tsconfig-paths|babel|swc|esbuild|^esm$|dotenv|source-map/;
const WRAPPERS = /^(cross-env|npx|exec|env|dotenv|dotenvx|env-cmd|--)$/;
/** Options whose value is a file, but not the program. */
const VALUED =
  /^(-r|--require|--import|--loader|-w|--watch-path|--ignore|--env-file|--config|-P|--project|--tsconfig)$/;
const LISTENS = /\blisten\s*\(|\bserve\s*\(/;
const EXTENSIONS = ['', '.ts', '.js', '.mjs', '.cjs', '/index.ts', '/index.js'];
const USUAL_ENTRIES = ['src/main', 'src/server', 'src/index', 'server', 'index', 'bin/www', 'src/app', 'app'];

const fileAmong = (own: Package, names: readonly string[]): string | undefined =>
  names
    .flatMap((each) => EXTENSIONS.map((extension) => own.path(each + extension)))
    .find((path) => isFile(path) && /(\.[cm]?[jt]sx?|\/[^./]+)$/.test(path));

const usesBabel = (own: Package): boolean =>
  own.uses('@babel/cli', 'babel-cli') !== undefined ||
  /\bbabel\s/.test(Object.values(own.manifest.scripts ?? {}).join());

/** A file of a dependency is where that is installed, which may be a workspace above. */
function whereInstalled(own: Package, name: string): string {
  const [, dependency, file] = /^node_modules\/((?:@[^/]+\/)?[^/]+)\/(.+)/.exec(name) ?? [];
  const folder = dependency === undefined ? undefined : own.installed(dependency);
  return folder === undefined ? name : posix.relative(own.folder, posix.join(folder, file!));
}

/** The file to run for one that a script names. That is its source, because a build may be absent or stale, unless it needs Babel. */
function programOf(own: Package, given: string): Pick<Launch, 'entry' | 'built'> | undefined {
  const name = given === '.' ? (own.manifest.main ?? 'index') : whereInstalled(own, posix.normalize(given));
  const named = fileAmong(own, [name, name.replace(/\.js$/, '')]);
  const stem = /^(?:dist|build|out|lib)\/(?:src\/)?(.*?)(\.[cm]?js)?$/.exec(name)?.[1];
  const source = stem === undefined ? undefined : fileAmong(own, [`src/${stem}`, stem]);
  const isTyped = /\.[cm]?tsx?$/.test(source ?? '');
  if (source === undefined || (named !== undefined && !isTyped))
    return named === undefined ? undefined : { entry: named };
  // The build has a folder src as soon as it includes a file outside that, such as an ORM's config.
  const built =
    named ??
    fileAmong(own, [name.replace('/', '/src/')]) ??
    own.path(
      /\.[cm]?js$/.test(name)
        ? name
        : `${name}${/index\.\w+$/.test(source) && !name.endsWith('index') ? '/index' : ''}.js`,
    );
  return !isTyped && usesBabel(own) ? { entry: built } : { entry: source, built };
}

/** The file behind a command that a dependency installs. */
export function binOf(own: Package, command: string): string | undefined {
  for (const name of Object.keys({ ...own.manifest.dependencies, ...own.manifest.devDependencies })) {
    const folder = own.installed(name);
    if (folder === undefined || !name.includes(command.split('-')[0]!)) continue;
    const { bin } = new Package(folder).manifest;
    const file = typeof bin === 'string' ? name.split('/').at(-1) === command && bin : bin?.[command];
    if (file) return posix.join(folder, file);
  }
  return undefined;
}

/** Says which commands of dependencies count as programs. */
type Commands = Pick<RegExp, 'test'>;

export const ANY_PROGRAM: Commands = { test: (name) => !BUILDERS.test(name) && !RUNNERS.test(name) };

/** What the commands of a script run, in their order. */
export function launchesOf(own: Package, script: string, commands: Commands, depth = 0): Launch[] {
  if (depth > 5) return [];
  return script
    .replace(/^\s*#.*|\\\r?\n/gm, '')
    .split(/&&|;|\r?\n/)
    .flatMap((command) => {
      const words = [...command.split(' | ')[0]!.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"']+)+/g)].map(([word]) =>
        word.replace(/["']/g, ''),
      );
      const env = Object.fromEntries(
        words
          .flatMap((word) => [/^([A-Z_]\w*)=([^$]*)$/.exec(word)?.slice(1) ?? []])
          .filter(({ length }) => length > 0),
      );
      const [first = '', ...rest] = unwrapped(words);
      const launches = launchesOfWords(own, first.replace(/^(\.\/)?node_modules\/\.bin\//, ''), rest, commands, depth);
      return launches.map((launch) => ({ ...launch, env: { ...env, ...launch.env } }));
    });
}

/** The words from the real command on, without variables, and without wrappers and their options. */
function unwrapped(words: readonly string[]): string[] {
  const isOfWrapper = (word: string, at: number): boolean =>
    WRAPPERS.test(word) ||
    /^(\w+=|-)/.test(word) ||
    (/^(-[efvc]|--file|--env-file)$/.test(words[at - 1] ?? '') && word !== '--' && !RUNNERS.test(word)) ||
    (word === 'run' && words[at - 1] === 'dotenvx');
  const from = words.findIndex((word, at) => !isOfWrapper(word, at));
  return from < 0 ? [] : words.slice(from);
}

function launchesOfWords(own: Package, first: string, rest: string[], commands: Commands, depth: number): Launch[] {
  if (/^(npm|pnpm|yarn)$/.test(first)) {
    const [name = '', ...more] = rest.filter((word) => !/^(run|run-script|exec|--|-s|--silent)$/.test(word));
    return launchesOf(own, [own.manifest.scripts?.[name] ?? name, ...more].join(' '), commands, depth + 1);
  }
  const shellScript = /^(ba)?sh$/.test(first) ? (rest[0] ?? '') : first;
  if (shellScript.endsWith('.sh')) return launchesOf(own, textOf(own, shellScript), commands, depth + 1);
  if (!RUNNERS.test(first) && !first.startsWith('./')) {
    // These variants of TypeORM's command only register ts-node, or start a child process that does.
    const command = first.replace(/^typeorm-ts-node-\w+$/, 'typeorm');
    const entry = command !== '' && commands.test(command) ? binOf(own, command) : undefined;
    return entry === undefined ? [] : [{ entry, args: rest, env: {} }];
  }
  const words = first.startsWith('./') ? [first, ...rest] : rest;
  for (const [at, word] of words.entries()) {
    const isValue = VALUED.test(words[at - 1] ?? '') || (first === 'nodemon' && words[at - 1] === '--watch');
    const program = word.startsWith('-') || isValue ? undefined : programOf(own, word.split(' ').at(-1)!);
    if (program === undefined) continue;
    return [
      { ...program, args: SUPERVISORS.test(first) ? [] : words.slice(at + 1), env: preloadsIn(words.slice(0, at)) },
    ];
  }
  return [];
}

function preloadsIn(options: readonly string[]): Launch['env'] {
  const preloads = [...options.join(' ').matchAll(/(?:^| )(-r|--require|--import)[ =](\S+)/g)]
    .filter(([, , name]) => !NEEDLESS_PRELOADS.test(name!))
    .map(([, flag, name]) => `${flag} ${name}`);
  return preloads.length === 0 ? {} : { NODE_OPTIONS: preloads.join(' ') };
}

const textOf = (own: Package, name: string): string =>
  isFile(own.path(name)) ? readFileSync(own.path(name), 'utf8') : '';

/** The service that a Procfile or a Dockerfile starts. */
function deployedService(own: Package): Launch | undefined {
  const web = /^web:(.*)/m.exec(textOf(own, 'Procfile'))?.[1];
  const command = [...textOf(own, 'Dockerfile').matchAll(/^CMD (.*)/gm)].at(-1)?.[1]?.replace(/[[\],]/g, ' ');
  return launchesOf(own, web ?? command ?? '', /^fastify$/).at(-1);
}

/** The service that a package's scripts start. */
export function scriptedService(own: Package, commands: Commands = /^fastify$/): Launch | undefined {
  const { scripts = {} } = own.manifest;
  const names = ['start', 'start:prod', 'serve', 'dev', 'start:dev', 'server'];
  // A script may run a migration and then a command that is not known here, such as `nest start`.
  const isService = ({ entry }: Launch): boolean => !/migrat|seed/i.test(entry);
  return names.flatMap((name) => launchesOf(own, scripts[name] ?? '', commands).findLast(isService) ?? [])[0];
}

/** Other files that may start the service: those of all scripts, and those that listen. */
export function otherServicesOf(own: Package, chosen: Launch): Launch[] {
  const listening = [...own.sources()].filter(([, text]) => LISTENS.test(text)).map(([entry]) => entry);
  const scripted = Object.values(own.manifest.scripts ?? {})
    .flatMap((script) => launchesOf(own, script, /^fastify$/))
    .filter(({ entry }) => listening.includes(entry));
  const all = [...scripted, ...listening.map((entry) => ({ entry, args: [], env: {} }))];
  return all
    .filter(({ entry }, at) => entry !== chosen.entry && all.findIndex((each) => each.entry === entry) === at)
    .slice(0, 2);
}

/** The same as `scriptedService`, or else the deployed one, the first file with a usual name that listens, or a dependency's command. */
export function serviceOf(own: Package): Launch | undefined {
  const usual = [own.manifest.main ?? 'index', ...USUAL_ENTRIES]
    .map((name) => programOf(own, name))
    .find((each) => each !== undefined && LISTENS.test(own.sources().get(each.entry) ?? ''));
  return (
    scriptedService(own) ??
    deployedService(own) ??
    (usual === undefined ? scriptedService(own, ANY_PROGRAM) : { ...usual, args: [], env: {} })
  );
}

/** The file that `node .` runs; '' if there is none. */
export const mainFileOf = (own: Package): string => programOf(own, '.')?.entry ?? '';

/** The commands of frameworks that compile the service with native code, or run it outside Node. */
const FRAMEWORKS = new Map([
  ['next', 'Next.js'],
  ['nuxt', 'Nuxt'],
  ['nuxi', 'Nuxt'],
  ['wrangler', 'Cloudflare Workers'],
  ['serverless', 'Serverless'],
  ['sls', 'Serverless'],
  ['meteor', 'Meteor'],
  ['deno', 'Deno'],
]);

export function rejectFramework(packages: readonly Package[]): void {
  for (const each of packages) {
    const { start = '', dev = '' } = each.manifest.scripts ?? {};
    const command = `${start} ${dev}`.split(/\s+/).find((word) => FRAMEWORKS.has(word));
    if (command !== undefined)
      throw new UserError(
        `${each.path('package.json')} starts the service with ${FRAMEWORKS.get(command)}, and firedrill cannot run its command ${command}`,
        'if a part of the project is a plain Node server, name its file with --entry FILE',
      );
  }
}
