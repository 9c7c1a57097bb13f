import type { FaultKind } from '../../../faults/kind.ts';
import { modelKind } from '../../../faults/own-kind.ts';
import { fired } from '../../../faults/strike.ts';
import { SECOND } from '../../../sim/time.ts';
import { GIB, MIB } from '../deployment/charts.ts';
import { DAY_US } from '../deployment/root-disk.ts';
import type { Platform } from '../platform.ts';

/** Just above the threshold of the alert. */
const PERCENT = 92;
const LOG_BYTES_PER_S = 20 * MIB;
const UNIT_LOG = '/var/log/aitbc/coordinator-api.log';
const POD_LOG = '/var/log/containers/coordinator_default_coordinator.log';

export const DISK_FAULTS: readonly FaultKind[] = [
  modelKind<Platform>({
    kind: 'node.debug-logs',
    words: 'the coordinator is set to log at level debug, and fills the disk of the node',
    lasts: 'lasting',
    strike(strike, platform) {
      const { deployment } = platform;
      const path = platform.systemd === null ? POD_LOG : UNIT_LOG;
      const disk = platform.rootDisk(strike.machine(strike.hosts[0] as number));
      deployment.rollOut('coordinator', (old) => ({ ...old, env: new Map(old.env).set('LOG_LEVEL', 'debug') }));
      const text = 'WARNING log level raised to debug by change CHG-2291\n';
      disk.files.set(path, {
        bytes: disk.bytesUpTo(PERCENT),
        text,
        modifiedUs: strike.world.nowUs,
        isEvidence: true,
      });
      disk.isFilling = () =>
        deployment.hostsOf('coordinator').some((each) => deployment.templateOn(each)?.env.get('LOG_LEVEL') === 'debug');
      const end = (): void => {
        disk.isFilling = () => false;
      };
      return fired(end, -1, () => {
        const file = disk.files.get(path) ?? { bytes: 0, text: '' };
        const bytes = file.bytes + Math.min(15 * LOG_BYTES_PER_S, disk.bytesUpTo(100));
        if (disk.isFilling()) disk.files.set(path, { ...file, bytes, modifiedUs: strike.world.nowUs });
        return 15 * SECOND;
      });
    },
  }),
  modelKind<Platform>({
    kind: 'node.old-images',
    words: "old images fill the disk of the node, beside the last release's and a crashed container",
    lasts: 'instant',
    strike(strike, platform) {
      const disk = platform.rootDisk(strike.machine(strike.hosts[0] as number));
      const text = 'Fatal Python error: Segmentation fault in verify_proof\n';
      disk.files.set('/var/lib/docker/containers/4f1c/4f1c-json.log', {
        bytes: MIB,
        text,
        modifiedUs: -DAY_US,
        isEvidence: true,
      });
      disk.files.set('/var/lib/docker/overlay2/coordinator-api-v1.4.1', {
        bytes: 2 * GIB,
        text: '',
        modifiedUs: -3 * DAY_US,
      });
      const bytes = Math.floor(disk.bytesUpTo(PERCENT) / 10);
      for (let nth = 0; nth < 10; nth++)
        disk.files.set(`/var/lib/docker/overlay2/coordinator-api-v1.3.${nth}`, {
          bytes,
          text: '',
          modifiedUs: (nth - 40) * DAY_US,
        });
      return fired();
    },
  }),
  modelKind<Platform>({
    kind: 'node.old-logs',
    words: 'the retention job has not run for a month, and old logs fill the disk of the node',
    lasts: 'instant',
    strike(strike, platform) {
      const disk = platform.rootDisk(strike.machine(strike.hosts[0] as number));
      for (const job of platform.kubernetes?.cronJobs ?? []) {
        job.isSuspended = true;
        job.lastUs -= 30 * DAY_US;
      }
      const text = 'type=USER_AUTH acct="deploy" res=success\n';
      disk.files.set('/var/log/audit/audit-january.log', {
        bytes: 40 * MIB,
        text,
        modifiedUs: -20 * DAY_US,
        isEvidence: true,
      });
      const bytes = Math.floor(disk.bytesUpTo(PERCENT) / 5);
      for (let week = 0; week < 5; week++)
        disk.files.set(`/var/log/aitbc/week-${week}.log`, { bytes, text: '', modifiedUs: (7 * week - 30) * DAY_US });
      return fired();
    },
  }),
];
