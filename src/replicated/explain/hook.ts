/** Where a node has reported a wrong state. The hook is called from the code that has just changed that state. */
import type { Chain } from '../../engine/chain.ts';
import { bareName } from '../../plan/site-words.ts';
import { frameText, withoutRuntime } from '../../report/explain/words.ts';
import type { Scene } from './scene.ts';

const CALLERS_SHOWN = 4;

export function withHookCallers(scene: Scene, chain: Chain): Chain {
  if (scene.run.finding.property !== 'INV-ALWAYS') return chain;
  const { end } = chain;
  const report = scene.on(end.host, end.atUs, end.atUs, 'state').findLast(({ place }) => place <= end.place);
  const stack = withoutRuntime(end.stack ?? report?.event.stack ?? []);
  // The innermost function is the hook itself.
  const callers = stack
    .slice(1, 1 + CALLERS_SHOWN)
    .map(({ name, source }) => frameText({ name: bareName(name), source }));
  if (callers.length === 0) return chain;
  return {
    ...chain,
    reportedIn: `${scene.names(end.host)} reported that state from ${callers.join(' < ')}.`,
    end: { ...end, stack, frame: end.frame ?? stack[1] },
  };
}
