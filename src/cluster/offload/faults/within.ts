import { fired, type InjectionResult, later } from '../../../faults/strike.ts';
import type { Installation } from '../installation.ts';

/** Strikes inside a host's process, once that is of this kind and runs. `end` is called only if it still is the same. */
export function within<Kind extends { isOpen: boolean }>(
  site: Installation,
  host: number,
  kind: new (...args: never[]) => Kind,
  strike: (running: Kind) => unknown,
  end?: (running: Kind) => unknown,
): InjectionResult {
  const machine = site.machine(host);
  const running = site.open(host, kind);
  if (running === null || machine.paused) return later(`${machine.name} runs nothing that it could hit`);
  machine.act(() => strike(running));
  return fired(end === undefined ? null : () => site.open(host, kind) === running && machine.act(() => end(running)));
}
