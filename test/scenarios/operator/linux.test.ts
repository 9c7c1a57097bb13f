import { describe, expect, it } from 'vitest';
import { healthyPlan, visit } from '../../../src/scenarios/running/visit.ts';

describe('the general programs of a host', { timeout: 120_000 }, () => {
  const plan = healthyPlan('aitbc', 1);
  const deployment = { platform: 'systemd', releases: ['v0.3.0'], volume: 'claim', joining: -1 };
  const { shells } = visit({ ...plan, deployment }, null);
  const run = (script) => shells.run(script, 'postgresql-0', 120_000_000);

  it.each([
    ["awk '/MemTotal|MemAvailable/ {print $2}' /proc/meminfo", "free -k | awk '/Mem/ {print $2; print $7}'"],
    ["cut -d' ' -f1-3 /proc/loadavg", "uptime | sed 's/.*: //; s/,//g'"],
    ["awk '/VmRSS/ {print $2}' /proc/$(pgrep sshd)/status", 'echo $(ps -o rss= -C sshd)'],
    ['grep -c ^processor /proc/cpuinfo', 'nproc'],
    ['lsblk -no SIZE,MOUNTPOINT | xargs', 'df -h --output=size,target | tail -n +2 | xargs'],
    ['findmnt -no SOURCE -T /var/lib/postgresql/data/x', 'df --output=source | tail -1'],
    ['fuser 5432/tcp 2>/dev/null | xargs', 'lsof -ti :5432 -sTCP:LISTEN'],
    ['sysctl -w vm.swappiness=1 >/dev/null; cat /proc/sys/vm/swappiness', 'sysctl -n vm.swappiness'],
    ["sar -r | awk 'END {print $2}'", "free -k | awk '/Mem/ {print $4}'"],
    ['wget -qO- coordinator-0:8203/health', 'curl -s coordinator-0:8203/health'],
    ['su postgres -c whoami', 'echo postgres'],
    ['openssl rand -hex 8 | wc -c', 'echo 17'],
  ])('%s agrees with %s', (script, other) => {
    const [found, wanted] = [run(script), run(other)];
    expect(wanted.stdout).toMatch(/\S/);
    expect(found).toMatchObject({ stdout: wanted.stdout, code: 0, complaints: [] });
  });

  it.each(['cat /proc/meminfo', 'df -i', 'lsof -p 1', 'sar', 'sysctl vm.swappiness', 'vi a', 'systemctl list-units'])(
    '%s says that a real host differs',
    (script) => expect(run(script).stderr).toMatch(/^firedrill: /),
  );

  it('stops and starts a unit through service, and ends a process through killall', () => {
    const script = 'service chrony stop; systemctl is-active chrony; service chrony start; killall -9 chronyd';
    expect(run(`${script}; systemctl --failed --no-legend`).stdout).toMatch(
      /^inactive\nchrony.service +loaded +failed/,
    );
  });

  it('rotates logs as their configuration says', () => {
    const config = '/tmp/*.log {\n rotate 2\n compress\n copytruncate\n}';
    const rounds = 'for n in 1 2 3; do echo $n >/tmp/a.log; logrotate -f /tmp/c; done';
    const { stdout } = run(`echo '${config}' >/tmp/c; ${rounds}; ls /tmp/a.*; zcat /tmp/a.log.2.gz; cat /tmp/a.log`);
    expect(stdout).toBe('/tmp/a.log\n/tmp/a.log.1.gz\n/tmp/a.log.2.gz\n2\n');
  });
});
