import { type IncidentLog, type Operations, reachOf } from '../../../engine/operations.ts';
import type { Property } from '../../../engine/property.ts';
import { MINUTE } from '../../../sim/time.ts';
import { AREAS } from '../events.ts';
import type { AckedRows } from '../judges/database.ts';
import { evidenceKept, securityKept } from '../judges/procedures.ts';
import { anyOutage } from '../outages.ts';
import type { Platform } from '../platform.ts';
import { checklist } from './checklist.ts';
import { commandsOf } from './commands.ts';
import { filesOf } from './files.ts';
import { PlatformFleet } from './fleet.ts';
import { Metrics } from './metrics.ts';

export function operationsOf(platform: Platform, rows: AckedRows, log: IncidentLog): Operations {
  const metrics = new Metrics(platform);
  const fleet = new PlatformFleet(platform, metrics);
  const lacking = (): string => platform.deployment.pending() || anyOutage(platform);
  /** A step with the id `verify-AREA`, or `verify-AREA-...`, says by its exit code whether that area is well. */
  const verifications: Property = {
    id: 'INV-VERIFY',
    onEvent(event) {
      const record = event.kind === 'step' ? log.commands().at(-1) : undefined;
      const area = record && AREAS.find((each) => `${record.step}-`.startsWith(`verify-${each}-`));
      if (area !== undefined && record?.endedUs === platform.world.nowUs) {
        platform.tell({
          kind: 'verified',
          area,
          step: record.step,
          sinceUs: record.startedUs,
          hasPassed: record.code === 0,
        });
      }
    },
  };
  return {
    reach: reachOf({
      fleet,
      table: { commands: commandsOf(platform).set('post-incident-checklist', checklist(log, rows)) },
      files: filesOf(platform),
      resolveHost: (name) => fleet.resolve(name),
      canReach: (from, to) => fleet.canReach(from, to),
    }),
    properties: [verifications, evidenceKept(platform), securityKept(platform)],
    watchUs: MINUTE,
    acts: platform.people.records,
    targets: () => metrics.targets(),
    lack(answered) {
      const pending = lacking() || (answered ? '' : 'no request is answered');
      return pending === '' ? null : { pending };
    },
  };
}
