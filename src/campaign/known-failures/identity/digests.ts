/**
 * Keys are published, so they have digests in the place of messages and of lines of code. A published finding lacks the
 * texts from which its key follows. It therefore carries that key, for merges and resumed campaigns.
 */

import { readPrinted, writePrinted } from '../../../plan/circumstance.ts';
import { readFacts } from '../../../plan/finding-facts.ts';
import { identitiesOf } from '../../../plan/former-names/identities.ts';
import { messageDigest } from '../../../plan/message-digest.ts';
import { hasWithheld } from '../../../plan/publishing/text.ts';
import type { Finding } from '../../../plan/result.ts';
import { withoutSourceLine } from '../../../plan/secrets/source-lines.ts';
import { digestedSign } from '../../../plan/signs.ts';
import type { Origin } from './origin.ts';

/** The parts of a key that quote a program. */
interface Quoting {
  readonly code?: string | undefined;
  readonly detail?: string | undefined;
  readonly message?: string | undefined;
  readonly lines?: readonly string[] | undefined;
  readonly circumstance?: string | undefined;
  readonly witness?: readonly string[] | undefined;
}

interface Named<Key> {
  readonly key: Key;
  readonly exact: string;
  readonly origin?: Origin;
  readonly former?: Pick<Quoting, 'detail' | 'circumstance'> & { readonly signature?: string | undefined };
}

export function digestedCircumstance(circumstance: string): string {
  const printed = readPrinted(circumstance);
  return printed === undefined ? circumstance : writePrinted(messageDigest(printed));
}

export function withDigests<Key extends Quoting>(key: Key): Key {
  const { detail, message, lines, circumstance, witness } = key;
  return {
    ...withoutSourceLine(key),
    ...(detail && { detail: messageDigest(detail) }),
    ...(message && { message: messageDigest(message) }),
    ...(lines && { lines: lines.map(messageDigest) }),
    ...(circumstance && { circumstance: digestedCircumstance(circumstance) }),
    ...(witness && { witness: witness.map(digestedSign) }),
  };
}

/** The fact `keyDigests`: the present name of a failure, and then its former ones. */
export function keyDigestsOf(failure: Named<Quoting>): string {
  const names = identitiesOf(failure).map(
    ({ key, exact, origin, former: { signature, detail, circumstance } = {} }) => {
      const former = withDigests({ signature, detail, circumstance });
      return JSON.stringify({ key: withDigests(key), exact, origin: origin && withDigests(origin), former });
    },
  );
  return `[${[...new Set(names)].join(',')}]`;
}

/** Empty for a finding that has all its texts. */
export function namesCarriedBy<Key>({ args }: Finding): Named<Key>[] {
  const { keyDigests, signDigests: _, ...facts } = readFacts(args);
  return keyDigests !== undefined && hasWithheld(JSON.stringify(facts)) ? JSON.parse(keyDigests) : [];
}
