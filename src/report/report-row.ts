/** One row of a verdict, such as `Checked` or `Caveats`. rows.ts builds them. */
export interface ReportRow {
  readonly label: string;
  readonly items: readonly string[];
}
