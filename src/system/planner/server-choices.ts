/** The faults that the servers of a system can suffer, each with a way to generate it. */

import type { FaultPlan, Trigger } from '../../plan/plan.ts';
import type { Passage } from '../../programs/servers/faults.ts';
import type { Server, ServerFault } from '../../programs/servers/server.ts';
import type { Stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import type { Resolved } from '../definition/defaults.ts';
import { USUAL_FAULTS } from '../definition/definition.ts';
import { markOf } from '../faults/of-servers.ts';
import type { Baseline } from './draw.ts';

/** A host with faults of its own. */
export interface Suffering {
  readonly host: number;
  readonly name: string;
  readonly server: Pick<Server, 'faults' | 'usesDisk'>;
}

/** What the generator knows: the definition, and where the run without faults was at work. */
export interface Ground {
  readonly definition: Resolved;
  readonly hosts: readonly Suffering[];
  readonly baseline: Baseline;
  readonly passages: readonly Passage[];
}

export type RandomFault = Omit<FaultPlan, 'label'>;
export interface Choice {
  readonly host: number;
  /** For a fault that waits at a point of its server, how often the run without faults has passed there. Otherwise 0. */
  readonly occasions: number;
  /** It only delays something, by its parameter `ms`. */
  readonly isDelay: boolean;
  draw(random: Stream): RandomFault;
}

export const on = (host: number): FaultPlan['target'] => ({ kind: 'hosts', hosts: [host] });

/**
 * A list that names any of a server's faults chooses among them. One that names none has only forgotten them, if the
 * host is an outside one or the list has all usual faults, because no list that firedrill exports has such a kind.
 */
export function wantedOf(
  { definition }: Pick<Ground, 'definition'>,
  { server }: { readonly server: Pick<Server, 'faults'> },
): ServerFault[] {
  const listed: readonly string[] = definition.faults;
  const named = server.faults.filter(({ kind }) => listed.includes(kind));
  const isOutside = server.faults.every(({ kind }) => kind.startsWith('outside.'));
  const keepsOwn = isOutside ? listed.length > 0 : USUAL_FAULTS.every((kind) => listed.includes(kind));
  return named.length === 0 && keepsOwn ? server.faults.filter(({ isOptIn }) => !isOptIn) : named;
}

export function choicesOf(ground: Ground, suffering: Suffering): Choice[] {
  const { host } = suffering;
  const { faultMsMax } = ground.definition;
  const passages = ground.passages.filter((each) => each.host === host);
  return wantedOf(ground, suffering).flatMap(({ kind, when, draw, params = [] }): Choice[] => {
    const common = (random: Stream) => ({ kind, target: on(host), params: draw?.(random, faultMsMax) ?? {} });
    const timed = (random: Stream): RandomFault => ({
      ...common(random),
      trigger: triggerOf(random, ground.baseline, passages),
      durationUs: when === 'instant' ? 0 : durationOf(random, faultMsMax),
    });
    if (typeof when !== 'object') return [{ host, occasions: 0, isDelay: false, draw: timed }];
    const fitting = passages.filter(({ point }) => point === when.point);
    if (fitting.length === 0) return [];
    const armed = (random: Stream): RandomFault => {
      const { what, count } = random.pick(fitting);
      const drawn = common(random);
      const params = { ...drawn.params, what, nth: random.int(1, count) };
      return { ...drawn, params, trigger: { kind: 'at', atUs: 0 }, durationUs: 0 };
    };
    const occasions = fitting.reduce((sum, { count }) => sum + count, 0);
    return [{ host, occasions, isDelay: params.some(({ name }) => name === 'ms'), draw: armed }];
  });
}

/** A service dies just when a server has done something for it: between two effects that belong together. */
export function crashChoices({ definition, passages }: Ground): Pick<Choice, 'draw'>[] {
  const services = Object.keys(definition.services).length;
  const fitting = passages.filter(({ peer }) => peer >= 0 && peer < services);
  if (!definition.faults.includes('process.crash')) return [];
  return [...Map.groupBy(fitting, ({ host, point }) => `${host} ${point}`).values()].map((group) => ({
    draw(random) {
      const passage = random.pick(group);
      const trigger = triggerAt(random, passage);
      return { kind: 'process.crash', trigger, target: on(passage.peer), durationUs: 0, params: { cause: 'oom-kill' } };
    },
  }));
}

function triggerOf(random: Stream, { fromUs, untilUs }: Baseline, passages: readonly Passage[]): Trigger {
  if (passages.length > 0 && random.chance(1, 2)) return triggerAt(random, random.pick(passages));
  return { kind: 'at', atUs: random.int(fromUs, untilUs) };
}

function triggerAt(random: Stream, passage: Passage): Trigger {
  const delayUs = random.pick([0, random.int(0, 2 * MS)]);
  return { kind: 'on', mark: markOf(passage), host: passage.host, nth: random.int(1, passage.count), delayUs };
}

/** Every order of magnitude is equally likely, because the system's timeouts are not known. */
function durationOf(random: Stream, faultMsMax: number): number {
  const ceilingUs = Math.ceil((faultMsMax * MS) / (1 << random.int(0, 9)));
  return random.int(Math.ceil(ceilingUs / 2), ceilingUs);
}
