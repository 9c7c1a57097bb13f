import type { Zone } from '../../faults/surface.ts';
import { STORAGE_FAULTS } from './definition.ts';

/** All files of a node. */
export const DATA_ZONE: Zone = { name: 'data', holds: 'anything', file: '', prefix: '', unitBytes: 0, units: 1 };

export const isStorageFault = (kind: string): boolean => STORAGE_FAULTS.some((each) => each === kind);
