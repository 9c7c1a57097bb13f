/** What restarts did to the nodes' files, in words that stay the same in another build. Accepted failures are known by these. */
import type { Engine } from '../engine/engine.ts';
import { isAtSite, pointsOf } from '../plan/crash-points.ts';
import type { Machine } from '../sim/host/machine.ts';
import type { Us } from '../sim/time.ts';
import { kindOfFile } from '../system/faults/crash-points/sites.ts';

/** The outer callers of a site change with edits that have nothing to do with it. */
const CALLERS_KEPT = 2;

interface Condition {
  readonly atUs: Us;
  readonly text: string;
}

export class Conditions {
  private readonly engine: Engine;
  private readonly hostNames: ReadonlySet<string>;
  /** In the words of the disk, such as `a part of a write to /app/log`. */
  private readonly losses: Condition[] = [];
  private readonly hits: { readonly atUs: Us; readonly site: string; readonly isCrash: boolean }[] = [];

  constructor(engine: Engine, nodes: readonly Machine[]) {
    const { world, nemesis } = engine;
    this.engine = engine;
    this.hostNames = new Set(nodes.length > 1 ? nodes.map(({ name }) => name) : []);
    for (const { disk } of nodes) disk.watchLosses((text) => this.noteLoss(text));
    nemesis.fireListeners.push((fault) => {
      if (!isAtSite(fault)) return;
      const isCrash = nemesis.kindOf(fault).stops !== undefined;
      this.hits.push({ atUs: world.nowUs, site: String(fault.params['site']), isCrash });
    });
  }

  /**
   * `conditions` has all that happened in a span of time, one in each line. `needs` has those by which a failure in that
   * span is known. A missing sync shows at any site, so sites count there only if no data was lost.
   */
  between(fromUs: Us, untilUs: Us, powerLossesUs: readonly Us[]): { conditions?: string; needs?: string } {
    const isWithin = ({ atUs }: { readonly atUs: Us }): boolean => atUs >= fromUs && atUs <= untilUs;
    const losses = this.losses.filter(isWithin).map(({ text }) => this.lossText(text));
    const { sites } = pointsOf({ reached: this.engine.world.marks });
    const hits = this.hits.filter(isWithin).map(({ site, isCrash }) => {
      const words = (sites.get(site) ?? site).split(' < ', CALLERS_KEPT).join(' < ');
      return `${isCrash ? 'a crash' : 'an error'} at the ${words}`;
    });
    const hasClean = powerLossesUs.some((atUs) => !this.losses.some((loss) => loss.atUs === atUs));
    const groups = [losses, hits, hasClean ? ['a power loss that undoes nothing'] : []];
    const needs = groups.find((group) => group.length > 0);
    return needs === undefined ? {} : { conditions: linesOf(groups.flat()), needs: linesOf(needs) };
  }

  private noteLoss(text: string): void {
    const atUs = this.engine.world.nowUs;
    const last = this.losses.at(-1);
    if (last?.atUs !== atUs || last.text !== text) this.losses.push({ atUs, text });
  }

  /** How much of a write is lost differs between the runs of one bug. */
  private lossText(text: string): string {
    const whole = text.replace(/^(a part|the end) of /, '');
    return `the loss of ${whole.replace(/(?<= )\/\S*/g, (path) => kindOfFile(path, this.hostNames))}`;
  }
}

const linesOf = (texts: readonly string[]): string => [...new Set(texts)].sort().join('\n');
