/** Recognises secrets and personal data by the name of their place and by their form, and makes dummies of the same form. */
import { hash } from 'node:crypto';

const SECRET_NAME =
  /secret|passw|passphrase|pwd|token|apikey|private|credential|signature|authoriz|jwt|encrypt|(^|_)(pass|key|salt|auth|cookie|session|sess|sid|dsn|hash|digest|otp|totp|pin|hmac|seed|webhook)s?($|_)/;
/** These endings describe a secret, and hold none. */
const ABOUT_A_SECRET =
  /(^|_)(expir\w*|ttl|in|at|on|time|timeout|age|lifetime|duration|seconds|minutes|hours|days|ms|length|size|rounds|factor|type|kind|mode|method|name|path|file|dir|url|uri|host|port|domain|prefix|header|issuer|audience|alg|algorithm|provider|strategy|enabled|required|secure|status|store|driver|version|count|policy|site)$|(^|_)(idempotency|sort|foreign|primary|public)_key/;
const PERSONAL_NAME =
  /(^|_)(e_?mail(_address)?|(tele)?phone(_number)?|mobile|(first|last|middle|full|family|given|sur|real|display)_?name|(home_|billing_|shipping_|postal_|ip_)?address(_line)?_?\d?|street|ssn|social_security_number|iban|(credit_)?card(_number)?|passport(_number)?|tax_id|(date_of_)?birth(_?date|day)?|dob)$|^(user|customer|person|people|member|contact|employee|patient|client)s?_name$/;
const SECRET_FORM =
  /eyJ[\w-]+\.eyJ[\w-]+\.[\w-]+|\$2[aby]\$\d\d\$[./\w]{53}|\$(?:argon2\w*|scrypt|pbkdf2[\w-]*)\$[\w$=,+/.-]+|-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]+?-----END [A-Z ]+-----|\b(?:[srp]k_(?:live|test)_|whsec_|gh[pousr]_|github_pat_|glpat-|xox[abprs]-|sk-(?=\w*[\dA-Z])|AKIA|AIza|SG\.)[\w.-]{12,}|(?<=:\/\/[^\s:/@]*:)[^\s/]+(?=@)|(?<=[?&;\s](?:password|\w*secret|\w*token|\w*key|sig)=)[^\s&;"']{4,}/g;
const EMAIL = /[\w.+-]+@(?:[a-z\d-]+\.)+[a-z]{2,}/gi;
/** Nobody has an address in these domains (RFC 2606). */
const RESERVED_DOMAIN = /[@.](example\.(com|org|net)|example|test|invalid|localhost)$/i;
const PLAIN =
  /^(true|false|null|undefined|none|yes|no|on|off|\{\}|\[\]|\d{1,3}|\d+ ?(ms|s|m|h|d|days?))$|^\d{4}-\d\d-\d\d[T ]/i;

const snake = (key: string): string =>
  key
    .replace(/([a-z\d])([A-Z])/g, '$1_$2')
    .replace(/[^A-Za-z\d]+/g, '_')
    .replace(/^_|_$/g, '')
    .toLowerCase();

/** `users.settings>apiKey` is a field inside a column. A table such as `sessions` makes its id and value secret. */
export function isSecretName(key: string): boolean {
  const [outer = '', ...inner] = key.split('>');
  const own = /\.(id|value|code)$/.test(outer) ? outer : outer.replace(/^.*\./, '');
  const names = [own, ...inner].map(snake);
  return !ABOUT_A_SECRET.test(names.at(-1)!) && names.some((name) => SECRET_NAME.test(name));
}

export const isPersonalName = (key: string): boolean =>
  [key, key.replace(/^.*[.>]/, '')].some((name) => PERSONAL_NAME.test(snake(name)));

export const isPasswordName = (key: string): boolean => /pass|pwd/i.test(key);

export interface Sensitive {
  readonly value: string;
  readonly isPersonal: boolean;
}

export function sensitiveIn(value: string, key: string, isVariable: boolean): Sensitive[] {
  if (value.length < 3 || PLAIN.test(value)) return [];
  const forms: string[] = value.match(SECRET_FORM) ?? [];
  // A variable with a long random value is a key, whatever its name is.
  const isRandom =
    isVariable &&
    /^(?=.*\d)(?=.*[A-Za-z])[\w+=-][\w+/=-]{19,}$/.test(value) &&
    !/(^|_)(NAME|DB|DATABASE|BUCKET|HOST)$|PUBLIC_KEY/.test(key);
  const isHook = isVariable && /^https:\/\/.*\/(?=\w*\d)[\w-]{20,}/.test(value);
  const isUrlWithLogin = /^\w+:\/\//.test(value) && forms.length > 0;
  if ((isSecretName(key) && !isUrlWithLogin && value.length >= 4) || isRandom) return [{ value, isPersonal: false }];
  if (isHook) forms.push(...(value.match(/(?<=\/)(?=\w*\d)[\w-]{20,}/g) ?? []));
  const addresses = isUrlWithLogin ? [] : (value.match(EMAIL) ?? []);
  const personal =
    addresses.length === 0 && isPersonalName(key) && !isVariable
      ? [value]
      : addresses.filter((each) => !RESERVED_DOMAIN.test(each));
  return [
    ...forms.map((each) => ({ value: each, isPersonal: false })),
    ...personal.map((each) => ({ value: each, isPersonal: true })),
  ];
}

/** A dummy has the form that validators and columns expect. It depends only on `number` and on that form. */
export function dummyOf({ value, isPersonal }: Sensitive, key: string, number: number): string {
  const noise = hash('sha512', `dummy ${number}`).repeat(1 + (value.length >> 7));
  const refilled = (letters: RegExp, digits: string): string => value.replace(letters, (_, at: number) => digits[at]!);
  if (/^[^@\s]+@[^@\s]+$/.test(value) && isPersonal) return `person${number}@example.com`;
  if (/^\d{4}-\d\d-\d\d$/.test(value)) return `${1950 + (number % 50)}-01-01`;
  if (/^(\d{1,3}\.){3}\d{1,3}$/.test(value)) return `192.0.2.${number % 255}`;
  if (/^[+\d ().-]+$/.test(value)) return refilled(/(?<!^\+\d?)\d/g, noise.replace(/[0a-f]/g, '5'));
  if (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(value))
    return `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`;
  if (/^(\\x)?[\da-f]{16,}$/i.test(value)) return refilled(/[\da-f]/gi, String(number).padStart(value.length, '0'));
  if (/^\$2[aby]\$/.test(value)) return `${value.slice(0, 4)}04$${`dummy${number}`.padEnd(53, '.')}`;
  // Names are often checked to have only letters.
  if (isPersonal)
    return `Person${[...number.toString(26)].map((digit) => String.fromCharCode(97 + Number.parseInt(digit, 26))).join('')}`;
  const padding = /=*$/.exec(value)![0];
  const stem = isPasswordName(key) && /[^A-Za-z\d]/.test(value) ? `Dummy${number}!_` : `Dummy${number}`;
  return stem.padEnd(value.length - padding.length, 'x') + padding;
}
