/** The folder that a server's disk stands for. The names below are relative to it. */
export const DATA_DIRECTORY = '/var/lib/raftkv';

/** Where the runbook looks for snapshots of the store. The binary keeps them beside the WAL (AMB-01). */
export const SNAPSHOT_FOLDER = 'snapshots/';
export const RAFT_LOG = 'raft/log/raft-log.dat';
export const RAFT_STABLE = 'raft/stable.json';
/** Holds a folder `<term>-<index>-<ms>` for each snapshot, with `meta.json` and `state.bin`. */
export const RAFT_SNAPSHOT_FOLDER = 'raft/snapshots/';

const nineDigits = (number: number): string => String(number).padStart(9, '0');

export function segmentFile(number: number): string {
  return `${nineDigits(number)}.wal`;
}

export function isSegment(file: string): boolean {
  return /^\d{9}\.wal$/.test(file);
}

/** `sequence` counts the records that the store has logged. */
export function snapshotFile(folder: string, sequence: number): string {
  return `${folder}snapshot-${nineDigits(sequence)}.gob`;
}

export function isSnapshot(folder: string, file: string): boolean {
  return file.startsWith(folder) && /^snapshot-\d{9}\.gob$/.test(file.slice(folder.length));
}

/** The number in the name of a segment or a snapshot. */
export function numberOf(file: string): number {
  return Number(file.slice(-13, -4));
}
