/** What the strategies for replicated logs are made of. */

import { operationsOf } from '../../engine/histories/workloads/check.ts';
import { RARE_MARK } from '../../faults/rare-points.ts';
import { following, inLine, type Moment, next, REACHER } from '../../faults/script.ts';
import { anyDurationUs } from '../../faults/search/mix.ts';
import type { Move } from '../../faults/search/moves.ts';
import { SWEEP } from '../../plan/crash-points.ts';
import type { Target, Trigger } from '../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { type Definition, DISK_ERRORS } from '../../system/definition/definition.ts';
import { ACTION, ADD, clientNames, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { fileCallOf, UNUSUAL } from '../../system/faults/sightings.ts';
import { CrashPlans } from '../../system/planner/crash-plans.ts';
import { type Moves, onHost, type Script } from '../../system/planner/moves.ts';
import type { Ground } from '../../system/planner/strategy.ts';
import { ABSENCES } from './overlaps.ts';

const PARAMS: Readonly<Record<string, Record<string, number | string>>> = {
  'net.partition': { shape: 'isolate-one', direction: 'both' },
  'process.pause': { jump: 1 },
  // Space that a compaction frees must not end the fault.
  'disk.full': { percent: 100, greedy: 1 },
  // A sync must take far longer than an answer, or than a runtime needs to notice that a thread is blocked.
  'disk.slow': { factorPermille: 200_000 },
  'thread.delay': { calls: 'disk', oneIn: 1, delayUsMax: 200 * MS },
  // Time in which nothing runs shows nothing.
  'host.power-loss': { outageUs: 100 * MS, bootUs: 50 * MS },
  'host.down': { bootUs: 50 * MS },
};

const JOIN_US: Us = 2 * SECOND;

/** The names of the actions that may run at any time. */
export function maintenanceOf({ faults = [] }: Definition<unknown>): string[] {
  return faults.flatMap((kind) =>
    kind.startsWith(ACTION) && kind !== ACTION + REMOVE ? kind.slice(ACTION.length) : [],
  );
}

/** The spares or learners of the definition, if this action is meant for them. */
function newcomersFor({ spares = [], learners = [] }: Definition<unknown>, action: string): readonly string[] {
  if (action === ADD) return spares;
  return action === PROMOTE ? learners : [];
}

export class Repertoire {
  readonly ground: Ground;
  readonly moves: Moves;
  /** The actions that any member may get, and those that are meant for spares and learners. */
  readonly actions: readonly string[];
  readonly admissions: readonly string[];
  /** The allowed kinds of faults that restart a node, and those that take it away for a while. */
  readonly endings: readonly string[];
  readonly absences: readonly string[];
  readonly hasCrashPoints: boolean;

  constructor(ground: Ground, moves: Moves) {
    this.ground = ground;
    this.moves = moves;
    const names = maintenanceOf(ground.definition);
    this.admissions = names.filter((name) => newcomersFor(ground.definition, name).length > 0);
    this.actions = names.filter((name) => !this.admissions.includes(name));
    this.endings = moves.allowed('process.crash', 'host.power-loss');
    this.absences = moves.nodes.length > 1 ? moves.allowed(...ABSENCES) : [];
    this.hasCrashPoints = this.endings.length > 0 && new CrashPlans(ground).areWanted;
  }

  /** A moment when the nodes have some data. */
  early({ draw }: Script): Trigger {
    return this.moves.after(draw.int(0, Math.min(1_500 * MS, Math.floor(this.workUs / 2))));
  }

  get workUs(): Us {
    return Math.ceil((this.ground.definition.durationMs ?? 10_000) * MS);
  }

  /** A fault of one of these kinds. Like all below, it returns the label of what it has added. */
  hit(script: Script, kinds: readonly string[], trigger: Trigger, target: Target, lastsUs?: Us): string {
    const kind = script.draw.pick(kinds);
    const place = { trigger, target, lastsUs: lastsUs ?? anyDurationUs(script.draw) };
    const hasNoPeer = kind === 'net.partition' && Object.keys(this.ground.definition.services).length === 1;
    return this.moves.of(kind, hasNoPeer ? { shape: 'clients' } : PARAMS[kind])(script, place);
  }

  /** Keeps a node from finishing what it is doing, mostly by ending it. */
  readonly interrupt: Move<Script> = (script, { trigger, target, lastsUs }) => {
    const { moves, endings } = this;
    const errors = moves.allowed('disk.full', ...DISK_ERRORS);
    const groups = [endings, endings, endings, errors, moves.kinds].filter(({ length }) => length > 0);
    return this.hit(script, script.draw.pick(groups), trigger, target, lastsUs);
  };

  /** Hits a node at one of its next crash points, before it has passed about `within` different ones. */
  crashSoon(script: Script, trigger: Trigger, target: Target, within: number, only?: string): string {
    return script.add(SWEEP, trigger, target, { within, ...(only && { only }) });
  }

  /** Interrupts a node at once, or a few file calls later. */
  readonly interruptSoon: Move<Script> = (script, place) => {
    const { draw } = script;
    if (!this.hasCrashPoints || draw.chance(1, 2)) return this.interrupt(script, place);
    const target = place.target.kind === 'hosts' ? place.target : REACHER;
    return this.crashSoon(script, place.trigger, target, draw.pick([4, 16]));
  };

  /** Interrupts a node that is back from the fault `after`, while it replays its log or catches up. */
  interruptRecovery(script: Script, after: string, host: number): string {
    const { draw } = script;
    // A program may recover in its first turn, so that only a fault which is waiting already can hit it.
    if (this.hasCrashPoints && draw.chance(1, 2))
      return this.crashSoon(script, following(after), onHost(host), draw.pick([16, 64]));
    const steps: [mark: string, nthMax: number][] = [[RARE_MARK, 8]];
    if (this.ground.baseline.marks.some(({ mark }) => fileCallOf(mark)))
      steps.push([UNUSUAL.newFile, 6], [UNUSUAL.file, 12], [UNUSUAL.line, 48]);
    const [mark, nthMax] = draw.pick(steps);
    const trigger = { ...next(mark, after, 0, draw.int(1, draw.int(1, nthMax))), host };
    return this.interruptSoon(script, { trigger, target: onHost(host), lastsUs: anyDurationUs(draw) });
  }

  /** When a node has just been elected after that fault, or has acknowledged its first write. */
  takeover(script: Script, after: string): Moment {
    const isElection = this.ground.definition.state !== undefined && script.draw.chance(2, 3);
    return next(isElection ? MOMENTS.election : MOMENTS.acknowledgement, after, script.soon());
  }

  act(script: Script, name: string, trigger: Trigger, host: number): string {
    return script.setting(ACTION + name, trigger, onHost(host), {});
  }

  /**
   * The spare or learner that is to get this action from `trigger` on, if it is one of the admissions. A spare is added
   * some time before it is promoted, so that it can catch up.
   */
  newcomerFor(script: Script, action: string, trigger: Trigger): Target | undefined {
    if (!this.admissions.includes(action)) return undefined;
    const { definition } = this.ground;
    const name = script.draw.pick(newcomersFor(definition, action));
    const host = Object.keys(definition.services).indexOf(name);
    const isOutside = action === PROMOTE && this.admissions.includes(ADD) && definition.spares!.includes(name);
    if (isOutside && trigger.kind === 'on')
      this.act(script, ADD, { ...trigger, delayUs: Math.max(0, trigger.delayUs - JOIN_US) }, host);
    return onHost(host);
  }

  /** Delays only the messages between a node and its peers, so that clients reach it before their news does. */
  delayPeers(script: Script, trigger: Trigger, target: Target, lastsUs: Us): string {
    const latencyUsMin = Math.ceil(lastsUs / script.draw.pick([3, 3, 4, 4, 16]));
    const direction = script.draw.pick(['in', 'in', 'in', 'in', 'out', 'both']);
    const delay = { links: 'peers', direction, latencyUsMin, latencyUsMean: Math.ceil(1.1 * latencyUsMin) };
    return this.moves.of('net.degrade', delay)(script, { trigger, target, lastsUs });
  }

  anyVoter({ draw }: Script): Target {
    return inLine(draw.int(0, this.moves.nodes.length - 1));
  }

  /** No client writes for a while. A busy log hides what has happened to its end behind newer entries. */
  idle(script: Script, trigger: Trigger, forUs: Us = 2 * SECOND): string {
    return script.setting('load.idle', trigger, this.client, { forUs });
  }

  /** Adds nothing if the workload neither deletes nor trims. */
  remove(script: Script, trigger: Trigger): void {
    const operations = operationsOf(this.ground.definition.workload!);
    if (operations.includes('delete') || operations.includes('trim'))
      script.setting('load.remove', trigger, this.client, {});
  }

  burst(script: Script, trigger: Trigger, writes: number): string {
    return script.setting('load.burst', trigger, this.client, { writes });
  }

  private get client(): Target {
    const { services, clients, workload } = this.ground.definition;
    return onHost(Object.keys({ ...services, ...clients }).indexOf(clientNames(workload!)[0]!));
  }
}
