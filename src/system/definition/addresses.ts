/** The addresses of the hosts, where programs ask for fixed ones. */
import { addressOf } from '../../programs/kernel/packet.ts';

/** By the number of a host. A host whose usual address is taken moves to another subnet. */
export function addressesOf(fixed: readonly (string | undefined)[]): string[] {
  return fixed.map((address, host) => {
    // The further instances of a service share its program, and only the first can have the address.
    if (address !== undefined && fixed.indexOf(address) === host) return address;
    let free = addressOf(host);
    for (let subnet = 255; fixed.includes(free); subnet--) free = `10.0.${subnet}.${host + 1}`;
    return free;
  });
}

/** `part` is what a definition gives for a host. It may not be validated yet. */
export const fixedAddressOf = (part: unknown): string | undefined =>
  [part]
    .flat()
    .map((program) => Object(program).address)
    .find((address) => typeof address === 'string');
