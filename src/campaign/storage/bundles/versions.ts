/** The exact versions of this process. */
export interface Versions {
  readonly firedrill: string;
  readonly node: string;
}
