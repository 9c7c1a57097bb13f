// Runs the commands of the guides as they are printed, each page in a fresh folder. Build first.
//
//   node scripts/check/guides.mjs [docs/guides/PAGE.md ...]
//
// The guides are the pages in docs/guides. A command must exit with 0, or with the code that its comment gives
// ("# exits with 1"). A block after the words "Save this as `FILE`:" is written to that file.
// The exit code is 1 when a page fails, and 77 when no page had commands to run.

import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import MarkdownIt from 'markdown-it';
import { sweep } from '../../test/support/sweep.ts';

const root = join(import.meta.dirname, '../..');
const read = (path) => readFileSync(join(root, path), 'utf8');
const quoted = (text) => `'${text.replaceAll("'", "'\\''")}'`;

/** These pages also ask the reader to edit files or to install packages, so each has a test of its own. */
const TESTED_ELSEWHERE = [
  'docs/guides/first-bug.md',
  'docs/guides/your-images.md',
  'docs/guides/your-services.md',
  'docs/guides/rehearse-your-system.md',
];

/** These take long, and their features have end-to-end cases among the tests. So they run only in `npm run test:all`. */
const REPETITIONS = [
  'campaigns',
  'drill',
  'explaining-failures',
  'fixing-a-failure',
  'gates',
  'members-and-upgrades',
  'object-stores',
  'own-operations',
  'queue-workers',
  'runbooks',
].map((name) => `docs/guides/${name}.md`);

/** This page unpacks the archive of FIREDRILL_RELEASE, or that of `npm run release`, and builds a store in Go. That takes minutes. */
const FROM_TARBALL = 'docs/guides/your-binary.md';

export function guides() {
  return readdirSync(join(root, 'docs/guides')).map((name) => `docs/guides/${name}`);
}

/** Has what the guides use of a clone. A link takes the place of the installation, and a fixed commit keeps a gate's seeds. */
function freshFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-guide-'));
  cpSync(join(root, 'examples'), join(folder, 'examples'), { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
  mkdirSync(join(folder, 'node_modules/.bin'), { recursive: true });
  symlinkSync(root, join(folder, 'node_modules/firedrill'));
  for (const name of ['express', 'pg'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name));
  symlinkSync('../firedrill/dist/cli/main.js', join(folder, 'node_modules/.bin/firedrill'));
  const env = { ...process.env, GIT_AUTHOR_DATE: '@0 +0000', GIT_COMMITTER_DATE: '@0 +0000' };
  const git = (line) => execFileSync('git', line.split(' '), { cwd: folder, env, stdio: 'ignore' });
  git('init');
  git('-c user.name=reader -c user.email=reader@example.org -c commit.gpgsign=false commit --allow-empty -m start');
  return folder;
}

function folderWithTarball() {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-guide-'));
  const archive = process.env.FIREDRILL_RELEASE ?? globSync(join(root, 'reports/release/*.tar.gz'))[0];
  if (archive === undefined) throw new Error(`${FROM_TARBALL} needs the archive of npm run release`);
  for (const path of [archive, `${archive}.sha256`]) cpSync(path, join(folder, basename(path)));
  return folder;
}

/** The page unpacks the release into the home folder. Go keeps the caches that it has. */
function otherHome(folder) {
  const ofGo = JSON.parse(execFileSync('go', ['env', '-json', 'GOCACHE', 'GOMODCACHE', 'GOENV']));
  const HOME = `${folder}-home`;
  mkdirSync(HOME);
  return { ...ofGo, HOME };
}

/** The terminal view gets a terminal, on which `q` is pressed until it quits. */
const inTerminal = (line) =>
  `while sleep 2 && printf q; do :; done | script -qec ${quoted(`stty rows 40 cols 120; ${line}`)} /dev/null >/dev/null`;

function checked(line) {
  const code = /# exits with (\d+)/.exec(line)?.[1] ?? '0';
  const typed = /^(npx )?firedrill tui/.test(line) ? inTerminal(line) : line;
  return `echo ${quoted(`$ ${line}`)}\n${typed}\ncode=$?; [ $code = ${code} ] || { echo "exit code $code, not ${code}"; exit 1; }`;
}

/** The page as a list of shell commands. */
export function commandsOf(text) {
  const tokens = new MarkdownIt().parse(text, {});
  return tokens.flatMap(({ type, info, content }, index) => {
    if (type !== 'fence') return [];
    const file = /Save\s+this\s+as\s+`(\S+)`:$/.exec(tokens[index - 2]?.content ?? '')?.[1];
    if (file !== undefined) return [`printf %s ${quoted(content)} > ${quoted(file)}`];
    return info === 'sh' ? content.trim().split('\n').map(checked) : [];
  });
}

/** Whether this script can check the page. If not, it prints why. */
function isChecked(path) {
  const skipped = (reason) => {
    console.log(`skipped ${path}, which ${reason}`);
    return false;
  };
  if (TESTED_ELSEWHERE.includes(path)) return skipped('has a test of its own');
  return commandsOf(read(path)).length > 0 || skipped('has no commands to run');
}

function passes(path) {
  const text = read(path);
  const commands = commandsOf(text);
  const named = /the\s+folder\s+`([\w/-]+)`\s+of\s+(?:a\s+clone|firedrill)/.exec(text)?.[1] ?? '.';
  // The fresh folder would hide this, because firedrill is installed there.
  if (named !== '.' && existsSync(join(root, named, 'package.json')))
    throw new Error(
      `${path}: in a clone, npx and imports do not find firedrill from ${named}, which has a package.json`,
    );
  const folder = path === FROM_TARBALL ? folderWithTarball() : freshFolder();
  // Job control gives each background command a process group, as in the reader's terminal.
  const script = ['exec 2>&1', 'set -m', "trap 'for job in $(jobs -p); do kill -- -$job; done' EXIT", ...commands];
  // The guides show an engineer's own terminal.
  const PATH = [dirname(process.execPath), join(folder, 'node_modules/.bin'), process.env.PATH].join(':');
  const env = { ...process.env, CI: 'false', PATH, ...(path === FROM_TARBALL && otherHome(folder)) };
  const options = { cwd: join(folder, named), env, encoding: 'utf8', maxBuffer: 2 ** 28, timeout: 1_200_000 };
  const { status, stdout } = spawnSync('bash', ['-c', script.join('\n')], options);
  for (const each of [folder, `${folder}-home`]) rmSync(each, { recursive: true, force: true });
  if (status !== 0) console.log(stdout.slice(stdout.lastIndexOf('\n$ ') + 1));
  console.log(`${status === 0 ? 'passed' : 'FAILED'}  ${path} (${commands.length} commands in ${named})`);
  return status === 0;
}

if (import.meta.main) {
  const named = process.argv.slice(2);
  const leftOut = sweep([...REPETITIONS, FROM_TARBALL], []);
  const pages = named.length > 0 ? named : guides().filter((path) => !leftOut.includes(path));
  const results = pages.filter(isChecked).map(passes);
  if (results.length === 0) process.exitCode = 77;
  else process.exitCode = results.every(Boolean) ? 0 : 1;
}
