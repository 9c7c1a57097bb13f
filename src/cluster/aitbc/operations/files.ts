import type { HostFiles } from '../../../engine/reach.ts';
import { ascending } from '../../../platform/host/columns.ts';
import { documentText } from '../../../platform/host/documents.ts';
import { USUAL_NAMING } from '../../../platform/host/kubernetes/kubernetes.ts';
import { policyManifest } from '../../../platform/host/tools/containers/kubectl/kinds/network.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MS } from '../../../sim/time.ts';
import { NETWORK_POLICIES } from '../deployment/charts.ts';
import type { LargeFile } from '../deployment/root-disk.ts';
import type { Platform } from '../platform.ts';

const MANIFESTS = '/srv/manifests';
const DATA = '/var/lib/postgresql/data';

/** The logs and images of nodes, the manifests on the operator's machine, and a view of PostgreSQL's files. */
export function filesOf(platform: Platform): HostFiles {
  const { world, engine } = platform;
  const machineOf = (host: string): Machine => world.machine(host) as Machine;
  const withLogs = platform.systemd === null ? ['node'] : ['node', 'coordinator'];
  const diskOf = (host: string) =>
    withLogs.includes(platform.purposeOf(machineOf(host))) ? platform.rootDisk(machineOf(host)) : null;
  const manifests = new Map<string, LargeFile>();
  const on = (host: string): ReadonlyMap<string, LargeFile> => {
    const { disk } = machineOf(host);
    if (host !== 'operator') {
      return (
        diskOf(host)?.files ??
        new Map(
          disk
            .files()
            .map((file) => [`${DATA}/${file}`, { bytes: disk.fileSizeBytes(file), text: '', modifiedUs: world.nowUs }]),
        )
      );
    }
    for (const policy of NETWORK_POLICIES.slice(manifests.size)) {
      const text = documentText(policyManifest(USUAL_NAMING, policy));
      manifests.set(`${MANIFESTS}/${policy.name}.json`, { bytes: text.length, text, modifiedUs: 0 });
    }
    return manifests;
  };
  return {
    roots(host) {
      if (diskOf(host) !== null) return ['/var/lib/docker', '/var/log'];
      return host === 'operator' ? [MANIFESTS] : platform.databases.includes(machineOf(host)) ? [DATA] : [];
    },
    read: (host, path) => on(host).get(path)?.text ?? null,
    size: (host, path) => on(host).get(path)?.bytes ?? null,
    modifiedMs: (host, path) =>
      engine.plan.startWallMs + Math.floor((on(host).get(path)?.modifiedUs ?? world.nowUs) / MS),
    list(host, folder) {
      const below = [...on(host).keys()].filter((path) => path.startsWith(`${folder}/`));
      const names = new Set(below.map((path) => path.slice(folder.length + 1).replace(/\/.*/, '')));
      return names.size === 0 ? null : [...names].sort(ascending);
    },
    write(host, path, text) {
      const disk = diskOf(host);
      if (disk === null) return 'Permission denied';
      disk.remove(path);
      disk.files.set(path, { bytes: text.length, text, modifiedUs: world.nowUs });
      return '';
    },
    remove(host, path) {
      diskOf(host)?.remove(path);
      return diskOf(host) !== null;
    },
  };
}
