/** The chain of a broken rule of the log: the two states that contradict each other, and the message between them. */

import { type Chain, type Link, RANK } from '../../engine/chain.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { actsOf } from '../../plan/acts.ts';
import { frameText, withoutRuntime } from '../../report/explain/words.ts';
import type { CodeStack } from '../../sim/events.ts';
import { firstItem } from '../../sim/invariant.ts';
import { SECOND } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import { STATE_RULES } from '../../system/definition/state-rules.ts';
import { messageAt } from './acts.ts';
import { callLink } from './calls.ts';
import { electionsUntil } from './elections.ts';
import { withoutTransport } from './message-frames.ts';
import type { Scene } from './scene.ts';
import { lossesBehind } from './states.ts';

type Broken = Placed<EventOf<'broken-rule'>>;
type Message = Placed<EventOf<'send' | 'answer'>>;

const FRAMES_SHOWN = 3;

/** The last message in which the blamed node can have made its promise, or else the last one that has reached the reporting node. */
function messageOf(scene: Scene, { host, atUs, event: { promise, last } }: Broken): Message | undefined {
  const acts = actsOf(scene.run.finding.args);
  // A second look has seen the reads, and `withActs` shows those of the blamed node.
  if (acts[0]?.isExact) return messageAt(scene, acts[0].sent ?? acts[0].read);
  if (promise !== undefined)
    return scene.messages(host, [promise.to], 0, promise.byUs).findLast(hasArrived(scene, promise.to, promise.byUs));
  // What was sent before the node's present start went to another process.
  const start = scene.run.records.findLast(
    (each) => each.kind === RECORD.start && each.host === last.host && each.atUs <= atUs,
  );
  const fromUs = Math.max(atUs - SECOND, start?.atUs ?? 0);
  const sent = scene.nodes.flatMap((peer) =>
    peer === last.host ? [] : scene.messages(peer, [last.host], fromUs, atUs),
  );
  return sent.sort((one, other) => one.place - other.place).findLast(hasArrived(scene, last.host, atUs));
}

function hasArrived(scene: Scene, receiver: number, byUs: number): (message: Message) => boolean {
  return ({ host, atUs }) => scene.heardBy(receiver, atUs, byUs).includes(host);
}

/** Whether the process whose call has failed has still sent the message. */
function goesOnTo(scene: Scene, call: Placed<object>, message: Message | undefined): boolean {
  if (message?.host !== call.host || message.place < call.place) return false;
  return !scene.on(call.host, call.atUs, message.atUs, 'stop').some(({ place }) => place < message.place);
}

const stackText = (stack: CodeStack): string => stack.slice(0, FRAMES_SHOWN).map(frameText).join(', called from ');

export function ofBrokenRule(scene: Scene): Chain | undefined {
  const { site, args } = scene.run.finding;
  const broken = scene.all('broken-rule').find(({ event }) => event.rule === site);
  if (broken === undefined) return undefined;
  const { last, earlier, logs } = broken.event;
  const stack = withoutRuntime(broken.event.stack);
  const linkOf = ({ atUs, host, words }: typeof last): Link => {
    const link = scene.linkAfter({ ...broken, atUs, host }, `reports ${words}`, RANK.evidence);
    return { ...link, place: scene.on(host, atUs, atUs, 'state').at(-1)?.place ?? link.place };
  };
  const message = messageOf(scene, broken);
  const sent = message && callLink(scene, message, RANK.evidence);
  const sinceUs = Math.min(earlier?.atUs ?? Infinity, message?.atUs ?? Infinity, last.atUs);
  const hosts = [...new Set([broken.host, last.host, earlier?.host ?? last.host])];
  const { meaning } = firstItem(STATE_RULES.filter(({ name }) => name === site));
  const failed = scene.on(broken.host, sinceUs - SECOND, last.atUs, 'failure', 'short-write').slice(-1);
  const { links: elections } = electionsUntil(scene, sinceUs - SECOND, last.atUs);
  return {
    facts: [
      `This breaks the rule "${site}". ${meaning}`,
      ...(sent?.stack?.length
        ? [`The message of ${scene.names(sent.host)} was sent in ${stackText(withoutTransport(scene, sent.stack))}.`]
        : []),
    ],
    links: [
      ...(earlier === undefined ? [] : [linkOf(earlier)]),
      ...(sent === undefined || message === messageAt(scene, actsOf(args)[0]?.read) ? [] : [sent]),
      ...lossesBehind(scene, broken.host),
      ...failed.map((call) => callLink(scene, call, goesOnTo(scene, call, message) ? RANK.evidence : RANK.context)),
      ...elections.map((link) => ({ ...link, rank: Math.max(link.rank, RANK.context) })),
    ],
    // The innermost function is the hook itself.
    end: { ...linkOf(last), place: broken.place, stack, frame: stack[1] ?? stack[0], afterFaultOn: broken.host },
    sinceUs,
    hosts,
    logs,
  };
}
