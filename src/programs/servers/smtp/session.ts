import type { StreamEnd, StreamEvents } from '../../kernel/calls.ts';

/** The simulated TLS has one line in each direction, and plain bytes after them. */
const TLS_HELLO = 'FIREDRILL-TLS hello';
const TLS_ACCEPT = 'FIREDRILL-TLS accept {}\n';
const GREETING = '220 firedrill ESMTP';
/** On other ports no login is offered, because a sender that is set up for development has no password to give. */
const LOGIN_PORTS = [465, 587, 2_525];

export interface Envelope {
  readonly from: string;
  readonly to: readonly string[];
}

/** One connection of a sender. Every login and every address is accepted. */
export class Session implements StreamEvents {
  private readonly end: StreamEnd;
  private readonly accept: (envelope: Envelope, raw: string, site: string) => void;
  private isSecure: boolean;
  /** The unfinished line, with one character for each byte. */
  private input = '';
  private hasGreeted = false;
  /** How many more lines belong to a login. */
  private loginLines = 0;
  private envelope: { from: string; to: string[] } | null = null;
  private data: string[] | null = null;

  /** With `isSecure`, the sender begins with TLS. */
  constructor(end: StreamEnd, isSecure: boolean, accept: Session['accept']) {
    this.end = end;
    this.isSecure = isSecure;
    this.accept = accept;
  }

  onOpen(): void {
    if (!this.isSecure) this.greet();
  }

  onData(bytes: Uint8Array, site: string): void {
    const lines = (this.input + Buffer.from(bytes).toString('latin1')).split('\n');
    this.input = lines.pop()!;
    for (const line of lines) {
      if (this.data !== null) this.addToMessage(this.data, line.replace(/\r$/, ''), site);
      else if (line.startsWith(TLS_HELLO)) this.secure();
      else if (this.loginLines > 0) this.reply(--this.loginLines > 0 ? `334 ${btoa('Password:')}` : '235 accepted');
      else this.command(Buffer.from(line, 'latin1').toString().trim());
    }
  }

  onEnd(): void {
    this.end.close();
  }

  onError(): void {
    this.end.close();
  }

  onDrain(): void {}

  private reply(text: string): void {
    this.end.write(Buffer.from(`${text}\r\n`));
  }

  private greet(): void {
    if (!this.hasGreeted) this.reply(GREETING);
    this.hasGreeted = true;
  }

  private secure(): void {
    this.isSecure = true;
    this.end.write(Buffer.from(TLS_ACCEPT));
    this.greet();
  }

  private command(line: string): void {
    const [verb, method = '', first] = line.toUpperCase().split(/\s+/);
    this.reply(verb === 'AUTH' ? this.logIn(method, first !== undefined) : this.answer(verb, line));
    if (verb === 'QUIT') this.end.close();
  }

  private logIn(method: string, hasFirst: boolean): string {
    this.loginLines = (method === 'LOGIN' ? 2 : 1) - Number(hasFirst);
    if (this.loginLines === 0) return '235 accepted';
    return `334 ${method === 'LOGIN' ? btoa(hasFirst ? 'Password:' : 'Username:') : ''}`;
  }

  private extensions(): string {
    const login = LOGIN_PORTS.includes(this.end.local.port) ? ['AUTH PLAIN LOGIN XOAUTH2'] : [];
    const lines = ['firedrill', '8BITMIME', ...login, ...(this.isSecure ? [] : ['STARTTLS'])];
    return `${lines.map((each) => `250-${each}\r\n`).join('')}250 SMTPUTF8`;
  }

  private answer(verb: string | undefined, line: string): string {
    const address = /:\s*<?([^\s<>]*)/.exec(line)?.[1] ?? '';
    switch (verb) {
      case 'EHLO':
        return this.extensions();
      case 'STARTTLS':
        return '220 ready';
      case 'MAIL':
        this.envelope = { from: address, to: [] };
        return '250 ok';
      case 'RCPT':
        return this.envelope?.to.push(address) ? '250 ok' : '503 MAIL comes first';
      case 'DATA':
        if (!this.envelope?.to.length) return '503 RCPT comes first';
        this.data = [];
        return '354 go on';
      case 'RSET':
        this.envelope = null;
        return '250 ok';
      case 'QUIT':
        return '221 bye';
      default:
        return /^(HELO|NOOP|HELP)$/.test(verb ?? '') ? '250 ok' : '502 not implemented';
    }
  }

  private addToMessage(data: string[], line: string, site: string): void {
    if (line !== '.') {
      data.push(line.replace(/^\./, ''));
      return;
    }
    this.accept(this.envelope!, Buffer.from(data.join('\r\n'), 'latin1').toString(), site);
    this.data = this.envelope = null;
    this.reply('250 accepted');
  }
}
