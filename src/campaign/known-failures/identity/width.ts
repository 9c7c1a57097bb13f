/** Says how much an entry covers. This decides no verdict: it serves `accept`, and the warnings of `lint` and the gate. */
import { readCircumstance, readLostChange, readPrinted } from '../../../plan/circumstance.ts';
import { CLEAN_POWER_LOSS } from '../../../plan/losses.ts';
import { saysWhy } from '../../../plan/messages.ts';
import { fileOfOffset } from '../../../plan/own-code.ts';
import type { FailureKey } from '../waivers.ts';
import { BAD_ACCESS, LIKE_HELPER } from './origin.ts';

/** Checks of ours that bugs of every kind fail. */
const GENERAL_STALL =
  /^(service-stays-down|client-does-not-end|no-progress|(quorum|connected-node)-makes-no-progress|healthy-node-does-not-serve|no-final-read|node-does-not-answer|nodes converge|committed entries are applied|voters agree|writes-stay-slow|not-healthy|\S+ exits with \d+)$/;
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
  if (!GENERAL_STALL.test(site) || saysWhy(printed) || hasOrigin(key, true)) return undefined;
  return {
    covers: `every bug that fails the check "${site}"`,
    remedy: 'let the node print an error that says why it is stuck',
  };
}

function ofWorkload({ circumstance: given, needs = [], files }: FailureKey, site: string): Width | undefined {
  const [name = '', circumstance = given] = site.split(': ');
  if (files === undefined && needs.some((need) => readLostChange(need) !== undefined))
    return {
      covers: 'every run that loses these writes, and no run has shown that the failure needs them',
      remedy: 'remove the entry, and accept a bundle of the failure again',
    };
  if (needs.some((need) => need !== CLEAN_POWER_LOSS) || /\bwatch\b/.test(name)) return undefined;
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
  const [property, site = ''] = key.signature.split(' @ ');
  if (property === 'INV-NO-EXCEPTION') return ofCrash(key, site);
  if (property === 'INV-RECOVERS') return ofStall(key, site);
  return property === 'INV-WORKLOAD' ? ofWorkload(key, site) : undefined;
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
  const isSymptom = signature.startsWith('INV-WORKLOAD @ ') && key.files === undefined;
  return [
    `The entry covers every failure ${signature} in ${scenario}${conditions.length === 0 ? '.' : ' that'}`,
    ...conditions.map((each) => `  ${each}`),
    ...(stripped ? [`Its offsets hold only for this build of ${stripped}, which has no symbols for them.`] : []),
    ...(key.files === undefined ? [] : [`The same run passes if power losses spare ${key.files.join(' and ')}.`]),
    ...(isSymptom
      ? [
          'The entry names no lost file, so it would also cover any other bug that shows in the same way. No run is repeated to look behind it.',
        ]
      : []),
  ];
}
