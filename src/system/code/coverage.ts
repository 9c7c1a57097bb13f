import { reachedIn } from '../../campaign/code-coverage/reached.ts';
import type { CodeMapping, Thread } from '../../programs/linux/tasks/tasks.ts';
import type { OwnBinary } from './own-binary.ts';

/**
 * While coverage is collected, each place that this worker has not reached yet gets a breakpoint. It is removed at its
 * first hit, so coverage soon costs little. The result is kept outside the program, where killing it loses nothing.
 */
export function watchCoverage(thread: Thread, code: CodeMapping, own: OwnBinary): void {
  const reached = reachedIn(own.key);
  if (reached === undefined) return;
  const { addresses, placeAt } = own.code();
  const [watched, places]: [number[], number[]] = [[], []];
  for (let row = 0; row < placeAt.length; row++) {
    const place = placeAt[row]!;
    if (place < 0 || reached.has(place)) continue;
    watched.push(addresses[row]!);
    places.push(place);
  }
  own.watch(thread, code, watched, (_, index) => {
    reached.add(places[index]!);
    return 'remove';
  });
}
