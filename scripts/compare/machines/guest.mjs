// A machine under QEMU's software emulation. It has no network device and no disk: its whole root is the initial file system.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const repository = join(import.meta.dirname, '../../..');
const TIME_LIMIT_MS = 3_600_000;
const sh = (script, cwd) =>
  execFileSync('sh', ['-ec', script], { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });

/** The newest of Debian's kernels for clouds in a series such as 6.1. */
function kernelOf(series, folder) {
  const place = join(folder, `linux-${series}`);
  if (!existsSync(place)) {
    const names = sh(
      `apt-cache search --names-only '^linux-image-${series}[.].*-cloud-amd64-unsigned$' | cut -d' ' -f1 | sort -V`,
    );
    const name = names.trim().split('\n').at(-1);
    if (!name) throw new Error(`apt knows no kernel of the series ${series}. Run apt-get update.`);
    sh(
      `apt-get -qq download ${name}; mkdir ${place}; dpkg-deb --fsys-tarfile ${name}_*.deb | tar -x -C ${place} ./boot`,
      folder,
    );
  }
  return globSync(join(place, 'boot/vmlinuz-*'))[0];
}

/** A release of Debian with nothing but its libc, a shell, Node and firedrill. */
function rootOf(release, folder) {
  const root = join(folder, release);
  if (!existsSync(root)) {
    const packages = 'base-files,busybox-static,libc6,libc-bin,libstdc++6';
    sh(
      `mmdebstrap --quiet --variant=extract --include=${packages} ${release} ${root}; cd ${root}; rm -rf usr/share usr/lib/*/gconv var`,
    );
  }
  const { packages } = JSON.parse(readFileSync(join(repository, 'package-lock.json'), 'utf8'));
  const needed = Object.keys(packages).filter(
    (path) => /^node_modules\/(@[^/]+\/)?[^/]+$/.test(path) && !packages[path].dev,
  );
  rmSync(join(root, 'firedrill'), { recursive: true, force: true });
  for (const path of ['dist', 'scenarios', 'package.json', ...needed].filter((each) =>
    existsSync(join(repository, each)),
  )) {
    mkdirSync(dirname(join(root, 'firedrill', path)), { recursive: true });
    cpSync(join(repository, path), join(root, 'firedrill', path), { recursive: true });
  }
  cpSync(process.execPath, join(root, 'usr/bin/node'));
  return root;
}

/** Boots the machine with a copy of `job` at /job, and returns what the shell script prints there. */
export function inGuest({ processor, kernel, debian }, folder, job, script) {
  const root = rootOf(debian, folder);
  rmSync(join(root, 'job'), { recursive: true, force: true });
  cpSync(job, join(root, 'job'), { recursive: true, verbatimSymlinks: true });
  const init = `#!/usr/bin/busybox sh
    /usr/bin/busybox --install -s /usr/bin 2>/dev/null
    mkdir -p /proc /dev /tmp; mount -t proc proc /proc; mount -t devtmpfs dev /dev; cd /job
    export PATH=/usr/bin HOME=/tmp
    ${script}
    poweroff -f`;
  writeFileSync(join(root, 'init'), init, { mode: 0o755 });
  sh('find . | usr/bin/busybox cpio -o -H newc >../initrd 2>/dev/null', root);
  const machine = ['-accel', 'tcg,tb-size=1024', '-machine', 'q35', '-cpu', processor, '-m', '4G', '-nic', 'none'];
  const boot = ['-kernel', kernelOf(kernel, folder), '-initrd', join(folder, 'initrd')];
  const options = ['-nodefaults', '-display', 'none', '-serial', 'stdio', '-no-reboot'];
  const line = ['-append', 'console=ttyS0 quiet panic=-1 mitigations=off cryptomgr.notests'];
  const how = { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'], timeout: TIME_LIMIT_MS };
  return execFileSync('qemu-system-x86_64', [...machine, ...boot, ...options, ...line], how);
}
