/** Passes the requests of one connection on to a real server, one after the other. It asks the run what serve.ts asks. */
import { STATUS_CODES } from 'node:http';
import { MS } from '../../../sim/time.ts';
import type { StreamEnd } from '../../kernel/calls.ts';
import { type Head, Messages } from './messages.ts';
import type { Instruction, Reader, Sent, Way } from './protocol.ts';
import type { OutsideRun } from './run.ts';

const HOLD_LOOK_US = 10 * MS;
/** A run keeps all requests, and objects may be large. */
const BODY_KEPT_MAX = 65_536;
const REQUEST_LINE = /^([A-Z]+) (\S+) HTTP\/1\.[01]$/;

interface Exchange {
  readonly id: number;
  readonly method: string;
  readonly needsBody: boolean;
  isWithServer: boolean;
  /** What is to happen to the answer, once its head has come, and how many of its bytes the client has. */
  fate?: Instruction;
  isLate: boolean;
  sent: number;
}

const textOf = (body: Buffer): string => body.toString('utf8', 0, BODY_KEPT_MAX);

const FRAMING = ['content-length', 'transfer-encoding', 'content-encoding'];

function bytesOf(line: string, headers: Head['headers'], body: string): Buffer {
  const fields = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
  return Buffer.concat([Buffer.from([line, ...fields, '', ''].join('\r\n'), 'latin1'), Buffer.from(body)]);
}

/** A signature covers the target as it was written, so that is not parsed. */
const requestBytes = (method: string, { url, headers, body }: Sent): Buffer =>
  bytesOf(`${method} ${url.replace(/^\w+:\/\/[^/]*/, '')} HTTP/1.1`, headers, body);

function answerBytes({ headers }: Head, body: string): Buffer {
  const kept = Object.fromEntries(Object.entries(headers).filter(([name]) => !FRAMING.includes(name)));
  return bytesOf('HTTP/1.1 200 OK', { ...kept, 'content-length': `${Buffer.byteLength(body)}` }, body);
}

export class HttpRelay {
  readonly ofClient: Reader;
  private readonly way: Way;
  private readonly run: OutsideRun;
  private readonly requests = new Messages();
  private answers = new Messages();
  private server: StreamEnd | undefined;
  private exchange: Exchange | undefined;
  private hasContinued = false;
  /** A request that has arrived whole goes on even then, as it would behind a load balancer. */
  private hasClientLeft = false;

  constructor(way: Way, run: OutsideRun) {
    this.way = way;
    this.run = run;
    const onEnd = (): void => {
      this.hasClientLeft = true;
      this.next();
    };
    const onData = (bytes: Uint8Array): void => {
      this.requests.push(bytes);
      this.next();
    };
    this.ofClient = { onData, onEnd, onError: onEnd };
  }

  /** The server is connected when the first request is there. */
  begin(): void {}

  private next(): void {
    if (this.exchange !== undefined) return;
    const { requests } = this;
    const { head } = requests;
    const length = head && requests.wholeLength();
    if (!this.isHttp(head))
      this.run.reject(
        `port ${this.way.client.local.port} got something other than plain requests of HTTP/1`,
        "let its clients use http:// without TLS, or give it protocol: 'tcp'",
      );
    else if (length !== undefined) this.arrive(head!, requests.take(length));
    else if (this.hasClientLeft) this.close();
    else if (head?.headers['expect'] !== undefined && !this.hasContinued) {
      this.hasContinued = true;
      this.way.client.write(Buffer.from('HTTP/1.1 100 Continue\r\n\r\n'));
    }
  }

  /** TLS and HTTP/2 show in the first bytes, and a client of theirs sends no more until it has an answer. */
  private isHttp(head: Head | undefined): boolean {
    if (head === undefined) return /^[A-Z]*( |$)/.test(this.requests.bytes.toString('latin1', 0, 16));
    return REQUEST_LINE.test(head.line) && head.headers['upgrade'] !== 'websocket';
  }

  private arrive({ line, headers }: Head, { bytes, body }: ReturnType<Messages['take']>): void {
    const [, method = '', target = ''] = REQUEST_LINE.exec(line)!;
    const origin = URL.parse(`http://${headers['host']}`)?.origin ?? 'http://localhost';
    const url = target.startsWith('/') ? origin + target : (URL.parse(target)?.href ?? origin);
    const from = this.way.client.remote.address;
    // A batch deletion names its objects in its body.
    const text = method === 'POST' && /[?&]delete\b/.test(target) ? body.toString() : textOf(body);
    const { id = 0, ...before } = this.run.answer({ step: 'arrives', from, method, url, headers, body: text });
    const exchange: Exchange = {
      id,
      method,
      needsBody: before.needsBody === true,
      isWithServer: false,
      isLate: false,
      sent: 0,
    };
    this.exchange = exchange;
    this.hasContinued = false;
    const forward = (): void => {
      if (this.run.answer({ step: 'waits', id }).isHeld) {
        this.way.after(HOLD_LOOK_US, forward);
        return;
      }
      this.run.answer({ step: 'begins', id });
      exchange.isWithServer = true;
      this.server ??= this.connect();
      this.server.write(before.instead === undefined ? bytes : requestBytes(method, before.instead));
    };
    if (before.status !== undefined || before.connection !== undefined) this.finish(before);
    else if (before.delayMs !== undefined) this.way.after(before.delayMs * MS, forward);
    else forward();
  }

  private connect(): StreamEnd {
    const onEnd = (): void => {
      this.server?.close();
      this.server = undefined;
      if (this.exchange === undefined) this.close();
      else if (this.exchange.isWithServer) this.deliver();
    };
    const onData = (bytes: Uint8Array): void => {
      this.answers.push(bytes);
      if (this.exchange?.isWithServer) this.deliver();
    };
    this.answers = new Messages();
    return this.way.connect({ onData, onEnd, onError: onEnd });
  }

  /** Sends the client what the server has answered so far, unless a fault keeps that back. */
  private deliver(): void {
    const { answers, way } = this;
    const exchange = this.exchange!;
    // The client has had its 100 Continue already.
    while (answers.head?.line.split(' ')[1]?.startsWith('1')) answers.take(answers.head.length);
    const { head } = answers;
    const status = Number(head?.line.split(' ')[1] ?? 502);
    const whole = exchange.needsBody && head !== undefined ? this.lengthOfAnswer(status, head) : undefined;
    const isEarly = exchange.needsBody ? whole === undefined : head === undefined;
    if (isEarly && this.server !== undefined) return;
    exchange.fate ??= this.fateOf(exchange, status, head, whole);
    if (exchange.isLate) return;
    const { fate } = exchange;
    const length = head && this.lengthOfAnswer(status, head);
    if (fate.status === undefined && fate.connection === undefined) {
      way.client.write(answers.bytes.subarray(exchange.sent, length));
      exchange.sent = length ?? answers.bytes.length;
    }
    if (length === undefined) {
      if (this.server === undefined) this.finish({ connection: 'reset' });
      return;
    }
    const { bytes, body } = answers.take(length);
    this.run.answer({ step: 'ends', id: exchange.id, body: textOf(body) });
    if (fate.connection === 'cut') way.client.write(bytes.subarray(0, length - Math.ceil((body.length || length) / 2)));
    this.hasClientLeft ||= this.server === undefined && fate.connection !== 'silent';
    this.finish(fate);
  }

  /** `whole` is the length of an answer that the run may rewrite. */
  private fateOf(exchange: Exchange, status: number, head: Head | undefined, whole: number | undefined): Instruction {
    const taken = whole === undefined ? undefined : this.answers.take(whole);
    const [etag, body] = [head?.headers['etag'] ?? '', taken?.body.toString()];
    const fate = this.run.answer({ step: 'answers', id: exchange.id, status, etag, body });
    if (taken !== undefined)
      this.answers.push(fate.rewritten === undefined ? taken.bytes : answerBytes(head!, fate.rewritten));
    if (fate.delayMs === undefined) return fate;
    exchange.isLate = true;
    this.way.after(fate.delayMs * MS, () => {
      exchange.isLate = false;
      this.deliver();
    });
    return fate;
  }

  private lengthOfAnswer(status: number, head: Head): number | undefined {
    const { answers } = this;
    if (this.exchange!.method === 'HEAD' || status === 204 || status === 304) return head.length;
    if (!answers.isUnframed) return answers.wholeLength();
    return this.server === undefined ? answers.bytes.length : undefined;
  }

  private finish({ status, retryAfterS, type, body = '', connection }: Instruction): void {
    const { client } = this.way;
    const { id, method } = this.exchange!;
    if (status !== undefined) {
      const retry = retryAfterS === undefined ? [] : [`Retry-After: ${retryAfterS}`];
      const fields = [`Content-Type: ${type}`, `Content-Length: ${Buffer.byteLength(body)}`, ...retry];
      const lines = [`HTTP/1.1 ${status} ${STATUS_CODES[status]}`, ...fields, '', method === 'HEAD' ? '' : body];
      client.write(Buffer.from(lines.join('\r\n')));
    }
    this.run.answer({ step: 'done', id });
    if (connection === undefined) {
      this.exchange = undefined;
      this.next();
      return;
    }
    // This connection serves no further request.
    if (connection !== 'silent') client.reset();
    this.server?.close();
  }

  private close(): void {
    this.way.client.close();
    this.server?.close();
  }
}
