import type { Guards } from '../../engine/guards.ts';
import type { Us } from '../../sim/time.ts';
import type { PlatformEvent } from './events.ts';
import type { App } from './layout.ts';
import type { Rule } from './rules.ts';
import type { Settings } from './settings.ts';

/** What a process of the platform has beside its host: its configuration, and the names of services. */
export interface PodEnvironment {
  readonly seed: number;
  readonly settings: Settings;
  readonly guards: Guards<Rule>;
  /** Whether the cluster's name server answers. Clients outside do not need it. */
  readonly resolvesNames: boolean;
  /** Where a service sends this caller's next connection; -1 when it has no endpoint. */
  route(service: App, caller: number): number;
  /** How long a request waits for the processor of this host. Throws what a defect of its release does. */
  queueUs(host: number): Us;
  tell(event: PlatformEvent): void;
}
