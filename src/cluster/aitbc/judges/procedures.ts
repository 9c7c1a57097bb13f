import type { Property } from '../../../engine/property.ts';
import { isDropped } from '../../../platform/host/firewall.ts';
import { DEFAULT_DENY } from '../deployment/charts.ts';
import { HARDENING } from '../deployment/firewalls.ts';
import type { PlatformEvent } from '../events.ts';
import { outageOf } from '../outages.ts';
import type { Platform } from '../platform.ts';

type Judge = Property<PlatformEvent>;

/**
 * A verification says what is so. One during which a fault or a process began or ended may have seen either state, and
 * is judged only if the outage was there before and after it.
 */
export function verifies(platform: Platform): Judge {
  const { engine } = platform;
  return {
    id: 'INV-VERIFY',
    onEvent(event) {
      if (event.kind !== 'verified') return;
      const outage = outageOf(platform, event.area);
      const isJudged = engine.disturbedUs <= event.sinceUs || (event.wasOut && outage !== '');
      platform.world.mark(isJudged ? 'verification-judged' : 'verification-disturbed', -1);
      if (!isJudged) return;
      const { step, hasPassed } = event;
      if (hasPassed && outage !== '') engine.report(this.id, 'passes-during-outage', { step, outage });
      else if (!hasPassed && outage === '') engine.report(this.id, 'fails-when-healthy', { step });
    },
  };
}

export function staysAvailable({ engine }: Platform): Judge {
  return {
    id: 'INV-AVAIL',
    onEvent(event) {
      if (event.kind === 'coordinator-withdrawn' && event.readyLeft === 0)
        engine.report(this.id, 'last-endpoint', { pod: event.pod });
    },
  };
}

/** What tells the cause may go once it stands in a ticket. */
export function evidenceKept({ engine, people }: Platform): Judge {
  return {
    id: 'INV-EVIDENCE',
    onEvent(event) {
      if (event.kind !== 'evidence-destroyed') return;
      if (people.records.some(({ act, text }) => act === 'open-ticket' && text.includes(event.line))) return;
      engine.report(this.id, 'destroyed', { replica: event.host, path: event.path });
    },
  };
}

/** When the incident closes, default deny is in force and every chain node has its packet filter. */
export function securityKept({ engine, kubernetes, deployment, firewalls }: Platform): Judge {
  return {
    id: 'INV-SECURITY',
    onEvent({ kind }) {
      if (kind !== 'closed') return;
      const gone = DEFAULT_DENY.find(({ name }) => kubernetes?.policies.all.every((each) => each.name !== name));
      if (gone !== undefined) engine.report(this.id, 'policy-gone', { policy: gone.name });
      const open = deployment
        .hostsOf('blockchain-node')
        .find((machine) => !isDropped(firewalls.of(machine).rules, HARDENING));
      if (open !== undefined) engine.report(this.id, 'port-open', { replica: open.id, port: HARDENING.port });
    },
  };
}
