/** What the strategies for replicated logs are made of. */

import { operationsOf } from '../../engine/histories/workloads/check.ts';
import { RARE_MARK } from '../../faults/rare-points.ts';
import { following, inLine, type Moment, next } from '../../faults/script.ts';
import { anyDurationUs } from '../../faults/search/mix.ts';
import { SWEEP } from '../../plan/crash-points.ts';
import type { Target, Trigger } from '../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { ACTION, ADD, clientNames, maintenanceOf, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';
import { actionMarks, MOMENTS } from '../../system/definition/roles.ts';
import { fileCallOf, UNUSUAL } from '../../system/faults/sightings.ts';
import { endsNode, keepsAway, traitsOf } from '../../system/faults/traits.ts';
import { CrashPlans } from '../../system/planner/crash-plans.ts';
import { recipesOf } from '../../system/planner/draw.ts';
import { type Moves, onHost, type Script } from '../../system/planner/moves.ts';
import type { Ground } from '../../system/planner/strategy.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';
import { transfersIn } from '../members/transfers.ts';

/** What a node gets to come back from a fault, before the next action begins. */
const COMEBACK_US: Us = 1_500 * MS;
/** A kind of file operation has a few sites, and each site a few faults. */
const POINTS_OF_OPERATION = 8;

/** The writes of all bursts of a run, unless a single one needs more. */
const WRITES_MAX = 1_000;

export const isLasting = (kind: string): boolean => recipesOf([kind]).some(({ durationUs }) => durationUs !== 0);

/** Programs often exit after an error of their disk. */
export function keepsMemory(kind: string): boolean {
  const { stops, restarts, disturbs } = traitsOf(kind) ?? {};
  return kind === '' || (stops === undefined && restarts === undefined && disturbs !== undefined);
}

/** How a fault can meet an activity that has been written. */
export interface Course {
  readonly during: Trigger;
  /** The node that it concerns. By default, that is the one which gets to `during`. */
  readonly node?: Target;
  /** From when it passes crash points, and about how many. */
  readonly points?: { readonly from: Trigger; readonly within: number };
  /** Present if it takes so long that the next activity has to wait for it. */
  readonly over?: Trigger;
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
  /** The endings, and the graceful shutdown. */
  readonly restarts: readonly string[];
  /** The kind that hits a crash point, if the nodes have any. */
  readonly crashPoint: readonly string[];
  readonly spares: readonly number[];
  readonly learners: readonly number[];
  readonly burstMax: number;

  constructor(ground: Ground, moves: Moves) {
    this.ground = ground;
    this.moves = moves;
    const { definition } = ground;
    const names = maintenanceOf(definition);
    this.admissions = names.filter((name) => this.newcomersFor(name).length > 0);
    this.actions = names.filter((name) => !this.admissions.includes(name));
    this.endings = moves.having(endsNode);
    this.absences = moves.nodes.length > 1 ? moves.having(keepsAway) : [];
    this.restarts = [...this.endings, ...moves.having(({ restarts }) => restarts)];
    this.crashPoint = this.endings.length > 0 && new CrashPlans(ground).areWanted ? [SWEEP] : [];
    this.spares = this.newcomersFor(ADD);
    this.learners = this.newcomersFor(PROMOTE);
    this.burstMax = definition.workload!.burstMax;
  }

  /** A moment when the nodes have some data. */
  early({ draw }: Script): Trigger {
    return this.moves.after(draw.int(0, Math.min(1_500 * MS, Math.floor(this.workUs / 2))));
  }

  /** How many nodes vote at the start. */
  get voterCount(): number {
    const { groups = {}, services } = this.ground.definition;
    const names = Object.keys(services);
    const quorum = Object.values(groups).find((group) => group.quorum)?.nodes ?? names;
    return this.moves.nodes.filter((host) => !this.learners.includes(host) && quorum.includes(names[host]!)).length;
  }

  get canRemove(): boolean {
    return this.ground.definition.faults.includes(`${ACTION}${REMOVE}`);
  }

  get canAdd(): boolean {
    return this.ground.definition.faults.includes(`${ACTION}${ADD}`);
  }

  /** The spares and learners, each with the allowed actions that bring it in. */
  get newcomers(): { readonly host: number; readonly names: readonly string[] }[] {
    return [...new Set([...this.spares, ...this.learners])].flatMap((host) => {
      const names = [ADD, PROMOTE].filter(
        (name) => this.admissions.includes(name) && this.newcomersFor(name).includes(host),
      );
      return names.length === 0 ? [] : { host, names };
    });
  }

  get transfers(): string[] {
    return transfersIn(this.ground.baseline, this.actions);
  }

  /** Whether the nodes are programs that change files. */
  get hasFiles(): boolean {
    return (this.ground.baseline.lastFileCallUs ?? -1) >= 0;
  }

  /** How many bursts of `burstMax` writes a run can afford. */
  get burstsMax(): number {
    return Math.ceil(WRITES_MAX / Math.max(1, this.burstMax));
  }

  get workUs(): Us {
    return Math.ceil(this.ground.definition.durationMs * MS);
  }

  /** How many writes the run without faults has acknowledged in a third of a second, and at least three. */
  get writesPerMeeting(): number {
    const marks = this.ground.baseline.marks.filter(({ mark }) => mark === MOMENTS.acknowledgement);
    return Math.max(3, Math.floor((marks.reduce((sum, { count }) => sum + count, 0) * SECOND) / (3 * this.workUs)));
  }

  /** Several times as long as the slowest action took without faults. */
  get actionTimeoutMs(): number {
    const trials = [...this.actions, ...this.admissions].flatMap((name) => this.trialOf(name) ?? []);
    return Math.ceil(Math.max(COMEBACK_US, ...trials.map(({ fromUs, untilUs }) => 4 * (untilUs - fromUs))) / MS);
  }

  /** About how many crash points an action has, by the kinds of file operations that it made without faults. */
  pointsOfAction(name: string): number {
    const { host = -1, fromUs = 0, untilUs = 0 } = this.trialOf(name) ?? {};
    // Node programs show their asynchronous writes only by the second mark.
    const operations = this.ground.baseline.marks
      .filter((each) => each.host === host && (fileCallOf(each.mark) !== undefined || each.mark === 'file-changed'))
      .filter(({ timesUs }) => timesUs.some((atUs) => atUs >= fromUs && atUs <= untilUs + AFTERMATH_US));
    return POINTS_OF_OPERATION * Math.max(1, operations.length);
  }

  /** A fault of one of these kinds. Like all below, it returns the label of what it has added. */
  hit(script: Script, kinds: readonly string[], trigger: Trigger, target: Target, lastsUs?: Us): string {
    const kind = script.draw.pick(kinds);
    const place = { trigger, target, lastsUs: lastsUs ?? anyDurationUs(script.draw) };
    const hasNoPeer = kind === 'net.partition' && Object.keys(this.ground.definition.services).length === 1;
    return this.moves.of(kind, hasNoPeer ? { shape: 'clients' } : traitsOf(kind)?.strong)(script, place);
  }

  /** Hits a node at one of its next crash points, before it has passed about `within` different ones. */
  crashSoon(script: Script, trigger: Trigger, target: Target, within: number): string {
    return script.add(SWEEP, trigger, target, { within });
  }

  /** How a fault meets a node that is back from the fault `after`, while it replays its log or catches up. */
  recovery({ draw }: Script, after: string, node: Target, from: Trigger = following(after)): Course {
    const steps: [mark: string, nthMax: number][] = [[RARE_MARK, 8]];
    if (this.ground.baseline.marks.some(({ mark }) => fileCallOf(mark)))
      steps.push([UNUSUAL.newFile, 6], [UNUSUAL.file, 12], [UNUSUAL.line, 48]);
    const [mark, nthMax] = draw.pick(steps);
    const host = node.kind === 'hosts' ? node.hosts[0]! : -1;
    const during = { ...next(mark, after, 0, draw.int(1, draw.int(1, nthMax))), host };
    // A program may recover in its first turn, so that only a fault which is waiting already can hit it.
    return { during, ...(draw.chance(2, 3) && { points: { from, within: draw.pick([16, 64]) } }) };
  }

  /** When a node has just been elected after that fault, or has acknowledged its first write. */
  takeover(script: Script, after: string): Moment {
    const isElection = this.ground.baseline.hasLeader && script.draw.chance(2, 3);
    return next(isElection ? MOMENTS.election : MOMENTS.acknowledgement, after, script.soon());
  }

  act(script: Script, name: string, trigger: Trigger, node: Target): string {
    return script.setting(ACTION + name, trigger, node, {});
  }

  /** A spare or learner takes the place of any other node, if this action is meant for them. */
  nodeFor({ draw }: Script, action: string, node: Target): Target {
    const hosts = this.newcomersFor(action);
    return hosts.length === 0 || (node.kind === 'hosts' && hosts.includes(node.hosts[0]!))
      ? node
      : onHost(draw.pick(hosts));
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
  idle(script: Script, trigger: Trigger, forUs: Us): string {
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

  private newcomersFor(action: string): number[] {
    const { services, spares = [], learners = [] } = this.ground.definition;
    const names = action === ADD ? spares : action === PROMOTE ? learners : [];
    return names.map((name) => Object.keys(services).indexOf(name));
  }

  /** Where and when an action succeeded in the run without faults. */
  private trialOf(name: string): { host: number; fromUs: Us; untilUs: Us } | undefined {
    const { marks } = this.ground.baseline;
    const end = marks.find(({ mark }) => mark === actionMarks(name).succeeds);
    const begin = marks.find(({ mark, host }) => mark === actionMarks(name).begins && host === end?.host);
    return end && begin && { host: end.host, fromUs: begin.timesUs[0]!, untilUs: end.timesUs[0]! };
  }

  /** The first client, which every plan has. */
  get client(): Target {
    const { services, clients, workload } = this.ground.definition;
    return onHost(Object.keys({ ...services, ...clients }).indexOf(clientNames(workload!)[0]!));
  }
}
