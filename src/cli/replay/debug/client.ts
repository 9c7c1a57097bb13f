/** The debugger that the command starts, and the socket to it. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { UserError } from '../../../plan/user-error.ts';
import type { PolledWire } from '../../../programs/linux/debugging/jdwp/wire.ts';

export const LOOPBACK = '127.0.0.1';
/** The places in the memory that both threads share. */
const [POSTED, INTERRUPTS] = [0, 1];
/** The pipe closes without a line only if firedrill has been killed. The shell then ends the debugger. */
const GUARDED = '(read -r _ <&3 || kill $$) >/dev/null 2>&1 & exec "$@" 3<&-';

/**
 * A run never returns to the event loop, so a second thread has the socket and the debugger's process. It is text because it must
 * run from sources and from a build alike.
 */
const SOURCE = `
  const { workerData: { port, shared } } = require('node:worker_threads');
  let socket;
  function post(news) {
    port.postMessage(news);
    Atomics.add(shared, ${POSTED}, 1);
    Atomics.notify(shared, ${POSTED});
  }
  function listen(address) {
    const server = require('node:net').createServer({ noDelay: true }, (accepted) => {
      if (socket) return accepted.destroy();
      server.close();
      post({ kind: 'connected' });
      socket = accepted.setEncoding('latin1').on('error', () => {});
      socket.on('close', () => post({ kind: 'closed' }));
      socket.on('data', (text) => {
        if (text.includes('\\x03')) Atomics.store(shared, ${INTERRUPTS}, 1);
        post({ kind: 'data', text });
      });
    });
    server.on('error', ({ code }) => post({ kind: 'failed', text: code }));
    server.listen(address, () => post({ kind: 'listening', text: String(server.address().port) }));
  }
  function start(words, stdout) {
    const child = require('node:child_process').spawn('/bin/sh', words, { stdio: [0, stdout, 2, 'pipe'] });
    child.stdio[3].on('error', () => {});
    child.on('error', () => post({ kind: 'exited', text: '127' }));
    child.on('exit', (code, signal) => child.stdio[3].end('\\n', () => post({ kind: 'exited', text: String(code ?? signal) })));
  }
  port.on('message', ({ text, address, words, stdout, hangsUp }) => {
    if (address) listen(address);
    else if (words) start(words, stdout);
    else if (hangsUp) socket.end();
    else socket.write(text, 'latin1');
  });`;

interface News {
  readonly kind: 'listening' | 'failed' | 'connected' | 'data' | 'closed' | 'exited';
  readonly text?: string;
}

export class Client implements PolledWire {
  readonly online: Promise<unknown>;
  /** The exit code or the signal of the debugger, once it has ended. */
  ending: string | undefined;
  private readonly shared = new Int32Array(new SharedArrayBuffer(8));
  private readonly port: MessagePort;
  private readonly worker: Worker;
  private readonly stdout: number;
  private isStarted = false;
  private isConnected = false;
  private received = 0;
  /** Ctrl-C reaches both processes, and is meant for the debugger. */
  private readonly ignoreInterrupt = (): void => {};

  /** `stdout` is the descriptor to which the debugger prints. */
  constructor(stdout: number) {
    const { port1, port2 } = new MessageChannel();
    const workerData = { port: port2, shared: this.shared };
    this.port = port1;
    this.stdout = stdout;
    this.worker = new Worker(SOURCE, { eval: true, workerData, transferList: [port2], execArgv: [] });
    this.online = once(this.worker, 'online');
  }

  start(command: readonly string[]): void {
    process.on('SIGINT', this.ignoreInterrupt);
    this.isStarted = true;
    this.port.postMessage({ words: ['-c', GUARDED, 'sh', ...command], stdout: this.stdout });
  }

  /** Starts a debugger that connects to a socket in a private folder. Returns whether it has connected. */
  startConnected(commandFor: (socket: string) => readonly string[]): boolean {
    const folder = mkdtempSync(join(tmpdir(), 'firedrill-debug-'));
    try {
      const path = join(folder, 'socket');
      this.listen({ path }, 'set TMPDIR to a folder with a short path, or use --port');
      this.start(commandFor(path));
      return this.accept();
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }

  /** Returns the port, which is another one if 0 was asked for. */
  listenOn(port: number): number {
    return Number(this.listen({ host: LOOPBACK, port }, 'choose another --port, or 0 for any free one'));
  }

  accept(): boolean {
    return this.next().kind === 'connected';
  }

  read(): string | undefined {
    while (this.isConnected) {
      const { kind, text } = this.next();
      if (kind === 'data') return text;
    }
    return undefined;
  }

  hasNews(): boolean {
    return Atomics.load(this.shared, POSTED) > this.received;
  }

  write(text: string): void {
    if (this.isConnected) this.port.postMessage({ text });
  }

  /** A Java debugger ends only when its connection does. */
  hangUp(): void {
    if (this.isConnected) this.port.postMessage({ hangsUp: true });
  }

  /** Whether the client has asked for a stop since the last call. */
  takeInterrupt(): boolean {
    return Atomics.exchange(this.shared, INTERRUPTS, 0) === 1;
  }

  /** Waits until the debugger has ended, or until a client that firedrill has not started has hung up. */
  async close(): Promise<void> {
    while (this.isStarted ? this.ending === undefined : this.isConnected) this.next();
    await this.worker.terminate();
    this.port.close();
    process.off('SIGINT', this.ignoreInterrupt);
  }

  /** For a session that has failed. The guard ends the debugger. */
  abort(): void {
    this.isStarted = this.isConnected = false;
  }

  private listen(address: { path: string } | { host: string; port: number }, remedy: string): string {
    this.port.postMessage({ address });
    const { kind, text = '' } = this.next();
    if (kind === 'listening') return text;
    throw new UserError(`cannot listen on ${Object.values(address).join(':')} (${text})`, remedy);
  }

  private next(): News {
    for (;;) {
      const posted = Atomics.load(this.shared, POSTED);
      const news: News | undefined = receiveMessageOnPort(this.port)?.message;
      if (news?.kind === 'connected' || news?.kind === 'closed') this.isConnected = news.kind === 'connected';
      if (news?.kind === 'exited') this.ending = news.text;
      if (news === undefined) Atomics.wait(this.shared, POSTED, posted);
      else {
        this.received++;
        return news;
      }
    }
  }
}
