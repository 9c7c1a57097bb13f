/**
 * Stand-ins for the RSA keys and the certificates that a chart generates. Anybody can compute them, so they protect nothing.
 * Node can neither seed the generation of a key nor issue a certificate.
 */
import {
  checkPrimeSync,
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  sign,
  X509Certificate,
} from 'node:crypto';
import { attempt } from '../../../plan/attempt.ts';

export const PEM = /-----BEGIN [A-Z ]+-----[^-]+-----END [A-Z ]+-----/g;

const EXPONENT = 65_537n;
const PRIME_BYTES = 128;
const [INTEGER, BIT_STRING, UTC_TIME, SEQUENCE, EXTENSIONS] = [0x02, 0x03, 0x17, 0x30, 0xa3];
const SHA256_WITH_RSA = Buffer.from('300d06092a864886f70d01010b0500', 'hex');
/** The extensions that name the key of the subject and that of the issuer. Each ends with a hash of 20 bytes. */
const [SUBJECT_KEY_ID, ISSUER_KEY_ID] = ['0603551d0e', '0603551d23'];
const KEY_ID_BYTES = 20;

const bytesFrom = (seed: string, outputLength: number): Buffer =>
  createHash('shake256', { outputLength }).update(seed).digest();

function primeFrom(seed: string): bigint {
  const topBits = 3n << BigInt(8 * PRIME_BYTES - 2);
  let candidate = BigInt(`0x${bytesFrom(seed, PRIME_BYTES).toString('hex')}`) | topBits | 1n;
  while (candidate % EXPONENT === 1n || !checkPrimeSync(candidate)) candidate += 2n;
  return candidate;
}

function inverse(value: bigint, modulus: bigint): bigint {
  return value === 1n ? 1n : modulus - (inverse(modulus % value, value) * modulus - 1n) / value;
}

function keyFrom(seed: string): KeyObject {
  const [p, q] = [primeFrom(`${seed} p`), primeFrom(`${seed} q`)];
  const d = inverse(EXPONENT, (p - 1n) * (q - 1n));
  const numbers = { n: p * q, e: EXPONENT, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q % p, p) };
  const fields = Object.entries(numbers).map(([name, number]) => {
    const hex = number.toString(16);
    return [name, Buffer.from(hex.length % 2 ? `0${hex}` : hex, 'hex').toString('base64url')];
  });
  return createPrivateKey({ format: 'jwk', key: { kty: 'RSA', ...Object.fromEntries(fields) } });
}

/** One element of DER, of less than 64 KiB. */
function element(tag: number, ...parts: Buffer[]): Buffer {
  const { length } = Buffer.concat(parts);
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.of(tag, ...size), ...parts]);
}

function elementsIn(outer: Buffer): Buffer[] {
  const sizeBytesAt = (at: number): number => Math.max(0, outer[at + 1]! - 0x80);
  const elements: Buffer[] = [];
  for (let at = 2 + sizeBytesAt(0); at < outer.length; at += elements.at(-1)!.length) {
    const length = sizeBytesAt(at) === 0 ? outer[at + 1]! : outer.readUIntBE(at + 2, sizeBytesAt(at));
    elements.push(outer.subarray(at, at + 2 + sizeBytesAt(at) + length));
  }
  return elements;
}

const publicPartOf = (key: KeyObject | string): Buffer => createPublicKey(key).export({ type: 'spki', format: 'der' });

/** It keeps its names and purposes. Its dates came from the real clock, and become the years 2000 to 2049. */
function reissued({ raw }: X509Certificate, serial: number, key: KeyObject, issuerKey: KeyObject): string {
  const [version, , , issuer, , subject, , extensions] = elementsIn(elementsIn(raw)[0]!);
  const kept = elementsIn(elementsIn(extensions!)[0]!).map((extension) => {
    const named = { [SUBJECT_KEY_ID]: key, [ISSUER_KEY_ID]: issuerKey }[elementsIn(extension)[0]!.toString('hex')];
    if (named === undefined) return extension;
    const id = bytesFrom(publicPartOf(named).toString('hex'), KEY_ID_BYTES);
    return Buffer.concat([extension.subarray(0, -KEY_ID_BYTES), id]);
  });
  const dates = ['000101000000Z', '491231000000Z'].map((date) => element(UTC_TIME, Buffer.from(date)));
  const signed = element(
    SEQUENCE,
    version!,
    element(INTEGER, Buffer.of(1, serial >> 8, serial & 0xff)),
    SHA256_WITH_RSA,
    issuer!,
    element(SEQUENCE, ...dates),
    subject!,
    publicPartOf(key),
    element(EXTENSIONS, element(SEQUENCE, ...kept)),
  );
  const signature = element(BIT_STRING, Buffer.of(0), sign('sha256', signed, issuerKey));
  return new X509Certificate(element(SEQUENCE, signed, SHA256_WITH_RSA, signature)).toString();
}

/** There is none for a key of another type, or for a certificate whose issuer is not among the blocks. */
export function standInsForPem(blocks: readonly string[]): (string | undefined)[] {
  const keys = new Map<string, KeyObject>();
  const keyFor = (block: string): KeyObject => {
    const id = publicPartOf(block).toString('hex');
    if (!keys.has(id)) keys.set(id, keyFrom(`key ${keys.size}`));
    return keys.get(id)!;
  };
  const certificates = blocks.map((block) => attempt(() => new X509Certificate(block), undefined));
  const standInFor = (block: string, at: number): string | undefined => {
    if (createPublicKey(block).asymmetricKeyType !== 'rsa') return undefined;
    const type = block.includes('RSA PRIVATE') ? 'pkcs1' : 'pkcs8';
    if (block.includes('PRIVATE KEY')) return keyFor(block).export({ type, format: 'pem' }).toString();
    const issuer = certificates.find((each) => each && certificates[at]?.verify(each.publicKey));
    return issuer && reissued(certificates[at]!, at, keyFor(block), keyFor(issuer.toString()));
  };
  return blocks.map((block) => attempt(() => standInFor(block, blocks.indexOf(block))?.trim(), undefined));
}
