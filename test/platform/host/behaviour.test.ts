import { describe, expect, it } from 'vitest';
import { REAL_OPTIONS } from '../../../src/platform/host/real-options.ts';
import { Rig } from '../../cluster/commands/kit.ts';
import { terminal } from '../../cluster/commands/terminal.ts';

const releases = ['v0.3.0', 'v0.3.0', 'v0.3.0'];

describe('whose mistake it is', () => {
  const rig = new Rig();

  it.each([
    ['iostat -p', 'iostat -Q'],
    ['curl --http2 replica-0', 'curl --htp2 replica-0'],
    ['journalctl --list-boots', 'journalctl --usage'],
    ['systemctl mask chrony', 'systemctl restrat chrony'],
    ['chronyc sourcestats', 'chronyc status'],
    ['kubectl taint node', 'kubectl restart pod'],
    ['kubectl --as x get pods', 'kubectl get pods --wide'],
    ['aws ec2 run-instances', 'aws ec2 resize-instance'],
    ['aws ec2 stop-instances --instance-ids i-0001 --dry-run', 'aws ec2 stop-instances --instance-ids i-0001 --wait'],
  ])("%s is ours, %s the runbook's", (gap, slip) => {
    expect([rig.run(gap).complaint, rig.run(slip).complaint]).toEqual(['not-modelled', 'unknown-option']);
    expect(rig.machine(0).isUp).toBe(true);
  });

  it.each([
    ['free --help', 0, 'the text of free --help may differ'],
    ['touch a; rsync -v a b', 0, 'rsync -v lists unchanged files'],
    ['x=$(curl replica-0:9090/health 2>&1)', 0, 'no progress meter'],
    ['curl -sS -o /no/file replica-0:9090/health', 23, 'Failure writing'],
    ["printf '* * * * * true' | crontab -", 1, 'missing newline'],
  ])('%s does not pass in silence', (script, code, words) => {
    expect(terminal(rig)(script)).toMatchObject({ code, stderr: expect.stringContaining(words) });
  });

  it('no tool offers an option that the real one has not', () => {
    const invented = [...REAL_OPTIONS]
      .filter(([command]) => !/^(pg_|psql|redis)/.test(command))
      .flatMap(([command, own]) => {
        const real = `${own} ${REAL_OPTIONS.get(command.split(' ')[0] as string)}`.split(' ');
        const rows = rig.run(`${command} --help`).stdout.match(/^ {2}-.*/gm) ?? [];
        // getopt_long and aws take the beginning of a long name.
        const isReal = (word: string) =>
          real.some((each) => each === word || (word.length > 2 && each.startsWith(word)));
        return rows
          .flatMap((row) => row.match(/-[\w-]+/g) ?? [])
          .filter((word) => !isReal(word))
          .map((word) => `${command} ${word}`);
      });
    // The real ones take these, and their help does not say so.
    expect(invented).toEqual([
      'chronyc -a',
      'df -m',
      'journalctl -l',
      'journalctl --full',
      'ps --no-heading',
      'systemctl --no-legend',
    ]);
  });
});

it('a killed service comes back by its supervisor, and the journal is followed until it says so', () => {
  const rig = new Rig();
  Object.assign(rig.machine(1).supervisor, { policy: 'on-failure', delayUs: 5_000_000 });
  const { stdout } = terminal(
    rig,
    'replica-1',
  )(`kill -9 $(pidof kimberlite-server)
    systemctl is-active kimberlite
    ss -Htln | wc -l
    timeout 20 journalctl -f -n 0 -u kimberlite -o json | grep -m1 starts | jq -r ._PID
    systemctl is-active --quiet kimberlite && systemctl show -p MainPID --value kimberlite
    ss -Htln | wc -l
    pkill kimberlite; sleep 10; systemctl is-active kimberlite`);
  expect(stdout.split('\n')).toEqual(['activating', '1', '1002', '1002', '3', 'inactive', '']);
});

it('cron runs what is due while its host is on', () => {
  const rig = new Rig();
  const run = terminal(rig);
  run(
    String.raw`printf '%s\n' '*/2 10 * feb fri date +\%R >>ran' '* * * * 7 echo sunday >>ran' '1 * 1 * 5 echo either >>ran' | ssh replica-1 crontab -`,
  );
  run('sleep 210');
  rig.machine(1).powerLoss('power', 'mix');
  run('sleep 60');
  rig.machine(1).powerOn(0);
  expect(run('sleep 100; ssh replica-1 cat ran').stdout).toBe('either\n10:02\n10:06\n');
});

it('kubectl restarts a set from the top down, goes back, and runs commands in a pod', () => {
  const rig = new Rig({ deployment: { platform: 'kubernetes', releases, volume: 'claim', joining: -1 } });
  const run = (script: string): string => terminal(rig)(`k() { kubectl -n production "$@"; }; ${script}`).stdout;
  expect(run('k rollout restart sts/kimberlite; k rollout status sts/kimberlite')).toMatch(/Waiting.*complete: 3/s);
  expect(run('k get events --field-selector reason=Killing -o jsonpath={.items[*].involvedObject.name}')).toBe(
    'kimberlite-2 kimberlite-1 kimberlite-0',
  );
  expect(run('k exec kimberlite-1 -- curl -s localhost:9090/status | jq .replica_id')).toBe('1\n');
  expect(run('k exec kimberlite-1 -- kill 1; sleep 30; k get pod kimberlite-1')).toMatch(/Running +1 \(\d+s ago\)/);
  expect(run('k logs kimberlite-1 --previous | grep -c starts')).toBe('1\n');
  expect(run('k top pods --no-headers')).toMatch(/^(kimberlite-\d +\d+m +\d+Mi\n){3}$/);
  expect(
    run(
      'k set image sts/kimberlite kimberlite=kimberlite/server:v0.4.0; k rollout undo sts/kimberlite; k get sts -o wide',
    ),
  ).toContain('v0.3.0');
});
