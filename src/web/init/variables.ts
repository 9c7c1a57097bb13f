/** Values for the variables that a boot shows to be missing or wrong. */
import { generateKeyPairSync } from 'node:crypto';
import { isSwitchName, placeholderFor, requiredValueFor } from './environment.ts';
import { type Change, withEnv } from './setup.ts';
import { complaintOf, hasErrors, hasWrite, type Situation } from './symptoms.ts';

type Values = readonly (readonly [name: string, value: string | undefined])[];

/** Validators write a few lines about each variable. */
const COMPLAINT_LENGTH_MAX = 240;
const DEMANDS = /required|missing|must |expected|invalid/i;
const SINGLE_TRIALS_MAX = 4;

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

const sourcesOf = ({ answers }: Situation): string => [...answers.own.sources().values()].join('\n');

/** The variables without a value that the project's own code has read in this boot, in their order. */
const ownReads = ({ boot }: Situation): string[] =>
  boot.observed.flatMap(({ variable, isOwn }) => (isOwn ? variable! : []));

/** A switch is off without a value. Any value may turn it on, even the text `false`. */
function isSwitch(name: string, sources: string): boolean {
  const read = String.raw`[\w.['"]*\b${name}\b['"\]]*`;
  const tested = String.raw`(\bif \(|Boolean\(|&& )${read}( \|\||\))|!!${read}|[ (]${read} (&&|\? |[!=]==? ['"](true|false|[01])['"])`;
  return isSwitchName(name) || new RegExp(tested).test(sources);
}

function usualValueOf(name: string, { setup }: Situation, sources: string): string | undefined {
  const wanted = { port: setup.port, ...Object.fromEntries(Object.keys(setup.servers).map((kind) => [kind, true])) };
  return new RegExp(`\\b${name}\\b\\S* ===? ['"](dev|local)['"]`).exec(sources)?.[1] ?? placeholderFor(name, wanted);
}

function changeTo({ setup, answers }: Situation, values: Values, why: string, isGuess = false): Change[] {
  const isNew = ([name, value]: Values[number]): boolean =>
    Boolean(value) && value !== setup.service.env[name] && !Object.hasOwn(answers.options.env ?? {}, name);
  const given = Object.fromEntries(values.filter(isNew)) as Record<string, string>;
  const names = Object.keys(given);
  if (names.length === 0) return [];
  const [text, key] = [sentenceFor(why, names), JSON.stringify(given)];
  return [{ text, key, isGuess, madeUp: { why, names }, apply: (now) => withEnv(now, given) }];
}

/** Those of the variables that may get a value although no error names them. */
function guessable(names: readonly string[], { setup, boot }: Situation, sources: string): string[] {
  const mayMiss = hasErrors(boot) || (!hasWrite(boot) && boot.visits.some(({ works }) => !works));
  return [...new Set(mayMiss ? names : [])].filter(
    (name) =>
      !setup.service.env[name] && !name.startsWith('npm_') && sources.includes(name) && !isSwitch(name, sources),
  );
}

/** The most likely first: the variables that an error names, and then those with a usual value. */
export function variableChanges(situation: Situation): Change[] {
  const { setup, boot, answers } = situation;
  const [complaint, sources, { env }] = [complaintOf(boot), sourcesOf(situation), setup.service];
  const read = boot.observed.flatMap(({ variable }) => variable ?? []);
  const own = [...answers.unset, ...ownReads(situation)];
  const named = [...namedIn(complaint, (name) => name in env || isVariable(name, sources, own, read))];
  const usual = (name: string): string | undefined => usualValueOf(name, situation, sources);
  const usualValues = (names: readonly string[]): Values => names.map((name) => [name, usual(name)]);
  // A log may also name a switch to say that a feature is off, or how to get around a check.
  const isDemanded = (name: string, text: string): boolean =>
    DEMANDS.test(text) || new RegExp(`(required|missing).*${name}`, 'i').test(complaint);
  const missing: Values = named
    .filter(([name, text]) => !env[name] && (!isSwitch(name, sources) || isDemanded(name, text)))
    .map(([name, text]) => [name, valueAskedFor(text, usual(name)) ?? (usual(name) || requiredValueFor(name))]);
  const rejected = named.filter(([name]) => env[name]);
  const corrected: Values = rejected.map(([name, text]) => [name, valueAskedFor(text, usual(name))]);
  const keys = keysFor(complaint, [...Object.keys(env), ...own]);
  return [
    ...changeTo(situation, missing, 'needs them'),
    ...changeTo(situation, corrected, 'rejects their earlier values'),
    ...keys.flatMap((values) => changeTo(situation, values, 'needs real keys')),
    ...changeTo(situation, usualValues(guessable(own, situation, sources)), 'needs them', true),
    ...changeTo(situation, usualValues(rejected.map(([name]) => name)), 'rejects their earlier values', true),
  ];
}

/** The last resort, for variables whose names suggest no value. Each is tried alone, so that only a needed one keeps its value. */
export function arbitraryValues(situation: Situation): Change[] {
  if (hasWrite(situation.boot) || !hasErrors(situation.boot)) return [];
  const sources = sourcesOf(situation);
  const hasDefault = (name: string): boolean => new RegExp(`\\b${name}\\b\\S* ?(\\|\\||\\?|[!=]=)`).test(sources);
  const values: Values = guessable(ownReads(situation).reverse(), situation, sources)
    .filter((name) => !hasDefault(name) && requiredValueFor(name) !== 'false')
    .map((name) => [name, usualValueOf(name, situation, sources) || requiredValueFor(name)]);
  return [
    ...values.slice(0, SINGLE_TRIALS_MAX).flatMap((each) => changeTo(situation, [each], 'needs them')),
    // One check may ask for several.
    ...changeTo(situation, values, 'needs them').map((change) => ({ ...change, mustAdvance: true })),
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
