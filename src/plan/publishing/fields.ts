/**
 * The schema of published data. A field is named `key` or `parent.key`, where lists do not count. A string in a field
 * that is not listed here is published word by word, as text.ts describes.
 */
import type { RunPlan } from '../plan.ts';

const setOf = (...lists: readonly string[]): ReadonlySet<string> => new Set(lists.flatMap((list) => list.split(' ')));

/** These are published whole, with all that they contain, because later commands find things by them. */
const NAMES = setOf(
  // What repeats a run.
  'plan planJson scenario scenarios.id variant profile system derived tested.faults plannedAs reached mark',
  // Hashes and versions.
  'hash traceHash planHash sha256 policySha256 checksum digest digests commit firedrill node versions identity',
  'hashes mergedFrom .code places config accepted cause.symptom builds baselineId',
  // Real files.
  'environment files filesRead fileUses configFiles hiddenVariables binaries file',
  // What tells failures apart.
  'property signature site formerSite wrapperSite circumstance formerCircumstance needs conditions earlierEvents',
  'args.causes args.on args.acts args.access args.earlierAccess waived.witness bundle.failure .failure',
  // Functions, and places in the source.
  'function wrapperFunction stack crashStack reporterStack hookStack messageStack accessStack earlierStack thrownStack',
  'crashLine args.at args.place args.binary entered alsoEntered sentIn',
  // The facts that consist of such names.
  'sites passedPoints hitPoints hitSends syncSites sleeps rareSteps backgroundSteps stepFaults overlaps risks',
  'openRounds possibleLevels levels comparisons dueChecks idleChecks server',
  // The values of settings, as plans have them.
  'listedValues chosenValues settingValues',
);

/** These have nothing but a program's text. */
const MESSAGES = setOf(
  'args.error args.line args.printed args.formerPrinted args.lastWords args.linesAround args.nearbyLine',
  'args.causedBy args.output args.adapterError args.signs logged.line loggedErrors.line excusedLines.line',
);
/** The same for texts that tell nothing apart, and so need no digest. */
const OUTPUT = setOf('commands.stdout commands.stderr statements.text');

/** A scenario's scripts and patterns. They stay private even inside a field of names. */
const SCRIPTS = setOf(
  'params.script commands.script steps.script prepare.run diagnose.run resolve.run expect.match expect.no_match',
);

export type FieldKind = 'name' | 'message' | 'output' | 'log' | 'words';

/** `owner` is the object that has the field, and `outer` the kind of the field in which that stands. */
export function kindOfField(parent: string, key: string, owner: object, outer: FieldKind): FieldKind {
  const path = `${parent}.${key}`;
  if (SCRIPTS.has(path)) return 'output';
  if (outer !== 'words') return outer;
  const { kind, host } = owner as { kind?: unknown; host?: unknown };
  if (MESSAGES.has(path)) return kind === 'observation' ? 'words' : 'message';
  if (OUTPUT.has(path) || (path === 'output.text' && kind === 'output')) return 'output';
  if (path === 'account.output') return 'log';
  // The listings without a kind have a node's lines, its command line or its files.
  if (path === 'listings.lines' && (kind === undefined || host !== undefined)) return 'log';
  // Unlike the pairs of a result, the list of a run document also has the run's facts, and those quote programs.
  if (path === 'runs.reached' && typeof Reflect.get(owner, key)?.[0] === 'string') return 'words';
  // This file is one that a program has named, and no real one.
  if (/^(decision|event)\.file$/.test(path)) return 'words';
  // A user's check may give its details any name, and one in the state of a node is the program's.
  const isOpen = parent === 'args' && /^(plan|hash|digest|commit|node|config|system|server|file|accepted)$/.test(key);
  return NAMES.has(path) || (NAMES.has(key) && !isOpen) || /[a-z]Digests?$/.test(key) ? 'name' : 'words';
}

export const isPlan = (value: unknown): value is RunPlan =>
  typeof value === 'object' && value !== null && 'faults' in value && 'seed' in value && 'cluster' in value;
