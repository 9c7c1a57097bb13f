import type { Us } from '../../../sim/time.ts';
import type { Site, StreamEnd, StreamEvents } from '../../kernel/calls.ts';
import { sendMessages } from '../mid-message.ts';
import type { ServerHost } from '../server.ts';
import { CAN, messageAt, NO_BYTES } from './wire.ts';

/** After the request for TLS, the simulated handshake is one line in each direction. Plain bytes follow. */
const TLS_REQUEST_BYTES = 32;
const TLS_ACCEPT = Buffer.from('FIREDRILL-TLS accept {}\n');

/** A whole message of a client. */
export interface Request {
  /** With the headers of its packets, and without them. */
  readonly bytes: Buffer;
  readonly payload: Buffer;
  readonly site: string;
  readonly sentUs: Us;
}

/** A simulated TCP connection, as a queue of messages. */
export class Connection {
  readonly end: StreamEnd;
  readonly requests: Request[] = [];
  /** The client has closed it. As on a real server, what has arrived still runs. */
  isGone = false;
  private readonly host: ServerHost;
  private unread = NO_BYTES;
  private site = '';
  private stage: 'new' | 'tls' | 'open' = 'new';

  constructor(host: ServerHost, end: StreamEnd) {
    this.host = host;
    this.end = end;
  }

  /** `onChange` is called when a request has arrived or the client has gone. */
  events(onOpen: () => void, onChange: () => void): StreamEvents {
    const onEnd = (): void => {
      this.isGone = true;
      onChange();
    };
    const onData = (bytes: Uint8Array, _: string, sites: readonly Site[]): void => {
      if (this.unread.length === 0) this.site = sites[0]?.[1] ?? '';
      this.unread = Buffer.concat([this.unread, bytes]);
      while (this.take()) onChange();
    };
    return { onOpen, onData, onDrain() {}, onEnd, onError: onEnd };
  }

  /** False if a fault has let only a part through. The connection must then be reset. */
  send(bytes: Buffer): boolean {
    return this.isGone || bytes.length === 0 || sendMessages(this.host, 'mysql', this.end, [bytes]);
  }

  private take(): boolean {
    const { unread, stage } = this;
    if (stage === 'tls') {
      if (!unread.includes('\n')) return false;
      [this.unread, this.stage] = [unread.subarray(unread.indexOf('\n') + 1), 'open'];
      this.end.write(TLS_ACCEPT);
      return true;
    }
    const { payload, end } = messageAt(unread) ?? {};
    if (payload === undefined) return false;
    const asksForTls =
      stage === 'new' && payload.length === TLS_REQUEST_BYTES && (payload.readInt32LE() & CAN.tls) !== 0;
    [this.unread, this.stage] = [unread.subarray(end), asksForTls ? 'tls' : 'open'];
    if (!asksForTls)
      this.requests.push({ bytes: unread.subarray(0, end), payload, site: this.site, sentUs: this.host.nowUs });
    return true;
  }
}
