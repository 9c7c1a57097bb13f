/** The calls of programs as short steps, each with the line of code that says most about it. */

import { posix } from 'node:path';
import { type Link, RANK } from '../../engine/chain.ts';
import { type EventOf, isOfType, type Placed } from '../../engine/recorded-events.ts';
import { addressOf } from '../../programs/kernel/packet.ts';
import { sentenceOf } from '../../programs/linux/steps.ts';
import { durationText } from '../../report/duration.ts';
import { cut, withoutRuntime } from '../../report/explain/words.ts';
import type { CodeStack, TraceEvent } from '../../sim/events.ts';
import { itemAt, valueAt } from '../../sim/invariant.ts';
import { hasValue } from '../../system/explain/story.ts';
import { withoutTransport } from './message-frames.ts';
import type { Scene } from './scene.ts';

type Call = Placed<TraceEvent>;

const [NAME_MAX, ERROR_MAX] = [22, 140];

/** The same for all segments of a log. */
export function kindOfName(path: string): string {
  return posix.basename(path).replace(/[\dA-F]*\d[\dA-F]*/gi, '#');
}

export function fileName(path: string): string {
  const name = posix.basename(path);
  return name.length <= NAME_MAX ? name : `${name.slice(0, 9)}...${name.slice(-10)}`;
}

export const holds = ({ event }: Call, value: string): boolean => 'values' in event && hasValue(event.values, value);

const stackOf = ({ event }: Call): CodeStack => withoutRuntime(('stack' in event && event.stack) || []);

function wordsOf(scene: Scene, { event }: Call): string | undefined {
  if (isOfType(event, 'send', 'answer')) {
    const peer = scene.nodes.find((node) => addressOf(node) === event.address);
    return peer === undefined ? undefined : `sends to ${scene.names(peer)}`;
  }
  if (event.type === 'hold') return `a thread is held for ${durationText(event.us)}`;
  if (isOfType(event, 'sleep', 'wake')) return event.type === 'sleep' ? 'a thread falls asleep' : 'the thread wakes up';
  if (event.type === 'failpoint') return sentenceOf(event);
  if (event.type === 'failed-call') return sentenceOf({ ...event, file: fileName(event.file) });
  if (!('path' in event)) return undefined;
  const path = fileName(event.formerPath ?? event.path);
  if (event.type === 'write') return `writes ${path}`;
  if (event.type === 'truncate') return `truncates ${path}`;
  if (event.type === 'short-write') return `stores ${event.storedBytes} of ${event.bytes} bytes in ${path}`;
  return sentenceOf({ ...event, path, formerPath: undefined, ...('to' in event && { to: fileName(event.to) }) });
}

const kindOf = ({ event }: Call): string => ('path' in event ? kindOfName(event.path) : '');

const knownKinds = new WeakMap<Scene, Map<string | undefined, Set<string>>>();

/** For each line of code, the kinds of files that it has changed. */
function kindsByLine(scene: Scene): Map<string | undefined, Set<string>> {
  if (knownKinds.has(scene)) return valueAt(knownKinds, scene);
  const kinds = new Map<string | undefined, Set<string>>();
  for (const change of scene.all('write', 'sync-begin', 'rename', 'remove', 'truncate', 'create')) {
    const kind = kindOf(change);
    for (const { source } of stackOf(change)) kinds.set(source, (kinds.get(source) ?? new Set()).add(kind));
  }
  knownKinds.set(scene, kinds);
  return kinds;
}

/** A line that handles several kinds of files belongs to a helper, and its caller says more. */
function tellingFrame(scene: Scene, call: Call): CodeStack[number] | undefined {
  const stack = stackOf(call);
  const kind = kindOf(call);
  if (kind === '') return (isOfType(call.event, 'send', 'answer') ? withoutTransport(scene, stack) : stack)[0];
  const isShared = ({ source }: CodeStack[number]): boolean =>
    [...(kindsByLine(scene).get(source) ?? [])].some((each) => each !== kind);
  return stack.find((frame) => !isShared(frame)) ?? stack[0];
}

export function callLink(scene: Scene, call: Call, rank: number, otherwise?: string): Link {
  const { atUs, place, host, event } = call;
  // A short write is noted when it returns, and its stack when it begins.
  const begun =
    (event.type === 'short-write' &&
      scene.on(host, 0, atUs, 'write').findLast((each) => each.place < place && each.event.path === event.path)) ||
    call;
  const text = wordsOf(scene, call) ?? otherwise ?? itemAt(scene.run.records, place).text.replace(/^.*?: /, '');
  return { ...scene.linkOf(call, text, rank), stack: stackOf(begun), frame: tellingFrame(scene, begun) };
}

/** Only the text of an outcome has the adapter's error, after the words of its label. */
export function errorIn({ run }: Scene, { place, event }: Placed<EventOf<'outcome'>>): string {
  const ending = `${event.label[1]}: `;
  return itemAt(run.records, place).text.split(ending).slice(1).join(ending);
}

export function requestOf(
  scene: Scene,
  client: number,
  sent: Pick<EventOf<'outcome'>, 'node' | 'callUs'>,
): Link['request'] {
  return { hosts: [client, scene.hostOf(sent.node) ?? client], sentUs: sent.callUs };
}

/** The end of a client's operation, with the adapter's error if there was one. */
export function answerLink(scene: Scene, outcome: Placed<EventOf<'outcome'>>, rank: number): Link {
  const [request, ending] = outcome.event.label;
  const error = errorIn(scene, outcome);
  const link = scene.linkOf(outcome, `${request}: ${ending}${error && `, "${cut(error, ERROR_MAX)}"`}`, rank);
  return { ...link, request: requestOf(scene, outcome.host, outcome.event) };
}

export function writeLink(scene: Scene, write: Placed<EventOf<'write'>>, what: string, mark?: string): Link {
  return { ...callLink(scene, write, RANK.evidence), text: `writes ${what} to ${fileName(write.event.path)}`, mark };
}

/** Where the order of some calls matters, they are shown in the function that makes them all. */
export function callLinks(scene: Scene, calls: readonly Call[], rank: number): Link[] {
  const stacks = calls.map(stackOf).filter(({ length }) => length > 0);
  const common = stacks[1]?.find(({ name }) => stacks.every((stack) => stack.some((frame) => frame.name === name)));
  return calls.map((call) => {
    const link = callLink(scene, call, rank);
    return { ...link, frame: stackOf(call).find(({ name }) => name === common?.name) ?? link.frame };
  });
}
