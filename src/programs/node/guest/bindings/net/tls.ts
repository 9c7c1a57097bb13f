import { coded } from '../../runtime/errors.ts';
import { life } from '../../runtime/life.ts';
import { loop } from '../../runtime/loop.ts';
import { here } from '../../runtime/sites.ts';
import { unsupported } from '../../runtime/unsupported.ts';
import { latin1 } from '../../trace/glimpse.ts';
import { errno } from '../constants.ts';
import { ownerOf, Resource } from '../resources.ts';
import { Connection } from './connection.ts';
import { buffers, Stream, WAITS } from './stream.ts';

/**
 * TLS without cryptography, below Node's own `node:tls`. The handshake is one line in each direction, and plain bytes
 * follow. Every certificate is accepted.
 */

const GREETING = 'FIREDRILL-TLS';
const NEWLINE = 10;

interface Greeting {
  readonly servername?: string | undefined;
  readonly protocols?: readonly string[];
}

const nothing = (): void => {};

/** Takes keys and certificates, and looks at none of them. */
export class SecureContext {
  getMinProto = (): number => 0x0303;
  getMaxProto = (): number => 0x0304;
  getTicketKeys = (): Uint8Array => buffers().alloc(48);
  getCertificate = (): null => null;
  getIssuer = (): null => null;
}

const SETTINGS = `init setOptions addCACert setCert setKey setCipherSuites setCiphers setMinProto setMaxProto addRootCerts useOwnCA
  setAllowPartialTrustChain setCertificateCompression setSigalgs setECDHCurve setDHParam addCRL setSessionIdContext loadPKCS12
  setTicketKeys enableTicketKeyCallback setSessionTimeout close`;
for (const name of SETTINGS.split(/\s+/)) Reflect.set(SecureContext.prototype, name, nothing);

class TLSWrap extends Stream {
  readonly #below: Stream;
  readonly #isServer: boolean;
  /** What has arrived of the peer's greeting; null once it is whole. */
  #heard: string | null = '';
  #servername: string | undefined;
  #protocols: readonly string[] = [];
  #protocol: string | undefined;
  /** Writes and the end, which wait for the handshake. */
  #waiting: ((status: number) => void)[] = [];

  constructor(below: Stream, isServer: boolean) {
    super('TLSWRAP');
    life.handles.delete(this);
    this.#below = below;
    this.#isServer = isServer;
    below.reader = (read) => this.receive(read);
    if (below instanceof Connection) below.isTraced = false;
  }

  get writeQueueSize(): number {
    return this.#below['writeQueueSize'] ?? 0;
  }

  get fd(): number {
    return this.#below['fd'] ?? -1;
  }

  start(): void {
    this.#greet('hello', { servername: this.#servername, protocols: this.#protocols });
  }

  receive(read: Uint8Array | number): void {
    if (this.#heard !== null && typeof read !== 'number') {
      const end = read.indexOf(NEWLINE);
      const line = this.#heard + latin1(read.subarray(0, end < 0 ? 4_096 : end));
      this.#heard = line;
      if (!line.startsWith(GREETING) && !GREETING.startsWith(line)) this.#failOnPlainText();
      else if (end >= 0) this.#onGreeting(JSON.parse(line.slice(line.indexOf('{'))), read.subarray(end + 1));
      return;
    }
    for (let rest = this.emitRead(read); rest !== null;) rest = this.emitRead(rest);
  }

  send(bytes: Uint8Array, done: (status: number) => void): number {
    if (life.host.isRecording && this.#below instanceof Connection) this.#below.trace(bytes, here());
    if (this.#heard === null) return this.#below.send(bytes, done);
    this.#waiting.push((failure) => {
      const status = failure || this.#below.send(bytes, done);
      if (status !== WAITS) loop.finished.push(() => done(status));
    });
    return WAITS;
  }

  finish(done: (status: number) => void): number {
    if (this.#heard === null) return this.#below.finish(done);
    this.#waiting.push((failure) => {
      const status = failure || this.#below.finish(done);
      if (status !== 0) loop.finished.push(() => done(status));
    });
    return 0;
  }

  readStart(): number {
    return this.#below.readStart();
  }

  readStop(): number {
    return this.#below.readStop();
  }

  destroySSL(): void {
    for (const action of this.#waiting.splice(0)) action(errno('ECANCELED'));
  }

  setServername(name: string): void {
    this.#servername = name;
  }

  getServername(): string | false {
    return this.#servername ?? false;
  }

  /** Each name is preceded by its length. */
  setALPNProtocols(list: Uint8Array): void {
    const names: string[] = [];
    for (let at = 0; at < list.length; at += 1 + list[at]!)
      names.push(latin1(list.subarray(at + 1, at + 1 + list[at]!)));
    // HTTP/2 is not simulated, so a peer that could do without it must not choose it.
    this.#protocols = names.length > 1 ? names.filter((name) => name !== 'h2') : names;
  }

  getALPNNegotiatedProtocol(): string | false {
    return this.#protocol ?? false;
  }

  /** The server seems to have a certificate for the name or address that the client asked for. */
  getPeerCertificate(): object {
    if (this.#isServer) return {};
    const owner = ownerOf(this);
    // A client that upgrades a socket, as for STARTTLS, names the host only in the options of `tls.connect`.
    const options = Object.getOwnPropertySymbols(owner).find(({ description }) => description === 'connect-options');
    const asked = [this.#servername, owner._host, owner._parent?._host, owner.remoteAddress, 'localhost'];
    const host = options && owner[options]?.host;
    const names = (asked.includes(host) ? asked : [...asked, host]).filter(Boolean);
    const entries = names.map((name) => `${/^[\d.]+$|:/.test(name) ? 'IP Address' : 'DNS'}:${name}`);
    return { subject: { CN: names[0] }, issuer: { CN: 'firedrill' }, subjectaltname: entries.join(', ') };
  }

  getCertificate = (): object => ({});
  getEphemeralKeyInfo = (): object => ({});
  getProtocol = (): string => 'TLSv1.3';
  getCipher = (): object => ({
    name: 'TLS_AES_256_GCM_SHA384',
    standardName: 'TLS_AES_256_GCM_SHA384',
    version: 'TLSv1.3',
  });
  getSharedSigalgs = (): string[] => [];
  verifyError = (): null => null;
  isSessionReused = (): boolean => false;
  hasPeerCertificate = (): boolean => true;
  setMaxSendFragment = (): number => 1;

  #greet(word: string, greeting: Greeting): void {
    this.#below.send(buffers().from(`${GREETING} ${word} ${JSON.stringify(greeting)}\n`), nothing);
  }

  #onGreeting({ servername, protocols = [] }: Greeting, rest: Uint8Array): void {
    this.#heard = null;
    this.#protocol = this.#protocols.find((name) => protocols.includes(name));
    if (this.#isServer) {
      this.#servername = servername;
      this.#greet('accept', { protocols: this.#protocol === undefined ? [] : [this.#protocol] });
    }
    for (const action of this.#waiting.splice(0)) action(0);
    Resource.call(this, 'onhandshakedone');
    if (rest.length > 0) this.receive(rest);
  }

  #failOnPlainText(): void {
    const error = coded('ERR_SSL_WRONG_VERSION_NUMBER', 'SSL routines: wrong version number');
    Resource.call(this, 'onerror', Object.assign(error, { library: 'SSL routines', reason: 'wrong version number' }));
  }
}

const WITHOUT_EFFECT = `setVerifyMode enableTrace enableKeylogCallback enableSessionCallbacks enableCertCb getSession setSession
  getTLSTicket getFinished getPeerFinished requestOCSP setKeyCert writesIssuedByPrevListenerDone getPeerX509Certificate
  getX509Certificate`;
for (const name of WITHOUT_EFFECT.split(/\s+/)) TLSWrap.prototype[name] = nothing;
for (const name of ['renegotiate', 'exportKeyingMaterial', 'enableALPNCb', 'enablePskCallback'])
  TLSWrap.prototype[name] = () => unsupported(`${name} of TLS`);

export const tlsBinding = (): object => ({
  TLSWrap,
  wrap: (below: Stream, _: SecureContext, isServer: boolean) => new TLSWrap(below, isServer),
});
