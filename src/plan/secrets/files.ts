/**
 * Secrets in the files that programs read or are given. Those that a pattern knows are masked everywhere. Any other value
 * may be a secret too, so it stays out of what firedrill quotes of a program's messages and writes. So do the values of
 * variables and arguments.
 */
import { isHarmless, LEFT_OUT, VALUE_LENGTH_MIN } from './harmless.ts';
import { declarePrivateKeys, declareSecret, isPublic, MASK, masked } from './masking.ts';
import { isSecretName, namesCredential } from './names.ts';
import { declareSecretFile } from './secret-files.ts';
import { asSettings, declareSettings } from './settings.ts';

export const SETTINGS_FILE = /\.(conf|cnf|cfg|ini|properties|toml|ya?ml|json)$/;
/** A longer file holds data rather than settings. */
export const SETTINGS_LENGTH_MAX = 200_000;

const CODE =
  /\.(so[.\d]*|jar|class|pyc?|[cm]?[jt]sx?|map|wasm|rb|p[lm]|beam|html?|css|sql|proto|prisma|graphql|ejs|hbs|pug|md)$/;
/** The files of distributions and runtimes have no secret of the user's, but they have lines such as `passwd: compat`. */
const DISTRIBUTED = [
  /\/(node_modules|site-packages|dist-packages|zoneinfo|locales?|i18n|gconv|terminfo|ssl\/certs)\//,
  /\/(package(-lock)?\.json|nsswitch\.conf|openssl\.cnf|java\.security|mime\.types|locale\.alias|os-release)$/,
  /^\/etc\/(passwd|group|services|protocols|login\.defs|pam\.d\/.*|java-.*)$/,
];

/** By their first letters. A config may have loaded another copy of firedrill than the command did. */
const shared = globalThis as unknown as Record<symbol, Map<string, Set<string>> | undefined>;
const values = (shared[Symbol.for('firedrill.file-values')] ??= new Map<string, Set<string>>());

export const forgetFileValues = (): void => values.clear();

export const mayHoldSecrets = (path: string, size: number): boolean =>
  size <= SETTINGS_LENGTH_MAX && !CODE.test(path) && !DISTRIBUTED.some((pattern) => pattern.test(path));

/** `path` is that of the simulation. */
export function declareFile(path: string, bytes: Uint8Array): void {
  if (!mayHoldSecrets(path, bytes.length)) return;
  if (!bytes.includes(0)) declareText(path, new TextDecoder().decode(bytes).trim());
  declareSecretFile(path, bytes);
}

function declareText(path: string, text: string): void {
  const [name = '', folder = ''] = path
    .replace(/\.txt$/, '')
    .split('/')
    .reverse();
  const isOneValue = /^\S+$/.test(text) && !SETTINGS_FILE.test(path);
  if (isOneValue && (/^\.?(secret|credential)s?$/.test(folder) || isSecretName(name.replaceAll('.', '_'))))
    declareSecret(name, text);
  else if (!text.includes('\n') && !name.includes('.') && namesCredential(name)) declareSecret(name, text);
  declareSettings(name, text);
  declarePrivateKeys(name, text);
  for (const value of isOneValue ? [...valuesIn(text), text] : valuesIn(asSettings(text))) remember(value);
}

/** For the value of a variable or an argument. */
export function declareValue(name: string, value: string): void {
  if (isHarmless(value, name)) return;
  for (const each of [value, ...valuesIn(value)]) if (!isHarmless(each)) remember(each);
}

function remember(value: string): void {
  const start = value.slice(0, VALUE_LENGTH_MIN);
  if (start.length === VALUE_LENGTH_MIN) values.set(start, (values.get(start) ?? new Set<string>()).add(value));
}

/** All words but the names of settings, and the parts of words such as `user:password@host`. */
function valuesIn(settings: string): string[] {
  const withoutNames = settings.replace(/^[ \t-]*[A-Za-z_][A-Za-z_.-]*(?= *=[^=\n]|:\s)|"[A-Za-z_.-]+"(?=:)/gm, ' ');
  const words = [/[\s"']+=?/, /[\s"'=,;<>]+/, /[\s"'=,;<>:@&(){}[\]]+/].flatMap((gap) => withoutNames.split(gap));
  // A request has the path of an address without its host.
  const paths = [...settings.matchAll(/\b(?:http|ws)s?:\/\/[^\s/"']+\/([^\s?#"',;<>]+)/g)].map(([, path]) => path!);
  return [
    ...words.filter((word) => !/^\d+(\.\d+){3}(:\d+)?$/.test(word)),
    ...paths.filter((path) => !isHarmless(path)),
  ];
}

/** How much of the text at this place is a value of a file, or its beginning before an ellipsis. */
function valueLengthAt(text: string, at: number): number {
  let longest = 0;
  for (const value of values.get(text.slice(at, at + VALUE_LENGTH_MIN)) ?? []) {
    let length = VALUE_LENGTH_MIN;
    while (length < value.length && value[length] === text[at + length]) length++;
    const isThere = length === value.length || text.startsWith('...', at + length);
    if (isThere && !isPublic(value)) longest = Math.max(longest, length);
  }
  return longest;
}

function withoutValues(text: string): string {
  let [result, hiddenUntil] = ['', -1];
  for (let at = 0; at < text.length; at++) {
    const length = valueLengthAt(text, at);
    if (length > 0 && at > hiddenUntil) result += LEFT_OUT;
    if (length > 0) hiddenUntil = Math.max(hiddenUntil, at + length);
    if (at >= hiddenUntil) result += text[at];
  }
  return result;
}

function encodesValue(word: string): boolean {
  const decodings = [
    Buffer.from(word, 'base64').toString(),
    Buffer.from(word, 'hex').toString(),
    new URLSearchParams(`value=${word}`).get('value')!,
  ];
  return decodings.some((text) => text !== word && withoutValues(text) !== text);
}

/** For data that a program has sent or written. Known secrets keep their names. */
export function withoutFileValues(data: string): string {
  if (values.size === 0) return data;
  const hidden = (part: string): string =>
    withoutValues(part.replace(/[\w+/%-]{8,}/g, (word) => (encodesValue(word) ? LEFT_OUT : word)));
  return masked(data)
    .split(new RegExp(`(${MASK.source})`))
    .map((part, at) => (at % 2 === 0 ? hidden(part) : part))
    .join('');
}

/** For the path of a request. Files are full of the usual words, which stay. */
export const withoutValuesInPath = (path: string): string => (isHarmless(path) ? path : withoutFileValues(path));

/** A line of settings with its name, and with only those values that are too short or too usual to be a secret. */
export function outlineOf(line: string): string {
  const [name = ''] = /^[\s"{-]*[A-Za-z_][A-Za-z_.-]*\d?(?="?\s*[=:{]\s|"?[=:][^=]|:$| +\S)/.exec(line) ?? [];
  const shown = (word: string): string => (isHarmless(word, name) ? word : LEFT_OUT);
  return name + line.slice(name.length).replace(/[^\s"'=,[\]]+/g, shown);
}
