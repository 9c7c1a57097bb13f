/** `init` for a project in Go, Rust, Java or Python that has no config yet. It copies the templates in examples/adapters. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { type InitOptions, nameOf } from './answers.ts';
import { Files } from './files.ts';
import { BUILD_SCRIPT, buildScript } from './linux-project.ts';
import { isFile, Package, toolingOf } from './project.ts';
import { mainFileOf, serviceOf } from './scripts.ts';
import { commandOf, quoted } from './templates.ts';

type Language = NonNullable<InitOptions['language']>;

interface Template {
  /** One of these is at the root of such a project. */
  readonly signs: readonly string[];
  readonly files: readonly string[];
  readonly build: readonly string[];
  readonly adapter: readonly string[];
  /** How the command of a node usually begins. */
  readonly server: readonly string[];
}

export const CLUSTER_CONFIG = 'firedrill.config.mjs';
const FOLDER = 'firedrill-adapter';
const SYSTEM_PYTHON = '/usr/bin/python3';
const OWN_PYTHON = '.venv/bin/python';

const TEMPLATES: Readonly<Record<Language, Template>> = {
  go: {
    signs: ['go.mod'],
    files: ['adapter.go', 'lines.go'],
    build: [`go build -o ${FOLDER}/adapter ./${FOLDER}`],
    adapter: [`${FOLDER}/adapter`],
    server: ['bin/YOUR-SERVER'],
  },
  rust: {
    signs: ['Cargo.toml'],
    files: ['src/main.rs', 'src/lines.rs', 'Cargo.toml'],
    build: [`cargo build --manifest-path ${FOLDER}/Cargo.toml --target-dir target/firedrill`],
    adapter: ['target/firedrill/debug/adapter'],
    server: ['target/release/YOUR-SERVER'],
  },
  java: {
    signs: ['pom.xml', 'build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'],
    files: ['Adapter.java', 'Lines.java'],
    build: [
      `# FILL IN: copy the JAR files of your client library to ${FOLDER}/lib.`,
      `javac -cp '${FOLDER}/lib/*' -d ${FOLDER}/classes ${FOLDER}/*.java`,
    ],
    adapter: ['java', '-XX:TieredStopAtLevel=1', '-cp', `${FOLDER}/classes:${FOLDER}/lib/*`, 'Adapter'],
    server: ['java', '-jar', 'YOUR-SERVER.jar'],
  },
  python: {
    signs: ['pyproject.toml', 'setup.py', 'requirements.txt'],
    files: ['adapter.py'],
    build: [],
    // As a module, the adapter can import the packages at the root of the project.
    adapter: [SYSTEM_PYTHON, '-m', `${FOLDER}.adapter`],
    server: [SYSTEM_PYTHON, 'YOUR-SERVER.py'],
  },
};

/** Any project has a package.json once firedrill is installed in it. */
export function hasNodeService(): boolean {
  if (!isFile('package.json')) return false;
  const here = new Package('.');
  return [here, ...here.members()].some(serviceOf) || isFile(mainFileOf(here));
}

/** Undefined for a Node project. */
export function languageOf(options: InitOptions): Language | undefined {
  if (options.language !== undefined || options.entry !== undefined || options.package !== undefined)
    return options.language;
  const found = (Object.keys(TEMPLATES) as Language[]).find((language) => TEMPLATES[language].signs.some(isFile));
  return found === undefined || hasNodeService() ? undefined : found;
}

export const readTemplate = (name: string): string =>
  readFileSync(new URL(`../../../examples/adapters/${name}`, import.meta.url), 'utf8');

const listed = (words: readonly string[]): string =>
  words.map((word) => quoted(word === SYSTEM_PYTHON && existsSync(OWN_PYTHON) ? OWN_PYTHON : word)).join(', ');

/** The files of an adapter to fill in, the main one first, and how a config names it. Without a language it is JavaScript. */
export function adapterTemplate(language: Language | undefined): { expression: string; texts: [string, string][] } {
  if (language === undefined) {
    const path = `${FOLDER}/adapter.mjs`;
    return { expression: `new URL('./${path}', import.meta.url)`, texts: [[path, readTemplate('node/adapter.mjs')]] };
  }
  const { files, adapter, build, server } = TEMPLATES[language];
  const sources = files.map((name): [string, string] => [`${FOLDER}/${name}`, readTemplate(`${language}/${name}`)]);
  return {
    expression: `{ command: [${listed(adapter)}] }`,
    texts: [...sources, [BUILD_SCRIPT, buildScript(build, server)]],
  };
}

/** `present` is a config that the project has already. It is kept. */
export function writeTemplates(language: Language, present: string | undefined, options: InitOptions) {
  const template = TEMPLATES[language];
  const config = readTemplate('config.template')
    .replace('$NAME', quoted(nameOf(options.name, basename(resolve()))))
    .replace('$SERVER', listed(template.server))
    .replace('$ADAPTER', listed(template.adapter));
  const texts = new Map([[present ?? CLUSTER_CONFIG, config], ...adapterTemplate(language).texts]);
  const files = new Files();
  for (const [path, text] of texts) files.write(path, text);
  const { written, kept } = files;
  const marked = [...texts.keys()].filter((path) => isFile(path) && readFileSync(path, 'utf8').includes('FILL IN'));
  const firedrill = commandOf({ tooling: toolingOf(options.manager) });
  const missing = [
    ...(marked.length === 0 ? [] : [`Complete the places marked FILL IN in ${marked.join(', ')}.`]),
    ...(kept.includes(BUILD_SCRIPT) ? template.build.slice(-1).map((line) => `${BUILD_SCRIPT} must run: ${line}`) : []),
    ...(isFile('package.json') ? [] : ['Install firedrill in this folder, because the config imports it.']),
    `Build with sh ${BUILD_SCRIPT}, and watch the cluster start with ${firedrill} boot.`,
  ];
  const nothing = { changes: [], routes: [], writes: [], notes: [] };
  return {
    found: { language },
    written,
    kept,
    ...nothing,
    firstRun: 'not run' as const,
    missing,
    next: `${firedrill} init`,
  };
}
