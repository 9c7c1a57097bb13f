import type { Outside } from '../outside.ts';

/** The parameter of the function that `src/programs/node/realm/realm.ts` wraps around the bundle of this folder. */
declare const $outside: Outside;

export const outside: Outside = $outside;
