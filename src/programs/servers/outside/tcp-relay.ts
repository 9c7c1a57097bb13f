/** Passes the bytes of an unknown protocol on. Each piece that a client sends counts as a request, and each of the server's as an answer. */
import type { FaultPlan } from '../../../plan/plan.ts';
import { MS } from '../../../sim/time.ts';
import type { StreamEnd } from '../../kernel/calls.ts';
import type { RequestClass } from './classes.ts';
import { BEFORE } from './faults.ts';
import type { Reader, Way } from './protocol.ts';
import type { OutsideRun } from './run.ts';

export class TcpRelay {
  readonly ofClient: Reader;
  private readonly way: Way;
  private readonly run: OutsideRun;
  private readonly ofServer: Reader;
  private server: StreamEnd | undefined;
  private endedSides = 0;

  constructor(way: Way, run: OutsideRun) {
    const { local, remote } = way.client;
    const sender = run.hostAt(remote.address);
    const kind: RequestClass = { what: `port ${local.port}`, groups: ['writes'], sort: 'data', points: [BEFORE] };
    const piece = { kind, sender, identity: `${sender} ${kind.what}` };
    this.way = way;
    this.run = run;
    this.ofClient = this.reader(
      () => this.server,
      () => run.hits.before(piece),
    );
    this.ofServer = this.reader(
      () => way.client,
      () => run.hits.after(piece),
    );
  }

  /** Some servers speak first. */
  begin(): void {
    this.server = this.way.connect(this.ofServer);
  }

  /** One direction. TCP keeps the order, so all that follows a late piece waits for it. */
  private reader(receiver: () => StreamEnd | undefined, faultOf: () => FaultPlan | undefined): Reader {
    const { hits } = this.run;
    let backlog: (() => void)[] | undefined;
    const inOrder = (step: () => void): void => void (backlog === undefined ? step() : backlog.push(step));
    const pass = (bytes: Uint8Array): void => {
      const fault = faultOf();
      const { delayMs, connection } = hits.instructionOf(fault);
      const send = (): void => {
        if (connection !== 'reset')
          receiver()?.write(connection === 'cut' ? bytes.subarray(0, bytes.length >> 1) : bytes);
        if (connection !== undefined) this.reset();
        if (fault !== undefined) hits.finish(fault);
        const later = backlog ?? [];
        backlog = undefined;
        for (const step of later) inOrder(step);
      };
      if (delayMs === undefined) send();
      else {
        backlog = [];
        this.way.after(delayMs * MS, send);
      }
    };
    const end = (): void => {
      receiver()?.end();
      if (++this.endedSides === 2) for (const side of [this.way.client, this.server]) side?.close();
    };
    return {
      onData: (bytes) => inOrder(() => pass(bytes)),
      onEnd: () => inOrder(end),
      onError: () => inOrder(() => this.reset()),
    };
  }

  private reset(): void {
    this.way.client.reset();
    this.server?.reset();
  }
}
