/** What the first page of a report shows beside the model. */
import type { BriefStep, Step } from './explanation.ts';
import type { FailureDocument } from './failure.ts';
import type { ReportModel } from './model.ts';
import type { NightWords } from './nights.ts';
import type { RoundRow } from './round-table.ts';

export interface Verdict {
  readonly outcome: 'passed' | 'failed' | 'inconclusive';
  readonly heading: string;
  /** What keeps it from passing, apart from the failures that the report lists. */
  readonly reasons: readonly { readonly text: string; readonly replay: string | null }[];
}

export interface ListedFailure extends Omit<FailureDocument, 'explanation'> {
  /** The steps of models and of older files have their commands and their lines of code in `details`. */
  readonly steps: readonly (BriefStep & Partial<Pick<Step, 'details'>>)[];
  /** What stands below each step of the explanation. */
  readonly stepLines: readonly (readonly string[])[];
  /** Only a campaign or a gate knows whether a failure is new. */
  readonly status: 'new' | 'known' | 'accepted' | 'expected' | 'unexpected';
  /** The place of the failure in whose entry this one is listed, because they have one cause. */
  readonly sameCauseAs?: number;
}

/** The data of the HTML report. What it adds to the model is made for each page, so older reports get it too. */
export interface PageModel extends ReportModel {
  /** Null unless the report is of a campaign or a gate. */
  readonly verdict: Verdict | null;
  /** One for each signature, in their order. */
  readonly failures: readonly ListedFailure[];
  readonly nightWords?: NightWords;
  /** What the runs have exercised, in short and at length. */
  readonly tested: readonly string[];
  readonly counts: readonly string[];
  /** The lines of `tested` that limit a pass. They stand directly below the verdict. */
  readonly limits: readonly string[];
  readonly roundRows: readonly RoundRow[];
  /** The name that people know for each group, in their order. */
  readonly groupNames: readonly string[];
}
