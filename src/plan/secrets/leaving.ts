/**
 * The last step of every text that is written to a file or a database, or printed. It masks the known secrets, and the
 * values of the settings that programs have read. test/tidy/outputs.ts lists the exceptions.
 */
import { attempt } from '../attempt.ts';
import { hasSecrets, MASK, masked, maskedData, maskedDocument, maskedExcept, withChangedTexts } from './masking.ts';
import { hasSettings, maskedSettings, NAMING_FIELD } from './quotes.ts';

const MARKUP = /^<(\?xml|!doctype)/i;
/** A page's code is ours, and its data was masked before it was packed. */
const CODE = /(<script\b.*?<\/script>|<style\b.*?<\/style>)/s;

const isPlan = (value: object): boolean => 'faults' in value && 'seed' in value && 'cluster' in value;

/** A gate finds its required runs and its accepted failures by these fields, which only repeat a plan. */
const NAMES_OF_PLAN: readonly string[] = ['scenario', 'variant', 'profile'];

const isOfPlan = (part: unknown, key: string): boolean =>
  typeof part === 'string' ? NAMES_OF_PLAN.includes(key) : isPlan(Object(part));

/** A later command compares these with what it finds. They are no output of a program. */
const COMPARED_FIELD = /^(builds|commit|config|digest|environment|id|measured|project|reached|sites|system)$/;

/** For plain data. Whoever adds a checksum calls this first, so that nothing is left to change. */
export function withoutSettings<Value>(value: Value): Value {
  const stays = (part: unknown, key: string): boolean =>
    isOfPlan(part, key) || NAMING_FIELD.test(key) || COMPARED_FIELD.test(key);
  return hasSettings() ? withChangedTexts(value, maskedSettings, stays) : value;
}

const parsed = (text: string): object | null => (/^[{[]/.test(text) ? attempt(() => JSON.parse(text), null) : null);

function textWithoutSettings(text: string): string {
  if (!hasSettings()) return text;
  const content = parsed(text);
  if (content === null) {
    const lines = text.split('\n');
    if (lines.length > 1 && parsed(lines[0]!) !== null) return lines.map(textWithoutSettings).join('\n');
    // A single word is a name that a database looks up.
    return /\s/.test(text) ? maskedSettings(text) : text;
  }
  const safe = withoutSettings(content);
  if (JSON.stringify(safe) === JSON.stringify(content)) return text;
  return JSON.stringify(safe, null, /^.\n( +)/.exec(text)?.[1]) + (text.endsWith('\n') ? '\n' : '');
}

/** For a text that need not give a run again. JSON stays valid. */
export const leavingText = (text: string): string => textWithoutSettings(maskedDocument(text));

/** A plan must stay as it is, or it would give another run. */
export function maskedBesidePlan<Content extends object>(content: Content): Content {
  if (isPlan(content)) return content;
  return { ...withoutSettings(maskedData(content)), ...('plan' in content && { plan: content.plan }) };
}

function maskedMarkup(text: string): string {
  // A setting is found by its letters alone, so its mask must not reach over a tag or out of an attribute.
  const safe = (part: string): string =>
    hasSettings() ? masked(part).replace(/<secret:[\w.-]*>|[^<>"]+/g, maskedSettings) : masked(part);
  const escaped = (part: string): string => safe(part).replace(MASK, (mask) => `&lt;${mask.slice(1, -1)}&gt;`);
  return text
    .split(CODE)
    .map((part, at) => (at % 2 === 0 ? escaped(part) : part))
    .join('');
}

/** The text without secrets. JSON, XML and HTML stay valid. */
export function leaving(text: string): string {
  if (!hasSecrets() && !hasSettings()) return text;
  return MARKUP.test(text) ? maskedMarkup(text) : textWithoutSettings(withoutSecrets(text));
}

function withoutSecrets(text: string): string {
  const safe = maskedDocument(text);
  const content: object | null = safe !== text && text.startsWith('{') ? attempt(() => JSON.parse(text), null) : null;
  if (content === null) return safe;
  const kept = maskedBesidePlan(content);
  if (JSON.stringify(kept) === JSON.stringify(content)) return text;
  return 'plan' in content ? `${JSON.stringify(kept, null, 1)}\n` : safe;
}

/** For data with plans at any depth. */
export const maskedBesidePlans = <Content>(content: Content): Content =>
  withoutSettings(maskedExcept(content, isOfPlan));

/** For results that are compressed with their plans. Their worker has masked them, but this process may know more secrets. */
export function leavingJson(content: object): string {
  const json = JSON.stringify(content);
  return masked(json) === json && !hasSettings() ? json : JSON.stringify(maskedBesidePlans(content));
}

/** Searches the final text of a file for every known secret, in all its encodings. Returns the masks of those that it has. */
function secretsLeftIn(text: string): string[] {
  if (!hasSecrets()) return [];
  const parts = MARKUP.test(text) ? text.split(CODE).filter((_, at) => at % 2 === 0) : [text];
  const withoutMasks = parts.join('').replace(MASK, '');
  return [...new Set(maskedDocument(withoutMasks).match(MASK))];
}

/** A plan cannot be masked, so the user is told if a text of this file still has a secret. Returns whether it has. */
export function warnOfSecrets(path: string, text: string): boolean {
  const left = secretsLeftIn(text);
  if (left.length > 0)
    process.stderr.write(
      `warning: do not publish ${JSON.stringify(path)}: it has the value of ${left.join(', ')}. A plan is stored as it is, so keep secrets out of scenarios and \`settings\`.\n`,
    );
  return left.length > 0;
}
