import type { ChosenValues } from '../../plan/chosen-values.ts';
import type { Procedure } from '../../plan/classified.ts';
import type { ExpectedFailure, RunPlan, Variant } from '../../plan/plan.ts';
import type { Grounds } from '../format/grounds.ts';

/** What `list` shows of a scenario, and what `run` has to know before it makes a plan. */
export interface ScenarioEntry {
  /** The random plans of the system of `--config`: they alone run where nothing is named. */
  readonly usual?: boolean;
  readonly id: string;
  /** Path of one of the user's own; it names the scenario as well as the id does. */
  readonly file?: string;
  /** Runs only when it is named: one of ours, where the user has given a folder of their own. */
  readonly aside?: boolean;
  readonly system: string;
  readonly title: string;
  readonly severity: string;
  readonly variants: readonly (Variant | 'swarm')[];
  /** Catalogue ids that it rehearses. */
  readonly covers: readonly string[];
  /** The runbook's recovery target; 0: none. */
  readonly mttrUs: number;
  readonly mustReach: readonly string[];
  /** The incident ends without its operator, so `--without resolve` must pass. */
  readonly healsAlone: boolean;
  /** Only where its config has several clusters, one of which these may name. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Of its safe variant, and of its literal one. */
  readonly procedure?: Procedure;
  readonly literal?: { readonly title: string; readonly instruction: string; readonly grounds?: Grounds };
}

/** What the random plans of any system are listed as. */
export const RANDOM: Omit<ScenarioEntry, 'id' | 'system'> = {
  title: 'random faults, which the seed chooses',
  severity: '',
  variants: ['swarm'],
  covers: [],
  mttrUs: 0,
  mustReach: [],
  healsAlone: true,
};

/** What a command line says about where scenarios are. */
export interface ScenarioPlaces {
  /** The module of `--config`. */
  readonly config?: string | undefined;
  /** No config is looked for. */
  readonly noConfig?: boolean;
  /** `--scenarios`. */
  readonly folder?: string | undefined;
  /** Ids and paths. */
  readonly named?: readonly string[];
  /** The command needs no other than those. */
  readonly only?: boolean;
  /** Where none is named, it needs those of this system alone. */
  readonly system?: string | undefined;
}

/** The scenarios that the commands can name. */
export interface ScenarioSource {
  /** Scenario files that were told to be broken, and are left out. */
  readonly broken?: readonly string[];
  /** In a fixed order. */
  list(): readonly ScenarioEntry[];
  /** Expands one scenario; throws a user's error when its file is bad. `values` are those of a config's `settings`. */
  plan(id: string, variant: Variant | 'swarm', seed: number, values?: ChosenValues): RunPlan;
  /** What a scenario declares of another profile than its own: null is a pass, undefined nothing. */
  expectedIn?(id: string, variant: Variant, profile: string): ExpectedFailure | null | undefined;
}
