import type { Address, Bound } from '../../../../kernel/calls.ts';
import { type Callback, life, perLife } from '../../runtime/life.ts';
import { unsupported } from '../../runtime/unsupported.ts';
import { errno } from '../constants.ts';
import { absolute } from '../fs/calls.ts';
import { Resource, requestClass } from '../resources.ts';
import { describe, destinationOf, familyOf, plain } from './addresses.ts';
import { Connection } from './connection.ts';

/** TCP and Unix sockets, as `node:net` expects them from libuv. */

const IPV6_ONLY = 1;
const REUSE_PORT = 2;
const SERVER = 1;
/** Descriptors of sockets are only shown. They are numbered apart from those of files. */
const descriptors = perLife(() => ({ next: 1_000 }));

abstract class Socket extends Connection {
  protected bound: Address | null = null;
  #listener: Bound | null = null;
  readonly #fd = descriptors().next++;

  protected abstract accepted(): Socket;

  get fd(): number {
    return this.isClosed || (this.end === null && this.bound === null) ? -1 : this.#fd;
  }

  open(): never {
    return unsupported('a socket on a given file descriptor');
  }

  listen(): number {
    if (this.#listener !== null) return 0;
    const at = this.bound ?? { address: '0.0.0.0', port: 0 };
    const listener = life.host.listen(at, (end) => {
      const socket = this.accepted();
      return { ...socket.attach(end), onOpen: () => Resource.call(this, 'onconnection', 0, socket) };
    });
    if (typeof listener === 'string') return errno(listener);
    this.#listener = listener;
    this.bound = { ...at, port: listener.port };
    this.setActive(true);
    return 0;
  }

  protected override release(): void {
    this.#listener?.close();
    super.release();
  }
}

class TCP extends Socket {
  #isIpv6 = false;
  #typeOfService = 0;

  constructor(type: number) {
    super(type === SERVER ? 'TCPSERVERWRAP' : 'TCPWRAP');
  }

  bind(address: string, port = 0, flags = 0): number {
    if (flags & REUSE_PORT) unsupported('the option reusePort');
    return familyOf(address) === 4 ? this.#bind(address, port) : errno('EINVAL');
  }

  bind6(address: string, port = 0, flags = 0): number {
    if (flags & REUSE_PORT) unsupported('the option reusePort');
    if (familyOf(address) !== 6) return errno('EINVAL');
    this.#isIpv6 = true;
    // The host's only address of IPv6 is that of loopback.
    return this.#bind(flags & IPV6_ONLY && plain(address) === '::' ? '::1' : plain(address), port);
  }

  connect(request: Resource, address: string, port: number): number {
    if (familyOf(address) === 0) return errno('EINVAL');
    return this.dial(request, destinationOf(address, port), this.bound?.port || undefined);
  }

  connect6(request: Resource, address: string, port: number): number {
    this.#isIpv6 = true;
    return this.connect(request, address, port);
  }

  getsockname(into: object): number {
    const local = this.end?.local ?? this.bound;
    return local === null || this.isClosed ? errno('EBADF') : describe(into, local, this.#isIpv6);
  }

  getpeername(into: object): number {
    return this.isConnected && this.end !== null ? describe(into, this.end.remote, this.#isIpv6) : errno('ENOTCONN');
  }

  /** The simulated TCP has no Nagle's algorithm. The seed decides which writes travel together. */
  setNoDelay(): number {
    return 0;
  }

  setKeepAlive(isOn: boolean, idleSeconds: number): number {
    // Linux waits two hours unless it is told otherwise.
    this.keepAlive(isOn ? (idleSeconds || 7_200) * 1e6 : 0);
    return 0;
  }

  setTypeOfService(value: number): number {
    this.#typeOfService = value;
    return 0;
  }

  getTypeOfService(): number {
    return this.#typeOfService;
  }

  reset(callback?: Callback): number {
    if (this.hasEnded) return errno('EINVAL');
    this.end?.reset();
    this.close(callback);
    return 0;
  }

  protected accepted(): Socket {
    const socket = new TCP(0);
    socket.#isIpv6 = this.#isIpv6;
    return socket;
  }

  #bind(address: string, port: number): number {
    const isOwn = /^(0\.0\.0\.0|::1?|127\..*)$/.test(address) || address === life.host.address;
    if (!isOwn) return errno('EADDRNOTAVAIL');
    this.bound = { address, port: port >>> 0 };
    return 0;
  }
}

/** As long as the field `sun_path` of Linux. */
const PATH_BYTES_MAX = 108;

function unixAddress(path: string): Address {
  return { address: '', port: 0, path: path.startsWith('\0') ? path : absolute(path) };
}

class Pipe extends Socket {
  constructor(type: number) {
    super(type === SERVER ? 'PIPESERVERWRAP' : 'PIPEWRAP');
  }

  bind(path: string): number {
    if (path === '' || path.length > PATH_BYTES_MAX) return errno('EINVAL');
    this.bound = unixAddress(path);
    return 0;
  }

  connect(request: Resource, path: string): number {
    return path.length > PATH_BYTES_MAX ? errno('EINVAL') : this.dial(request, unixAddress(path));
  }

  fchmod(): number {
    const failure = life.host.fileNow(['chmod', this.bound?.path ?? '', 0o777]);
    return typeof failure === 'string' ? errno(failure) : 0;
  }

  protected accepted(): Socket {
    return new Pipe(0);
  }
}

export const tcpBinding = (): object => ({
  TCP,
  TCPConnectWrap: requestClass('TCPCONNECTWRAP'),
  constants: { SOCKET: 0, SERVER, UV_TCP_IPV6ONLY: IPV6_ONLY, UV_TCP_REUSEPORT: REUSE_PORT },
});

export const pipeBinding = (): object => ({
  Pipe,
  PipeConnectWrap: requestClass('PIPECONNECTWRAP'),
  constants: { SOCKET: 0, SERVER, IPC: 2, UV_READABLE: 1, UV_WRITABLE: 2 },
});
