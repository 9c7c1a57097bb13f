/** Which exits of a Linux program a finding is about. The steps end at the first of them, and not at the check. */
import type { FailedRun } from '../../engine/narrator.ts';
import type { EventOf, Placed } from '../../engine/recorded-events.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { messageOf } from '../../plan/messages.ts';
import { eventsOf } from '../../report/explain/events-of.ts';
import { SECOND } from '../../sim/time.ts';
import { isErrorLine } from './excerpt.ts';
import { firstDisturbance } from './suspect-times.ts';

type LifeEvent = Placed<EventOf<'exit' | 'restart' | 'print'>>;

const ABOUT_AN_EXIT = /^(service-stays-down|not-within-mttr|fatal-exit)/;
const LAST_LINES = 20;
/** A node that has run for so long since its last exit has another problem. */
const STAYS_UP_US = 20 * SECOND;

/** The events of a program from its start to this exit. */
function lifeUntil(exit: LifeEvent, events: readonly LifeEvent[]): LifeEvent[] {
  const before = events.filter(({ host, place }) => host === exit.host && place <= exit.place);
  const start = before.findLastIndex(({ event }) => event.type === 'restart');
  return before.slice(Math.max(0, start));
}

function lastMessage(life: readonly LifeEvent[]): string {
  const lines = life.flatMap(({ event }) => (event.type === 'print' ? event.line : [])).slice(-LAST_LINES);
  return messageOf(lines.findLast(isErrorLine) ?? lines.at(-1) ?? '');
}

/** For a node that stays down, these are its last exits that have the same message. */
export function exitsMeant(run: FailedRun): LifeEvent[] {
  const { site, args, atUs } = run.finding;
  if (!ABOUT_AN_EXIT.test(site) && !run.traits?.mayBeExit) return [];
  const { on, pending, exitedUs } = readFacts(args);
  const named = String(on ?? pending).split(' ');
  const own = eventsOf(run, 'exit', 'restart', 'print').filter(({ host }) => named.includes(run.nameOf(host)));
  const exits = own.filter(({ event }) => event.type === 'exit');
  const meant = exits.find((exit) => exit.atUs === exitedUs);
  if (meant !== undefined) return [meant];
  const latest = own.findLast(({ event }) => event.type !== 'print');
  if (exits.length === 0 || (latest?.event.type === 'restart' && atUs - latest.atUs > STAYS_UP_US)) return [];
  // Many nodes exit during the first boot until their peers are up, which is not the beginning of the trouble.
  const calmUntil = Math.min(firstDisturbance(run), exits.at(-1)!.place - 1);
  const lives = exits.map((exit) => lifeUntil(exit, own));
  const stayedUp = (life: readonly LifeEvent[] = []): boolean =>
    life.some((each) => each.atUs - life[0]!.atUs > STAYS_UP_US);
  const first = exits.findLastIndex(({ place }, at) => place <= calmUntil || stayedUp(lives[at + 1])) + 1;
  return exits.filter((_, at) => at >= first && lastMessage(lives[at]!) === lastMessage(lives.at(-1)!));
}
