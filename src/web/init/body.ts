/** Searches for a body that the service accepts. It starts from the schema's, and follows what the service reads and says. */
import { isRecord } from '../../plan/input/json.ts';
import { complaintsIn, errorsAmong } from './complaints.ts';
import type { Answer, Line } from './line.ts';
import { leavesOf, type Path, resourceOf, singular } from './memory.ts';
import type { Operation } from './openapi.ts';
import type { Tables } from './tables.ts';
import { another, isConflict, OMITTED, textFor, valuesByComplaint, valuesByName } from './values.ts';

/** Values from earlier requests that a field may want, such as ids, or the account's password for a login. */
export type Recall = (name: string) => readonly unknown[];

/** What openapi-sampler gives where a schema has no example. */
const isPlaceholder = (value: unknown): boolean =>
  value === 0 ||
  value === null ||
  /^(string(string|s|st|str|stri|strin)*|user@example\.com|pa\$\$word.*)$/.test(String(value));
const at = (value: unknown, path: Path): unknown => path.reduce((each, key) => Object(each)[key], value);
const nameOf = (path: Path): string => path.findLast((key) => !/^\d+$/.test(key)) ?? '';

export class BodySearch {
  body: unknown;
  /** The fields at the top of the body that the service has looked for. */
  readonly sought: string[] = [];
  private readonly operation: Operation;
  private readonly line: Line;
  private readonly recall: Recall;
  private readonly tables: Tables;
  private readonly n: number;
  private readonly tried = new Map<string, Set<string>>();
  /** A field that may be an object around the real fields, as in `{ user: { ... } }`. */
  private wrapper: Path | undefined;
  private renewals = 0;

  constructor(operation: Operation, first: unknown, line: Line, recall: Recall, tables: Tables, n: number) {
    this.tables = tables;
    this.operation = operation;
    this.line = line;
    this.recall = recall;
    this.n = n;
    // In a journey, two braces would begin a reference.
    this.body = JSON.parse(JSON.stringify(first).replace(/\{(?=\{)/g, '{ '));
    for (const [path, value] of leavesOf(this.body)) {
      const fits = (each: unknown): boolean =>
        value === null || typeof (line.values.get(String(each)) ?? each) === typeof value;
      // An example cannot know which rows there are.
      const isOpen = isPlaceholder(value) || tables.columnFor(operation.path, nameOf(path))?.parent;
      const [better] = [...this.known(nameOf(path)), ...(isOpen ? this.plainValues(path, value) : [])].filter(fits);
      this.set(path, better ?? value);
    }
  }

  /** Adds the fields that the service has looked for in vain. Returns whether the body has changed. */
  fill({ observed }: Answer): boolean {
    const fields = new Map(observed.flatMap(({ field }) => (field === undefined ? [] : [[field.join(), field]])));
    const missed = [...fields.values()].filter((field) => !this.tried.has(field.join()));
    const around = new RegExp(`^(data|input|payload|params|user|${resourceOf(this.operation.path)})$`);
    // An update of an account could end the session that the journey has.
    const wanted = missed.filter((path) => this.operation.method === 'POST' || !/password/i.test(nameOf(path)));
    this.sought.push(...wanted.filter(({ length }) => length === 1).flat());
    const [only, ...others] = wanted;
    if (only?.length !== 1 || others.length > 0 || !around.test(singular(only[0]!)))
      return wanted.filter((path) => this.advance(path, '')).length > 0;
    this.wrapper = only;
    this.set(only, {});
    return true;
  }

  /** Makes a plain field of what was taken for an object around the fields, if none has turned up inside it. */
  unwrap(): boolean {
    const { wrapper } = this;
    this.wrapper = undefined;
    return wrapper !== undefined && this.advance(wrapper, '');
  }

  /** Changes the fields that the answer complains about. Returns whether the body has changed. */
  correct({ response, observed, printed }: Answer): boolean {
    const sqlErrors = observed.flatMap(({ sqlError }) => sqlError ?? []);
    const read = (text: string) => complaintsIn(text, sqlErrors, this.body, (each) => this.line.filled(each));
    const errors = observed.flatMap(({ invalid }) => (invalid?.path.length ? invalid : []));
    const said = read(errors.length > 0 ? JSON.stringify({ errors }) : response.body);
    const complaints = said.length > 0 ? said : read(errorsAmong(printed));
    if (errors.length === 0 && (response.status === 409 || isConflict([response.body, ...sqlErrors].join())))
      return this.renew();
    return complaints.filter(({ path, text }) => this.advance(path, text)).length > 0;
  }

  /** Leaves out the fields that are only guesses, for a service that does not say what it dislikes. */
  simplify(): boolean {
    const guesses = leavesOf(this.body).filter(
      ([path]) =>
        !/name|title|mail|pass|text|content|body|description|url|target/i.test(nameOf(path)) &&
        this.recall(nameOf(path)).length === 0,
    );
    for (const [path] of guesses) this.set(path.slice(0, path.lastIndexOf(nameOf(path)) + 1), OMITTED);
    return guesses.length > 0;
  }

  /** Gives the texts that may have to be unique other values. */
  renew(): boolean {
    const texts = leavesOf(this.body).filter(
      ([path, value]) =>
        typeof value === 'string' &&
        !this.line.values.has(value) &&
        /name|title|mail|slug|code|key|sku|phone|login|handle|^id$/i.test(nameOf(path)),
    );
    if (texts.length === 0 || ++this.renewals > 2) return false;
    for (const [path, value] of texts) this.set(path, another(value as string, this.n + this.renewals));
    return true;
  }

  private plainValues(path: Path, like?: unknown): unknown[] {
    const name = nameOf(path);
    const text = textFor(name).padEnd(typeof like === 'string' ? like.length : 0, 'x');
    const [values, column] = [
      [...(valuesByName(name, this.n) ?? []), text],
      this.tables.columnFor(this.operation.path, name),
    ];
    return [...(column === undefined ? values : this.tables.fitting(column, values)), 1];
  }

  /** A foreign key shows which ids a field wants, whatever its name. */
  private known(name: string): unknown[] {
    const parent = this.tables.columnFor(this.operation.path, name)?.parent;
    return [...this.recall(name), ...(parent ? this.recall(`${singular(parent)}Id`) : [])];
  }

  /** Gives a field the best value that it has not had yet. */
  private advance(path: Path, complaint: string): boolean {
    const [name, now] = [nameOf(path), at(this.body, path)];
    // The complaint is about a field inside, which a flattened error of zod does not name.
    if (isRecord(now) && leavesOf(now).length > 0) {
      const numbers = /string, received number/.test(complaint) ? leavesOf(now, path) : [];
      return numbers.some(([inner, value]) => typeof value === 'number' && this.advance(inner, complaint));
    }
    const stated = at(this.operation.fullBody, path);
    const known = this.known(name).flatMap((each) => (/ids$/i.test(name) && path.at(-1) === name ? [[each]] : [each]));
    const usual = [
      ...known,
      ...(stated === undefined || isPlaceholder(stated) || /\{\{/.test(JSON.stringify(stated)) ? [] : [stated]),
      ...this.plainValues(path),
    ];
    const hinted = valuesByComplaint(complaint, this.line.values.get(String(now)) ?? now, this.n);
    const unwanted = hinted.filter((each) => each === OMITTED);
    const values = [
      ...unwanted,
      ...known,
      ...hinted,
      ...usual.slice(0, -1),
      ...(now === undefined ? [] : [OMITTED]),
      1,
      true,
      {},
    ];
    const tried = this.tried.get(path.join());
    const next = values.find((each) => !tried?.has(keyOf(each)));
    if (next !== undefined) this.set(path, structuredCloneOf(next));
    if (typeof next === 'string' && typeof now === 'string' && /pass/i.test(name)) this.repeatPassword(now, next);
    return next !== undefined;
  }

  /** A password and its confirmation must stay equal. */
  private repeatPassword(old: string, next: string): void {
    for (const [path, value] of leavesOf(this.body))
      if (value === old && /confirm|repeat|2$/i.test(nameOf(path))) this.set(path, next, false);
  }

  private set(path: Path, value: unknown, counts = true): void {
    if (counts) this.tried.set(path.join(), (this.tried.get(path.join()) ?? new Set<string>()).add(keyOf(value)));
    let owner = Object(this.body);
    for (const [depth, key] of path.slice(0, -1).entries()) {
      if (typeof owner[key] !== 'object' || owner[key] === null) owner[key] = /^\d+$/.test(path[depth + 1]!) ? [] : {};
      owner = owner[key];
    }
    if (value !== OMITTED) owner[path.at(-1)!] = value;
    else if (Array.isArray(owner)) owner.length = 0;
    else delete owner[path.at(-1)!];
  }
}

const keyOf = (value: unknown): string => JSON.stringify(value) ?? 'omitted';
const structuredCloneOf = (value: unknown): unknown => (typeof value === 'object' ? structuredClone(value) : value);
