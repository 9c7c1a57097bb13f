// Runs the scripts of test/platform/shell/recorded with the bash and the tools of this machine and writes down what they print and
// their exit codes. The recordings are Debian 12's: bash 5.2, coreutils 9.1, mawk 1.3.4, jq 1.6, ripgrep 13.
// Run it there, as root.
//   node scripts/compare/record-shell.mjs [FILE...]
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { drawScripts } from '../../test/platform/shell/grammar.ts';
import { DRAWN, digestsOfBash } from '../../test/platform/shell/real-bash.ts';

const folder = fileURLToPath(new URL('../../test/platform/shell/recorded/', import.meta.url));
const directory = '/tmp/recorded';
const out = '/tmp/recorded.out';
const input = openSync('/dev/null', 'r');
const env = {
  HOME: '/root',
  LANG: 'C.UTF-8',
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
};
const named = process.argv.slice(2);
const files = named.length > 0 ? named : readdirSync(folder);
if (files.includes('drawn.txt')) {
  const scripts = await drawScripts(DRAWN.seed, DRAWN.count);
  const digests = (await digestsOfBash(scripts, env.LANG)).map((digest, at) => digest + (at % 10 === 9 ? '\n' : ' '));
  writeFileSync(DRAWN.file, digests.join(''));
  console.log(`drawn.txt: ${scripts.length} scripts`);
}
for (const file of files.filter((name) => name.endsWith('.json'))) {
  const setUp = folder + file.replace(/json$/, 'sh');
  const before = existsSync(setUp) ? readFileSync(setUp, 'utf8') : '';
  const cases = JSON.parse(readFileSync(folder + file, 'utf8'));
  const recorded = cases.map(({ script }) => {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory);
    // Into a file: a pipe would be waited for as long as a job in the background holds it.
    const output = openSync(out, 'w');
    const { status } = spawnSync('/bin/bash', ['-c', before + script], {
      argv0: 'bash',
      cwd: directory,
      env,
      stdio: [input, output, 'ignore'],
      timeout: 20_000,
    });
    closeSync(output);
    return { script, stdout: readFileSync(out, 'latin1'), code: status };
  });
  writeFileSync(folder + file, `${JSON.stringify(recorded, null, 1)}\n`);
  console.log(`${file}: ${recorded.length} scripts`);
}
rmSync(directory, { recursive: true, force: true });
