// Carries Maelstrom's messages between hosts, inside the simulation. As in Maelstrom, a message may be lost or late, but
// never comes twice. So it travels in datagrams, because TCP would deliver it when a partition ends.
import { createSocket } from 'node:dgram';

export interface Body {
  readonly type: string;
  // biome-ignore lint/suspicious/noExplicitAny: JSON of the user's node
  readonly [field: string]: any;
}

export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

const PORT = 7_000;
const PART_BYTES = 60_000;
/** The id of the message, the number of the part, and how many parts there are. */
const HEAD_BYTES = 12;

/** Returns the function that sends a line of JSON to a node or a client. */
export function openWire(receive: (line: string) => void): (dest: string, line: string) => void {
  const socket = createSocket('udp4').bind(PORT);
  const arriving = new Map<number, Buffer[]>();
  const delivered = new Set<number>();
  socket.on('message', (datagram) => {
    const id = datagram.readDoubleBE(0);
    if (delivered.has(id)) return;
    const parts = arriving.get(id) ?? [];
    parts[datagram.readUInt16BE(8)] = datagram.subarray(HEAD_BYTES);
    arriving.set(id, parts);
    if (parts.filter(Boolean).length < datagram.readUInt16BE(10)) return;
    arriving.delete(id);
    delivered.add(id);
    receive(Buffer.concat(parts).toString());
  });
  let id = Math.floor(Math.random() * 2 ** 52);
  return (dest, line) => {
    const bytes = Buffer.from(line);
    const count = Math.ceil(bytes.length / PART_BYTES);
    id++;
    for (let part = 0; part < count; part++) {
      const datagram = Buffer.concat([
        Buffer.alloc(HEAD_BYTES),
        bytes.subarray(part * PART_BYTES, (part + 1) * PART_BYTES),
      ]);
      datagram.writeDoubleBE(id, 0);
      datagram.writeUInt16BE(part, 8);
      datagram.writeUInt16BE(count, 10);
      socket.send(datagram, PORT, dest.replace(/^c/, 'workload-'), () => {});
    }
  };
}
