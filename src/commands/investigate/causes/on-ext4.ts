import type { RunOutcome } from '../../../engine/run.ts';
import { kindIn } from '../../../engine/systems/known.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { Finding } from '../../../plan/result.ts';
import { findingAtCheck, isInDoubt } from '../../../plan/same-failure.ts';
import { type Run, resultOf } from './changed-runs.ts';

/** How many other outcomes of the same power losses are tried before a failure counts as absent. */
const OUTCOMES = 8;

/**
 * Says whether a failure also comes on ext4 in its default mode, which decides how urgent it is. The plan runs again there.
 * There is no note for a run in which the disk neither lost nor refused anything.
 */
export async function notesOnExt4(
  { result: { plan, faultsFired }, records }: Pick<RunOutcome, 'result' | 'records'>,
  finding: Finding,
  run: Run,
): Promise<string[]> {
  const { fileSystem, metadata = 'usual', keepsReservations } = plan.settings ?? {};
  const hasLost = records.some(({ event }) => event?.type === 'loss');
  const fillsDisk = plan.faults.some(({ kind }) => [kind, ...(kindIn(plan, kind)?.needs ?? [])].includes('disk.full'));
  if (fileSystem === undefined || !(hasLost || fillsDisk)) return [];
  const freedoms = [
    ...(fileSystem === 'ext4' ? [] : [`the file system ${fileSystem}`]),
    ...(metadata === 'unordered' ? ['`orderedMetadata: false`'] : []),
    ...(plan.settings?.['writeBack'] === 0 ? ['`writeBack: false`'] : []),
    ...(keepsReservations !== 1 && plan.faults.some(({ kind }) => kind === 'disk.no-space')
      ? ['a full disk that ignores reserved space, as ZFS does']
      : []),
  ];
  if (freedoms.length === 0) return ['This run had the rules of ext4 in its default mode.'];
  const settings = { ...plan.settings, fileSystem: 'ext4', metadata: 'usual', keepsReservations: 1, writeBack: 1 };
  const { decisions: _listed, ...undecided } = plan;
  const plans: RunPlan[] = [{ ...plan, settings }];
  for (let outcome = 1; hasLost && outcome <= OUTCOMES; outcome++)
    plans.push({ ...undecided, settings: { ...settings, outcome } });
  let incomplete = 0;
  for (const each of plans) {
    const result = await resultOf(each, run);
    if (result === undefined) return [];
    if (faultsFired.some((label) => !result.faultsFired.includes(label))) incomplete++;
    if (findingAtCheck(result, finding) !== null) return ['The same failure also comes on ext4 in its default mode.'];
    if (isInDoubt(result))
      return [
        'It is not known whether this failure comes on ext4 in its default mode, because a run there had no verdict.',
      ];
  }
  const runs = plans.length === 1 ? 'a run' : `${plans.length} runs`;
  if (incomplete > 0)
    return [
      `It is not known whether this failure comes on ext4 in its default mode. It came with ${freedoms.join(' and ')}, and not in ${runs} on ext4, ` +
        `but some of its faults no longer took effect ${plans.length === 1 ? 'there' : `in ${incomplete} of them`}.`,
    ];
  return [
    `This failure seems to need more freedom than ext4 takes. It came with ${freedoms.join(' and ')}, ` +
      `and not in ${runs} of the same faults on ext4 in its default mode.`,
  ];
}
