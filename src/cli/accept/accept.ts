import { activeConfig } from '../../campaign/active-config.ts';
import { Accepted, todayInUtc } from '../../campaign/known-failures/accepted.ts';
import { addAcceptedFailure } from '../../campaign/known-failures/accepted-file.ts';
import { accepts, entryText, isDay, withSignatureRead } from '../../campaign/known-failures/failure-key.ts';
import { withDigests } from '../../campaign/known-failures/identity/digests.ts';
import { sortOf } from '../../campaign/known-failures/identity/sort.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { withholdsText } from '../../plan/publishing/mode.ts';
import { UserError } from '../../plan/user-error.ts';
import { countText } from '../../report/explain/words.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { coverageLines, sortLines } from './coverage.ts';
import { failureIn } from './failure.ts';
import { compare, comparisonLines } from './others.ts';
import { type WitnessOptions, witnessFor, witnessLines } from './witness.ts';

export interface AcceptOptions extends WitnessOptions {
  readonly bundle: string;
  readonly reason: string;
  readonly owner: string | undefined;
  readonly expires: string | undefined;
  readonly db: string | undefined;
  readonly force: boolean;
  readonly json: boolean;
}

/** More faults than this are hardly all needed, so the bundle has not been shrunk. */
const FEW_FAULTS = 6;

const NEEDLESS =
  'The same failure comes without the crash points that this run has hit near it, so the accepted failure names none.';

const OTHERS = 'other failures of the search, which look like other bugs';

export async function accept(options: AcceptOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const { bundle, reason, owner, expires, db, force, json } = options;
  if (expires !== undefined && (!isDay(expires) || expires < todayInUtc()))
    throw new UserError(`--expires ${expires} is not today or a later day`, 'write it as YYYY-MM-DD');
  const accepted = await Accepted.read(activeConfig()?.file);
  const { file } = accepted;
  const chosen = await failureIn(bundle, accepted, engine);
  const { failure, others, faults = 0, hasNeedlessHits } = chosen;
  const ownSort = failure.isOfModel ? 'rule' : sortOf(withSignatureRead(failure.key));
  const found = await witnessFor(chosen, ownSort === 'symptom', options, out, engine);
  const witnessed = found !== undefined && 'key' in found ? found : undefined;
  const described = witnessed?.key ?? failure.key;
  // An older bundle names its failure with its messages.
  const key = withholdsText() ? withDigests(described) : described;
  const comparison = await compare(key, failure, bundle, db);
  const sort = witnessed === undefined ? ownSort : 'witness';
  // Failures that share a witness count as one, although their other lines differ.
  const isWide = witnessed === undefined && comparison.alsoCovered.length > 0;
  const covers = [
    ...coverageLines(witnessed?.key ?? failure.former?.withText?.key ?? key),
    ...(found === undefined ? [] : witnessLines(found)),
    ...sortLines(sort, withSignatureRead(key)),
  ];
  const shown = `${[...covers, ...(hasNeedlessHits ? [NEEDLESS] : []), ...comparisonLines(comparison)].join('\n')}\n`;
  if (json) out.stderr(shown);
  else out.stdout(shown);
  if (isWide && !force)
    throw new UserError(
      `the description of the failure is not specific, and was not written: it covers ${OTHERS}`,
      'give these failures different messages or functions; or add --force to accept all of that',
    );
  const entry = {
    ...key,
    ...(witnessed && { rate: witnessed.rate }),
    reason,
    ...(owner && { owner }),
    ...(expires && { expires }),
  };
  const added = addAcceptedFailure(file, entry);
  const document = { version: 1, file, added, waiver: entry, sort, covers, comparison, wide: isWide ? OTHERS : null };
  if (json) out.stdout(`${JSON.stringify(document, null, 2)}\n`);
  else out.stdout(`${added ? 'Accepted' : 'Updated'} in ${file}: ${entryText(key)}\n`);
  if (isWide) out.stderr(`firedrill: warning: the accepted failure is not specific: it covers ${OTHERS}\n`);
  if (faults > FEW_FAULTS && key.needs !== undefined && key.files === undefined)
    out.stderr(
      `This run has ${countText(faults, 'fault')}, so its description may miss most other runs of the bug. Accept a shrunk bundle instead.\n`,
    );
  const hasOlder = accepted.entries.some((each) => sortOf(each) === 'symptom' && accepts(each, failure));
  if (witnessed !== undefined && hasOlder)
    out.stderr(
      `${file} also has this failure without a witness. Remove that entry, so that other bugs count as new.\n`,
    );
  if (others > 0)
    out.stderr(`This run has ${countText(others, 'further failure')}. Each \`accept\` of its bundle adds one.\n`);
  return EXIT.expected;
}
