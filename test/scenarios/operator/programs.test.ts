import { expect, it } from 'vitest';
import { HOUR_US, rig, sh } from './kit.ts';

// What needs a second host, virtual time, or a package that a recording machine lacks.
it.each([
  ['scp d/a replica-0:/tmp/; ssh replica-0 cat /tmp/a', 'one\n'],
  ['scp -r d root@replica-0:; scp "replica-0:d/s/*" /tmp; cat /tmp/b', 'two\n'],
  ['scp d replica-0:; echo $?; scp d/a nowhere:; echo $?; scp d/a replica-0:/no/; echo $?', '1\n255\n1\n'],
  ['rsync -a d e; rsync -a d/ f; ls e f', 'e:\nd\n\nf:\na\ns\n'],
  ['mkdir e; touch e/old; rsync -a d/ e; ls e; rsync -a --delete d/ e; ls e', 'a\nold\ns\na\ns\n'],
  ['rsync -a no e; echo $?; rsync -a d/ replica-1:x; ssh replica-1 cat x/s/b', '23\ntwo\n'],
  ['ssh replica-0 <<E\nssh replica-1 hostname\necho eaten\nE', 'replica-1\n'],
  [
    'export A=1; sudo printenv A; sudo -E printenv A; sudo A=2 printenv A; useradd app; sudo -u app whoami',
    '1\n2\napp\n',
  ],
  ['timeout 11 watch -tn5 date +%S', '00\n05\n10\n'],
  ['(sleep 3; echo ready >> d/a) & tail -f d/a | grep -m1 ready; echo $SECONDS', 'ready\n3\n'],
  ['while sleep 1; do echo "[$SECONDS]"; done | jq --unbuffered ".[0]" | head -2', '1\n2\n'],
  ['rg -n "t\\w+" d; rg -c one; echo Up | rg -S up', 'd/s/b:1:two\nd/a:1\nUp\n'],
  ['printf "[a]\nb = 1\n" > c.toml; yq .a.b c.toml; yq -i .a.b=2 c.toml; cat c.toml', '1\n[a]\nb = 2\n'],
  ['echo "a: {b: 1}" | yq -I4 .; printf -- "---\nt: x\n---\ntext\n" | yq -f .t', 'a:\n    b: 1\nx\n'],
  ['(echo a; sleep 5) | grep a | { read; echo $SECONDS; }', '5\n'],
  ['(echo a; sleep 5) | grep --line-buffered a | sed -u p | stdbuf -oL cut -c1 | { read; echo $SECONDS; }', '0\n'],
  ['tree d', 'd\n├── a\n└── s\n    └── b\n\n2 directories, 2 files\n'],
  [
    'echo "<a id=\\"1\\"><b>x</b></a>" > a.xml; yq -o json -c . a.xml; yq -c -o xml . a.xml',
    '{"a":{"b":"x","+@id":"1"}}\n<a id="1"><b>x</b></a>\n',
  ],
  ['printf "[a]\nb=x\n" > a.ini; yq .a.b a.ini; yq -o ini . a.ini', 'x\n[a]\nb=x\n'],
  [
    'printf "a;b\n1;x\n" | yq -p csv --csv-delimiter=";" -o json -c .; yq -n -o csv "[{a: 1}]"',
    '[{"a":1,"b":"x"}]\na\r\n1\n',
  ],
  ['printf -- "---\na: 1\n" | yamllint -; echo $?; echo "a: [" | yamllint - | grep -c "(syntax)"', '0\n1\n'],
  ['echo "a: {b: {c: 1}}" > y; yq ".a.b.c | parent" y; yq ".a.b | parents | length" y', 'c: 1\n2\n'],
  ['fallocate -l 2G a; truncate -s 2G b; du -h a b; find . -size +1G', '2.0G\ta\n0\tb\n./a\n./b\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c "[.a.b.c | parent]"', '[{"c":1}]\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c "(.a.b | parent) | keys"', '["b"]\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c "{x: (.a.b.c|parent)}"', '{"x":{"c":1}}\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c ".a | [.b | parent]"', '[{"b":{"c":1}}]\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c ".a.b.c | select(parent.c==1)"', '1\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c ".a.b.c | parent | parent | keys"', '["b"]\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c ".a.b | map(parent)"', '[{"c":1}]\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c "[.a | parent(5)]"', '[]\n'],
  ['echo "a: {b: {c: 1}}" | yq -o json -c "{parent: .parent}"', '{"parent":null}\n'],
  ['echo "a: {b: x}" > y; yq .a.b y; yq -i .c=1 y; yq -o json -c . y', 'x\n{"a":{"b":"x"},"c":1}\n'],
])('%s', (script, stdout) => {
  expect(sh(`mkdir -p d/s; echo one > d/a; echo two > d/s/b; ${script}`)).toMatchObject({ stdout, complaints: [] });
});

it.each([
  ['ssh "$h" "cd $d; sudo python3 x"', 2],
  ['ssh replica-0 <<E\ntrue\npython3\nE', 4],
  ['ssh replica-0\nssh replica-1\npython3', 4],
])('refuses the text behind ssh before anything runs: %s', (script, line) => {
  expect(sh(`echo ran\n${script}`)).toMatchObject({ stdout: '', complaints: [{ kind: 'not-modelled', line }] });
});

it('ends the jobs of a host that goes down, and empties its /tmp', () => {
  const { world, shells } = rig();
  const onBoth = (script: string) =>
    ['replica-0', 'replica-1'].map((host) => shells.run(script, host, HOUR_US)?.stdout);
  onBoth('touch kept /tmp/t; (trap "touch trapped" EXIT; sleep 5; touch late) &');
  world.up.delete('replica-0');
  shells.settle();
  world.up.add('replica-0');
  expect(onBoth('sleep 9; echo * /tmp/*')).toEqual(['kept /tmp/*\n', 'kept late trapped /tmp/t\n']);
});
