import { expect, it } from 'vitest';
import { run } from './kit.ts';

it.each([
  ['echo a | bzip2', 'bzip2 packs'],
  ['touch a; tar cjf b a', 'bzip2 packs'],
  ['seq 5000 | gzip', 'gzip may'],
  ['timeout 1 watch date', 'watch prints'],
  ['echo text >a; file a', 'file tells'],
  ['shopt -s extglob; echo @(a|b)', 'line 1: real bash needs'],
  ['sort --help', 'sort --help'],
  ['rg --type-list', 'rg --type-list'],
  ['ls /proc/self/fd', '/proc/self/fd'],
  ['test -d /proc/1', '/proc/1 is missing'],
  ['x=$(if :; then echo $LINENO; fi)', 'bash may count $LINENO'],
])('%s says past a redirection that it differs', (script, words) => {
  expect(run(`{ ${script}; } &>/dev/null`).stderr).toContain(`firedrill: ${words}`);
});
