/** `init` for a cluster that has no config yet. It copies the templates in examples/adapters. */

import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { shellWord } from '../../plan/shell-word.ts';
import { UserError } from '../../plan/user-error.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { Files } from '../../system/project/files.ts';
import { commandOf, quoted } from '../../system/project/names.ts';
import { type InitOptions, nameOf } from '../../system/project/options.ts';
import { isFile, Package, toolingOf } from '../../system/project/package.ts';
import { mainFileOf, serviceOf } from '../../system/project/scripts.ts';
import { usualBuild } from './build-files.ts';
import { BUILD_SCRIPT } from './cluster-jobs.ts';
import { typesNotes, writeTypes } from './editor-types.ts';
import { type JvmBuild, jvmBuild } from './jvm-build.ts';
import { buildScript } from './linux-project.ts';
import { OWN_PYTHON, rootToolchain, SYSTEM_PYTHON, textOf } from './toolchains.ts';

type Language = NonNullable<InitOptions['language']>;
type Kind = NonNullable<InitOptions['workload']>;

interface Template {
  readonly files: readonly string[];
  readonly build: readonly string[];
  /** What the build leaves among those files, and git should ignore. */
  readonly built?: string;
  /** The command of the adapter, or its file if firedrill runs it itself. */
  readonly adapter: readonly string[] | string;
  /** How the command of a node usually begins. */
  readonly server: readonly string[];
  /** An example for `packages`. Without one, firedrill cannot stop the threads of such a server in its own code. */
  readonly library?: string;
}

export const CLUSTER_CONFIG = 'firedrill.config.mjs';
export const SET_UP_NOTE = `One page has every step from here to a gate: ${join(import.meta.dirname, '../../../docs/guides/set-up.md')}`;
const FOLDER = 'firedrill-adapter';
const FOR_A_LOG = `The workload reads and writes keys. For a log, write kind: 'log' in ${CLUSTER_CONFIG}, and remove cas.`;

/** A value then spans several pages of a file, and still fits into the URL of a request. */
const LARGE_VALUES = 'valueBytesMax: 6_000';
const KEYS_OF: Readonly<Record<Kind, string>> = {
  'key-value': `, cas: false, ${LARGE_VALUES}`,
  register: `, cas: false, ${LARGE_VALUES}`,
  log: `, ${LARGE_VALUES}`,
  set: `, ${LARGE_VALUES}`,
  lock: '',
  transactions: ", isolation: 'serializable'",
  queue: ', redeliveryMs: 2_000 /* as in your queue: an earlier or much later redelivery fails */',
  own: '',
};

/** The files in examples/adapters/own, which take the place of a template's files for the workload `own`. */
const KITS: Readonly<Partial<Record<Language, readonly string[]>>> = {
  go: ['adapter.go', 'kit.go'],
  rust: ['src/main.rs', 'src/kit.rs', 'Cargo.toml'],
  java: ['Adapter.java', 'Workload.java', 'Json.java'],
  javascript: ['adapter.mjs', 'kit.mjs'],
  python: ['adapter.py', 'kit.py'],
};

const TEMPLATES: Readonly<Record<Language, Template>> = {
  go: {
    files: ['adapter.go', 'lines.go'],
    build: [`go build -o ${FOLDER}/adapter ${FOLDER}/*.go`],
    built: 'adapter',
    adapter: [`${FOLDER}/adapter`],
    server: ['bin/YOUR-SERVER'],
    library: 'github.com/hashicorp/raft',
  },
  rust: {
    files: ['src/main.rs', 'src/lines.rs', 'Cargo.toml'],
    build: [`cargo build --manifest-path ${FOLDER}/Cargo.toml --target-dir target/firedrill`],
    adapter: ['target/firedrill/debug/adapter'],
    server: ['target/release/YOUR-SERVER'],
    library: 'openraft',
  },
  java: {
    files: ['Adapter.java', 'Lines.java'],
    build: [
      `# FILL IN: copy the JAR files of your client library to ${FOLDER}/lib.`,
      `javac -cp '${FOLDER}/lib/*' -d ${FOLDER}/classes ${FOLDER}/*.java`,
    ],
    built: 'classes',
    adapter: ['java', '-cp', `${FOLDER}/classes:${FOLDER}/lib/*`, 'Adapter'],
    server: ['java', '-jar', 'YOUR-SERVER.jar'],
    library: 'org.apache.ratis',
  },
  cpp: {
    files: ['adapter.cpp', 'lines.hpp'],
    build: [
      '# FILL IN: add the headers and the library of your client.',
      `c++ -std=c++23 -pthread -o ${FOLDER}/adapter ${FOLDER}/adapter.cpp`,
    ],
    built: 'adapter',
    adapter: [`${FOLDER}/adapter`],
    server: ['build/YOUR-SERVER'],
    library: 'third_party/raft',
  },
  javascript: {
    files: ['adapter.mjs'],
    build: [],
    adapter: `${FOLDER}/adapter.mjs`,
    server: ['YOUR-SERVER'],
    library: 'github.com/hashicorp/raft',
  },
  python: {
    files: ['adapter.py'],
    build: [],
    // As a module, the adapter can import the packages at the root of the project.
    adapter: [SYSTEM_PYTHON, '-m', `${FOLDER}.adapter`],
    server: [SYSTEM_PYTHON, 'YOUR-SERVER.py'],
  },
};

/** A project may have a package.json only for firedrill. */
export function hasNodeService(): boolean {
  if (!isFile('package.json')) return false;
  const here = new Package('.');
  return [here, ...here.members()].some(serviceOf) || isFile(mainFileOf(here));
}

function hasSources(endings: string): boolean {
  const exclude = ['**/node_modules', '**/firedrill[.-]*'];
  return globSync(`{,*/,*/*/}*.{${endings}}`, { exclude }).length > 0;
}

/** The language that an option or the project's files show. It is undefined for a Node project. */
export function languageOf(options: InitOptions): Language | undefined {
  if (options.language !== undefined || options.entry !== undefined || options.package !== undefined)
    return options.language;
  const found = rootToolchain() ?? (isFile('Makefile') && hasSources('c,cc,cpp,cxx') ? 'cpp' : undefined);
  return found === undefined || hasNodeService() ? undefined : found;
}

/** Whether nothing here could be a Node service, as in an empty folder for a packaged server. */
export function lacksNodeCode(options: InitOptions): boolean {
  if (options.entry !== undefined || options.package !== undefined || hasNodeService()) return false;
  const startsSomething = isFile('package.json') && new Package('.').manifest.scripts?.['start'] !== undefined;
  const hasPackages = globSync('{*,*/*}/package.json', { exclude: ['**/node_modules'] }).length > 0;
  return !startsSomething && !hasPackages && !hasSources('js,mjs,cjs,jsx,ts,mts,cts,tsx');
}

export const readTemplate = (name: string): string =>
  readFileSync(new URL(`../../../examples/adapters/${name}`, import.meta.url), 'utf8');

const listed = (words: readonly string[]): string =>
  words.map((word) => quoted(word === SYSTEM_PYTHON && existsSync(OWN_PYTHON) ? OWN_PYTHON : word)).join(', ');

/** The keys of the config's workload, except its adapter. */
export const kindText = ({ workload = 'key-value' }: InitOptions): string => `kind: '${workload}'${KEYS_OF[workload]}`;

/** In a template, a comment `WORKLOAD` names the kinds that get the lines after it. */
function linesFor(kind: Kind, template: string): string {
  const parts = ['any', ...template.split(/^[ \t]*(?:\/\/|#) WORKLOAD (.*)\n/m)];
  const isMeant = (kinds: string): boolean => kinds === 'any' || kinds.split(' ').includes(kind);
  return parts.filter((_, at) => at % 2 === 1 && isMeant(parts[at - 1]!)).join('');
}

interface AdapterTemplate {
  /** How a config names the adapter. */
  readonly expression: string;
  /** Its files, the main one first. */
  readonly texts: readonly [path: string, text: string][];
  readonly build: readonly string[];
}

/** An adapter in Java gets its class path from the project's build, if that is one of Maven or Gradle. */
function templateOf(language: Language, jvm: JvmBuild | undefined): Template {
  if (language !== 'java' || jvm === undefined) return TEMPLATES[language];
  const { classPath } = jvm;
  return {
    ...TEMPLATES.java,
    build: [...jvm.lines, `javac -cp ${shellWord(classPath)} -d ${FOLDER}/classes ${FOLDER}/*.java`],
    adapter: ['java', '-cp', `${FOLDER}/classes:${classPath}`, 'Adapter'],
  };
}

const filesOf = (jvm: JvmBuild | undefined): [string, string][] =>
  (jvm?.files ?? []).map((name) => [`${FOLDER}/${name}`, readTemplate(`java/${name}`)]);

export function adapterTemplate(language: Language, kind: Kind = 'key-value'): AdapterTemplate {
  const jvm = language === 'java' ? jvmBuild(FOLDER) : undefined;
  const { files, adapter, build, built } = templateOf(language, jvm);
  const [names, folder] = kind === 'own' ? [KITS[language], `own/${language}`] : [files, language];
  if (names === undefined)
    throw new UserError(
      `the workload own has no kit for ${language}`,
      `write the adapter in another language, with --language ${Object.keys(KITS).join(', ')}; it need not be that of the server`,
    );
  const texts = names.map((name): [string, string] => [
    `${FOLDER}/${name}`,
    linesFor(kind, readTemplate(`${folder}/${name}`)),
  ]);
  if (built !== undefined) texts.push([`${FOLDER}/.gitignore`, `/${built}\n`]);
  return {
    expression:
      typeof adapter === 'string' ? `new URL('./${adapter}', import.meta.url)` : `{ command: [${listed(adapter)}] }`,
    texts: [...texts, ...filesOf(jvm)],
    build,
  };
}

/** The main file of the workload's adapter, if that is still exactly as `init` wrote it into `folder`. */
export function unwrittenAdapter({ workload }: SystemDefinition, folder: string): string | undefined {
  const named = JSON.stringify(workload?.adapter) ?? '';
  const languages = (Object.keys(TEMPLATES) as Language[]).filter((language) =>
    named.includes(`${[TEMPLATES[language].adapter].flat().at(-1)}"`),
  );
  // The user may have changed the kind of the workload since.
  for (const kind of Object.keys(KEYS_OF) as Kind[]) {
    const present = languages
      .filter((language) => kind !== 'own' || language in KITS)
      .flatMap((language) => adapterTemplate(language, kind).texts)
      .filter(([path]) => isFile(resolve(folder, path)));
    if (present.every(([path, text]) => textOf(resolve(folder, path)) === text)) return present[0]?.[0];
  }
  return undefined;
}

/** The server is in the language of the project, which need not be that of the adapter. */
export function configText(
  language: Language,
  server: readonly string[],
  adapter: string,
  options: InitOptions,
): string {
  const { library } = TEMPLATES[rootToolchain() ?? language];
  const whole = readTemplate('config.template');
  const ofKind = options.workload === undefined ? whole : whole.replace(/^ *\/\/ The kind is .*\n/m, '');
  // The kits of the workload `own` have no actions yet.
  const template = options.workload === 'own' ? ofKind.replace(/(?<=const actions = )\[(.*)\];/, '[]; // $1') : ofKind;
  const text =
    library === undefined
      ? template.replace(/^ *\/\/.*(thread\.sleep|\$LIBRARY).*\n/gm, '').replace(", 'thread.sleep'", '')
      : template.replace('$LIBRARY', quoted(library));
  return text
    .replace('$NAME', quoted(nameOf(options.name, basename(resolve()))))
    .replace('$SERVER', listed(server))
    .replace('$KIND', kindText(options))
    .replace('$ADAPTER', adapter);
}

/** `present` is a config that the project has already. It is kept. */
export function writeTemplates(language: Language, present: string | undefined, options: InitOptions) {
  const jvm = (rootToolchain() ?? 'java') === 'java' ? jvmBuild(FOLDER) : undefined;
  const server = jvm ? ['java', '-cp', jvm.classPath, 'YOUR-SERVER-CLASS'] : TEMPLATES[language].server;
  const adapter = adapterTemplate(language, options.workload);
  const ofServer = (jvm?.lines ?? usualBuild(server)).filter((line) => !adapter.build.includes(line));
  const build = [...ofServer, ...adapter.build];
  const [files, tooling] = [new Files(), toolingOf(options.manager)];
  const config = writeTypes(files, tooling) + configText(language, server, adapter.expression, options);
  const texts = new Map([[present ?? CLUSTER_CONFIG, config], ...adapter.texts, ...filesOf(jvm)]);
  if (build.length > 0) texts.set(BUILD_SCRIPT, buildScript(build));
  for (const [path, text] of texts) files.write(path, text);
  const marked = [...texts.keys()].filter((path) => isFile(path) && readFileSync(path, 'utf8').includes('FILL IN'));
  const firedrill = commandOf({ tooling });
  const hasAdapter = present === undefined || readFileSync(present, 'utf8').includes(adapter.expression);
  const lacking = adapter.build.filter((line) => !line.startsWith('#') && !textOf(BUILD_SCRIPT).includes(line));
  const missing = [
    ...(marked.length === 0 ? [] : [`Complete the places marked FILL IN in ${marked.join(', ')}.`]),
    ...(hasAdapter ? [] : [`The workload in ${present} must have adapter: ${adapter.expression}`]),
    ...(lacking.length === 0 ? [] : [`${BUILD_SCRIPT} must run: ${lacking.join('\n')}`]),
    ...(build.length > 0 ? [`Build with sh ${BUILD_SCRIPT}.`] : []),
    `Watch the cluster start with ${firedrill} boot.`,
  ];
  const choice = `--language chooses the language of the adapter: ${Object.keys(TEMPLATES).join(', ')}.`;
  const notes = [
    options.language === undefined ? choice : 'Leave --language out when you run init again.',
    ...(options.workload === undefined && present === undefined ? [FOR_A_LOG] : []),
    ...typesNotes(files, present ?? CLUSTER_CONFIG),
    SET_UP_NOTE,
  ];
  return untriedReport(files, firedrill, { found: { language }, notes, missing });
}

/** The report for a cluster that the user must complete before anything can run. */
export function untriedReport(
  { written, kept }: Files,
  firedrill: string,
  { found, notes, missing }: { found: Readonly<Record<string, string>>; notes: string[]; missing: string[] },
) {
  const nothing = { changes: [], routes: [], writes: [] };
  return { found, written, kept, ...nothing, notes, firstRun: 'not run' as const, missing, next: `${firedrill} init` };
}
