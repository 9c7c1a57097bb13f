import type { Matcher } from 're2js';

/**
 * Fills a replacement as Go does: `$1`, `${1}`, `$name` and `${name}` stand for groups of the match (a name is as long as it can be,
 * an unknown one is empty), `$$` for a dollar.
 */
export function expandPattern(replacement: string, match: Matcher): string {
  return replacement.replace(/\$(?:(\$)|\{(\w+)\}|(\w+))/g, (_all, dollar, braced, bare) => {
    if (dollar !== undefined) return '$';
    const name: string = braced ?? bare;
    if (!/^\d+$/.test(name)) return name in match.namedGroups ? (match.group(name) ?? '') : '';
    return Number(name) <= match.groupCount() ? (match.group(Number(name)) ?? '') : '';
  });
}
