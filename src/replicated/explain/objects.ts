/** The history of the objects that a failure is about: the requests to an outside host with their conditions, answers and faults. */

import { posix } from 'node:path';
import type { Chain } from '../../engine/chain.ts';
import type { Placed } from '../../engine/recorded-events.ts';
import { durationText } from '../../report/duration.ts';
import { secondsText } from '../../report/explanation.ts';
import type { RequestEvent } from '../../sim/events.ts';
import { firstItem, lastItem } from '../../sim/invariant.ts';
import { MS } from '../../sim/time.ts';
import type { Scene } from './scene.ts';

type Request = Placed<RequestEvent>;

const [LINES_MAX, CARRIERS_MAX, FAULTS_MAX, RIVALS_MAX] = [8, 3, 2, 2];
/** A request that took longer than this was late. */
const PROMPT_US = 100 * MS;
/** So many characters tell ETags apart. */
const TAG_LENGTH = 4;

const isChange = ({ event }: Request): boolean => !event.isRead;
const hasSucceeded = ({ event }: Request): boolean => event.status >= 200 && event.status < 300;
const sharesObject = (one: Request, other: Request): boolean =>
  one.event.objects.some((object) => other.event.objects.includes(object));

/** The object that nodes have most often missed after it was deleted: its last write, its deletion, the write that has named it, and the first miss. */
function ofMissedObject(all: readonly Request[], isConcerned: (write: Request) => boolean): Request[] {
  const misses = all.filter(({ event }) => event.isRead && event.status === 404);
  const byObject = [...Map.groupBy(misses, ({ event }) => event.objects[0]).values()];
  for (const same of byObject.sort((one, other) => other.length - one.length)) {
    const changes = all.filter((each) => isChange(each) && hasSucceeded(each) && sharesObject(each, firstItem(same)));
    const earlier = changes.filter(({ place }) => place < lastItem(same).place);
    // Several collectors may delete one object, and each of them succeeds.
    const [write, deletion] = earlier.slice(earlier.findLastIndex(({ event }) => !event.isDelete));
    if (write === undefined || deletion === undefined || !isConcerned(write)) continue;
    const naming = all.filter(({ event }) => event.names.includes(firstItem(write.event.objects))).slice(-1);
    return [write, deletion, ...naming, firstItem(same.filter(({ place }) => place > deletion.place))];
  }
  return [];
}

/** The write of the object before a request, and the two after it, one of which may be its retry. */
function around(request: Request, all: readonly Request[]): Request[] {
  const changes = all.filter((each) => isChange(each) && sharesObject(each, request));
  const later = changes.filter(({ place }) => place > request.place);
  return [
    ...later.slice(0, 1),
    ...changes.filter(({ place }) => place < request.place).slice(-1),
    ...later.slice(1, 2),
  ];
}

/** If a write was meant to create its object: the earlier write of another node, and a deletion that has made room again. */
function rivalsOf(write: Request, all: readonly Request[]): Request[] {
  if (write.event.condition !== 'if-none-match') return [];
  const earlier = all.filter((each) => each.place < write.place && isChange(each) && sharesObject(each, write));
  return earlier.filter(hasSucceeded).slice(-RIVALS_MAX);
}

/** Long ids differ at their end, and would push the answer out of its line. */
const shortened = (path: string): string =>
  path.replace(/[\da-z]{9,}(?=[\da-z]{7})/gi, (start) => (/\d/.test(start) ? '...' : start));

function lineOf({ atUs, event }: Request, named: readonly string[], missed = ''): string {
  const { client, operation, objects, condition, expected, outcome, etag, isRead, sentUs, values } = event;
  const tagOf = (text: string): string => text.replace(/^W\/|"/g, '').slice(0, TAG_LENGTH);
  const carried = values.filter((value) => named.includes(value));
  const request = [
    `${operation} ${shortened(objects[0] ?? '')}${objects.length > 1 ? ` and ${objects.length - 1} more` : ''}`,
    ...(carried.length > 0 ? [`(${carried.slice(0, 2).join(' ')})`] : []),
    ...(event.names.includes(missed) ? [`(names ${shortened(posix.basename(missed))})`] : []),
    ...(condition === '' ? [] : [`${condition} ${tagOf(expected)}`]),
  ];
  const answer = etag === '' || isRead ? outcome : outcome.replace(/^\d+/, (status) => `${status} ${tagOf(etag)}`);
  const late = atUs - sentUs > PROMPT_US ? `, ${durationText(atUs - sentUs)} after it was sent` : '';
  return `${secondsText(atUs)} ${client} ${request.join(' ')} -> ${answer}${late}`;
}

/** Empty if no request has to do with the failure or has met a fault. */
export function objectHistory(scene: Scene, { links, end }: Chain): Pick<Chain, 'objects' | 'hitRequests'> {
  const all = scene.all('outside-request').filter(({ atUs }) => atUs <= scene.run.finding.atUs);
  const named = [...(JSON.stringify(scene.run.finding.args).match(/\bv\d{3,7}\b/g) ?? [])].slice(0, CARRIERS_MAX);
  const carriers = all.filter((each) => isChange(each) && each.event.values.some((value) => named.includes(value)));
  // Nodes often miss an object that was rightly collected.
  const missed = ofMissedObject(all, (write) => carriers.length === 0 || carriers.includes(write));
  const firsts = named.flatMap((value) => carriers.find(({ event }) => event.values.includes(value)) ?? []);
  const rivals = firsts.flatMap((each) => rivalsOf(each, all));
  const concerned = [...missed, ...firsts, ...rivals, ...carriers.slice(0, CARRIERS_MAX)];
  // What a fault has done to a read is gone with that read, unless nothing else was hit.
  const hit = all.filter(({ event }) => event.fault !== '');
  const suspects = hit.some(isChange) ? hit.filter(isChange) : hit;
  const atUs = (missed[1] ?? concerned[0])?.atUs ?? links.find(({ operation }) => operation)?.atUs ?? end.atUs;
  const distanceOf = (each: Request): number => Math.max(0, each.event.sentUs - atUs, atUs - each.atUs);
  const faults = suspects.toSorted((one, other) => distanceOf(one) - distanceOf(other)).slice(0, FAULTS_MAX);
  const [first, ...others] = faults;
  const wanted = [...concerned, ...(first ? [first, ...around(first, all)] : []), ...others];
  const shown = [...new Set(wanted)].slice(0, LINES_MAX).sort((one, other) => one.place - other.place);
  const hitRequests = faults.map((each) => ({ kind: each.event.fault, atUs: each.atUs }));
  const objects = shown.map((each) => lineOf(each, named, missed[0]?.event.objects[0]));
  return shown.length === 0 ? {} : { objects, hitRequests };
}
