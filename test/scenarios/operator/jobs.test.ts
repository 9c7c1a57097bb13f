import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { firedrill } from '../../support/firedrill.ts';
import { scratch } from '../../support/scratch.ts';

const drill = (name: string) => readFileSync(join(import.meta.dirname, '../../../examples/drills', name), 'utf8');

it.each(['(sleep 1; nosuch) &', "echo '* * * * * nosuch' | crontab -"])(
  'a slip in the job of %j fails its step later',
  async (job) => {
    const scenario = drill('slow-uplink.yaml')
      .replace('200ms, think_max: 600ms', '5s, think_max: 9s')
      .replace('after_alert: [CommitsCrawl], reaction: 10s', 'start: 1s')
      .replace(/ *expect: .*\n/, '')
      .replace('resolve:', `resolve:\n  - {id: job, run: "${job}"}\n  - {id: wait, run: sleep 62}`);
    const folder = scratch({ 'a.yaml': scenario, 'alerts.yml': drill('alerts.yml') });
    const { out } = await firedrill('run', join(folder, 'a.yaml'), '--seed', '1', '--reports', folder, '--json');
    expect(JSON.parse(out).runs[0].findings).toMatchObject([
      { property: 'INV-STEP-AS-EXPECTED', args: { step: 'job', problem: 'unknown-command', command: 'nosuch' } },
    ]);
  },
);
