/** Writes the files of `init`. It replaces only a draft: a file that it wrote for a system that did not work yet, and that nobody has edited. */

import { hash } from 'node:crypto';
import { lstatSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { attempt } from '../../plan/attempt.ts';
import { makeFolder, writeUnmasked } from '../../plan/input/write-file.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import type { InitOptions } from './options.ts';
import { isFile } from './package.ts';

const NOTE = 'This is a draft. firedrill init writes it anew until the system works or you edit it.';
const STAMP = /^(?<text>.*\n)(?:#|\/\/) This is a draft\.[^[\n]*\[(?<sum>[\da-f]{8})\](?<flags>[^\n]*)\n$/s;

const checksum = (text: string): string => hash('sha256', text).slice(0, 8);
const exists = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

/** The flags with which a draft was written, as JSON or ''. Undefined for any other file. */
function draftFlags(path: string): string | undefined {
  if (!isFile(path) || lstatSync(path).isSymbolicLink()) return undefined;
  const { text = '', sum, flags = '' } = STAMP.exec(readFileSync(path, 'utf8'))?.groups ?? {};
  return sum === checksum(text + flags) ? flags : undefined;
}

export const mayWrite = (path: string): boolean => !exists(path) || draftFlags(path) !== undefined;

/** The options with the answers that a draft has kept, so that a second `init` need not repeat them. */
export function withEarlierAnswers(options: InitOptions, config: string): InitOptions {
  const earlier: Partial<InitOptions> = attempt(() => JSON.parse(draftFlags(config) ?? ''), {});
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined));
  const env = earlier.env && { env: { ...earlier.env, ...options.env } };
  return { ...options, ...earlier, ...given, ...env };
}

export function asDraft(path: string, text: string, options?: InitOptions): string {
  const { yes: _, json: _json, ...answers } = options ?? {};
  // These two characters would end the comment.
  const json = JSON.stringify(answers).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
  const flags = json === '{}' ? '' : ` ${json}`;
  return `${text}${path.endsWith('.http') ? '#' : '//'} ${NOTE} [${checksum(text + flags)}]${flags}\n`;
}

export class Files {
  /** What each file held before this `init`; null if it was not there. */
  private readonly before = new Map<string, string | null>();
  private readonly now = new Map<string, string>();

  get written(): string[] {
    return [...this.before].flatMap(([path, text]) => (this.now.has(path) && this.now.get(path) !== text ? path : []));
  }

  get kept(): string[] {
    return [...this.before.keys()].filter((path) => !this.written.includes(path));
  }

  /** Removes the files that this `init` has created, if they are among `paths`. */
  takeBack(paths: Iterable<string>): void {
    for (const path of paths) {
      if (this.before.get(path) === null && this.now.delete(path)) rmSync(path, { force: true });
      this.before.delete(path);
    }
  }

  /** Does nothing when something other than a draft is there already, be it only a broken link. */
  write(path: string, text: string): void {
    try {
      if (!this.before.has(path)) this.before.set(path, isFile(path) ? readFileSync(path, 'utf8') : null);
      if (!mayWrite(path)) return;
      makeFolder(dirname(path));
      if (!exists(path)) writeFileSync(path, text, { flag: 'wx' });
      else if (readFileSync(path, 'utf8') !== text) writeUnmasked(path, text);
      this.now.set(path, text);
    } catch (error) {
      throw new UserError(
        `cannot write ${path}: ${systemReason(error)}`,
        'make the folder writable, and run init again',
      );
    }
  }
}
