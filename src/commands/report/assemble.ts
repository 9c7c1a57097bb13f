import type { LiteralFinding } from '../../plan/classified.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { REPORT_VERSION, type ReportDetail, type ReportModel, type ReportRun } from '../../report/model.ts';
import { ReportSums } from '../../report/report-sums.ts';
import { type Simulated, subjectOf } from '../../report/subject.ts';
import { type AssemblyContext, declaredProperty, ScenarioSums } from './context.ts';
import { IncidentSums } from './incidents.ts';
import { SignatureSums, withDetails } from './signatures.ts';

/** What runs do not say of themselves. */
export interface AssembleParts
  extends Pick<ReportModel, 'kind' | 'title'>,
    Partial<Pick<ReportModel, 'coverage' | 'marks' | 'mutants' | 'shown' | 'gate' | 'problems'>> {
  readonly source: string;
}

/** Makes a report of runs that are handed in one after the other. */
export class ReportAssembly {
  readonly incidents = new IncidentSums();
  private readonly context: AssemblyContext;
  private readonly givenSubject: string | undefined;
  private readonly sums: ReportSums;
  private readonly scenarios = new ScenarioSums();
  private readonly signatures = new SignatureSums();
  private readonly ran = new Map<string, Simulated>();
  private readonly declared = new Map<string, string>();

  /** `subject` is for a system that is not loaded, and so cannot describe itself. */
  constructor(context: AssemblyContext, subject?: string) {
    this.givenSubject = subject;
    this.context = context;
    this.sums = new ReportSums(new Map([...context.entries].map(([id, { title }]) => [id, title])));
  }

  /** `symptom` is the number that tells the failures of one signature apart. */
  add(run: ReportRun, classified?: LiteralFinding, symptom = 0): void {
    if (classified !== undefined) this.scenarios.classes.set(run.scenario, classified);
    const key = `${run.scenario} ${run.variant}`;
    const declared = this.declared.get(key) ?? declaredProperty(this.context, run);
    this.declared.set(key, declared);
    this.ran.set(`${run.system} ${run.profile}`, run);
    this.sums.add(run, declared);
    this.scenarios.add(run, run.verdict === 'failed' && run.expected && declared !== '');
    this.signatures.add(run, symptom);
  }

  /** Names a system in the subject, even if it gets no run. */
  concerns(system: string, profile: string): void {
    this.ran.set(`${system} ${profile}`, { system, profile });
  }

  subject(): string {
    return this.givenSubject ?? `Subject: ${subjectOf([...this.ran.values()])}`;
  }

  /** `detailOf` makes a run again and shows it in full; null where that cannot be done. */
  async model(parts: AssembleParts, detailOf: (run: ReportRun) => Promise<ReportDetail | null>): Promise<ReportModel> {
    const { runs, leftOut } = this.sums.rows();
    const incidents = this.incidents.all;
    const signatures = await withDetails(this.signatures.worstFirst(), detailOf, this.context.firedrill);
    return maskedData({
      format: 'firedrill-report',
      version: REPORT_VERSION,
      kind: parts.kind,
      subject: this.subject(),
      title: parts.title,
      made: this.context.origin(parts.source),
      totals: this.sums.totals(),
      groups: this.sums.groups(),
      runs,
      runsLeftOut: leftOut,
      signatures,
      shown: parts.shown ?? null,
      scenarios: this.scenarios.scenarios(this.context),
      ...(incidents.length > 0 && { incidents }),
      coverage: parts.coverage ?? null,
      marks: parts.marks ?? [],
      mutants: parts.mutants ?? [],
      runbookFindings: this.scenarios.findings(this.context),
      gate: parts.gate ?? null,
      problems: parts.problems ?? [],
    });
  }
}
