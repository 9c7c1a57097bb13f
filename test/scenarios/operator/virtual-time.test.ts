import { describe, expect, it } from 'vitest';
import { HOUR_US, rig, sh } from './kit.ts';

const at = ({ world }: { world: { nowUs: number } }): void => {
  world.nowUs = 3_723_000_000;
};

describe('time in a shell (R22)', () => {
  it.each([
    ['date', 'Fri Feb  6 11:02:03 UTC 2026\n'],
    ['date +%s', '1770375723\n'],
    ['date +%Y%m%d-%H%M%S', '20260206-110203\n'],
    ['date -u +"%F %T %j %a %B %p %I %y %-H %N"', '2026-02-06 11:02:03 037 Fri February AM 11 26 11 000000000\n'],
    ['sleep 0.125; date "+%3N %9N %_m %0e %%N"', '125 125000000  2 06 %N\n'],
    ['date -d "10 minutes ago" +%T', '10:52:03\n'],
    ['date -d @0 -Iseconds', '1970-01-01T00:00:00+00:00\n'],
    ['date --date="2026-02-06 12:00" +%s; date -R', '1770379200\nFri, 06 Feb 2026 11:02:03 +0000\n'],
    ['x=/tmp/logs-$(date +%s).txt; echo $x', '/tmp/logs-1770375723.txt\n'],
    ['jq -n "now | floor"', '1770375723\n'],
    ['printf "%(%H:%M)T\\n" -1', '11:02\n'],
    ['touch /tmp/a; stat -c "Modify: %y" /tmp/a', 'Modify: 2026-02-06 11:02:03.000000000 +0000\n'],
    ['sleep 5; echo $SECONDS', '5\n'],
    ['sleep 5 & sleep 3 & wait; echo $EPOCHSECONDS', '1770375728\n'],
    ['whoami; hostname', 'root\nbastion\n'],
    ['timeout 2 sleep 5; echo $?; date +%T', '124\n11:02:05\n'],
    ['timeout 5 sleep 2; echo $?; date +%T', '0\n11:02:05\n'],
    ['timeout 2.5 kctl --replica-id 0 --watch | wc -l; date +%T', '3\n11:02:05\n'],
    [
      'timeout 10 bash -c "sleep 3; timeout 2 sleep 9; echo \\$?; sleep 20; echo no"; echo $?; date +%T',
      '124\n124\n11:02:13\n',
    ],
    ['timeout 3 timeout 10 sleep 20; echo $?; date +%T', '124\n11:02:06\n'],
    ['timeout -s KILL 1m ssh replica-0 "sleep 70; echo no"; echo $?; date +%T', '137\n11:03:03\n'],
  ])('%s', (script, stdout) => {
    const result = sh(script, at);
    expect(result.stdout + (result.stderr ?? '')).toBe(stdout);
  });

  it.each([
    ['date -d whenever', 1, 'date: invalid date ‘whenever’\n'],
    ['sleep ten', 1, "sleep: invalid time interval ‘ten’\nTry 'sleep --help' for more information.\n"],
    ['timeout ten ls', 125, "timeout: invalid time interval ‘ten’\nTry 'timeout --help' for more information.\n"],
  ])('%s is an error', (script, code, stderr) => {
    expect(sh(script)).toMatchObject({ code, stderr });
  });
});

it('draws from the seed alone', () => {
  const script = "echo $RANDOM; mktemp; seq 9 | shuf; head -c 8 /dev/urandom | base64; ssh replica-1 'echo $RANDOM $$'";
  const printed = (seed: number) => rig(seed).shells.run(script, 'bastion', HOUR_US)?.stdout;
  expect(printed(1)).toBe(printed(1));
  expect(printed(1)).not.toBe(printed(2));
});
