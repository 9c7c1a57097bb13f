/** What a process has taken in lately. That tells whether its end comes directly after an injected error. */
import { MS, SECOND, type Us } from '../../sim/time.ts';

/** A server that stops in order after an error needs some seconds for that. */
export const STOP_US = 5 * SECOND;
/** While one thread reports an error and exits, the others go on reading for about so long. */
export const OTHER_THREADS_US = 2 * MS;

export type Injected = 'disk' | 'outside';

interface IntakeHost {
  readonly world: { readonly nowUs: Us };
  readonly machine: { readonly id: number };
  readonly around: { readonly crashes?: { hasFailedAnswer(host: number, port: number): boolean } };
}

export class Intake {
  /** When the process last took new input, or -1. */
  inputUs: Us = -1;
  private error: { readonly kind: Injected; readonly atUs: Us; readonly thread?: object | undefined } | undefined;
  private readonly host: IntakeHost;

  constructor(host: IntakeHost) {
    this.host = host;
  }

  /** The injected error since which the process has taken no new input. */
  get lastError(): Injected | undefined {
    return this.error !== undefined && this.host.world.nowUs - this.error.atUs <= STOP_US ? this.error.kind : undefined;
  }

  fails(kind: Injected, thread?: object): void {
    this.error = { kind, atUs: this.host.world.nowUs, thread };
  }

  takes(thread?: object): void {
    const { error } = this;
    this.inputUs = this.host.world.nowUs;
    const isOfOther = error?.thread !== undefined && error.thread !== thread;
    if (!isOfOther || this.inputUs - error.atUs > OTHER_THREADS_US) this.error = undefined;
  }

  /** The process reads from a connection. Returns whether an outside host has put an injected error there. */
  meetsError(port: number, thread?: object): boolean {
    const isError = this.host.around.crashes?.hasFailedAnswer(this.host.machine.id, port) === true;
    if (isError) this.fails('outside', thread);
    return isError;
  }

  /** A child has ended with an error, which its parent may pass on. */
  inherit(child: Intake): void {
    if (child.lastError !== undefined) this.fails(child.lastError);
  }
}
