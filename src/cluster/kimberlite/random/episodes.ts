import { EVERYBODY, following, inLine, type Moment, next, REACHER } from '../../../faults/script.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import type { Script } from './script.ts';

/** Faults that belong together, from `start` on. At most a coda follows the last episode, so hosts may die for good in it. */
export type Episode = (script: Script, start: Moment, isLast: boolean) => void;

/** Moments that any load reaches. A header is written between the two syncs of an append. */
const WORK = [
  'ack',
  'prepare-quorum',
  'write:journal-prepares',
  'write:journal-headers',
  'write:checkpoint',
  'write:superblock',
  'checkpoint-durable',
] as const;

/** Moments of a view change. */
const TURNS = ['view-change-started', 'view-change-log-chosen', 'view-started', 'view-started', 'view-joined'] as const;

/**
 * As many backups as can be missed are cut off while the others acknowledge, often one op only. Then a witness restarts,
 * perhaps damaged, and the primary goes: those who knew nothing decide together with one who may have forgotten.
 */
export const lastWitness: Episode = (script, start) => {
  const { draw, tolerated } = script;
  const backups = script.backups();
  const cuts = backups.slice(0, tolerated).map((place) => script.cut(start, inLine(place), 3 * SECOND));
  const turn = next('ack', cuts[0] as string, draw.int(0, 2 * MS), draw.pick([1, 1, 2, 5]));
  const witness = inLine(backups[tolerated] as number);
  if (draw.chance(1, 2)) script.damage(turn, witness);
  else script.restart(turn, witness);
  script.end(cuts, following(script.down(turn, inLine(0))));
};

/**
 * Some are cut off and one lags; then the primary goes, and at a moment of the view change its successor. Those who are
 * left hold what each of the two has told them.
 */
export const handingOn: Episode = (script, start, isLast) => {
  const { draw } = script;
  const behind = script.backups().slice(0, script.tolerated);
  const handicaps = behind.map((place) => script.cut(start, inLine(place), 3 * SECOND));
  handicaps.push(script.lag(start, draw.chance(1, 2) ? inLine(0) : script.anybody(), 3 * SECOND));
  const mark = draw.chance(1, 2) ? 'checkpoint-durable' : draw.pick(WORK);
  const first = script.down(next(mark, handicaps[0] as string, script.soon(), draw.pick([1, 1, 2, 3])), inLine(0));
  script.end(handicaps, following(first));
  const turn = next(draw.pick(TURNS), first, draw.chance(1, 2) ? 0 : script.soon());
  if (isLast) script.add('host.dead', turn, inLine(0), {});
  else script.blow(turn, draw.pick([inLine(0), REACHER]));
};

/** More hosts than can be missed are away at overlapping times, and one is struck again as it comes back. */
export const outages: Episode = (script, start) => {
  const { draw } = script;
  const places = draw.shuffle([0, ...script.backups()]).slice(0, draw.int(script.tolerated + 1, script.voters));
  let label = '';
  for (const place of places)
    label = script.down(label === '' ? start : following(label, script.soon()), inLine(place));
  script.blow(next(draw.pick(['disk-read', 'write:superblock']), label, script.soon()), REACHER);
};

/** A host is struck in the middle of its work, and then whoever deals with that. */
export const midWrite: Episode = (script, start, isLast) => {
  const { draw } = script;
  const first = script.oldPackets(start, script.anybody());
  const moment = next(draw.pick(WORK.slice(1)), first, 0, draw.int(1, 4));
  if (isLast && script.tolerated > 0) script.add('host.dead', moment, REACHER, {});
  else if (script.tolerated > 0 && draw.chance(1, 2)) {
    script.blow(next('disk-read', script.damage(moment, REACHER), script.soon()), script.anybody());
  } else script.restart(moment, draw.pick([REACHER, EVERYBODY]));
};
