/** Takes a block of a runbook apart into the commands that its reader would type. */
import type { CodeBlock } from '../../plan/input/markdown.ts';
import { isIncomplete } from '../operator/terminal.ts';
import { fill, type Values } from './placeholders.ts';

export interface RunbookCommand {
  readonly line: number;
  /** As the file has it, without prompts. */
  readonly written: string;
  /** With the values of its placeholders. */
  readonly text: string;
  readonly unfilled: readonly string[];
}

const SCRIPT = /^(?:bash|sh|shell|zsh|ksh|shell-?script)$/;
const SESSION = /^(?:console|terminal|(?:shell|sh|bash)-?session)$/;
const PLAIN = /^(?:|text|txt|plain|plaintext)$/;
/** `$ `, `% `, `user@host:~$ ` and `[root@host ~]# `. */
const PROMPT = /^\s*(?:[$%❯]|\[?[\w.-]+@[\w.-]+(?:[: ][^\s$#]*)?\]? ?[$#])(?: +|$)/;
/** Only in a session without other prompts is this root's prompt, and not a comment. */
const ROOT_PROMPT = /^\s*# +/;

/** psql and redis-cli without a command of their own read the lines that follow, which look like this. */
const SESSIONS: readonly (readonly [opening: RegExp, input: RegExp])[] = [
  [
    /\bpsql\b(?![^#]*(?: -\w*[cfl]\b|--(?:command|file|list|version)|[<|>)]))/,
    /^\s*(?:\w+[=-]\*?[#>] |\\[a-z]|--\s|(?:select|with|show|alter|create|drop|vacuum|analyze|reindex|explain|update|delete|insert|begin|commit|rollback|grant|checkpoint|set \w+ *(?:=|to))\b)/i,
  ],
  [
    /\bredis-cli(?: +-[hpanu] +\S+| +--tls)* *(?:#.*)?$/,
    /^\s*(?:\S*> |[A-Z]{3,}(?: |$)|(?:info|config|client|memory|slowlog|dbsize)\b)/,
  ],
];
const CLIENT_PROMPT = /^\s*(?:\w+[=-]\*?[#>]|[\w.:[\]]*>) /;

/** What is typed into a session that `written` opens, from the lines after it. */
function sessionInput(written: string, after: readonly string[]): string[] {
  const [, input] = SESSIONS.find(([opening]) => opening.test(written.replace(/<[\w -]+>/g, 'x'))) ?? [];
  if (input === undefined || /^\s*\|/.test(written.replace(/^.*?(?=\||psql|redis-cli)/s, ''))) return [];
  const hasPrompts = after.some((text) => CLIENT_PROMPT.test(text));
  let [count, isOpen] = [0, false];
  for (const [at, text] of after.entries()) {
    if (/^\s*(?:#|$)/.test(text)) continue;
    if (!isOpen && !input.test(text) && (!hasPrompts || PROMPT.test(text))) break;
    count = at + 1;
    isOpen = !hasPrompts && /psql/.test(written) && !/;\s*(?:--.*)?$|^\s*(?:\\|--)/.test(text);
  }
  const isInput = (text: string): boolean => (hasPrompts ? CLIENT_PROMPT.test(text) : !/^\s*#/.test(text));
  return after
    .slice(0, count)
    .map((text) => (isInput(text) ? text.replace(CLIENT_PROMPT, '').replace(/ +# .*/, '') : ''));
}

const withInput = (command: string, input: readonly string[]): string =>
  `${command.replace(/ +#.*$/, '')} <<'END_OF_INPUT'\n${input.join('\n')}\nEND_OF_INPUT`;

/** A block of SQL as the input of `client`. Null for a block of another language. */
export function sqlOf({ language, lines, line }: CodeBlock, values: Values, client: string): RunbookCommand[] | null {
  if (!/^(?:p?g?sql|postgres(?:ql)?)$/.test(language)) return null;
  const written = withInput(client, lines);
  return [{ line, written, ...fill(written, values) }];
}

/** The first word of a command, behind `sudo` and assignments. */
export function programOf(text: string): string {
  return /^\s*(?:sudo\s+(?:-[ug]\s+\S+\s+|-\S+\s+)*|\w+=[^\s(]*\s+)*(\S*)/.exec(text)?.[1] ?? '';
}

/** Null for a block that is no shell. One without a language is shell when it has a prompt or begins with a command. */
export function commandsOf(
  { language, lines, line }: CodeBlock,
  values: Values,
  isCommand: (name: string) => boolean,
): RunbookCommand[] | null {
  if (![SCRIPT, SESSION, PLAIN].some((kind) => kind.test(language))) return null;
  // Neither comments nor the boxes of a checklist are typed.
  const isTyped = (text: string): boolean => !/^\s*(?:#|$|(?:[-*] )?\[[ xX]\] )/.test(text);
  const hasRootPrompt = (text: string): boolean =>
    ROOT_PROMPT.test(text) && isCommand(programOf(text.replace(ROOT_PROMPT, '')));
  const first = lines.find((text) => !/^\s*(?:#|$)/.test(text)) ?? '';
  const isScript =
    SCRIPT.test(language) || (isTyped(first) && isCommand(programOf(first))) || /^\s*[A-Z_]+=\$\(/.test(first);
  let prompt: RegExp | null = null;
  if (isScript ? PROMPT.test(first) : lines.some((text) => PROMPT.test(text))) prompt = PROMPT;
  else if (!SCRIPT.test(language) && (SESSION.test(language) || !isScript) && lines.some(hasRootPrompt))
    prompt = ROOT_PROMPT;
  else if (!isScript && !SESSION.test(language)) return null;

  const commands: RunbookCommand[] = [];
  for (let at = 0; at < lines.length; at++) {
    const begin = at;
    const raw = lines[at] ?? '';
    if (prompt !== null && !prompt.test(raw)) continue;
    let written = raw.replace(prompt ?? PROMPT, '');
    if (!isTyped(written)) continue;
    while (at + 1 < lines.length && isIncomplete(fill(written, values).text)) {
      const next = lines[++at] ?? '';
      written += `\n${prompt === null ? next : next.replace(/^>(?: |$)/, '')}`;
    }
    const input = sessionInput(written, lines.slice(at + 1));
    if (input.length > 0) written = withInput(written, input);
    at += input.length;
    commands.push({ line: line + begin, written, ...fill(written, values) });
  }
  return commands;
}
