import { z } from 'zod';
import { LINK_DEFAULT } from '../../engine/blank-plan.ts';
import { DISK_OPTIONS, type HardwareOption, LINK_OPTIONS } from '../../plan/form/hardware.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { DISK_PLAN_DEFAULT } from './defaults.ts';
import { duration, share, size } from './schema-values.ts';

const UNITS = { duration, share, size, positive: z.int().min(1) };

function written<Option extends HardwareOption>(options: Record<string, Option>) {
  const fields = Object.values(options).map(({ key, unit }) => [key, UNITS[unit].optional()]);
  return z.strictObject(Object.fromEntries(fields) as Record<Option['key'], z.ZodOptional<z.ZodType<number>>>);
}

/** Disks and links as a scenario file has them; the keys stand beside the plan's fields. */
export const network = written(LINK_OPTIONS);
export const disk = written(DISK_OPTIONS);
export const perHost = z
  .record(
    z.string().regex(/^\d+$/),
    z.strictObject({ disk: disk.omit({ sector: true }).optional(), network: network.optional() }),
  )
  .describe('host number: where its disk and its links differ from the others');

type Written = Readonly<Record<string, number | undefined>> | undefined;

function planned<Name extends string>(
  options: Record<Name, HardwareOption>,
  given: Written,
): { [Each in Name]?: number } {
  const fields = Object.entries<HardwareOption>(options).map(([name, { key }]) => [name, given?.[key]]);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

export function hardwareOf(scenario: {
  readonly network?: Written;
  readonly disk?: Written;
  readonly per_host?: z.infer<typeof perHost> | undefined;
}): Pick<RunPlan, 'network' | 'disk' | 'perHost'> {
  const own = Object.entries(scenario.per_host ?? {}).map(([host, differs]) => ({
    host: Number(host),
    disk: planned(DISK_OPTIONS, differs.disk),
    network: planned(LINK_OPTIONS, differs.network),
  }));
  return {
    network: { ...LINK_DEFAULT, ...planned(LINK_OPTIONS, scenario.network) },
    disk: { ...DISK_PLAN_DEFAULT, ...planned(DISK_OPTIONS, scenario.disk) },
    ...(own.length === 0 ? {} : { perHost: own }),
  };
}
