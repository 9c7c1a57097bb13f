/** A stand-in for a mail server. It keeps what it accepts, and shows it to journeys over HTTP. */

import { SECOND } from '../../../sim/time.ts';
import type { Closable, StreamEnd, StreamEvents } from '../../kernel/calls.ts';
import type { ServerData } from '../data.ts';
import type { Server, ServerHost, ServerProcess, ServerRun, SessionState } from '../server.ts';
import type { Mail } from './mail.ts';
import { contentOf } from './message.ts';
import { type Envelope, Session } from './session.ts';

/** The standard ports, and those of the usual tools for development. */
const PORTS = [25, 465, 587, 1_025, 2_525];
const TLS_PORT = 465;
const HTTP_PORTS = [80, 8_025];
/** A service may send its mail from a queue, some time after it has answered. */
const WAIT_US = 60 * SECOND;

/** The options of `smtp()`. */
export interface SmtpOptions {
  /** A further port, beside 25, 465, 587, 1025 and 2525. */
  readonly port?: number;
  /** Whether connections to `port` begin with TLS, as those to 465 do. The other ports offer STARTTLS. */
  readonly secure?: boolean;
}

export class SmtpServer implements Server {
  readonly product = 'smtp';
  readonly version = '1';
  readonly digest: string;
  readonly faults = [];
  readonly usesDisk = false;
  private readonly options: SmtpOptions;

  constructor(options: SmtpOptions) {
    this.options = options;
    this.digest = `${options.port ?? 0}${options.secure ? 's' : ''}`;
  }

  beginRun(): ServerRun {
    // A mail server has stored a message when it accepts it, so a crash loses none.
    const store = { all: [], shown: [] };
    return { start: (host) => new SmtpProcess(host, this.options, store) };
  }
}

interface Store {
  readonly all: Mail[];
  /** What journeys see. The search for races takes the mail of a trial out again, with the rows that its links name. */
  shown: readonly Mail[];
}

class SmtpProcess implements ServerProcess {
  readonly data: ServerData;
  private readonly host: ServerHost;
  private readonly store: Store;
  /** Requests of journeys for a message that has not come yet. */
  private readonly waiting = new Set<() => void>();

  constructor(host: ServerHost, { port: own, secure }: SmtpOptions, store: Store) {
    this.host = host;
    this.store = store;
    const save = ({ shown } = store) => ({ contents: new Map(), restore: () => void (store.shown = shown) });
    this.data = { isAtRest: true, read: () => new Map(), save: () => save() };
    for (const port of new Set([...PORTS, ...(own === undefined ? [] : [own])])) {
      const isSecure = (port === own ? secure : undefined) ?? port === TLS_PORT;
      host.listen(port, (end) => new Session(end, isSecure, (...message) => this.accept(end, ...message)));
    }
    for (const port of HTTP_PORTS) if (port !== own) host.listen(port, (end) => this.reader(end));
  }

  stop(): void {}

  query(): Mail[] {
    return [...this.store.all];
  }

  sessions(): SessionState[] {
    return [];
  }

  private accept(end: StreamEnd, envelope: Envelope, raw: string, site: string): void {
    const { host } = this;
    const mail = { ...envelope, ...contentOf(raw), client: host.peerOf(end).name, atUs: host.nowUs };
    this.store.all.push(mail);
    this.store.shown = [...this.store.shown, mail];
    host.note(`${mail.client}: mail to ${mail.to.join(', ')}: ${mail.subject}`, site);
    host.pass('after mail', 'mail', end);
    for (const look of [...this.waiting]) look();
  }

  private reader(end: StreamEnd): StreamEvents {
    let head = '';
    const close = (): void => end.close();
    const onData = (bytes: Uint8Array): void => {
      const wasWhole = head.includes('\r\n\r\n');
      head += Buffer.from(bytes).toString('latin1');
      if (!wasWhole && head.includes('\r\n\r\n')) this.serve(end, URL.parse(head.split(' ')[1] ?? '', 'http://mail'));
    };
    return { onOpen() {}, onData, onEnd: close, onError: close, onDrain() {} };
  }

  private serve(end: StreamEnd, url: URL | null): void {
    let timer: Closable | undefined;
    const answer = (status: string, value: object): void => {
      const body = Buffer.from(JSON.stringify(value));
      const head = `HTTP/1.1 ${status}\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\nConnection: close\r\n\r\n`;
      this.waiting.delete(look);
      timer?.close();
      end.write(Buffer.concat([Buffer.from(head), body]));
      end.close();
    };
    // A plus in an address is seldom encoded by hand.
    const to = url?.searchParams.get('to')?.replaceAll(' ', '+').toLowerCase();
    const subject = url?.searchParams.get('subject') ?? '';
    const fits = (mail: Mail): boolean =>
      mail.subject.includes(subject) && mail.to.some((each) => to === undefined || each.toLowerCase() === to);
    const look = (): void => {
      const mail = this.store.shown.findLast(fits);
      if (mail !== undefined) answer('200 OK', mail);
    };
    if (url?.pathname !== '/latest') {
      answer('404 Not Found', { error: 'ask for /latest?to=ADDRESS' });
      return;
    }
    const error = `no such mail has come in ${WAIT_US / SECOND} s`;
    const others = () => this.store.shown.slice(-5).map((mail) => ({ to: mail.to, subject: mail.subject }));
    timer = this.host.after(WAIT_US, () => answer('404 Not Found', { error, others: others() }));
    this.waiting.add(look);
    look();
  }
}
