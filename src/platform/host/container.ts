import type { Machine } from '../../sim/host/machine.ts';

/** `docker update` changes them while the container runs. */
export interface Limits {
  memoryBytes: number;
  cpus: number;
}

/** A world has a fixed number of hosts, so `docker rm` only frees a container's place, which `docker run` takes again. */
export interface Container {
  name: string;
  image: string;
  env?: ReadonlyMap<string, string>;
  /** Its restart policy, such as `on-failure:3`. Without it, its machine's supervisor has the policy. */
  restart?: string;
  isRemoved?: boolean;
  /** How many lives its machine had before the container was made. Their logs are gone. */
  livesBefore?: number;
  /** The life that was last begun by hand. Later ones are restarts. */
  livesAtStart?: number;
  readonly command: string;
  /** The container is this machine's process, unless it has a `program` of its own. */
  readonly machine: Machine;
  readonly program?: { readonly isUp: boolean; start(): void; stop(): void };
  /** Its name in a compose file, and so its alias in the project's network. */
  readonly service?: string;
  readonly limits?: Limits;
  /** Those that it publishes now. */
  ports?(): readonly number[];
  /** All variables of its program. */
  variables?(): (readonly [string, string])[];
  /** Where a unit starts the container: the image that it would take now. */
  nextImage?(): string;
  /** It is made anew, from the files of its image and these: their texts by their paths in the container. */
  created?(mounted: ReadonlyMap<string, string>): void;
}

export const RESTART_POLICY = /^(?:no|always|unless-stopped|on-failure(?::\d+)?)$/;

export const isRunning = ({ program, machine }: Container): boolean => (program ?? machine).isUp;
