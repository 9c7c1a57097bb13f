import { Failure } from '../../language/leave.ts';
import { library } from '../libraries.ts';

// The writer is our own: those on npm are under the GPL, native, or need a promise to start. It uses one table of codes a
// block where bzip2 chooses among six, so its files are a little larger.

const BLOCK_BYTES = 100_000;
const CODE_BITS_MAX = 17;
const SYMBOLS_PER_SELECTOR = 50;

const bits = (value: number, count: number): string => value.toString(2).padStart(count, '0');

function checksum(bytes: string): number {
  let sum = -1;
  for (let at = 0; at < bytes.length; at++) {
    sum ^= bytes.charCodeAt(at) << 24;
    for (let bit = 0; bit < 8; bit++) sum = (sum << 1) ^ (sum < 0 ? 0x04c11db7 : 0);
  }
  return ~sum >>> 0;
}

/** Where the rotations of a text begin, in their order; each round doubles the length that is compared. */
function rotations(text: string): number[] {
  const { length } = text;
  const order = Array.from(text, (_, at) => at);
  const ranks = order.map((at) => text.charCodeAt(at));
  for (let width = 1, rank = 0; width < length && rank < length; width *= 2) {
    const keys = ranks.map((first, at) => first * 2 ** 20 + (ranks[(at + width) % length] as number));
    order.sort((one, other) => (keys[one] as number) - (keys[other] as number));
    rank = 0;
    for (const [place, at] of order.entries()) ranks[at] = keys[at] === keys[order[place - 1] ?? -1] ? rank : ++rank;
  }
  return order;
}

/** Move-to-front, with runs of the front counted in the symbols 0 and 1, and an end. */
function symbolsOf(column: readonly number[], used: readonly number[]): number[] {
  const recent = [...used];
  const symbols: number[] = [];
  let run = 0;
  for (const byte of [...column, null]) {
    const at = byte === null ? used.length : recent.indexOf(byte);
    if (at === 0) run++;
    else {
      for (; run > 0; run = (run - 1) >> 1) symbols.push((run - 1) & 1);
      symbols.push(at + 1);
      recent.unshift(...recent.splice(at, 1));
    }
  }
  return symbols;
}

/** Huffman's; the counts are flattened until no code is too long. */
function codeLengths(counts: readonly number[]): number[] {
  const lengths = counts.map(() => 0);
  const trees = counts.map((count, symbol) => ({ count, symbols: [symbol] }));
  while (trees.length > 1) {
    const rarest = trees.sort((one, other) => one.count - other.count).splice(0, 2);
    const symbols = rarest.flatMap((tree) => tree.symbols);
    for (const symbol of symbols) lengths[symbol] = (lengths[symbol] as number) + 1;
    trees.push({ count: rarest.reduce((sum, { count }) => sum + count, 0), symbols });
  }
  return Math.max(...lengths) <= CODE_BITS_MAX ? lengths : codeLengths(counts.map((count) => 1 + (count >> 1)));
}

function blockBits(bytes: string): string {
  const text = bytes.replace(/(.)\1{3,254}/gs, (run) => run.slice(0, 4) + String.fromCharCode(run.length - 4));
  const order = rotations(text);
  const column = order.map((at) => text.charCodeAt((at || text.length) - 1));
  const used = [...new Set(column)].sort((one, other) => one - other);
  const symbols = symbolsOf(column, used);
  const counts = new Array<number>(used.length + 2).fill(1);
  for (const symbol of symbols) counts[symbol] = (counts[symbol] as number) + 1;
  const lengths = codeLengths(counts);
  const codes: string[] = [];
  for (let length = 1, code = 0; length <= CODE_BITS_MAX; length++, code *= 2)
    for (const [symbol, own] of lengths.entries()) if (own === length) codes[symbol] = bits(code++, length);
  const steps = lengths.map((length, at) => length - (lengths[at - 1] ?? length));
  const table =
    bits(lengths[0] as number, 5) + steps.map((step) => `${(step > 0 ? '10' : '11').repeat(Math.abs(step))}0`).join('');
  const rows = Array.from({ length: 16 }, (_, row) =>
    used.reduce((all, byte) => (byte >> 4 === row ? all | (0x8000 >> (byte & 15)) : all), 0),
  );
  const selectors = Math.ceil(symbols.length / SYMBOLS_PER_SELECTOR);
  return [
    bits(order.indexOf(0), 25),
    ...rows.map((row) => Math.min(1, row)),
    ...rows.map((row) => (row === 0 ? '' : bits(row, 16))),
    // The format wants two tables at least.
    bits(2, 3) + bits(selectors, 15) + '0'.repeat(selectors) + table + table,
    symbols.map((symbol) => codes[symbol]).join(''),
  ].join('');
}

export function toBzip2(bytes: string): string {
  let [all, total] = ['', 0];
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const block = bytes.slice(at, at + BLOCK_BYTES);
    const sum = checksum(block);
    total = (((total << 1) | (total >>> 31)) ^ sum) >>> 0;
    all += bits(0x314159265359, 48) + bits(sum, 32) + blockBits(block);
  }
  all += bits(0x177245385090, 48) + bits(total, 32);
  return `BZh9${all.replace(/.{1,8}/g, (byte) => String.fromCharCode(Number.parseInt(byte.padEnd(8, '0'), 2)))}`;
}

export function fromBzip2(bytes: string): string {
  const decoder = library('seek-bzip');
  try {
    return decoder.decode(Buffer.from(bytes, 'latin1'), undefined, true).toString('latin1');
  } catch {
    throw new Failure('not a bzip2 file, or damaged', 2);
  }
}
