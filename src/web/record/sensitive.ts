/** Recognises secrets and personal data by the name of their place and by their form, and makes dummies of the same form. */
import { hash } from 'node:crypto';
import { isSecretName, secretsWithin, snake } from '../../plan/secrets/names.ts';
import { vendorKeysIn } from './vendor-keys.ts';

/** The key of a text whose format is not known. All of it counts as a secret. */
export const UNINSPECTED = 'a text of unknown format';

const PERSONAL_NAME =
  /(^|_)(e_?mail(_address)?|((tele|cell)?phone|mobile|tel|fax)(_?(number|no))?s?|msisdn|(account|acct|routing|cc|licen[cs]e|insurance)_?(number|num|no)|bank_account|sort_code|national_id|post(al)?_?code|zip_?code|(first|last|middle|full|family|given|sur|real|display)_?name|(home_|billing_|shipping_|postal_|ip_)?address(es|_line)?_?\d?|street|ssn|social_security_number|iban|(credit_)?card(_?(number|no|holder))?|passport(_number)?|tax_id|(date_of_)?birth(_?date|day)?|dob)$|^(user|customer|person|people|member|contact|employee|patient|client)s?_name$/;
const SECRET_FORM =
  /eyJ[\w-]+\.eyJ[\w-]+\.[\w-]+|\$2[aby]\$\d\d\$[./\w]{53}|\$(?:argon2\w*|scrypt|pbkdf2[\w-]*)\$[\w$=,+/.-]+|-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]+?-----END [A-Z ]+-----|\b(?:[srp]k_(?:live|test)_|whsec_|gh[pousr]_|github_pat_|glpat-|xox[abprs]-|sk-(?=\w*[\dA-Z])|AKIA|ASIA(?=[A-Z\d]{16})|AIza|SG\.)[\w.-]{12,}/g;
const EMAIL = /(?<![\w.+-])[\w.+-]+@(?:[a-z\d-]+\.)+[a-z]{2,}/gi;
/** Nobody has an address in these domains (RFC 2606). */
const RESERVED_DOMAIN = /[@.](example\.(com|org|net)|example|test|invalid|localhost)$/i;
const PLAIN =
  /^(true|false|null|undefined|none|yes|no|on|off|\{\}|\[\]|\d{1,3}|\d+ ?(ms|s|m|h|d|days?))$|^\d{4}-\d\d-\d\d[T ]/i;

/** The parts of a field such as `address` or `card` are as personal as the field, unless they only classify it. */
export function isPersonalName(key: string): boolean {
  const [outer = '', ...inner] = key.split('>');
  const names = [key, outer.replace(/^.*\./, ''), ...inner].map(snake);
  const isClass = /(^|_)(id|type|kind|status|country|currency|brand|at|month|year)$/.test(names.at(-1)!);
  return (isClass ? names.slice(-1) : names).some((name) => PERSONAL_NAME.test(name));
}

export const isTelling = (name: string): boolean => isSecretName(name) || isPersonalName(name);

/** Whether the place alone makes a value secret. Bytes that are longer than an id cannot be inspected. */
export function isSecretAt(key: string, value: string): boolean {
  if (key === UNINSPECTED) return true;
  if (key.endsWith('$binary>base64') && value.length > 24) return true;
  return isSecretName(key) || (key === 'code' && /^(?=.*\d)\S{16,}$/.test(value));
}

function hasSecretInBase64(value: string): boolean {
  const decoded = /^[\w+/-]{16,}=*$/.test(value) ? String(Buffer.from(value, 'base64')) : '';
  return /^[\s -~]+$/.test(decoded) && sensitiveIn(decoded, '', false).length > 0;
}

export const isPasswordName = (key: string): boolean => /pass|pwd/i.test(key);

export interface Sensitive {
  readonly value: string;
  readonly isPersonal: boolean;
}

export function sensitiveIn(value: string, key: string, isVariable: boolean): Sensitive[] {
  if (/^\d{3}$/.test(value) && /(^|_)(cv[vc]2?|security_code)$/.test(snake(key))) return [{ value, isPersonal: false }];
  if (value.length < 3 || PLAIN.test(value)) return [];
  if (/^\\x[\da-f]{34,}$/i.test(value)) return [{ value: value.slice(2), isPersonal: false }];
  const inner = secretsWithin(value, isVariable).filter((each) => !PLAIN.test(each));
  const forms = [...(value.match(SECRET_FORM) ?? []), ...vendorKeysIn(value), ...inner];
  // A variable with a long random value is a key, whatever its name is.
  const isRandom =
    isVariable &&
    /^(?=.*\d)(?=.*[A-Za-z])[\w+=-][\w+/=-]{19,}$/.test(value) &&
    !/(^|_)(NAME|DB|DATABASE|BUCKET|HOST)$|PUBLIC_KEY/.test(key);
  const isUrlWithLogin = /^\w+:\/\//.test(value) && forms.length > 0;
  // The address beside a password, as in `credentials.email`, needs an address as its dummy.
  const isAddress = value.match(EMAIL)?.[0] === value && !isSecretName(key.replace(/.*>/, ''));
  const isNamed = isSecretAt(key, value) && !isUrlWithLogin && !isAddress && value.length >= 4;
  if (isNamed || isRandom || hasSecretInBase64(value)) return [{ value, isPersonal: false }];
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
