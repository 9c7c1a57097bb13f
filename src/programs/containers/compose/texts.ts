/** The small languages inside a Compose file: variables, files of variables, and command lines. */

export type Variables = ReadonlyMap<string, string>;
export type Reject = (problem: string) => never;

/** In the order in which Compose looks for them. */
export const FILE_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

const ASSIGNMENT =
  /^[ \t]*(?:export[ \t]+)?([\w.[\]-]+)[ \t]*(?:[=:][ \t]*(?:'((?:\\'|[^'])*)'|"((?:\\[\s\S]|[^"\\])*)"|(.*))|$)/gm;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', $: '$$', '"': '"', '\\': '\\' };
const WORD_PART = /'([^']*)'|"((?:\\.|[^"\\])*)"|(\\.)|(.)/gs;

function closingBrace(text: string, opening: number): number {
  let depth = 0;
  for (let at = opening; at < text.length; at++) {
    if (text[at] === '{') depth++;
    else if (text[at] === '}' && --depth === 0) return at;
  }
  return -1;
}

function braced(inner: string, variables: Variables, reject: Reject): string {
  const [, name = '', colon, sign, word = ''] =
    /^([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?$/s.exec(inner) ?? reject('invalid interpolation format');
  const value = variables.get(name);
  const isSet = value !== undefined && (value !== '' || colon === '');
  if (sign === '+') return isSet ? interpolated(word, variables, reject) : '';
  if (sign === undefined || isSet) return value ?? '';
  if (sign === '-') return interpolated(word, variables, reject);
  return reject(`required variable ${name} is missing a value: ${word}`);
}

/** `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:+other}` and `${NAME:?message}`, with or without the colon. */
export function interpolated(text: string, variables: Variables, reject: Reject): string {
  let result = '';
  let done = 0;
  for (const match of text.matchAll(/\$(\$|\{|[A-Za-z_]\w*)/g)) {
    if (match.index < done) continue;
    const after = match[1]!;
    result += text.slice(done, match.index);
    done = match.index + match[0].length;
    if (after !== '{') {
      result += after === '$' ? '$' : (variables.get(after) ?? '');
      continue;
    }
    const end = closingBrace(text, done - 1);
    result += braced(end < 0 ? '' : text.slice(done, end), variables, reject);
    done = end + 1;
  }
  return result + text.slice(done);
}

/** Reads `.env` or an `env_file`. A value may use the `outer` variables and earlier ones, unless it is in single quotes. */
export function variablesOfFile(text: string, outer: Variables, reject: Reject): Map<string, string> {
  const own = new Map<string, string>();
  const known = new Map(outer);
  for (const [, name = '', single, double, bare] of text.replace(/^\uFEFF|\r(?=\n)/g, '').matchAll(ASSIGNMENT)) {
    if (/^['"]/.test(bare ?? '')) reject(`the quotes around the value of ${name} are not closed`);
    const template =
      double?.replace(/\\(.)/g, (all, letter) => ESCAPES[letter] ?? all) ?? bare?.replace(/ #.*/, '').trim();
    const literal = single?.replaceAll("\\'", "'") ?? outer.get(name);
    const value = template === undefined ? literal : interpolated(template, known, reject);
    if (value === undefined) continue;
    own.set(name, value);
    if (!outer.has(name)) known.set(name, value);
  }
  return own;
}

/** `environment` is a list of `NAME=VALUE`, or a table. */
export function entriesOf(environment: unknown): [string, unknown][] {
  if (!Array.isArray(environment)) return Object.entries(environment ?? {});
  return environment.map((pair) => String(pair).split(/=(.*)/s, 2) as [string, string]);
}

const unescaped = (_: string, letter: string): string => ('nt'.includes(letter) ? ESCAPES[letter]! : letter);

/** Splits a command that is given as one text. Compose starts no shell for it, and drops all from an operator on. */
export function wordsOf(line: string): string[] | undefined {
  const words: string[] = [];
  let isInWord = false;
  for (const [, single, double, escaped, plain = ''] of line.matchAll(WORD_PART)) {
    if (/['"\\]/.test(plain)) return undefined;
    if (plain === '>' && isInWord && /^\d/.test(words.at(-1)!)) words.pop();
    if (/[;&|<>]/.test(plain)) break;
    const isSpace = /[ \t\r\n]/.test(plain);
    if (!isSpace)
      words.push(
        (isInWord ? words.pop() : '') + (single ?? (double ?? escaped)?.replace(/\\(.)/gs, unescaped) ?? plain),
      );
    isInWord = !isSpace;
  }
  return words;
}

/** The value of `restart` that a `deploy.restart_policy` stands for. */
export function restartOfPolicy(condition = 'any', attempts?: string): string {
  if (condition === 'on-failure') return attempts === undefined ? condition : `${condition}:${attempts}`;
  return condition.replace(/^none$/, 'no').replace(/^any$/, 'always');
}
