import type { AcceptedCount } from '../../campaign/known-failures/accepted.ts';
import type { TriagedSignature } from '../../campaign/known-failures/triage.ts';
import type { CampaignEnd } from '../../campaign/search/coordinator.ts';
import { type RareMark, rareMarks } from '../../campaign/search/rare-marks.ts';
import type { CampaignRecord } from '../../campaign/storage/database/rows.ts';
import { systemOfRandomId } from '../../cluster/registry/random-id.ts';
import { EXIT, worstExit } from '../../plan/exit-codes.ts';
import type { Exercised } from '../../report/exercised.ts';
import type { AccountJson } from '../../report/failure.ts';
import type { LoggedLine } from '../../report/model.ts';
import type { ReportRow } from '../../report/report-row.ts';
import { type Bound, boundOf } from '../../report/rows.ts';
import { subjectOf } from '../../report/subject.ts';
import type { ScenarioEntry } from '../../scenarios/selection/scenario-source.ts';
import type { RaceSearch } from '../../system/results.ts';
import type { FurtherWork } from '../investigate/investigation.ts';
import type { Shrinkage } from '../runner/handed-over.ts';
import type { CampaignSummary, OddRun } from '../totals/campaign-summary.ts';
import type { Reason } from '../verdict/rules.ts';
import type { SessionFigures } from './meter.ts';

/** A signature with what is needed to look at its first failure. */
export type ReportedSignature = TriagedSignature & {
  /** False where all its failures are declared by their scenarios, or accepted. */
  readonly unexpected: boolean;
  /** The name of the first run, if no seed gives it. `firstSeed` is then only the seed of its random choices. */
  readonly firstRun?: string;
  readonly headline?: string | undefined;
  /** Of an unexpected failure, in the output of `--json`. */
  readonly account?: AccountJson;
  readonly bundle: string | null;
  readonly replay: string | null;
  readonly shrink: string | null;
  /** The command that makes the bundle's recording, if that is missing. */
  readonly record?: string;
  /** With this, `bundle`, `headline` and the commands are those of the shrunk run. `original` is the bundle of the first one. */
  readonly shrunk?: Shrinkage & { readonly original: string | null };
  /** The work that did not fit into its share of the time, the command that does all of it, and the time that this may take. */
  readonly putOff?: { readonly work: readonly FurtherWork[]; readonly command: string; readonly minutes?: number };
  /** In the JSON, for an unexpected failure: the number of its entry, from 1. Failures with one cause have the same. */
  readonly entry?: number;
  /** Failures with this signature and another message, stack or exit code. `count` includes their runs. */
  readonly otherSymptoms?: readonly ReportedSignature[];
};

/** One entry for each symptom, with the count of its own runs. */
export const listedFailures = (signatures: readonly ReportedSignature[]): ReportedSignature[] =>
  signatures.flatMap(({ otherSymptoms = [], ...first }) => [
    { ...first, count: otherSymptoms.reduce((left, { count }) => left - count, first.count) },
    ...otherSymptoms,
  ]);

/** A crashed, hung or nondeterministic run, with the line that makes it again. */
export interface ReportedOdd extends OddRun {
  readonly again: string | null;
}

/** The one JSON document of `firedrill fuzz`, and what its text is made from. Wall times stand in `session` only. */
export interface FuzzReport extends Pick<CampaignEnd, 'owed' | 'unjudged' | 'unfinished'> {
  readonly subject: string;
  readonly campaign: {
    readonly id: number;
    readonly db: string;
    readonly state: 'finished' | 'interrupted';
    readonly engine: string;
    readonly jobs: number;
  } & Omit<CampaignRecord['spec'], 'campaignSeed'>;
  readonly summary: CampaignSummary;
  readonly features: number;
  readonly exercised?: Exercised & { readonly loggedErrors?: readonly LoggedLine[] };
  /** Bundles of passed runs of this session in which a crash was excused. Absent if there are none. */
  readonly excusedBundles?: readonly string[];
  /** Present if the search for races has run in this session. */
  readonly races?: RaceSearch;
  /** The errors of the system's run without faults. */
  readonly firstRunErrors: readonly string[];
  /** Why the campaign proves nothing, however its runs ended; '' if there is no such reason. */
  readonly nothingTested: string;
  /** `--fail-fast` has ended it early. */
  readonly failedFast?: boolean | undefined;
  readonly bound: Bound | null;
  readonly signatures: readonly ReportedSignature[];
  readonly lost: readonly ReportedOdd[];
  readonly nondeterministic: readonly ReportedOdd[];
  /** The entries of `firedrill.accepted.yaml` for this campaign, and what the terminal says about them. */
  readonly accepted: { readonly counts: readonly AcceptedCount[]; readonly lines: readonly string[] };
  readonly rareMarks: readonly RareMark[];
  readonly session: SessionFigures & { readonly runsPerSecond: number; readonly eventsPerSecond: number };
  readonly problems: readonly string[];
  /** What the verdict rests on. */
  readonly rows: readonly ReportRow[];
  /** What keeps it from passing, by the rules that also judge a gate. */
  readonly reasons: readonly Reason[];
  readonly exitCode: number;
}

/** What a report says beside the stored runs. */
export interface Ending
  extends Pick<FuzzReport['campaign'], 'state' | 'engine' | 'jobs'>,
    Pick<CampaignEnd, 'owed' | 'unjudged' | 'unfinished' | 'mayHang'>,
    Partial<Pick<FuzzReport, 'races' | 'nothingTested' | 'excusedBundles' | 'failedFast'>> {
  readonly session: SessionFigures;
}

export interface ReportParts
  extends Ending,
    Pick<FuzzReport, 'summary' | 'features' | 'signatures' | 'lost' | 'nondeterministic' | 'problems'>,
    Pick<FuzzReport, 'rows' | 'reasons' | 'exitCode'>,
    Partial<Pick<FuzzReport, 'accepted' | 'exercised' | 'firstRunErrors'>> {
  readonly record: CampaignRecord;
  readonly db: string;
  readonly scenarios: readonly ScenarioEntry[];
}

export function fuzzReport(parts: ReportParts): FuzzReport {
  const { record, summary, session, problems, exercised, races, firstRunErrors = [], excusedBundles = [] } = parts;
  const { rows, reasons, exitCode } = parts;
  const { campaignSeed: _, config: _digest, firstRun: _shownApart, untested: _inNothingTested, ...spec } = record.spec;
  const seconds = Math.max(1, session.wallMs) / 1_000;
  const marks = systemOfRandomId(spec.scenarios[0] ?? '')?.marks ?? [];
  return {
    subject: subjectOf([spec]),
    campaign: { id: record.id, db: parts.db, state: parts.state, engine: parts.engine, jobs: parts.jobs, ...spec },
    summary,
    features: parts.features,
    ...(exercised && { exercised }),
    ...(excusedBundles.length > 0 && { excusedBundles }),
    ...(races && { races }),
    firstRunErrors,
    nothingTested: reasons.find(({ rule }) => rule === 'no-work' || rule === 'no-verdict')?.text ?? '',
    ...(parts.owed && { owed: parts.owed }),
    ...(parts.unjudged && { unjudged: parts.unjudged }),
    ...(parts.unfinished && { unfinished: parts.unfinished }),
    ...(parts.failedFast && { failedFast: true }),
    bound: boundOf(summary),
    signatures: parts.signatures,
    lost: parts.lost,
    nondeterministic: parts.nondeterministic,
    accepted: parts.accepted ?? { counts: [], lines: [] },
    rareMarks: rareMarks(marks, summary.runs, summary.marks, parts.scenarios),
    session: { ...session, runsPerSecond: session.runs / seconds, eventsPerSecond: session.events / seconds },
    problems,
    rows,
    reasons,
    exitCode: problems.length === 0 ? exitCode : worstExit([exitCode, EXIT.usage]),
  };
}
