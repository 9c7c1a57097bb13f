import { SimulatorBug } from '../sim/api.ts';
import type { Property, Report } from './property.ts';

/** Where firedrill's folders lie, as stacks spell it: as a URL, or as a path. */
const ROOT_URL = import.meta.url.replace(/engine\/[^/]+$/, '');
const ROOTS = [ROOT_URL, decodeURIComponent(ROOT_URL.replace(/^file:\/\//, ''))] as const;
/** Where a host calls the handlers of its process. */
const ENTRY = /^sim\/host\/machine\./;
/** What runs inside a handler and is not the system under test: the world, and whatever judges or watches. */
const HARNESS = /^(?!cluster\/|platform\/host\/)|\/(properties|judges|subject)[/.]/;

/**
 * No process ends by an exception. Handlers call into the world and into properties, and a crash of those is no verdict:
 * it is thrown on. Only the site is a literal (R23); message and stack are for people.
 */
export function noException(report: Report): Property {
  return {
    id: 'INV-NO-EXCEPTION',
    onEvent(event) {
      if (event.kind !== 'exception') return;
      const { host, error } = event;
      const frames = error instanceof SimulatorBug ? null : framesOfProcess(error);
      if (frames === null) throw error;
      report(this.id, 'uncaught', { replica: host, error: String(error), stack: frames.join(' < ') });
    },
  };
}

/** The stack from the throw down to the handler; null where the harness stands in it. */
function framesOfProcess(error: unknown): string[] | null {
  const frames: string[] = [];
  for (const line of error instanceof Error ? (error.stack ?? '').split('\n') : []) {
    const frame = /^\s+at (.*:\d+\)?)$/.exec(line)?.[1];
    if (frame === undefined) continue;
    const root = ROOTS.find((each) => frame.includes(each));
    const file = root === undefined ? null : frame.slice(frame.indexOf(root) + root.length);
    if (file !== null && HARNESS.test(file)) return ENTRY.test(file) && frames.length > 0 ? frames : null;
    frames.push(frame.replace(root ?? '', ''));
  }
  return frames;
}
