import type { Machine } from '../../sim/host/machine.ts';
import { DOMAIN, mix3 } from '../../sim/mix.ts';
import { MS } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';

interface Sources {
  random(): number;
  unixMs(): number;
  elapsedMs(): number;
}

/** Those of the process whose handler is running. */
let active: Sources | undefined;
const replacements = new WeakSet<object>();

function replace<Name extends string>(holder: Record<Name, () => number>, name: Name, source: keyof Sources): void {
  const real = holder[name];
  if (replacements.has(real)) return;
  holder[name] = () => (active === undefined ? real.call(holder) : active[source]());
  replacements.add(holder[name]);
}

/**
 * Makes `Math.random`, `Date.now` and `performance.now` follow the simulation inside handlers. Outside of handlers they
 * act as before. They are not put back, because each change of a built-in makes V8 discard optimised code.
 */
export function replaceAmbient(): void {
  replace(Math, 'random', 'random');
  replace(Date, 'now', 'unixMs');
  replace(performance, 'now', 'elapsedMs');
}

/** Returns the function in which the handlers of a process that starts now must run. */
export function ambientOf(
  world: World,
  machine: Machine,
  startUnixMs: number,
): <Result>(handler: () => Result) => Result {
  const startedUs = machine.monotonicUs();
  let draws = 0;
  const sources: Sources = {
    random() {
      const draw = mix3(world.seed, DOMAIN.program, machine.id, machine.incarnation, draws++);
      world.trace.foldDraw(draw);
      return (draw >>> 0) / 2 ** 32;
    },
    unixMs: () => startUnixMs + Math.floor(machine.wallUs() / MS),
    elapsedMs: () => (machine.monotonicUs() - startedUs) / MS,
  };
  return (handler) => {
    active = sources;
    try {
      return handler();
    } finally {
      active = undefined;
    }
  };
}
