import type { Argon2Input } from '../../sources.ts';
import { life } from '../runtime/life.ts';
import { builtin, sources } from './files.ts';

/** Stand-ins for the native parts of the packages bcrypt and argon2. They compute the true hashes. */

type Callback = (error: Error | undefined, result?: unknown) => void;

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const BCRYPT_BASE64 = './ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';
const SALT = /^\$2[aby]?\$(\d\d)\$[./A-Za-z0-9]{22}/;

/** The addons work in Node's thread pool. The cheapest job of the simulated pool gives the same freedom of timing. */
function inPool(work: () => unknown, callback: Callback): void {
  builtin('crypto').pbkdf2('', '', 1, 1, 'sha1', () => {
    let result: unknown;
    try {
      result = work();
    } catch (error) {
      return callback(error as Error);
    }
    callback(undefined, result);
  });
}

/**
 * Hashing can be a third of a run. Seeds that share a boot therefore share their salts too, so that each hash is computed
 * once. Within a run all salts still differ.
 */
function makeSalt(minor: string, rounds: number, random: Buffer): string {
  const bytes: Buffer = builtin('buffer').Buffer.from(random);
  for (let at = 0; at + 4 <= bytes.length; at += 4)
    bytes.writeUInt32LE((life.host.sharedRandom() ?? bytes.readUInt32LE(at)) >>> 0, at);
  const digits = [...bytes.toString('base64').replace(/=+$/, '')].map((digit) => BCRYPT_BASE64[BASE64.indexOf(digit)]);
  return `$2${minor}$${String(Math.min(Math.max(Math.trunc(rounds), 4), 31)).padStart(2, '0')}$${digits.join('')}`;
}

function encrypt(data: string | Buffer, salt: string): string {
  if (!SALT.test(salt)) throw new Error('Invalid salt. Salt must be in the form of: $Vers$log2(NumRounds)$saltvalue');
  return sources.hashers.bcrypt(String(data), salt);
}

const compare = (data: string | Buffer, hash: string): boolean => SALT.test(hash) && encrypt(data, hash) === hash;

export const bcryptAddon = () => ({
  gen_salt_sync: makeSalt,
  encrypt_sync: encrypt,
  compare_sync: compare,
  gen_salt: (minor: string, rounds: number, bytes: Buffer, done: Callback) =>
    inPool(() => makeSalt(minor, rounds, bytes), done),
  encrypt: (data: string, salt: string, done: Callback) => inPool(() => encrypt(data, salt), done),
  compare: (data: string, hash: string, done: Callback) => inPool(() => compare(data, hash), done),
  get_rounds(hash: string): number {
    const rounds = /^\$2[aby]?\$(\d\d)\$/.exec(hash)?.[1];
    if (rounds === undefined) throw new Error('invalid hash provided');
    return Number(rounds);
  },
});

function argon2(input: Argon2Input): Buffer {
  try {
    return Buffer.from(sources.hashers.argon2(input));
  } catch (error) {
    // The error was made outside the realm.
    throw new Error((error as Error).message);
  }
}

/** The options of the addon before argon2 0.40, which also took a callback. */
interface FormerOptions extends Pick<Argon2Input, 'hashLength' | 'type' | 'version' | 'secret'> {
  readonly memoryCost: number;
  readonly timeCost: number;
  readonly parallelism: number;
  readonly associatedData?: Uint8Array;
}

export const argon2Addon = () => ({
  // Up to argon2 0.27, the package takes these from its addon.
  types: { argon2d: 0, argon2i: 1, argon2id: 2 },
  names: ['argon2d', 'argon2i', 'argon2id'],
  version: 0x13,
  limits: {},
  hash(input: Argon2Input | Uint8Array, salt?: Uint8Array, options?: FormerOptions, done?: Callback): unknown {
    if (options === undefined) {
      return new Promise((resolve, reject) =>
        inPool(
          () => argon2(input as Argon2Input),
          (error, hash) => (error ? reject(error) : resolve(hash)),
        ),
      );
    }
    const { memoryCost: m, timeCost: t, parallelism: p, associatedData: data = new Uint8Array(0) } = options;
    return inPool(() => argon2({ ...options, m, t, p, data, password: input as Uint8Array, salt: salt! }), done!);
  },
});

/** Stands for node-gyp-build, which returns the addon, and for node-pre-gyp, which returns its path. */
export const finderOf = (id: string, addon: () => object) => Object.assign(() => addon(), { find: () => id });
