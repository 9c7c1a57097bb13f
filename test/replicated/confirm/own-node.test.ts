import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratch } from '../../support/scratch.ts';
import { hostOf, logOf, needsNamespaces, projectWith, repeat } from './kit.ts';

needsNamespaces();

const [SHT_DYNAMIC, DT_RPATH, DT_DEBUG, SECTION_BYTES, ENTRY_BYTES] = [6, 15, 21, 64, 16];

/** Lets an executable look for libraries in ../lib. The path takes the place of a weak symbol that is as long. */
function addSearchPath(elf: Buffer): void {
  const sectionAt = (index: number): number => elf.readUInt32LE(0x28) + index * SECTION_BYTES;
  const sections = Array.from({ length: elf.readUInt16LE(0x3c) }, (_, index) => sectionAt(index));
  const dynamic = sections.find((at) => elf.readUInt32LE(at + 4) === SHT_DYNAMIC)!;
  const strings = elf.readUInt32LE(sectionAt(elf.readUInt32LE(dynamic + 40)) + 24);
  const spare = elf.indexOf('__gmon_start__', strings);
  let entry = elf.readUInt32LE(dynamic + 24);
  while (elf.readUInt32LE(entry) !== DT_DEBUG) entry += ENTRY_BYTES;
  elf.write('$ORIGIN/../lib', spare);
  elf.writeUInt32LE(DT_RPATH, entry);
  elf.writeUInt32LE(spare - strings, entry + 8);
}

/** A temporary folder with a Node that needs a library from there, as that of conda-forge does. */
function installNode({ findsLibrary }: { findsLibrary: boolean }): string {
  const prefix = scratch({ 'lib/private.txt': 'private' });
  const elf = readFileSync(process.execPath);
  elf.write('libzz.so.2', elf.indexOf('libdl.so.2'));
  if (findsLibrary) addSearchPath(elf);
  mkdirSync(join(prefix, 'bin'));
  writeFileSync(join(prefix, 'bin/node'), elf, { mode: 0o755 });
  const library = execFileSync('cc', ['-print-file-name=libdl.so.2'], { encoding: 'utf8' }).trim();
  copyFileSync(library, join(prefix, 'lib/libzz.so.2.0'));
  symlinkSync('libzz.so.2.0', join(prefix, 'lib/libzz.so.2'));
  return prefix;
}

it('hosts see the libraries of a Node in a hidden folder read-only, and nothing beside them', async () => {
  const prefix = installNode({ findsLibrary: true });
  const looking = `import './server.mjs';
    import { appendFileSync, readdirSync } from 'node:fs';
    const folder = ${JSON.stringify(join(prefix, 'lib'))};
    try {
      appendFileSync(folder + '/libzz.so.2', 'x');
    } catch ({ code }) {
      console.log('sees', readdirSync(folder).join(), code);
    }`;
  const hosts = [hostOf('n1', 1, 'looking.mjs'), hostOf('workload-1', 2, 'adapter.mjs')];
  const project = await projectWith({ hosts }, { 'looking.mjs': looking });

  const { out, err } = await repeat(project, ['--disk', 'model'], {}, join(prefix, 'bin/node')).ended;

  expect(out + err).toMatch(/run-1 .* no check failed/);
  expect(logOf(project)).toContain('prints sees libzz.so.2 EROFS');
});

it('a Node that needs a variable is rejected with a remedy before anything starts', async () => {
  const prefix = installNode({ findsLibrary: false });
  const config = "import { writeFileSync } from 'node:fs'; writeFileSync('temporary/started', '');";
  const project = await projectWith({}, { 'firedrill.config.mjs': config });
  const env = { LD_LIBRARY_PATH: join(prefix, 'lib') };

  const { code, err } = await repeat(project, ['--disk', 'model'], { env }, join(prefix, 'bin/node')).ended;

  expect(err).toMatch(/LD_LIBRARY_PATH.*libzz\.so\.2.*\n {2}remedy: run the command with another Node/);
  expect([code, existsSync(join(project, 'temporary/started'))]).toEqual([64, false]);
});
