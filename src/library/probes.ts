/** What services may say about themselves. Outside a simulation these do nothing, and this file imports nothing. */

/** Marks a case that the tests must meet: `explore` fails when it was asked about and its fact never held in any run. */
export const sometimes: (name: string, fact?: boolean) => void = () => {};

/** Fails the run when `fact` is false. `detail` is shown as JSON. */
export const always: (name: string, fact: boolean, detail?: unknown) => void = () => {};

/**
 * Performs a client's operation and enters it into the run's `history`, input and output as JSON. One that throws has an
 * unknown outcome: it may take effect later, or never.
 */
export const operation: <Output>(input: unknown, perform: () => Promise<Output>) => Promise<Output> = (_, perform) =>
  perform();
