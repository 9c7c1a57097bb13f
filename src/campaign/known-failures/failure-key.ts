/** Known failures. A gate's policy and the file of accepted failures both list them in this form. */

import { z } from 'zod';
import type { System } from '../../engine/system.ts';
import { findSystem, isBuiltIn } from '../../engine/systems/known.ts';
import { isStepOf, type StepName, stepNameOf } from '../../plan/acts.ts';
import { UNIDENTIFIED, writePrinted } from '../../plan/circumstance.ts';
import { readFacts, writeFacts } from '../../plan/finding-facts.ts';
import { type FormerNames, formerNamesOf, type Identity, identitiesOf } from '../../plan/former-names/identities.ts';
import { areFormerNamesWanted } from '../../plan/former-names/wanted.ts';
import { kindOfLine, levelOf } from '../../plan/line-kinds.ts';
import { listIn, neededFilesOf, SPARES } from '../../plan/losses.ts';
import { withoutValues } from '../../plan/messages.ts';
import { presentWording } from '../../plan/older-files/names.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { declareNames } from '../../plan/publishing/knowledge.ts';
import { withholdsText } from '../../plan/publishing/mode.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import { masked, withPlainMasks } from '../../plan/secrets/masking.ts';
import { isSameLine } from '../../plan/secrets/source-lines.ts';
import { digestedSign, isOfStall, readSign } from '../../plan/signs.ts';
import { isUnderFunctionsOf } from '../../plan/site-words.ts';
import { withoutBuildFolders } from './identity/build-folders.ts';
import { areSameCalls, callsOf, codeAt, nativeCodeAt, SOURCE_PLACE } from './identity/code.ts';
import { digestedCircumstance, keyDigestsOf, namesCarriedBy, withDigests } from './identity/digests.ts';
import { isSameCircumstance, isSameMessage } from './identity/later-secrets.ts';
import { needsOf } from './identity/needs.ts';
import { keysOf, type Origin, originOf } from './identity/origin.ts';
import { covers, failureSignature, readSignature, type Signature, signatureOf } from './signature.ts';

/** A day that the calendar has. */
export const DAY = z
  .string({ error: 'is not a date such as 2027-03-31' })
  .refine(isDay, 'is not a date such as 2027-03-31');

export function isDay(text: string): boolean {
  const [, year, month, date] = /^(\d{4})-(\d\d)-(\d\d)$/.exec(text) ?? [];
  if (year === undefined) return false;
  const days = new Date(Date.UTC(Number(year), Number(month), 0)).getUTCDate();
  return Number(month) >= 1 && Number(month) <= 12 && Number(date) >= 1 && Number(date) <= days;
}

export const WORDS = z.string().trim().min(1, 'is empty');

export const ACCEPTED_FAILURE = z.strictObject({
  scenario: WORDS,
  signature: WORDS.overwrite(presentWording).refine(
    (text) => readSignature(text).property !== '',
    'is not a signature: write it as INV-DURABLE-ACK @ site',
  ),
  code: WORDS.optional().describe('only a failure at a source line with this text'),
  function: WORDS.optional().describe('only a crash in this function'),
  detail: WORDS.optional().describe('only a failure with this message, in which # stands for numbers and ids'),
  stack: WORDS.optional().describe('only a crash or exit in these functions, of which the innermost comes first'),
  calls: z.array(WORDS).optional().describe('only a crash whose functions are called from lines with these digests'),
  entered: z.array(WORDS).optional().describe('only a rule that a node breaks in a step with all of these functions'),
  sentIn: WORDS.optional().describe('only a rule that a node breaks by a message from these functions'),
  diskError: z.boolean().optional().describe('only such a step with a disk error just before it, or only one without'),
  exit: z.int().optional().describe('only an exit with this code'),
  message: WORDS.optional().describe(
    'only a failure with this whole line, in which # stands for times, numbers and ids, or with its digest',
  ),
  lines: z.array(WORDS).optional().describe('only a crash or exit that comes with all of these lines'),
  circumstance: WORDS.overwrite(presentWording)
    .optional()
    .describe('only a failure across such a restart, or with this error in a log'),
  needs: z.array(WORDS).optional().describe('only a failure across all of these losses and crashes'),
  files: z.array(WORDS).optional().describe('the files that a run must be spared to pass'),
  witness: z
    .array(WORDS.refine((sign) => readSign(sign).kind !== undefined, 'is not a sign: let `accept --witness` write it'))
    .min(1)
    .optional()
    .describe('only a failure with all of these signs'),
  rate: z
    .strictObject({ failed: z.int().min(0), runs: z.int().min(1) })
    .refine(({ failed, runs }) => failed <= runs, 'has more failed runs than runs')
    .optional()
    .describe('how many measured runs had the failure with its witness'),
  owner: WORDS.optional(),
  reason: WORDS,
  expires: DAY.optional(),
});

type KeyedSystem = Pick<System, 'id' | 'hosts' | 'narrator'>;

/** An accepted failure as a file has it. */
export type StoredEntry = z.output<typeof ACCEPTED_FAILURE>;
export type AcceptedFailure = StoredEntry & Signature;

/** The readers of entries call this, so that no other code takes a signature's text apart. */
export function withSignatureRead<Key extends FailureKey>(key: Key): Key & Signature {
  // The user has written these for git, so CI may print them.
  const { reason = '', owner = '' } = key as Partial<StoredEntry>;
  declareNames(reason, owner, key.signature, key.stack ?? '', key.function ?? '', ...(key.calls ?? []));
  return { ...key, ...readSignature(key.signature) };
}

/** What tells a failure from others. It has no line number, seed or generated value, so unrelated edits do not change it. */
export const FAILURE_KEY = ACCEPTED_FAILURE.omit({ rate: true, owner: true, reason: true, expires: true });
export type FailureKey = z.output<typeof FAILURE_KEY>;

/** A failure of a run. `exact` is its signature with line numbers, as reports show it. */
export interface KeyedFailure {
  readonly key: FailureKey;
  readonly exact: string;
  readonly former?: FormerNames<KeyedFailure>;
  /** The losses and crashes between the operations that contradict each other. */
  readonly conditions?: readonly string[];
  /** The digests of its signs. */
  readonly signs?: readonly string[] | undefined;
  readonly origin?: Origin;
  readonly step?: StepName;
  /** The sources of a binary may be missing where it is tested. */
  readonly lacksSource?: boolean;
  readonly isOfModel?: boolean;
  /** The kinds of files that the power losses of its run have left whole. */
  readonly spared?: readonly string[];
  readonly finding: Finding;
}

/** What an entry is compared with. */
export type Matched = Omit<KeyedFailure, 'finding'>;

/** For a failure of which only the key is known. */
export function matchedOf(key: FailureKey): Matched {
  const origin = {
    message: key.message ?? '',
    lines: key.lines ?? [],
    stack: (key.stack ?? key.function)?.split(' < ') ?? [],
  };
  const { entered = [], sentIn, diskError = false } = key;
  const step = { entered, alsoEntered: entered, sentIn, diskError };
  return {
    key,
    exact: key.signature,
    conditions: key.needs ?? [],
    signs: key.witness?.map(digestedSign),
    origin,
    step,
  };
}

/** A failed run, or what a campaign has stored of one. */
export interface FailedRun {
  readonly plan: Pick<RunPlan, 'scenario' | 'cluster' | 'settings'>;
  readonly property: string;
  readonly findings: readonly Finding[];
}

/** Node words these errors itself, and puts only data into their quotes and brackets. */
const OF_RUNTIME = /^(Type|Range|Reference|Syntax|Assertion)Error\b|^\w+ \[ERR_/;
const LINE_NUMBER = /:\d+$/;
const TEXT_MAX = 120;

/**
 * The distinct failures of a run. One run of a user's system can fail several checks, and an accepted failure of one must not hide
 * the others. In a built-in model one fault breaks several properties at once, and the run names the one that counts.
 */
export function failuresOf(system: KeyedSystem, { plan, property, findings }: FailedRun): KeyedFailure[] {
  const isOurs = isBuiltIn(system.id);
  const counted = isOurs ? findings.filter((each) => each.property === property).slice(0, 1) : findings;
  const failures = new Map<string, KeyedFailure>();
  for (const finding of counted) {
    const exact = failureSignature(finding.property, finding.site);
    const failure = isOurs
      ? { key: { scenario: plan.scenario, signature: exact }, exact, finding, isOfModel: true }
      : { ...publishableFailure(system, plan, finding), spared: listIn(plan.settings?.[SPARES]) };
    const name = JSON.stringify([failure.key, readFacts(finding.args).conditions, readFacts(finding.args).signDigests]);
    if (!failures.has(name)) failures.set(name, failure);
  }
  return [...failures.values()];
}

function publishableFailure(system: KeyedSystem, plan: FailedRun['plan'], finding: Finding): KeyedFailure {
  const failure = usersFailure(system, plan, finding);
  const [own, ...carried] = namesCarriedBy<FailureKey>(finding).map((name) => ({ ...failure, ...name }));
  if (own !== undefined) return { ...own, former: { ...own.former, carried } };
  return withholdsText() ? { ...failure, key: withDigests(failure.key), former: { withText: failure } } : failure;
}

/** For a run that is about to be stored. Whoever reads it without its texts still gets the same failures. */
export function withKeyDigests(result: RunResult): RunResult {
  const system = withholdsText() ? findSystem(result.plan) : undefined;
  if (system === undefined || isBuiltIn(system.id) || result.findings.length === 0) return result;
  const findings = result.findings.map((finding) => {
    const keyDigests = keyDigestsOf(publishableFailure(system, result.plan, finding));
    return { ...finding, args: writeFacts({ keyDigests }, finding.args) };
  });
  return { ...result, findings };
}

function usersFailure(system: KeyedSystem, plan: FailedRun['plan'], finding: Finding): KeyedFailure {
  const portable = withoutBuildFolders(finding);
  const failure = keyedFailure(system, plan, portable ?? finding);
  const withBuildFolders = portable && areFormerNamesWanted() ? keyedFailure(system, plan, finding) : undefined;
  return { ...failure, finding, former: { ...failure.former, withBuildFolders } };
}

function keyedFailure(system: KeyedSystem, plan: FailedRun['plan'], finding: Finding): KeyedFailure {
  const { property, site, args } = finding;
  const exit = readFacts(args).code;
  const exact = failureSignature(property, site);
  const hostNames = system.hosts(plan).map(({ name }) => name);
  const origin = originOf(finding, hostNames);
  const host = hostNames.indexOf(readFacts(args).on ?? '');
  const scripts = (file: string): string | undefined => system.narrator?.source?.(host, file);
  const ofScript = codeAt(site, scripts);
  const code = ofScript || nativeCodeAt(finding, origin);
  const inFunction = functionOf(finding);
  const detail = detailOf(finding);
  const { stack, ...said } = keysOf(origin, site);
  const calls = callsOf(finding, stack ?? '', scripts);
  const isWhole = ofScript !== '' && (detail === said.message || isOfRuntime(detail, ofScript));
  const files = neededFilesOf(finding) ?? [];
  const circumstance = circumstanceOf(finding);
  const { needs, conditions } = needsOf(finding);
  const step = stepNameOf(args);
  const withoutLines = (inFunction === '' ? site : site.replace(LINE_NUMBER, '')).replace(SOURCE_PLACE, '$1');
  const key = {
    scenario: plan.scenario,
    signature: failureSignature(property, withoutLines).trim(),
    ...(code && { code }),
    ...(inFunction && { function: inFunction }),
    ...(stack && stack !== inFunction && { stack }),
    ...(calls.length > 0 && { calls }),
    ...(step.entered.length > 0 && { entered: [...step.entered], diskError: step.diskError }),
    ...(step.sentIn && { sentIn: step.sentIn }),
    ...(site.startsWith('fatal-exit: ') && exit !== undefined && { exit }),
    ...(detail && (isWhole || property !== 'INV-NO-EXCEPTION') && { detail }),
    ...(!isWhole && said),
    ...(circumstance && { circumstance }),
    ...(needs.length > 0 && { needs: [...needs] }),
    ...(files.length > 0 && { files: [...files] }),
  };
  const failureOf = (each: Finding): KeyedFailure => usersFailure(system, plan, each);
  const naming = { failureOf, signatureOf: failureSignature, circumstanceOf };
  return {
    key,
    exact,
    finding,
    signs: readFacts(args).signDigests,
    origin,
    step,
    former: { ...formerNamesOf(finding, naming), detail },
    lacksSource: inFunction !== '' && code === '',
    ...(conditions.length > 0 && { conditions }),
  };
}

/** A program may make such an error itself, or give an assertion a message. Its quotes then tell one bug from another. */
function isOfRuntime(detail: string, code: string): boolean {
  const [, firstWords] = /: ([A-Za-z]+ [A-Za-z]+)/.exec(detail) ?? [];
  return OF_RUNTIME.test(detail) && !/Error\s*\(/.test(code) && !(firstWords && code.includes(firstWords));
}

const functionOf = ({ property, args }: Finding): string =>
  property === 'INV-NO-EXCEPTION' ? (readFacts(args).function ?? '') : '';

/** A campaign groups its failures by this, so that two bugs with one symptom each get a row and a bundle. */
export function narrowSignatureOf(result: RunResult): string {
  const finding = result.findings.find(({ property }) => property === result.property);
  const isOfUser = result.verdict === 'failed' && finding !== undefined && !isBuiltIn(result.plan.system);
  return isOfUser ? narrowSignatureAt(finding) : signatureOf(result);
}

/** Earlier releases stored no digests, and nor does a system that publishes its text. */
export function narrowSignatureAt(finding: Finding, hasDigest = withholdsText()): string {
  const inFunction = LINE_NUMBER.test(finding.site) ? '' : functionOf(finding);
  const [carried] = namesCarriedBy<FailureKey>(finding);
  const circumstance = carried === undefined ? circumstanceOf(finding) : (carried.key.circumstance ?? '');
  const part = hasDigest ? digestedCircumstance(circumstance) : circumstance;
  return narrowed(failureSignature(finding.property, finding.site), part || inFunction);
}

const narrowed = (signature: string, circumstance = ''): string =>
  circumstance === '' ? signature : `${signature}: ${circumstance}`;

/** The key in one line, without its `needs`, which differ between the runs of one bug until these are shrunk. */
export function keyText(key: FailureKey): string {
  const { signature, code, stack: inFunction = key.function, circumstance } = key;
  const detail = [key.detail, key.message, ...(key.lines ?? [])].filter(Boolean).join('; ') || undefined;
  const step = [
    key.entered && `after ${key.entered.join(', ')}`,
    key.diskError && 'and a disk error',
    key.sentIn && `sent in ${key.sentIn}`,
  ];
  const place = [signature, inFunction && `in ${inFunction}`, ...step].filter(Boolean).join(' ');
  const symptom = `${place}${code === undefined ? '' : ` \`${code}\``}${detail === undefined ? '' : ` (${detail})`}`;
  return circumstance === undefined ? symptom : `${symptom}, ${circumstance}`;
}

/** Two accepted failures of one scenario are equal if these texts are. */
export function entryText(key: FailureKey): string {
  const text = key.calls?.length ? `${keyText(key)}, called at ${key.calls.join(' and ')}` : keyText(key);
  const needed = key.needs?.length ? `${text}, with ${key.needs.join(' and ')}` : text;
  return key.witness ? `${needed}, where ${key.witness.join(' and ')}` : needed;
}

/** An accepted failure stands for one signature in one scenario, never for a property alone. */
export function accepts(entry: FailureKey, failure: Matched): boolean {
  // Text that is pasted from a page may have no-break spaces. A program may also print them, so both forms count.
  const text = JSON.stringify(entry);
  const plain = text.replace(/[\u00a0\u2007\u202f]/g, ' ');
  if (plain !== text && accepts(JSON.parse(plain), failure)) return true;
  return identitiesOf<Matched>(failure).some((identity) => matches(entry, identity));
}

function matches(entry: FailureKey, failure: Matched & Identity): boolean {
  const { key, exact, aliases, circumstances, conditions = [] } = failure;
  // An accepted failure may have been written before a value in it was known as a secret.
  const signature = masked(entry.signature);
  return (
    entry.scenario === key.scenario &&
    ([...circumstances, key.function].some((each) => covers(signature, narrowed(exact, each))) ||
      covers(signature, key.signature) ||
      aliases.includes(signature) ||
      // It is a matter of chance which check notices a stall first.
      entry.witness?.some(isOfStall) === true) &&
    (entry.witness ?? []).every((sign) => failure.signs?.includes(digestedSign(sign))) &&
    (entry.circumstance === undefined || circumstances.some((each) => isSameCircumstance(entry.circumstance!, each))) &&
    (entry.function === undefined || entry.function === key.function) &&
    (entry.needs ?? []).every((need) => conditions.some((each) => isUnderFunctionsOf(masked(need), masked(each)))) &&
    isStepOf(entry, failure.step) &&
    hasOrigin(entry, failure) &&
    areSameCalls(entry.calls, key.calls) &&
    (entry.code === undefined || failure.lacksSource === true || isSameLine(masked(entry.code), key.code ?? '')) &&
    (entry.detail === undefined || isSameMessage(entry.detail, failure.detail))
  );
}

function hasOrigin({ stack, exit, message, lines = [] }: FailureKey, { key, origin }: Matched): boolean {
  return (
    (exit === undefined || exit === key.exit) &&
    (message === undefined || isSameMessage(message, origin?.message)) &&
    lines.every((line) => origin?.lines.some((each) => isSameMessage(line, each))) &&
    (stack === undefined || `${origin?.stack.join(' < ')} < `.startsWith(`${stack} < `))
  );
}

/** `today` is `YYYY-MM-DD`. An accepted failure still holds on the day on which it expires. */
export const hasExpired = ({ expires }: AcceptedFailure, today: string): boolean =>
  expires !== undefined && expires < today;

/** Tells apart two bugs with one symptom. An accepted failure without it stands for them all. */
function circumstanceOf({ property, site, args }: Finding): string {
  if (property === 'INV-WORKLOAD') return readFacts(args).circumstance ?? '';
  if (property !== 'INV-RECOVERS') return '';
  const printed = withPlainMasks(readFacts(args).printed ?? '');
  // The reason why a service cannot start often has no level, as with `perror` or the cause of a Java exception.
  const isReason = site === 'service-stays-down' && kindOfLine(printed) !== '';
  if (isReason || levelOf(printed) === 'error') return writePrinted(kindOfLine(printed));
  return /no-(progress|final-read)$|^nodes converge$/.test(site) ? UNIDENTIFIED : '';
}

/** A name that the user gave identifies a failure. Our own names, such as "atEnd throws", need the message beside them. */
function detailOf({ property, site, args }: Finding): string {
  const isGeneral = property === 'INV-NO-EXCEPTION' || site.endsWith(' throws');
  const { error, pending } = readFacts(args);
  const said = isGeneral ? error : property === 'INV-RECOVERS' ? pending : undefined;
  // A secret counts as an id.
  return withoutValues(withPlainMasks(said ?? ''))
    .slice(0, TEXT_MAX)
    .trim();
}
