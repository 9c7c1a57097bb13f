/** Earlier versions named some failures differently. The entries that users have stored since then must still match. */

import { readFacts, writeFacts } from '../finding-facts.ts';
import type { Finding } from '../result.ts';
import { formerFinding } from './findings.ts';

export interface FormerNames<Failure> {
  signature?: string | undefined;
  circumstance?: string | undefined;
  /** Most keys now have a `message` in its place. */
  detail?: string | undefined;
  /** The same crash at the place where it was thrown again. */
  atWrapper?: Failure | undefined;
  /** The same crash or exit, named after a start script, a logger or a line of a usage text. */
  misplaced?: Failure | undefined;
  /** The same failure with the whole paths of the sources that its lines name. */
  withBuildFolders?: Failure | undefined;
  /** The same failure with messages in the place of its digests. */
  withText?: Failure | undefined;
  /** All of the above, as a published finding carries them. */
  carried?: readonly Failure[] | undefined;
}

/** How today's release names a finding. */
interface Naming<Failure> {
  failureOf(finding: Finding): Failure;
  signatureOf(property: string, site: string): string;
  circumstanceOf(finding: Finding): string;
}

export function formerNamesOf<Failure>(finding: Finding, naming: Naming<Failure>): FormerNames<Failure> {
  const misplaced = formerFinding(finding);
  if (misplaced !== undefined) return { misplaced: naming.failureOf(misplaced) };
  const { wrapperSite, wrapperFunction = '', formerSite, formerCircumstance, formerPrinted } = readFacts(finding.args);
  const names: FormerNames<Failure> = {};
  if (formerSite !== undefined) names.signature = naming.signatureOf(finding.property, formerSite);
  if (finding.property === 'INV-WORKLOAD') names.circumstance = formerCircumstance;
  else if (formerPrinted !== undefined)
    names.circumstance = naming.circumstanceOf({ ...finding, args: writeFacts({ printed: formerPrinted }) });
  if (wrapperSite !== undefined) {
    const facts = { wrapperSite: undefined, wrapperFunction: undefined, function: wrapperFunction };
    names.atWrapper = naming.failureOf({
      ...finding,
      site: `crash at ${wrapperSite}`,
      args: writeFacts(facts, finding.args),
    });
  }
  return names;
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
    circumstances: [failure.key.circumstance, former.circumstance],
    detail: failure.key.detail ?? former.detail,
  };
  return [
    own,
    ...[
      former.atWrapper,
      former.misplaced,
      former.withBuildFolders,
      former.withText,
      ...(former.carried ?? []),
    ].flatMap((each) => (each === undefined ? [] : identitiesOf(each))),
  ];
}
