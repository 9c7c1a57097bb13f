/** Which seeds make the first boot of a system whose other runs start from saved disks. */
const EVERY = 8;

export const makesFirstBoot = (seed: number): boolean => seed % EVERY === 1;

/** An incident often gets only the seed 1, and the run without faults has made the first boot before it. */
export const makesFirstBootInIncident = (seed: number): boolean => seed % EVERY === 0;

/** A search that begins with this seed makes the first boot, however short it is. */
export const firstBootNear = (seed: number): number => seed - (seed % EVERY) + 1;
