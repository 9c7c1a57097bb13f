import type { Engine } from '../../../engine/engine.ts';
import type { BuildOptions } from '../../../engine/system.ts';
import type { Kernel } from '../../../programs/supervisor/kernel.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { partsOf } from '../../../system/definition/hosts.ts';
import { userHostsOf } from '../../../system/definition/journeys.ts';
import type { Baseline } from '../../../system/planner/draw.ts';
import type { Parts } from '../../../system/prepare/prepare.ts';
import type { Builder } from '../../../system/prepare/system.ts';
import { DeployedSubject } from '../../../system/run/deployed-subject.ts';
import type { Steerable } from '../driver.ts';
import type { Journey } from './journey.ts';
import { JourneyRun, KnownJourney } from './run.ts';
import { checkSetups } from './setup.ts';
import { withJourneyData } from './sqlite-setup.ts';

/** Builds the runs in which users play this journey. With `isChecked`, the journey must work in the first run. */
export function journeyBuilder(parts: Parts, played: Journey, isChecked: boolean): Builder<JourneySubject> {
  const { definition, servers } = parts;
  const [hosts, journey] = withJourneyData(parts.hosts, played, definition);
  checkSetups(journey, servers);
  const ids = userHostsOf(definition).map((user) => partsOf(definition).findIndex(([host]) => host === user));
  const known = new KnownJourney(journey, ids, isChecked);
  return (engine, options, baseline) => new JourneySubject(engine, options, { ...parts, hosts }, baseline, known);
}

/** A run of programs in which users play a journey. */
export class JourneySubject extends DeployedSubject {
  readonly journeys: JourneyRun;

  constructor(engine: Engine, options: BuildOptions, parts: Parts, baseline: Baseline | null, journey: KnownJourney) {
    super(engine, options, parts, baseline, journey);
    const around = {
      engine,
      services: this.servers,
      kernel: (host: number) => this.kernels[host],
      waitFor: this.phases.waitFor,
    };
    this.journeys = new JourneyRun(around, journey, baseline === null);
  }

  override get baseline(): Baseline {
    return { ...super.baseline, ...this.journeys.span };
  }

  /** Hands a run of a journey to the search for races, before it starts. */
  steered(): Steerable {
    this.deaths = [];
    this.upgrades.length = 0;
    return {
      engine: this.engine,
      journeys: this.journeys,
      servers: this.realServers,
      outside: [...this.outside.values()],
      programs: this.servers.filter((host) => this.installations[host]!.units.length > 0),
      deaths: this.deaths,
      kernel: (host) => this.kernels[host],
      mail: () => this.realServers.queries.mail(),
      watched: (action) => this.watched(action, undefined),
    };
  }

  protected override get isProbing(): boolean {
    return this.journeys.isLearning;
  }

  override converges(): boolean {
    return this.outOfReach(() => {
      this.journeys.learn();
      return super.converges();
    });
  }

  protected override boot(machine: Machine): Kernel {
    this.journeys.begin(machine.id);
    return super.boot(machine);
  }

  override startAgain(host: number): void {
    this.journeys.begin(host);
    super.startAgain(host);
  }

  protected override lacks(host: number): string {
    return this.journeys.isPlaying(host) ? 'still runs' : super.lacks(host);
  }
}
