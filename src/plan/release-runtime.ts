/** The folder in which the release has Node, binutils and firedrill's compiled C. The package has no such folder. */
export const RUNTIME = `${import.meta.dirname}/../../runtime`;
