/** A command tells its workers through their environment which systems have passed through their run without faults. */

/** Names a file of the cache that has saved disks, and opens it. */
export interface DisksKey {
  readonly kind: 'disks' | 'disks-in-use';
  readonly secret: string;
}

/** What that run has decided. */
export interface KnownSystem {
  readonly hasRealAdapter: boolean;
  readonly disks?: DisksKey | undefined;
}

const VARIABLE = 'FIREDRILL_KNOWN_SYSTEMS';
const told = (): Record<string, KnownSystem> => JSON.parse(process.env[VARIABLE] ?? '{}');

let inherited = new Map<string, KnownSystem>();

export function tellWorkersOf(name: string, known: KnownSystem | undefined): void {
  process.env[VARIABLE] = JSON.stringify({ ...told(), [name]: known });
}

/** Only for a worker, which generates no plans. */
export function inheritKnownSystems(): void {
  inherited = new Map(Object.entries(told()));
}

export const knownSystem = (name: string): KnownSystem | undefined => inherited.get(name);
