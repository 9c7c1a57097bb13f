import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { shrunkPath } from '../../campaign/storage/bundle-form.ts';
import { bundlePath, saveBundle, savePlan, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { RunRow } from '../../campaign/storage/database/rows.ts';
import { type CampaignEngine, runSingle } from '../../campaign/workers/engine.ts';
import type { PoolRun } from '../../campaign/workers/pool.ts';
import { excusedKeyOf } from '../../plan/excused-line.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { fileNameOf } from '../../plan/publishing/text.ts';
import type { RunResult } from '../../plan/result.ts';
import { onUserError } from '../../plan/user-error.ts';
import type { HandedOver } from '../runner/handed-over.ts';

/** Lines with random words would otherwise give a bundle for every run. */
const EXCUSED_BUNDLES_MAX = 100;
const NAME_LENGTH_MAX = 100;

/**
 * A bundle for the first failure of each signature, written as soon as one is seen, so that an interrupted campaign has
 * them, too. The first one of the finished campaign may be another one: it is written at the end.
 */
export class FuzzBundles {
  private readonly reports: string;
  private readonly versions: Versions;
  private readonly seen: Set<string>;
  private readonly excusedKeys = new Set<string>();
  /** The bundles of the first runs in which each kind of line was excused. */
  readonly excused: string[] = [];
  /** Why the folder took none; null while it does. */
  problem: string | null = null;

  constructor(reports: string, versions: Versions, seen: readonly string[]) {
    this.reports = reports;
    this.versions = versions;
    this.seen = new Set(seen);
  }

  /** Hears of every stored run. */
  heard({ verdict, expected, signature }: RunRow, { result }: PoolRun): void {
    if (verdict === 'passed') this.keepExcused(result);
    if (verdict !== 'failed' || expected || this.seen.has(signature)) return;
    this.seen.add(signature);
    this.save(result);
  }

  /** Returns the path; null if the folder takes no bundle. */
  save(result: RunResult, path?: string): string | null {
    return this.write(() => saveBundle(this.reports, result, this.versions, path));
  }

  keep({ bundle, shrunk }: HandedOver, recording?: Uint8Array): string | null {
    const usual = bundlePath(this.reports, { plan: bundle.plan, traceHash: bundle.expected.hash });
    const path = shrunk ? shrunkPath(usual) : usual;
    return this.write(() => {
      writeBundle(path, bundle, recording);
      return path;
    });
  }

  /** The bundle of a stored failure; a run that has none yet is made again. Null where it cannot be had. */
  async of(row: RunRow, engine: CampaignEngine | null, campaign: string): Promise<string | null> {
    const plan = JSON.parse(row.planJson) as RunPlan;
    const path = bundlePath(this.reports, { plan, traceHash: row.traceHash });
    if (existsSync(path)) return path;
    if (engine === null || this.problem !== null) return null;
    const { result } = await runSingle(engine, plan, { campaign: `${campaign}/bundle`, firstIndex: row.index });
    return result.traceHash === row.traceHash ? this.save(result, path) : null;
  }

  /** The plan of a run that has no hash to compare: it crashed, hung or differed. */
  planOf({ planJson }: RunRow): string | null {
    return this.write(() => savePlan(this.reports, JSON.parse(planJson)));
  }

  /** These have a folder of their own, because `replay` takes the newest bundle in `runs`, which should be a failure. */
  private keepExcused(result: RunResult): void {
    for (const { reason, line } of result.facts?.excusedLines ?? []) {
      if (this.excused.length >= EXCUSED_BUNDLES_MAX) continue;
      const key = excusedKeyOf(`${reason}: ${line}`);
      if (this.excusedKeys.has(key)) continue;
      this.excusedKeys.add(key);
      const name = fileNameOf(`: ${line}`).slice(0, NAME_LENGTH_MAX);
      const stem = join(this.reports, 'excused', name);
      let path = `${stem}.json`;
      for (let nth = 2; this.excused.includes(path); nth++) path = `${stem}-${nth}.json`;
      if (this.save(result, path)) this.excused.push(path);
    }
  }

  private write(write: () => string): string | null {
    if (this.problem !== null) return null;
    return onUserError(write, ({ message }) => void (this.problem = message)) ?? null;
  }
}
