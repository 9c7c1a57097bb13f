import type { Fleet } from '../fleet.ts';
import type { Platform, Site } from '../site.ts';
import { OnDocker } from './docker.ts';
import { OnKubernetes } from './kubernetes.ts';
import { Systemd } from './systemd.ts';

const PLATFORMS = { systemd: Systemd, docker: OnDocker, kubernetes: OnKubernetes };

export function platformOf(site: Site, fleet: Fleet): Platform {
  return new PLATFORMS[site.platform](site, fleet);
}
