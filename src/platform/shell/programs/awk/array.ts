import type { Value } from './values.ts';

/** Whole numbers stay numbers: mawk finds them by another way than text, which shows in its order. */
export type Key = string | number;

interface Element {
  value: Value;
  /** When it was last looked up in that way; 0 for never. */
  asText: number;
  asNumber: number;
}

/** Elements for each bucket, beyond which their number is doubled. */
const LOAD_MAX = 12;
const BUCKETS_MIN = 64;

function fnv1a(bytes: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < bytes.length; at++) hash = Math.imul(hash ^ bytes.charCodeAt(at), 0x01000193);
  return hash;
}

/** An array whose keys come in mawk's order: by the bucket of their hash, and within one the last used first. */
export class AwkArray {
  private readonly elements = new Map<string, Element>();
  private buckets = BUCKETS_MIN;
  private uses = 0;
  private hasTexts = false;
  /** Fresh from `split`, it is a plain list in which a look moves nothing. */
  private isList = false;

  get size(): number {
    return this.elements.size;
  }

  has(key: Key): boolean {
    return this.size > 0 && this.use(key, false) !== undefined;
  }

  /** A look at an element makes it. */
  get(key: Key): Value {
    return this.use(key, true)?.value;
  }

  set(key: Key, value: Value): void {
    (this.use(key, true) as Element).value = value;
  }

  delete(key: Key): void {
    if (!this.has(key)) return;
    this.elements.delete(String(key));
    this.isList = false;
    if (this.size === 0) this.fill([]);
  }

  /** Makes it hold these alone, counted from 1. */
  fill(values: readonly Value[]): void {
    this.elements.clear();
    this.buckets = BUCKETS_MIN;
    this.hasTexts = false;
    for (const [index, value] of values.entries()) this.set(index + 1, value);
    this.isList = true;
  }

  keys(): string[] {
    if (this.size > 0) this.learnTexts();
    return this.ordered(fnv1a, 'asText').map(({ key }) => key);
  }

  private ordered(hash: (key: string) => number, way: 'asText' | 'asNumber'): { key: string; element: Element }[] {
    return [...this.elements]
      .map(([key, element]) => ({ key, element, bucket: hash(key) & (this.buckets - 1) }))
      .sort((one, other) => one.bucket - other.bucket || other.element[way] - one.element[way]);
  }

  private learnTexts(): void {
    if (this.hasTexts) return;
    this.hasTexts = true;
    for (const { element } of this.ordered(Number, 'asNumber')) element.asText = ++this.uses;
  }

  private use(key: Key, makes: boolean): Element | undefined {
    if (typeof key === 'string') this.learnTexts();
    let element = this.elements.get(String(key));
    if (element === undefined) {
      if (!makes) return undefined;
      element = { value: undefined, asText: 0, asNumber: 0 };
      this.elements.set(String(key), element);
      this.isList = false;
      if (this.size > this.buckets * LOAD_MAX) this.buckets *= 2;
    }
    if (typeof key === 'string' || element.asNumber === 0) element.asText = ++this.uses;
    if (typeof key === 'number' && !this.isList) element.asNumber = ++this.uses;
    return element;
  }
}
