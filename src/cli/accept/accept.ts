import { Accepted, todayInUtc } from '../../campaign/accepted.ts';
import { addWaiver } from '../../campaign/accepted-file.ts';
import { activeConfig } from '../../campaign/active-config.ts';
import { failureIn } from '../../campaign/bundles/accept.ts';
import { isDay, waiverText } from '../../campaign/waivers.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Engine } from '../engine.ts';
import { EXIT } from '../exit-codes.ts';
import type { CommandOutput } from '../terminal/output.ts';

export interface AcceptOptions {
  readonly bundle: string;
  readonly reason: string;
  readonly owner: string | undefined;
  readonly expires: string | undefined;
  readonly json: boolean;
}

export async function accept(options: AcceptOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const { bundle, reason, owner, expires, json } = options;
  if (expires !== undefined && (!isDay(expires) || expires < todayInUtc()))
    throw new UserError(`--expires ${expires} is not today or a later day`, 'write it as YYYY-MM-DD');
  const accepted = await Accepted.read(activeConfig()?.file);
  const { file } = accepted;
  const key = await failureIn(bundle, accepted, () => engine.runPlan());
  const waiver = { ...key, reason, ...(owner && { owner }), ...(expires && { expires }) };
  const added = addWaiver(file, waiver);
  if (json) out.stdout(`${JSON.stringify({ version: 1, file, added, waiver }, null, 2)}\n`);
  else out.stdout(`${added ? 'Accepted' : 'Updated'} in ${file}: ${waiverText(key)}\n`);
  if ((key.needs?.length ?? 0) > 1)
    out.stderr('The entry covers only runs with all of its `needs`. Remove those that the bug does not need.\n');
  return EXIT.expected;
}
