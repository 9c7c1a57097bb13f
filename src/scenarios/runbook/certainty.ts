/**
 * Decides whether a failure proves the runbook wrong. A simulated system has less than the real one, so most failures
 * prove nothing. What is left is a command that could work nowhere, or a name that is very probably a slip.
 */
import type { CommandOutput, Judgement } from './judge.ts';
import { isNearMiss } from './known-tools.ts';

/** Words that a reader may be meant to replace: `[PID]`, `{id}`, `<a, b>`, `...`, `YOUR_TOKEN` and `YYYY-MM-DD`. */
const MAY_BE_PLACEHOLDER =
  /(?<![\w$\]%])[[{][A-Za-z][\w -]+[\]}]|<[^\s<>=][^<>\n]*[^\s<>-]>|\.\.\.|…|\b(?:YOUR|your)[_-]\w|\b[Xx]{3,}\b|\bYYYY/;
/** In SQL, a parameter or a bare name stands for a value. */
const SQL_PLACEHOLDER = /at or near "[$:?%]|no parameter \$|_backend\(\s*[a-z_]+\s*\)(?![\s\S]*\bfrom\b)/i;
/** Errors that a command gets on any system. */
const ALWAYS_FAILS =
  /syntax error|cannot run inside a transaction|curl: \(3\)|wrong number of arguments|unknown (?:shorthand flag|flag|command|subcommand)|(?:unrecognized|invalid|illegal) option|(?:pausing|resuming) is not supported|unrecognized condition|invalid argument "|compile error/i;
/** These exist in Sentinel, in a module, or on macOS. */
const WORKS_ELSEWHERE =
  /\bredis-cli\b.* (?:sentinel|(?:json|ft|ts|bf)\.\w+)\b|\b(?:date\b[^|;]* -[vj]|stat -f|top\b[^|;]* -l|base64 -D|sed -i '')/i;
/** Only the shell takes part, so the system is not the reason. */
const SHELL_ALONE = /^\s*(?:\(\(.*\)\)|(?:(?:while|until|do|done|true|false|exit|sleep|\d+|:)(?:[\s;]+|$))+)\s*$/;
/** The name in a tool's error about something that the system lacks. */
const MISSING =
  /(?:Unit (?:file )?|found for |state for |container:? (?!named)|service: |"(?=[\w.-]+"))([\w@-]+)|(port \d+|returned error: 404|Connection refused)/;

export interface Certain extends Judgement {
  /** What the system lacks. The other commands decide whether that is the runbook's mistake. */
  readonly missing?: string;
}

const doubted = (judgement: Judgement, doubt: string): Judgement => ({
  verdict: 'not-checked',
  kind: judgement.kind,
  message: `${judgement.message} (${doubt})`,
});

/** `names`: those of the system's hosts, units, workloads and namespaces. */
export function ifCertain(judgement: Judgement, { text, stderr }: CommandOutput, names: readonly string[]): Certain {
  const { verdict, kind, message } = judgement;
  if (verdict !== 'wrong' || kind === 'unknown-command' || kind === 'refused') return judgement;
  const code = text.replace(/\s#.*/g, '');
  const isOfOption = /unknown (?:shorthand |)flag|(?:unrecognized|invalid) option/.test(message);
  const placeholder = isOfOption ? undefined : MAY_BE_PLACEHOLDER.exec(code)?.[0];
  if (placeholder !== undefined) return doubted(judgement, `${placeholder} may be a placeholder`);
  if (/ERROR: /.test(message) && [message, code].some((each) => SQL_PLACEHOLDER.test(each)))
    return doubted(judgement, 'the statement may have a placeholder');
  if (WORKS_ELSEWHERE.test(code)) return doubted(judgement, 'another build of the tool may have this');
  if (kind === 'unknown-resource') return ofMissing(judgement, stderr, names);
  const isComputed = /\$[({A-Za-z_]|`|\bxargs\b/.test(code.replace(/'[^']*'/g, ''));
  if (SHELL_ALONE.test(code) || kind === 'syntax' || isOfOption) return judgement;
  if (isComputed && /missing|require|argument|usage|curl: \(3\) URL/i.test(message))
    return doubted(judgement, 'what computes its arguments may give something else on the real system');
  if (ALWAYS_FAILS.test(message)) return judgement;
  if (kind === 'unknown-option') return /ERROR: /.test(message) ? ofMissing(judgement, stderr, names) : judgement;
  if (kind === 'fails' && /refused|Failed to connect|Could not connect|error: 404|container named/.test(message))
    return ofMissing(judgement, stderr, names);
  return doubted(judgement, 'this may depend on the state of the system');
}

function ofMissing(judgement: Judgement, stderr: string, names: readonly string[]): Certain {
  const { message } = judgement;
  const missing = judgement.lacked?.name ?? MISSING.exec(message)?.slice(1).find(Boolean) ?? message;
  const meant = names.find((name) => isNearMiss(missing, name));
  if (meant !== undefined) return { ...judgement, message: `${message}; did you mean ${meant}?` };
  if (stderr.includes('Perhaps you meant')) return judgement;
  if (message.includes('(NotFound): pods')) return doubted(judgement, 'the names of real pods change');
  if (/postgres|redis/.test(missing) || names.some((name) => new RegExp(`[-_]${name}[-_]\\d+$`).test(missing)))
    return doubted(judgement, 'the simulated system may have this service under another name');
  return { ...judgement, missing };
}

/** What else shows that a runbook is about a built-in system: it has the system's name, or that of one of its services. */
export type Mention = 'system' | 'service' | 'none';

/**
 * One missing name, in a runbook whose other commands all ran, is a slip or is out of date. Otherwise the simulated system may
 * just as well be a part of the real one, or another system.
 */
export function weighMissing<Problem extends Certain>(problems: readonly Problem[], mention: Mention): Problem[] {
  const isAlone = new Set(problems.flatMap(({ missing }) => missing ?? [])).size === 1;
  const haveAllRun = problems.every(({ verdict, kind }) => verdict === 'wrong' || kind === 'never-ends');
  const isSure = mention === 'system' || (isAlone && (haveAllRun || mention === 'service'));
  return problems.map(({ missing, lacked: _notInReports, ...problem }) => {
    const doubt = 'the simulated system may have less than the one that the runbook describes';
    return (missing === undefined || isSure ? problem : { ...problem, ...doubted(problem, doubt) }) as Problem;
  });
}
