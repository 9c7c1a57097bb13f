/** Every message passes through the same transport, so only the functions above that tell one message from another. */

import type { CodeStack } from '../../sim/events.ts';
import { valueAt } from '../../sim/invariant.ts';
import type { Scene } from './scene.ts';

const known = new WeakMap<Scene, readonly CodeStack[]>();

/** Each way of sending to a peer counts once, because heartbeats would outnumber all others. */
function waysToSend(scene: Scene): readonly CodeStack[] {
  if (known.has(scene)) return valueAt(known, scene);
  const sent = scene.nodes.flatMap((node) => scene.messages(node, scene.nodes, 0, Infinity));
  const stacks = sent.flatMap(({ event: { stack } }) => (stack?.length ? [stack] : []));
  known.set(scene, [...new Map(stacks.map((stack) => [stack.map(({ source }) => source).join(), stack])).values()]);
  return valueAt(known, scene);
}

/** A stack without its innermost frames, as far as more than three in four of the ways to send have those lines. */
export function withoutTransport(scene: Scene, stack: CodeStack): CodeStack {
  const ways = waysToSend(scene);
  const isShared = ({ source }: CodeStack[number]): boolean =>
    4 * ways.filter((way) => way.some((frame) => frame.source === source)).length > 3 * ways.length;
  return stack.slice(
    Math.max(
      0,
      stack.findIndex((frame) => !isShared(frame)),
    ),
  );
}
