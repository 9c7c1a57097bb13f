/** What the maintainer of a program needs beside the steps of a failure, to repeat it without firedrill. */

import { hash } from 'node:crypto';
import { signatureOf } from '../../../campaign/known-failures/signature.ts';
import type { Launch, System } from '../../../engine/system.ts';
import { isExpected } from '../../../plan/expected.ts';
import { kindOfLine, levelOf, withoutTime } from '../../../plan/line-kinds.ts';
import { mainFinding } from '../../../plan/same-failure.ts';
import { masked, maskedData } from '../../../plan/secrets/masking.ts';
import type { Account } from '../../../report/account.ts';
import { eventsOf } from '../../../report/explain/events-of.ts';
import { failedRun, type Recorded } from '../../../report/explain/explain.ts';
import { cut } from '../../../report/explain/words.ts';
import { type Explanation, secondsText } from '../../../report/explanation.ts';
import type { ReportListing } from '../../../report/model.ts';
import { firstItem } from '../../../sim/invariant.ts';
import { SECOND } from '../../../sim/time.ts';
import { ABOUT_DATA, CRASH } from '../../../system/explain/printed-words.ts';
import { fileListing } from './file-listing.ts';
import { faultListing, requestListing } from './repeat-listings.ts';

/** With these limits, the report of five nodes fits into the 65,536 characters of an issue on GitHub. */
const [VERSION_LINES_MAX, WARNINGS_MAX, LAST_LINES, CRASH_LINES, LENGTH_MAX] = [4, 14, 4, 12, 240];
/** A log is quoted from so long before the first step. */
const LEAD_US = 2 * SECOND;
const VERSION = /version(=\w|\b\W{1,4}(v|go)?\d+\.\d+)| v?\d{1,2}\.\d+\.\d+( |$)/i;

interface Printed {
  readonly atUs: number;
  readonly text: string;
}

/** A bundle keeps so many of each node's last lines. */
const OUTPUT_LINES_MAX = 2_000;
const OUTPUT_LENGTH_MAX = 1_000;

/** Undefined for a run that did not fail. */
export function accountOf(
  system: System,
  recorded: Recorded,
  explanation: Explanation | null | undefined,
): Account | undefined {
  if (!explanation) return undefined;
  const { result } = recorded;
  const listings = listingsOf(system, recorded, explanation);
  const lineOf = ({ atUs, text }: Printed): string => `${secondsText(atUs)}  ${cut(masked(text), OUTPUT_LENGTH_MAX)}`;
  const output = Object.fromEntries(
    logsOf(system, recorded).map(({ name, lines }) => [name, lines.slice(-OUTPUT_LINES_MAX).map(lineOf)]),
  );
  return maskedData({
    explanation,
    signature: signatureOf(result),
    isExpected: isExpected(result),
    virtualUs: result.virtualUs,
    ...(listings && { listings, output }),
    ...(system.launches && { launchDigests: launchDigestsOf(system.launches(result.plan)) }),
  });
}

/** One digest covers all that a host is given. It is enough to notice a change, and too short to confirm a guess. */
export function launchDigestsOf(launches: readonly Launch[]): Record<string, string> {
  const byHost = [...Map.groupBy(launches, ({ host }) => host)];
  return Object.fromEntries(
    byHost.map(([host, own]) => [host, hash('sha256', own.map(({ digest }) => digest).join()).slice(0, 4)]),
  );
}

function logsOf(system: System, { result: { plan }, records }: Recorded): { name: string; lines: Printed[] }[] {
  const printed = eventsOf({ records }, 'print');
  return system.hosts(plan).flatMap(({ name, role }, index) => {
    const lines = printed.filter(({ host }) => host === index).map(({ atUs, event }) => ({ atUs, text: event.line }));
    return role === 'replica' ? [{ name, lines }] : [];
  });
}

/** Undefined for a built-in model, which has no programs. */
export function listingsOf(
  system: System,
  recorded: Recorded,
  explanation: Explanation | undefined,
): ReportListing[] | undefined {
  if (system.launches === undefined) return undefined;
  const logs = logsOf(system, recorded);
  const versions = firstOfEachKind(logs.flatMap(({ lines }) => lines.filter(({ text }) => VERSION.test(text))));
  const finding = mainFinding(system, recorded.result);
  const run = finding && failedRun(system, recorded, finding);
  const steps = explanation?.steps ?? [];
  const [fromUs, toUs] = [(steps[0]?.atUs ?? 0) - LEAD_US, steps.at(-1)?.atUs ?? recorded.result.virtualUs];
  const listings: ReportListing[] = [
    ...(run && explanation ? [faultListing(system, run, explanation)] : []),
    ...(run ? [requestListing(run, toUs), ...fileListing(run, steps)] : []),
    { title: 'Versions, as the programs print them', lines: versions.slice(0, VERSION_LINES_MAX).map(shortened) },
    {
      kind: 'binaries',
      title: 'Binaries and machine',
      lines: Object.entries(system.environment ?? {}).map((each) => each.join(' ')),
    },
    ...logs.map(({ name, lines }) => logListing(name, lines, fromUs, toUs)),
  ];
  return listings.filter(({ lines }) => lines.length > 0);
}

const shortened = ({ text }: Printed): string => cut(masked(withoutTime(text)), LENGTH_MAX);

function firstOfEachKind(lines: readonly Printed[]): Printed[] {
  return [...Map.groupBy(lines, ({ text }) => kindOfLine(text)).values()].map((same) => firstItem(same));
}

/** Each kind of error, the warnings and lines about the data in the time of the steps, the last lines, and the first crash. */
function logListing(host: string, lines: readonly Printed[], fromUs: number, toUs: number): ReportListing {
  const earlier = lines.filter(({ atUs }) => atUs <= toUs);
  const errors = earlier.filter(({ text }) => levelOf(text) === 'error');
  const kinds = firstOfEachKind([...earlier.filter(({ atUs }) => atUs >= fromUs), ...errors]);
  const warnings = ['error', 'warning'].flatMap((level) => kinds.filter(({ text }) => levelOf(text) === level));
  const crash = lines.findIndex(({ text }) => CRASH.test(text));
  const chosen = new Set([
    ...[...warnings, ...kinds.filter(({ text }) => ABOUT_DATA.test(text))].slice(0, WARNINGS_MAX),
    ...(crash < 0 ? [] : lines.slice(crash, crash + CRASH_LINES)),
    ...earlier.slice(-LAST_LINES),
  ]);
  return {
    host,
    title: `The log of ${host}: ${chosen.size} of ${lines.length} lines`,
    lines: lines.filter((line) => chosen.has(line)).map((line) => `${secondsText(line.atUs)}  ${shortened(line)}`),
  };
}
