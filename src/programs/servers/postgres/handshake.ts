import { NO_BYTES, REQUEST } from './wire.ts';

/** As PostgreSQL's MAX_STARTUP_PACKET_LENGTH. */
const STARTUP_BYTES_MAX = 10_000;
const TLS_HELLO = 'FIREDRILL-TLS';
const TLS_ACCEPT = Buffer.from('FIREDRILL-TLS accept {}\n');

/** How the opening of a connection has ended. `rest` is what the client has sent after it. */
export type Opening =
  | { readonly kind: 'startup'; readonly message: Buffer; readonly rest: Buffer }
  | { readonly kind: 'cancel'; readonly key: Buffer }
  | { readonly kind: 'garbage' };

/** The opening of a connection, before there is a backend: requests for encryption, and the simulated TLS handshake. */
export class Handshake {
  private readonly reply: (bytes: Buffer) => void;
  private unread = NO_BYTES;

  constructor(reply: (bytes: Buffer) => void) {
    this.reply = reply;
  }

  /** Null while more bytes are needed. */
  add(bytes: Buffer): Opening | null {
    for (this.unread = Buffer.concat([this.unread, bytes]); this.unread.length >= 8;) {
      const { unread } = this;
      const isTls = TLS_HELLO.startsWith(unread.toString('latin1', 0, 8));
      const length = isTls ? unread.indexOf('\n') + 1 || unread.length + 1 : unread.readInt32BE(0);
      if (length < 8 || (length > STARTUP_BYTES_MAX && !isTls)) return { kind: 'garbage' };
      if (length > unread.length) return null;
      const code = unread.readInt32BE(4);
      this.unread = unread.subarray(length);
      if (isTls) this.reply(TLS_ACCEPT);
      else if (code === REQUEST.ssl) this.reply(Buffer.from('S'));
      else if (code === REQUEST.gss) this.reply(Buffer.from('N'));
      else if (code === REQUEST.cancel) return { kind: 'cancel', key: unread.subarray(8, length) };
      else return { kind: 'startup', message: unread.subarray(0, length), rest: this.unread };
    }
    return null;
  }
}
