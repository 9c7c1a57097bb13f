import type { PlanMistake } from '../../plan/contradictions.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Us } from '../../sim/time.ts';
import { DAY, INTERVAL_US, TABLES } from './layout.ts';

const CHOICES = [
  ['scheduler', ['systemd', 'prefect']],
  ['schema', ['deployed', 'history']],
  ['order', ['sequential', 'parallel']],
] as const;

const RANGES = [
  ['tables', 1, TABLES.length],
  ['executors', 0, 8],
  ['rowsPerHour', 1, 1_000_000_000],
  ['writtenRowsPerS', 1, 1_000_000_000],
  ['backlogUs', 0, 30 * DAY],
  ['cycleUsMax', 1, DAY],
] as const;

/** scenarios/offload/README.md says what each means. */
export type Settings = {
  readonly scheduler: 'systemd' | 'prefect';
  readonly schema: 'deployed' | 'history';
  readonly order: 'sequential' | 'parallel';
  readonly network: string;
  readonly tables: number;
  readonly executors: number;
  readonly rowsPerHour: number;
  readonly writtenRowsPerS: number;
  readonly backlogUs: Us;
  readonly cycleUsMax: Us;
};

/** The two rates are those that the project has measured. */
export const SETTINGS: Settings = {
  scheduler: 'systemd',
  schema: 'deployed',
  order: 'sequential',
  network: 'k2_k2-net',
  tables: 2,
  executors: 0,
  rowsPerHour: 206_500,
  writtenRowsPerS: 343_000,
  backlogUs: INTERVAL_US,
  cycleUsMax: INTERVAL_US,
};

export function settingMistakes(plan: RunPlan): PlanMistake[] {
  const settings = { ...SETTINGS, ...plan.settings };
  const wrong = (name: keyof Settings, remedy: string) => [
    { path: `settings.${name}`, problem: `is ${settings[name]}`, remedy },
  ];
  return [
    ...CHOICES.flatMap(([name, words]) =>
      words.some((word) => word === settings[name]) ? [] : wrong(name, `use ${words.join(' or ')}`),
    ),
    ...RANGES.flatMap(([name, min, max]) =>
      settings[name] < min || settings[name] > max ? wrong(name, `give ${min} to ${max}`) : [],
    ),
  ];
}
