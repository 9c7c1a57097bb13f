import type { Closable } from '../../programs/kernel/calls.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import { type Exchange, latin1, statusIn } from '../../system/work/exchanges.ts';

/** A client's request, sent once more from the client's host on a connection of its own. */
export class Repetition {
  /** The status of the answer, or the error of the connection; null while there is neither. */
  outcome: number | string | null = null;
  /** The beginning of the answer. */
  answer = '';
  private readonly kernel: Kernel;
  private connection: Closable | undefined;

  constructor(kernel: Kernel, { service, address, port, sent }: Exchange) {
    this.kernel = kernel;
    const owner = { isAlive: true, opened: new Set<Closable>(), enter: (action: () => void) => action() };
    this.kernel.act(() => {
      const end = kernel.sockets.connect(
        owner,
        { address, port, host: service },
        {
          onOpen: () => void end.write(Buffer.from(sent, 'latin1')),
          onData: (bytes) => {
            if (this.answer.length < 4_096) this.answer += latin1(bytes);
            this.outcome ??= statusIn(this.answer);
          },
          onEnd: () => void (this.outcome ??= 'the connection was closed'),
          onError: (code) => void (this.outcome ??= code),
          onDrain() {},
        },
      );
      this.connection = end;
    });
  }

  get hasSucceeded(): boolean {
    return typeof this.outcome === 'number' && this.outcome < 500;
  }

  close(): void {
    this.kernel.act(() => this.connection?.close());
  }
}
