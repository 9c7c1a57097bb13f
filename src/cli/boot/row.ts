import { readTimeUs } from '../argument-values.ts';
import { flag, isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import { settingOption } from '../setting-option.ts';
import type { BootOptions } from './boot.ts';

export const BOOT: Row<{ readonly name: 'boot'; readonly options: BootOptions }> = {
  name: 'boot',
  usage: 'boot',
  summary: 'start your system once without faults, and try each kind of operation',
  brief: {
    summary: 'start the cluster once, without faults',
    typical: '--timeout 30s',
    options: ['timeout', 'quiet'],
    notes: 'It also tries a power loss. It exits with 1 if the cluster does not come up, or does not come back.',
  },
  positionals: [],
  options: [
    value('system', 'this system of the config (default: the first)'),
    value('setting', 'the cluster with these values from `settings`, such as voters=1 (default: the first)'),
    value('for', 'keep it running for this much simulated time after it is up'),
    value('timeout', 'the simulated time to wait for it (default: timeoutMs of the definition, or 60s)'),
    flag('quiet', 'do not show the output of the hosts'),
    JSON_FLAG,
  ],
  examples: [
    ['$0 boot', 'see whether the cluster comes up'],
    ['$0 boot --quiet --timeout 10s', 'see only what is wrong after ten seconds'],
  ],
  notes:
    'It then tries the power loss that ends every run, and looks for the leader in the metrics of the nodes. For Linux programs it also measures what a run will cost, and names the changes that would save most. The exit code is 1 if the system does not come up or back, 2 if it runs without an open port or a successful operation, and 64 for a broken adapter.',
  read: (values) => ({
    name: 'boot',
    options: {
      system: text(values, 'system'),
      ...settingOption(values),
      forUs: readTimeUs('--for', text(values, 'for')) ?? 0,
      timeoutUs: readTimeUs('--timeout', text(values, 'timeout')),
      quiet: isSet(values, 'quiet'),
      json: isSet(values, 'json'),
    },
  }),
};
