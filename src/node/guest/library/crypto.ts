import real from 'node:crypto';
import { Transform } from 'node:stream';
import { bytesOf } from '../fs/contents.ts';
import { borrowed, coded, completed, refusing } from '../runtime/errors.ts';
import { type Callback, life } from '../runtime/life.ts';
import { deferred, timerPromises } from '../runtime/timers.ts';
import { checkSigningKey, sign, subtleSignatures } from './signatures.ts';

/** 53 bits, as `Math.random` may have. */
export function random(): number {
  return ((life.host.random() >>> 5) * 2 ** 26 + (life.host.random() >>> 6)) / 2 ** 53;
}

const viewOf = (data: unknown): Buffer => (data instanceof ArrayBuffer ? Buffer.from(data) : bytesOf(data));

function fill<Target>(target: Target, offset = 0, size = Infinity): Target {
  const unit = Object(target).BYTES_PER_ELEMENT ?? 1;
  const bytes = viewOf(target).subarray(offset * unit, (offset + size) * unit);
  for (let at = 0, word = 0; at < bytes.length; at++, word >>>= 8) {
    if (at % 4 === 0) word = life.host.random();
    bytes[at] = word;
  }
  return target;
}

function randomUUID(): string {
  const bytes = fill(Buffer.alloc(16));
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

function randomInt(first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second];
  if (!(max > min)) throw coded('ERR_OUT_OF_RANGE', 'The value of "max" is out of range.', RangeError);
  return min + Math.floor(random() * (max - min));
}

const nowOrLater =
  (compute: (...args: never[]) => unknown) =>
  (...args: never[]) =>
    typeof args.at(-1) === 'function' ? deferred(compute)(...args) : compute(...args);

/** Node's hashes and ciphers are streams of the real event loop: ours only lend their arithmetic. */
function streaming(name: `create${'Hash' | 'Hmac' | 'Cipheriv' | 'Decipheriv' | 'Sign' | 'Verify'}`): Callback {
  const wrap = (inner: Record<string, Callback>): Transform => {
    const stream = new Transform({
      transform(bytes, _, done) {
        const result = inner['update']?.(bytes);
        done(null, result === inner ? undefined : result);
      },
      flush: (done) => done(null, (inner['digest'] ?? inner['final'])?.call(inner)),
    });
    for (const method of [
      'update',
      'digest',
      'final',
      'copy',
      'sign',
      'verify',
      'setAAD',
      'getAuthTag',
      'setAuthTag',
      'setAutoPadding',
    ]) {
      if (!(method in inner)) continue;
      Reflect.set(stream, method, (...args: unknown[]) => {
        if (method === 'sign') checkSigningKey(args[0]);
        const result = inner[method]?.(...args);
        if (method === 'copy') return wrap(result as typeof inner);
        return result === inner ? stream : result;
      });
    }
    return stream;
  };
  return (...args) => wrap(Reflect.apply(real[name], undefined, args));
}

const subtle = {
  ...Object.fromEntries(
    'encrypt decrypt generateKey deriveKey deriveBits exportKey wrapKey unwrapKey'
      .split(' ')
      .map((name) => [name, refusing(`crypto.subtle.${name}`)]),
  ),
  ...subtleSignatures,
  async digest(algorithm: string | { name: string }, data: unknown) {
    const hash = real.createHash(Object(algorithm).name ?? algorithm).update(viewOf(data));
    return timerPromises.setImmediate(new Uint8Array(hash.digest()).buffer);
  },
};

export const webcrypto = { subtle, randomUUID, getRandomValues: (target: unknown) => fill(target) };

export function cryptoModule(): object {
  const offered = {
    ...borrowed(
      real,
      'hash getHashes getCiphers timingSafeEqual pbkdf2Sync scryptSync hkdfSync KeyObject createSecretKey createPublicKey createPrivateKey',
    ),
    ...webcrypto,
    webcrypto,
    randomBytes: nowOrLater((size: number) => fill(Buffer.alloc(size))),
    randomInt: nowOrLater(randomInt),
    randomFillSync: fill,
    randomFill: deferred(fill),
    pbkdf2: deferred(real.pbkdf2Sync),
    scrypt: deferred(real.scryptSync),
    sign: nowOrLater(sign),
    verify: nowOrLater(real.verify),
    createSign: streaming('createSign'),
    createVerify: streaming('createVerify'),
    createHash: streaming('createHash'),
    createHmac: streaming('createHmac'),
    createCipheriv: streaming('createCipheriv'),
    createDecipheriv: streaming('createDecipheriv'),
  };
  return completed('node:crypto', offered, real);
}
