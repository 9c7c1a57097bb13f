/**
 * The client's side of TLS 1.3 (RFC 8446), for the requests of the kubelet, which checks no certificate. Node's own TLS
 * is asynchronous and takes real randomness, so a run with it would not replay. The keys here are fixed and protect nothing.
 */
import {
  createCipheriv,
  createDecipheriv,
  createECDH,
  createHmac,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  hash,
} from 'node:crypto';

const RECORD = { changeCipher: 20, alert: 21, handshake: 22, data: 23 } as const;
const MESSAGE = { clientHello: 1, serverHello: 2, certificate: 11, certificateRequest: 13, finished: 20 } as const;
const EXTENSION = { groups: 10, signatures: 13, versions: 43, keyShare: 51 } as const;
const ALERT = { close: 0, handshakeFailure: 40, protocolVersion: 70 } as const;
const [TLS_1_2, TLS_1_3, X25519, P_256] = [0x0303, 0x0304, 29, 23];
const SIGNATURES = [0x0403, 0x0503, 0x0603, 0x0804, 0x0805, 0x0806, 0x0807, 0x0401, 0x0501, 0x0601];
const SUITES = [
  { id: 0x1301, cipher: 'aes-128-gcm', keyBytes: 16, sum: 'sha256', sumBytes: 32 },
  { id: 0x1302, cipher: 'aes-256-gcm', keyBytes: 32, sum: 'sha384', sumBytes: 48 },
] as const;
const [HEADER_BYTES, NONCE_BYTES, TAG_BYTES] = [5, 12, 16];
const NOTHING = Buffer.alloc(0);
const FIXED = Buffer.alloc(32, 7);
const X25519_IN_PKCS8 = Buffer.from('302e020100300506032b656e04220420', 'hex');

export class OlderTls extends Error {
  constructor() {
    super('a probe or a hook for a server without TLS 1.3');
  }
}

type Suite = (typeof SUITES)[number];

const shorts = (...values: number[]): Buffer => Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));

function sized(lengthBytes: number, ...parts: Uint8Array[]): Buffer {
  const whole = Buffer.concat([Buffer.alloc(lengthBytes), ...parts]);
  whole.writeUIntBE(whole.length - lengthBytes, 0, lengthBytes);
  return whole;
}

const message = (type: number, ...parts: Buffer[]): Buffer => Buffer.concat([Buffer.of(type), sized(3, ...parts)]);
const entry = (type: number, body: Buffer): Buffer => Buffer.concat([shorts(type), sized(2, body)]);
const headerOf = (type: number, length: number): Buffer => Buffer.of(type, ...shorts(TLS_1_2, length));
const mac = ({ sum }: Suite, key: Buffer, data: Buffer): Buffer => createHmac(sum, key).update(data).digest();

/** HKDF-Expand-Label, for at most one block. */
function expanded(
  suite: Suite,
  secret: Buffer,
  label: string,
  context: Buffer,
  length: number = suite.sumBytes,
): Buffer {
  const info = [shorts(length), sized(1, Buffer.from(`tls13 ${label}`)), sized(1, context), Buffer.of(1)];
  return mac(suite, secret, Buffer.concat(info)).subarray(0, length);
}

/** By the number of a group. */
function keyShares(): Map<number, { readonly own: Buffer; agree(theirs: Buffer): Buffer }> {
  const privateKey = createPrivateKey({ key: Buffer.concat([X25519_IN_PKCS8, FIXED]), format: 'der', type: 'pkcs8' });
  const jwk = createPublicKey(privateKey).export({ format: 'jwk' });
  const agree = (theirs: Buffer): Buffer =>
    diffieHellman({
      privateKey,
      publicKey: createPublicKey({ key: { ...jwk, x: theirs.toString('base64url') }, format: 'jwk' }),
    });
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(FIXED);
  return new Map([
    [X25519, { own: Buffer.from(jwk.x!, 'base64url'), agree }],
    [P_256, { own: curve.getPublicKey(), agree: (theirs) => curve.computeSecret(theirs) }],
  ]);
}

/** The protection of the records of one direction. */
class Traffic {
  readonly secret: Buffer;
  private readonly suite: Suite;
  private count = 0;

  constructor(suite: Suite, secret: Buffer) {
    this.suite = suite;
    this.secret = secret;
  }

  seal(type: number, content: Buffer): Buffer {
    const header = headerOf(RECORD.data, content.length + 1 + TAG_BYTES);
    const cipher = createCipheriv(this.suite.cipher, ...this.nextKeys()).setAAD(header);
    return Buffer.concat([
      header,
      cipher.update(content),
      cipher.update(Buffer.of(type)),
      cipher.final(),
      cipher.getAuthTag(),
    ]);
  }

  open(record: Buffer): [type: number, content: Buffer] {
    const cipher = createDecipheriv(this.suite.cipher, ...this.nextKeys());
    cipher.setAAD(record.subarray(0, HEADER_BYTES)).setAuthTag(record.subarray(-TAG_BYTES));
    const padded = Buffer.concat([cipher.update(record.subarray(HEADER_BYTES, -TAG_BYTES)), cipher.final()]);
    const end = padded.findLastIndex((byte) => byte !== 0);
    return [padded[end]!, padded.subarray(0, end)];
  }

  private nextKeys(): [key: Buffer, nonce: Buffer] {
    const { suite, secret } = this;
    const nonce = expanded(suite, secret, 'iv', NOTHING, NONCE_BYTES);
    nonce.writeInt32BE(nonce.readInt32BE(NONCE_BYTES - 4) ^ this.count++, NONCE_BYTES - 4);
    return [expanded(suite, secret, 'key', NOTHING, suite.keyBytes), nonce];
  }
}

/** Sends one request, as soon as the handshake allows it. */
export class TlsClient {
  /** Whether the server has said that nothing follows. */
  hasEnded = false;
  private readonly request: Buffer;
  private readonly write: (bytes: Buffer) => void;
  private readonly shares = keyShares();
  private readonly transcript: Buffer[] = [];
  private suite: Suite = SUITES[0];
  private secret: Buffer = NOTHING;
  private sending: Traffic | undefined;
  private receiving: Traffic | undefined;
  private records: Buffer = NOTHING;
  private messages: Buffer = NOTHING;

  constructor(request: Buffer, write: (bytes: Buffer) => void) {
    this.request = request;
    this.write = write;
    const extensions = [
      entry(EXTENSION.versions, sized(1, shorts(TLS_1_3))),
      entry(EXTENSION.groups, sized(2, shorts(...this.shares.keys()))),
      entry(EXTENSION.signatures, sized(2, shorts(...SIGNATURES))),
      entry(EXTENSION.keyShare, sized(2, ...Array.from(this.shares, ([group, { own }]) => entry(group, own)))),
    ];
    const offers = [sized(2, shorts(...SUITES.map(({ id }) => id))), sized(1, Buffer.of(0)), sized(2, ...extensions)];
    const hello = message(MESSAGE.clientHello, shorts(TLS_1_2), FIXED, sized(1), ...offers);
    this.transcript.push(hello);
    write(Buffer.concat([headerOf(RECORD.handshake, hello.length), hello]));
  }

  /** Returns the next bytes of the answer. It throws if the server refuses, or sends something else than TLS. */
  read(bytes: Uint8Array): Buffer {
    const answer: Buffer[] = [];
    this.records = Buffer.concat([this.records, bytes]);
    while (this.records.length >= HEADER_BYTES) {
      if (!Object.values<number>(RECORD).includes(this.records[0]!)) throw new Error('the answer is not TLS');
      const length = HEADER_BYTES + this.records.readUInt16BE(3);
      if (this.records.length < length) break;
      const record = this.records.subarray(0, length);
      this.records = this.records.subarray(length);
      const [type, content] =
        record[0] === RECORD.data && this.receiving
          ? this.receiving.open(record)
          : [record[0], record.subarray(HEADER_BYTES)];
      if (type === RECORD.data) answer.push(content);
      else if (type === RECORD.handshake) this.readMessages(content);
      else if (type === RECORD.alert) this.readAlert(content[1]);
    }
    return Buffer.concat(answer);
  }

  private readAlert(code: number | undefined): void {
    const isOlder = this.receiving === undefined && (code === ALERT.protocolVersion || code === ALERT.handshakeFailure);
    this.hasEnded = true;
    if (code !== ALERT.close) throw isOlder ? new OlderTls() : new Error(`the server sent the alert ${code}`);
  }

  private readMessages(content: Buffer): void {
    this.messages = Buffer.concat([this.messages, content]);
    while (this.messages.length >= 4 && this.messages.length >= 4 + this.messages.readUIntBE(1, 3)) {
      const whole = this.messages.subarray(0, 4 + this.messages.readUIntBE(1, 3));
      this.messages = this.messages.subarray(whole.length);
      this.transcript.push(whole);
      if (whole[0] === MESSAGE.serverHello) this.readHello(whole);
      else if (whole[0] === MESSAGE.finished) this.finish();
    }
  }

  /** The suite follows the version, the random bytes and an empty session id. */
  private readHello(hello: Buffer): void {
    const suiteAt = 4 + 2 + 32 + 1;
    const suite = SUITES.find(({ id }) => id === hello.readUInt16BE(suiteAt));
    if (suite === undefined) throw new OlderTls();
    let at = suiteAt + 5;
    while (hello.readUInt16BE(at) !== EXTENSION.keyShare) at += 4 + hello.readUInt16BE(at + 2);
    const theirs = hello.subarray(at + 8, at + 8 + hello.readUInt16BE(at + 6));
    this.suite = suite;
    this.secret = mac(suite, NOTHING, Buffer.alloc(suite.sumBytes));
    this.changeKeys('hs', this.shares.get(hello.readUInt16BE(at + 4))!.agree(theirs));
  }

  private finish(): void {
    const { suite, transcript } = this;
    const ofHandshake = this.sending!;
    this.changeKeys('ap', Buffer.alloc(suite.sumBytes));
    const isAsked = transcript.some(([type]) => type === MESSAGE.certificateRequest);
    const noCertificate = isAsked ? message(MESSAGE.certificate, sized(1), sized(3)) : NOTHING;
    const proof = mac(
      suite,
      expanded(suite, ofHandshake.secret, 'finished', NOTHING),
      this.sumOf([...transcript, noCertificate]),
    );
    this.write(ofHandshake.seal(RECORD.handshake, Buffer.concat([noCertificate, message(MESSAGE.finished, proof)])));
    this.write(this.sending!.seal(RECORD.data, this.request));
  }

  private changeKeys(phase: 'hs' | 'ap', input: Buffer): void {
    const { suite } = this;
    this.secret = mac(suite, expanded(suite, this.secret, 'derived', this.sumOf([])), input);
    [this.sending, this.receiving] = ['c', 's'].map(
      (side) =>
        new Traffic(suite, expanded(suite, this.secret, `${side} ${phase} traffic`, this.sumOf(this.transcript))),
    );
  }

  private sumOf(messages: readonly Buffer[]): Buffer {
    return hash(this.suite.sum, Buffer.concat(messages), 'buffer');
  }
}
