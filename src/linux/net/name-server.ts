/** The name server of the simulated network. Programs reach it with their own resolvers, through /etc/resolv.conf. */
import { addressOf, hostAt } from '../../kernel/packet.ts';
import type { Surroundings } from '../surroundings.ts';
import { ipBytes } from './addresses.ts';

export const NAME_SERVER = { address: '127.0.0.53', port: 53 } as const;

const LOOKUP_US = 300;
const HEADER_BYTES = 12;
const [TYPE_A, TYPE_PTR] = [1, 12];
const [NO_ERROR, SERVER_FAILURE, NO_SUCH_NAME] = [0, 2, 3];

function hostNamed({ world, around }: Surroundings, labels: readonly string[]): number {
  const name = labels.join('.').toLowerCase();
  if (name.endsWith('.in-addr.arpa')) return hostAt(labels.slice(0, 4).reverse().join('.'), -1);
  return around.route?.(name) ?? world.machine(name)?.id ?? -1;
}

function nameBytes(name: string): Buffer {
  return Buffer.concat([...name.split('.'), ''].flatMap((label) => [Buffer.of(label.length), Buffer.from(label)]));
}

/** Answers a query of RFC 1035 a little later. A malformed one gets no answer. */
export function answerQuery(host: Surroundings, query: Buffer, reply: (bytes: Buffer) => void): void {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (; query[at]; at += 1 + query[at]!) labels.push(query.toString('latin1', at + 1, at + 1 + query[at]!));
  if (at + 5 > query.length) return;
  const type = query.readUInt16BE(at + 1);
  const named = host.world.machines[hostNamed(host, labels)];
  const failsUs = host.conditions.lookupFailsUs(host.machine.id, named?.id ?? -1);
  const code = failsUs >= 0 ? SERVER_FAILURE : named === undefined ? NO_SUCH_NAME : NO_ERROR;
  const records: Buffer[] = [];
  if (code === NO_ERROR && (type === TYPE_A || type === TYPE_PTR)) {
    const data = type === TYPE_A ? ipBytes(addressOf(named!.id)) : nameBytes(named!.name);
    // The name is a pointer to the question. The class is IN, and the record may be cached for 30 s.
    records.push(Buffer.of(0xc0, HEADER_BYTES, 0, type, 0, 1, 0, 0, 0, 30, 0, data.length, ...data));
  }
  const header = Buffer.of(query[0]!, query[1]!, 0x85, 0x80 | code, 0, 1, 0, records.length, 0, 0, 0, 0);
  const answer = Buffer.concat([header, query.subarray(HEADER_BYTES, at + 5), ...records]);
  host.agenda.after(LOOKUP_US + Math.max(0, failsUs), () => reply(answer));
}
