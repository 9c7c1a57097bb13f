/** What restarts did to the nodes' files, in words that stay the same in another build. Accepted failures are known by these. */

import type { Engine } from '../../engine/engine.ts';
import { writeLostChange } from '../../plan/circumstance.ts';
import { isAtFileCall, pointsOf } from '../../plan/crash-points.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { type FindingFacts, nonEmpty } from '../../plan/finding-facts.ts';
import { formerly } from '../../plan/former-names/findings.ts';
import { type Causes, CLEAN_POWER_LOSS } from '../../plan/losses.ts';
import { withInnermost, writeSiteWords } from '../../plan/site-words.ts';
import type { Undone } from '../../sim/disk/undone.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import { formerWordsOfHits } from '../../system/faults/crash-points/crash-points.ts';
import { kindOfFile } from '../../system/faults/crash-points/sites.ts';
import { type UnsyncedWrite, UnsyncedWrites } from '../../system/faults/crash-points/unsynced-writes.ts';

/** The outer callers of a site change with edits that have nothing to do with it. */
export const CALLERS_KEPT = 3;

interface Loss {
  readonly atUs: Us;
  readonly host: number;
  readonly undone: Undone;
  readonly writes: readonly UnsyncedWrite[];
}

interface Hit {
  readonly atUs: Us;
  readonly site: string;
  readonly formerWords: string | undefined;
  readonly isCrash: boolean;
}

/** The earlier one of two operations that contradict each other. */
interface Operation {
  readonly callUs: Us;
  readonly returnUs: Us | null;
}

interface Condition {
  /** Empty for a condition that is no loss. */
  readonly file: string;
  readonly text: string;
  /** The same with fewer callers. */
  readonly need: string;
}

const plain = (text: string, file = ''): Condition => ({ file, text, need: text });
const distinct = (texts: readonly string[]): string[] => [...new Set(texts)].sort();
const linesOf = (conditions: readonly Condition[]): string[] => distinct(conditions.map(({ text }) => text));
const needsOf = (conditions: readonly Condition[]): string[] => distinct(conditions.map(({ need }) => need));

export class Conditions {
  private readonly engine: Engine;
  private readonly hostNames: ReadonlySet<string>;
  private readonly unsynced: UnsyncedWrites;
  private readonly losses: Loss[] = [];
  private readonly hits: Hit[] = [];

  constructor(engine: Engine, nodes: readonly Machine[]) {
    const { world, nemesis } = engine;
    this.engine = engine;
    this.unsynced = new UnsyncedWrites(world);
    this.hostNames = new Set(nodes.length > 1 ? nodes.map(({ name }) => name) : []);
    for (const { disk, id } of nodes) disk.watchLosses((undone) => this.noteLoss(id, undone));
    nemesis.fireListeners.push((fault) => {
      if (!isAtFileCall(fault)) return;
      const isCrash = nemesis.kindOf(fault).stops !== undefined;
      this.hits.push({
        atUs: world.nowUs,
        site: String(fault.params['site']),
        formerWords: formerWordsOfHits.get(fault),
        isCrash,
      });
    });
  }

  /**
   * `conditions` has all that happened from an operation on, one in each line. `needs` has those that most likely lost it,
   * until further runs have tested the `causes`. A missing sync shows in a crash at any site, so crashes count there only
   * if no data was lost.
   */
  between(lost: Operation, untilUs: Us, powerLossesUs: readonly Us[]): FindingFacts {
    const isWithin = ({ atUs }: { readonly atUs: Us }): boolean => atUs >= lost.callUs && atUs <= untilUs;
    const losses = this.losses.filter(isWithin);
    const writers = losses.flatMap((loss) => this.writersOf(loss, lost));
    const changes = losses.map(({ undone }) => this.conditionOf(undone));
    const hits = this.hitsAmong(this.hits.filter(isWithin));
    const hasClean = writers.length === 0 && powerLossesUs.some((atUs) => !losses.some((loss) => loss.atUs === atUs));
    const groups = [writers, changes, hits, hasClean ? [plain(CLEAN_POWER_LOSS)] : []];
    const needs = groups.find((group) => group.length > 0);
    if (needs === undefined) return {};
    const byFile = [...Map.groupBy(changes, ({ file }) => file)].map(([file, own]) => {
      const ownWriters = writers.filter((each) => each.file === file);
      return [file, needsOf(ownWriters.length > 0 ? ownWriters : own)];
    });
    const causes: Causes = { files: Object.fromEntries(byFile), hits: needsOf(hits) };
    const conditions = linesOf(groups.flat());
    // Earlier releases saw no methods in a JVM, so its accepted failures may name the hits without them.
    const former = (): string[] => linesOf([...groups.flat(), ...this.hitsAmong(this.hits.filter(isWithin), true)]);
    return {
      conditions,
      ...formerly(() => ({ now: { conditions }, beforeFirst: { conditions: former() } })),
      needs: needsOf(needs),
      ...nonEmpty({ causes: changes.length > 0 ? JSON.stringify(causes) : '' }),
    };
  }

  private hitsAmong(hits: readonly Hit[], asFormerly = false): Condition[] {
    const { sites } = pointsOf({ facts: { sites: factsIn(this.engine.world).list('sites') } });
    return hits.map(({ site, formerWords, isCrash }) => {
      const words = (asFormerly && formerWords) || (sites.get(site) ?? site);
      const text = `${isCrash ? 'a crash' : 'an error'} at the ${words}`;
      return { file: '', text, need: withInnermost(text, CALLERS_KEPT) };
    });
  }

  /** The unsynced writes that were made during the operation. A read makes none, and then all earlier ones count. */
  private writersOf({ undone, writes }: Loss, { callUs, returnUs }: Operation): Condition[] {
    const earlier = writes.filter(({ atUs }) => atUs <= (returnUs ?? Infinity));
    const during = earlier.filter(({ atUs }) => atUs >= callUs);
    const sites = new Set((during.length > 0 ? during : earlier).map(({ site }) => site));
    const { file, text } = this.conditionOf(undone);
    const inside = (functions: readonly string[]): string => writeSiteWords({ call: text, functions });
    return [...sites]
      .filter(({ functions }) => functions.length > 0)
      .map(({ functions }) => ({ file, text: inside(functions), need: inside(functions.slice(0, CALLERS_KEPT)) }));
  }

  private noteLoss(host: number, undone: Undone): void {
    const { nowUs } = this.engine.world;
    const { change, path } = undone;
    const last = this.losses.at(-1);
    const isAgain = last?.atUs === nowUs && last.host === host && last.undone.path === path;
    if (isAgain && change === 'write' && last.undone.change === change) return;
    this.losses.push({ atUs: nowUs, host, undone, writes: change === 'write' ? this.unsynced.take(host, path) : [] });
  }

  /** How much of a write is lost differs between the runs of one bug. */
  private conditionOf({ change, path, to }: Undone): Condition {
    const kinds = [path, ...(to === undefined ? [] : [to])].map((each) => kindOfFile(each, this.hostNames));
    return plain(`${writeLostChange(change)} ${kinds.join(' to ')}`, kinds.at(-1));
  }
}
