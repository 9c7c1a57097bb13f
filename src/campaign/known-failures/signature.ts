import { publishedText } from '../../plan/publishing/text.ts';
import type { RunResult } from '../../plan/result.ts';

/** What of a result a signature is made of. */
export type Signed = Pick<RunResult, 'verdict' | 'reason' | 'property' | 'findings' | 'pending'>;

/** Longer first lines are cut: a signature is read in tables. */
const LINE_CHARACTERS_MAX = 160;

const BETWEEN = ' @ ';

/** A property, and the place that found it violated. Files and tables have it as one text. */
export interface Signature {
  readonly property: string;
  readonly site: string;
}

export function failureSignature(property: string, site: string): string {
  return property + BETWEEN + site;
}

/** The one reader of a stored signature. Both parts are '' for that of a run that crashed or hung. */
export function readSignature(stored: string): Signature {
  const at = stored.indexOf(BETWEEN);
  return at < 0
    ? { property: '', site: '' }
    : { property: stored.slice(0, at), site: stored.slice(at + BETWEEN.length) };
}

/** Whether a site or signature that somebody wrote down means this one: `not-converged` means `not-converged:no-view`, too. */
export function covers(written: string, found: string): boolean {
  return found === written || found.startsWith(`${written}:`);
}

/** Where the property that `result.property` names was found violated; '' when none was. */
export function siteOf({ property, findings }: Pick<RunResult, 'property' | 'findings'>): string {
  return findings.find((finding) => finding.property === property)?.site ?? '';
}

/**
 * What failures of one cause have in common: property and site; for a crashed or hung run the reason and the first line
 * of what was said last, without what differs from machine to machine. '' for a run that is neither.
 */
export function signatureOf(result: Signed): string {
  if (result.verdict === 'failed') return failureSignature(result.property, siteOf(result));
  if (result.reason !== 'crashed' && result.reason !== 'hung') return '';
  return `${result.reason}: ${publishedText(firstLine(result.pending))}`;
}

/** Folders go, the file's name stays; numbers go, except the exit code. */
function firstLine(text: string): string {
  const line = text.trim().split('\n', 1)[0] ?? '';
  const placeless = line.replace(/(?:file:\/\/)?(?:\/[^\s/:()]+)+\//g, '');
  const timeless = placeless.replace(/(?<!code )\b(?:0x[0-9a-f]+|\d+(?:\.\d+)?)\b/gi, '#');
  return timeless.slice(0, LINE_CHARACTERS_MAX);
}
