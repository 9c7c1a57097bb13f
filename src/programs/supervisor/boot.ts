import { MS, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { StreamEnd, StreamEvents } from '../kernel/calls.ts';

/** Errors that faults cause. To die of one and be restarted is a way to handle it. */
export const FROM_FAULTS =
  /^(EIO|ENOSPC|EPIPE|ECONNRESET|ECONNREFUSED|ETIMEDOUT|EHOSTUNREACH|EAI_AGAIN|UND_ERR_(SOCKET|\w+_TIMEOUT))$/;

/** A boot is over when the program has had no business with other hosts for so long. */
const QUIET_US = 50 * MS;
/** How PostgreSQL, Redis and HTTP servers say that they are not ready. */
const NOT_READY = /\0C57P0[123]\0|^-LOADING |^HTTP\/1\.[01] 50[234] /;

/**
 * Follows the start-up of one process lifetime, to tell whether it has failed for want of another host. Many services
 * throw an error of their own then and rely on being restarted, so the error says nothing about the cause.
 */
export class Boot {
  private readonly world: Pick<World, 'nowUs'>;
  private readonly hadFault: (fromUs: Us, untilUs: Us) => boolean;
  /** Of its latest step towards another host; -1 before the first. */
  private activeUs: Us = -1;
  /** When it first accepted a connection. Requests keep a service busy, but they are no part of its boot. */
  private servesFromUs: Us = Infinity;
  /** The connections that it has asked for, and that are neither open nor refused yet. */
  private readonly dialing = new Set<StreamEvents>();
  private isCutOff = false;
  private isOver = false;

  constructor(world: Pick<World, 'nowUs'>, hadFault: Boot['hadFault']) {
    this.world = world;
    this.hadFault = hadFault;
  }

  /** Whether it is still starting, and a host that it needs has failed or has been under a fault. */
  get lacksPeer(): boolean {
    return !this.isOver && this.activeUs >= 0 && this.isHeldUp();
  }

  /** The program listens. Returns the function to give to the socket. */
  serves(accept: (end: StreamEnd) => StreamEvents): (end: StreamEnd) => StreamEvents {
    return (end) => {
      this.isOver ||= this.activeUs < 0;
      this.servesFromUs = Math.min(this.servesFromUs, this.world.nowUs);
      return accept(end);
    };
  }

  private fails(): void {
    this.step();
    this.isCutOff = true;
  }

  /** The program opens a connection. Returns the events to give to the socket. */
  dials(events: StreamEvents): StreamEvents {
    this.step();
    if (this.isOver) return events;
    let answers = 0;
    this.dialing.add(events);
    return {
      onOpen: () => {
        this.step();
        this.dialing.delete(events);
        events.onOpen();
      },
      onDrain: () => events.onDrain(),
      onData: (bytes, site, sites) => {
        if (!this.isOver) this.hears(bytes, ++answers);
        events.onData(bytes, site, sites);
      },
      onEnd: () => {
        this.fails();
        events.onEnd();
      },
      onError: (code) => {
        this.fails();
        this.dialing.delete(events);
        events.onError(code);
      },
    };
  }

  private hears(bytes: Uint8Array, answers: number): void {
    this.step();
    if (NOT_READY.test(String.fromCharCode(...bytes.subarray(0, 64)))) this.isCutOff = true;
    // A retry has got through, so the boot goes on from here.
    else if (answers === 1) {
      this.isCutOff = false;
      // Earlier attempts that the program has given up get no further event.
      this.dialing.clear();
    }
  }

  /** The program has business with another host. */
  step(): void {
    if (this.isOver) return;
    const nowUs = this.world.nowUs;
    const isLate = this.activeUs >= 0 && nowUs > this.endUs;
    if (isLate && !this.isHeldUp()) this.isOver = true;
    else if (isLate && this.servesFromUs < nowUs) this.servesFromUs = nowUs;
    this.activeUs = nowUs;
  }

  private get endUs(): Us {
    return Math.min(this.activeUs, this.servesFromUs) + QUIET_US;
  }

  private isHeldUp(): boolean {
    const isUnanswered = this.dialing.size > 0 && this.world.nowUs > this.endUs;
    return this.isCutOff || isUnanswered || this.hadFault(this.activeUs, Math.min(this.world.nowUs, this.endUs));
  }
}
