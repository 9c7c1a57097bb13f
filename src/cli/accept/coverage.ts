/** What `accept` says about the entry that it writes. */

import type { FailureKey } from '../../campaign/known-failures/failure-key.ts';
import { ONLY_A_SYMPTOM, type Sort, symptomRemedy } from '../../campaign/known-failures/identity/sort.ts';
import type { Signature } from '../../campaign/known-failures/signature.ts';
import { fileOfOffset } from '../../plan/own-code.ts';
import { isOfStall } from '../../plan/signs.ts';

/** What a failure must have to match, a line for each key. */
export function coverageLines(key: FailureKey): string[] {
  const { scenario, signature, stack = key.function, code, message = key.detail, exit, lines = [], needs = [] } = key;
  const conditions = [
    stack && `is in ${stack}`,
    key.entered && `comes in a step that enters ${key.entered.join(' and ')}`,
    key.diskError !== undefined && `has ${key.diskError ? 'a' : 'no'} disk error in that step`,
    key.sentIn && `comes of a message that is sent in ${key.sentIn}`,
    code && `is at the line \`${code}\``,
    key.calls && `is called from the same ${key.calls.length === 1 ? 'line' : 'lines'} of code`,
    exit !== undefined && `has the exit code ${exit}`,
    message && `has the message "${message}"${message.includes('#') ? ', with any number or id for #' : ''}`,
    ...lines.map((line) => `comes with the line "${line}"`),
    key.circumstance && `comes ${key.circumstance}`,
    ...needs.map((need) => `comes with ${need}`),
    ...(key.witness ?? []).map((sign) => `has the sign "${sign}"`),
  ].filter((each) => typeof each === 'string');
  const stripped = fileOfOffset(stack ?? '');
  return [
    `The entry covers every ${key.witness?.some(isOfStall) ? 'stall' : `failure ${signature}`} in ${scenario}${conditions.length === 0 ? '.' : ' that'}`,
    ...conditions.map((each) => `  ${each}`),
    ...(stripped ? [`Its offsets hold only for this build of ${stripped}, which has no symbols for them.`] : []),
    ...(key.files === undefined ? [] : [`The same run passes if power losses spare ${key.files.join(' and ')}.`]),
  ];
}

const KNOWN_BY = {
  crash: 'a crash by its stack',
  rule: 'a broken rule by its function',
  loss: 'a loss by its files',
  witness: 'a symptom by its witness',
};

export function sortLines(sort: Sort, signature: Signature): string[] {
  if (sort !== 'symptom') return [`It identifies ${KNOWN_BY[sort]}, so searches and gates can pass with it.`];
  return [
    `It ${ONLY_A_SYMPTOM}. It keeps that symptom off the list of new failures.`,
    'The runs that it matches are not judged, so searches, gates and retests exit with 2 if they have one.',
    `To get a pass, ${symptomRemedy(signature)}.`,
  ];
}
