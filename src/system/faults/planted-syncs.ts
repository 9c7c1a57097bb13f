/** Turns the syncs of the services off, if the plan has such a bug. They still take their time. */

import type { Engine } from '../../engine/engine.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { ONE_SYNC, plantedIn } from '../../plan/planted.ts';
import { withInnermost } from '../../plan/site-words.ts';
import type { CallInProgress } from '../../programs/kernel/call-watcher.ts';
import type { Thread } from '../../programs/linux/tasks/tasks.ts';
import { WHOLE_NAMES } from '../code/stacks.ts';
import { Sites } from './crash-points/sites.ts';

/** A sync is often two wrappers deep, and the third function says what it is for. Further callers would only multiply the sites. */
const FUNCTIONS_OF_SITE = 3;

export class PlantedSyncs {
  private readonly engine: Engine;
  private readonly sites: Sites;
  private readonly threadOf: (call: CallInProgress) => Thread | undefined;

  constructor(engine: Engine, hostNames: readonly string[], threadOf: PlantedSyncs['threadOf']) {
    this.engine = engine;
    this.sites = new Sites(hostNames, WHOLE_NAMES);
    this.threadOf = threadOf;
  }

  visit(call: CallInProgress): void {
    const { plan, world } = this.engine;
    const bug = plantedIn(plan);
    if (bug === '' || call.host >= plan.cluster.replicaCount) return;
    const site = bug.startsWith(ONE_SYNC) ? this.siteOf(call) : undefined;
    if (site !== undefined) factsIn(world).note('syncSites', { site });
    if (!call.isSync || !(bug === 'no-sync' || (site !== undefined && bug === ONE_SYNC + site))) return;
    factsIn(world).flags.add('hasPlantedBugFired');
    call.skipSync();
  }

  /** A site without functions is known by the call before it, so the other calls are named too. */
  private siteOf(call: CallInProgress): string | undefined {
    const site = this.sites.of(call, this.threadOf(call));
    return call.isSync && site !== undefined ? withInnermost(site.words, FUNCTIONS_OF_SITE) : undefined;
  }
}
