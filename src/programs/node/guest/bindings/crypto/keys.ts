import type { Internal } from '../../../outside.ts';
import { required } from '../../library/library.ts';
import { unsupported } from '../../runtime/unsupported.ts';
import { buffers } from '../net/stream.ts';
import { inPool, Resource } from '../resources.ts';
import { bytesOf, crypto, curveOf, inverse, numberOf, randomBytes, randomPoint } from './seeded.ts';

/** Keys that are generated from the seed. */

/** What precedes the random bytes of such a key in PKCS #8 (RFC 8410), and their count. */
const RAW_KEYS: Readonly<Record<string, readonly [string, number]>> = {
  x25519: ['302e020100300506032b656e04220420', 32],
  x448: ['3046020100300506032b656f043a0438', 56],
  ed25519: ['302e020100300506032b657004220420', 32],
  ed448: ['3047020100300506032b6571043b0439', 57],
};
/** Round figures of our own for the time that a thread needs. */
const [RSA_US, OTHER_US] = [80_000, 200];

const base64 = (number: bigint, size = 0): string => bytesOf(number, size).toString('base64url');

function randomPrime(bits: number, exponent: bigint): bigint {
  const drawn = BigInt.asUintN(bits, numberOf(randomBytes(Math.ceil(bits / 8))));
  let candidate = drawn | (3n << BigInt(bits - 2)) | 1n;
  while (candidate % exponent === 1n || !crypto().checkPrimeSync(candidate)) candidate += 2n;
  return candidate;
}

function rsaKey({ modulusLength, publicExponent = 65_537 }: Internal): object {
  required('internal/validators').validateUint32(modulusLength, 'options.modulusLength');
  const e = BigInt(publicExponent);
  const [p, q] = [randomPrime(Math.ceil(modulusLength / 2), e), randomPrime(modulusLength >> 1, e)];
  const d = inverse(e, (p - 1n) * (q - 1n));
  const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p) };
  return { kty: 'RSA', ...Object.fromEntries(Object.entries(numbers).map(([name, each]) => [name, base64(each)])) };
}

function ecKey({ namedCurve }: Internal): object {
  required('internal/validators').validateString(namedCurve, 'options.namedCurve');
  const curve = curveOf(namedCurve);
  const [d, x, y] = randomPoint(curve);
  return {
    kty: 'EC',
    crv: curve.names[0],
    d: base64(d, curve.size),
    x: x.toString('base64url'),
    y: y.toString('base64url'),
  };
}

function privateKeyOf(type: string, options: Internal): Internal {
  const { createPrivateKey } = crypto();
  if (type === 'rsa' || type === 'ec')
    return createPrivateKey({ key: (type === 'ec' ? ecKey : rsaKey)(options), format: 'jwk' });
  const [prefix, size] = RAW_KEYS[type] ?? unsupported(`generating a key of type ${type}`);
  const key = buffers().concat([buffers().from(prefix, 'hex'), randomBytes(size)]);
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

function generateKeyPairSync(type: string, options: Internal = {}): Internal {
  const { publicKeyEncoding, privateKeyEncoding } = options;
  // The salt of the encryption would come from the real machine.
  if (privateKeyEncoding?.cipher) unsupported('encrypting a private key');
  const privateKey = privateKeyOf(type, options);
  const publicKey = crypto().createPublicKey(privateKey);
  return {
    publicKey: publicKeyEncoding ? publicKey.export(publicKeyEncoding) : publicKey,
    privateKey: privateKeyEncoding ? privateKey.export(privateKeyEncoding) : privateKey,
  };
}

function generateKeySync(type: string, options: Internal): Internal {
  const { validateInteger, validateOneOf } = required('internal/validators');
  validateOneOf(type, 'type', ['hmac', 'aes']);
  if (type === 'aes') validateOneOf(options?.length, 'options.length', [128, 192, 256]);
  else validateInteger(options?.length, 'options.length', 8, 2 ** 31 - 1);
  return crypto().createSecretKey(randomBytes(options.length >> 3));
}

function calledBack(generate: Internal, resultsOf: (made: Internal) => unknown[]) {
  return (type: string, ...rest: Internal[]): void => {
    const callback = rest.pop();
    required('internal/validators').validateFunction(callback, 'callback');
    const [job, results] = [new Resource('KEYGENREQUEST'), resultsOf(generate(type, rest[0]))];
    inPool(type === 'rsa' ? RSA_US : OTHER_US, () => Resource.call(job, callback, null, ...results));
  };
}

export function amendKeygen(exports: Internal): void {
  const generateKeyPair = calledBack(generateKeyPairSync, ({ publicKey, privateKey }) => [publicKey, privateKey]);
  Reflect.set(generateKeyPair, required('internal/util').customPromisifyArgs, ['publicKey', 'privateKey']);
  const generateKey = calledBack(generateKeySync, (key) => [key]);
  Object.assign(exports, { generateKeyPair, generateKeyPairSync, generateKey, generateKeySync });
}

const PUBLIC_USES = ['verify', 'encrypt', 'wrapKey'];
const poolWork = (costUs: number): Promise<void> => new Promise((resolve) => inPool(costUs, resolve));

/** `crypto.subtle.generateKey` imports what is generated here, which also checks its arguments. */
async function generateWebKey(this: Internal, given: Internal, extractable: boolean, uses: string[]): Promise<unknown> {
  const algorithm = typeof given === 'string' ? { name: given } : given;
  const name = String(algorithm?.name).toLowerCase();
  await poolWork(name.startsWith('rsa') ? RSA_US : OTHER_US);
  if (name === 'hmac' || name.startsWith('aes-')) {
    const blockBits = /384|512/.test(algorithm.hash?.name ?? algorithm.hash) ? 1_024 : 512;
    return this.importKey('raw', randomBytes((algorithm.length ?? blockBits) >> 3), algorithm, extractable, uses);
  }
  const publicExponent = algorithm?.publicExponent && numberOf(buffers().from(algorithm.publicExponent));
  const type = /^(rsa|ec(?=d))/.exec(name)?.[0] ?? name;
  const { publicKey, privateKey } = generateKeyPairSync(type, { ...algorithm, publicExponent });
  const imported = (key: Internal, format: string, isPublic: boolean) => {
    const own = uses.filter((use) => PUBLIC_USES.includes(use) === isPublic);
    return this.importKey(format, key.export({ type: format, format: 'der' }), algorithm, isPublic || extractable, own);
  };
  return { publicKey: await imported(publicKey, 'spki', true), privateKey: await imported(privateKey, 'pkcs8', false) };
}

export function amendWebCrypto({ SubtleCrypto }: Internal): void {
  SubtleCrypto.prototype.generateKey = generateWebKey;
}
