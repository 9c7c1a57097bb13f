/** The text of an `.http` file while it is parsed: its variables, the files that it names, and its errors. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import type { Diagnostic } from '../../plan/input/diagnostics.ts';
import { systemReason } from '../../plan/user-error.ts';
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

type Complaint = readonly [problem: string, remedy: string];

const GENERATED_REMEDY =
  'use $guid, $randomInt MIN MAX, $timestamp, $datetime iso8601, $localDatetime iso8601, $processEnv NAME or $dotenv NAME';

export class Source {
  readonly file: string;
  readonly errors: Diagnostic[] = [];
  readonly variables = new Map<string, string>();
  readonly environment = new Map<string, string>();
  /** The names of the requests that have been parsed so far. */
  readonly names = new Set<string>();
  readonly hash = createHash('sha256');

  constructor(file: string) {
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
    for (const { 0: written, index } of text.matchAll(REFERENCE)) {
      const complaints = referencesIn(written, this.variables).map((each) => this.complaintAbout(each));
      const complaint = complaints.find((each) => each !== undefined);
      if (complaint !== undefined) this.reject(line, complaint, text === line.text ? index : undefined);
    }
    const open = /\{\{(?![^{}]*\}\})\s*[$%\w]/.exec(text);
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

  private complaintAbout(reference: string): Complaint | undefined {
    const value = this.variables.get(reference);
    if (value !== undefined)
      return referencesIn(value, this.variables).includes(reference)
        ? [`the variable ${reference} is defined by itself`, 'give it a value']
        : undefined;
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
        : [`the variable ${reference} is not defined`, `add a line @${reference} = VALUE`];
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
    const value = (kind === 'dotenv' ? nearestDotenv(dirname(resolve(this.file))) : process.env)[name];
    if (value === undefined)
      return kind === 'dotenv'
        ? [`the nearest .env file does not set ${name}`, 'set it in a .env file beside this file or above it']
        : [`the environment variable ${name} is not set`, 'set it'];
    this.environment.set(reference, value);
    this.hash.update(value);
    return undefined;
  }
}

function nearestDotenv(folder: string): NodeJS.Dict<string> {
  const path = join(folder, '.env');
  if (existsSync(path)) return parseEnv(readFileSync(path, 'utf8'));
  return dirname(folder) === folder ? {} : nearestDotenv(dirname(folder));
}
