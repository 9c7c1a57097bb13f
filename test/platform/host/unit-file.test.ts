import { describe, expect, it } from 'vitest';
import { healthyPlan, visit } from '../../../src/scenarios/running/visit.ts';
import { MINUTE } from '../../../src/sim/time.ts';

describe.each([
  ['raftkv', 'node1', 'raftkv', 'StartLimitBurst'],
  ['offload', 'k2-host', 'iceberg-offload-scheduler', 'MemoryMax'],
  ['aitbc', 'coordinator-0', 'aitbc-coordinator-api', 'StartLimitBurst'],
])('the unit of %s', (system, host, unit, idle) => {
  const deployment = { platform: 'systemd', releases: [], volume: 'claim', joining: 0 } as const;
  const { shells } = visit({ ...healthyPlan(system, 1), ...(system === 'aitbc' && { deployment }) }, null);
  const reload = (lines: string, then = '') => {
    const folder = `/etc/systemd/system/${unit}.service.d`;
    return shells.run(
      `mkdir -p ${folder}; echo '[Service]\n${lines}' > ${folder}/a.conf; systemctl daemon-reload; ${then}`,
      host,
      MINUTE,
    )!;
  };

  it('reads the same directives as the others', () => {
    const lines =
      'Restart=always\nMemoryLimit = 3G\nMemoryHigh=2G # ignored\nEnvironment=X=1\nEnvironment=\nEnvironment="A=b c" \\\n D=e';
    expect(reload(lines, `systemctl show ${unit} -p Restart,Environment,MemoryHigh,MemoryMax`).stdout).toBe(
      'Restart=always\nEnvironment=A=b c D=e\nMemoryHigh=infinity\nMemoryMax=3221225472\n',
    );
  });

  it('names a directive that has no effect on it, and one that is not modelled', () => {
    expect(JSON.stringify(reload(`${idle}=9`))).toContain(`${idle}=, which has no effect`);
    expect(reload('Restart=on-abort').stderr).toContain('Restart=on-abort is not modelled');
  });
});
