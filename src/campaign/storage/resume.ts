import { createHash } from 'node:crypto';
import { UserError } from '../../plan/user-error.ts';
import type { CampaignStore } from './database/campaign-store.ts';
import type { CampaignRecord, CampaignSpec } from './database/rows.ts';

/** The campaign's name on a queue: the same after a restart of its coordinator, another for every campaign. */
export function campaignName({ spec, startedMs }: CampaignRecord): string {
  const digest = createHash('sha256').update(JSON.stringify(spec)).update(String(startedMs)).digest('hex');
  return `campaign-${digest.slice(0, 16)}`;
}

/** What was asked for together with `--resume`; undefined: not asked for. */
export type Asked = { readonly [Key in keyof CampaignSpec]?: CampaignSpec[Key] | undefined };

/** The option that sets a field of the spec; the others are not asked for but found. */
const OPTIONS: readonly (readonly [field: keyof CampaignSpec, option: string])[] = [
  ['system', '--system'],
  ['scenarios', '--scenario'],
  ['variants', '--variant'],
  ['seedFrom', '--seeds'],
  ['seedTo', '--seeds'],
  ['runs', '--runs'],
  ['window', '--window'],
  ['strategy', '--strategy'],
  ['unrestricted', '--unrestricted'],
  ['profile', '--profile'],
];

/**
 * The newest campaign that can go on: one that was interrupted or killed or, with new time (`timed`), one that ends with
 * its time. Throws a `UserError` when there is none, when it was begun by another version (its runs could not be compared
 * with ours), or when an argument says something else than it did.
 */
export function resumable(
  store: CampaignStore,
  asked: Asked,
  versionsFor: (system: string) => Pick<CampaignSpec, 'firedrill' | 'node' | 'config'>,
  timed: boolean,
): CampaignRecord {
  const all = store
    .campaigns()
    .filter(({ spec }) => spec.prunedFrom === undefined)
    .filter(({ spec }) => spec.shards === undefined && (asked.shard === undefined || spec.shard === asked.shard));
  const endless = all.findLast(({ spec }) => spec.seedTo < 0);
  const open = all.findLast(({ state }) => state !== 'finished');
  const record = timed ? (endless ?? open) : open;
  if (record === undefined) {
    throw new UserError(
      `${store.path} has no campaign that could be resumed`,
      endless === undefined || endless.spec.runs !== undefined
        ? 'leave out --resume to begin one, or name its database with --db FILE'
        : `give campaign ${endless.id}, whose time is over, new time: --resume --for 30m`,
    );
  }
  for (const [field, usual] of OPTIONS) {
    const option = field === 'seedFrom' && asked.seedTo === undefined ? '--seed' : usual;
    const wanted = asked[field];
    if (wanted === undefined || JSON.stringify(wanted) === JSON.stringify(record.spec[field])) continue;
    throw new UserError(
      `campaign ${record.id} of ${store.path} was begun with another ${option} (${text(record.spec[field])}, not ${text(wanted)})`,
      `leave out ${option} to resume it, or leave out --resume to begin another campaign`,
    );
  }
  const own = versionsFor(record.spec.system);
  const isSameTool = record.spec.node === own.node && toolBuildOf(record.spec) === toolBuildOf(own);
  if (isSameTool && (record.spec.firedrill !== own.firedrill || record.spec.config !== own.config))
    throw new UserError(
      `${record.spec.system} has changed since campaign ${record.id} of ${store.path} began`,
      'restore its config, its programs and the files and folders that they read, or leave out --resume to begin another campaign',
    );
  for (const field of ['firedrill', 'node'] as const) {
    if (record.spec[field] === own[field]) continue;
    throw new UserError(
      `campaign ${record.id} of ${store.path} was begun with ${field} ${record.spec[field]}, this is ${own[field]}`,
      'resume it with the version that began it, or leave out --resume to begin another campaign',
    );
  }
  return record;
}

/** The version and build of firedrill, without the digests of the user's system that follow them. */
function toolBuildOf({ firedrill }: Pick<CampaignSpec, 'firedrill'>): string {
  return firedrill.replace(/(\+\w+)\..*/, '$1');
}

function text(value: CampaignSpec[keyof CampaignSpec]): string {
  return Array.isArray(value) ? value.join(' ') : String(value ?? 'none');
}
