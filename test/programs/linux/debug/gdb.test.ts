import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { FIXTURES, lineOf } from '../code/kit.ts';
import { compiled, IDLE, needs } from '../kit.ts';
import { lightKvStore } from '../kv-store.ts';
import { debugged, expectReproduced, failureIn, printed, projectFailingBy } from './kit.ts';

const root = compiled({
  adapter: ['kv-adapter.c'],
  kv: ['-g', '-static', '-DSKIPS=0', '-DLOG', 'kv.c'],
  'libchecksum.so': ['-g', '-shared', '-fPIC', 'checksum.c'],
});
if (needs('gdb'))
  beforeAll(() => {
    const flags = ['-w', '-g', '-pthread', '-L.', '-lchecksum', '-Wl,-rpath,$ORIGIN'];
    execFileSync('cc', ['-o', 'prying', join(FIXTURES, 'c/prying.c'), ...flags], { cwd: root });
  });

const prying = (comment: string): string => `prying.c:${lineOf('c/prying.c', `// ${comment}`)}`;
const TIME = { timeout: 300_000 };

it('gdb stops the C store, steps, goes back to the last write, and follows a restart', TIME, async () => {
  const [loaded, appended] = ['int listener', 'end += 32;\n'].map((text) => lineOf('c/kv.c', text));
  const folder = projectFailingBy('n1', {
    ...lightKvStore(root, 'kv'),
    services: { n1: { command: ['sh', '-c', 'mkdir -p data; exec ./kv'], tools: ['./kv', 'mkdir'] } },
    faults: [],
    strikes: [{ fault: 'host.power-loss', host: 'n1', atMs: 400 }],
  });
  const hash = await failureIn(folder);
  const session = await debugged(
    folder,
    ['--node', 'n1', '--from', '20ms'],
    `break kv.c:${appended} if end == 64
    continue
    delete
    next
    reverse-next
    print end
    next
    print end
    set var end = 0
    print $rbx = 12345
    signal SIGKILL
    watch -l end
    reverse-continue
    reverse-continue
    print end
    delete
    watch -l line[0]
    reverse-continue
    x/i $pc
    delete
    break kv.c:${loaded}
    continue
    print end >= 96
    monitor logs n1
    delete
    break append if end == 32
    reverse-continue
    print end
    delete
    continue
    continue`,
  );
  const { gdb, err } = session;
  expect(printed(gdb), gdb).toEqual(['64', '96', '32', '1', '32']);
  expect(gdb).toMatch(new RegExp(`Old value = 96\nNew value = 64\nmain .*kv.c:${appended}\n`));
  expect(gdb).toMatch(/New value = 0 .*recv.*\tsyscall/s);
  expect(gdb).toMatch(/n1 starts kv as process 2000.*n1 \| starting as.*host.power-loss.*n1 \| starting as/s);
  expect(gdb.match(/starting as instance \d/g)).toHaveLength(2);
  expect(err).toMatch(/Writing to memory is refused, because.*Writing to a register is refused, because/s);
  expect(gdb).toContain('Sending a signal is refused');
  expect(gdb).toContain(`The run has ended with the hash ${hash}`);
  expectReproduced(session, hash);
});

it('neither the program nor gdb notices the breakpoints and steps of the other side', TIME, async () => {
  const folder = projectFailingBy('db', {
    root,
    services: { db: { command: ['./prying'] } },
    // This puts a breakpoint of firedrill at the first instruction of the function.
    strikes: [{ fault: 'process.pause', host: 'db', atMs: 0, call: 'work', nth: 3, forMs: 20 }],
  });
  const hash = await failureIn(folder);
  const session = await debugged(
    folder,
    ['--node', 'db', '--from', '0s'],
    `print/x *(unsigned char *)work
    break *work
    break ${prying('flags')}
    break ${prying('spin')} if ready == 5
    continue
    print $rdi
    continue
    next 2
    delete 2
    tbreak checksum
    continue
    print $rdi
    continue
    backtrace
    info threads
    continue
    print $rdi
    delete
    watch total
    continue
    continue
    delete
    tbreak ${prying('started')}
    continue
    watch flag
    reverse-continue
    reverse-continue
    reverse-continue
    up
    print pass
    reverse-stepi
    print flag + 0`,
  );
  const { gdb } = session;
  expect(printed(gdb), gdb).toEqual(['0x55', '0', '1', '2', '2', '0']);
  expect(gdb).toMatch(
    /#0 +checksum \(entry=1\) at \S*checksum.c.*#1 .* in work .*Thread \d+ "prying" +\S* ?(in )?spin /s,
  );
  expect(gdb).toMatch(/Thread 2 "prying" hit Hardware watchpoint \d+: total/);
  expectReproduced(session, hash);
});

it('a program that reads its own code sees a breakpoint, and firedrill reports the changed run', TIME, async () => {
  const strikes = [{ fault: 'process.crash', host: 'db', atMs: 100 }];
  const folder = projectFailingBy('db', { root, services: { db: { command: ['./prying'] } }, strikes });
  await failureIn(folder);
  // The last run has no breakpoint, and ends with the right hash.
  const script = `break ${prying('code')} if at < 0
continue
delete
monitor goto 0s
continue`;
  const { code, out, err } = await debugged(folder, ['--node', 'db', '--from', '0s'], script);
  expect(err).toContain('The debugger has changed the run');
  expect([code, out]).toEqual([3, expect.stringMatching(/^NOT REPRODUCED .*a run before the last one/)]);
});

it('gdb stops at a crash, and the monitor shows the simulation and goes to its steps', TIME, async () => {
  const folder = projectFailingBy('idle', {
    root,
    services: { db: { command: ['./prying', 'falls'] }, idle: IDLE },
    finalRestart: false,
    strikes: [
      { fault: 'process.pause', host: 'db', atMs: 50, forMs: 40 },
      { fault: 'process.crash', host: 'db', atMs: 200 },
    ],
  });
  const hash = await failureIn(folder);
  const session = await debugged(
    folder,
    ['--node', 'db'],
    `monitor steps
    continue
    print flag + 0
    monitor goto 70ms
    continue
    monitor goto 71ms
    continue
    monitor faults
    monitor time
    monitor goto 99
    monitor goto 1h
    monitor goto 1
    continue
    watch *(char (*)[100])&total
    continue`,
  );
  const { gdb, err } = session;
  expect(err).toMatch(/db is stopped just before step 1 at/);
  expect(gdb).toMatch(new RegExp(`received signal SIGSEGV.*in main .*${prying('fault')}.*\\$1 = 1`, 's'));
  expect(gdb).toMatch(/stopped just before 0.071000 s.*since 0.050000 s: fault process.pause on db.*time is 0.0[56]/s);
  expect(gdb).toMatch(/Give a number that.*The run ends at.*db is stopped just before step 1 at/s);
  expect(err).toContain('The processor cannot watch this');
  expectReproduced(session, hash);
});
