import { type Address, type DatagramPort, LOOPBACK } from '../../../../kernel/calls.ts';
import { life } from '../../runtime/life.ts';
import { note } from '../../runtime/sites.ts';
import { unsupported } from '../../runtime/unsupported.ts';
import { glimpse } from '../../trace/glimpse.ts';
import { errno } from '../constants.ts';
import { Handle, Resource, requestClass } from '../resources.ts';
import { describe, destinationOf, familyOf, isUnreachable, plain } from './addresses.ts';
import { buffers } from './stream.ts';

const DATAGRAM_BYTES_MAX = 65_507;
/** Linux's default size of a socket's buffers. It reports twice of what a program sets. */
const BUFFER_BYTES = 212_992;
/** The flags of libuv. */
const [REUSE_ADDRESS, REUSE_PORT] = [4, 256];

const isForMany = (address: string): boolean => /^(22[4-9]|23\d)\.|\.255$|^ff/i.test(address);
const within = (value: number, min: number): number => (value >= min && value <= 255 ? 0 : errno('EINVAL'));

class UDP extends Handle {
  #port: DatagramPort | null = null;
  #address = '0.0.0.0';
  #isIpv6 = false;
  #peer: Address | null = null;
  #isReceiving = false;
  readonly #bufferBytes = [BUFFER_BYTES, BUFFER_BYTES];

  constructor() {
    super('UDPWRAP');
  }

  bind(address: string, port: number, flags: number): number {
    return familyOf(address) === 4 ? this.#bind(address, port, flags) : errno('EINVAL');
  }

  bind6(address: string, port: number, flags: number): number {
    this.#isIpv6 = true;
    return familyOf(address) === 6 ? this.#bind(plain(address), port, flags) : errno('EINVAL');
  }

  connect(address: string, port: number): number {
    if (this.#peer !== null) return errno('EISCONN');
    this.#peer = destinationOf(address, port);
    return 0;
  }

  connect6(address: string, port: number): number {
    return UDP.prototype.connect.call(this, address, port);
  }

  disconnect(): number {
    this.#peer = null;
    return 0;
  }

  /** Returns one more than the count of bytes when they were sent at once, as here they always are. */
  send(_: Resource, parts: ArrayBufferView[], __: number, port: number | boolean, address: string): number {
    if (typeof port === 'number' && familyOf(address) === 0) return errno('EINVAL');
    if (typeof port === 'number' && isForMany(address)) unsupported('broadcast and multicast');
    const to = typeof port === 'number' ? destinationOf(address, port) : this.#peer;
    const bytes = buffers().concat(parts.map((part) => new Uint8Array(part.buffer, part.byteOffset, part.byteLength)));
    if (to === null) return errno('EDESTADDRREQ');
    if (isUnreachable(to.address)) return errno('ENETUNREACH');
    if (bytes.length > DATAGRAM_BYTES_MAX) return errno('EMSGSIZE');
    const quoted = life.host.isRecording ? glimpse(bytes) : '';
    note(() => `sends to ${to.address}:${to.port} ${quoted}`, undefined, { type: 'message', quoted });
    this.#port?.send(to, bytes, to === this.#peer ? () => this.#refusedBy(to) : undefined);
    return bytes.length + 1;
  }

  send6(...args: Parameters<UDP['send']>): number {
    return UDP.prototype.send.apply(this, args);
  }

  recvStart(): number {
    this.setActive((this.#isReceiving = true));
    return 0;
  }

  recvStop(): number {
    this.setActive((this.#isReceiving = false));
    return 0;
  }

  getsockname(into: object): number {
    if (this.#port === null) return errno('EBADF');
    const route = this.#peer?.address.startsWith('127.') ? LOOPBACK : life.host.address;
    const address = this.#peer !== null && this.#address === '0.0.0.0' ? route : this.#address;
    return describe(into, { address, port: this.#port.port }, this.#isIpv6);
  }

  getpeername(into: object): number {
    return this.#peer === null ? errno('ENOTCONN') : describe(into, this.#peer, this.#isIpv6);
  }

  bufferSize(bytes: number, isForReceiving: boolean, failure: object): number | undefined {
    const code = this.#port === null ? 'EBADF' : bytes >= 2 ** 31 ? 'EINVAL' : '';
    if (code === '' && bytes > 0) this.#bufferBytes[Number(isForReceiving)] = 2 * bytes;
    if (code === '') return this.#bufferBytes[Number(isForReceiving)];
    const message = code === 'EBADF' ? 'bad file descriptor' : 'invalid argument';
    Object.assign(failure, {
      errno: errno(code),
      code,
      message,
      syscall: `uv_${isForReceiving ? 'recv' : 'send'}_buffer_size`,
    });
    return undefined;
  }

  setBroadcast(): number {
    return this.#port === null ? errno('EBADF') : 0;
  }

  setMulticastLoopback(): number {
    return this.setBroadcast();
  }

  setTTL(hops: number): number {
    return within(hops, 1) || this.setBroadcast();
  }

  setMulticastTTL(hops: number): number {
    return within(hops, -1) || this.setBroadcast();
  }

  getSendQueueSize(): number {
    return 0;
  }

  getSendQueueCount(): number {
    return 0;
  }

  open(): never {
    return unsupported('a socket on a given file descriptor');
  }

  protected override release(): void {
    this.#port?.close();
  }

  #refusedBy(peer: Address): void {
    if (this.#isReceiving && this.#peer === peer) Resource.call(this, 'onmessage', errno('ECONNREFUSED'), this);
  }

  #bind(address: string, port: number, flags: number): number {
    const isShared = (flags & (REUSE_ADDRESS | REUSE_PORT)) !== 0;
    const bound = life.host.bind({ address, port: Number(port), isShared }, (from, bytes) => {
      const peer = this.#peer;
      if (!this.#isReceiving || (peer !== null && (peer.port !== from.port || peer.address !== from.address))) return;
      const sender = {};
      describe(sender, from, this.#isIpv6);
      Resource.call(this, 'onmessage', bytes.length, this, buffers().from(new Uint8Array(bytes).buffer), sender);
    });
    if (typeof bound === 'string') return errno(bound);
    this.#port = bound;
    this.#address = address;
    return 0;
  }
}

const MULTICAST =
  'setMulticastInterface addMembership dropMembership addSourceSpecificMembership dropSourceSpecificMembership';
for (const name of MULTICAST.split(' ')) UDP.prototype[name] = () => unsupported('broadcast and multicast');

export const udpBinding = (): object => ({
  UDP,
  SendWrap: requestClass('UDPSENDWRAP'),
  constants: { UV_UDP_IPV6ONLY: 1, UV_UDP_REUSEPORT: REUSE_PORT },
});
