import real, { KeyObject, type webcrypto } from 'node:crypto';
import { refuse } from '../runtime/errors.ts';
import { timerPromises } from '../runtime/timers.ts';
import { Blob } from '../web/blob.ts';

/** Any signature can be verified. Those can be made that need no chance: OpenSSL would take it from the real machine. */

type Key = webcrypto.CryptoKey;
type Algorithm = string | { readonly name: string; readonly hash?: Algorithm; readonly saltLength?: number };

export const CryptoKey = real
  .createSecretKey(new Uint8Array(16))
  .toCryptoKey('AES-GCM', false, ['encrypt']).constructor;

/** Node warns when it is asked for the inside of a key that is not extractable. */
const imported = new WeakMap<Key, KeyObject>();

export function checkSigningKey(given: unknown): void {
  const { key = given, padding } = Object(given);
  const type = (key instanceof KeyObject ? key : real.createPrivateKey(given as string)).asymmetricKeyType;
  if (!/^(rsa|ed\d+)$/.test(`${type}`) || padding === real.constants.RSA_PKCS1_PSS_PADDING)
    refuse('a signature that takes chance (ECDSA, RSA-PSS)', 'sign with HMAC, Ed25519 or RSA PKCS #1 under test');
}

export function sign(hash: string | null, data: Uint8Array, key: real.SignKeyObjectInput): Buffer {
  checkSigningKey(key);
  return real.sign(hash, data, key);
}

function keyOf(format: string, data: unknown): KeyObject {
  if (format === 'jwk') {
    const { k, d } = Object(data);
    if (k !== undefined) return real.createSecretKey(k, 'base64url');
    return (d === undefined ? real.createPublicKey : real.createPrivateKey)({ key: Object(data), format });
  }
  const key = Blob.bytesOf(data);
  if (format === 'spki') return real.createPublicKey({ key, format: 'der', type: format });
  return format === 'pkcs8' ? real.createPrivateKey({ key, format: 'der', type: format }) : real.createSecretKey(key);
}

/** The arguments of Node's `sign` and `verify` for those of the web's. */
function argumentsOf(algorithm: Algorithm, key: Key, data: unknown) {
  const { hash = Object(key.algorithm).hash, saltLength } = Object(algorithm);
  const padded = saltLength !== undefined && { saltLength, padding: real.constants.RSA_PKCS1_PSS_PADDING };
  const options = { key: imported.get(key) ?? KeyObject.from(key), dsaEncoding: 'ieee-p1363', ...padded } as const;
  return [hash?.name ?? hash ?? null, Blob.bytesOf(data), options] as const;
}

const macOf = (...[hash, bytes, { key }]: ReturnType<typeof argumentsOf>) =>
  real.createHmac(hash, key).update(bytes).digest();

export const subtleSignatures = {
  async importKey(format: string, data: unknown, ...rest: Parameters<KeyObject['toCryptoKey']>) {
    const inner = keyOf(format, data);
    const key = inner.toCryptoKey(...rest);
    imported.set(key, inner);
    return key;
  },
  async sign(algorithm: Algorithm, key: Key, data: unknown) {
    const signature = (key.type === 'secret' ? macOf : sign)(...argumentsOf(algorithm, key, data));
    return timerPromises.setImmediate(new Uint8Array(signature).buffer);
  },
  async verify(algorithm: Algorithm, key: Key, signature: unknown, data: unknown) {
    const [args, bytes] = [argumentsOf(algorithm, key, data), Blob.bytesOf(signature)];
    return timerPromises.setImmediate(
      key.type === 'secret' ? macOf(...args).equals(bytes) : real.verify(...args, bytes),
    );
  },
};
