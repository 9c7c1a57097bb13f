/** Finds the places in a text at which a secret may begin. Its cost does not grow with the number of secrets. */
import { type Form, LENGTH_MIN, startsOf } from './forms.ts';

const HASH_BITS = 18;

/** A key holds the low bytes of the last `LENGTH_MIN` characters, which fill its 32 bits. */
const extended = (key: number, code: number): number => (key << 8) | (code & 0xff);
const hashOf = (key: number): number => Math.imul(key, 0x9e3779b1) >>> (32 - HASH_BITS);

export interface Candidate {
  readonly at: number;
  readonly forms: readonly Form[];
}

export class FormIndex {
  private readonly byKey = new Map<number, Form[]>();
  /** It spares nearly all places a look into the map. */
  private readonly hashes = new Uint8Array(1 << HASH_BITS);

  constructor(forms: readonly Form[]) {
    for (const form of forms) {
      for (const start of startsOf(form)) {
        const key = start.split('').reduce((sum, letter) => extended(sum, letter.charCodeAt(0)), 0);
        if (!this.byKey.has(key)) this.byKey.set(key, []);
        this.byKey.get(key)!.push(form);
        this.hashes[hashOf(key)] = 1;
      }
    }
  }

  /** The first such place from `from` on. */
  next(text: string, from: number): Candidate | undefined {
    const { hashes } = this;
    let key = 0;
    for (let last = from; last < text.length; last++) {
      key = extended(key, text.charCodeAt(last));
      if (hashes[hashOf(key)] === 0) continue;
      const [at, forms] = [last + 1 - LENGTH_MIN, this.byKey.get(key)];
      if (forms !== undefined && at >= from) return { at, forms };
    }
    return undefined;
  }
}
