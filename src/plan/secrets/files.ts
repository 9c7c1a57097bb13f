/**
 * Secrets in the files that programs read or are given. Those that a pattern knows are masked everywhere. Any other value
 * may be a secret too, so it stays out of what firedrill quotes of a program's messages, writes and output.
 */
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { declarePrivateKeys, declareSecret } from './masking.ts';
import { isSecretName, namesCredential } from './names.ts';
import { declareQuotable } from './quotes.ts';
import { declareSecretFile } from './secret-files.ts';
import { declareLiterals, declareSettings } from './settings.ts';

export const SETTINGS_FILE = /\.(conf|cnf|cfg|ini|properties|toml|ya?ml|json)$/;
/** A longer file holds data rather than settings. */
export const SETTINGS_LENGTH_MAX = 200_000;

const WITHOUT_SETTINGS = /\.(so[.\d]*|jar|class|pyc|map|wasm|beam|html?|css|proto|prisma|graphql|ejs|hbs|pug|md)$/;
const CODE = /\.(py|[cm]?[jt]sx?|rb|p[lm]|sql)$/;
/** The files of distributions and runtimes have no secret of the user's, but they have lines such as `passwd: compat`. */
const DISTRIBUTED = [
  /\/(node_modules|site-packages|dist-packages|zoneinfo|locales?|i18n|gconv|terminfo|ssl\/certs)\//,
  /\/(package(-lock)?\.json|nsswitch\.conf|openssl\.cnf|java\.security|mime\.types|locale\.alias|os-release)$/,
  /^\/etc\/(passwd|group|services|protocols|login\.defs|pam\.d\/.*|java-.*)$/,
  /\/(lib(64)?|share)\/([\w-]+\/)?(python|perl|ruby|postgresql|mysql|mariadb)[\w.-]*\//,
  // The classes that a JDK lists here are in every stack trace.
  /\/lib\/(classlist|jvm\.cfg|security\/(default\.policy|blocked\.certs))$/,
  // These files of a JDK have its vendor's name, and ordinary words such as "configuration".
  /\/lib\/jfr\/(default|profile)\.jfc$|^\/(usr\/lib\/jvm\/[^/]+|opt\/java\/openjdk)\/release$/,
];

export const mayHoldSecrets = (path: string, size: number): boolean =>
  size <= SETTINGS_LENGTH_MAX && !WITHOUT_SETTINGS.test(path) && !DISTRIBUTED.some((pattern) => pattern.test(path));

/** `path` is that of the simulation. */
export function declareFile(path: string, bytes: Uint8Array): void {
  if (!mayHoldSecrets(path, bytes.length)) return;
  const decoded = legacyHookDecode(bytes);
  const text = decoded.includes('\0') ? undefined : decoded.trim();
  if (CODE.test(path)) {
    declareLiterals(path.split('/').at(-1)!, text ?? '');
    return;
  }
  if (text !== undefined) declareText(path, text);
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
  declareQuotable(path, text);
}
