/** Says how much an entry covers. This decides no verdict: it serves `accept`, and the warnings of `lint`, the searches and the gate. */
import { readCircumstance, readLostChange, readPrinted } from '../../../plan/circumstance.ts';
import { A_POWER_LOSS, A_RESTART, CLEAN_POWER_LOSS, hasNeeds, INVARIANT } from '../../../plan/losses.ts';
import { saysWhy } from '../../../plan/messages.ts';
import { fileOfOffset } from '../../../plan/own-code.ts';
import type { FailureKey } from '../waivers.ts';
import { BAD_ACCESS, LIKE_HELPER } from './origin.ts';

/** Bugs of every kind fail any other check of recovery. These name their host, or are those of models and runbooks. */
const NARROW_STALL = /^(endless-loop|not-converged|not-within-mttr|counterfactual)\b/;
/** Many bugs come with these. */
const WEAK_NEEDS = [CLEAN_POWER_LOSS, A_POWER_LOSS, A_RESTART];
const GENERAL_ANOMALY = /^(not linearizable|lost|replicas differ)$/;

export interface Width {
  /** Completes "it covers". */
  readonly covers: string;
  readonly remedy: string;
}

function hasOrigin({ stack, function: name, code, detail, message, lines }: FailureKey, isStall: boolean): boolean {
  const functions = (stack ?? name)?.split(' < ') ?? [];
  const said = [message, isStall ? undefined : detail, ...(lines ?? [])];
  return (
    code !== undefined ||
    functions.some((each) => BAD_ACCESS.test(message ?? '') || !LIKE_HELPER.test(each)) ||
    said.some((each) => saysWhy(each ?? ''))
  );
}

function ofCrash(key: FailureKey, site: string): Width | undefined {
  const [, kind, place = ''] = /^(crash|fatal-exit|fatal-line)(?: at |: |$)(.*)/.exec(site) ?? [];
  // A campaign's name for a crash may end in its line or function.
  if (kind === undefined || (kind === 'crash' && place.includes(':')) || hasOrigin(key, false)) return undefined;
  if (kind === 'fatal-line') return { covers: 'every line that this pattern matches', remedy: 'add its `message`' };
  return {
    covers: `every ${kind === 'crash' ? 'crash' : 'fatal exit'} of ${place || 'any program'} that looks like this one`,
    remedy: 'build the program with -g, or let it print why it stops',
  };
}

function ofStall(key: FailureKey, site: string): Width | undefined {
  const printed = readPrinted(key.circumstance) ?? '';
  if (NARROW_STALL.test(site) || saysWhy(printed) || hasOrigin(key, true)) return undefined;
  return {
    covers: `every bug that fails the check "${site}"`,
    remedy: 'let the node print an error that says why it is stuck',
  };
}

const hasCause = ({ needs = [] }: FailureKey): boolean => needs.some((need) => !WEAK_NEEDS.includes(need));

function ofUntestedLoss({ needs = [], files }: FailureKey): Width | undefined {
  if (files !== undefined || needs.every((need) => readLostChange(need) === undefined)) return undefined;
  return {
    covers: 'every run that loses these writes, and no run has shown that the failure needs them',
    remedy: 'remove it, and accept a bundle of the failure again',
  };
}

/** The name of an invariant says what is wrong, and never why. Only a check that throws has a message. */
function ofInvariant(key: FailureKey, name: string): Width | undefined {
  if (hasCause(key) || hasOrigin(key, false)) return undefined;
  return {
    covers: `every bug that breaks "${name}"${key.needs?.length ? ` after ${key.needs[0]}` : ''}`,
    remedy:
      'accept a shrunk bundle in which a lost write or a crash point causes the failure, or let the node crash where the bug is',
  };
}

function ofWorkload(key: FailureKey, site: string): Width | undefined {
  const [name = '', circumstance = key.circumstance] = site.split(': ');
  if (hasCause(key) || /\bwatch\b/.test(name)) return undefined;
  const read = readCircumstance(circumstance);
  const isGeneral = read && read.action === undefined && (read.restart !== 'none' || GENERAL_ANOMALY.test(name));
  if (circumstance !== undefined && !isGeneral) return undefined;
  return {
    covers: `every bug that shows as "${name}"${circumstance === undefined ? '' : ` ${circumstance}`}`,
    remedy: 'shrink the bundle, or find one in which a crash point or a lost write causes the failure',
  };
}

/** Undefined unless the entry has nothing that tells its bug from others with the same symptom. */
export function widthOf(key: FailureKey): Width | undefined {
  const [property = '', site = ''] = key.signature.split(' @ ');
  if (property === 'INV-NO-EXCEPTION') return ofCrash(key, site);
  if (property === 'INV-RECOVERS' || property === 'INV-QUORUM-SERVES') return ofStall(key, site);
  if (property === 'INV-WRITE-NEEDS-QUORUM')
    return {
      covers: 'every bug that acknowledges a write without a quorum',
      remedy: 'let the node crash where the bug is',
    };
  if (!hasNeeds(property)) return undefined;
  return ofUntestedLoss(key) ?? (property === INVARIANT ? ofInvariant(key, site) : ofWorkload(key, site));
}

/** What a failure must have to be covered, a line for each key. */
export function coverageLines(key: FailureKey): string[] {
  const { scenario, signature, stack = key.function, code, message = key.detail, exit, lines = [], needs = [] } = key;
  const conditions = [
    stack && `is in ${stack}`,
    code && `is at the line \`${code}\``,
    exit !== undefined && `has the exit code ${exit}`,
    message && `has the message "${message}"${message.includes('#') ? ', with any number or id for #' : ''}`,
    ...lines.map((line) => `comes with the line "${line}"`),
    key.circumstance && `comes ${key.circumstance}`,
    ...needs.map((need) => `comes with ${need}`),
  ].filter((each) => typeof each === 'string');
  const stripped = fileOfOffset(stack ?? '');
  const isSymptom = hasNeeds(signature.split(' @ ')[0]!) && key.files === undefined;
  return [
    `The entry covers every failure ${signature} in ${scenario}${conditions.length === 0 ? '.' : ' that'}`,
    ...conditions.map((each) => `  ${each}`),
    ...(stripped ? [`Its offsets hold only for this build of ${stripped}, which has no symbols for them.`] : []),
    ...(key.files === undefined ? [] : [`The same run passes if power losses spare ${key.files.join(' and ')}.`]),
    ...(isSymptom
      ? [
          `The accepted failure names no lost file, so it would also cover any other bug that shows in the same way.${signature.startsWith(INVARIANT) ? '' : ' No run is repeated to look behind it.'}`,
        ]
      : []),
  ];
}
