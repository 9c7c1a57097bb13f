/**
 * Decides which settings of a text are secrets. A value with the name of a credential is one, whatever it looks like.
 * Its look counts only where the name leaves a doubt, because a mistake masks a word in all logs and keeps programs out of the pack.
 */
import { looseSettingsIn, type Setting } from './loose-settings.ts';
import { declarePrivateKeys, declareSecret, declareShortSecret } from './masking.ts';
import { isSecretSetting, mentionsSecret, namedSpans, namesCredential, secretsWithin } from './names.ts';
import { parsedSettingsIn } from './parsed-settings.ts';

const SCRIPT = /\.((ba|z|k)?sh|lua|php|tcl|awk|exs?|go|rs|java|[ch](pp)?)$/;
const PLACEHOLDER = /^(\$\{[^}]*\}?|\$\([^)]*\)|\{\{.*|%\(\w+\)s)$/;
const VARIABLE = /^[$%]([A-Z_]+)%?$/;
const DEFAULT_OF_VARIABLE = /^\$\{[\w.]+:[-=]?([^?+].*)\}$/;
/** A bundle lists the files of its run by their paths, and a replay needs them. */
const PATH =
  /^(file:\/*)?(\.{1,2}|~|\/(app|certs?|conf(ig)?|data|dev|etc|home|mnt|opt|root|run|secrets?|srv|tmp|usr|var))\/[\w./-]*$|^[\w./-]+\.(pem|key|crt|p12|jks|creds|json|txt|conf|ya?ml)$/;
const CLASS_NAME = /^([a-z\d]+\.){2,}[A-Z]/;
/** Every library for TLS has these lines. */
const PEM_LINE = /-----(BEGIN|END) [A-Z ]+-----(\\n)?/g;
const SHORT_WORD = /^([A-Za-z][a-z]{0,4}|[A-Z]{1,5}|[\d.]{1,5}[a-z]{0,2})$/;

/** The text without its comments. Redis and others put only a space between a name and its value. */
export const asSettings = (text: string): string =>
  text.replace(/^[ \t]*#.*/gm, '').replace(/^([ \t]*[\w.-]+) +(?=[^\s=]\S*$)/gm, '$1=');

export const isScript = (file: string, text: string): boolean => SCRIPT.test(file) || text.startsWith('#!');

/** Such a value says where the secret is. */
export const isReference = (value: string): boolean =>
  PLACEHOLDER.test(value) || PATH.test(value) || namesCredential(VARIABLE.exec(value)?.[1] ?? '');

function looksGenerated(name: string, value: string): boolean {
  if (value.length < 10 || /\s|\$[{(]|^[/a-z\d._-]*\/[/a-z\d._-]*$/.test(value) || CLASS_NAME.test(value)) return false;
  if (/\d/.test(value) && /[a-z]/i.test(value)) return true;
  // Under a name such as `authorizer`, letters alone are the name of a class.
  const mayBeKey = namesCredential(name) || /(key|auth|authorization|cookie|encrypt|seed)s?$/i.test(name);
  return mayBeKey && /^[A-Za-z+/]+=*$/.test(value) && /[a-z][A-Z].*[A-Z]|.{16}/.test(value);
}

function isSecret({ name, value, isGuess }: Setting): boolean {
  if (isReference(value)) return false;
  if (namesCredential(name)) return !isGuess || looksGenerated(name, value);
  // A bundle may list the same digest or commit.
  return !isGuess && !/(hash|digest)$/i.test(name) && isSecretSetting(name, value) && looksGenerated(name, value);
}

/** Logins, options and assignments, which look the same in every format. */
function assignmentsIn(text: string, isScript: boolean): Setting[] {
  let lastEnd = -1;
  return namedSpans(text).flatMap(({ name, span: [from, to] }) => {
    if (to === lastEnd) return [];
    if (namesCredential(name)) lastEnd = to;
    const [value, quote] = [text.slice(from, to), text[from - 1] ?? ''];
    const isOneValue = /["']/.test(quote) ? !/^\s|\n/.test(value) : !/\s/.test(value) && quote !== '{';
    // Scripts are full of lines such as `password=$1`.
    const isComputed =
      isScript && quote !== "'" && /^[$%`(]|\$[{(]|\(\)/.test(value) && !DEFAULT_OF_VARIABLE.test(value);
    return isOneValue && !isComputed ? { name, value } : [];
  });
}

function settingsIn(file: string, text: string, isScript: boolean): Setting[] {
  const assignments = assignmentsIn(asSettings(text), isScript);
  if (!mentionsSecret(text)) return assignments;
  if (!isScript) return [...assignments, ...parsedSettingsIn(file, text), ...looseSettingsIn(text)];
  // A script may write a file of settings.
  const literals = looseSettingsIn(text).filter(({ value }) => !/[$`(]/.test(value));
  return [...assignments, ...literals.map((each) => ({ ...each, isGuess: true }))];
}

/** The masks get the name of the file. */
export function declareSettings(file: string, text: string, isCode = isScript(file, text)): void {
  for (const setting of settingsIn(file, text.replaceAll('\r\n', '\n'), isCode)) {
    const value = setting.value.replace(DEFAULT_OF_VARIABLE, '$1').replace(PEM_LINE, '').trim();
    if (!isSecret({ ...setting, value })) continue;
    // A program's output is masked line by line.
    const lines = value.split(/\\?\n/).map((line) => line.trim());
    for (const each of new Set([value, ...lines, lines.join('')]))
      (SHORT_WORD.test(each) ? declareShortSecret : declareSecret)(file, each);
  }
}

/** A quoted text behind a name, as in `password: 'x'`, `token = env.TOKEN ?? 'x'` and SQL's `IDENTIFIED BY 'x'`. */
const LITERAL =
  /(?<![\w-])([\w-]+)(?=(?:: ?\w+(?= ?=))?["'\]]{0,2}\s*(=>?|[:,]|\?\?|\|\||BY\b)?\s*(["'`])((?:(?!\3)[^\\\n]|\\.)+)\3)/gi;

/** People choose words for a password, but not the words of a label. */
const isChosen = (name: string, value: string): boolean =>
  /passw|passphrase|secret/i.test(name) && /^[^\s/]{8,}$/.test(value) && !mentionsSecret(value);

/** In code, most words behind a credential's name are expressions or labels. So only literals count, and their look too. */
export function declareLiterals(file: string, text: string): void {
  declarePrivateKeys(file, text);
  for (const [, name = '', sign, , value = ''] of text.matchAll(LITERAL)) {
    // After a comma, only the default of a variable counts, as in `environ.get('API_KEY', 'x')`.
    if (sign === ',' && (/[a-z]/.test(name) || !/[a-z]/.test(value))) continue;
    const isLogin = file.endsWith('.sql') && /^(identified|password)$/i.test(name);
    const isNamed =
      namesCredential(name) && !isReference(value) && (looksGenerated(name, value) || isChosen(name, value));
    const inUrls = value.includes('://') && !value.includes('${') ? secretsWithin(value, false) : [];
    for (const secret of isLogin || isNamed ? [value] : inUrls)
      (SHORT_WORD.test(secret) ? declareShortSecret : declareSecret)(file, secret);
  }
}
