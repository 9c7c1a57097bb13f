import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import type { Command } from './commands.ts';
import { decode, ErrorReply, fromBytes, type Reply } from './resp.ts';

/** Commands and replies as a trace shows them: on one line, and without bytes that nobody can read. */

const WORD_LENGTH_MAX = 48;
const COMMAND_LENGTH_MAX = 100;
const REPLY_LENGTH_MAX = 80;
const SCRIPT_LENGTH_MAX = 2_000;
const UNFINISHED_MAX = 5;

const shaOf = (source: string): string => hash('sha1', Buffer.from(source, 'latin1'));

/** Every client sends these when it connects. They are shown only when they fail. */
export function isGreeting({ name, words }: Command): boolean {
  return name === 'HELLO' || (name === 'CLIENT' && /^(SETINFO|MAINT_NOTIFICATIONS)$/i.test(words[1] ?? ''));
}

export function commandText({ name, words }: Command): string {
  const rest = words.slice(1).map((word) => wordText(word, false));
  if (name === 'AUTH' || name === 'HELLO') return name;
  if (name.startsWith('EVALSHA')) rest[0] = wordText(words[1]?.slice(0, 8) ?? '', false);
  else if (name.startsWith('EVAL') && words.length > 1) rest[0] = scriptText(words[1]!);
  else if (name === 'SCRIPT' && words.length === 3) rest[1] = scriptText(words[2]!);
  // A script's keys tell less than its arguments, and a queue passes a dozen of them.
  const keys = /^(EVAL|FCALL)/.test(name) ? Number(words[2]) : 0;
  if (keys > 3) rest.splice(3, keys - 1, `(${keys - 1} more keys)`);
  return joined([wordText(name, false), ...rest], ' ', COMMAND_LENGTH_MAX);
}

/** Commands that the server has not finished, for an error. A script is given with its text, which is among `scripts`. */
export function unfinishedText(commands: readonly Command[], scripts: ReadonlySet<string>): string {
  const texts = commands.slice(0, UNFINISHED_MAX).map((command) => {
    const { name, words } = command;
    const isNamed = (source: string): boolean => source === words[1] || shaOf(source) === words[1]?.toLowerCase();
    const source = name.startsWith('EVAL') ? [...scripts].find(isNamed) : undefined;
    const text = commandText(command);
    return source === undefined || text.includes(source)
      ? text
      : `${text}, whose script is:\n${fromBytes(source.slice(0, SCRIPT_LENGTH_MAX))}\n`;
  });
  return texts.join('; ') || 'replication';
}

/** `reply` is complete RESP. */
export function replyText(reply: string): string {
  const value = decode(reply);
  return reply[0] === '+' ? fromBytes(value as string) : valueText(value);
}

function valueText(value: Reply): string {
  if (value instanceof ErrorReply) return `error ${fromBytes(value.message).slice(0, 2 * REPLY_LENGTH_MAX)}`;
  if (Array.isArray(value)) return `[${joined(value.map(valueText), ', ', REPLY_LENGTH_MAX)}]`;
  return typeof value === 'string' ? wordText(value, true) : String(value ?? 'nil');
}

/** A long script is named as EVALSHA will name it. */
function scriptText(source: string): string {
  if (source.length <= WORD_LENGTH_MAX) return wordText(source, true);
  return `(script ${shaOf(source).slice(0, 8)})`;
}

export function wordText(bytes: string, isQuoted: boolean): string {
  const text = fromBytes(bytes);
  if (!isUtf8(Buffer.from(bytes, 'latin1')) || /[^\P{Cc}\t\r\n]/u.test(text)) return `(${bytes.length} bytes)`;
  const short = text.length > WORD_LENGTH_MAX ? `${text.slice(0, WORD_LENGTH_MAX)}...` : text;
  if (/^[[{]\S*$/.test(short)) return short;
  return isQuoted || !/^[^\s"]+$/.test(short) ? JSON.stringify(short) : short;
}

function joined(parts: readonly string[], separator: string, lengthMax: number): string {
  let text = '';
  for (const [at, part] of parts.entries()) {
    if (text.length >= lengthMax) return `${text}${separator}(${parts.length - at} more)`;
    text += at === 0 ? part : separator + part;
  }
  return text;
}
