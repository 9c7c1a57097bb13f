import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { acceptanceNote } from '../../campaign/known-failures/accepted-runs.ts';
import { covers } from '../../campaign/known-failures/signature.ts';
import { writeIfRoom } from '../../campaign/storage/spare-room.ts';
import { findSystem } from '../../cluster/registry/registry.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { makeFolder, OTHER_REPORTS, writeWhole } from '../../plan/input/write-file.ts';
import { publishedData } from '../../plan/publishing/data.ts';
import { systemReason, UserError, unlessUserError } from '../../plan/user-error.ts';
import { githubReport } from '../../report/export/github.ts';
import { junitReport } from '../../report/export/junit.ts';
import { markdownReport } from '../../report/export/markdown.ts';
import { jsonReport } from '../../report/listed-failures.ts';
import type { ReportModel } from '../../report/model.ts';
import { withoutClientText } from '../../report/rows.ts';
import { reportLines } from '../../system/explain/race-summary.ts';
import { htmlReport } from '../report/html.ts';
import type { Attestation, Attested } from './attestation.ts';
import { withPlace } from './canaries.ts';
import { closingOf } from './closing.ts';
import type { GateLedger } from './ledger.ts';
import { failsFor, withNews } from './news.ts';
import type { CanaryRow } from './records.ts';
import type { GateWork } from './work.ts';

/** The other files have the verdict too, so these give way to them on a full disk. */
const LARGE = ['lcov.info', 'report.json', 'report.html'];

/** The report of a gate. */
export async function gateModel(
  work: GateWork,
  attestation: Attested,
  ledger: GateLedger,
  canaries: readonly CanaryRow[],
  last: Attestation | null,
): Promise<ReportModel> {
  const { verdict, reasons, exitCode, commit, dirty, races, upgrade, rows = [] } = attestation;
  const { cited, policy, config } = work;
  const caveat = verdict === 'passed' ? withoutClientText([...work.systems].map(findSystem)) : '';
  const features = ledger.featureCount();
  const model = await ledger.assembly.model(
    {
      kind: 'gate',
      title: `gate ${exitCode === EXIT.inconclusive ? 'inconclusive' : verdict} with the policy "${cited.name}"${caveat}`,
      source: cited.file,
      coverage: features < 0 ? null : { features, points: [] },
      marks: ledger.totals
        .marksIn('checkedRuns')
        .map(([mark, runs]) => ({ mark, runs, rare: false, onlyElsewhere: '', scenarios: [] })),
      mutants: canaries.map(withPlace),
      gate: { verdict, policy: cited.file, policySha256: cited.sha256, reasons },
      problems: (config?.cited.refusals ?? []).map(
        (text) => `the product itself would reject the configuration: ${text}`,
      ),
    },
    (run) => ledger.detailOf(run),
  );
  const noteOf = (signature: string): string =>
    policy.waivers
      .filter((entry) => covers(entry.signature, signature))
      .map((entry) => acceptanceNote(entry, 'waived'))
      .join('; ');
  const signatures = model.signatures.map((row) => {
    if (failsFor(reasons, row)) return withNews(row, work.corpus, last);
    const note = noteOf(row.signature) || (row.unexpected ? '' : (ledger.notes.get(row.signature) ?? ''));
    return note === '' ? row : { ...row, known: true, note };
  });
  const closing = closingOf(attestation, { ...model, signatures }).verdict;
  return {
    ...model,
    gate: { ...model.gate!, closing: closing.plain ?? closing.text },
    signatures,
    rows,
    made: { ...model.made, commit, dirty },
    ...ledger.restsOn(),
    ...(races && { races: races.flatMap(reportLines) }),
    ...(upgrade && { upgrade: upgrade.lines }),
  };
}

/** Adds the trend of the campaigns whose database is beside the gate's folder, as it is with the default folders. */
export async function withTrend(model: ReportModel, folder: string): Promise<ReportModel> {
  const db = join(folder, '../campaigns.db');
  if (!existsSync(db)) return model;
  const { trendIn } = await import('../report/trend.ts');
  return { ...model, trend: trendIn(db, [...new Set(model.runs.flatMap(({ system }) => system ?? []))]) };
}

/** What was written, and why the rest could not be; null where all of it was. */
export interface WrittenReports {
  readonly written: readonly string[];
  readonly problem: UserError | null;
}

/**
 * Writes everything that CI or a deploy wants to keep, each file whole or not at all. The attestation goes last: where it
 * is, the others are, apart from large ones that did not fit.
 */
export function writeGateReports(
  folder: string,
  model: ReportModel,
  attestation: string,
  lcov: readonly string[] = [],
): WrittenReports {
  const files: [string, () => string][] = [
    ['report.json', () => jsonReport(model)],
    ['junit.xml', () => junitReport(publishedData(model))],
    ['summary.md', () => markdownReport(publishedData(model))],
    ['annotations.txt', () => githubReport(publishedData(model))],
    ['report.html', () => htmlReport(model)],
    ['attestation.json', () => attestation],
  ];
  if (lcov.length > 0) files.unshift(['lcov.info', () => `${lcov.join('\n')}\n`]);
  const written: string[] = [];
  // A page that cannot be made must not cost the verdict.
  const texts = files.map(([name, content]) => [name, unlessUserError(content, null)] as const);
  const verdictBytes = texts.reduce(
    (sum, [name, text]) => sum + (LARGE.includes(name) ? 0 : Buffer.byteLength(text ?? '')),
    0,
  );
  for (const [name, text] of texts) {
    const path = join(folder, name);
    if (text === null) continue;
    try {
      makeFolder(folder);
      const write = (): void => writeWhole(path, text);
      if (!LARGE.includes(name)) write();
      else if (!writeIfRoom('large report', [{ path, bytes: Buffer.byteLength(text) + verdictBytes, write }])) continue;
    } catch (error) {
      return { written, problem: new UserError(`cannot write ${path}: ${systemReason(error)}`, OTHER_REPORTS) };
    }
    written.push(path);
  }
  return { written, problem: null };
}
