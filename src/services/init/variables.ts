/** Values for the variables that a boot shows to be missing or wrong. */
import { generateKeyPairSync } from 'node:crypto';
import { placeholderFor, requiredValueFor } from './environment.ts';
import { type Change, withEnv } from './setup.ts';
import { complaintOf, hasWrite, type Situation } from './symptoms.ts';

type Values = readonly (readonly [name: string, value: string | undefined])[];

/** Validators write a few lines about each variable. */
const COMPLAINT_LENGTH_MAX = 240;

let pair: { readonly privateKey: string; readonly publicKey: string } | undefined;

/** One half of an RSA key that protects nothing, for services that sign their tokens with one. */
export function madeUpKey(name: string): string {
  pair ??= generateKeyPairSync('rsa', {
    modulusLength: 2_048,
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  return /pub|cert|\.crt|\bca\b/i.test(name) ? pair.publicKey : pair.privateKey;
}

/** The value that a validator's complaint asks for. `otherwise` is the one that the name suggests. */
function valueAskedFor(complaint: string, otherwise: string | undefined): string | undefined {
  const choices = /(?:one of(?: the following values)?|in choices|Expected(?= '))\W+(.*)/i
    .exec(complaint)?.[1]
    ?.match(/[\w-]+/g);
  if (choices) return choices.find((each) => each === otherwise || /^dev/.test(each)) ?? choices[0];
  const wants = (kind: string): boolean =>
    new RegExp(`(be|expected|invalid|valid)\\W+(an? |valid |positive )*(${kind})`, 'i').test(complaint);
  if (wants('number|numeric|integer|port')) return /^\d+$/.test(otherwise ?? '') ? otherwise : '60';
  if (wants('bool')) return 'false';
  if (wants('ur[li]')) return otherwise?.includes('://') ? otherwise : 'http://localhost';
  if (wants('e-?mail')) return 'service@example.com';
  const length = /(at least|exactly|length must be|>=|or equal to) ?(\d{1,3}) char/i.exec(complaint)?.[2];
  return length === undefined ? undefined : (otherwise ?? '').padEnd(+length, 'a').slice(0, +length);
}

/** `own` are the unset variables that the project reads, and `read` also has those of its packages. */
function isVariable(word: string, sources: string, own: readonly string[], read: readonly string[]): boolean {
  if (/^(ERR|E|MODULE|FST)_|^DEBUG$/.test(word)) return false;
  if (word.includes('_')) return read.includes(word) || sources.includes(word);
  // A word without an underscore, such as ERROR, is rarely meant as a variable.
  return own.includes(word) || new RegExp(`(?<!\\w)${word}[!?]?: (str|num|[Jj]oi|z\\.|Type|\\{)`).test(sources);
}

/** The variables that the error names, each with the text that follows its name. */
function namedIn(complaint: string, counts: (name: string) => boolean): Map<string, string> {
  const found = [...complaint.matchAll(/\b[A-Z][A-Z0-9_]{2,}\b/g)].filter(([name]) => counts(name));
  const named = new Map<string, string>();
  for (const [at, { 0: name, index }] of found.entries()) {
    const end = Math.min(found[at + 1]?.index ?? Infinity, index + COMPLAINT_LENGTH_MAX);
    named.set(name, `${named.get(name) ?? ''}\n${complaint.slice(index + name.length, end)}`);
  }
  return named;
}

/** Keys that must have a certain form. The errors of `node:crypto` name no variable. */
function keysFor(complaint: string, names: readonly string[]): Values[] {
  const pairs = names.filter((name) => /(PRIV|PUB)\w*KEY|KEY_(PRIV|PUB)/i.test(name) && !/PATH|FILE/i.test(name));
  const ciphers = names.filter((name) => /(CRYPT|CIPHER|AES)\w*(KEY|SECRET)|(^|_)IV$/i.test(name));
  const asPem = (encoding: BufferEncoding): Values =>
    pairs.map((name) => [name, Buffer.from(madeUpKey(name)).toString(encoding)]);
  const asBytes = (byte: string): Values => ciphers.map((name) => [name, byte.repeat(/IV$/i.test(name) ? 16 : 32)]);
  return [
    ...(/asymmetric|\bPEM\b|DECODER|secretOrP|pkcs#?8|spki/i.test(complaint) ? [asPem('utf8'), asPem('base64')] : []),
    ...(/invalid (key length|initialization vector)/i.test(complaint) ? [asBytes('a'), asBytes('aa')] : []),
  ];
}

/** The most likely first: the variables that an error names, then those with a usual value, and at last all without a default. */
export function variableChanges({ setup, boot, answers }: Situation): Change[] {
  const complaint = complaintOf(boot);
  const wanted = { port: setup.port, ...Object.fromEntries(Object.keys(setup.servers).map((kind) => [kind, true])) };
  const { env } = setup.service;
  const read = boot.observed.flatMap(({ variable }) => variable ?? []);
  const own = [...answers.unset, ...boot.observed.flatMap(({ variable, isOwn }) => (isOwn ? variable! : []))];
  const sources = [...answers.own.sources().values()].join('\n');
  const named = [...namedIn(complaint, (name) => name in env || isVariable(name, sources, own, read))];
  const usualValue = (name: string): string | undefined =>
    new RegExp(`\\b${name}\\b\\S* ===? ['"](dev|local)['"]`).exec(sources)?.[1] ?? placeholderFor(name, wanted);
  const change = (values: Values, why: string): Change[] => {
    const given = Object.fromEntries(
      values.filter(([name, value]) => value && value !== env[name] && !Object.hasOwn(answers.options.env ?? {}, name)),
    ) as Record<string, string>;
    const madeUp = { why, names: Object.keys(given) };
    const key = JSON.stringify(given);
    return key === '{}'
      ? []
      : [{ text: sentenceFor(why, madeUp.names), key, madeUp, apply: (now) => withEnv(now, given) }];
  };
  const mayMiss = complaint.trim() !== '' || (!hasWrite(boot) && boot.visits.some(({ works }) => !works));
  const unset = mayMiss ? own.filter((name) => !env[name] && !name.startsWith('npm_') && sources.includes(name)) : [];
  const hasDefault = (name: string): boolean => new RegExp(`\\b${name}\\b\\S* ?(\\|\\||\\?|&&|[!=]=)`).test(sources);
  const anyValue = (name: string): string => usualValue(name) || requiredValueFor(name);
  const [missing, rejected] = [named.filter(([name]) => !env[name]), named.filter(([name]) => env[name])];
  return [
    ...change(
      missing.map(([name, text]) => [name, valueAskedFor(text, usualValue(name)) ?? anyValue(name)]),
      'needs them',
    ),
    ...change(
      rejected.map(([name, text]) => [name, valueAskedFor(text, usualValue(name))]),
      'rejects their earlier values',
    ),
    ...keysFor(complaint, [...Object.keys(env), ...own]).flatMap((values) => change(values, 'needs real keys')),
    ...change(
      unset.map((name) => [name, usualValue(name)]),
      'needs them',
    ),
    ...change(
      rejected.map(([name]) => [name, usualValue(name)]),
      'rejects their earlier values',
    ),
    ...change(
      // A switch is off without a value, and the text `false` may turn it on.
      unset
        .filter((name) => !hasWrite(boot) && !hasDefault(name) && anyValue(name) !== 'false')
        .map((name) => [name, anyValue(name)]),
      'needs them',
    ),
  ];
}

const sentenceFor = (why: string, names: readonly string[]): string =>
  `These variables have made-up values, because the service ${why}: ${[...new Set(names)].join(', ')}.`;

/** A service that names one missing variable at each boot gets one sentence for all of them. */
export function sentencesOf(changes: readonly Change[]): string[] {
  return [...Map.groupBy(changes, ({ madeUp, text }) => madeUp?.why ?? text)].map(([key, group]) => {
    const names = group.flatMap(({ madeUp }) => madeUp?.names ?? []);
    return names.length === 0 ? key : sentenceFor(key, names);
  });
}
