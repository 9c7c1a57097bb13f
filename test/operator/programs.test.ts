import { expect, it } from 'vitest';
import { sh } from './kit.ts';

// What needs a second host, virtual time, or a package that a recording machine lacks.
it.each([
  ['scp d/a replica-0:/tmp/; ssh replica-0 cat /tmp/a', 'one\n'],
  ['scp -r d root@replica-0:; scp "replica-0:d/s/*" /tmp; cat /tmp/b', 'two\n'],
  ['scp d replica-0:; echo $?; scp d/a nowhere:; echo $?; scp d/a replica-0:/no/; echo $?', '1\n255\n1\n'],
  ['rsync -a d e; rsync -a d/ f; ls e f', 'e:\nd\n\nf:\na\ns\n'],
  ['mkdir e; touch e/old; rsync -a d/ e; ls e; rsync -a --delete d/ e; ls e', 'a\nold\ns\na\ns\n'],
  ['rsync -a no e; echo $?; rsync -a d/ replica-1:x; ssh replica-1 cat x/s/b', '23\ntwo\n'],
  ['ssh replica-0 <<E\nssh replica-1 hostname\necho eaten\nE', 'replica-1\n'],
  ['export A=1; sudo printenv A; sudo -E printenv A; sudo A=2 printenv A; sudo -u app whoami', '1\n2\napp\n'],
  ['timeout 11 watch -tn5 date +%S', '00\n05\n10\n'],
  ['(sleep 3; echo ready >> d/a) & tail -f d/a | grep -m1 ready; echo $SECONDS', 'ready\n3\n'],
  ['while sleep 1; do echo "[$SECONDS]"; done | jq ".[0]" | head -2', '1\n2\n'],
  ['rg -n "t\\w+" d; rg -c one; echo Up | rg -S up', 'd/s/b:1:two\nd/a:1\nUp\n'],
  ['tree d', 'd\n├── a\n└── s\n    └── b\n\n2 directories, 2 files\n'],
  ['echo "a: {b: x}" > y; yq .a.b y; yq -i .c=1 y; yq -o json -c . y', 'x\n{"a":{"b":"x"},"c":1}\n'],
])('%s', (script, stdout) => {
  expect(sh(`mkdir -p d/s; echo one > d/a; echo two > d/s/b; ${script}`)).toMatchObject({ stdout, complaints: [] });
});
