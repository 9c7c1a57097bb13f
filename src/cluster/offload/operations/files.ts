import type { HostTree } from '../../../engine/reach.ts';
import type { Installation } from '../installation.ts';
import { HOST, PATH } from '../layout.ts';
import { CONSTANTS, PACKAGES } from '../pipeline/config.ts';
import { scriptsOf } from './scripts.ts';

const OWNER_WRITES = 0o200;

/** Lays the installation's files among those of the shells, and lets its programs read them there. */
export function installFiles(site: Installation, treeByName: (host: string) => HostTree): void {
  const treeOf = (host: number): HostTree => treeByName(site.machine(host).name);
  const host = treeOf(HOST.docker);
  host.write(site.settings.scheduler === 'systemd' ? PATH.scheduler : PATH.flow, CONSTANTS);
  if (site.settings.scheduler === 'systemd') site.unit.install(host);
  else treeOf(HOST.worker).write(PATH.deploy, '');
  host.makeFolder('/etc/logrotate.d');
  host.write(PATH.environment, 'PREFECT_DB_HOST=prefect-db\n');
  for (const name of PACKAGES) host.write(`${PATH.packages}/${name}/__init__.py`, '');
  for (const [name, text] of scriptsOf(site.settings))
    host.write(`/usr/local/bin/${name}`, `#!/bin/bash\n${text}\n`, 0o755);
  const unpackImage = (): void => {
    for (const path of [PATH.driver, PATH.job, PATH.maintenance]) treeOf(HOST.spark).write(path, '');
  };
  unpackImage();
  site.container(HOST.spark).created = unpackImage;
  for (const { name } of site.tables) treeOf(HOST.spark).makeFolder(`${PATH.warehouse}/cold/${name}`);
  site.files = {
    read: (on, path) => treeOf(on).unpacked(path),
    isWritable: (on, path) => ((treeOf(on).walk(path)[0]?.mode ?? OWNER_WRITES) & OWNER_WRITES) !== 0,
    below: (on, folder) =>
      treeOf(on)
        .walk(folder)
        .flatMap(({ path, isFile }) => (isFile ? [path] : [])),
    open: (on, path) => treeOf(on).open(path),
  };
}
