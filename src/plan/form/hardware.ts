import { z } from 'zod';
import type { DiskOptions } from '../../sim/disk/options.ts';
import type { LinkOptions } from '../../sim/network/link.ts';
import { bytes, count, fraction, us } from './units.ts';

/** An option of disks or links: its key in a scenario file, how it is written there, and its range in a plan. */
export interface HardwareOption {
  readonly key: string;
  readonly unit: 'duration' | 'share' | 'size' | 'positive';
  readonly form: z.ZodInt;
}

/** `LINK_OPTION_MAX` of the simulated network and `DRIFT_PPM_MAX` of its clocks. */
const LINK_MAX = 240_000_000;
const DRIFT_MAX = 100_000;

export const LINK_OPTIONS = {
  latencyUsMin: { key: 'latency_min', unit: 'duration', form: us.max(LINK_MAX) },
  latencyUsMean: { key: 'latency_mean', unit: 'duration', form: us.max(LINK_MAX) },
  lossPer65536: { key: 'loss', unit: 'share', form: fraction },
  duplicatePer65536: { key: 'duplicate', unit: 'share', form: fraction },
  reorderPer65536: { key: 'reorder', unit: 'share', form: fraction },
  reorderUsMax: { key: 'reorder_max', unit: 'duration', form: us.max(LINK_MAX) },
  corruptPer65536: { key: 'corrupt', unit: 'share', form: fraction },
  bytesPerMs: { key: 'bytes_per_ms', unit: 'positive', form: count.max(LINK_MAX) },
  queueMax: { key: 'queue', unit: 'positive', form: count.max(LINK_MAX) },
} as const satisfies Record<keyof LinkOptions, HardwareOption>;

export const DISK_OPTIONS = {
  sectorBytes: { key: 'sector', unit: 'size', form: bytes.max(65_536) },
  capacityBytes: { key: 'capacity', unit: 'size', form: bytes },
  writeLatencyUsMin: { key: 'write_min', unit: 'duration', form: us },
  writeLatencyUsMean: { key: 'write_mean', unit: 'duration', form: us },
  readLatencyUsMin: { key: 'read_min', unit: 'duration', form: us },
  readLatencyUsMean: { key: 'read_mean', unit: 'duration', form: us },
  fsyncLatencyUsMin: { key: 'fsync_min', unit: 'duration', form: us },
  fsyncLatencyUsMean: { key: 'fsync_mean', unit: 'duration', form: us },
  bytesPerMs: { key: 'bytes_per_ms', unit: 'positive', form: bytes },
  queueDepth: { key: 'queue_depth', unit: 'positive', form: z.int().min(1).max(65_536) },
} as const satisfies Record<keyof DiskOptions, HardwareOption>;

function shapeOf<Name extends string, Form>(
  options: Record<Name, HardwareOption>,
  formOf: (form: z.ZodInt) => Form,
): Record<Name, Form> {
  const entries = Object.entries<HardwareOption>(options).map(([name, { form }]) => [name, formOf(form)]);
  return Object.fromEntries(entries);
}

export const network = z.strictObject(shapeOf(LINK_OPTIONS, (form) => form));
export const disk = z.strictObject(shapeOf(DISK_OPTIONS, (form) => form));

/** Per host: offset of the wall clock at the start and drift of both clocks. */
export const clock = z.strictObject({
  wallOffsetUs: z.array(z.int()),
  driftPpm: z.array(z.int().min(-DRIFT_MAX).max(DRIFT_MAX)),
});

/** Where one host differs from the others. Sectors have one size everywhere, since copies are compared by sector. */
export const ownHardware = z.strictObject({
  host: count,
  disk: z.strictObject(shapeOf(DISK_OPTIONS, (form) => form.exactOptional())).omit({ sectorBytes: true }),
  /** Of every link from and to the host. */
  network: z.strictObject(shapeOf(LINK_OPTIONS, (form) => form.exactOptional())),
});

/** What each replica's host has, where load is the subject: cores shared by threads, and memory. */
export const hosts = z.strictObject({
  cores: z.int().min(1).max(1_024),
  memoryBytes: bytes,
  /** CPU time of one event of the server (message, timer, disk completion), and of projecting one op. */
  eventUs: us,
  applyUs: us,
  /** A thread that has had a core for this long gives way to others. */
  quantumUs: z.int().min(1),
  /** CPU time that the event loop may save up at its fair share; none without it. */
  creditUs: z.int().min(1).exactOptional(),
});
