/** An accepted connection keeps its port busy, also after its program has ended. So Linux rejects a restart without SO_REUSEADDR. */
import { SECOND, type Us } from '../../sim/time.ts';

/** Linux's TCP_TIMEWAIT_LEN, and its default for tcp_fin_timeout. */
const LINGER_US = 60 * SECOND;

/** How a listener was bound. The connections that it accepts at one address share this object. */
export interface PortClaim {
  readonly address: string;
  readonly port: number;
  readonly reusesAddress: boolean;
  readonly reusesPort: boolean;
  /** False once the network namespace of the listener is gone, and its connections with it. */
  isInForce(): boolean;
}

interface Hold {
  readonly claim: PortClaim;
  /** When this end has ended the stream, if it did so before its peer. */
  endedFirstUs?: Us;
}

interface Holder {
  readonly isEstablished: boolean;
}

export class HeldPorts {
  private readonly clock: { readonly nowUs: Us };
  private readonly holds = new Map<Holder, Hold>();
  /** When the last connection of each listener leaves TIME_WAIT. */
  private readonly timeWaits = new Map<PortClaim, Us>();

  constructor(clock: { readonly nowUs: Us }) {
    this.clock = clock;
  }

  add(connection: Holder, claim: PortClaim): void {
    this.holds.set(connection, { claim });
  }

  endsFirst(connection: Holder): void {
    const hold = this.holds.get(connection);
    if (hold !== undefined) hold.endedFirstUs = this.clock.nowUs;
  }

  /** Both ends have ended the stream in order. Only the one that began goes into TIME_WAIT. */
  hasFinished(connection: Holder): void {
    const hold = this.holds.get(connection);
    if (hold?.endedFirstUs !== undefined) this.timeWaits.set(hold.claim, this.clock.nowUs + LINGER_US);
  }

  forget(connection: Holder): void {
    this.holds.delete(connection);
  }

  /** Linux gives up a closed connection whose peer never ends the stream. */
  claims(): PortClaim[] {
    const { nowUs } = this.clock;
    const open = [...this.holds].filter(
      ([{ isEstablished }, { endedFirstUs = nowUs }]) => isEstablished || nowUs < endedFirstUs + LINGER_US,
    );
    const waiting = [...this.timeWaits].filter(([, untilUs]) => nowUs < untilUs);
    return [...open.map(([, { claim }]) => claim), ...waiting.map(([claim]) => claim)];
  }
}
