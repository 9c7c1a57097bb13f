/** The name server of the simulated network. Programs reach it with their own resolvers, through /etc/resolv.conf. */
import type { NameRecord } from '../../kernel/names.ts';
import { addressOn, hostAmong } from '../../kernel/packet.ts';
import type { Surroundings } from '../surroundings.ts';
import { ipBytes } from './addresses.ts';

export const NAME_SERVER = { address: '127.0.0.53', port: 53 } as const;

const LOOKUP_US = 300;
const HEADER_BYTES = 12;
const [TYPE_A, TYPE_PTR, TYPE_SRV] = [1, 12, 33];
const [NO_ERROR, SERVER_FAILURE, NO_SUCH_NAME] = [0, 2, 3];

function recordOf({ world, around, machine }: Surroundings, labels: readonly string[]): NameRecord {
  const name = labels.join('.').toLowerCase();
  const known = around.names?.lookUp(name, machine.id);
  if (known !== undefined) return known;
  const host = name.endsWith('.in-addr.arpa')
    ? hostAmong(world.machines, labels.slice(0, 4).reverse().join('.'), -1)
    : (around.route?.(name) ?? world.machine(name)?.id ?? -1);
  const named = world.machines[host];
  return named === undefined ? { addresses: [], host: -1 } : { addresses: [addressOn(named)], host };
}

function nameBytes(name: string): Buffer {
  return Buffer.concat([...name.split('.'), ''].flatMap((label) => [Buffer.of(label.length), Buffer.from(label)]));
}

function dataOf({ world, around }: Surroundings, type: number, record: NameRecord): Uint8Array[] {
  const { addresses, host, targets = [] } = record;
  if (type === TYPE_A) return addresses.map((address) => ipBytes(address));
  if (type === TYPE_PTR) return host < 0 ? [] : [nameBytes(around.names?.nameOf(host) ?? world.machines[host]!.name)];
  // All targets have the priority 0 and the weight 100.
  const srv = targets.map(({ name, port }) => Buffer.of(0, 0, 0, 100, port >> 8, port & 0xff, ...nameBytes(name)));
  return type === TYPE_SRV ? srv : [];
}

/** Answers a query of RFC 1035 a little later. A malformed one gets no answer. */
export function answerQuery(host: Surroundings, query: Buffer, reply: (bytes: Buffer) => void): void {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (; query[at]; at += 1 + query[at]!) labels.push(query.toString('latin1', at + 1, at + 1 + query[at]!));
  if (at + 5 > query.length || host.around.names?.pods?.reachesNameServer(host.machine.id) === false) return;
  const type = query.readUInt16BE(at + 1);
  const record = recordOf(host, labels);
  if (type !== TYPE_PTR) host.conditions.onLookup?.(host.machine.id, labels.join('.'), record.addresses.length > 0);
  const failsUs = host.conditions.lookupFailsUs(host.machine.id, record.host);
  const code = failsUs >= 0 ? SERVER_FAILURE : record.addresses.length === 0 ? NO_SUCH_NAME : NO_ERROR;
  // The name is a pointer to the question. The class is IN, and the record may be cached for 30 s.
  const records = (code === NO_ERROR ? dataOf(host, type, record) : []).map((data) =>
    Buffer.of(0xc0, HEADER_BYTES, 0, type, 0, 1, 0, 0, 0, 30, data.length >> 8, data.length & 0xff, ...data),
  );
  const header = Buffer.of(query[0]!, query[1]!, 0x85, 0x80 | code, 0, 1, 0, records.length, 0, 0, 0, 0);
  const answer = Buffer.concat([header, query.subarray(HEADER_BYTES, at + 5), ...records]);
  host.agenda.after(LOOKUP_US + Math.max(0, failsUs), () => reply(answer));
}
