/** The faults that a definition allows, as moves of the search that the models use (src/faults/search). */

import { faultKind } from '../../faults/kinds.ts';
import { FaultScript } from '../../faults/script.ts';
import { mix } from '../../faults/search/mix.ts';
import type { Move } from '../../faults/search/moves.ts';
import type { FaultPlan, RunPlan, Target, Trigger } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { ACTION, nodeHostsOf } from '../definition/hosts.ts';
import { MOMENTS } from '../definition/roles.ts';
import { isStorageFault } from '../definition/storage-faults.ts';
import { programFault } from '../faults/fault-kinds.ts';
import { type Trait, withTrait } from '../faults/traits.ts';
import { isLeftToRounds, paramsOf, recipesOf } from './draw.ts';
import { CALM, type Ground, type Strategy } from './strategy.ts';

export type Script = FaultScript<string>;

const CALM_US: Us = 1_500 * MS;
/** Faults may follow one another for so long after the usual work, on top of what the longest of them take. */
const CHAIN_US: Us = 20 * SECOND;

export const onHost = (host: number): Target => ({ kind: 'hosts', hosts: [host] });

export class Moves {
  readonly kinds: readonly string[];
  /** A move for each kind. */
  readonly any: readonly Move<Script>[];
  /** Whether the definition has no faults of other sorts: damage to disks, or faults of clients. */
  readonly areAll: boolean;
  /** The nodes that are members from the start. Roles also name the spares that have joined. */
  readonly nodes: readonly number[];
  readonly longestUs: Us;
  private readonly ground: Ground;
  private readonly hasLeader: boolean;

  constructor(ground: Ground) {
    const { definition, baseline } = ground;
    const { faults, faultMsMax, services, spares = [] } = definition;
    this.ground = ground;
    this.nodes = nodeHostsOf(definition).filter((host) => !spares.includes(Object.keys(services)[host]!));
    this.longestUs = Math.ceil(faultMsMax * MS);
    this.hasLeader = baseline.hasLeader === true;
    const canHit = (kind: string): boolean =>
      !programFault(kind) || this.nodes.some((host) => baseline.exposed?.[kind]?.includes(host));
    this.kinds = faults.filter(
      (kind) => !kind.startsWith(ACTION) && !isStorageFault(kind) && !isLeftToRounds(kind, definition) && canHit(kind),
    );
    this.any = this.kinds.map((kind) => this.of(kind));
    this.areAll = !faults.some(isStorageFault) && !('clientFaults' in definition);
  }

  /** This kind, if the definition allows it. */
  allowed(kind: string): string[] {
    return this.kinds.includes(kind) ? [kind] : [];
  }

  having(trait: Trait): string[] {
    return withTrait(this.kinds, trait);
  }

  /** A fault of this kind, with random parameters unless they are given. */
  of(kind: string, given?: FaultPlan['params'] | null): Move<Script> {
    const services = Object.keys(this.ground.definition.services).length;
    return (script, { trigger, target, lastsUs }) => {
      const recipe = script.draw.pick(recipesOf([kind]));
      const durationUs = recipe.durationUs === 0 ? 0 : Math.min(lastsUs, this.longestUs);
      const params = given ?? paramsOf(script.draw, recipe, services);
      return script.add(kind, trigger, this.reachable(kind, target, script.draw), params, durationUs);
    };
  }

  /** So long after the work has begun. A cluster takes another time to elect its first leader in each run. */
  after(delayUs: Us): Trigger {
    const { definition, baseline } = this.ground;
    if (definition.workload === undefined) return { kind: 'at', atUs: baseline.fromUs + delayUs };
    return { kind: 'on', mark: MOMENTS.acknowledgement, nth: 1, host: -1, delayUs };
  }

  /** The strategy whose plans have the faults that `write` adds to a script. */
  strategy(name: string, share: number, write: (script: Script) => void, settings: RunPlan['settings'] = {}): Strategy {
    const plan = (blank: RunPlan): RunPlan => {
      const script = new FaultScript<string>(stream(blank.seed, name));
      write(script);
      return this.withTime({ ...blank, faults: script.faults, rarities: true, settings });
    };
    return { name, share, plan };
  }

  /** The models' random mixture of faults and operations, fitted into the time for which this system works. */
  mix(operations: readonly Move<Script>[]): Strategy {
    const { fromUs, untilUs } = this.ground.baseline;
    const servers = Object.keys(this.ground.definition.services).length;
    const repertoire = { faults: this.any, operations, servers, outageUsMax: this.longestUs, phases: [1] };
    return this.strategy('mix', 0, (script) =>
      mix(script, repertoire, (delayUs) => this.after(delayUs % Math.max(1, untilUs - fromUs))),
    );
  }

  /** The plan with time for faults that wait for one another. */
  withTime(plan: RunPlan): RunPlan {
    const { definition, baseline } = this.ground;
    const faultPhaseUs = Math.max(plan.faultPhaseUs, baseline.untilUs + 2 * this.longestUs + CHAIN_US);
    return { ...plan, faultPhaseUs, ...(definition.workload && { settings: { [CALM]: CALM_US, ...plan.settings } }) };
  }

  /** Any node takes the place of a role that nobody has, and of a target that this kind cannot hit. */
  private reachable(kind: string, target: Target, draw: Stream): Target {
    const any = onHost(draw.pick(this.nodes));
    const needsNode = kind.startsWith(ACTION);
    if (target.kind === 'hosts') return needsNode && !this.nodes.includes(target.hosts[0]!) ? any : target;
    if (target.role === 'reacher') return needsNode ? any : target;
    if (target.role === 'primary' || target.role === 'backup') return this.hasLeader ? target : any;
    return target.role === 'in-line' || target.role === 'in-turn' || faultKind(kind)?.stops ? target : any;
  }
}
