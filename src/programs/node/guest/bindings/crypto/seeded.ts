import type { Internal } from '../../../outside.ts';
import { required } from '../../library/library.ts';
import { life } from '../../runtime/life.ts';
import { unsupported } from '../../runtime/unsupported.ts';
import { buffers } from '../net/stream.ts';

/** OpenSSL takes its randomness from the real machine and cannot be seeded, so whatever needs some is computed here. */

export const crypto = (): Internal => required('crypto');

/** 53 bits, as `Math.random` may have. */
export function random(): number {
  return ((life.host.random() >>> 5) * 2 ** 26 + (life.host.random() >>> 6)) / 2 ** 53;
}

export function fillRandom(target: ArrayBufferView | ArrayBuffer, offset: number, size: number): void {
  const isView = ArrayBuffer.isView(target);
  const bytes = new Uint8Array(isView ? target.buffer : target, (isView ? target.byteOffset : 0) + offset, size);
  for (let at = 0, word = 0; at < size; at++, word >>>= 8) {
    if (at % 4 === 0) word = life.host.random();
    bytes[at] = word;
  }
}

export function randomBytes(size: number): Buffer {
  const bytes = buffers().alloc(size);
  fillRandom(bytes, 0, size);
  return bytes;
}

export const numberOf = (bytes: Buffer): bigint => BigInt(`0x0${bytes.toString('hex')}`);

export function bytesOf(number: bigint, size = 0): Buffer {
  const hex = number.toString(16);
  return buffers().from(hex.padStart(Math.max(2 * size, hex.length + (hex.length % 2)), '0'), 'hex');
}

/** The inverse of `number` modulo `modulus`, by Euclid's algorithm. */
export function inverse(number: bigint, modulus: bigint): bigint {
  let [a, b, x, y] = [number % modulus, modulus, 1n, 0n];
  while (b > 0n) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  return ((x % modulus) + modulus) % modulus;
}

interface Curve {
  /** Its names in a JSON Web Key and in OpenSSL. */
  readonly names: readonly [string, string];
  readonly size: number;
  /** The order of its group, from SEC 2. */
  readonly order: bigint;
}

const CURVES: readonly Curve[] = [
  {
    names: ['P-256', 'prime256v1'],
    size: 32,
    order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  },
  {
    names: ['secp256k1', 'secp256k1'],
    size: 32,
    order: 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n,
  },
  {
    names: ['P-384', 'secp384r1'],
    size: 48,
    order: BigInt(`0x${'f'.repeat(48)}c7634d81f4372ddf581a0db248b0a77aecec196accc52973`),
  },
  {
    names: ['P-521', 'secp521r1'],
    size: 66,
    order: BigInt(`0x1${'f'.repeat(65)}a51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409`),
  },
];

export function curveOf(name: string): Curve {
  return CURVES.find(({ names }) => names.includes(name)) ?? unsupported(`a key or signature on the curve ${name}`);
}

/** A random scalar, and the coordinates of its multiple of the curve's generator. */
export function randomPoint({ names, size, order }: Curve): [scalar: bigint, x: Buffer, y: Buffer] {
  const scalar = 1n + (numberOf(randomBytes(size + 8)) % (order - 1n));
  const exchange = crypto().createECDH(names[1]);
  exchange.setPrivateKey(bytesOf(scalar, size));
  const point: Buffer = exchange.getPublicKey();
  return [scalar, point.subarray(1, 1 + size), point.subarray(1 + size)];
}
