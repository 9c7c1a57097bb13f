import type { Engine } from '../../engine/engine.ts';
import { UserError } from '../../plan/user-error.ts';
import { SECOND, type Us } from '../../sim/time.ts';

/** A restart, a retransmission or a reconnection takes a moment after the fault itself is over. */
const AFTERMATH_US = SECOND;

export interface Span {
  readonly startUs: Us;
  readonly endUs: Us | null;
}

/** When faults were in force, and on which hosts, for `touched` of `atEnd`. */
export class Exposure {
  /** The restart at the end of every run is no fault. */
  isHealed = false;
  private readonly hits: { readonly hosts: readonly number[]; readonly startUs: Us; endUs: Us }[] = [];
  private readonly spans = new WeakMap<object, Span>();

  /** Listens to the faults of a run that has not begun. A host that a fault takes down is hit until it runs again. */
  watch({ nemesis, world }: Engine): void {
    const { onStop, onStart } = world;
    nemesis.fireListeners.push((fault, hosts) => {
      const { disturbs, stops } = nemesis.kindOf(fault);
      // A link stays slow for about as long again, because TCP has backed off meanwhile.
      const lastsUs = (disturbs === 'network' || stops === 'host' ? 2 : 1) * fault.durationUs;
      const hit = fault.params['links'] === 'all' ? world.machines.map(({ id }) => id) : hosts;
      this.hits.push({ hosts: hit, startUs: world.nowUs, endUs: world.nowUs + lastsUs + AFTERMATH_US });
    });
    world.onStop = (machine, ...rest) => {
      if (!this.isHealed) this.hits.push({ hosts: [machine.id], startUs: world.nowUs, endUs: Infinity });
      onStop?.(machine, ...rest);
    };
    world.onStart = (machine) => {
      for (const hit of this.hits) {
        if (hit.endUs === Infinity && hit.hosts[0] === machine.id) hit.endUs = world.nowUs + AFTERMATH_US;
      }
      onStart?.(machine);
    };
  }

  /** A crash that the run goes on through is reported by itself, so it counts as a fault for the requests that it breaks. */
  noteCrash(host: number, atUs: Us, restartUs: Us): void {
    this.hits.push({ hosts: [host], startUs: atUs, endUs: atUs + restartUs + AFTERMATH_US });
  }

  /** Remembers when an operation of the history took place. */
  note(operation: object, span: Span): void {
    this.spans.set(operation, span);
  }

  /** `subject` is undefined for the whole run, and `host` for any host. */
  touched(subject: object | undefined, host: number | undefined): boolean {
    const span = subject === undefined ? { startUs: 0, endUs: null } : (this.spans.get(subject) ?? (subject as Span));
    if (typeof span?.startUs !== 'number')
      throw new UserError(
        'touched() got neither a host nor a request',
        'pass a name, or an entry of `history` or `clientRequests`',
      );
    return this.hits.some(
      ({ hosts, startUs, endUs }) =>
        (host === undefined || hosts.includes(host)) && startUs <= (span.endUs ?? Infinity) && span.startUs <= endUs,
    );
  }
}
