// Plants bugs from public reports about Raft libraries in a copy of the build, of which no plan and no property knows, and
// lets `fuzz` run there with its defaults. Build first. Exits 1 when one is not found.
//   node scripts/measure/reported-raft-bugs.mjs [--seeds 1..1000] [--jobs N] [REPORT...]
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

const ROOT = join(import.meta.dirname, '../..');

/** By report: file of the protocol, text in its build, and what takes its place. A key names the report on GitHub. */
const BUGS = {
  'hashicorp/raft#697': [
    ['follower', 'state.log = new', 'const keeps = state.log.lastIndex >= snapshot.index; if (!keeps) $&'],
    ['follower', 'storage.replaceLog(', 'if (!keeps) $&'],
  ],
  'hashicorp/raft#696': [
    [
      'leader',
      'this.isOver = true;',
      '$& this.state.stuck ||= this.transfer && this.matchOf(this.transfer.to) < this.state.log.lastIndex;',
    ],
    ['leader', 'return this.transfer === null', '$& && !this.state.stuck'],
  ],
  'databendlabs/openraft#1796': [
    ['raft', 'TAG.preVoteReply && message.ok', 'TAG.preVoteReply'],
    // There a PreVote for the voter's own term is refused.
    ['election', 'request.term >= term', 'request.term > term'],
  ],
  'eBay/NuRaft#668': [
    [
      'election',
      'const { lastIndex, lastTerm } = state.log;',
      'const { lastIndex } = state.log, lastTerm = state.log.entries.at(-1)?.term ?? 0;',
    ],
  ],
  'bakwc/PySyncObj#202': [['state', 'Math.max(term, this.log.lastTerm)', 'Math.min(1, this.log.lastTerm)']],
  'bakwc/PySyncObj#166': [
    [
      'follower',
      'state.commitThrough(held',
      'state.commitIndex = Math.max(state.log.base.index, Math.min(state.commitIndex, held)); $&',
    ],
  ],
};

function plant(folder, edits) {
  cpSync(join(ROOT, 'dist'), join(folder, 'dist'), { recursive: true });
  for (const name of ['node_modules', 'package.json', 'scenarios']) symlinkSync(join(ROOT, name), join(folder, name));
  for (const [name, from, to] of edits) {
    const file = join(folder, 'dist', 'cluster', 'raft', `${name}.js`);
    const text = readFileSync(file, 'utf8');
    if (!text.includes(from)) throw new Error(`${name}.js no longer has "${from}": correct the edit in this script`);
    writeFileSync(file, text.replace(from, to));
  }
}

const options = { seeds: { type: 'string', default: '1..1000' }, jobs: { type: 'string', default: '2' } };
const { values, positionals } = parseArgs({ options, allowPositionals: true });
for (const report of positionals.length > 0 ? positionals : Object.keys(BUGS)) {
  if (!(report in BUGS)) throw new Error(`no bug ${report}; there are ${Object.keys(BUGS).join(', ')}`);
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-'));
  try {
    plant(folder, BUGS[report]);
    console.log(`\n${report}`);
    const fuzz = ['dist/cli/main.js', 'fuzz', '--system', 'raftkv', '--seeds', values.seeds, '--jobs', values.jobs];
    if (spawnSync(process.execPath, fuzz, { cwd: folder, stdio: 'inherit' }).status !== 1) process.exitCode = 1;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
