import { expect, it } from 'vitest';
import { whyUnchecked } from '../../src/system/definition/unchecked.ts';

const BOUNDED = 'INV-ALWAYS @ commit_number <= op_number';
const DIGESTS = 'INV-ALWAYS @ equal commits have equal digests';
const POSITIONS = ['commit_number', 'op_number'];

it.each([
  [BOUNDED, {}, POSITIONS, ''],
  [BOUNDED, {}, ['commit_number'], 'no node reports op_number'],
  [BOUNDED, { state: undefined }, [], 'no "state"'],
  [BOUNDED, { properties: { 'commit_number <= op_number': false } }, POSITIONS, 'switched off'],
  [DIGESTS, {}, ['applied_number', 'digest'], ''],
  ['INV-ALWAYS @ logs match', { state: 'hook' }, ['op_number', 'log_terms'], 'no "consensus"'],
  ['INV-WORKLOAD @ lost', {}, [], ''],
  ['INV-WORKLOAD @ replicas differ', {}, [], 'no "dump"'],
  ['INV-NO-EXCEPTION @ fatal-line: mismatch', { logLines: { fatal: [/mismatch/] } }, [], ''],
  ['INV-NO-EXCEPTION @ fatal-line: mismatch', { logLines: { fatal: [/other/] } }, [], 'lacks its pattern'],
  ['INV-NO-EXCEPTION @ crash at kv.c:7', { failOnCrash: 'none' }, [], 'failOnCrash'],
])('%s with %j and the fields %j', (signature, more, reported, reason) => {
  const why = whyUnchecked({ services: {}, state: 'adapter', workload: { kind: 'log' }, ...more }, reported, signature);
  if (reason === '') expect(why).toBe('');
  else expect(why).toContain(reason);
});
