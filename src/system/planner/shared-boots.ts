/** Which seeds of a large system share a boot, and how their faults are generated. */

import { OWN_BOOT } from '../../engine/shared-boot.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Passage } from '../../programs/servers/faults.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Resolved } from '../definition/defaults.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import type { Compiled } from '../programs/compiled.ts';
import type { Reached } from './draw.ts';
import { HEAD_START_US } from './episodes.ts';
import type { Planning } from './planner.ts';
import type { Ground } from './server-choices.ts';
import { serverFaultGenerator } from './server-faults.ts';

/** Services that load fewer files than this boot so fast that every seed keeps its own boot and its last restart. */
const FILES_MIN = 400;
/** One seed in so many has a boot of its own, in which faults may hit, and always ends with a restart. */
const OWN_BOOT_EVERY = 8;
/** Consecutive seeds share the same boot. A long search takes the boots in turn. */
const SEEDS_OF_BOOT = 128;
const BOOTS = 4;
/** Under another seed a service may listen a little earlier, and the users of a journey must not begin within the boot. */
const MARGIN_US = 300 * MS;

/** `hosts` are the programs of each host, after the first run. */
export function sharesBoots(definition: SystemDefinition, hosts: readonly (readonly Compiled[])[]): boolean {
  const { shareBoots, services, strikes = [], keep = [] } = definition;
  const programs = hosts.slice(0, Object.keys(services).length).flat();
  // Strikes and upgrades have their times from the start of the run, and `keep` replays runs from there.
  if (strikes.length > 0 || keep.length > 0 || programs.some(({ upgrade }) => upgrade !== null)) return false;
  return shareBoots ?? programs.reduce((sum, { image }) => sum + image.code.loadedCount, 0) >= FILES_MIN;
}

/** Every system knows these settings, so that a bundle with a shared boot replays whatever the definition says. */
export const BOOT_SETTINGS = { ...OWN_BOOT, lastRestart: 'always' };

/**
 * Lets most seeds share a boot. `general` is the definition without the servers' faults. With `mustRestart`, something
 * looks at the services after the last restart, so no seed leaves it out.
 */
export function sharedBootFor(general: Resolved, first: Ground, mustRestart: boolean): Planning['sharedBoot'] {
  const bootUs = Math.max(HEAD_START_US - 1, first.baseline.fromUs - MARGIN_US);
  const baseline = { ...first.baseline, marks: first.baseline.marks.flatMap((each) => after(bootUs, each)) };
  const passages = first.passages.flatMap((each) => after(bootUs, each).map((left) => withItsExpiries(left, each)));
  const withServerFaults = serverFaultGenerator({ ...first, baseline, passages });
  return {
    stage: { definition: general, baseline, traffic: 'tcp', withServerFaults },
    settingsOf(seed): RunPlan['settings'] {
      // The trials of episodes and of races take the plan of seed 0, and replace its settings.
      if (seed === 0 || seed % OWN_BOOT_EVERY === 1) return undefined;
      const boot = 1 + (Math.floor(seed / SEEDS_OF_BOOT) % BOOTS);
      return { boot, bootUs, ...(!mustRestart && { lastRestart: 'if-needed' }) };
    },
  };
}

/** What is left of a mark or a passage when counting begins at `fromUs`. */
function after<Counted extends Reached | Passage>(fromUs: Us, counted: Counted): Counted[] {
  const timesUs = counted.timesUs.filter((atUs) => atUs > fromUs);
  const count = counted.count - (counted.timesUs.length - timesUs.length);
  return count > 0 ? [{ ...counted, count, timesUs }] : [];
}

function withItsExpiries(left: Passage, whole: Passage): Passage {
  const expiries = whole.expiries.map((each) => ({ ...each, nth: each.nth - (whole.count - left.count) }));
  return { ...left, expiries: expiries.filter(({ nth }) => nth > 0) };
}
