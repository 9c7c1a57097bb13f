/** A reply of RESP 2 in the formats of redis-cli. All texts have one character for each byte. */
import { decode, ErrorReply, endOfReply, type Reply } from '../../../programs/servers/redis/resp.ts';

const ESCAPES: Readonly<Record<string, string>> = {
  '\n': 'n',
  '\r': 'r',
  '\t': 't',
  '\x07': 'a',
  '\b': 'b',
  '"': '"',
  '\\': '\\',
};

export function quoted(bytes: string): string {
  const escaped = (char: string): string =>
    `\\${ESCAPES[char] ?? `x${char.charCodeAt(0).toString(16).padStart(2, '0')}`}`;
  return `"${bytes.replace(/[^ -~]|["\\]/g, escaped)}"`;
}

/** What it prints into a pipe. */
export function rawText(reply: Reply): string {
  if (reply instanceof ErrorReply) return `${reply.message}\n`;
  return Array.isArray(reply) ? reply.map(rawText).join('\n') : String(reply ?? '');
}

/** The elements of an array, each as it came; null for any other reply. */
function elementsOf(reply: string): string[] | null {
  if (!/^\*\d/.test(reply)) return null;
  const elements: string[] = [];
  for (let at = reply.indexOf('\n') + 1; at < reply.length; at += elements.at(-1)!.length)
    elements.push(reply.slice(at, endOfReply(reply, at)));
  return elements;
}

/** What it prints on a terminal. A status and a string differ there, so this takes the reply as it came. */
export function terminalText(reply: string): string {
  const elements = elementsOf(reply);
  if (elements?.length === 0) return '(empty array)';
  const width = String(elements?.length).length;
  const numbered = (element: string, at: number): string =>
    `${String(at + 1).padStart(width)}) ${terminalText(element).replaceAll('\n', `\n${' '.repeat(width + 2)}`)}`;
  if (elements !== null) return elements.map(numbered).join('\n');
  const value = decode(reply);
  if (value instanceof ErrorReply) return `(error) ${value.message}`;
  if (value === null) return '(nil)';
  return reply[0] === ':' ? `(integer) ${value}` : reply[0] === '+' ? String(value) : quoted(String(value));
}

export function csvText(reply: Reply): string {
  if (reply instanceof ErrorReply) return `ERROR,${quoted(reply.message)}`;
  if (Array.isArray(reply)) return reply.map(csvText).join(',');
  return typeof reply === 'string' ? quoted(reply) : String(reply ?? 'NULL');
}

/** The words of a line that is typed into redis-cli. */
export function wordsOf(line: string): string[] {
  const plain = (_: string, code: string): string =>
    code.length > 1
      ? String.fromCharCode(Number.parseInt(code.slice(1), 16))
      : (Object.keys(ESCAPES).find((char) => ESCAPES[char] === code) ?? code);
  return [...line.matchAll(/"((?:\\.|[^"\\])*)"|'((?:\\'|[^'])*)'|(\S+)/g)].map(
    ([, double, single, bare]) =>
      double?.replace(/\\(x[0-9a-f]{2}|.)/gi, plain) ?? single?.replaceAll("\\'", "'") ?? bare!,
  );
}
