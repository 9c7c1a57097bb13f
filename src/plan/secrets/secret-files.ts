/** Files that are secret as a whole: private keys by their text, and others by their name or folder. */
import { generatedIn, isHarmless } from './harmless.ts';
import { declareSecret, declareSecretBytes } from './masking.ts';
import { isSecretName, namesCredential } from './names.ts';
import { isReference, isScript } from './settings.ts';

export const KEY_NAME =
  /\.(key|p8|p12|pfx|jks|jceks|keystore|keytab|kdbx|ppk|nk|creds)$|(^|\/)(id_(rsa|dsa|ecdsa|ed25519)|\.netrc|\.pgpass)$/i;
const SECRET_FOLDER = /(^|\/)\.?((secret|credential|password|token)s?|private)\/[^/]+$/;
const PUBLIC_BLOCK = /-----BEGIN (CERTIFICATE|[A-Z ]*PUBLIC KEY)[A-Z ]*-----.*?-----END [A-Z ]+-----/gs;
/** A comment, the heading of a section, or the frame of a key. A password may begin with `#`, but no space follows. */
const NO_VALUE = /^((#+|;+|\/\/)(\s|$)|\[[\w. -]*\]$|---)/;
const NAME_OF_VALUE = /^(- +|export +)?(["']?[\w.-]+["']?( *=(?![=]|$)|:(\s|$)))?\s*/;
/** A longer list is a dictionary, and each secret slows the masking down. */
const LINES_MAX = 200;

/** A program's output is masked line by line, and a program may print a line's value without its name. */
export function declareSecretLines(name: string, text: string): void {
  const lines = text.replace(PUBLIC_BLOCK, '').split('\n', LINES_MAX);
  for (const line of lines.map((each) => each.trim())) {
    for (const word of generatedIn(line)) if (NO_VALUE.test(line)) declareSecret(name, word);
    if (NO_VALUE.test(line)) continue;
    const value = line.replace(NAME_OF_VALUE, '').replace(/^(["'])(.*)\1,?$/, '$2');
    // The password is the last field of `user:password` and of `user password`.
    for (const each of new Set([value, value.split(/[\s:]/).at(-1)!]))
      if (!isHarmless(each) && !isReference(each)) declareSecret(name, each);
  }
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
