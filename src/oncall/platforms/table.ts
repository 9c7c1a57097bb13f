import { UserError } from '../../plan/user-error.ts';
import type { Fleet } from '../fleet.ts';
import type { Platform, Site } from '../site.ts';
import { Systemd } from './systemd.ts';

export function platformOf(site: Site, fleet: Fleet): Platform {
  if (site.platform === 'systemd') return new Systemd(site, fleet);
  throw new UserError(`the platform ${site.platform} is not simulated for your own system`, "use platform: 'systemd'");
}
