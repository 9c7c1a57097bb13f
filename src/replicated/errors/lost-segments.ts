/**
 * TCP waits twice as long after each loss, so a connection may stay silent for as long again as a fault has lasted. Later
 * segments arrive meanwhile, but the program can read none of them before the lost one.
 */
import type { Packet } from '../../programs/kernel/packet.ts';
import type { Us } from '../../sim/time.ts';

interface Missing {
  readonly packet: Packet;
  readonly sentUs: Us;
}

const directionOf = (from: number, to: number, { connection }: Packet): string => `${from} ${to} ${connection}`;

export class LostSegments {
  /** By direction of a connection: one segment that has not arrived. */
  private readonly missing = new Map<string, Missing>();

  /** Returns since when this direction has waited for an earlier segment, if it does. */
  onSend(from: number, to: number, packet: Packet, nowUs: Us): Us | undefined {
    const [direction, back] = [directionOf(from, to, packet), directionOf(to, from, packet)];
    // What was lost may have been a needless repetition.
    if (packet.read > (this.missing.get(back)?.packet.sequence ?? Infinity)) this.missing.delete(back);
    const earlier = this.missing.get(direction);
    if (earlier === undefined && (packet.kind === 'data' || packet.kind === 'syn'))
      this.missing.set(direction, { packet, sentUs: nowUs });
    return earlier?.sentUs;
  }

  onArrival(from: number, to: number, packet: Packet): void {
    if (this.missing.size === 0) return;
    const direction = directionOf(from, to, packet);
    const awaited = this.missing.get(direction)?.packet;
    if (awaited?.kind === packet.kind && awaited.sequence === packet.sequence) this.missing.delete(direction);
  }
}
