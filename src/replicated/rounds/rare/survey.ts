/** Learns the rare steps of a program: the functions that its steady state hardly runs, and the rounds that lead to them. */

import type { Engine } from '../../../engine/engine.ts';
import { factsIn } from '../../../plan/facts/fact-log.ts';
import { factOfSighting, isSite, type Reaction } from '../../../plan/rare-steps.ts';
import type { Message } from '../../../sim/api.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { allowedBy } from '../../../system/faults/traits.ts';
import { hasData } from '../../clients/wire.ts';
import { allFollow } from '../proofs.ts';
import type { Round, Waiting } from '../round.ts';
import { type Pass, reactionsAtCall, reactionsAtFunction, watchPlaces } from './places.ts';

/** The steady state consists of an idle time and of so many writes. */
const STEADY = { idleUs: 1_500 * MS, writes: 30, workUsMax: 5_000 * MS };
/** A function is common if it runs in so many steps of the steady state. A snapshot after every ten writes stays below this. */
const COMMON_STEPS = 15;
/** Each call stops its thread for tens of microseconds of real time, so a function is also common after so many. */
const CALLS_MAX = 400;
/** A node that hears nothing still takes steps, when its timers fire. */
const STEP_US_MAX: Us = 50 * MS;
/** Functions that share so much of their steps are one target. */
const SHARED_MIN = 0.8;
/** A function has begun the background calls that follow within this time. A few syncs may lie in between. */
const FOLLOWS_US: Us = 5 * MS;

interface Moment {
  readonly host: number;
  readonly atUs: Us;
}

interface Seen {
  readonly place: string;
  /** Undefined for a function. */
  readonly reactions: readonly Reaction[] | undefined;
  readonly steadySteps: Set<string>;
  readonly steps: Set<string>;
  /** By the label of a round. */
  readonly passes: Map<string, number>;
  /** Of its passes in the rounds. A site has only those in the background. */
  readonly moments: Moment[];
  calls: number;
}

const isCommon = ({ place, steadySteps, calls }: Seen): boolean =>
  !isSite(place) && (steadySteps.size >= COMMON_STEPS || calls > CALLS_MAX);

function areTwins({ steps: one }: Seen, { steps: other }: Seen): boolean {
  const shared = [...one].filter((step) => other.has(step)).length;
  return shared >= SHARED_MIN * (one.size + other.size - shared);
}

/** Each site stands alone, because a fault there hits that very call. */
function grouped(all: readonly Seen[]): Seen[][] {
  const groups: Seen[][] = [];
  for (const seen of all.filter(({ place }) => !isSite(place))) {
    const group = groups.find(([first]) => areTwins(first!, seen));
    if (group === undefined) groups.push([seen]);
    else group.push(seen);
  }
  return [...groups, ...all.filter(({ place }) => isSite(place)).map((seen) => [seen])];
}

/** The file calls during which the node goes on, and the functions that a rare one of those follows in half of their passes. */
function inBackground(rare: readonly Seen[]): Seen[] {
  const sites = rare.filter(({ place, moments }) => isSite(place) && moments.length > 0);
  const calls = sites.filter(({ steadySteps }) => steadySteps.size < COMMON_STEPS).flatMap(({ moments }) => moments);
  const slotOf = ({ host, atUs }: Moment, later = 0): string => `${host} ${Math.floor(atUs / MS) + later}`;
  const leading = new Set(
    calls.flatMap((call) => Array.from({ length: FOLLOWS_US / MS }, (_, ms) => slotOf(call, -ms))),
  );
  const begins = ({ place, moments }: Seen): boolean =>
    !isSite(place) && moments.filter((each) => leading.has(slotOf(each))).length >= moments.length / 2;
  return [...sites, ...rare.filter(begins)];
}

class Survey {
  round: Round;
  isSteady = false;
  private readonly seen = new Map<string, Seen>();
  /** By host: the packets with data that it has exchanged with its peers. */
  private readonly packets: number[] = [];
  private stop: (() => void) | undefined;

  constructor(round: Round) {
    const { world, lastChecks } = round.engine;
    const count = (host: number, peer: number, message: Message): void => {
      if (host !== peer && round.isNode(peer) && hasData(message)) this.packets[host] = (this.packets[host] ?? 0) + 1;
    };
    this.round = round;
    world.network.taps.push({ onSend: count, onDeliver: (from, to, message) => count(to, from, message) });
    lastChecks.push(() => this.report());
    const wants = (place: string): boolean => !this.seen.has(place) || !isCommon(this.seen.get(place)!);
    this.stop = watchPlaces(round, wants, (pass) => this.note(pass));
  }

  finish(): void {
    this.stop?.();
    this.report();
  }

  private note({ host, place, call, isInBackground = true }: Pass): false {
    const { round } = this;
    if (!this.seen.has(place)) {
      const reactions = call && reactionsAtCall(round.definition.faults, call);
      this.seen.set(place, {
        place,
        reactions,
        steadySteps: new Set(),
        steps: new Set(),
        passes: new Map(),
        moments: [],
        calls: 0,
      });
    }
    const seen = this.seen.get(place)!;
    const step = `${host} ${this.packets[host]} ${Math.floor(round.nowUs / STEP_US_MAX)}`;
    seen.calls++;
    if (this.isSteady) seen.steadySteps.add(step);
    else if (!round.isOver) {
      seen.steps.add(step);
      if (isInBackground) seen.moments.push({ host, atUs: round.nowUs });
      seen.passes.set(round.label, (seen.passes.get(round.label) ?? 0) + 1);
    }
    return false;
  }

  private report(): void {
    const { engine, definition } = this.round;
    if (this.stop === undefined) return;
    this.stop = undefined;
    const rare = [...this.seen.values()].filter((seen) => seen.steps.size > 0 && !isCommon(seen));
    const kinds = allowedBy(definition.faults, engine.nemesis.own);
    const hasFiles = rare.some(({ place }) => isSite(place));
    for (const { place } of inBackground(rare)) factsIn(engine.world).note('backgroundSteps', { place });
    for (const group of grouped(rare)) {
      const { reactions = reactionsAtFunction(kinds, hasFiles), passes } = group[0]!;
      const leastOf = (label: string): number => Math.min(...group.map((each) => each.passes.get(label) ?? 0));
      const shared = [...passes.keys()]
        .map((label) => [label, leastOf(label)] as const)
        .filter(([, least]) => least > 0);
      const sighting = { places: group.map(({ place }) => place), reactions, passes: new Map(shared) };
      if (reactions.length > 0 && shared.length > 0) factsIn(engine.world).note('rareSteps', factOfSighting(sighting));
    }
  }
}

const surveys = new WeakMap<Engine, Survey>();

/** To be called as a round with `survey: yes` begins. Such rounds in a row share one survey, which begins with the steady state. */
export function* joinSurvey(round: Round): Waiting {
  const { engine, clients } = round;
  const { faults } = engine.plan;
  const survey = surveys.get(engine) ?? new Survey(round);
  const isNew = !surveys.has(engine);
  surveys.set(engine, survey);
  survey.round = round;
  round.closers.push(() => {
    const next = faults[faults.findIndex(({ label }) => label === round.label) + 1];
    if (next?.params['survey'] === 'yes' && !engine.nemesis.hasStopped) return;
    survey.finish();
    surveys.delete(engine);
  });
  if (!isNew) return;
  survey.isSteady = true;
  yield* allFollow(round);
  yield* round.sleep(STEADY.idleUs);
  const writes = clients.writes.length + STEADY.writes;
  clients.isWorking = true;
  yield* round.until(() => clients.writes.length >= writes, STEADY.workUsMax);
  clients.isWorking = false;
  survey.isSteady = false;
}
