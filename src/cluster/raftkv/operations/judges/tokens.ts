import type { Property, Report } from '../../../../engine/property.ts';
import type { HttpRequest } from '../../../../platform/host/host-fleet.ts';
import type { Us } from '../../../../sim/time.ts';
import type { FleetEvent } from '../events.ts';
import type { Fleet } from '../fleet/fleet.ts';

/**
 * An admin call succeeds only with a token that a login has handed out under the server's present secret, and whose time
 * was not over when the call arrived. The judge remembers the logins, and never looks into a token.
 */
export function adminNeedsToken(report: Report, { cluster, world }: Fleet): Property<FleetEvent> {
  const issued = new Map<string, { readonly secret: string; readonly untilUs: Us }>();
  const flaws = new Map<HttpRequest, string>();
  const flawOf = (header: string, secret: string, wallUs: Us): string => {
    const token = issued.get(header.replace(/^authorization:\s*bearer/i, '').trim());
    if (token === undefined) return 'no-token';
    if (token.secret !== secret) return 'other-secret';
    return token.untilUs <= wallUs ? 'expired-token' : '';
  };
  return {
    id: 'INV-AUTH',
    onEvent(event) {
      if ((event.kind !== 'asked' && event.kind !== 'answered') || event.request.method !== 'POST') return;
      const { host, request } = event;
      const { path, headers } = request;
      const config = cluster.status(host)?.config;
      if (config?.authEnabled !== 1) return;
      const [secret, wallUs] = [config.jwtSecret, world.machines[host]!.wallUs()];
      if (event.kind === 'asked') {
        const found = headers.map((header) => flawOf(header, secret, wallUs));
        if (found.includes('')) flaws.delete(request);
        else flaws.set(request, found.find((flaw) => flaw !== 'no-token') ?? 'no-token');
      } else if (event.code === 200 && path === '/auth/login') {
        issued.set(JSON.parse(event.body).token, { secret, untilUs: wallUs + config.tokenExpiryUs });
      } else if (event.code < 300 && /^\/(admin|cluster)\//.test(path) && flaws.has(request)) {
        report(this.id, flaws.get(request)!, { replica: host, path });
      }
    },
  };
}
