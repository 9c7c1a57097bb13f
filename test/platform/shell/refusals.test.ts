import { describe, expect, it } from 'vitest';
import { run } from './kit.ts';

describe('what is not offered', () => {
  it.each([
    ['select x in a; do :; done', 'select'],
    ['f() { coproc cat; }', 'coproc'],
    ['x=$(python3 -c 1)', 'python3'],
    ['false && alias k=kubectl', 'alias'],
    ['echo "$BASH_ARGV"', 'the variable BASH_ARGV'],
    ['ls | sort --parallel=2', "sort: option '--parallel'"],
    ['set -o keyword', 'set: option keyword'],
    ['local lag[i + 1]=0', 'a blank in the subscript of a declaration'],
    ['cat <<$(date)', '$( ) as the delimiter of a here-document'],
    ['cp --backup=numbered a b', "cp: a value of option '--backup'"],
    ['wait -f 1', 'wait: option -f'],
    ['ulimit -f 1', 'ulimit: a limit of -f'],
    ['find . -newer later -ls', 'find: -ls'],
    ['jq --arg a --seq --stream .', 'jq: option --stream'],
    ['jq gamma', 'jq: gamma/0'],
    ['jq "_flatten(1)"', 'jq: _flatten/1'],
    ['diff -u0 a b', 'diff: option -0'],
    ['expand -4', 'expand: option -4'],
    ['uniq -1', 'uniq: option -1'],
    ['nice --5 true', "nice: option '--5'"],
    ['sort +1 a', 'sort: the position +1'],
    ['awk -W dump 1', 'awk: option -W dump'],
    ['tar cJf a b', 'tar: option -J'],
    ['sudo A=1 timeout $t bash -c "xargs perl"', 'perl'],
    ["dash -c '[[ a ]]'", '[[ in sh, which is dash and not bash,'],
    ['ls "$folder" -i', 'ls: option -i'],
    ['find $folder -mtime +$days -ls', 'find: -ls'],
    ['trap /usr/bin/perl EXIT', 'perl'],
    ['sed 1edate', "sed: the command `e'"],
    ['ulimit -n 8', 'ulimit: a limit of -n below 256'],
  ])('is refused with its line before anything runs: %s', (script, what) => {
    expect(run(`echo ran\n${script}`)).toMatchObject({
      stdout: '',
      stderr: `bash: line 2: ${what} is not modelled\n`,
      code: 127,
      complaints: [{ kind: 'not-modelled', line: 2 }],
    });
  });

  it.each([
    'p=perl; $p',
    '$(which perl)',
    'trap : CHLD',
    'printf %a 1',
    'a[5000000000]=1',
    'export SHELLOPTS',
    'touch a; test -N a',
    'find . -mmin -0.5',
    'seq inf',
    'ls [[:digit\\:]]',
    'date -d EST',
    'seq 10 | sort -m',
    'mkdir a; cd a; rmdir ../a; ls',
    'seq 3 >a; rg -U "1\\n2" -r x a',
    'yq -n "sort_by(parent)"',
    'chown stranger .',
    'fallocate -l 2G a; cat a',
    'TZ=Asia/Tokyo date',
    'cat /proc/vmstat',
    'bc <<< obase=2',
    'f() { f; }; f',
  ])('is refused when its turn comes: %s', (script) => {
    expect(run(script)).toMatchObject({ code: 127, complaints: [{ kind: 'not-modelled' }] });
  });

  it('is what another user may do with a file of root', () => {
    expect(run('touch a; sudo -u nobody test -w a').complaints).toMatchObject([{ kind: 'not-modelled' }]);
    expect(run('touch a; useradd app; chown app a; sudo -u app test -w a').complaints).toEqual([]);
  });

  it('is not bash in sh, which runs with a notice that no redirection hides', () => {
    expect(run("sh -c '[[ a ]] && echo yes' 2>/dev/null")).toMatchObject({
      stdout: 'yes\n',
      stderr: expect.stringContaining('sh runs as bash here for [['),
      complaints: [],
    });
  });

  it('may be a function of the script', () => {
    expect(run('service() { echo mine; }; service').stdout).toBe('mine\n');
  });
});

it.each([
  'while :; do :; done',
  'cat /dev/zero > /dev/null',
  'x=a; while :; do x=$x$x; done',
  'while :; do sleep 999 & done',
  'seq 1e12',
  "awk 'BEGIN { while (1) n++ }'",
  'echo | sed ":a; ba"',
  'jq -n "[range(1e12)]"',
])('ends what has no end: %s', (script) => {
  expect(run(script, { work: 1_000 }).complaints[0]?.printed).toContain('so much work');
});
