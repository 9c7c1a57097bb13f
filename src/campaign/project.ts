/** What somebody needs beside a bundle to get the user's system as it was: the commit, and the variables of the config. */

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { declareNames, quoted } from '../plan/publishing/knowledge.ts';
import { IS_CI, withholdsText } from '../plan/publishing/mode.ts';
import { masked } from '../plan/secrets/masking.ts';
import { shellWord } from '../plan/shell-word.ts';
import { activeConfig } from './active-config.ts';
import { type Commit, commitAround } from './commit.ts';
import { type ConfigFiles, configFilesOf, sourcesOfConfig } from './config-files.ts';
import { startedAs } from './started-as.ts';

/** A value that is left out is null. */
type Variables = Readonly<Record<string, string | null>>;

export interface Project extends Commit {
  readonly variables: Readonly<Record<string, string>>;
  /** The names of further variables that were set, whose values are left out. */
  readonly hiddenVariables?: readonly string[];
  /** The beginnings of their digests. Only in a bundle, and not in those of earlier releases. */
  readonly configFiles?: ConfigFiles;
}

/** `env.NAME`, a name in quotes as in `env['NAME']` or `setting('NAME')`, and `{ NAME } = process.env`. */
const READS = /\benv\??\.(\w+)|['"`]([A-Z_][A-Z\d_]*)['"`](?!:)|\{((?:[^{}]|\{[^{}]*\})*)\}\s*=\s*(?:process\.)?env\b/g;
/** These describe the machine or firedrill's own work, so another user must keep their own values. */
const AMBIENT = /^(PATH|HOME|USER|PWD|SHELL|TERM|LANG|TMPDIR|HOSTNAME|NODE|_|JAVA_HOME|XDG_\w+|npm_\w+|FIREDRILL_\w+)$/;
const VALUE_LENGTH_MAX = 200;
/** A file may hold a password, which its whole digest would let anybody guess. */
const SHORT_DIGEST = 'sha256:'.length + 4;

const namesByConfig = new Map<string, readonly string[]>();
const commits = new Map<string, Commit>();

/** The names come from the text, because a config may copy all of `process.env`, or be loaded by a test runner. */
function namesReadBy(config: string): string[] {
  const names = new Set<string>();
  for (const text of sourcesOfConfig(config).values())
    for (const [, field, quoted, pattern] of text.matchAll(READS))
      for (const name of (field ?? quoted ?? pattern!).match(/\w+/g) ?? []) names.add(name);
  return [...names].filter((name) => !AMBIENT.test(name)).sort();
}

const isDeclaredSecret = (value: string): boolean => masked(`='${value}'`) !== `='${value}'`;

/** A switch, a small count, or the path of a file. */
const isPublishable = (value: string): boolean =>
  !withholdsText() || /^(\d{0,3}|true|false)$/.test(value) || existsSync(value);

/** What a command can carry. In CI, commands are published. */
function shown(value: string): string | null {
  const isPlain = value.length <= VALUE_LENGTH_MAX && !/\p{Cc}/u.test(value) && !isDeclaredSecret(value);
  return isPlain && (!IS_CI || isPublishable(value)) ? value : null;
}

/** The variables that are set and that a config reads. Those that no command can carry have no value. */
export function variablesOf(config = activeConfig()?.file): Variables {
  if (config === undefined) return {};
  const path = resolve(config);
  if (!namesByConfig.has(path)) namesByConfig.set(path, namesReadBy(path));
  const set = namesByConfig.get(path)!.filter((name) => Object.hasOwn(process.env, name));
  return Object.fromEntries(set.map((name) => [name, shown(process.env[name]!)]));
}

/** Every variable whose name is a word of the config, which may read it from a copy of `process.env`. */
export function possibleVariablesOf(config: string): [name: string, value: string | undefined][] {
  const words = new Set([...sourcesOfConfig(config).values()].flatMap((text) => text.match(/\w+/g) ?? []));
  return Object.entries(process.env)
    .filter(([name]) => words.has(name) && !AMBIENT.test(name))
    .sort(([one], [other]) => (one < other ? -1 : 1));
}

/** The commit is asked for once, because a long campaign keeps the code with which it began. */
function wholeProject(config: string | undefined): Project {
  const folder = resolve(dirname(config ?? '.'));
  if (!commits.has(folder)) commits.set(folder, commitAround(folder));
  const all = Object.entries(variablesOf(config));
  const variables = Object.fromEntries(all.flatMap(([name, value]) => (value === null ? [] : [[name, value]])));
  const hiddenVariables = all.flatMap(([name, value]) => (value === null ? name : []));
  return { ...commits.get(folder)!, variables, ...(hiddenVariables.length > 0 && { hiddenVariables }) };
}

/** The values of variables are settings, so a published file has only those that `isPublishable` allows. */
export function publishedProject(project: Project): Project {
  const hidden = Object.entries(project.variables).flatMap(([name, value]) => (isPublishable(value) ? [] : name));
  const variables = Object.fromEntries(Object.entries(project.variables).filter(([name]) => !hidden.includes(name)));
  const hiddenVariables = [...(project.hiddenVariables ?? []), ...hidden].sort();
  return { ...project, variables, ...(hiddenVariables.length > 0 && { hiddenVariables }) };
}

export const projectOf = (config = activeConfig()?.file): Project => publishedProject(wholeProject(config));

/** With the digests by which a view of a recording notices another config. */
export function projectOfBundle(config = activeConfig()?.file): Project {
  const files = activeConfig()?.files ?? (config === undefined ? {} : configFilesOf(config));
  const short = Object.entries(files).map(([name, digest]) => [name, digest.slice(0, SHORT_DIGEST)]);
  return { ...wholeProject(config), ...(short.length > 0 && { configFiles: Object.fromEntries(short) }) };
}

/** Shards must share it. A function of the config may use any constant, so the digest of the system is not enough. */
export function configDigest(config = activeConfig()?.file): string | undefined {
  if (config === undefined) return undefined;
  const texts = [...sourcesOfConfig(config).values()].map((text) => text.replaceAll('\r\n', '\n'));
  return hash('sha256', JSON.stringify(texts)).slice(0, SHORT_DIGEST - 'sha256:'.length);
}

/** The variables with which a stored run was made; undefined if they were not stored. */
export function storedVariables(project: Project | undefined): Variables | undefined {
  if (!project?.variables) return undefined;
  const hidden = [project.hiddenVariables ?? []].flat().map((name) => [`${name}`, null] as const);
  const all = [...Object.entries(project.variables), ...hidden];
  return Object.fromEntries(all.sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** They may come from a file, and end up in a shell. Earlier releases stored more values, so the rule is applied again. */
function assignments(variables: Variables, inPlaceOf: (name: string) => string): string[] {
  return Object.entries(variables).flatMap(([name, stored]) => {
    if (!/^[a-z_]\w*$/i.test(name)) return [];
    const value = stored === null ? null : shown(`${stored}`);
    declareNames(name);
    // A page under `reports` has this command too.
    if (value !== null && !isPublishable(value)) quoted(value);
    return `${name}=${value === null ? inPlaceOf(name) : shellWord(value)}`;
  });
}

/** The shell takes the reader's own value, or stops and names the variable. */
const readersValue = (name: string): string => `"\${${name}:?}"`;

/** The beginning of a command that is printed for people to type. */
export function firedrill(variables = variablesOf()): string {
  return [...assignments(variables, readersValue), startedAs()].join(' ');
}

function isUnchanged(name: string, stored: string | null | undefined): boolean {
  const now = process.env[name];
  if (now === undefined) return stored === undefined;
  // Earlier releases did not store the name of a secret.
  return stored === undefined ? isDeclaredSecret(now) : stored === null || stored === now;
}

/** Says how the config's variables differ from those with which a bundle was written; undefined if they do not. */
export function variablesChange(project: Project | undefined, config = activeConfig()?.file): string | undefined {
  const stored = storedVariables(project);
  if (stored === undefined || config === undefined) return undefined;
  const present = variablesOf(config);
  const changed = Object.keys({ ...stored, ...present }).filter((name) => !isUnchanged(name, stored[name]));
  if (changed.length === 0) return undefined;
  const listed = (variables: Variables): string =>
    assignments(variables, () => '<left out>').join(' ') || 'no variable';
  const [before, now] = [listed(stored), listed(present)];
  if (before === now) return `the config had another value of ${changed.join(' and ')} when the bundle was written`;
  return `the config had ${before} when the bundle was written, and has ${now} now`;
}
