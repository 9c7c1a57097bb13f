/** A bug that a plan can have planted in a system (R27). The system sets `MUTANT_FIRED` when it first makes a difference. */
export interface PlantedBug {
  readonly id: string;
  /** What is planted, in one line. */
  readonly what: string;
  /** Where the bug is known from. */
  readonly source: string;
  /** The property that must fail. */
  readonly property: string;
  /** The guards that it takes away (guards.ts). */
  readonly without?: readonly string[];
  /** The scenario that exercises it, where random plans never do: its safe variant is what is hunted in. */
  readonly scenario?: string;
}

/** Makes the rows of a model's table of bugs, each of which lacks one of the model's rules. */
export const bugsOf =
  <Rule extends string>(model: string) =>
  <Lacking extends Rule>(
    id: string,
    rule: Lacking,
    property: string,
    source: string,
    what: string,
    scenario?: string,
  ) =>
    ({
      id: `${model}-${id}`,
      without: [rule],
      property,
      source,
      what,
      ...(scenario !== undefined && { scenario }),
    }) as const;
