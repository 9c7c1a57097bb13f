/** What journeys add to a system. Only a definition that has some loads this file, and with it the search for races. */

import type { System } from '../../engine/system.ts';
import type { BaselineUse } from '../../engine/systems/defined.ts';
import { REPLICATION } from '../../replicated/replication.ts';
import { secondsOf } from '../../system/definition/instances.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { learnedOfPrograms, NOTHING_LEARNED, type Parts, runnableOf, systemOf } from '../../system/prepare/prepare.ts';
import { runBaseline } from '../../system/prepare/system.ts';
import { pathOf } from '../../system/programs/images.ts';
import { checkFirstPlay } from '../../web/races/journeys/failure.ts';
import type { Journey } from '../../web/races/journeys/journey.ts';
import { journeyBuilder } from '../../web/races/journeys/subject.ts';
import { joined, readJourneys } from '../../web/races/journeys/system.ts';
import { withTrials } from '../../web/races/system.ts';

export class Journeys {
  private readonly given: SystemDefinition;
  private readonly journeys: readonly Journey[];

  /** Throws with the errors of all files. */
  constructor(given: SystemDefinition) {
    this.given = given;
    this.journeys = readJourneys((given.journeys ?? []).map(pathOf));
  }

  async systemOf(parts: Parts, use: BaselineUse): Promise<System> {
    const runnable = runnableOf(parts, REPLICATION);
    const systems = new Map<Journey, System>();
    for (const journey of this.journeys) {
      const playing = { ...runnable, build: journeyBuilder(parts, journey, true) };
      const run = use === 'none' ? undefined : await runBaseline(playing);
      const learned = run ? learnedOfPrograms(parts, run) : NOTHING_LEARNED;
      if (run) checkFirstPlay(run.subject);
      systems.set(journey, await systemOf(parts, playing, learned));
    }
    return joined(systems, this.given);
  }

  withTrials(system: System): System {
    const { ignore = [], isolate = false } = this.given.races ?? {};
    return withTrials(system, { ignore, isolate, seconds: secondsOf(this.given) });
  }
}
