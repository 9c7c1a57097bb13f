/** Takes a block of a runbook apart into the commands that its reader would type. */
import type { CodeBlock } from '../../input/markdown.ts';
import { isIncomplete } from '../../operator/terminal.ts';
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
  const isTyped = (text: string): boolean => !/^\s*(?:#|$)/.test(text);
  const hasRootPrompt = (text: string): boolean =>
    ROOT_PROMPT.test(text) && isCommand(programOf(text.replace(ROOT_PROMPT, '')));
  const first = lines.find(isTyped) ?? '';
  const isScript = SCRIPT.test(language) || isCommand(programOf(first)) || /^\s*[A-Z_]+=\$\(/.test(first);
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
    commands.push({ line: line + begin, written, ...fill(written, values) });
  }
  return commands;
}
