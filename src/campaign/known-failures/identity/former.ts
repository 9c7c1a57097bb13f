/** Earlier versions named some failures differently. The entries that users have stored since then must still match. */

import { storedWordings } from '../../../plan/circumstance.ts';

export interface FormerNames<Failure> {
  readonly signature?: string | undefined;
  readonly circumstance?: string | undefined;
  /** Most keys now have a `message` in its place. */
  readonly detail?: string | undefined;
  /** The same crash at the place where it was thrown again. */
  readonly atWrapper?: Failure | undefined;
  /** The same crash or exit, named after a start script, a logger or a line of a usage text. */
  readonly misplaced?: Failure | undefined;
  /** The same failure with the whole paths of the sources that its lines name. */
  readonly withBuildFolders?: Failure | undefined;
}

interface Named<Failure> {
  readonly key: Pick<FormerNames<Failure>, 'circumstance' | 'detail'>;
  readonly former?: FormerNames<Failure>;
}

/** All values that an entry may have for a failure. */
export interface Identity {
  /** Further signatures, which an entry must have in full. */
  readonly aliases: readonly string[];
  readonly circumstances: readonly (string | undefined)[];
  readonly detail: string | undefined;
}

export function identitiesOf<Failure extends Named<Failure>>(failure: Failure): (Failure & Identity)[] {
  const former = failure.former ?? {};
  const own = {
    ...failure,
    aliases: former.signature === undefined ? [] : [former.signature],
    circumstances: [failure.key.circumstance, former.circumstance].flatMap((each) => each && storedWordings(each)),
    detail: failure.key.detail ?? former.detail,
  };
  return [
    own,
    ...[former.atWrapper, former.misplaced, former.withBuildFolders].flatMap((each) =>
      each === undefined ? [] : identitiesOf(each),
    ),
  ];
}
