import type { Internal } from '../../../outside.ts';
import { binding, required } from '../../library/library.ts';
import { unsupported } from '../../runtime/unsupported.ts';
import { buffers } from '../net/stream.ts';
import { bytesOf, crypto, curveOf, inverse, numberOf, randomBytes, randomPoint } from './seeded.ts';

/** Signatures that take randomness: ECDSA (FIPS 186) and RSA-PSS (RFC 8017). Any real implementation verifies them. */

export interface Signing {
  /** The arguments by which Node's library names a key to the binding. */
  readonly key: unknown[];
  readonly data: Uint8Array;
  readonly hash: string | undefined;
  readonly padding: number | undefined;
  readonly saltBytes: number | undefined;
  readonly encoding: number | undefined;
}

/** The salt is as long as the digest. Other negative lengths ask for the longest salt that fits. */
const SALT_AS_DIGEST = -1;

const digestOf = (hash: string, ...parts: Uint8Array[]): Buffer =>
  crypto().createHash(hash).update(buffers().concat(parts)).digest();
const fromJwk = (text: string): bigint => numberOf(buffers().from(text, 'base64url'));

function derOf(tag: number, content: Buffer): Buffer {
  return buffers().from([tag, ...(content.length < 128 ? [] : [0x81]), content.length, ...content]);
}

function ecdsa(key: Internal, { data, hash = 'sha256', encoding }: Signing): Buffer {
  const curve = curveOf(key.asymmetricKeyDetails.namedCurve);
  const { order, size } = curve;
  const digest = digestOf(hash, data);
  const message = numberOf(digest) >> BigInt(Math.max(0, 8 * digest.length - order.toString(2).length));
  const [k, x] = randomPoint(curve);
  const r = numberOf(x) % order;
  const s = (inverse(k, order) * (message + r * fromJwk(key.export({ format: 'jwk' }).d))) % order;
  if (encoding === binding('crypto').kSigEncP1363) return buffers().concat([bytesOf(r, size), bytesOf(s, size)]);
  const integers = [r, s].map((each) => derOf(0x02, bytesOf(each, (each.toString(2).length >> 3) + 1)));
  return derOf(0x30, buffers().concat(integers));
}

function pss(key: Internal, { data, hash = 'sha256', saltBytes = -2 }: Signing): Buffer {
  const { modulusLength } = key.asymmetricKeyDetails;
  const digest = digestOf(hash, data);
  const block = buffers().alloc(Math.ceil((modulusLength - 1) / 8) - digest.length - 1);
  const salt = randomBytes(saltBytes === SALT_AS_DIGEST ? digest.length : saltBytes < 0 ? block.length - 1 : saltBytes);
  const seed = digestOf(hash, new Uint8Array(8), digest, salt);
  block.set([1, ...salt], block.length - salt.length - 1);
  for (let at = 0; at < block.length; at += seed.length) {
    const mask = digestOf(hash, seed, bytesOf(BigInt(at / seed.length), 4));
    for (let each = 0; each < mask.length && at + each < block.length; each++) block[at + each]! ^= mask[each]!;
  }
  const encoded = BigInt.asUintN(modulusLength - 1, numberOf(buffers().concat([block, seed, Uint8Array.of(0xbc)])));
  const padding = crypto().constants.RSA_NO_PADDING;
  return crypto().privateEncrypt({ key, padding }, bytesOf(encoded, Math.ceil(modulusLength / 8)));
}

/** The signature from the seed; null where the real one takes no randomness. */
export function seededSignature(signing: Signing): Buffer | null {
  const { KeyObjectHandle, kKeyTypePrivate, RSA_PKCS1_PSS_PADDING } = binding('crypto');
  let [handle] = signing.key as Internal[];
  if (!(handle instanceof KeyObjectHandle)) (handle = new KeyObjectHandle()).init(kKeyTypePrivate, ...signing.key);
  const key = new (required('internal/crypto/keys').PrivateKeyObject)(handle);
  const type: string = key.asymmetricKeyType;
  if (type === 'ec') return ecdsa(key, signing);
  if (type === 'rsa') return signing.padding === RSA_PKCS1_PSS_PADDING ? pss(key, signing) : null;
  return type.startsWith('ed') ? null : unsupported(`a signature with a key of type ${type}`);
}
