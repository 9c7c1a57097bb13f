export type ReportFormat = 'html' | 'junit' | 'markdown' | 'text' | 'github' | 'json' | 'perfetto' | 'shiviz';

export interface ReportOptions {
  readonly what: string;
  readonly format: ReportFormat;
  /** Null: stdout, or a file where that is a terminal; `-`: stdout in any case. */
  readonly out: string | null;
  /** Shows the file that was written. */
  readonly open?: boolean;
  /** Runs and explains the failures anew, whatever is stored of them. */
  readonly rerun?: boolean;
  /** Of a database; null: the newest. */
  readonly campaign: number | null;
  /** Of a database: the start of the span of nights, in ms since 1970. */
  readonly sinceMs?: number;
  /** File with a kill table to show beside; null: none. */
  readonly mutants: string | null;
  readonly reports: string;
}

/** Of a bundle, these formats are a bug report, which reads the command lines and settings from the project. */
export const mayBeBugReport = ({ format }: ReportOptions): boolean => format === 'text' || format === 'markdown';
