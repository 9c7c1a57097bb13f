/** Sorts the lines that programs print, without knowing their loggers. */

const WORDS_MAX = 10;
export const DATE_WORD = /^(Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|UTC)$/;
const LEADING_TIME = /^.{0,30}?\d\d:\d\d:\d\d[\d.,:+Z-]*[\]"]?\s*/;

/** A level as a word, as glog's first letter, or as a letter before a bar. The first level in a line counts. */
const LEVEL =
  /\b(?:(fatal|panic|crit|critical|ftl|severe|error|err)|(warn|warning|wrn)|info|inf|debug|notice)\b|^(?:([EF])|(W)|I)\d{4} |\b(?:([EC])|(W)|[IND]) \| /i;

export const hasLevel = (line: string): boolean => LEVEL.test(line.slice(0, 120));

export function levelOf(line: string): 'error' | 'warning' | 'other' {
  const groups = LEVEL.exec(line.slice(0, 120));
  if (groups === null) return /^\S*(Error|Exception)\b/.test(line) ? 'error' : 'other';
  if (groups[1] ?? groups[3] ?? groups[5]) return 'error';
  return (groups[2] ?? groups[4] ?? groups[6]) ? 'warning' : 'other';
}

export const withoutTime = (line: string): string => line.replace(LEADING_TIME, '');

/** The first words of a line. Words with digits are left out, because they are times, counters and ids. */
export function kindOfLine(line: string): string {
  const words =
    line
      .slice(0, 400)
      .replace(/[\w-]*\d[\w-]*/g, ' ')
      .match(/[A-Za-z_]{2,}/g) ?? [];
  return words
    .filter((word) => !DATE_WORD.test(word))
    .slice(0, WORDS_MAX)
    .join(' ');
}
