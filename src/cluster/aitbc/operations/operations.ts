import { type IncidentLog, type Operations, reachOf } from '../../../engine/operations.ts';
import type { Property } from '../../../engine/property.ts';
import { MINUTE } from '../../../sim/time.ts';
import { AREAS, type Area } from '../events.ts';
import type { AckedRows } from '../judges/database.ts';
import { evidenceKept, securityKept } from '../judges/procedures.ts';
import { anyOutage, outageOf } from '../outages.ts';
import type { Platform } from '../platform.ts';
import { checklist } from './checklist.ts';
import { commandsOf } from './commands.ts';
import { filesOf } from './files.ts';
import { PlatformFleet } from './fleet.ts';
import { CHECKOUT } from './host-commands.ts';
import { Metrics } from './metrics.ts';

/** A step with the id `verify-AREA`, or `verify-AREA-...`, says by its exit code whether that area is well. */
const areaOf = (step: string): Area | undefined => AREAS.find((each) => `${step}-`.startsWith(`verify-${each}-`));

function verifications(platform: Platform, log: IncidentLog): Property {
  const verified = [...new Set(platform.engine.plan.operator?.steps.flatMap(({ id }) => areaOf(id) ?? []))];
  let outBefore: readonly Area[] = [];
  return {
    id: 'INV-VERIFY',
    onEvent(event) {
      if (event.kind !== 'step') return;
      const record = log.commands().at(-1);
      const area = event.step.unchecked ? undefined : areaOf(record?.step ?? '');
      if (area !== undefined && record?.endedUs === platform.world.nowUs) {
        const { step, startedUs: sinceUs, code } = record;
        platform.tell({
          kind: 'verified',
          area,
          step,
          sinceUs,
          wasOut: outBefore.includes(area),
          hasPassed: code === 0,
        });
      }
      outBefore = verified.filter((each) => outageOf(platform, each) !== '');
    },
  };
}

export function operationsOf(platform: Platform, rows: AckedRows, log: IncidentLog): Operations {
  const metrics = new Metrics(platform);
  const fleet = new PlatformFleet(platform, metrics);
  const lacking = (): string => platform.deployment.pending() || anyOutage(platform);
  return {
    reach: reachOf({
      fleet,
      table: { commands: commandsOf(platform).set('post-incident-checklist', checklist(log, rows)) },
      files: filesOf(platform),
      attach(treeOf) {
        for (const [{ name }, { unit }] of platform.systemd?.installations ?? []) unit.install(treeOf(name));
        for (const { name } of platform.systemd?.hostsOf('coordinator') ?? []) treeOf(name).makeFolder(CHECKOUT);
      },
      resolveHost: (name) => fleet.resolve(name),
      canReach: (from, to) => fleet.canReach(from, to),
    }),
    properties: [verifications(platform, log), evidenceKept(platform), securityKept(platform)],
    watchUs: MINUTE,
    acts: platform.people.records,
    targets: () => metrics.targets(log.rules().metrics),
    lack(answered) {
      const pending = lacking() || (answered ? '' : 'no request is answered');
      return pending === '' ? null : { pending };
    },
  };
}
