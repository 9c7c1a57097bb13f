/** The text of an `.http` file while it is parsed: its variables, the files that it names, and its errors. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, relative, resolve } from 'node:path';
import type { Diagnostic } from '../../../plan/input/diagnostics.ts';
import { quoted } from '../../../plan/publishing/knowledge.ts';
import { declareSecret } from '../../../plan/secrets/masking.ts';
import { systemReason } from '../../../plan/user-error.ts';
import { parseDotenv } from '../../../system/definition/dotenv.ts';
import { ENVIRONMENTS_FILE, type Environments, environmentsOf, nearestFile } from './environments.ts';
import { NESTING_MAX } from './journey.ts';
import {
  ATTRIBUTE_PATH,
  generatorOf,
  OF_ENVIRONMENT,
  OF_REQUEST,
  patternOf,
  REFERENCE,
  referencesIn,
} from './references.ts';

export interface Line {
  /** From 1. */
  readonly number: number;
  readonly text: string;
}

export type Complaint = readonly [problem: string, remedy: string];

const GENERATED_REMEDY =
  'use $guid, $randomInt MIN MAX, $timestamp, $datetime iso8601, $localDatetime iso8601, $processEnv NAME or $dotenv NAME';

const IN_PROGRESS = -1;

export class Source {
  readonly file: string;
  readonly errors: Diagnostic[] = [];
  readonly variables = new Map<string, string>();
  readonly environment = new Map<string, string>();
  /** The names of the requests that have been parsed so far. */
  readonly names = new Set<string>();
  readonly hash = createHash('sha256');
  /** By name, the references that the response handlers so far have defined. */
  readonly captured = new Map<string, string>();
  /** Whether the file was written for JetBrains or httpYac. */
  readonly isOtherDialect: boolean;
  /** The index of the request that is being parsed. */
  step = 0;
  /** For each variable with a random value, the first request that uses it. */
  private readonly firstUses = new Map<string, number>();
  /** For each variable that has been checked, how many variables deep its value is. */
  private readonly heights = new Map<string, number>();
  private knownEnvironments: Environments | undefined;
  private dotenv: Record<string, string> | undefined;

  constructor(file: string, isOtherDialect: boolean) {
    this.isOtherDialect = isOtherDialect;
    this.file = file;
  }

  /** The error is at the start of the line's text unless `offset` is given. */
  reject(line: Line, [problem, remedy]: Complaint, offset = Math.max(0, line.text.search(/\S/))): void {
    this.errors.push({ file: this.file, line: line.number, column: offset + 1, path: '', problem, remedy });
  }

  /** A file that a line names, by its path from the journey's folder. */
  read(line: Line, path: string): { name: string; bytes: Buffer } {
    const name = relative('.', resolve(dirname(this.file), path));
    try {
      const bytes = readFileSync(name);
      this.hash.update(bytes);
      return { name, bytes };
    } catch (error) {
      const problem = `cannot read ${name}: ${systemReason(error)}`;
      this.reject(line, [problem, 'give its path from the folder of this file'], line.text.lastIndexOf(path));
      return { name, bytes: Buffer.alloc(0) };
    }
  }

  /** Reports each reference that cannot have a value in the request that is being parsed. `text` is the line's by default. */
  checkReferences(line: Line, text = line.text): void {
    for (const { 1: written = '', index } of text.matchAll(REFERENCE)) {
      const complaint = this.complaintAbout(this.meaningOf(written).replace(/^%/, ''));
      if (complaint !== undefined) this.reject(line, complaint, text === line.text ? index : undefined);
    }
    const open = /\{\{(?![^{}]*\}\})\s*[$%(\w]/.exec(text);
    if (open !== null && text === line.text) this.reject(line, ['{{ is not closed', 'end it with }}'], open.index);
  }

  /** The text with the values of its `$dotenv` and `$processEnv` references, so that starting data need hold no secret. */
  withEnvironment(line: Line, text: string): string {
    return text.replace(REFERENCE, (whole, reference) => {
      const complaint = OF_ENVIRONMENT.test(reference) ? this.readEnvironment(reference) : undefined;
      if (complaint !== undefined) this.reject(line, complaint);
      return this.environment.get(reference) ?? whole;
    });
  }

  /** The text with a reference to an answer in the place of each short name for one. */
  expanded(text: string): string {
    return text.replace(REFERENCE, (whole, name) =>
      this.meaningOf(name) === name ? whole : `{{${this.meaningOf(name)}}}`,
    );
  }

  /** A handler of JetBrains gives a value a name of its own. In httpYac, the name of a request stands for its answer. */
  private meaningOf(reference: string): string {
    const [, name = '', path] = /^(\w+)(?!\.(?:request|response)\b)((?:\.\w+|\[\d+\])+)$/.exec(reference) ?? [];
    if (this.names.has(name) && !this.variables.has(reference)) return `${name}.response.body.$${path}`;
    return this.captured.get(reference) ?? reference;
  }

  /** They are read only for a journey that needs them. */
  get environments(): Environments {
    return (this.knownEnvironments ??= environmentsOf(this.file, undefined));
  }

  chooseEnvironment(line: Line, name: string): void {
    this.knownEnvironments = environmentsOf(this.file, name);
    const { names } = this.knownEnvironments;
    if (names.length > 0 && !names.includes(name))
      this.reject(line, [`${ENVIRONMENTS_FILE} has no environment ${name}`, `choose one of ${names.join(', ')}`]);
  }

  /** A variable of the file, or else of its environment. */
  variable(name: string): string | undefined {
    const isOwn = this.variables.has(name) || name.startsWith('$') || OF_REQUEST.test(name);
    const given = isOwn ? undefined : this.environments.variables.get(name);
    if (given !== undefined) {
      if (given.isPrivate) declareSecret(name, given.value);
      quoted(given.value);
      this.variables.set(name, given.value);
      this.hash.update(given.value);
    }
    return this.variables.get(name);
  }

  /** Each variable is checked once, at its first use, so parsing takes linear time. */
  private complaintAboutVariable(name: string, value: string, depth: number): Complaint | undefined {
    const known = this.heights.get(name);
    if (known === IN_PROGRESS) return [`the variable ${name} is defined by itself`, 'give it a value'];
    if (depth + (known ?? 1) > NESTING_MAX)
      return [`variables are nested more than ${NESTING_MAX} deep`, 'write some values out'];
    if (this.isOtherDialect && (this.firstUses.get(name) ?? this.step) !== this.step)
      return [`editors differ on whether ${name} is drawn again`, 'take it from the earlier request'];
    if (known !== undefined) return undefined;
    if (/\{\{\s*\$([gu]uid|random)/.test(value)) this.firstUses.set(name, this.step);
    this.heights.set(name, IN_PROGRESS);
    const inner = referencesIn(value, new Map());
    const complaint = inner.map((each) => this.complaintAbout(each, depth + 1)).find(Boolean);
    this.heights.set(name, 1 + inner.reduce((most, each) => Math.max(most, this.heights.get(each) ?? 0), 0));
    return complaint;
  }

  private undefinedVariable(name: string): Complaint {
    const { names } = this.environments;
    const choice = `choose one of ${names.join(', ')} in ${ENVIRONMENTS_FILE} with a line # @env NAME, or `;
    const unread = nearestFile('.httpyac.js', this.file) === undefined ? '' : ', and .httpyac.js is not read';
    return [
      `the variable ${name} is not defined${unread}`,
      `${names.length > 1 ? choice : ''}add a line @${name} = VALUE`,
    ];
  }

  private complaintAbout(reference: string, depth = 0): Complaint | undefined {
    const value = this.variable(reference);
    if (value !== undefined) return this.complaintAboutVariable(reference, value, depth);
    if (OF_ENVIRONMENT.test(reference)) return this.readEnvironment(reference);
    if (reference.startsWith('$')) {
      const [, min, max] = /^\$randomInt\s+(\S+)\s+(\S+)$/.exec(reference) ?? [];
      if (Number(min) >= Number(max))
        return [`{{${reference}}} has no value`, 'make the second number the greater one'];
      return generatorOf(reference) ? undefined : [`{{${reference}}} is not supported`, GENERATED_REMEDY];
    }
    const [, name, , part, , , path = ''] = OF_REQUEST.exec(reference) ?? [];
    if (name === undefined)
      return /\.(request|response)\b/.test(reference)
        ? [`{{${reference}}} names no value`, 'write NAME.response.body.$.field or NAME.response.headers.NAME']
        : this.undefinedVariable(reference);
    if (!this.names.has(name)) return [`no earlier request is called ${name}`, `put # @name ${name} above one`];
    const xPath = path.replace(/^asXml\./, '');
    if (part === 'body' && xPath.startsWith('/') && !ATTRIBUTE_PATH.test(xPath) && patternOf(path) === undefined)
      return [
        `the path ${path} is not supported`,
        "use a JSONPath, *, //tag[@name='x']/@value or a /regular expression/",
      ];
    return undefined;
  }

  private readEnvironment(reference: string): Complaint | undefined {
    const [, kind, name = ''] = OF_ENVIRONMENT.exec(reference)!;
    const value = (kind === 'dotenv' ? (this.dotenv ??= nearestDotenv(this.file)) : process.env)[name];
    if (typeof value !== 'string')
      return kind === 'dotenv'
        ? [`the nearest .env file does not set ${name}`, 'set it in a .env file beside this file or above it']
        : [`the environment variable ${name} is not set`, 'set it'];
    if (kind === 'dotenv') declareSecret(name, value);
    quoted(value);
    this.environment.set(reference, value);
    this.hash.update(value);
    return undefined;
  }
}

function nearestDotenv(journey: string): Record<string, string> {
  const path = nearestFile('.env', journey);
  return path === undefined ? {} : parseDotenv(readFileSync(path, 'utf8'));
}
