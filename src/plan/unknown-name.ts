/** The problem of a name that stands for nothing. `src/cli/load-config.ts` looks for it in the lists of a file's errors. */
export const notKnown = (what: string, name: string): string => `${what} ${name} is not known`;
