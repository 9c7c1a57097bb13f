/** All that a gate has attested, for `--verbose`. */

import { activeConfig } from '../../campaign/active-config.ts';
import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { absenceText } from '../../campaign/known-failures/accepted.ts';
import type { Attested } from '../../commands/gate/attestation.ts';
import { canaryLines, foundText } from '../../commands/gate/canaries.ts';
import { failsFor } from '../../commands/gate/news.ts';
import type { Reason } from '../../commands/verdict/rules.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { countText } from '../../plan/count-text.ts';
import { briefCoverageLines } from '../../report/binary-coverage.ts';
import { wholeLines } from '../../report/exercised.ts';
import { errorLines } from '../../report/first-run.ts';
import type { ReportModel } from '../../report/model.ts';
import { plainText } from '../../report/plain-text.ts';
import { outcomesText } from '../../report/screen/tested.ts';
import { summaryLines } from '../../system/explain/race-summary.ts';

export function reasonLines({ rule, text, replay }: Reason, { signatures }: Pick<ReportModel, 'signatures'>): string[] {
  const row = signatures.find((each) => failsFor([{ rule, text }], each));
  return [`  ${rule}: ${text}`, ...[replay, row?.note].filter(Boolean).map((line) => `    ${line}`)];
}

export const hasModel = ({ code, runsBySystem = {} }: Attested): boolean =>
  code === undefined || Object.keys(runsBySystem).some(isBuiltIn);

export function detailLines(attestation: Attested, model: ReportModel, written: readonly string[]): string[] {
  const { reasons, totals, subject, seeds, versions, canaries, config } = attestation;
  const isOfModels = activeConfig() === undefined;
  const bySystem = Object.entries(attestation.runsBySystem!).map(([id, runs]) => `${runs} of ${id}`);
  return [
    `policy: ${attestation.policy.name} (${attestation.policy.file})`,
    ...reasons.flatMap((reason) => reasonLines(reason, model)),
    ...(config === null
      ? []
      : [
          config.refusals.length === 0
            ? `configuration ${config.file}: the product itself would accept it`
            : `configuration ${config.file}: the product itself would reject it (switched off here): ${config.refusals.join('; ')}`,
        ]),
    `${outcomesText(totals)}; ` +
      (isOfModels && canaries.length > 0 ? `${foundText(canaries)}; ` : '') +
      `seeds from ${seeds.from}, of commit ${seeds.commit}` +
      (seeds.shards ? `, in ${countText(seeds.shards, 'shard')}` : ''),
    ...(attestation.basis ?? []),
    ...(bySystem.length > 1 ? [`runs by system: ${bySystem.join(', ')}`] : []),
    ...(seeds.repeated
      ? [
          `${countText(seeds.repeated, 'more plan equals', 'more plans equal')} one of these, and ${seeds.repeated === 1 ? 'was' : 'were'} ${seeds.shards ? 'not' : 'neither run nor'} counted; strategies that ran: ${seeds.strategies.join(', ') || 'none'}`,
        ]
      : []),
    ...(isOfModels ? [] : canaryLines(canaries)),
    ...(attestation.upgrade ? [attestation.upgrade.lines.join('\n  ')] : []),
    ...wholeLines(attestation.exercised!),
    ...(attestation.restsOn ?? []),
    ...(model.binaries ?? []).flatMap(briefCoverageLines),
    ...(attestation.races ?? []).flatMap(summaryLines),
    ...errorLines(attestation.firstRunErrors!),
    ...attestation.waived.map(({ signature, runs, reason }) => `waived in ${runs} of them: ${signature}: ${reason}`),
    ...(attestation.acceptedButAbsent ?? []).map((failure) => absenceText(failure)),
    ...(hasModel(attestation) ? [] : [subject]),
    ...(attestation.dirty ? ['the code that ran has changes that are not committed'] : []),
    ...(attestation.code ?? []).map(({ system, digest }) => `the code of ${system} has the digest ${digest}`),
    `run by firedrill ${versions.firedrill}, build ${versions.build}`,
    ...(seeds.commit === UNKNOWN_COMMIT
      ? [
          'the commit is unknown: this is not a git repository. The seeds derive from the commit, so name it with --commit NAME',
        ]
      : []),
    `written: ${written.length === 0 ? 'nothing' : written.join(', ')}`,
  ].map(plainText);
}
