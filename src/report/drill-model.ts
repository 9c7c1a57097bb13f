/** A drill in words, for the terminal and for reports. All texts are ready to print. */
export interface DrillView {
  readonly scenario: string;
  readonly title: string;
  /** How far the drill got. */
  readonly extent: string;
  readonly steps: readonly {
    readonly id: string;
    readonly script: string;
    readonly role: string;
    readonly runs: number;
    readonly dangerousWhen: string;
  }[];
  /** Harm comes before failures to recover. */
  readonly dangers: readonly {
    readonly step: string;
    readonly text: string;
    readonly counterexample: string;
    /** What the operator types in the counterexample. */
    readonly typed: string;
    /** '' where there is no bundle. */
    readonly replay: string;
  }[];
  /** About runs in which firedrill itself failed; '' without any. */
  readonly lost: string;
}
