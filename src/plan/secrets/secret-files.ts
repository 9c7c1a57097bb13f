/** Files that are secret as a whole: private keys by their text, and others by their name or folder. */
import { generatedIn, isHarmless } from './harmless.ts';
import { declareSecret, declareSecretBytes } from './masking.ts';
import { describesSecret, isSecretName, namesCredential } from './names.ts';
import { isReference, isScript } from './settings.ts';

export const KEY_NAME =
  /\.(key|p8|p12|pfx|jks|jceks|keystore|keytab|kdbx|ppk|nk|creds)$|(^|\/)(id_(rsa|dsa|ecdsa|ed25519)|\.netrc|\.pgpass)$/i;
const SECRET_FOLDER = /(^|\/)\.?((secret|credential|password|token)s?|private)\/[^/]+$/;
const PUBLIC_BLOCK = /-----BEGIN (CERTIFICATE|[A-Z ]*PUBLIC KEY)[A-Z ]*-----.*?-----END [A-Z ]+-----/gs;
/** A comment or the frame of a key. A password may begin with `#`, but no space follows. */
const NO_VALUE = /^((#+|;+|\/\/)(\s|$)|---)/;
const NAME_OF_VALUE = /^(?:- +|export +)?(?:["']?([\w.-]+)["']?(?: *=(?![=]|$)|:(?:\s|$)|(?<=["']):))?\s*/;
const SECTION = /^\[([\w. -]*)\]$/;
/** In other files, a line that looks like a setting or a section may be a password. */
const HAS_SETTINGS = /\.(conf|cnf|cfg|ini|properties|toml|ya?ml|json|env)$/;
/** Such a file may be a table from each secret to its role. */
const LISTS_SECRETS = /(password|token|key)s(\.[a-z]+)?$/i;
const PART_OF_NAME = /^([A-Z]{1,14}|[A-Z]?[a-z]{1,14}([A-Z][a-z]{2,14})*)?\d{0,4}$/;
/** A longer list is a dictionary, and each secret slows the masking down. */
const LINES_MAX = 200;

/** Masking the names of settings, such as `client_id`, would spoil all logs. */
const readsAsName = (word: string): boolean => word.split(/[^A-Za-z\d]/).every((part) => PART_OF_NAME.test(part));

/** The parts of a line that may be a secret. A program may print each of them alone. */
function partsOf(file: string, line: string): string[] {
  const words = line.split(/[\s"'=:,;<>[\]]+/).filter((word) => !readsAsName(word));
  if (NO_VALUE.test(line)) return [...generatedIn(line), ...words];
  if (SECTION.test(line)) return HAS_SETTINGS.test(file) ? words : [line];
  const [start = '', key = ''] = NAME_OF_VALUE.exec(line) ?? [];
  const value = line.slice(start.length).replace(/^(["'])(.*)\1[\s,}\]]*$/, '$2');
  if (isReference(value)) return words.filter((word) => !value.includes(word));
  const mayBeSecret = /\w/.test(value) && !isSecretName(key) && !describesSecret(key);
  return [
    value,
    // The password is the last field of `user:password` and of `user password`.
    value.split(/[\s:]/).at(-1)!,
    ...words,
    ...(mayBeSecret && !HAS_SETTINGS.test(file) && /^\S+$/.test(line) ? [line] : []),
    ...(mayBeSecret && LISTS_SECRETS.test(file) && isHarmless(value) ? [key] : []),
  ];
}

/** A program's output is masked line by line. */
export function declareSecretLines(name: string, text: string): void {
  const broken = /^\s*[{[]+ ?".*\s*$/.test(text) ? text.replace(/[{[,] ?(?=")/g, '\n') : text;
  for (const line of broken.replace(PUBLIC_BLOCK, '').split('\n', LINES_MAX))
    for (const part of new Set(partsOf(name, line.trim())))
      if (!isHarmless(part) && !isReference(part)) declareSecret(name, part);
}

export function declareSecretFile(path: string, bytes: Uint8Array): void {
  const name = path.replace(/^.*\/|\.txt$/g, '');
  const stem = name.replace(/(?<=.)\.[a-z]+$/, '');
  const isSecret = KEY_NAME.test(path) || SECRET_FOLDER.test(path) || namesCredential(stem) || /key-?file$/i.test(stem);
  const text = new TextDecoder().decode(bytes);
  if (bytes.includes(0) || text.includes('\ufffd')) {
    if (isSecret) declareSecretBytes(name, bytes);
    return;
  }
  if (isScript(name, text)) return;
  if (isSecret) declareSecretLines(name, text);
  else if (isSecretName(name.replaceAll('.', '_')) || /(^|\/)\.?secrets?\//.test(path))
    for (const word of generatedIn(text.replace(PUBLIC_BLOCK, '')).slice(0, LINES_MAX)) declareSecret(name, word);
}
