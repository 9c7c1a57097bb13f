/** Follows the faults of outside hosts to the connections on which nodes get them. */
import type { Packet } from '../../programs/kernel/packet.ts';
import { MS, type Us } from '../../sim/time.ts';

/** An outside host sends the answer to a request within this time after a fault has hit it. */
const ANSWER_US = MS;

export class OutsideErrors {
  /** By host: when a fault last hit a request of its own. */
  readonly hitUs: Us[] = [];
  /** By host: the error that an outside host is about to send it. */
  private readonly due = new Map<number, { readonly server: number; readonly atUs: Us; isSent?: true }>();
  /** The hosts and ports whose latest answer is such an error. */
  private readonly failed = new Set<string>();

  /** A late answer is no error. */
  noteHit(host: number, server: number, isError: boolean, atUs: Us): void {
    this.hitUs[host] = atUs;
    if (isError) this.due.set(host, { server, atUs });
  }

  notePacket(from: number, to: number, { kind, fromPort, toPort }: Packet, nowUs: Us): void {
    // The answer to a further request is new input.
    const isRequest = this.failed.size > 0 && (kind === 'data' || kind === 'syn');
    if (isRequest) this.failed.delete(`${from} ${fromPort}`);
    if (isRequest && this.due.get(from)?.isSent) this.due.delete(from);
    const due = this.due.get(to);
    if (due?.server !== from || (kind !== 'data' && kind !== 'reset')) return;
    if (!due.isSent || nowUs - due.atUs <= ANSWER_US) this.failed.add(`${to} ${toPort}`);
    due.isSent = true;
  }

  hasFailedAnswer(host: number, port: number): boolean {
    return this.failed.size > 0 && this.failed.has(`${host} ${port}`);
  }
}
