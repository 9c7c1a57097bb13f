/** The command lines and settings in a bug report. No stored file has them, so they come from the project as it is now. */

import { readIntact } from '../../campaign/storage/bundles/bundle.ts';
import type { Launch } from '../../engine/system.ts';
import { addedSystemOf } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { shellWord } from '../../plan/shell-word.ts';
import { unlessUserError } from '../../plan/user-error.ts';
import { launchDigestsOf } from '../../replicated/explain/listings/account.ts';
import { isAccount } from '../../report/account.ts';
import { cut } from '../../report/explain/words.ts';
import type { ReportListing, ReportModel } from '../../report/model.ts';

const LENGTH_MAX = 240;

const GONE =
  'This report has no command lines and settings, because a bundle does not keep them. Make it in the project, with its config and programs, to add them.';
const UNKNOWN =
  'The command lines and settings are the present ones. The bundle does not show whether its run had the same.';

function commandLines({ host, words, variables, files }: Launch): string[] {
  const assignments = variables.map(([name, value]) => `${name}=${shellWord(value)}`);
  const hidden = files.filter(({ text }) => text === null).map(({ path }) => path);
  return [
    `${host}$ ${[...assignments, ...words.map(shellWord)].join(' ')}`,
    ...(hidden.length === 0 ? [] : [cut(`# Given files that are not shown: ${hidden.join(', ')}`, LENGTH_MAX)]),
  ];
}

function listingsOf(launches: readonly Launch[]): ReportListing[] {
  const files = launches.flatMap(({ host, files }) => files.map((file) => ({ host, ...file })));
  const ofFiles = [...Map.groupBy(files, ({ path, text }) => `${path} ${text}`).values()].map((same) => ({
    title: `${same[0]!.path} on ${same.map(({ host }) => host).join(', ')}`,
    lines: same[0]!.text?.trim().split('\n') ?? [],
  }));
  return [{ title: 'Command lines, as the config gives them', lines: launches.flatMap(commandLines) }, ...ofFiles];
}

function changesSince(account: unknown, launches: readonly Launch[]): string[] {
  const stored = isAccount(account) ? account.launchDigests : undefined;
  if (stored === undefined) return [UNKNOWN];
  const present = launchDigestsOf(launches);
  const changed = Object.keys({ ...stored, ...present }).filter((host) => stored[host] !== present[host]);
  if (changed.length === 0) return [];
  return [
    `The command lines or settings of ${changed.join(', ')} have changed since the run. This report shows the present ones.`,
  ];
}

/** `path` is that of the model's bundle, or undefined for a model that was read from JSON. */
export function withLaunches(model: ReportModel, path: string | undefined): ReportModel {
  const { listings, problems } = model;
  if (listings === undefined || model.signatures.length === 0) return model;
  const content = path === undefined ? {} : readIntact(path).content;
  const plan = content['plan'] as RunPlan | undefined;
  const system = plan && addedSystemOf(plan);
  const launches = unlessUserError(() => system?.launches?.(plan!), undefined);
  if (launches === undefined) return { ...model, problems: [...problems, GONE] };
  const own = maskedData(listingsOf(launches)).filter(({ lines }) => lines.length > 0);
  const firstLog = listings.findIndex(({ host }) => host !== undefined);
  return {
    ...model,
    listings: listings.toSpliced(firstLog < 0 ? listings.length : firstLog, 0, ...own),
    problems: [...problems, ...changesSince(content['account'], launches)],
  };
}
