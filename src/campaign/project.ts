/** What somebody needs beside a bundle to get the user's system as it was: the commit, and the variables of the config. */
import { readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { masked } from '../plan/secrets/masking.ts';
import { isSecretSetting, secretsWithin } from '../plan/secrets/names.ts';
import { shellWord } from '../plan/shell-word.ts';
import { activeConfig } from './active-config.ts';
import { type Commit, commitAround } from './commit.ts';

type Variables = Readonly<Record<string, string>>;

export interface Project extends Commit {
  readonly variables: Variables;
}

/** `env.NAME`, a name in quotes as in `env['NAME']` or `setting('NAME')`, and `{ NAME } = process.env`. */
const READS = /\benv\??\.(\w+)|['"`]([A-Z_][A-Z\d_]*)['"`](?!:)|\{((?:[^{}]|\{[^{}]*\})*)\}\s*=\s*(?:process\.)?env\b/g;
const OWN_IMPORTS = /\b(?:from|import|require)\s*\(?['"](\.\.?\/[^'"]+)['"]/g;
/** These describe the machine or firedrill's own work, so another user must keep their own values. */
const AMBIENT = /^(PATH|HOME|USER|PWD|SHELL|TERM|LANG|TMPDIR|HOSTNAME|NODE|_|JAVA_HOME|XDG_\w+|npm_\w+|FIREDRILL_\w+)$/;
const VALUE_LENGTH_MAX = 200;

const namesByConfig = new Map<string, readonly string[]>();
const commits = new Map<string, Commit>();

/** The names come from the text, because a config may copy all of `process.env`, or be loaded by a test runner. */
function namesReadBy(config: string): string[] {
  const names = new Set<string>();
  const files = new Set([config]);
  for (const file of files) {
    if (!statSync(file, { throwIfNoEntry: false })?.isFile()) continue;
    const text = readFileSync(file, 'utf8');
    for (const [, field, quoted, pattern] of text.matchAll(READS))
      for (const name of (field ?? quoted ?? pattern!).match(/\w+/g) ?? []) names.add(name);
    for (const [, specifier] of text.matchAll(OWN_IMPORTS)) {
      const path = resolve(dirname(file), specifier!);
      files
        .add(path)
        .add(`${path}.js`)
        .add(`${path.replace(/\.js$/, '')}.ts`);
    }
  }
  return [...names].filter((name) => !AMBIENT.test(name)).sort();
}

function isShown(name: string, value: string): boolean {
  const isSecret =
    isSecretSetting(name, value) || secretsWithin(value, true).length > 0 || masked(`='${value}'`) !== `='${value}'`;
  return !isSecret && value.length <= VALUE_LENGTH_MAX && !/\p{Cc}/u.test(value);
}

/** The variables that are set and that a config reads, without secrets. */
export function variablesOf(config = activeConfig()?.file): Variables {
  if (config === undefined) return {};
  const path = resolve(config);
  if (!namesByConfig.has(path)) namesByConfig.set(path, namesReadBy(path));
  const set = namesByConfig.get(path)!.filter((name) => Object.hasOwn(process.env, name));
  return Object.fromEntries(
    set.map((name) => [name, process.env[name]!] as const).filter(([name, value]) => isShown(name, value)),
  );
}

/** The commit is asked for once, because a long campaign keeps the code with which it began. */
export function projectOf(config = activeConfig()?.file): Project {
  const folder = resolve(dirname(config ?? '.'));
  if (!commits.has(folder)) commits.set(folder, commitAround(folder));
  return { ...commits.get(folder)!, variables: variablesOf(config) };
}

/** They may come from a file, and end up in a shell. */
function assignments(variables: Variables): string[] {
  return Object.entries(variables).flatMap(([name, value]) =>
    /^[a-z_]\w*$/i.test(name) ? `${name}=${shellWord(`${value}`)}` : [],
  );
}

/** The beginning of a command that is printed for people to type. */
export function firedrill(variables = variablesOf()): string {
  return [...assignments(variables), 'npx firedrill'].join(' ');
}

/** Says how the config's variables differ from those with which a bundle was written; undefined if they do not. */
export function variablesChange(project: Project | undefined): string | undefined {
  if (!project?.variables || activeConfig() === undefined) return undefined;
  const before = assignments(project.variables).join(' ') || 'no variable';
  const now = assignments(variablesOf()).join(' ') || 'no variable';
  return before === now ? undefined : `the config had ${before} when the bundle was written, and has ${now} now`;
}
