// A user's project with a changed examples/go-store. It keeps each build and each command's output, so nothing runs twice.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { cpuSeconds } from '../cpu-seconds.mjs';
import { LIGHT_LOAD } from './changes.mjs';

const EXAMPLE = join(import.meta.dirname, '../../../examples/go-store');

export const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'));

export class Project {
  /** `firedrill` is a built clone. */
  constructor(folder, firedrill) {
    this.folder = folder;
    this.main = join(firedrill, 'dist/cli/main.js');
    for (const name of ['node_modules', 'steps']) mkdirSync(this.path(name), { recursive: true });
    rmSync(this.path('node_modules/firedrill'), { force: true });
    symlinkSync(firedrill, this.path('node_modules/firedrill'));
  }

  path(name) {
    return join(this.folder, name);
  }

  build(replacements) {
    cpSync(EXAMPLE, this.folder, { recursive: true, filter: (path) => !/\/(bin|reports|scenarios)$/.test(path) });
    for (const [file, old, text] of [...LIGHT_LOAD, ...replacements]) {
      const parts = readFileSync(this.path(file), 'utf8').split(old);
      if (parts.length !== 2) throw new Error(`${file} must have this text exactly once: ${old}`);
      writeFileSync(this.path(file), parts.join(text));
    }
    const store = `builds/${createHash('sha256').update(JSON.stringify(replacements)).digest('hex').slice(0, 12)}`;
    this.compile('./cmd/adapter', 'bin/adapter');
    this.compile('./cmd/store', store);
    cpSync(this.path(store), this.path('bin/store'));
  }

  compile(source, binary) {
    if (!existsSync(this.path(binary))) execFileSync('go', ['build', '-o', binary, source], { cwd: this.folder });
  }

  /** Runs a command of firedrill on the store with these replacements. The time of the build is not counted. */
  step(name, replacements, command) {
    const file = this.path(`steps/${name}.json`);
    if (existsSync(file)) return readJson(file);
    this.build(replacements);
    const before = cpuSeconds();
    const options = { cwd: this.folder, encoding: 'utf8', maxBuffer: 2 ** 28 };
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [this.main, ...command.split(' '), '--json'],
      options,
    );
    if (![0, 1, 2].includes(status)) throw new Error(`${command} has ended with ${status}:\n${stderr}${stdout}`);
    const seconds = Math.round(cpuSeconds() - before);
    writeFileSync(file, JSON.stringify({ command, status, seconds, stderr, output: JSON.parse(stdout) }));
    return readJson(file);
  }
}
