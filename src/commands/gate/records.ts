/** All that a gate, or one shard of it, has run. The verdict follows from these records and the policy. */

import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { SentNews } from '../../campaign/code-coverage/reached.ts';
import { withKeyDigests } from '../../campaign/known-failures/failure-key.ts';
import { learnFrom } from '../../plan/publishing/data.ts';
import type { RunResult } from '../../plan/result.ts';
import type { Shard } from '../../plan/shard.ts';
import type { MutantFate } from '../../report/mutant-table.ts';
import type { SentExplanation } from '../runner/explaining-run.ts';
import type { Reason } from '../verdict/rules.ts';
import type { Attestation, Build } from './attestation.ts';
import type { RepairControl } from './repair-controls.ts';
import type { Canary } from './rules/evidence.ts';
import type { GatedRun } from './runs.ts';

export type CanaryRow = MutantFate & Canary & { readonly killingSeed: number };

/** The runs of one canary on plans that the candidate has passed. */
export interface HuntRecord {
  readonly id: string;
  readonly system: string;
  runs: number;
  /** The runs among them that completed no operation, and the other ones that proved nothing. */
  idle: number;
  inconclusive: number;
  isBroken?: true;
  hasLostRun?: true;
  /** Of a built-in canary: the runs in which it did not take effect, a failure that was no check of the data, that of its control, and whether a read has come from the adapter's memory. */
  readonly builtIn?: { unfired: number; noticed?: string; control?: string; remembers?: true };
  found?: { readonly result: RunResult; readonly failure: string; readonly property: string };
}

interface RetestRecord {
  readonly name: string;
  readonly text: string;
  /** Of a retest that has neither passed nor failed. */
  readonly reason?: Reason;
}

export interface GateRecords {
  readonly shard: Shard;
  readonly startedAt: string;
  readonly dirty: boolean;
  wallMs: number;
  /** `time_max` has ended the runs. */
  isOutOfTime: boolean;
  /** The hash of each plan that was asked for, with its place among those of all shards. No worker changes a place. */
  readonly places: [place: number, hash: string][];
  /** The settled runs by that hash. They are packed, because a gate may have a million. */
  readonly settled: Record<string, string>;
  /** What the second runs of new failures have recorded and explained, by their trace hashes. */
  readonly explained: Record<string, SentExplanation>;
  /** The scenarios on the last release, in the order of their plans. */
  twins: readonly RunResult[];
  /** Absent in the shards of earlier releases. */
  controls?: readonly RepairControl[];
  readonly retests: RetestRecord[];
  readonly hunts: HuntRecord[];
  readonly mutants: CanaryRow[];
  readonly races: NonNullable<Attestation['races']>[number][];
  readonly code: SentNews[];
  builds: readonly Build[];
  /** The least number of seeds that any search has run. */
  seeds: number;
}

/** The first places of the kinds of runs. Scenarios begin at 0, and the searches follow them. */
export const FIRST_PLACE = {
  races: -(2 ** 40),
  furtherSeeds: 2 ** 40,
  furtherScenarios: 2 ** 40 + 2 ** 39,
  probes: 2 ** 41,
  retests: 2 ** 42,
} as const;

export function emptyRecords(shard: Shard, startedAt: string, dirty: boolean): GateRecords {
  const lists = { places: [], twins: [], retests: [], hunts: [], mutants: [], races: [], code: [], builds: [] };
  return { shard, startedAt, dirty, wallMs: 0, isOutOfTime: false, settled: {}, explained: {}, seeds: 0, ...lists };
}

export const packRuns = (runs: readonly GatedRun[]): string =>
  deflateRawSync(JSON.stringify(runs.map((run) => ({ ...run, result: withKeyDigests(run.result) }))), {
    level: 1,
  }).toString('base64');

export function unpackRuns(packed: string): GatedRun[] {
  const runs = JSON.parse(inflateRawSync(Buffer.from(packed, 'base64')).toString());
  learnFrom(runs);
  return runs;
}

/** The packed runs in the order of their places. A plan counts once, however many strategies or shards have led to it. */
export function distinctRuns(shards: readonly GateRecords[]): {
  readonly packed: readonly string[];
  readonly repeated: number;
} {
  const all = shards
    .flatMap(({ places, settled }) => places.map(([place, hash]) => ({ place, hash, packed: settled[hash] })))
    .filter(({ packed }) => packed !== undefined)
    .sort((one, other) => one.place - other.place);
  const packed = [...Map.groupBy(all, ({ hash }) => hash).values()].flatMap((equal) =>
    differing(equal.map((each) => each.packed!)),
  );
  return { packed, repeated: all.length - packed.length };
}

/** A plan may have passed in one shard, and have been lost or not repeated in another. Both ends count then. */
function differing(packed: readonly string[]): readonly string[] {
  if (packed.length === 1) return packed;
  const endOf = (each: string): string =>
    unpackRuns(each)
      .map(({ run }) => `${run.verdict} ${run.reason} ${run.signature}`)
      .join();
  return [...Map.groupBy(packed, endOf).values()].map(([first]) => first!);
}
