import { expect, it } from 'vitest';
import { run } from './kit.ts';

it.each([
  ['echo a | bzip2', 'bzip2 packs'],
  ['touch a; tar cjf b a', 'bzip2 packs'],
  ['seq 5000 | gzip', 'gzip may'],
  ['timeout 1 watch date', 'watch prints'],
  ['echo text >a; file a', 'file does not detect'],
  ['shopt -s extglob; echo @(a|b)', 'line 1: real bash needs'],
  ['sort --help', 'sort --help'],
  ['rg --type-list', 'rg --type-list'],
  ['ls /proc/self/fd', '/proc/self/fd'],
  ['test -d /proc/1', '/proc/1 is missing'],
  ['x=$(if :; then echo $LINENO; fi)', 'bash may count $LINENO'],
])('%s says past a redirection that it differs', (script, words) => {
  expect(run(`{ ${script}; } &>/dev/null`).stderr).toContain(`firedrill: ${words}`);
});

it.each([
  ['x=$(cut -f0 2>&1)', 'the wording of an error of cut'],
  ['echo é | LC_ALL=C sed s/././', 'text beyond ASCII in a locale of bytes'],
  ['TZ=Asia/Tokyo ls -l', 'ls under TZ'],
  ['true & sleep 1; jobs', 'whether jobs still shows'],
  ['printf %.20f 0.1', 'a digit of printf'],
  ['shopt -s extglob; [[ !(-f a) ]]', '[[ !( ) ]] under extglob'],
  ["read name <<<'a b\\ '", 'what read keeps'],
  ['(set -o posix; export 1a || :)', 'whether this error of export ends'],
  [`peers=(''); name='peers[@]'; : "\${!name:-none}"`, 'whether a list that is named indirectly'],
  [`declare -A up; test -v 'up[node"1"]'`, 'the subscript node"1"'],
  ['stat .', 'the full report of stat'],
  ['env printf %q a', 'what /usr/bin/printf makes of %q'],
  ['diff <(seq 2) <(seq 2 | tac)', 'which of several equal lines'],
  ["jq -n '{a: 1 + 1}'", 'jq 1.6 rejects'],
  ["jq -n 'try max catch .'", 'the wording of an error that jq catches'],
  ['case a in @(a|b)) esac', 'real bash needs'],
  ['jq -n debug 2>err', "where jq's debug lines stand"],
  ["{ x=$(printf 'a\\0'); } 2>err", "bash's warning of a NUL"],
  ['echo a >f; timeout 3 tail -F f 2>err & sleep 1; echo b >f; wait', 'what tail says of a file'],
])('%s says once, with its line, that it may differ', (script, words) => {
  const { stderr } = run(`\nfor _ in 1 2; do ${script}; done &>/dev/null`);
  expect(stderr.split(`firedrill: line 2: ${words}`)).toHaveLength(2);
});

it('an error that nobody reads has no notice', () => {
  expect(run('cut -f0; cut -f0 &>/dev/null').stderr).not.toContain('firedrill');
});
