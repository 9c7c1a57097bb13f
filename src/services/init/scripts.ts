/** Works out which file a script of package.json runs. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { isFile, Package } from './project.ts';

export interface Launch {
  readonly entry: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

const RUNNERS = /^(node|nodemon|tsx|ts-node(-dev|-esm)?|tsnd|babel-node|node-dev|esno|pm2(-runtime)?|forever|bun)$/;
const WRAPPERS = /^(cross-env|npx|exec|env|dotenv|dotenvx|env-cmd|--)$/;
/** Options whose value is a file, but not the program. */
const VALUED =
  /^(-r|--require|--import|--loader|-w|--watch-path|--ignore|--env-file|--config|-P|--project|--tsconfig)$/;
const EXTENSIONS = ['', '.ts', '.js', '.mjs', '.cjs', '/index.ts', '/index.js'];
const USUAL_ENTRIES = ['src/main', 'src/server', 'src/index', 'server', 'index', 'bin/www', 'src/app', 'app'];

/** The source of a file that a script names: a build may be absent or stale. */
function sourceOf(own: Package, given: string): string | undefined {
  const name = given === '.' ? (own.manifest.main ?? 'index') : posix.normalize(given);
  const built = /^(?:dist|build|out|lib)\/(?:src\/)?(.*?)(\.[cm]?js)?$/.exec(name)?.[1];
  const sources = built === undefined ? [] : [`src/${built}`, built];
  return [...sources, name, name.replace(/\.js$/, '')]
    .flatMap((each) => EXTENSIONS.map((extension) => own.path(each + extension)))
    .find((path) => isFile(path) && /(\.[cm]?[jt]sx?|\/[^./]+)$/.test(path));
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

/** What the last command of a script runs. `commands` are those of dependencies that count as programs. */
export function launchOf(own: Package, script: string, commands: RegExp, depth = 0): Launch | undefined {
  if (depth > 5) return undefined;
  for (const command of script
    .replace(/^\s*#.*|\\\r?\n/gm, '')
    .split(/&&|;|\r?\n/)
    .reverse()) {
    const words = [...command.split(' | ')[0]!.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"']+)+/g)].map(([word]) =>
      word.replace(/["']/g, ''),
    );
    const env = Object.fromEntries(
      words.flatMap((word) => [/^([A-Z_]\w*)=([^$]*)$/.exec(word)?.slice(1) ?? []]).filter(({ length }) => length > 0),
    );
    const plain = words.slice(words.indexOf('--') > 0 && /^(dotenv|env-cmd)/.test(words[0]!) ? words.indexOf('--') : 0);
    const [first = '', ...rest] = plain.slice(plain.findIndex((word) => !WRAPPERS.test(word) && !/^\w+=/.test(word)));
    const launch = launchOfWords(own, first, rest, commands, depth);
    if (launch !== undefined) return { ...launch, env: { ...env, ...launch.env } };
  }
  return undefined;
}

function launchOfWords(
  own: Package,
  first: string,
  rest: string[],
  commands: RegExp,
  depth: number,
): Launch | undefined {
  if (/^(npm|pnpm|yarn)$/.test(first)) {
    const [name = '', ...more] = rest.filter((word) => !/^(run|exec|--|-s|--silent)$/.test(word));
    return launchOf(own, [own.manifest.scripts?.[name] ?? name, ...more].join(' '), commands, depth + 1);
  }
  const shellScript = /^(ba)?sh$/.test(first) ? (rest[0] ?? '') : first;
  if (shellScript.endsWith('.sh')) return launchOf(own, textOf(own, shellScript), commands, depth + 1);
  if (commands.test(first)) {
    const entry = binOf(own, first);
    return entry === undefined ? undefined : { entry, args: rest, env: {} };
  }
  if (!RUNNERS.test(first) && !first.startsWith('./')) return undefined;
  const words = first.startsWith('./') ? [first, ...rest] : rest;
  for (const [at, word] of words.entries()) {
    const isValue = VALUED.test(words[at - 1] ?? '') || (first === 'nodemon' && words[at - 1] === '--watch');
    const entry = word.startsWith('-') || isValue ? undefined : sourceOf(own, word.split(' ').at(-1)!);
    if (entry !== undefined)
      return { entry, args: first === 'node' || first === 'tsx' ? words.slice(at + 1) : [], env: {} };
  }
  return undefined;
}

const textOf = (own: Package, name: string): string =>
  isFile(own.path(name)) ? readFileSync(own.path(name), 'utf8') : '';

/** The service that a Procfile or a Dockerfile starts. */
function deployedService(own: Package): Launch | undefined {
  const web = /^web:(.*)/m.exec(textOf(own, 'Procfile'))?.[1];
  const command = [...textOf(own, 'Dockerfile').matchAll(/^CMD (.*)/gm)].at(-1)?.[1]?.replace(/[[\],]/g, ' ');
  return launchOf(own, web ?? command ?? '', /^fastify$/);
}

/** The service that a package's scripts start. */
export function scriptedService(own: Package): Launch | undefined {
  const { scripts = {} } = own.manifest;
  for (const name of ['start', 'start:prod', 'serve', 'dev', 'start:dev', 'server']) {
    const launch = launchOf(own, scripts[name] ?? '', /^fastify$/);
    if (launch !== undefined) return launch;
  }
  return undefined;
}

/** The same, or else the deployed one, or else the first file with a usual name that listens. */
export function serviceOf(own: Package): Launch | undefined {
  const entry = [own.manifest.main ?? 'index', ...USUAL_ENTRIES]
    .map((name) => sourceOf(own, name))
    .find((path) => path !== undefined && /\blisten\s*\(|\bserve\s*\(/.test(own.sources().get(path) ?? ''));
  return (
    scriptedService(own) ?? deployedService(own) ?? (entry === undefined ? undefined : { entry, args: [], env: {} })
  );
}
