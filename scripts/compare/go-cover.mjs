// Compares the functions that breakpoints find reached in examples/go-store with those that `go build -cover` counts.
//
//   node scripts/compare/go-cover.mjs
//
// It builds the store twice, stripped and with Go's counters, and gives both the same workload. The two builds do not take
// the same path through a run, so the breakpoints are also compared with the counters within the second build.

import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';

const built = new URL('../../dist/', import.meta.url).href;
const { BinaryFolder } = await import(`${built}campaign/code-coverage/binary-folder.js`);
const { collectReached } = await import(`${built}campaign/code-coverage/reached.js`);
const { prepared } = await import(`${built}engine/systems/defined.js`);
const { defineSystem } = await import(`${built}library/node.js`);
const { runOn } = await import(`${built}system/prepare/system.js`);

const RAFT = 'github.com/hashicorp/raft';
const NODES = ['n1', 'n2', 'n3'];
/** Go writes its counters only at an orderly exit, so this prints them now and then. */
const PRINTER = `package main
import ("bytes"; "fmt"; "runtime/coverage"; "time")
func init() {
  go func() {
    for range time.Tick(500 * time.Millisecond) {
      var meta, counters bytes.Buffer
      coverage.WriteMeta(&meta)
      coverage.WriteCounters(&counters)
      fmt.Printf("cover %x %x\\n", meta.Bytes(), counters.Bytes())
    }
  }()
}`;

const root = mkdtempSync(join(tmpdir(), 'firedrill-go-cover-'));
const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS: '-trimpath -buildvcs=false' };
const go = (...args) => execFileSync('go', args, { cwd: root, env, encoding: 'utf8' });

function saveCounters({ logs }) {
  const lines = NODES.flatMap((node) => logs(node)).filter((line) => line.startsWith('cover '));
  rmSync(join(root, 'counters'), { recursive: true, force: true });
  mkdirSync(join(root, 'counters'));
  for (const [index, line] of lines.entries()) {
    const [, meta, counters] = line.split(' ').map((hex) => Buffer.from(hex, 'hex'));
    const hash = meta.toString('hex', 24, 40);
    writeFileSync(join(root, `counters/covmeta.${hash}`), meta);
    writeFileSync(join(root, `counters/covcounters.${hash}.${index + 1}.1`), counters);
  }
}

const keyOf = (file, name) => `${basename(file)} ${name.replace(/[()*]|\[.*\]/g, '')}`;

/** Whether each function was reached, by file and name. */
async function byBreakpoints(program) {
  const node = (name) => ({
    command: [program, `-name=${name}`, `-peers=${NODES.join()}`],
    packages: ['main', `${RAFT}.`],
  });
  const system = await prepared(
    defineSystem({
      root,
      services: Object.fromEntries(NODES.map((name) => [name, node(name)])),
      workload: { kind: 'key-value', adapter: { command: ['./adapter'] } },
      faults: [],
      strikes: [{ fault: 'action.snapshot', host: 'n1', atMs: 3_000 }],
      durationMs: 3_000,
      atEnd: saveCounters,
    }),
  );
  const folder = new BinaryFolder([system]);
  const report = collectReached();
  report((await runOn(system, system.draw(1), { recording: false })).result.traceHash);
  const reached = new Map();
  let file = '';
  for (const line of folder.read()[0].lcov()) {
    if (line.startsWith('SF:')) file = line;
    const [, count, name] = /^FNDA:(\d),(?:.*\/)?\w+\.(.*)/.exec(line) ?? [];
    if (name !== undefined) reached.set(keyOf(file, name), count === '1');
  }
  folder.close();
  return reached;
}

function compare(title, ours, counted) {
  const kindOf = ([key, isReached]) => {
    if (!ours.has(key)) return isReached ? 'reached, and left out by firedrill' : 'agree: unreached, and left out';
    if (ours.get(key) === isReached) return `agree: ${isReached ? 'reached' : 'unreached'}`;
    return `reached only according to ${isReached ? 'Go' : 'firedrill'}`;
  };
  console.log(title);
  for (const [kind, rows] of Map.groupBy(counted, kindOf))
    console.log(
      `  ${rows.length} ${kind}${kind.startsWith('agree') ? '' : `: ${rows.map(([key]) => key).join(', ')}`}`,
    );
}

cpSync(join(import.meta.dirname, '../../examples/go-store'), root, { recursive: true });
go('build', '-ldflags=-s', '-o', '.', './cmd/...');
writeFileSync(join(root, 'cmd/store/printer.go'), PRINTER);
go('build', '-ldflags=-s', '-covermode=atomic', `-coverpkg=./cmd/store,${RAFT}`, '-o', 'counting', './cmd/store');
const [ordinary, counting] = [await byBreakpoints('./store'), await byBreakpoints('./counting')];
const counted = [...go('tool', 'covdata', 'func', '-i=counters').matchAll(/^(\S+\.go):\d+:\s+(\S+)\s+([\d.]+)%/gm)]
  .filter(([, , name]) => name !== 'init')
  .map(([, file, name, percent]) => [keyOf(file, name), percent > 0]);
compare('The ordinary build, with the same workload:', ordinary, counted);
compare('The counting build, in the same run:', counting, counted);
rmSync(root, { recursive: true });
