import { withoutTime } from '../../plan/line-kinds.ts';
import { quoted } from '../../plan/publishing/knowledge.ts';
import type { Cause } from '../../programs/supervisor/unit.ts';

const PATTERN_LENGTH_MAX = 80;

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');

/** The longest part of a message without a number, a quote or a secret. */
function lastingPart(message: string): string {
  const parts = withoutTime(quoted(message)).split(/<secret[^>]*>|\w*\d\w*|["\p{Cc}]/u);
  const words = parts.map((part) => part.replace(/^\W+|[\s:,=]+$/g, ''));
  const longest = words.reduce((one, other) => (other.length > one.length ? other : one));
  return (longest || quoted(message)).slice(0, PATTERN_LENGTH_MAX);
}

/** The line of a config that names this end. */
export function allowingLine(list: 'givesUp' | 'harmless', { names: [name = ''], isSilent }: Cause): string {
  const pattern = isSilent ? `${escaped(name)}$` : quoted(escaped(lastingPart(name)));
  return `logLines: { ${list}: [/${quoted(pattern) || '^$'}/] }`;
}
