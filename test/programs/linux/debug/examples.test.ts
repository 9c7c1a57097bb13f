import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { inProcess } from '../../../support/in-process.ts';
import { REPETITION } from '../../../support/sweep.ts';
import { userProject } from '../../../support/user-project.ts';
import { needs } from '../kit.ts';
import { debugged, expectReproduced, failsIfHit, failureIn, printed } from './kit.ts';

/** The builds are those of test/examples/languages.test.ts, so that they share its caches. */
const env = {
  ...process.env,
  CARGO_TARGET_DIR: process.env['CARGO_TARGET_DIR'] ?? join(homedir(), '.cache/firedrill/cargo'),
  CARGO_NET_OFFLINE: 'true',
  GOPROXY: 'off',
  CGO_ENABLED: '0',
  GOFLAGS: '-buildvcs=false',
};
const CRASH = `faults: [], strikes: [{ fault: 'process.crash', host: 'n2', atMs: 500 }], ${failsIfHit('n2')},`;

describe.each([
  {
    example: 'go-store',
    tool: 'go',
    fetch: 'go mod download',
    build: 'go build -o bin/ ./...',
    file: 'cmd/store/data.go',
    text: 'var command api.Command',
    main: 'main.main',
    variable: 'entry.Index',
    // The lock of the state machine.
    watched: 'd.mutex',
    writer: /main\.\(\*data\)\.(do|copy)/,
  },
  {
    example: 'rust-log',
    tool: 'cargo',
    fetch: 'cargo fetch',
    build:
      'cargo build --locked && mkdir -p target/debug && cp "$CARGO_TARGET_DIR"/debug/server "$CARGO_TARGET_DIR"/debug/adapter target/debug',
    file: 'src/bin/server/machine.rs',
    text: 'meta.last_log_id = Some(entry.log_id)',
    main: 'server::main',
    variable: 'offset',
    watched: '(*values).len',
    writer: /Vec<.*>::push/,
  },
])('examples/$example', ({ example, tool, fetch, build, file, text, main, variable, watched, writer }) => {
  needs(tool, 'gdb');

  it('gdb stops it, steps, goes back, and follows a restart', { ...REPETITION, timeout: 1_800_000 }, async ({
    skip,
  }) => {
    const cwd = userProject({}, example);
    skip(spawnSync('sh', ['-c', fetch], { cwd, env }).status !== 0, `run ${fetch} in examples/${example}`);
    execFileSync('sh', ['-c', build], { cwd, env, stdio: 'pipe' });
    const config = join(cwd, 'firedrill.config.mjs');
    const edited = readFileSync(config, 'utf8')
      .replace('voters: [3, 1, 2, 4, 5]', 'voters: [3]')
      .replace(/faults: .*/, CRASH)
      .replace('5_000', '1_000')
      .replace('burstMax: 50', 'burstMax: 3')
      .replace(/(?<= )(ready: 'first-write',\n *)?(?=faults:)/, "ready: 'first-write', ");
    writeFileSync(config, edited);
    const hash = await failureIn(cwd);
    const line = readFileSync(join(cwd, file), 'utf8').split(text)[0]!.split('\n').length;
    // The first step of n2 may be an election, before which it has applied nothing.
    const [, crashSeconds] = /([\d.]+) s +n2 +fault process.crash/.exec((await inProcess(cwd, 'replay')).out)!;
    const session = await debugged(
      cwd,
      ['--node', 'n2', '--from', `${Math.round(1000 * Number(crashSeconds)) - 1}ms`],
      `break ${file}:${line}
      reverse-continue
      print ${variable}
      disable 1
      set $place = &${watched}
      watch *$place
      reverse-continue
      backtrace 4
      delete 2
      enable 1
      continue
      print ${variable}
      next
      disable 1
      tbreak ${main}
      continue
      enable 1
      continue
      print ${variable}
      delete
      continue
      continue`,
    );
    const { gdb } = session;
    const [last, again] = printed(gdb);
    expect([last, printed(gdb).length], gdb).toEqual([expect.stringMatching(/^[1-9]\d*$/), 3]);
    expect(again).toBe(last);
    expect(gdb.split('New value')[1]).toMatch(writer);
    expect(gdb).toMatch(new RegExp(`\\$2 = .*\n(.*\n)?${line + 1}\t[^]*n2 starts \\w+ as process[^]*hit Breakpoint 1`));
    expect(gdb).toContain(`The run has ended with the hash ${hash}`);
    expectReproduced(session, hash);
  });
});
