/**
 * Names the cause of a failure, so that lists can show its symptoms as one entry. A wrong name would hide a second bug
 * in that entry, so a run that shows no place and no words of a node gets none.
 */
import { type Cause, type Chain, RANK } from '../../engine/chain.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { hasLevel, levelOf } from '../../plan/line-kinds.ts';
import { listIn } from '../../plan/losses.ts';
import { messageOf, saysWhy } from '../../plan/messages.ts';
import { SECOND } from '../../sim/time.ts';
import { isErrorLine } from '../../system/explain/excerpt.ts';
import { ABOUT_PEERS } from '../../system/explain/printed-words.ts';
import { callLink, kindOfName } from './calls.ts';
import type { Scene } from './scene.ts';

/** A fault that lies further back counts only if it is among the steps. */
const AFTERMATH_US = 3 * SECOND;
const ENDS_WITHIN_US = SECOND / 100;
/** Every entry passes through the same write, and every restart through the same start, whichever bug has struck. */
const RARE_MOMENTS: readonly string[] = ['snapshot', 'truncation'];

interface WrongThing {
  readonly host: number;
  readonly atUs: number;
  readonly words: string;
  /** It tells bugs apart even without a fault at a known place. */
  readonly hasPlace: boolean;
}

const reduced = (scene: Scene, line: string): string => messageOf(line, scene.nodes.map(scene.run.nameOf));

function firstDifference(scene: Scene, { firstWrong }: Chain): WrongThing[] {
  const host = scene.hostOf(firstWrong?.node);
  if (firstWrong === undefined || host === undefined || firstWrong.kind === 'unknown') return [];
  const { kind, atUs, place } = firstWrong;
  const words = place ? `${kind} in ${place.name}` : kind;
  return [{ host, atUs, words, hasPlace: place !== undefined && RARE_MOMENTS.includes(kind) }];
}

/** A failed call that the steps blame is the first wrong thing itself, whatever the node has done after it. */
function ignoredErrors(scene: Scene, { links }: Chain): WrongThing[] {
  return links.flatMap(({ host, atUs, place, rank, blame }) => {
    const type = scene.run.records[place]?.event?.type;
    const isBlamed = blame !== undefined && rank === RANK.evidence && (type === 'failure' || type === 'short-write');
    return isBlamed ? [{ host, atUs, words: 'the node went on', hasPlace: false }] : [];
  });
}

/** The calls at which an arrow points. One that merely follows from a fault, as a lone write does, is nothing wrong. */
function markedCalls(scene: Scene, { links }: Chain): WrongThing[] {
  return links.flatMap(({ host, atUs, place, rank, mark, frame, afterFaultOn }) => {
    const event = scene.run.records[place]?.event;
    const isCall = event !== undefined && ('path' in event || 'address' in event);
    if (!isCall || rank !== RANK.evidence || mark === undefined || afterFaultOn !== undefined) return [];
    const words = `${event.type} ${reduced(scene, mark)}${frame ? ` in ${frame.name}` : ''}`;
    return [{ host, atUs, words, hasPlace: frame !== undefined }];
  });
}

/** A node that stalls has done nothing wrong that shows, so its first warning stands for that. */
function complaints(scene: Scene, { links }: Chain): WrongThing[] {
  if (scene.run.finding.property !== 'INV-RECOVERS') return [];
  return links.flatMap(({ host, atUs, place, isWhole }) => {
    const event = scene.run.records[place]?.event;
    if (!isWhole || event?.type !== 'print' || ABOUT_PEERS.test(event.line)) return [];
    // A node that ends with its complaint has handled that error, and is stalled by something else.
    if (scene.on(host, atUs, atUs + ENDS_WITHIN_US, 'exit').length > 0) return [];
    if (hasLevel(event.line) ? levelOf(event.line) === 'other' : !isErrorLine(event.line)) return [];
    return [{ host, atUs, words: `"${reduced(scene, event.line)}"`, hasPlace: false }];
  });
}

/** The last fault before that which has hit a call of the node. All errors of one call count as one fault. */
function faultBefore(scene: Scene, { links }: Chain, { host, atUs }: WrongThing): Cause | undefined {
  const isShown = (place: number): boolean => links.some((link) => link.place === place && link.rank === RANK.evidence);
  const hit = scene
    .on(host, 0, atUs, 'failure', 'short-write', 'killed-in-call')
    .findLast((each) => each.atUs >= atUs - AFTERMATH_US || isShown(each.place));
  if (hit === undefined) return undefined;
  const { event } = hit;
  if (!('path' in event)) {
    const fault = scene.all('fault').findLast((each) => each.atUs === hit.atUs && each.event.fault.params['site']);
    return fault && { beginning: `a crash at the site ${fault.event.fault.params['site']}` };
  }
  const place = callLink(scene, hit, RANK.detail).frame?.name;
  const call = `${'call' in event ? event.call : 'write'} of ${kindOfName(event.path)}`;
  return { beginning: `a failed ${call}${place ? ` in ${place}` : ''}`, isDiskError: true };
}

function beginningOf(scene: Scene, chain: Chain): Cause | undefined {
  const inOrder = (some: WrongThing[]): WrongThing[] => some.sort((one, other) => one.atUs - other.atUs);
  const shown = inOrder([ignoredErrors, firstDifference, markedCalls].flatMap((rule) => rule(scene, chain)));
  for (const wrong of [...shown, ...inOrder(complaints(scene, chain))]) {
    const fault = faultBefore(scene, chain, wrong);
    if (fault !== undefined) return { ...fault, beginning: `${fault.beginning}, and then ${wrong.words}` };
    if (wrong.hasPlace) return { beginning: wrong.words };
  }
  return undefined;
}

export function causeOf(scene: Scene, chain: Chain): Cause | undefined {
  const { crashStack = [], at, crashLine = at, lastWords, error, line } = readFacts(scene.run.finding.args);
  const stack = [...listIn(crashLine), ...crashStack].join(' < ');
  const said = reduced(scene, String(lastWords ?? error ?? line ?? ''));
  // Such an exit has the same reason whichever check notices it, and only some checks know its stack.
  if (chain.silentEnd !== undefined) {
    const call = chain.links.find(({ place }) => scene.run.records[place]?.event?.type === 'failed-call');
    return { exit: chain.silentEnd, ...(call?.frame && { stack: call.frame.source || call.frame.name }) };
  }
  const beginning = beginningOf(scene, chain);
  const hasEnd = stack !== '' || saysWhy(said);
  if (beginning === undefined && !hasEnd) return undefined;
  return { ...beginning, ...(hasEnd && { exit: said }), ...(stack && { stack }) };
}
