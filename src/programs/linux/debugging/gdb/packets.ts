/** The framing of gdb's remote protocol. Texts have one character for each byte. */

/** A connection to a client. Both methods block, because the simulation waits meanwhile. */
export interface Wire {
  /** Undefined once the client has gone. */
  read(): string | undefined;
  write(text: string): void;
}

export const PACKET_BYTES_MAX = 0x2_0000;

export const hexOf = (text: string): string => Buffer.from(text).toString('hex');
export const textOf = (hex: string): string => Buffer.from(hex, 'hex').toString();
export const numberOf = (hex = ''): number => Number.parseInt(hex, 16);

export function escaped(bytes: Buffer): string {
  return bytes.toString('latin1').replace(/[#$*}]/g, (byte) => `}${String.fromCharCode(byte.charCodeAt(0) ^ 0x20)}`);
}

export class Packets {
  acknowledges = true;
  private readonly wire: Wire;
  private unread = '';

  constructor(wire: Wire) {
    this.wire = wire;
  }

  /** The connection is reliable, so checksums and acknowledgements are skipped. */
  receive(): string | undefined {
    for (;;) {
      const found = /\$([^#$]*)#../s.exec(this.unread);
      if (found !== null) {
        this.unread = this.unread.slice(found.index + found[0].length);
        if (this.acknowledges) this.wire.write('+');
        return found[1];
      }
      const more = this.wire.read();
      if (more === undefined) return undefined;
      this.unread = this.unread.slice(-2 * PACKET_BYTES_MAX) + more;
    }
  }

  send(packet: string): void {
    const sum = Buffer.from(packet, 'latin1').reduce((total, byte) => (total + byte) & 0xff, 0);
    this.wire.write(`$${packet}#${sum.toString(16).padStart(2, '0')}`);
  }
}
