import { LOOPBACK } from '../../../../kernel/calls.ts';
import { outside } from '../../outside.ts';
import { adopting } from '../../runtime/adopt.ts';
import { life } from '../../runtime/life.ts';
import { loop } from '../../runtime/loop.ts';
import { note } from '../../runtime/sites.ts';
import { unsupportedError } from '../../runtime/unsupported.ts';
import { errno } from '../constants.ts';
import { complete, Resource, requestClass } from '../resources.ts';
import { beyond } from './addresses.ts';

/** The name server knows the hosts of the system. Each has one address of IPv4 and no other record. */

const HINTS = { AI_V4MAPPED: 8, AI_ALL: 16, AI_ADDRCONFIG: 32 };
const TTL_SECONDS = 30;
const OTHER_RECORDS = 'Aaaa Caa Cname Mx Naptr Ns Ptr Soa Srv Tlsa Txt';
const SERVICES: Readonly<Record<number, string>> = { 22: 'ssh', 80: 'http', 443: 'https' };

/** Names that no real name server knows either. */
const isNowhere = (name: string): boolean =>
  !/^[\w-]{1,63}(\.[\w-]{1,63})*\.?$/.test(name) || /\.invalid\.?$/.test(name);

function lookUp(request: Resource, name: string, done: (addressOrErrno: string) => void): void {
  life.holds++;
  life.host.lookup(name.replace(/\.$/, ''), (answer) => {
    if (answer.startsWith('E'))
      note(() => `looks up ${name}: ${answer}`, Resource.siteOf(request), {
        type: 'network-error',
        errno: answer,
        peer: name,
      });
    done(answer);
  });
}

const isUnknown = (name: string): boolean => life.host.resolve(name.replace(/\.$/, '')) === null && !isNowhere(name);

function getaddrinfo(request: Resource, name: string, family: number, hints: number): number {
  // Only `net.connect` gives this hint by itself. A program that went on without its peer would prove nothing.
  if (isUnknown(name) && hints & HINTS.AI_ADDRCONFIG) {
    try {
      beyond(name, 0, remedyFor(name.toLowerCase()));
    } catch {
      // The run is over. No answer comes, because a program that retries at once on an error would never let it end.
      return 0;
    }
  }
  if (isUnknown(name)) unsupportedError(`a lookup of ${name}, which is not a host of the system,`);
  lookUp(request, name, (answer) => {
    if (answer === 'EAI_AGAIN') complete(request, errno(answer), null);
    else if (answer.startsWith('E')) complete(request, errno('EAI_NONAME'), null);
    else if (family !== 6) complete(request, 0, [answer]);
    else if (answer === LOOPBACK) complete(request, 0, ['::1']);
    else if (hints & HINTS.AI_V4MAPPED) complete(request, 0, [`::ffff:${answer}`]);
    else complete(request, errno('EAI_NODATA'), null);
  });
  return 0;
}

function getnameinfo(request: Resource, address: string, port: number): number {
  const name = address === life.host.address ? life.host.hostname : 'localhost';
  lookUp(request, name, () => {
    const isKnown = address === life.host.address || life.host.resolve(address) === LOOPBACK;
    complete(request, isKnown ? 0 : errno('EAI_NONAME'), name, SERVICES[port] ?? String(port));
  });
  return 0;
}

/** c-ares, which is below `dns.resolve` and `dns.Resolver`. Whichever servers a program names, the system's answers. */
class ChannelWrap {
  #servers: [string, number][] = [['10.0.0.254', 53]];
  readonly #pending = new Set<Resource>();

  static {
    for (const record of OTHER_RECORDS.split(' ')) {
      Reflect.set(
        ChannelWrap.prototype,
        `query${record}`,
        function (this: ChannelWrap, request: Resource, name: string) {
          return this.#query(request, name, () => ['ENODATA']);
        },
      );
    }
  }

  queryA(request: Resource, name: string): number {
    return this.#query(request, name, (address) => [0, [address], [TTL_SECONDS]]);
  }

  queryAny(request: Resource, name: string): number {
    return this.#query(request, name, (address) => [0, [{ address, ttl: TTL_SECONDS, type: 'A' }]]);
  }

  getHostByAddr(request: Resource): number {
    return this.#query(request, life.host.hostname, () => ['ENOTFOUND']);
  }

  getServers(): unknown {
    return this.#servers;
  }

  setServers(servers: [family: number, address: string, port: number][]): number {
    unsupportedError("a name server of the program's own choice");
    this.#servers = servers.map(([, address, port]) => [address, port]);
    return 0;
  }

  setLocalAddress(): void {}

  cancel(): void {
    for (const request of this.#pending) loop.finished.push(() => complete(request, 'ECANCELLED'));
    this.#pending.clear();
  }

  #query(request: Resource, name: string, answerFor: (address: string) => unknown[]): number {
    this.#pending.add(request);
    // Drivers ask for records such as `_grpc_config.host`, which a real server does not have either.
    if (isUnknown(name) && !name.startsWith('_'))
      unsupportedError(`a lookup of ${name}, which is not a host of the system,`);
    lookUp(request, name, (answer) => {
      if (!this.#pending.delete(request)) return;
      if (answer.startsWith('E')) complete(request, answer === 'EAI_AGAIN' ? 'ETIMEOUT' : answer);
      else complete(request, ...answerFor(answer));
    });
    return 0;
  }
}

export function dnsBinding(): object {
  const real = outside.binding('cares_wrap');
  return {
    ...HINTS,
    ...Object.fromEntries(Object.entries(real).filter(([name]) => name.startsWith('DNS_ORDER'))),
    getaddrinfo,
    getnameinfo,
    ChannelWrap,
    canonicalizeIP: real.canonicalizeIP,
    strerror: real.strerror,
    convertIpv6StringToBuffer: adopting(real.convertIpv6StringToBuffer),
    GetAddrInfoReqWrap: requestClass('GETADDRINFOREQWRAP'),
    GetNameInfoReqWrap: requestClass('GETNAMEINFOREQWRAP'),
    QueryReqWrap: requestClass('QUERYWRAP'),
  };
}

/** A name with a dot is most likely somebody else's API, and any other is a service that the definition lacks. */
function remedyFor(name: string): string {
  if (!name.includes('.')) return `add a service called ${name} to the definition, or correct the program's \`env\``;
  const file = `./${name.split('.').at(-2)}.ts`;
  return `if it is an HTTP API, add this line to the definition (docs/guides/outside-apis.md): outside: { '${name}': new URL('${file}', import.meta.url) },`;
}
