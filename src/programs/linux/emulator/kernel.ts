/** What the emulated machine boots from: the user's kernel, and a first file system that firedrill makes for it. */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { readReal } from '../files/plain-files.ts';
import { roundUp } from '../struct.ts';
import { textAt } from '../symbols/elf.ts';

/** Of the boot protocol of Linux on x86. The pointer to the version counts from the end of the first sector. */
const [MAGIC_AT, VERSION_POINTER_AT, SECTOR_BYTES, SETUP_BYTES_MAX] = [0x202, 0x20e, 0x200, 0x1_0000];
/** The drivers of the serial port. Some kernels have them built in. */
// biome-ignore format: a table
const MODULES = [
  'virtio/virtio_ring', 'virtio/virtio', 'virtio/virtio_pci_modern_dev', 'virtio/virtio_pci_legacy_dev',
  'virtio/virtio_pci', 'char/virtio_console',
];
const [FOLDER_MODE, FILE_MODE] = [0o040_755, 0o100_755];

/** A release such as 6.1.0-18-cloud-amd64. Undefined if the file cannot be read, or is no kernel for x86. */
export function releaseOf(kernel: string): string | undefined {
  const setup = attempt(() => readReal(kernel, 0, SETUP_BYTES_MAX), Buffer.alloc(0));
  if (setup.length < SETUP_BYTES_MAX || setup.toString('latin1', MAGIC_AT, MAGIC_AT + 4) !== 'HdrS') return undefined;
  return textAt(setup, SECTOR_BYTES + setup.readUInt16LE(VERSION_POINTER_AT)).split(' ')[0];
}

/** A package has its kernel in `boot`, and the modules in `lib` or `usr/lib` beside that. */
function modulesOf(kernel: string): string[] {
  const cwd = join(dirname(kernel), '..');
  const drivers = `{lib,usr/lib}/modules/${releaseOf(kernel)}/kernel/drivers`;
  return MODULES.flatMap((name) => globSync(`${drivers}/${name}.ko*`, { cwd }).slice(0, 1)).map((path) =>
    join(cwd, path),
  );
}

/** An entry of a cpio archive in the format `newc`. */
function entry(name: string, mode: number, bytes: Uint8Array = Buffer.alloc(0)): Buffer {
  // The inode, the mode, the owner and group, the links, the time, the size, four device numbers, the name's size and a checksum.
  const fields = [0, mode, 0, 0, 1, 0, bytes.length, 0, 0, 0, 0, name.length + 1, 0];
  const head = Buffer.from(`070701${fields.map((field) => field.toString(16).padStart(8, '0')).join('')}${name}\0`);
  const aligned = (part: Uint8Array): Buffer => Buffer.concat([part], roundUp(part.length, 4));
  return Buffer.concat([aligned(head), aligned(bytes)]);
}

/** The kernel starts `server` as its first process. */
export function initialFiles(kernel: string, server: Uint8Array): Buffer {
  return Buffer.concat([
    entry('dev', FOLDER_MODE),
    entry('proc', FOLDER_MODE),
    entry('init', FILE_MODE, server),
    ...modulesOf(kernel).map((path, number) => entry(`module-${number}`, FILE_MODE, readFileSync(path))),
    entry('TRAILER!!!', 0),
  ]);
}
