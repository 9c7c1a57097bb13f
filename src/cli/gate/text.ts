/** What a gate prints at its end. */

import type { Attested } from '../../commands/gate/attestation.ts';
import { closingOf } from '../../commands/gate/closing.ts';
import type { Reason } from '../../commands/verdict/rules.ts';
import { type Shard, shardText } from '../../plan/shard.ts';
import type { ReportModel, ReportTotals } from '../../report/model.ts';
import { row } from '../../report/screen/parts.ts';
import { LINES_MAX, type ScreenStyle, screenText } from '../../report/screen/screen.ts';
import { outcomesText } from '../../report/screen/tested.ts';
import { reasonParts, rowParts } from '../../report/screen/verdict-rows.ts';
import { detailLines, hasModel, reasonLines } from './details.ts';

export interface EndedGate {
  readonly attestation: Attested;
  readonly model: ReportModel;
  readonly written: readonly string[];
}

export function gateText(gate: EndedGate, style: ScreenStyle): string {
  const { attestation, model, written } = gate;
  const { failures, others, verdict } = closingOf(attestation, model);
  const next = failures[0]?.replay ?? others.find(({ replay }) => replay !== null)?.replay ?? undefined;
  const page = written.find((path) => path.endsWith('.html')) ?? written.at(-1);
  const screen = {
    subject: hasModel(attestation) ? attestation.subject : undefined,
    failures,
    rows: [...rowParts(attestation.rows ?? []), ...reasonParts(others, next), ...row('Report', [page])],
    details: detailLines(attestation, model, written),
    next,
    verdict,
    linesMax: attestation.verdict === 'passed' ? LINES_MAX.passedGate : LINES_MAX.search,
  };
  return screenText(screen, style);
}

/** A shard has no verdict, so it never says that the gate has passed. */
export function shardLines(shard: Shard, totals: ReportTotals, reasons: readonly Reason[], path: string): string[] {
  return [
    ...reasons.flatMap((reason) => reasonLines(reason, { signatures: [] })),
    outcomesText(totals),
    `written: ${path}`,
    'firedrill gate --merge FOLDER... gives the verdict, from the folders of all shards',
    `shard ${shardText(shard)} is done${reasons.length === 0 ? '' : ', and the gate cannot pass'}`,
  ];
}
