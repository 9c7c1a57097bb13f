/** The words of a runbook that its reader is meant to replace. */
import { parseScript } from '../../platform/shell/syntax/parse.ts';
import { nodesOf } from '../../platform/shell/syntax/walk.ts';

/** By name, as `--set` gives them. */
export type Values = ReadonlyMap<string, string>;

/** `<pod name>`, `{{ pod }}`, `{{ $labels.pod }}`, and as a whole word `{pod}` or `[pod-name]`. */
const PLACEHOLDER =
  /(?<![<\\]|\?P?)<([A-Za-z](?:[\w ./:|@+,-]*\w)?)>|\{\{ *(?:\$labels\.)?(?!(?:end|else)\b)([A-Za-z][\w-]*) *\}\}|(?<=[\s/=])[{[]([A-Za-z]{2}[\w-]*)[\]}](?=[\s/]|$)/g;
/** What kubectl and ps print, and runbooks therefore search for. */
const PRINTED = /^(?:none|unknown|unset|nil|defunct)$/;

const keyOf = (name: string): string => name.toLowerCase().replace(/[ _]/g, '-');

/** `<pod name>`, `<POD_NAME>` and `$POD_NAME` all take the value of `pod-name`. */
export function givenValue(values: Values, name: string): string | undefined {
  return [...values].findLast(([key]) => keyOf(key) === keyOf(name))?.[1];
}

/** Puts in the values. A placeholder without one becomes a plain word, so that the rest can still be parsed. */
export function fill(
  text: string,
  values: Values,
  standIn?: (name: string) => string,
): { text: string; unfilled: string[] } {
  const unfilled: string[] = [];
  // `[PID]` within SQL may as well be a pattern or an index, so it counts only where it has a value.
  const bracketed = text.replace(/(?<![\w\]])\[([A-Za-z][\w-]+)\]/g, (whole, name) =>
    /^[A-Z_-]+$|[_-]\w\w/.test(name) ? (givenValue(values, name) ?? whole) : whole,
  );
  const filled = bracketed.replace(PLACEHOLDER, (whole, angled, doubled, single, at: number) => {
    const name: string = angled ?? doubled ?? single;
    const value = givenValue(values, name);
    if (value !== undefined) return value;
    const before = bracketed.slice(bracketed.lastIndexOf('\n', at) + 1, at);
    // In quotes, single brackets belong to jq, awk or a pattern.
    const isCode = single !== undefined && /['"]/.test(before.replace(/'[^']*'|"[^"]*"/g, ''));
    const isComment = /(?:^|\s)#/.test(before.replace(/'[^']*(?:'|$)|"[^"]*(?:"|$)/g, ''));
    if (isCode || isComment || PRINTED.test(name) || text.includes(`</${name.split(' ')[0]}>`)) return whole;
    if (standIn !== undefined) return standIn(name);
    unfilled.push(whole);
    return 'PLACEHOLDER';
  });
  // An ellipsis stands for arguments that the author has left out.
  if (/\s\.\.\.(?:\s|$)/.test(filled.replace(/'[^']*'|"[^"]*"|\s#.*/g, ''))) unfilled.push('...');
  return { text: filled, unfilled };
}

/** Bash computes these when they are read. */
const COMPUTED = /^(?:RANDOM|SECONDS|LINENO|EPOCH\w+|BASH\w*|PIPESTATUS|FUNCNAME|E?UID|PPID|HOSTNAME|REPLY|OPT\w+|_)$/;

/** The variables that a command reads without setting them itself, giving them a default or testing for them. */
export function variablesNeeded(text: string): string[] {
  const nodes = nodesOf(parseScript(text).statements).map(([node]) => node);
  if (nodes[0]?.kind === 'function') return [];
  const names = nodes.flatMap((node) =>
    node.kind === 'parameter' && /^[A-Za-z_]/.test(node.name) && !(node.operation && 'orEmpty' in node.operation)
      ? [node.name]
      : [],
  );
  const isOwn = (name: string): boolean =>
    new RegExp(
      `\\b${name}\\+?=(?!"?\\$\\{?${name}\\b)|\\b(?:for|read|mapfile|getopts)\\b[^;\\n$]* ${name}\\b|(?:\\[|test) -[zn] "?\\$\\{?${name}\\b`,
    ).test(text);
  return [...new Set(names)].filter((name) => !COMPUTED.test(name) && !isOwn(name));
}
