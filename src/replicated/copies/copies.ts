/**
 * Follows each value of the workload to the nodes' disks. A cluster that answers before a majority has synced loses
 * data only if the power fails in that brief gap, and the right nodes return first. Random faults seldom do both. So
 * this file finds such moments, and a further run cuts the power at one of them.
 *
 * Each written value has a name of its own, such as `v114`, which can be found in stored bytes without knowing the
 * format of the files (scan.ts). A disk holds a value if even the worst power loss would leave it there (holdings.ts,
 * remains.ts). A value is at risk if the cluster still owes it (written.ts) and a majority of the voters does not hold
 * it. That is tested when the value is acknowledged, and whenever a disk loses its copy. A rename that stays unsynced
 * during a whole write is a risk too (risks.ts).
 *
 * These rules always hold:
 *   - Following only reads the disks' structures, and changes nothing in a run. So a run with an added power cut comes
 *     to the same moment again.
 *   - A risk is a suspicion and never a finding, because the system may keep the value in a form that the scan cannot
 *     see. Only the ordinary checks after a power cut can fail a run.
 *   - The search hears of no risk unless most acknowledged values were seen on a disk. Compression or encryption hides
 *     them.
 *   - No risk is noted once a disk is damaged. No value is at risk while it is in doubt who the voters are.
 *
 * Read the files in the order above. Then src/replicated/search/risk-runs.ts adds the fault to a passed run, and
 * power-cut.ts carries it out. A recorded run also keeps where the copies of a value were, for the explanation of its
 * loss.
 */

import type { Engine } from '../../engine/engine.ts';
import { type Attempt, isOk } from '../../engine/histories/workloads/attempt.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { nameOfFact } from '../../plan/facts/names.ts';
import { readFacts } from '../../plan/finding-facts.ts';
import { masked } from '../../plan/secrets/masking.ts';
import type { DurableCopy } from '../../sim/events.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { RECORD } from '../../sim/trace.ts';
import { kindOfFile } from '../../system/faults/crash-points/sites.ts';
import type { Membership } from '../members/membership.ts';
import { Holdings } from './holdings.ts';
import type { Risk } from './risks.ts';
import { valuesOf, Written } from './written.ts';

export interface Followed {
  readonly nodes: readonly Machine[];
  readonly members: Membership;
  readonly hasDamage: boolean;
}

export class Copies {
  onRisk: (risk: Risk, value: number) => void = () => {};
  readonly written: Written;
  readonly disks: ReadonlyMap<number, Holdings>;
  private readonly engine: Engine;
  private readonly cluster: Followed;
  private readonly hostNames: ReadonlySet<string>;
  private readonly risks = new Map<string, Risk>();
  /** By value: the periods in which a disk has held it. */
  private readonly lives = new Map<number, DurableCopy[]>();
  /** How many acknowledged values have been on some disk. */
  private seen = 0;
  /** Of a recorded run: the times at which any disk has stored anything. */
  private readonly storesUs: number[] = [];
  private isOver = false;

  constructor(engine: Engine, cluster: Followed, history: readonly Attempt[]) {
    const { world } = engine;
    const { afterEvent } = world;
    this.engine = engine;
    this.cluster = cluster;
    this.written = new Written(history);
    this.disks = new Map(cluster.nodes.map(({ id, disk }) => [id, new Holdings(disk)]));
    this.hostNames = new Set(cluster.nodes.map(({ name }) => name));
    world.afterEvent = (host) => {
      this.look(host);
      afterEvent?.(host);
    };
    if (world.trace.recording) engine.lastChecks.push(() => this.noteLives(history));
  }

  /** The disks show no values if the system compresses or encrypts them. */
  get seesValues(): boolean {
    return 2 * this.seen > this.written.acknowledged.size;
  }

  /** The voters that could lack this value after a power loss now. */
  lacking(value: number): Machine[] {
    return this.cluster.members.voters.filter(({ id }) => !this.disks.get(id)!.holds(value));
  }

  onAcknowledgement(write: Attempt): void {
    for (const host of this.disks.keys()) this.look(host);
    for (const value of valuesOf(write)) {
      this.written.acknowledged.set(value, write);
      if (this.lives.has(value)) this.seen++;
      if (this.isAtRisk(value)) this.note('answer', '', value);
      if (!this.isOver) this.noteRenames(write, value);
    }
  }

  /** No fault can follow from now on, so the search hears of the risks so far. */
  publish(): void {
    const facts = factsIn(this.engine.world);
    const { size } = this.written.acknowledged;
    this.isOver = true;
    if (!this.engine.world.trace.recording) for (const { disk } of this.cluster.nodes) disk.watchDevice(null);
    facts.totals.values = size;
    facts.totals.valuesOnDisks = this.seen;
    if (this.seesValues) for (const risk of this.risks.values()) facts.note('risks', risk);
  }

  private look(host: number): void {
    const holdings = this.disks.get(host);
    if (!holdings?.hasChanged) return;
    const { lives, written } = this;
    const { nowUs, trace } = this.engine.world;
    if (trace.recording && holdings.hasStored) this.storesUs.push(nowUs);
    for (const { value, path, endedBy } of holdings.update(written.highest)) {
      const copies = lives.get(value) ?? [];
      if (copies.length === 0 && written.acknowledged.has(value)) this.seen++;
      lives.set(value, copies);
      if (endedBy === undefined) {
        copies.push({ host, path, fromUs: nowUs });
        continue;
      }
      const at = copies.findLastIndex((copy) => copy.host === host);
      copies[at] = { ...copies[at]!, path, untilUs: nowUs, endedBy };
      if (this.isAtRisk(value)) this.note('removal', this.kindOf(path), value);
    }
  }

  /** Counting says nothing while the voters are in doubt, or where other nodes than the voters have the data. */
  private isAtRisk(value: number): boolean {
    const { members, nodes } = this.cluster;
    if (this.isOver || 2 * this.lacking(value).length <= members.voters.length) return false;
    return (
      members.electorates.length === 1 && members.quorumGroup.length === nodes.length && this.written.isOwed(value)
    );
  }

  /** A whole write has come and gone since such a rename, so its node is not about to sync it. */
  private noteRenames({ callUs }: Attempt, value: number): void {
    for (const holdings of this.disks.values()) {
      const { journal } = holdings;
      if (!holdings.holds(value)) continue;
      for (const change of journal.pending) {
        if (change.what?.to === undefined || change.atUs >= callUs || journal.isOverdue(change)) continue;
        this.note('rename', this.kindOf(change.what.path), value);
      }
    }
  }

  private note(moment: Risk['moment'], file: string, value: number): void {
    if (this.cluster.hasDamage) return;
    const risk = { moment, file };
    this.risks.set(nameOfFact('risks', risk), risk);
    this.onRisk(risk, value);
  }

  private kindOf(path: string): string {
    return kindOfFile(masked(path), this.hostNames);
  }

  /** For the explanation: what became of each value that a finding or one of its operations names. */
  private noteLives(history: readonly Attempt[]): void {
    const { findings, world } = this.engine;
    const named = findings.flatMap(({ args }) => readFacts(args).problem?.match(/\bv\d{3,}\b/g) ?? []);
    const written = world.trace.records.flatMap(({ event }) => (event?.type === 'operation' && event.value) || []);
    for (const value of new Set([...named, ...written])) {
      const number = Number(value.slice(1));
      // Only the history has the writes that were acknowledged before the cluster counted as ready.
      const write =
        this.written.acknowledged.get(number) ??
        history.find((each) => isOk(each) && each.output !== false && valuesOf(each).includes(number));
      if (write === undefined) continue;
      // If no disk has stored anything during the write, then none had the value, in whatever form the system keeps it.
      if (!this.seesValues && this.storesUs.some((atUs) => atUs >= write.callUs && atUs <= write.returnUs!)) continue;
      const life = { value, node: write.node!, acknowledgedUs: write.returnUs!, copies: this.lives.get(number) ?? [] };
      const text = `${value} has been durable on ${new Set(life.copies.map(({ host }) => host)).size} of the disks`;
      const event = { type: 'value-life', ...life, ...(!this.seesValues && { areOthersUnseen: true }) } as const;
      world.trace.record(world.nowUs, RECORD.note, -1, 0, 0, 0, text, event);
    }
  }
}
