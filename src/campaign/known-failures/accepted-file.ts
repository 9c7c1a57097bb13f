/** Reads and extends `firedrill.accepted.yaml`. */

import { existsSync } from 'node:fs';
import { isSeq, parseDocument } from 'yaml';
import { z } from 'zod';
import { noteVersion, versionForNames } from '../../plan/former-names/wanted.ts';
import type { Diagnostic } from '../../plan/input/diagnostics.ts';
import { readText } from '../../plan/input/text.ts';
import { orCannotWrite, refuseOddPlace, writeUnmasked } from '../../plan/input/write-file.ts';
import { readForm } from '../../plan/input/yaml.ts';
import {
  ACCEPTED_FAILURE,
  type AcceptedFailure,
  entryText,
  type StoredEntry,
  withSignatureRead,
} from './failure-key.ts';
import { ONLY_A_SYMPTOM, sortOf, symptomRemedy } from './identity/sort.ts';

const WHAT = 'list of accepted failures';
/** Removing the last entry by hand leaves `waivers:` without a value. */
const ENTRIES = z.array(ACCEPTED_FAILURE.transform(withSignatureRead)).nullish();
const FORM = z.strictObject({ version: z.literal([1, 2]), waivers: ENTRIES });
const EMPTY = `# Known failures, which explore, the tests, fuzz and gate do not report as new.
# \`firedrill accept BUNDLE --reason TEXT\` adds one. Remove it when its bug is fixed.
version: 2
`;

export function readAcceptedFailures(file: string): AcceptedFailure[] {
  const { version, waivers } = readForm(readText(file, WHAT), file, FORM).value;
  if (waivers?.length) noteVersion(version);
  return waivers ?? [];
}

/** A warning for each entry whose runs are not judged. The file is a list of accepted failures, or a valid policy. */
export function symptomEntriesIn(file: string, isOfModel: (scenario: string) => boolean): Diagnostic[] {
  const { value, located } = readForm(readText(file, WHAT), file, z.object({ waivers: ENTRIES }));
  const problem = `the accepted failure ${ONLY_A_SYMPTOM}, so no search or gate passes with a run that it matches`;
  return (value.waivers ?? []).flatMap((entry, at) =>
    sortOf(entry) === 'symptom' && !isOfModel(entry.scenario)
      ? [located.at(['waivers', at], problem, symptomRemedy(entry))]
      : [],
  );
}

/** Keeps the user's comments. An entry for the same failure is updated, and then the result is false. */
export function addAcceptedFailure(file: string, entry: StoredEntry): boolean {
  refuseOddPlace(file, `the ${WHAT}`, 'remove it');
  const isThere = existsSync(file);
  const isSame = (other: AcceptedFailure): boolean =>
    other.scenario === entry.scenario && entryText(other) === entryText(entry);
  const at = (isThere ? readAcceptedFailures(file) : []).findIndex(isSame);
  const document = parseDocument(isThere ? readText(file, WHAT) : EMPTY);
  document.set('version', versionForNames());
  const list = document.get('waivers');
  if (!isSeq(list) || list.items.length === 0) document.set('waivers', document.createNode([entry]));
  else if (at < 0) list.add(document.createNode(entry));
  else {
    document.deleteIn(['waivers', at, 'expires']);
    for (const [name, value] of Object.entries(entry)) document.setIn(['waivers', at, name], value);
  }
  orCannotWrite(file, 'free or unlock the folder, and try again', () =>
    writeUnmasked(file, document.toString({ lineWidth: 0 })),
  );
  return at < 0;
}
