import type { BinaryCoverage } from '../plan/own-code.ts';
import type { AlertRecord, CommandRecord } from '../plan/result.ts';
import type { ClientHistory } from './clients/history.ts';
import type { DrillView } from './drill-model.ts';
import type { Exercised } from './exercised.ts';
import type { Explanation } from './explanation.ts';
import type { Incident } from './incident-model.ts';
import type { MutantFate } from './mutant-table.ts';
import type { Nights } from './nights.ts';
import type { ReportRow } from './report-row.ts';
import type { PageLiteral, ScenarioPage } from './scenario-page.ts';
import type { OutputLine, TraceModel } from './trace-model.ts';
import type { TrendRow } from './trend.ts';

/** Version of {@link ReportModel} as `--format json` prints it (docs/reference/reports.md). A reader refuses any other. */
export const REPORT_VERSION = 1;

/**
 * Everything that a report shows, ready for any format: plain data, complete by itself. Times are virtual microseconds
 * from the start of a run, wall times excepted, whose names end in `wallMs`. -1 stands for none.
 */
export interface ReportModel {
  readonly format: 'firedrill-report';
  readonly version: typeof REPORT_VERSION;
  readonly kind: 'run' | 'bundle' | 'campaign' | 'gate';
  /** R30: the first sentence of every report. */
  readonly subject: string;
  /** What it is a report of, such as `campaign 3 of reports/campaigns.db`. */
  readonly title: string;
  readonly made: ReportOrigin;
  readonly totals: ReportTotals;
  /** Of a campaign or a gate: the work of all runs, and the errors of the runs without faults. Missing in reports of former releases. */
  readonly exercised?: Exercised & { readonly loggedErrors?: readonly LoggedLine[] };
  readonly firstRunErrors?: readonly string[];
  /** What the search for races has tried, noted and left out, in lines. Missing if it has not run. */
  readonly races?: readonly string[];
  /** Of a gate with an upgrade: how the two releases compare, in lines. */
  readonly upgrade?: readonly string[];
  /** Of a bundle of a user's programs: their versions, command lines, settings and logs. */
  readonly listings?: readonly ReportListing[];
  /** Scenario, variant and profile together, in the order of the scenarios; all runs count in them. */
  readonly groups: readonly ReportGroup[];
  /** Single runs, worst first; at most `RUN_ROWS_MAX` of them. */
  readonly runs: readonly ReportRun[];
  /** Runs of `totals` that have no row in `runs`; all of them ended no worse than the last row. */
  readonly runsLeftOut: number;
  /** Failures that look alike, worst first: undeclared before declared, then by number. */
  readonly signatures: readonly ReportSignature[];
  /** The run of a bundle that did not fail, in full; null in every other report. */
  readonly shown: ReportDetail | null;
  /** The scenarios that took part, by id. */
  readonly scenarios: readonly ReportScenario[];
  /** A few runs of each scenario in full. Missing in reports of former releases. */
  readonly incidents?: readonly ReportIncident[];
  /** What the runs have reached in the binaries of the user's services. */
  readonly binaries?: readonly BinaryCoverage[];
  readonly coverage: ReportCoverage | null;
  /** Marks by name; empty where none were counted. */
  readonly marks: readonly ReportMark[];
  /** Kill table; empty where no mutant was hunted. */
  readonly mutants: readonly MutantFate[];
  /** What rehearsing the runbooks has shown about their texts. */
  readonly runbookFindings: readonly RunbookFinding[];
  /** Only in the report of `firedrill drill`. */
  readonly drills?: readonly DrillView[];
  /** What the verdict of a campaign or a gate rests on. Missing in reports of former releases. */
  readonly rows?: readonly ReportRow[];
  /** What a gate decided; null in every other report. */
  readonly gate: ReportGate | null;
  /** Of a campaign. Missing in reports of former releases. */
  readonly conclusion?: Conclusion;
  /** The stored campaigns of the same system, the oldest first. */
  readonly trend?: readonly TrendRow[];
  /** Of a campaign that has earlier ones. */
  readonly nights?: Nights;
  /** What could not be had, in words; a reader must see them. */
  readonly problems: readonly string[];
  /** Those of a campaign's problems that keep it from passing. */
  readonly shortfalls?: readonly Shortfall[];
}

export interface Shortfall {
  readonly kind: 'stopped' | 'untested' | 'partial';
  readonly text: string;
}

/** The verdict of a campaign, by its stored runs and the failures that are accepted now. */
interface Conclusion {
  readonly exitCode: number;
  /** What keeps it from passing, apart from its failures. */
  readonly reasons: readonly string[];
  /** The clause that follows "passed" if the system has no client. Only a report with the config knows that. */
  readonly caveat?: string;
}

/** What a node has logged, or firedrill has noticed, in runs that passed. */
export interface LoggedLine {
  readonly kind: string;
  readonly line: string;
  readonly runs: number;
  readonly bundle: string | null;
}

export interface ReportListing {
  /** Only the listings that the text report looks for or shortens have one. Missing in reports of former releases. */
  readonly kind?: 'faults' | 'requests' | 'calls' | 'binaries';
  /** Of a log: the node that has printed it. */
  readonly host?: string;
  readonly title: string;
  readonly lines: readonly string[];
}

/** Single runs that a report lists. */
export const RUN_ROWS_MAX = 2_000;
/** Signatures that a report shows in full. */
export const DETAILS_MAX = 20;
/** Trace records around a failure that a report holds. */
export const DETAIL_EVENTS_MAX = 2_000;

export interface ReportOrigin {
  readonly firedrill: string;
  readonly node: string;
  /** The user's commit, or firedrill's own for a built-in model; `unknown` without git. For a gate, that of its attestation. */
  readonly commit: string;
  readonly dirty: boolean;
  /** File or database that was read. */
  readonly source: string;
}

export interface VerdictTotals {
  readonly runs: number;
  readonly passed: number;
  readonly failed: number;
  readonly inconclusive: number;
  /** Runs of any verdict that did not end as expected. */
  readonly unexpected: number;
}

export interface ReportTotals extends VerdictTotals {
  /** Runs by reason, for those that have one, by name. */
  readonly byReason: readonly (readonly [reason: string, runs: number])[];
  readonly events: number;
  readonly virtualUs: number;
}

/** All runs of one scenario in one variant and profile. */
export interface ReportGroup extends VerdictTotals {
  readonly scenario: string;
  readonly title: string;
  readonly variant: string;
  readonly profile: string;
  readonly seedFrom: number;
  readonly seedTo: number;
  /** Sum over its runs. */
  readonly wallMs: number;
  /** The property by which the variant is expected to fail; '' for one that must pass. */
  readonly declared: string;
  /** Shell line that makes the worst run of the group again. */
  readonly replay: string;
}

/** What every document says of a run. */
export interface RunOutline {
  /** Missing in documents of former releases. */
  readonly system?: string;
  readonly scenario: string;
  readonly variant: string;
  readonly profile: string;
  readonly seed: number;
  readonly verdict: string;
  readonly expected: boolean;
  readonly reason: string;
  readonly property: string;
  readonly traceHash: string;
  readonly events: number;
  readonly virtualUs: number;
  readonly wallMs: number;
  readonly alertToRecoveryUs: number;
  readonly bundle: string | null;
}

export interface ReportRun extends RunOutline {
  /** Unique in the report; usable in an address: `scenario-variant-profile-seed`, with the index in a campaign. */
  readonly id: string;
  /** The name of a run that the search has derived from others. Its seed does not give it again. */
  readonly derived?: string;
  /** It is the run without faults, with which a search begins. */
  readonly isBaseline?: boolean;
  /** Of a failed or lost run, else ''. */
  readonly signature: string;
  /** Why it ended so, in one line; '' for one that passed. */
  readonly explanation: string;
  readonly replay: string;
  /** Of a short run that a gate shows in the place of the one that it has found: the hash and the command of that one. */
  readonly cutFrom?: { readonly traceHash: string; readonly replay: string };
}

export interface ReportSignature {
  readonly signature: string;
  readonly property: string;
  readonly site: string;
  /** What it means when the property fails. */
  readonly meaning: string;
  readonly count: number;
  /** False where all its failures are declared by their scenarios. */
  readonly unexpected: boolean;
  /** Triage: known, with its note; accepted by a gate, with owner and reason. */
  readonly known: boolean;
  readonly note: string;
  readonly scenarios: readonly string[];
  /** The first seeds, ascending; at most 20. */
  readonly seeds: readonly number[];
  /** The name of its first run, if that is a derived one. Those are not among `seeds`. */
  readonly derived?: string;
  readonly bundle: string | null;
  readonly replay: string | null;
  readonly shrink: string | null;
  /** The first failure in full; null beyond the first `DETAILS_MAX` signatures or where it was not made again. */
  readonly detail: ReportDetail | null;
}

/** One run in full: what happened around its failure (or its end). */
export interface ReportDetail {
  readonly run: ReportRun;
  /** Absent for a run that did not fail, and in reports of former releases. */
  readonly explanation?: Explanation;
  /** Of a user's service: its code at the steps, and the statements that real servers got near them. */
  readonly excerpts?: readonly ReportExcerpt[];
  readonly statements?: readonly ReportStatement[];
  /** Of a cluster or of Linux programs: what the nodes printed near the steps, with all faults. */
  readonly output?: readonly OutputLine[];
  /** Of a run with a workload. Absent in the reports and recordings of former releases. */
  readonly history?: ClientHistory;
  /** Of a stored run: a sentence that says how the present build differs from its own. */
  readonly otherBuild?: string;
  readonly findings: readonly ReportFinding[];
  /** The window of the trace, at most `DETAIL_EVENTS_MAX` records, with whole-run figures of what lies outside. */
  readonly trace: TraceModel;
  readonly recordsBefore: number;
  readonly recordsAfter: number;
  /** Trace indexes of the records that led to the failure, ascending: the causal chain through messages and hosts. */
  readonly chain: readonly number[];
  readonly alerts: readonly AlertRecord[];
  readonly commands: readonly CommandRecord[];
  /** Logs of the replicas by op, around the lowest that differs, else around the op that the failure is about. */
  readonly logs: ReplicaLogs;
}

export interface ReportExcerpt {
  /** The number of the step, from 1. */
  readonly step: number;
  readonly file: string;
  readonly line: number;
  readonly firstLine: number;
  readonly lines: readonly string[];
}

/** A statement to a real server, at the time of its answer. */
export interface ReportStatement {
  readonly event: number;
  readonly atUs: number;
  readonly sentUs: number;
  /** The hosts of the server and of its client. */
  readonly host: number;
  readonly client: number;
  readonly session: number;
  readonly transaction?: number;
  readonly site: string;
  readonly text: string;
  readonly outcome: string;
  /** It has failed, was lost or waits for a lock. */
  readonly isTrouble: boolean;
}

interface ReportFinding {
  readonly property: string;
  readonly site: string;
  readonly atUs: number;
  /** One line with meaning, place and facts. */
  readonly text: string;
}

export interface ReplicaLogs {
  readonly hosts: readonly number[];
  /** Ascending ops; `entries` has one place per host, null where the replica applied none. */
  readonly rows: readonly { readonly op: number; readonly entries: readonly (LogEntry | null)[] }[];
  /** First op at which two replicas, or one before and after a restart, applied different entries; -1: none. */
  readonly firstDisagreement: number;
  /** Op that the reported finding names, where a replica applied it; -1: none. Missing in reports of former releases. */
  readonly findingOp?: number;
  /** Last op that a replica had applied when the run failed, or at its end; -1: none. Missing as above. */
  readonly lastOp?: number;
  readonly rowsLeftOut: number;
}

export interface LogEntry {
  readonly view: number;
  readonly client: number;
  readonly request: number;
  /** What it does, where entries name no client. */
  readonly what?: string;
  /** State hash after it, as hexadecimal digits. */
  readonly hash: string;
  readonly atUs: number;
  /** Another entry that this replica had applied under the same op, before a restart. */
  readonly before?: LogEntry;
}

export interface ReportIncident extends Incident {
  readonly run: ReportRun;
  readonly commands: readonly CommandRecord[];
}

export interface ReportScenario {
  readonly page: ScenarioPage;
  readonly mttrUs: number;
  /** Over all runs of the safe variant that recovered. */
  readonly recovery: ReportTiming;
}

/** Durations of many runs against a target. */
export interface ReportTiming {
  /** 0: no target. */
  readonly targetUs: number;
  /** Ascending; at most `SAMPLES_MAX`, evenly thinned. */
  readonly samplesUs: readonly number[];
  readonly count: number;
  readonly overTarget: number;
  /** Nearest rank; -1 without a sample. */
  readonly medianUs: number;
  readonly p95Us: number;
  readonly maxUs: number;
  /** Runs that have no such time: they did not recover, or nothing had to. */
  readonly without: number;
}

export const SAMPLES_MAX = 1_000;

export interface ReportCoverage {
  readonly features: number;
  /** How coverage grew: after so many runs so many features. */
  readonly points: readonly { readonly runs: number; readonly features: number }[];
}

export interface ReportMark {
  readonly mark: string;
  readonly runs: number;
  /** Reached in less than a thousandth of the runs, although random plans could. */
  readonly rare: boolean;
  /** Why random plans cannot reach it; '' where they can. */
  readonly onlyElsewhere: string;
  readonly scenarios: readonly string[];
}

/** A procedure that fails when it is followed to the letter. */
export interface RunbookFinding
  extends Pick<PageLiteral, 'title' | 'property' | 'meaning' | 'class' | 'shown' | 'standing' | 'judged'> {
  readonly scenario: string;
  /** Where it stands: document, section and lines. */
  readonly source: string;
  /** Rows of one system with the same instruction are one finding. Missing in reports of former releases. */
  readonly instruction?: string;
  /** Literal runs of this report, and how many of them failed by that property; 0 of 0 where none ran. */
  readonly runs: number;
  readonly failed: number;
}

interface ReportGate {
  readonly verdict: 'passed' | 'failed';
  readonly policy: string;
  readonly policySha256: string;
  /** The last line of the terminal. Missing in reports of former releases. */
  readonly closing?: string;
  /** Reports of former releases have these lines in the place of rows. */
  readonly basis?: readonly string[];
  /** In order of weight. */
  readonly reasons: readonly { readonly rule: string; readonly text: string; readonly replay: string | null }[];
}
