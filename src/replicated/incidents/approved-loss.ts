/** Finds the stretch of a run whose writes a restore may lose (R16). */
import type { Engine } from '../../engine/engine.ts';
import type { Act } from '../../engine/operations.ts';
import type { CommandRecord } from '../../plan/result.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { Loss } from '../history/restored-history.ts';

/** A step often lets the clients write for a while before it takes the backup. */
const LEADING_SLEEP = /^\s*sleep (\d+(?:\.\d+)?)s?[ \t]*(?:;|&&|\n|$)/;

export const seconds = (us: Us): string => `${(us / SECOND).toFixed(3)} s`;

export function lossText({ fromUs, untilUs }: Loss): string {
  return `The writes from ${seconds(fromUs)} to the restore at ${seconds(untilUs)} were allowed to be lost, as approved.`;
}

export class ApprovedLoss {
  private readonly engine: Engine;
  private readonly acts: readonly Act[];
  private readonly commands: () => readonly CommandRecord[];
  /** The times at which a member started while none was running. */
  readonly coldStartsUs: Us[] = [];

  constructor(engine: Engine, acts: readonly Act[], commands: ApprovedLoss['commands']) {
    this.engine = engine;
    this.acts = acts;
    this.commands = commands;
  }

  /** Undefined unless the scenario declares a loss, has a backup, and somebody has approved before the restore. */
  find(): Loss | undefined {
    const { plan, nemesis } = this.engine;
    const approval = this.acts.find(({ act, about }) => act === 'approve' && about === 'data-loss');
    if (plan.loss?.unreplicated) return undefined;
    if (plan.budget !== 'declared-loss' || approval === undefined || nemesis.firstFiredUs < 0) return undefined;
    const fromUs = this.backupUs();
    const untilUs = this.restoreUs(approval.atUs);
    if (fromUs === undefined || untilUs === undefined || untilUs <= Math.max(fromUs, approval.atUs)) return undefined;
    return { fromUs, incidentUs: Math.max(fromUs, nemesis.firstFiredUs), untilUs };
  }

  private backupUs(): Us | undefined {
    const { plan, nemesis } = this.engine;
    const { backup, lastUs } = plan.loss ?? {};
    if (lastUs !== undefined) return Math.max(0, nemesis.firstFiredUs - lastUs);
    const prepared = plan.operator?.steps.findLast(
      ({ phase, script }) => phase === 'prepare' && script.replace(LEADING_SLEEP, '').trim() !== '',
    );
    const record = this.commands().find(({ step }) => step === (backup ?? prepared?.id));
    return record && record.startedUs + Math.floor(Number(LEADING_SLEEP.exec(record.script)?.[1] ?? 0) * SECOND);
  }

  private restoreUs(approvedUs: Us): Us | undefined {
    const { restore } = this.engine.plan.loss ?? {};
    const records = this.commands();
    if (restore !== undefined) return records.find(({ step }) => step === restore)?.endedUs;
    const repair = this.engine.plan.operator?.steps.find(({ phase }) => phase === 'resolve');
    const repairUs = records.find(({ step }) => step === repair?.id)?.startedUs ?? Infinity;
    const startsUs = this.coldStartsUs.filter((atUs) => atUs >= repairUs);
    // Without such a start, the backup was loaded into a running cluster.
    return startsUs.length === 0 ? records.at(-1)?.endedUs : startsUs.find((atUs) => atUs > approvedUs);
  }
}
