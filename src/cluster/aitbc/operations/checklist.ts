import type { IncidentLog } from '../../../engine/operations.ts';
import { type OperatorCommand, ok } from '../../../platform/host/command.ts';
import { lines, tool } from '../../../platform/host/tool.ts';
import { SECOND } from '../../../sim/time.ts';
import type { AckedRows } from '../judges/database.ts';
import { anyOutage } from '../outages.ts';
import type { PlatformFleet } from './fleet.ts';

/** The first hour of the runbook's post-incident checklist, ticked by what has happened, and the facts for the rest. */
export function checklist(log: IncidentLog, { givenUp }: AckedRows): OperatorCommand<PlatformFleet> {
  return tool<PlatformFleet>(
    { name: 'post-incident-checklist', about: 'The checklist and timeline of this incident.' },
    ({ fleet: { platform, people } }) => {
      const box = (item: string, lack: string): string => (lack === '' ? `[x] ${item}` : `[ ] ${item}: ${lack}`);
      const unless = (...acts: readonly string[]): string =>
        people.records.some(({ act }) => acts.includes(act)) ? '' : 'not done';
      const firing = new Set(
        log
          .alerts()
          .filter(({ resolvedUs }) => resolvedUs < 0)
          .map(({ name }) => name),
      );
      const timeline = [
        ...log.alerts().map(({ firingUs, name }) => ({ atUs: firingUs, text: `alert ${name}` })),
        ...log.commands().map(({ startedUs, step, code }) => ({ atUs: startedUs, text: `step ${step}, exit ${code}` })),
        ...people.records.map(({ atUs, act, about }) => ({ atUs, text: `${act} ${about}` })),
      ].sort((left, right) => left.atUs - right.atUs);
      return ok(
        lines([
          box('Service restored', anyOutage(platform)),
          box('Monitoring normal', [...firing].join(', ')),
          box('Status page updated', unless('set-status-page')),
          box('Stakeholders notified', unless('escalate', 'post-update')),
          box('Incident document created', unless('open-ticket')),
          `Jobs to reconcile after a declared loss: ${[...givenUp].join(' ') || 'none'}`,
          ...new Set(timeline.map(({ atUs, text }) => `${String(Math.floor(atUs / SECOND)).padStart(5)} s  ${text}`)),
        ]),
      );
    },
  );
}
