import type { Internal } from '../../../outside.ts';
import { outside } from '../../outside.ts';
import { adopt, adoptError, adopting } from '../../runtime/adopt.ts';
import { unsupported } from '../../runtime/unsupported.ts';
import { buffers } from '../net/stream.ts';
import { SecureContext } from '../net/tls.ts';
import { type CryptoResult, jobClass } from './jobs.ts';
import { fillRandom, randomBytes } from './seeded.ts';
import { seededSignature } from './signatures.ts';

/** The binding below `node:crypto`: the real OpenSSL for what is a function of its arguments, and the seed for the rest. */

/** Members that would take randomness from the real machine, or change the real process. */
const UNSUPPORTED =
  /GenJob$|^(RandomPrimeJob|KEMEncapsulateJob|setEngine|setFipsCrypto|parsePKCS12|resetRootCertStore)$/;
/** Members that only Node's start calls, or that read the certificates of the real machine. */
const IDLE =
  /^(setupFipsIndicatorChannel|startLoadingCertificatesOffThread|get(System|Extra)CACertificates|getUserRootCertificates)$/;
const NO_PADDING = 3;

const real = (): Internal => outside.binding('crypto');
const prototypes = new Map<object, object>();

/** A prototype for native objects whose methods give results and errors of this realm. */
function ownPrototype(native: Internal): Internal {
  if (!prototypes.has(native)) {
    const methods = Object.entries(Object.getOwnPropertyDescriptors(native)).flatMap(([name, { value }]) =>
      typeof value === 'function' && name !== 'constructor' ? [[name, adopting(value, own)]] : [],
    );
    prototypes.set(native, Object.assign(Object.create(native), Object.fromEntries(methods)));
  }
  return prototypes.get(native);
}

/** As {@link adopt}, and also for the handles of keys and certificates. */
function own(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const native = Object.getPrototypeOf(value);
  const isHandle =
    value instanceof outside.global.Object && /^(KeyObjectHandle|X509\w*)$/.test(native.constructor.name);
  return isHandle && Object.hasOwn(native, 'constructor')
    ? Object.setPrototypeOf(value, ownPrototype(native))
    : adopt(value);
}

function ownClass(Native: Internal): Internal {
  const prototype = ownPrototype(Native.prototype);
  const construct = adopting((...args: unknown[]) => Object.setPrototypeOf(new Native(...args), prototype));
  return Object.assign(construct, { prototype });
}

function realWork(name: string, args: unknown[]): () => CryptoResult {
  const job = adopting(() => new (real()[name])(real().kCryptoJobSync, ...args))();
  const run = adopting(
    () => job.run(),
    (outcome) => outcome,
  );
  return () => {
    const [error, result] = run();
    return [adoptError(error), own(result)];
  };
}

/** Node names a key by five arguments. */
const KEY_ARGUMENTS = 5;
const viewOf = (data: Internal): Uint8Array =>
  ArrayBuffer.isView(data) ? new Uint8Array(data.buffer, data.byteOffset, data.byteLength) : new Uint8Array(data);

function signWork(args: Internal[]): () => CryptoResult {
  const work = realWork('SignJob', args);
  const [mode, ...rest] = args;
  const [data, hash, saltBytes, padding, encoding] = rest.slice(KEY_ARGUMENTS);
  return () => {
    const [error, result] = work();
    if (error || mode !== real().kSignJobModeSign) return [error, result];
    const signing = {
      key: rest.slice(0, KEY_ARGUMENTS),
      data: viewOf(data),
      hash: hash ?? undefined,
      saltBytes,
      padding,
      encoding,
    };
    const seeded = seededSignature(signing);
    return [undefined, seeded === null ? result : new Uint8Array(seeded).buffer];
  };
}

function signClass(Real: Internal): object {
  return class Sign {
    readonly #real = new Real();
    readonly #parts: Uint8Array[] = [];
    #hash = '';

    init(hash: string): void {
      this.#real.init((this.#hash = hash));
    }

    update(data: Internal, encoding: BufferEncoding): void {
      this.#real.update(data, encoding);
      const bytes =
        typeof data === 'string'
          ? buffers().from(data, buffers().isEncoding(encoding) ? encoding : 'utf8')
          : viewOf(data);
      this.#parts.push(new Uint8Array(bytes));
    }

    sign(...args: Internal[]): unknown {
      const signature = this.#real.sign(...args);
      const [padding, saltBytes, encoding] = args.slice(KEY_ARGUMENTS);
      const [key, data] = [args.slice(0, KEY_ARGUMENTS), buffers().concat(this.#parts)];
      return seededSignature({ key, data, hash: this.#hash, padding, saltBytes, encoding }) ?? signature;
    }
  };
}

/** The real binding would register these classes for the whole process, so the realm has its own. */
function keyClasses(): object {
  const [ofKeyObjects, ofCryptoKeys] = [new WeakMap<object, unknown[]>(), new WeakMap<object, unknown[]>()];
  const nativeClass =
    (slots: WeakMap<object, unknown[]>, slotsOf: (...args: Internal[]) => unknown[]) => (derive: Internal) =>
      derive(function construct(this: object, handle: Internal, ...rest: unknown[]) {
        if (handle?.getKeyType !== undefined) slots.set(this, slotsOf(handle, ...rest));
      });
  const reader = (slots: WeakMap<object, unknown[]>) => (key: object) => {
    if (!slots.has(key)) throw Object.assign(new TypeError('Illegal invocation'), { code: 'ERR_INVALID_THIS' });
    return slots.get(key);
  };
  return {
    createNativeKeyObjectClass: nativeClass(ofKeyObjects, (handle) => [handle.getKeyType(), handle]),
    createCryptoKeyClass: nativeClass(ofCryptoKeys, (handle, algorithm, uses, extractable, ...more) => [
      ...[handle.getKeyType(), extractable, algorithm, uses, handle],
      ...more,
    ]),
    getKeyObjectSlots: reader(ofKeyObjects),
    getCryptoKeySlots: reader(ofCryptoKeys),
    isKeyObject: (key: object) => ofKeyObjects.has(key),
    isCryptoKey: (key: object) => ofCryptoKeys.has(key),
  };
}

function memberOf(name: string, value: Internal): unknown {
  if (typeof value !== 'function') return value;
  if (IDLE.test(name)) return () => [];
  if (UNSUPPORTED.test(name) || name === 'createX509CertificateClass') {
    return function denied() {
      unsupported(`${name} of node:crypto`);
    };
  }
  if (name.endsWith('Job')) return jobClass(name, (args) => realWork(name, args));
  return /^[A-Z]/.test(name) && name !== 'ECDHConvertKey' ? ownClass(value) : adopting(value, own);
}

function seedExchanges({ ECDH, DiffieHellman, DiffieHellmanGroup }: Internal): void {
  const { generateKeys: anyPoint } = ECDH.prototype;
  ECDH.prototype.generateKeys = function (this: Internal): void {
    anyPoint.call(this);
    // The compressed form of a point has one byte more than a coordinate. One less is always below the group's order.
    this.setPrivateKey(randomBytes(this.getPublicKey(2).length - 2));
  };
  const { generateKeys } = DiffieHellman.prototype;
  DiffieHellman.prototype.generateKeys = function (this: Internal): unknown {
    try {
      this.getPrivateKey();
    } catch {
      this.setPrivateKey(randomBytes(32));
    }
    return generateKeys.call(this);
  };
  DiffieHellmanGroup.prototype.generateKeys = () => unsupported('generating keys of a predefined Diffie-Hellman group');
}

export function cryptoBinding(): object {
  const members: Internal = Object.fromEntries(
    Object.entries(real()).map(([name, value]) => [name, memberOf(name, value)]),
  );
  const { publicEncrypt } = members;
  const randomPadding = (): never => unsupported('RSA encryption, whose padding is random,');
  seedExchanges(members);
  return {
    ...members,
    ...keyClasses(),
    SecureContext,
    Sign: signClass(members.Sign),
    SignJob: jobClass('SignJob', signWork),
    RandomBytesJob: jobClass('RandomBytesJob', ([target, offset, size]) => () => [
      undefined,
      fillRandom(target, offset, size),
    ]),
    RSACipherJob: jobClass('RSACipherJob', (args) =>
      args[0] === real().kWebCryptoCipherEncrypt ? randomPadding() : realWork('RSACipherJob', args),
    ),
    publicEncrypt: (...args: unknown[]) =>
      args[KEY_ARGUMENTS + 1] === NO_PADDING ? publicEncrypt(...args) : randomPadding(),
    randomFillSync: fillRandom,
    secureBuffer: (size: number) => new Uint8Array(size),
  };
}
