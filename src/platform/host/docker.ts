import type { Us } from '../../sim/time.ts';
import type { Compose } from './compose.ts';
import type { Container } from './container.ts';

/** What `prune` is to remove, as far as it is older than `untilUs`. */
export interface Unused {
  readonly images: boolean;
  readonly containers: boolean;
  readonly untilUs: Us;
}

/** The Docker daemon of a host. */
export interface Docker {
  /** Null where it runs containers that are not modelled. */
  readonly containers: readonly Container[] | null;
  /** Those that lie on the host, as `NAME:TAG`, the oldest first. */
  readonly images: Set<string>;
  readonly compose?: Compose;
  /** Where the room that it takes matters: removes things, and says which. */
  prune?(what: Unused): { id: string; bytes: number }[];
}

export function daemonOf(containers: readonly Container[]): Docker {
  return { containers, images: new Set(containers.map(({ image }) => image)) };
}
