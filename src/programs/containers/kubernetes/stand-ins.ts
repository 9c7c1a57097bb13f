/**
 * Replaces what a chart generates at random by values that are the same in every process. Two renderings show where those
 * are. A stand-in follows only from its place and its length, so it holds nothing of either rendering.
 */
import { createHash, hash } from 'node:crypto';
import type { Path } from '../../../plan/input/diagnostics.ts';
import { PEM, standInsForPem } from './stand-in-keys.ts';

interface Rendered {
  readonly kind: string;
  readonly name: string;
  readonly value: Record<string, unknown>;
}

/** A text in both renderings. */
type Pair = readonly [string, string];

interface Difference {
  readonly object: Rendered;
  readonly path: Path;
  readonly texts: Pair;
  readonly isEncoded: boolean;
  readonly isSecret: boolean;
}

/** Two shorter values are too often equal by chance. */
const LENGTH_MIN = 5;
const WORD = /([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|[A-Za-z\d+/]+(?:={1,2}(?![\w+/]))?)/;
/** A stand-in for these would not be what a program takes it for. */
const STRUCTURED = /\$2[aby]\$\d\d\$|-----BEGIN/;

const decoded = (text: string): string => Buffer.from(text, 'base64').toString('latin1');
const encoded = (text: string): string => Buffer.from(text, 'latin1').toString('base64');

function pathsThatDiffer(one: unknown, other: unknown, path: Path = []): Path[] {
  if (typeof one !== 'object' || typeof other !== 'object') return one === other ? [] : [path];
  return Object.keys({ ...one, ...other }).flatMap((key) =>
    pathsThatDiffer(Object(one)[key], Object(other)[key], [...path, Array.isArray(one) ? Number(key) : key]),
  );
}

const partAt = (value: unknown, path: Path): unknown => path.reduce((part, key) => Object(part)[key], value);

function put({ value }: Rendered, path: Path, text: string): void {
  if (typeof partAt(value, path) === 'string') Object(partAt(value, path.slice(0, -1)))[path.at(-1)!] = text;
}

/** The letters a to f are valid in every alphabet but the digits, so two samples need not show which one the chart uses. */
function invented([one, other]: Pair, place: string): string {
  const alphabet = /^\d+$/.test(one + other) ? '123456789' : 'abcdef';
  const bytes = createHash('shake256', { outputLength: one.length }).update(place).digest();
  const text = Array.from(bytes, (byte) => alphabet[byte % alphabet.length]).join('');
  if (/^[\da-f]{8}-[\da-f-]{27}$/.test(one)) return text.replace(/^(.{8}).(.{4})..(.{3})..(.{3})./, '$1-$2-4$3-a$4-');
  const isPadded = [one, other].every((each) => each.endsWith('=') && encoded(decoded(each)) === each);
  return isPadded ? encoded(text.slice(0, decoded(one).length)) : text;
}

class StandIns {
  /** By the random text of either rendering. */
  private readonly known = new Map<string, string>();

  learn(texts: Pair, standIn: string): string {
    for (const text of texts) {
      this.known.set(text, standIn);
      for (const sum of ['sha1', 'sha256', 'sha512']) this.known.set(hash(sum, text), hash(sum, standIn));
    }
    return standIn;
  }

  /** Only a text with a `place` gets new stand-ins. The others may repeat known ones, also in base64. */
  of(texts: Pair, place?: string): string | undefined {
    const [one, other] = [this.withKnown(texts[0]), this.withKnown(texts[1])];
    if (one === other) return one;
    if (one.length !== other.length) return undefined;
    const own = STRUCTURED.test(one) ? undefined : place;
    const [parts, others] = [one.split(WORD), other.split(WORD)];
    const isAligned = parts.every((part, at) => (at % 2 ? part.length === others[at]?.length : part === others[at]));
    if (!isAligned) return this.invent([one, other], own && `${own} 1`);
    const words = parts.map((part, at) => this.ofWord([part, others[at]!], own && `${own} ${at}`));
    return words.includes(undefined) ? undefined : words.join('');
  }

  private ofWord([one, other]: Pair, place: string | undefined): string | undefined {
    if (one === other) return one;
    const inner = encoded(decoded(one)) === one ? this.of([decoded(one), decoded(other)]) : undefined;
    return inner === undefined ? this.invent([one, other], place) : encoded(inner);
  }

  private invent(texts: Pair, place: string | undefined): string | undefined {
    const [one, other] = texts;
    // A file of settings with one random part must not be replaced whole.
    const hasFixedPart = /\W/.test(one) && 2 * [...one].filter((each, at) => each === other[at]).length > one.length;
    if (place === undefined || one.length < LENGTH_MIN || hasFixedPart) return undefined;
    return this.known.get(one) ?? this.learn(texts, invented(texts, place));
  }

  private withKnown(text: string): string {
    return [...this.known].reduce((result, [random, standIn]) => result.replaceAll(random, standIn), text);
  }
}

function differenceAt(object: Rendered, again: Rendered | undefined, path: Path): Difference[] {
  const [one, other] = [partAt(object.value, path), partAt(again?.value, path)];
  if (typeof one !== 'string' || typeof other !== 'string') return [];
  const isSecret = object.kind === 'Secret' && object.name === again?.name;
  const isEncoded = isSecret && path[0] === 'data';
  return [{ object, path, isSecret, isEncoded, texts: isEncoded ? [decoded(one), decoded(other)] : [one, other] }];
}

function pemBlocksIn({ texts }: Difference): Pair[] {
  const [blocks = [], others = []] = texts.map((text): string[] => text.match(PEM) ?? []);
  return blocks.map((block, at): Pair => [block, others[at] ?? block]).filter(([one, other]) => one !== other);
}

/** `random` lists the places that have got no stand-in. Their texts are emptied. */
export function withStandIns<Each extends Rendered>(
  objects: readonly Each[],
  again: readonly Each[],
): (Each & { readonly random: readonly Path[] })[] {
  // A random annotation or label only makes Helm replace the pods.
  const isMarker = (path: Path): boolean => /(^|,)metadata,(annotations|labels)$/.test(path.slice(0, -1).join());
  const paths = objects.map(({ value }, at) => pathsThatDiffer(value, again[at]?.value));
  const differences = objects.flatMap((each, at) => paths[at]!.flatMap((path) => differenceAt(each, again[at], path)));
  const standIns = new StandIns();
  const blocks = differences.flatMap(pemBlocksIn);
  for (const [at, standIn] of standInsForPem(blocks.map(([block]) => block)).entries())
    if (standIn !== undefined) standIns.learn(blocks[at]!, standIn);
  // A password comes before the files and the headers that contain it.
  differences.sort((one, other) => +other.isSecret - +one.isSecret || one.texts[0].length - other.texts[0].length);
  const replaced = new Set<Path>();
  for (const { object, path, texts, isEncoded, isSecret } of differences) {
    const text = isMarker(path) ? '' : standIns.of(texts, isSecret ? `${object.name} ${path.join('.')}` : undefined);
    put(object, path, isEncoded ? encoded(text ?? '') : (text ?? ''));
    if (text !== undefined) replaced.add(path);
  }
  return objects.map((each, at) => ({ ...each, random: paths[at]!.filter((path) => !replaced.has(path)) }));
}
