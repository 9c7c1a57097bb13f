/**
 * Finds out which values of a journey must differ between users. The service decides: two more users play the journey
 * side by side, and where a request is rejected, they try it with other fields changed. All other values stay shared.
 */

import type { HttpRequest } from '../../../system/http/messages.ts';
import { type Field, fieldsOf, isAddress } from './fields.ts';
import { isExpected, type Played } from './journey.ts';
import { MissingValue, type Player } from './player.ts';
import { attempted, deliver, type Script } from './scripts.ts';

/** These are changed first, so that users stay apart even where the service would let them share one. */
const PERSONAL = /(^|[^a-z])(user[_-]?name|login|handle|nick[_-]?name|phone|idempotency[_-]?key)\W*$/i;
/** A service seldom needs these to differ, and a changed one would only hide which field it does need. */
const SECRET = /password|secret|token/i;
/** So many fields of one request are tried alone. */
const SINGLES_MAX = 8;

/** Fills `places` for each step that the first user has played. */
export function* learnFreshPlaces(
  first: readonly Played[],
  players: readonly Player[],
  places: (readonly string[] | undefined)[],
): Script<void> {
  const learners = players.map((player) => new Learner(player));
  for (const played of first) {
    // The last one has met both what the first user left behind and what another user has just made.
    for (const learner of learners) {
      const { changed, works } = yield* learner.play(played);
      if (works || places[played.step.index] === undefined) places[played.step.index] = changed;
    }
  }
}

class Learner {
  private readonly player: Player;
  /** The file's values that this user has changed, and those that this user has sent as they are. */
  private readonly own = new Set<string>();
  private readonly shared = new Set<string>();

  constructor(player: Player) {
    this.player = player;
  }

  *play({ step, request: model, response: wanted }: Played): Script<{ changed: string[]; works: boolean }> {
    const { player } = this;
    const unchanged = attempted(() => player.unchanged(step));
    if (unchanged instanceof MissingValue || model === undefined) return { changed: [], works: false };
    const fields = commonFields(unchanged, model);
    const known = fields.filter(({ value }) => this.own.has(value));
    const placesOf = (chosen: readonly Field[]): string[] => chosen.map(({ place }) => place);
    // A request that is meant to be rejected, such as a second sign-up, teaches nothing.
    const choices = wanted.status < 400 ? this.choices(fields, known, step.isWrite) : [known];
    for (const chosen of choices) {
      const request = player.withFreshValues(unchanged, placesOf(chosen));
      const response = yield* deliver({ request, user: player.user, step });
      if (!isExpected(step, response)) continue;
      player.accept(step, request, response);
      for (const field of fields) (chosen.includes(field) ? this.own : this.shared).add(field.value);
      return { changed: placesOf(chosen), works: true };
    }
    // The users compete here, as for the last seat.
    return { changed: placesOf(known), works: false };
  }

  /** The sets of fields to change, in the order in which they are tried. */
  private choices(fields: readonly Field[], known: readonly Field[], isWrite: boolean): (readonly Field[])[] {
    const isNew = ({ value }: Field): boolean => isWrite && !this.own.has(value) && !this.shared.has(value);
    const added = fields.filter((field) => isNew(field) && field.key !== '' && !SECRET.test(field.key));
    const personal = added.filter(({ key, value }) => isAddress(value) || PERSONAL.test(key));
    const others = added.filter((field) => !personal.includes(field) && !field.place.startsWith('header'));
    const likely = others.filter(({ key }) => /name|title|slug|code|key|sku|ref|^id$/i.test(key));
    const singles = [...new Set([...likely, ...others])].slice(0, SINGLES_MAX).map((field) => [field]);
    const all = [
      ...[[], ...singles, likely, others].map((more) => [...known, ...personal, ...more]),
      // A value may equal a user's name by chance, as the role `admin` does.
      ...known.map((field) => [...known.filter((each) => each !== field), ...personal]),
      [],
    ];
    // The account may be one of the starting data.
    all.splice(1, 0, [...known]);
    const distinct = new Map(all.map((each) => [`${each.map(({ place }) => place).sort()}`, each]));
    return [...distinct.values()];
  }
}

/** The fields that two users' requests have in common. The others come from answers or are generated. */
function commonFields(request: HttpRequest, model: HttpRequest): Field[] {
  const values = new Map(fieldsOf(model).map(({ place, value }) => [place, value]));
  return fieldsOf(request).filter(({ place, value }) => value !== '' && values.get(place) === value);
}
