/** Tells the masking which secrets a definition holds. */

import { existsSync, globSync, lstatSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { declareOuterValues } from '../../plan/input/outer-values.ts';
import { declareNames } from '../../plan/publishing/knowledge.ts';
import { declareSystem } from '../../plan/publishing/mode.ts';
import { declareFile, SETTINGS_FILE, SETTINGS_LENGTH_MAX } from '../../plan/secrets/files.ts';
import { generatedIn, isPlainText, optionAndValue, tokensIn } from '../../plan/secrets/harmless.ts';
import { declarePublic, declareSecret, declareVariable } from '../../plan/secrets/masking.ts';
import { isSecretName, isSecretSetting, namesCredential } from '../../plan/secrets/names.ts';
import { declareLongValue, declareValue } from '../../plan/secrets/quotes.ts';
import { asSettings, declareSettings } from '../../plan/secrets/settings.ts';
import { parseDotenv } from './dotenv.ts';
import type { SystemDefinition } from './programs.ts';

type Variable = readonly [name: string, value: string];

/** No program lies deeper in a definition. The definition is not validated yet, and may have a cycle. */
const DEPTH_MAX = 8;
const VALUE_LENGTH_MAX = 4_096;
const MOUNT_DEPTH_MAX = 3;
const COMMAND_KEY = /^(args|command|entrypoint|healthCheck|upgradeTo)$/;

export function declareSecretsOf(name: string, definition: SystemDefinition): void {
  declarePublic([name, ...Object.keys({ ...definition?.services, ...definition?.clients, ...definition?.outside })]);
  declareSystem(name, definition?.publishText === true);
  declareNames(name, ...keysIn(definition, 0));
  const variables = variablesIn(definition, '', 0);
  for (const variable of variables) declareVariable(...variable);
  // A variable or an argument may hold a whole file of settings, or a script that writes one.
  for (const [key, text] of variables)
    if (/[\n{]/.test(text) && text.length <= SETTINGS_LENGTH_MAX && !SETTINGS_FILE.test(key))
      declareSettings(key, text, COMMAND_KEY.test(key) || /^-\w*c=/.test(text));
  declareOuterValues(variables.map(([, text]) => text));
  for (const [key, value] of givenValuesIn(definition, '', 0)) {
    declareValue(key, value.replace(/\{\{\w+\}\}/g, ''));
    // Many servers log their options, so what looks like a key is masked in logs too.
    for (const word of generatedIn(value)) declareSecret(key, word);
    for (const token of tokensIn(value)) {
      // In base64, slashes cut a key into several words.
      if (generatedIn(token).length > 0) declareSecret(key, token);
      else declareLongValue(key, key, token);
    }
  }
  for (const [path, content] of Object.entries(Object(definition?.operations?.files)))
    if (typeof content === 'string') declareFile(path, Buffer.from(content));
}

/** The keys name hosts, files, variables and checks. */
function keysIn(part: unknown, depth: number): string[] {
  if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part) || depth > DEPTH_MAX) return [];
  return Object.entries(part).flatMap(([key, value]) => [key, ...keysIn(value, depth + 1)]);
}

/** Every text that programs get from the definition, apart from files, by the name of its variable, option or key. */
function givenValuesIn(part: unknown, key: string, depth: number, isGiven = false): Variable[] {
  if (typeof part === 'string') return isGiven ? [[key, part]] : [];
  if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part) || depth > DEPTH_MAX) return [];
  if (Array.isArray(part) && COMMAND_KEY.test(key)) {
    // The executable is named in every report.
    const words = part.map(String).slice(key === 'args' || String(part[0]).startsWith('-') ? 0 : 1);
    return optionsIn(words, key).map(([name], at) => [name, optionAndValue(words[at]!)[1]]);
  }
  return Object.entries(part).flatMap(([name, value]) =>
    givenValuesIn(value, Array.isArray(part) ? key : name, depth + 1, isGiven || isGivenKey(name, depth)),
  );
}

const isGivenKey = (name: string, depth: number): boolean =>
  /^(env|headers|body|password)$/.test(name) || (depth === 0 && name === 'settings');

/** A whole project may be mounted, so the search is bounded and leaves out its dependencies. */
function filesBelow(folder: string, depth: number): string[] {
  const names = globSync(['*', '.*'], { cwd: folder }).filter((name) => !/^(node_modules|vendor|\.git)$/.test(name));
  return names.sort().flatMap((name) => {
    const path = join(folder, name);
    if (!lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
    return depth < MOUNT_DEPTH_MAX ? filesBelow(path, depth + 1) : [];
  });
}

/** Declares those of a mounted file of settings, or of such files in a mounted folder. */
export function declareSecretsAt(source: string): void {
  for (const path of statSync(source).isDirectory() ? filesBelow(source, 0) : [source]) {
    try {
      for (const variable of settingsIn(basename(path), pathToFileURL(path))) declareVariable(...variable);
    } catch {
      // No program can print a file that cannot be read.
    }
  }
}

/** The variables and arguments of every kind of program, wherever it is: a service, a migration, a release or a stand-in. */
function variablesIn(part: unknown, key: string, depth: number): Variable[] {
  if (typeof part !== 'object' || part === null || ArrayBuffer.isView(part) || depth > DEPTH_MAX) return [];
  if (Array.isArray(part) && COMMAND_KEY.test(key)) return optionsIn(part.map(String), key);
  return Object.entries(part).flatMap(([name, value]): Variable[] => {
    if (key === 'files') return settingsIn(name, value);
    if (name === 'source' && value instanceof URL) return settingsIn(value.pathname, value);
    if (typeof value !== 'string') return variablesIn(value, name, depth + 1);
    return key === 'env' || name === 'password' ? [[name, value]] : [];
  });
}

const isOption = (word: string): boolean => optionAndValue(word)[0] !== '' || isPlainText(word.split('=')[0]!);

/** Each value goes by the name of its option, as in `--token VALUE`, `-token VALUE` and `--token=VALUE`. */
function optionsIn(words: readonly string[], key: string): Variable[] {
  return words.map((word, at): Variable => {
    const before = words[at - 1] ?? '';
    // A key may begin with a dash.
    const isValue = !word.startsWith('-') || (namesCredential(before) && !isOption(word));
    const text = /^-[\w.-]+$/.test(before) && isValue ? `${before}=${word}` : word;
    const [, name = key, value = word] = /^--?([\w.-]+)=(.*)/s.exec(text) ?? [];
    return [name, isSecretName(name) || isSecretSetting(name, value) ? value : text];
  });
}

/** A file such as `secrets/db_password` has one value, and goes by its name as a variable does. */
function valueIn(file: string, content: unknown): Variable[] {
  const name = basename(file).replace(/\.txt$/, '');
  if (!isSecretName(name.replaceAll('.', '_'))) return [];
  const found = content instanceof URL && existsSync(content) ? statSync(content) : undefined;
  const given = found?.isFile() && found.size <= VALUE_LENGTH_MAX ? readFileSync(content as URL, 'utf8') : content;
  const value = typeof given === 'string' ? given.trim() : '';
  return value.length <= VALUE_LENGTH_MAX && /^[ -~]+$/.test(value) ? [[name.replaceAll('.', '_'), value]] : [];
}

export function settingsIn(file: string, content: unknown): Variable[] {
  if (!/\.env\b/.test(file) && !SETTINGS_FILE.test(file)) return valueIn(file, content);
  const isFile = content instanceof URL && existsSync(content) && statSync(content).isFile();
  const text = String(isFile ? readFileSync(content) : content);
  if (/\.env\b/.test(file)) return Object.entries(parseDotenv(text));
  if (text.length > SETTINGS_LENGTH_MAX) return [];
  return [[file, asSettings(text)]];
}
