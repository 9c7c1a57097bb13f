import { differs, type Mutant } from './mutant.ts';

/** Mutants of what a replica takes for written. */
export const DISK_MUTANTS: readonly Mutant[] = [
  {
    id: 'repaired-in-memory',
    what: 'an entry that a repair brought for a damaged slot is kept in memory and acknowledged, never written',
    source: 'Alagappan et al., FAST 2018; R11',
    property: 'INV-DURABLE-ACK',
    needs: ['disk.bit-rot', 'process.crash'],
    override: (honest, fired) => ({ writesRepaired: () => differs(fired, honest.writesRepaired(), false) }),
  },
  {
    id: 'fsync-repeated',
    what: 'a failed fsync is called again, succeeds because the pages are clean by then, and is believed',
    source: 'Rebello et al., ATC 2020; R4',
    property: 'INV-DURABLE-ACK',
    needs: ['disk.fsync-error'],
    override: (honest, fired) => ({ repeatsSync: () => differs(fired, honest.repeatsSync(), true) }),
  },
];
