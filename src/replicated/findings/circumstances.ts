/** Tells apart bugs that have the same symptom, by what happened to the nodes around it. */

import type { Anomaly } from '../../engine/histories/workloads/attempt.ts';
import { type Circumstance, writeCircumstance } from '../../plan/circumstance.ts';
import { type FindingFacts, nonEmpty } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import { A_POWER_LOSS, A_RESTART } from '../../plan/losses.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { Conditions } from './conditions.ts';
import { Signs } from './signs.ts';

/** These findings have narrow names already. What restarted meanwhile would only split each of them into several. */
const NARROW = /^watch skips|^watch goes back$/;

const WITHOUT_RESTART = writeCircumstance({ restart: 'none' });
const ACROSS_POWER_LOSS = writeCircumstance({ restart: 'power-loss' });

const ANSWERS = { missing: 'a missing value', stale: 'an overwritten value' };

/** A node may answer first, and do the work of an action afterwards. */
export const AFTERMATH_US: Us = 400 * MS;

export interface Action {
  readonly name: string;
  readonly node: string;
  readonly answeredUs?: Us;
}

interface Interrupted {
  readonly action: string;
  readonly when: NonNullable<Circumstance['action']>['when'];
}

/** The time among the operations of an anomaly. */
export const spanOf = ({ attempts, course }: Anomaly): { fromUs: Us; untilUs: Us } => ({
  fromUs: course?.fromUs ?? attempts.at(-2)?.callUs ?? 0,
  untilUs: course?.untilUs ?? attempts.at(-1)?.returnUs ?? Infinity,
});

export class Circumstances {
  areFaultsOver = false;
  readonly signs: Signs;
  private readonly endings: ({ readonly atUs: Us; readonly losesPower: boolean } & Partial<Interrupted>)[] = [];
  private readonly conditions: Conditions;
  /** The time of a last restart that is only a kill. Earlier versions called that a power loss. */
  private lastKillUs: Us = -1;

  constructor(run: ClusterRun, nodes: readonly Machine[], latest: () => Action | undefined) {
    const { engine, definition } = run;
    const { world, nemesis } = engine;
    this.signs = new Signs(run, nodes);
    this.conditions = new Conditions(engine, nodes);
    const endsWithPowerLoss = definition.faults.includes('host.power-loss');
    const actionOn = (hosts: readonly number[]): Interrupted | undefined => {
      const { name, node, answeredUs } = latest() ?? {};
      if (name === undefined || !hosts.some((host) => world.machines[host]?.name === node)) return undefined;
      if (answeredUs === undefined) return { action: name, when: 'during' };
      return world.nowUs - answeredUs <= AFTERMATH_US ? { action: name, when: 'just after' } : undefined;
    };
    const ends = (hosts: readonly number[], losesPower: boolean): void => {
      if (nodes.some(({ id }) => hosts.includes(id)))
        this.endings.push({ atUs: world.nowUs, losesPower, ...actionOn(hosts) });
    };
    const { onStop } = world;
    world.onStop = (machine, cause, ...rest) => {
      // Without power losses among the faults, the last restart syncs all disks first, and so is only a kill.
      const isLastKill = cause === 'power-loss' && !endsWithPowerLoss && this.areFaultsOver;
      if (isLastKill) this.lastKillUs = world.nowUs;
      ends([machine.id], cause === 'power-loss' && !isLastKill);
      onStop?.(machine, cause, ...rest);
    };
    nemesis.fireListeners.push((fault, hosts) => {
      const hit = actionOn(hosts);
      const { stops, restarts } = nemesis.kindOf(fault);
      if (stops === 'process' || restarts) ends(hosts, false);
      if (hit !== undefined && world.trace.recording) {
        const text = `${fault.label} comes ${hit.when} the action ${hit.action}`;
        world.trace.record(world.nowUs, RECORD.note, -1, 0, 0, 0, text, {
          type: 'interruption',
          label: fault.label,
          ...hit,
        });
      }
    });
  }

  /** What lies between the last two of the operations that contradict each other. It has few values, so that it is stable. */
  of({ name, attempts, course, op, answer }: Anomaly): FindingFacts {
    const [before, last] = attempts.slice(-2);
    if (before === undefined || last === undefined || NARROW.test(name)) return {};
    const ofOperations = this.within(before.callUs, last.returnUs ?? Infinity, before.returnUs);
    if (op !== undefined && ofOperations.circumstance === WITHOUT_RESTART) {
      // Reads and writes usually take different paths through a node, and so have different bugs.
      const needs = [`a wrong answer to a ${op}`, ...(answer === undefined ? [] : [ANSWERS[answer]])];
      return { ...ofOperations, needs, conditions: needs };
    }
    if (course === undefined) return ofOperations;
    // Earlier versions looked only between the two dumps, and users have accepted failures by that.
    return {
      ...this.within(course.fromUs, course.untilUs),
      ...formerly(() => ({ formerCircumstance: ofOperations.circumstance })),
    };
  }

  /**
   * A state may have gone wrong long before it shows, and because of another node. So all that has happened so far counts,
   * and only further runs can tell which losses and crashes a broken invariant needs.
   */
  ofInvariant(): FindingFacts {
    const hasLostPower = this.endings.some(({ losesPower }) => losesPower);
    const { needs, conditions = [], causes } = this.conditions.between({ callUs: 0, returnUs: null }, Infinity, []);
    const restarts = [...(this.endings.length > 0 ? [A_RESTART] : []), ...(hasLostPower ? [A_POWER_LOSS] : [])];
    return { earlierEvents: [...restarts, ...conditions], ...nonEmpty({ needs, causes }) };
  }

  /** The time of the first restart that lies among the operations of an anomaly. */
  firstRestartUs(anomaly: Anomaly): Us | undefined {
    const { fromUs, untilUs } = spanOf(anomaly);
    return this.endings.find(({ atUs }) => atUs >= fromUs && atUs <= untilUs)?.atUs;
  }

  private within(fromUs: Us, untilUs: Us, returnUs: Us | null = null): FindingFacts {
    const between = this.endings.filter(({ atUs }) => atUs >= fromUs && atUs <= untilUs);
    const { action, when } = between.find((each) => each.action !== undefined) ?? {};
    if (between.length === 0) return { circumstance: WITHOUT_RESTART };
    const powerLossesUs = between.filter(({ losesPower }) => losesPower).map(({ atUs }) => atUs);
    const conditions = this.conditions.between({ callUs: fromUs, returnUs }, untilUs, powerLossesUs);
    if (action !== undefined && when !== undefined)
      return {
        circumstance: writeCircumstance({ restart: 'restart', action: { name: action, when } }),
        ...conditions,
      };
    if (powerLossesUs.length > 0) return { circumstance: ACROSS_POWER_LOSS, ...conditions };
    const isLastKill = between.some(({ atUs }) => atUs === this.lastKillUs);
    return {
      circumstance: writeCircumstance({ restart: 'restart' }),
      ...(isLastKill && { acrossLastKill: 1, ...formerly(() => ({ formerCircumstance: ACROSS_POWER_LOSS })) }),
      ...conditions,
    };
  }
}
