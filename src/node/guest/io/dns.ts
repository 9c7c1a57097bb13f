import { isIP } from 'node:net';
import { refuse, systemError } from '../runtime/errors.ts';
import { type Callback, life } from '../runtime/life.ts';
import { deferred, PROMISIFIED, timerPromises } from '../runtime/timers.ts';

/** The address of a host of the system. There is nothing beyond it, and a program that needs more must be told. */
export function addressOf(name: string, port: number): string {
  return life.host.resolve(name) ?? refuse(`the network beyond the system's hosts (${name}:${port})`);
}

function find(hostname: string, syscall: string): string {
  const address = isIP(hostname) === 0 ? life.host.resolve(hostname) : hostname;
  if (address === null) throw systemError('ENOTFOUND', syscall, `${syscall} ENOTFOUND ${hostname}`, { hostname });
  return address;
}

function lookupNow(hostname: string, options?: { all?: boolean }): object {
  const found = { address: find(hostname, 'getaddrinfo'), family: isIP(hostname) || 4 };
  return options?.all ? [found] : found;
}

function resolveNow(hostname: string, type?: unknown): string[] {
  if (typeof type === 'string' && type !== 'A') refuse(`a DNS record of type ${type}`);
  return [find(hostname, 'queryA')];
}

function lookup(...args: unknown[]): void {
  const callback = args.pop() as Callback;
  deferred(lookupNow)(...args, (error: unknown, found: object = {}) =>
    Array.isArray(found) ? callback(error, found) : callback(error, ...Object.values(found)),
  );
}

const promised =
  <Args extends unknown[]>(compute: (...args: Args) => unknown) =>
  async (...args: Args) => {
    await timerPromises.setImmediate();
    return compute(...args);
  };

export const dnsPromises = {
  lookup: promised(lookupNow),
  resolve: promised(resolveNow),
  resolve4: promised(resolveNow),
};

export const dns = {
  lookup: Object.assign(lookup, { [PROMISIFIED]: dnsPromises.lookup }),
  resolve: deferred(resolveNow),
  resolve4: deferred(resolveNow),
  setDefaultResultOrder() {},
  promises: dnsPromises,
  V4MAPPED: 8,
  ALL: 16,
  ADDRCONFIG: 32,
};
