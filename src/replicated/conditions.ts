/** What restarts did to the nodes' files, in words that stay the same in another build. Accepted failures are known by these. */
import type { Engine } from '../engine/engine.ts';
import { isAtSite, pointsOf } from '../plan/crash-points.ts';
import { readSiteWords } from '../plan/site-words.ts';
import type { Machine } from '../sim/host/machine.ts';
import type { Us } from '../sim/time.ts';
import { kindOfFile } from '../system/faults/crash-points/sites.ts';
import { type UnsyncedWrite, UnsyncedWrites } from '../system/faults/crash-points/unsynced-writes.ts';

/** The outer callers of a site change with edits that have nothing to do with it. */
const CALLERS_KEPT = 3;

interface Loss {
  readonly atUs: Us;
  readonly host: number;
  /** In the words of the disk, such as `a part of a write to /app/log`. */
  readonly text: string;
  readonly writes: readonly UnsyncedWrite[];
}

/** The earlier one of two operations that contradict each other. */
interface Operation {
  readonly callUs: Us;
  readonly returnUs: Us | null;
}

export class Conditions {
  private readonly engine: Engine;
  private readonly hostNames: ReadonlySet<string>;
  private readonly unsynced: UnsyncedWrites;
  private readonly losses: Loss[] = [];
  private readonly hits: { readonly atUs: Us; readonly site: string; readonly isCrash: boolean }[] = [];

  constructor(engine: Engine, nodes: readonly Machine[]) {
    const { world, nemesis } = engine;
    this.engine = engine;
    this.unsynced = new UnsyncedWrites(world);
    this.hostNames = new Set(nodes.length > 1 ? nodes.map(({ name }) => name) : []);
    for (const { disk, id } of nodes) disk.watchLosses((text) => this.noteLoss(id, text));
    nemesis.fireListeners.push((fault) => {
      if (!isAtSite(fault)) return;
      const isCrash = nemesis.kindOf(fault).stops !== undefined;
      this.hits.push({ atUs: world.nowUs, site: String(fault.params['site']), isCrash });
    });
  }

  /**
   * `conditions` has all that happened from an operation on, one in each line. `needs` has those by which its loss is known.
   * A missing sync shows in a crash at any site, so crashes count there only if no data was lost.
   */
  between(lost: Operation, untilUs: Us, powerLossesUs: readonly Us[]): { conditions?: string; needs?: string } {
    const isWithin = ({ atUs }: { readonly atUs: Us }): boolean => atUs >= lost.callUs && atUs <= untilUs;
    const losses = this.losses.filter(isWithin);
    const writers = losses.flatMap((loss) => this.writersOf(loss, lost));
    const { sites } = pointsOf({ reached: this.engine.world.marks });
    const hits = this.hits
      .filter(isWithin)
      .map(({ site, isCrash }) => `${isCrash ? 'a crash' : 'an error'} at the ${sites.get(site) ?? site}`);
    const hasClean = writers.length === 0 && powerLossesUs.some((atUs) => !losses.some((loss) => loss.atUs === atUs));
    const files = losses.map(({ text }) => this.lossText(text));
    const groups = [writers, files, hits, hasClean ? ['a power loss that undoes nothing'] : []];
    const needs = groups.find((group) => group.length > 0)?.map((text) => text.split(' < ', CALLERS_KEPT).join(' < '));
    return needs === undefined ? {} : { conditions: linesOf(groups.flat()), needs: linesOf(needs) };
  }

  /** The unsynced writes that were made during the operation. A read makes none, and then all earlier ones count. */
  private writersOf({ text, writes }: Loss, { callUs, returnUs }: Operation): string[] {
    const earlier = writes.filter(({ atUs }) => atUs <= (returnUs ?? Infinity));
    const during = earlier.filter(({ atUs }) => atUs >= callUs);
    const sites = new Set((during.length > 0 ? during : earlier).map(({ site }) => site));
    const stacks = [...sites].map(({ words }) => readSiteWords(words).functions.join(' < '));
    return stacks.filter((stack) => stack !== '').map((stack) => `${this.lossText(text)} in ${stack}`);
  }

  private noteLoss(host: number, text: string): void {
    const { world } = this.engine;
    const last = this.losses.at(-1);
    if (last?.atUs === world.nowUs && last.host === host && last.text === text) return;
    const path = /a write to (.+)/.exec(text)?.[1];
    const writes = path === undefined ? [] : this.unsynced.take(host, path);
    this.losses.push({ atUs: world.nowUs, host, text, writes });
  }

  /** How much of a write is lost differs between the runs of one bug. */
  private lossText(text: string): string {
    const whole = text.replace(/^(a part|the end) of /, '');
    return `the loss of ${whole.replace(/(?<= )\/\S*/g, (path) => kindOfFile(path, this.hostNames))}`;
  }
}

const linesOf = (texts: readonly string[]): string => [...new Set(texts)].sort().join('\n');
