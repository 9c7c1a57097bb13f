import {
  Composer,
  type CST,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  Lexer,
  type Node,
  type ParseOptions,
  Parser,
  type SchemaOptions,
  type YAMLError,
} from 'yaml';
import type { z } from 'zod';
import { quoted } from '../publishing/knowledge.ts';
import {
  type Diagnostic,
  InputError,
  Located,
  MISTAKES_MAX,
  type Mistake,
  type Parsed,
  type Path,
  wholeFile,
} from './diagnostics.ts';
import { type FormerKey, renameFormerKeys } from './former-keys.ts';
import { formMistakes } from './issues.ts';
import { pastingErrors } from './pasted.ts';

/** The parser takes about a second for each MiB. */
const LENGTH_MAX = 16 * 1024 * 1024;
/** Deeper nesting is refused before the composer, which recurses, sees it. */
const NESTING_MAX = 64;
/** Values that all aliases of a file may stand for together. */
const ALIASED_MAX = 50_000;

/** The library has the text in the middle of these messages. */
const PROBLEMS: Partial<Record<YAMLError['code'], string>> = {
  TAG_RESOLVE_FAILED: 'a value begins with !, but with no tag that fits here',
  BAD_DQ_ESCAPE: 'Invalid escape sequence',
  BAD_DIRECTIVE: 'a line begins with %, but with no valid directive',
};

/** The text at an error may be a password without its quotes, so only its place is given. Other messages end with it. */
function syntaxError({ code, message, pos }: YAMLError, located: Located): Diagnostic {
  const problem = PROBLEMS[code] ?? message.replace(/(?<=\w): .*/s, '');
  const remedy = problem === message ? 'fix it there' : 'fix it there, or put the text in single quotes';
  return located.atOffset(pos[0], `the YAML is broken: ${problem}`, remedy);
}

/** Reads one document of YAML 1.2 as nodes. @throws InputError */
export function parseYamlNodes(
  text: string,
  file: string,
  options: ParseOptions & SchemaOptions = {},
): Parsed<Document> {
  if (text.length > LENGTH_MAX) throw wholeFile(file, 'is larger than 16 MiB', 'split it');
  const located: Located = new Located(file, text, (path, atKey) => offsetOf(document, path, atKey));
  const composer = new Composer({ version: '1.2', stringKeys: true, ...options });
  const [first, ...others] = composer.compose(tokens(text, located), true, text.length);
  const document = first!;
  const broken = [...document.errors, ...document.warnings]
    .slice(0, MISTAKES_MAX)
    .map((error) => syntaxError(error, located));
  const second = others.find(({ contents }) => !isScalar(contents) || contents.value !== null);
  if (second !== undefined)
    broken.push(located.atOffset(second.range[0], 'a second document begins', 'give each a file of its own'));
  const causes = broken.length > 0 ? pastingErrors(text, located, broken) : [];
  if (broken.length > 0) throw new InputError(causes.length > 0 ? causes : broken);
  checkAliases(document, located);
  return { value: document, located };
}

/** Reads every document of a text. @throws InputError */
export function parseYamlDocuments(
  text: string,
  file: string,
  options: ParseOptions & SchemaOptions,
): Parsed<Document>[] {
  const whole = new Located(file, text, () => 0);
  const composer = new Composer({ version: '1.2', stringKeys: true, ...options });
  const documents = [...composer.compose(tokens(text, whole), true, text.length)];
  const broken = documents
    .flatMap(({ errors, warnings }) => [...errors, ...warnings])
    .slice(0, MISTAKES_MAX)
    .map((error) => syntaxError(error, whole));
  if (broken.length > 0) throw new InputError(broken);
  let aliased = 0;
  return documents.map((document) => {
    aliased = checkAliases(document, whole, aliased);
    return { value: document, located: new Located(file, text, (path, atKey) => offsetOf(document, path, atKey)) };
  });
}

const KEPT_MAX = 32;
const kept = new Map<string, Parsed<Document>>();

/** The same for a text that comes again and again, as alert rules do with each run. Callers share the nodes: read only. */
export function sharedYamlNodes(text: string, file: string): Parsed<Document> {
  const key = `${file}\0${text}`;
  const parsed = kept.get(key) ?? parseYamlNodes(text, file);
  if (kept.size >= KEPT_MAX) kept.clear();
  kept.set(key, parsed);
  return parsed;
}

/** The same as plain values. */
export function parseYaml(text: string, file: string, formerKeys: readonly FormerKey[] = []): Parsed {
  const { value, located } = parseYamlNodes(text, file);
  const mistakes = renameFormerKeys(value, formerKeys);
  if (mistakes.length > 0) throw located.error(mistakes);
  return { value: value.toJS({ maxAliasCount: -1 }), located };
}

/**
 * The same in the form of `schema`, and without what `relations` finds. So that all mistakes are told at once, relations
 * are also judged of what is left when wrong values are taken out; `standIns` replace those of keys that are required.
 */
export function readForm<S extends z.ZodType>(
  text: string,
  file: string,
  schema: S,
  relations: (value: z.output<S>) => readonly Mistake[] = () => [],
  standIns: Readonly<Record<string, unknown>> = {},
  fillDefaults: (value: unknown) => void = () => {},
  formerKeys: readonly FormerKey[] = [],
): Parsed<z.output<S>> {
  const { value, located } = parseYaml(text, file, formerKeys);
  fillDefaults(value);
  let whole = schema.safeParse(value, { reportInput: true });
  if (!whole.success && unquote(value, whole.error.issues, [])) whole = schema.safeParse(value, { reportInput: true });
  const mistakes = whole.success ? [] : formMistakes(whole.error.issues, schema);
  const wrong = mistakes.map(({ path }) => path);
  for (const path of wrong) takeOut(value, path, standIns);
  const rest = whole.success ? whole : schema.safeParse(value);
  const told = new Set<string>();
  for (const mistake of rest.success ? relations(rest.data) : []) {
    // What lacks the value that was taken out is no mistake of its own.
    const follows = wrong.some((path) => mistake.path.every((part, at) => part === path[at]));
    const key = JSON.stringify([mistake.path, mistake.remedy]);
    if (!follows && !told.has(key)) mistakes.push(mistake);
    told.add(key);
  }
  if (whole.success && mistakes.length === 0) return { value: whole.data, located };
  // A no-break space is often valid YAML, and ends up in a key or a value.
  const { diagnostics } = located.error(mistakes);
  throw new InputError([...pastingErrors(text, located, diagnostics), ...diagnostics]);
}

/** Turns each number in quotes into a number where the schema wants one. False when there was none. */
function unquote(value: unknown, issues: readonly z.core.$ZodIssue[], base: Path): boolean {
  let changed = false;
  for (const issue of issues) {
    const path = [...base, ...issue.path];
    if (issue.code === 'invalid_union') changed = unquote(value, issue.errors.flat(), path) || changed;
    const wantsNumber =
      (issue.code === 'invalid_type' && issue.expected === 'number') ||
      (issue.code === 'invalid_value' && typeof issue.values[0] === 'number');
    const parent = path.slice(0, -1).reduce((each: object, key) => Object(Reflect.get(each, key)), Object(value));
    const given: unknown = Reflect.get(parent, path.at(-1) ?? '');
    if (wantsNumber && typeof given === 'string' && /^-?\d+(\.\d+)?$/.test(given))
      changed = Reflect.set(parent, path.at(-1)!, Number(given));
  }
  return changed;
}

function takeOut(value: unknown, path: Path, standIns: Readonly<Record<string, unknown>>): void {
  const [key, ...below] = path.map(String);
  if (key === undefined || typeof value !== 'object' || value === null) return;
  if (Object.hasOwn(standIns, key)) Reflect.set(value, key, standIns[key]);
  else if (below.length === 0) Reflect.deleteProperty(value, key);
  else if (Object.hasOwn(value, key)) takeOut(Reflect.get(value, key), below, {});
}

function* tokens(text: string, located: Located): Generator<CST.Token> {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    yield* parser.next(lexeme);
    if (parser.stack.length <= NESTING_MAX) continue;
    throw new InputError([
      located.atOffset(parser.offset, 'is nested too deeply', `nest at most ${NESTING_MAX} levels`),
    ]);
  }
  yield* parser.end();
}

/** The library's own limit on aliases names no place, lets a value hold itself, and does not guard readers of nodes. */
function checkAliases(document: Document, located: Located, inEarlierDocuments = 0): number {
  const sizes = new Map<string, number>();
  let aliased = inEarlierDocuments;
  const sizeOf = (node: unknown): number => {
    if (isPair(node)) return sizeOf(node.key) + sizeOf(node.value);
    if (!isNode(node)) return 0;
    if (isAlias(node)) {
      const wrong = (problem: string, remedy: string) =>
        new InputError([located.atOffset(node.range?.[0] ?? 0, problem, remedy)]);
      const size = sizes.get(node.source);
      if (size === undefined)
        throw wrong(
          `nothing has the anchor &${quoted(node.source)} yet`,
          'name it before it is used, or put the text in quotes',
        );
      aliased += size;
      if (aliased > ALIASED_MAX)
        throw wrong('uses anchors too often (a YAML bomb?)', `let aliases stand for at most ${ALIASED_MAX} values`);
      return size;
    }
    if (node.anchor !== undefined) sizes.delete(node.anchor);
    let size = 1;
    if (isCollection(node)) for (const item of node.items) size += sizeOf(item);
    if (node.anchor !== undefined) sizes.set(node.anchor, size);
    return size;
  };
  sizeOf(document.contents);
  return aliased;
}

function offsetOf(document: Document, path: Path, atKey: boolean): number {
  let place: Node | null = document.contents;
  for (const [depth, part] of path.entries()) {
    const node: unknown = isAlias(place) ? place.resolve(document) : place;
    const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && key.value === String(part)) : undefined;
    const ofPair = atKey && depth === path.length - 1 ? pair?.key : (pair?.value ?? pair?.key);
    const child: unknown = isSeq(node) ? node.items[Number(part)] : ofPair;
    if (!isNode(child)) break;
    place = child;
  }
  return place?.range?.[0] ?? 0;
}
