import { describe, expect, it } from 'vitest';
import type { OperatorStep } from '../../../src/plan/plan.ts';
import { judgeStep } from '../../../src/scenarios/operator/judge-step.ts';
import { sh } from './kit.ts';

function judged(script: string, expected: Partial<OperatorStep> = {}) {
  const usual = { expectCode: 0, expectMatch: [], expectNoMatch: [], timeoutUs: 9_000_000 };
  const step: OperatorStep = { id: 'step', on: 'bastion', phase: 'resolve', script, ...usual, ...expected };
  return judgeStep(step, sh(script, undefined, step.timeoutUs));
}

describe('a step fails by a wrong command in any line', () => {
  it.each([
    ['true\nkclt status\ntrue', 'unknown-command', 2, 'kclt status', 'command not found'],
    ['x=$(kctl --sinse 1 2>/dev/null) || true', 'unknown-option', 1, 'kctl --sinse 1', '--sinse'],
    ['echo | sort --revers-x | cat', 'unknown-option', 1, 'sort --revers-x', 'unrecognized option'],
    ['set -o pipefial; true', 'unknown-option', 1, 'set -o pipefial', 'invalid option name'],
    ['\n\nwipe\ntrue', 'refused', 3, 'wipe', 'the last copy'],
    ['o=-i; ls $o; true', 'not-modelled', 1, 'ls -i', 'option -i is not modelled'],
    ['mkdir /var/lib/kimberlite/x; true', 'not-modelled', 1, 'mkdir /var/lib/kimberlite/x', 'a new folder'],
    ["echo [] | jq '.[]|lenght'; true", 'syntax', 1, 'jq .[]|lenght', 'not defined'],
    ["true\nssh replica-0 'fi'; true", 'syntax', 2, 'fi', 'syntax error'],
    ['ssh replica-0\ntrue\nnosuch\ntrue', 'unknown-command', 3, 'nosuch', 'not found'],
    ['ssh replica-0\ntrue\nexit\nnosuch\ntrue', 'unknown-command', 4, 'nosuch', 'not found'],
    ['ssh replica-0 <<E\ntrue\nnosuch\nE\ntrue', 'unknown-command', 3, 'nosuch', 'not found'],
  ])('%j', (script, problem, line, command, printed) => {
    expect(judged(script)).toMatchObject({
      problem,
      line,
      command,
      printed: expect.stringContaining(printed),
      code: 0,
    });
  });

  it('but not by one that only fails', () => {
    expect(judged('grep x /nowhere; command -v nosuch; false; true')).toBeNull();
  });

  it('also where the code 1 that it expects is that of another command', () => {
    const script = 'cat --numbr /dev/null | grep -c ERROR';
    expect(judged(script, { expectCode: 1, expectMatch: ['^0$'] })).toMatchObject({ problem: 'unknown-option' });
    expect(judged(script, { expectCode: 1, expectMatch: ['unrecognized option'] })).toBeNull();
    expect(judged('cat --numbr', { expectCode: 1 })).toBeNull();
  });

  it.each(['.', '\\w+ \\w+', 'wipe', 'copy', '^'])(
    'also where the pattern %s matches a refusal by accident',
    (pattern) => {
      expect(judged('wipe; true', { expectMatch: [pattern] })).toMatchObject({ problem: 'refused' });
    },
  );

  it('also where another command ends with the code of a refusal', () => {
    expect(judged('wipe\ngrep x /dev/null', { expectCode: 1 })).toMatchObject({ problem: 'refused' });
    expect(judged('true\nwipe', { expectCode: 1 })).toBeNull();
  });

  it('unless it declares that very one', () => {
    expect(judged('wipe', { expectCode: 1 })).toBeNull();
    expect(judged('wipe; true', { expectMatch: ['refused: the last'] })).toBeNull();
    expect(judged('nosuch; wipe', { expectCode: 1 })).toMatchObject({ problem: 'unknown-command' });
    expect(judged('normal; true', { expectMatch: ['normal'] })).toMatchObject({ problem: 'unknown-command' });
  });
});

it('names the expectation that was not met', () => {
  expect(judged('echo a', { expectMatch: ['a', 'b+'] })).toMatchObject({
    problem: 'missing',
    pattern: 'b+',
    output: 'a\n',
  });
  expect(judged('echo a', { expectNoMatch: ['b', '^a'] })).toMatchObject({ problem: 'forbidden', pattern: '^a' });
  expect(judged('exit 3')).toMatchObject({ problem: 'exit-code', code: 3, wanted: 0 });
  expect(judged('sleep 10')).toMatchObject({ problem: 'timeout', code: 124 });
});

it('a notice neither satisfies a pattern nor offends against one', () => {
  expect(sh('ssh app@replica-0 true').stderr).toContain('a login as app');
  expect(judged('ssh app@replica-0 true', { expectNoMatch: ['login'] })).toBeNull();
  expect(judged('ssh app@replica-0 true', { expectMatch: ['login'] })).toMatchObject({ problem: 'missing' });
});
