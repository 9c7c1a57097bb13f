import type { Engine } from '../../../engine/engine.ts';
import type { Us } from '../../../sim/time.ts';

/** Calls `look` whenever the run is between two events, with the time of what happens next. The run stays the same. */
export function betweenEvents(engine: Engine, look: (nextUs: Us) => void): void {
  const { world } = engine;
  const [step, advance] = [world.step.bind(world), engine.advance.bind(engine)];
  world.step = () => {
    look(world.queue.peekUs());
    return step();
  };
  // The phases of a run also act without an event, as at the last power loss.
  engine.advance = (untilUs) => {
    const hasArrived = advance(untilUs);
    if (hasArrived) look(world.nowUs);
    return hasArrived;
  };
}
