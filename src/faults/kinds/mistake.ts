import { defineKind, UNTREATED } from '../kind.ts';
import { fired, refused } from '../strike.ts';

/** Most incidents begin with a change: a setting, an owner, a firewall rule. It stays until somebody takes it back. */
export const OPERATOR_MISTAKE = defineKind({
  kind: 'operator.mistake',
  words: 'somebody else runs a script on the host',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'hosts',
  params: [{ kind: 'text', name: 'script', default: 'true' }],
  random: { never: 'needs a shell, which runs with random faults never have' },
  strike(strike) {
    const { runScript } = strike.surface;
    if (runScript === undefined) return refused('the plan has no shell');
    for (const host of strike.hosts) runScript(host, strike.fault.label, strike.choice('script'));
    return fired();
  },
});
