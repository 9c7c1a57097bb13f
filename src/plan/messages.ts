/** Reduces a printed line to what stays the same between the runs of one bug, whatever logger has printed it. */
import { DATE_WORD } from './line-kinds.ts';
import { readableLine } from './log-line.ts';
import { withPlainMasks } from './secrets/masking.ts';

const UUID = /\b[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\b/gi;
/** klog puts the date behind the letter of the level. */
const KLOG_DATE = /^([IWEF])\d{4,8}(?= )/;
/** Such a number names the error, as in `errno=28` or `E1004`, and is the same in every run. */
const ERROR_NUMBER = /\b(?:[Cc]ode|errno|status|signal|os error)\W{1,3}\d{1,5}\b|\b[A-Z]{1,6}-?\d{3,6}\b/;
const WORD = new RegExp(`(${ERROR_NUMBER.source})|[A-Za-z\\d]+`, 'g');
/** Words that programs print at any bad end, and the names of the usual fields of a line. */
const COMMONPLACE =
  /^(.|fatal|panic|crit(ical)?|ftl|severe|err(or)?|exception|level|lvl|time|ts|msg|message|caller|pid|main|root|thread|in|go|exit(ing)?|abort(ed|ing)?|core|dumped|segmentation|fault|shutting|down|giving|up|stopping|sig[a-z]+)$/i;

/** All words are kept, also those in quotes and brackets. `#` replaces times, numbers, ids, secrets and names of hosts. */
export function messageOf(line: string, hostNames: readonly string[] = []): string {
  const varies = (word: string): boolean => /\d/.test(word) || DATE_WORD.test(word) || hostNames.includes(word);
  return readableLine(withPlainMasks(line))
    .replace(KLOG_DATE, '$1')
    .replace(UUID, '#')
    .replace(WORD, (word, errorNumber) => (errorNumber === undefined && varies(word) ? '#' : word))
    .replace(/(?<![\w#])-#/g, '#')
    .replace(/#(?:[-+:.,/\s]+#)+/g, '#')
    .replace(/\s+/g, ' ')
    .replace(/^ ?(\[?#\]? ?)*/, '')
    .trim();
}

/** Keeps less than {@link messageOf}: `#` also replaces what is in quotes, and printed objects and lists are cut off. */
export function withoutValues(error: string): string {
  return error
    .replace(/ (?:[[{](?!ERR_)|\+ actual).*/s, '')
    .replace(/"[^"]*"|(?<!\w)'[^']*'/g, '#')
    .replace(/[\w.@-]*\d[\w.@-]*/g, '#')
    .replace(/#(?:[\s,]+#)+/g, '#')
    .replace(/\s+/g, ' ');
}

/** Whether a message says more than that a program has stopped. */
export function saysWhy(message: string): boolean {
  return message.match(/[A-Za-z]+/g)?.some((word) => !COMMONPLACE.test(word)) === true;
}
