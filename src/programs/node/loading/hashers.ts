import crypto from 'node:crypto';
import type { Argon2Input, Hashers } from '../sources.ts';
import { library } from './libraries.ts';

const KINDS = ['argon2d', 'argon2i', 'argon2id'] as const;
/** The version of Argon2 that OpenSSL computes. */
const ARGON2_VERSION = 0x13;
const BCRYPT_SALT_LENGTH = 29;
const REMEMBERED_MAX = 10_000;

const remembered = new Map<string, unknown>();

/** A password hash is slow on purpose, and runs check the same passwords again and again. */
function once<Result>(input: unknown, compute: () => Result): Result {
  const key = JSON.stringify(input, (_, value) => (ArrayBuffer.isView(value) ? [...(value as Uint8Array)] : value));
  if (remembered.size >= REMEMBERED_MAX) remembered.clear();
  if (!remembered.has(key)) remembered.set(key, compute());
  return remembered.get(key) as Result;
}

function argon2({ password, salt, secret, data, hashLength, m, t, p, type, version }: Argon2Input): Uint8Array {
  const kind = KINDS[type]!;
  // Node computes the present version of Argon2 many times faster than JavaScript does.
  if (version === ARGON2_VERSION) {
    const cost = { parallelism: p, memory: m, passes: t };
    return crypto.argon2Sync(kind, {
      ...cost,
      message: password,
      nonce: salt,
      tagLength: hashLength,
      secret,
      associatedData: data,
    });
  }
  // The library does not recognise the buffers of another realm.
  const own = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes);
  const optional = { ...(secret?.length && { key: own(secret) }), ...(data?.length && { personalization: own(data) }) };
  return library('@noble/hashes/argon2.js')[kind](own(password), own(salt), {
    m,
    t,
    p,
    version,
    dkLen: hashLength,
    ...optional,
  });
}

/** The true hashes, so that those in a user's fixtures match. */
export const HASHERS: Hashers = {
  // A hash starts with its salt, so checking a password finds the result of hashing it.
  bcrypt: (password, salt) =>
    once([password, salt.slice(0, BCRYPT_SALT_LENGTH)], () => library('bcryptjs').hashSync(password, salt)),
  argon2: (input) => once(input, () => argon2(input)),
};
