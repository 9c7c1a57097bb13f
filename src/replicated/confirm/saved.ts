/** The result of `confirm` beside its bundle, for reports. */

import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { attempt } from '../../plan/attempt.ts';
import { writeWhole } from '../../plan/input/write-file.ts';
import { restored } from '../../plan/publishing/private.ts';
import type { ReportModel } from '../../report/model.ts';
import { summaryLines, type Verdict } from './verdict.ts';

const TALLY = z.object({ count: z.int(), same: z.int(), other: z.int(), broken: z.int() });
const TEXTS = z.array(z.string());
const SAVED = z.object({
  version: z.literal(1),
  traceHash: z.string(),
  /** The folder of `--out`. */
  reproduction: z.string().nullable(),
  verdict: z.object({
    isConfirmed: z.boolean(),
    site: z.string(),
    disk: z.enum(['ext4', 'model']),
    hasPowerLoss: z.boolean(),
    runs: TALLY,
    controls: TALLY.nullable(),
    added: TEXTS,
    missed: TEXTS,
    notPlayed: TEXTS,
  }),
});

/** Not `.json`, so that nothing takes it for a bundle. */
export const savedPath = (bundle: string): string => `${bundle.replace(/\.json$/, '')}.confirm`;

export function saveVerdict(bundle: string, traceHash: string, verdict: Verdict, reproduction: string | null): void {
  writeWhole(savedPath(bundle), `${JSON.stringify({ version: 1, traceHash, reproduction, verdict }, null, 1)}\n`);
}

function confirmationLines(bundle: string, traceHash: string, command: string): string[] {
  const saved = attempt(() => SAVED.parse(JSON.parse(restored(readFileSync(savedPath(bundle), 'utf8')))), undefined);
  const offer = `  ${command} --out FOLDER`;
  // The file may be that of another run with the same name.
  if (saved?.traceHash !== traceHash)
    return [
      'firedrill has not tried this failure on real processes. Unless the nodes run from images,',
      'this command does so, and writes a reproduction that needs no firedrill:',
      offer,
    ];
  const { verdict, reproduction } = saved;
  const pointer =
    reproduction === null
      ? ['This command writes a reproduction that needs no firedrill:', offer]
      : [`The folder ${reproduction} repeats these runs without firedrill. Its README.txt says how.`];
  return [...summaryLines(verdict), ...pointer];
}

/** Adds to the bug report of a failure with a workload whether it was confirmed. */
export function withConfirmation(model: ReportModel): ReportModel {
  const { listings, signatures, made } = model;
  const run = signatures[0]?.detail?.run;
  if (!run?.replay || !listings?.some(({ kind }) => kind === 'requests')) return model;
  // The command of the replay has the variables and the config that the bundle needs.
  const command = run.replay.replace(/(?<=firedrill )replay/, 'confirm');
  const own = { title: 'On real processes', lines: confirmationLines(made.source, run.traceHash, command) };
  return { ...model, listings: [own, ...listings] };
}
