import type { Json, JsonObject } from './json.ts';

/** A text that is no JSON, in jq's words. */
export class JsonProblem {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }
}

const SPACE = /[ \t\r\n]*/y;
const WORD = /[^\s,:{}[\]"]+/y;
const STRING = /"((?:[^"\\]|\\[\s\S])*)"/y;
const NUMBER = /^[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?$/;
const NAMES: ReadonlyMap<string, Json> = new Map<string, Json>([
  ['null', null],
  ['true', true],
  ['false', false],
  ['nan', Number.NaN],
]);

/** Reads the values of a text one after the other. */
export class JsonReader {
  private readonly text: string;
  private at = 0;

  constructor(text: string) {
    this.text = text;
  }

  /** The next value; undefined at the end. @throws JsonProblem */
  next(): Json | undefined {
    this.match(SPACE);
    return this.at >= this.text.length ? undefined : this.value();
  }

  /** How many lines have been read, for messages. */
  get line(): number {
    return this.text.slice(0, this.at + 1).split('\n').length - 1;
  }

  private match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text);
    if (found !== null) this.at += found[0].length;
    return found;
  }

  private fail(message: string): never {
    const before = this.text.slice(0, this.at);
    const line = before.split('\n').length;
    const column = this.at - (before.lastIndexOf('\n') + 1);
    const end = this.at >= this.text.length ? ' at EOF' : '';
    throw new JsonProblem(`${message}${end} at line ${line}, column ${column}`);
  }

  private value(): Json {
    this.match(SPACE);
    const here = this.text[this.at];
    if (here === '"') return this.string();
    if (here === '{' || here === '[') {
      this.at++;
      return here === '{' ? this.object() : this.array();
    }
    const word = this.match(WORD)?.[0];
    if (word === undefined)
      return this.fail(this.at >= this.text.length ? 'Unfinished JSON term' : 'Expected JSON value');
    if (NAMES.has(word)) return NAMES.get(word) as Json;
    if (NUMBER.test(word) || word === 'NaN') return Number(word);
    if (/^[-+]?inf(?:inity)?$/i.test(word)) return (word.startsWith('-') ? -1 : 1) * Number.POSITIVE_INFINITY;
    // jq sees that a word has ended by the character behind it.
    if (this.at + 1 < this.text.length) this.at++;
    return this.fail(/^[tfn]/.test(word) ? 'Invalid literal' : 'Invalid numeric literal');
  }

  private string(): string {
    const found = this.match(STRING);
    if (found === null) {
      this.at = this.text.length;
      return this.fail('Unfinished string');
    }
    const raw = found[1] as string;
    try {
      return JSON.parse(`"${raw}"`) as string;
    } catch {
      return this.fail('Invalid escape');
    }
  }

  /** Whether another item follows; reads the comma or the closing bracket. */
  private goesOn(close: string): boolean {
    this.match(SPACE);
    const next = this.text[this.at];
    if (next !== ',' && next !== close)
      this.fail(next === undefined ? 'Unfinished JSON term' : 'Expected separator between values');
    this.at++;
    return next === ',';
  }

  private isEmpty(close: string): boolean {
    this.match(SPACE);
    if (this.text[this.at] !== close) return false;
    this.at++;
    return true;
  }

  private array(): Json[] {
    const items: Json[] = [];
    if (this.isEmpty(']')) return items;
    do items.push(this.value());
    while (this.goesOn(']'));
    return items;
  }

  private object(): JsonObject {
    const object: JsonObject = new Map();
    if (this.isEmpty('}')) return object;
    do {
      this.match(SPACE);
      if (this.text[this.at] !== '"')
        this.fail(this.at >= this.text.length ? 'Unfinished JSON term' : 'Object keys must be strings');
      const key = this.string();
      this.match(SPACE);
      if (this.text[this.at] !== ':')
        this.fail(this.at >= this.text.length ? 'Unfinished JSON term' : 'Objects must consist of key:value pairs');
      this.at++;
      object.set(key, this.value());
    } while (this.goesOn('}'));
    return object;
  }
}
