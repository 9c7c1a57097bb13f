// The fixed hashes and lines are those of every machine. If this fails on a new one, firedrill lets that machine show through.
// After a change that gives seeds other runs, renew them with `npx vitest run test/programs/linux/machine.test.ts -u`.
import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { questionsIn } from '../../../src/programs/linux/symbols/machine-instructions.ts';
import { hasOurFeatures, realCpuid } from '../../../src/programs/linux/tracing/processor.ts';
import { scratch } from '../../support/scratch.ts';
import { compiled } from './kit.ts';

const BARE = ['machine.c', '-nostdlib', '-ffreestanding', '-fno-stack-protector'];
const BUILDS = {
  plain: ['-static', '-O2'],
  relocatable: ['-static-pie', '-fpie', '-O1'],
  'stripped of its tables': ['-static', '-O0', '-s', '-fno-asynchronous-unwind-tables'],
};
const TOPICS = { processor: ['-DSHOWS_PROCESSOR'], memory: [], chance: ['-DSHOWS_CHANCE'] };
const CASES = Object.keys(TOPICS).flatMap((topic) => Object.keys(BUILDS).map((build) => [topic, build]));
const root = compiled(
  Object.fromEntries(
    CASES.map(([topic, build]) => [`${topic} ${build}`, [...BARE, ...TOPICS[topic], ...BUILDS[build]]]),
  ),
);
const flags = process.platform === 'linux' ? readFileSync('/proc/cpuinfo', 'utf8') : '';
const hasFlag = (flag) => new RegExp(` ${flag}\\b`).test(flags);

/** The service is a client's twin, because `sleep` would bring the machine's libc into the run. */
function runIn(folder, command = ['./program']) {
  const program = { command, env: { PATH: '/app' } };
  const services = { idle: { ...program, restart: 'no' } };
  return replay(defineSystem({ root: folder, services, clients: { test: program }, faults: [] }), 1);
}

function built(source, ...options) {
  const folder = scratch({ 'program.c': source });
  execFileSync('cc', ['-w', '-o', 'program', 'program.c', ...options], { cwd: folder });
  return folder;
}

describe.runIf(hasFlag('avx2'))('every machine gives the same run', () => {
  it.each(CASES)('of a program that looks at its %s, built %s', async (topic, build) => {
    const folder = scratch();
    copyFileSync(join(root, `${topic} ${build}`), join(folder, 'program'));
    const run = await runIn(folder);
    expect(run.caveats).toEqual([]);
    const text = [`hash ${run.hash}`, ...run.logs('test'), ''].join('\n');
    await expect(text).toMatchFileSnapshot(`../../golden/machine-${topic}.txt`);
  });

  it('of a library that is loaded from the simulated disk', async () => {
    const source = `#include <cpuid.h>
      #include <dlfcn.h>
      #include <stdio.h>
      unsigned family(void) { unsigned a, b, c, d; __cpuid(1, a, b, c, d); return a; }
      int main(void) { printf("%x\\n", ((unsigned (*)(void))dlsym(dlopen("/tmp/copy.so", RTLD_NOW), "family"))()); }`;
    const folder = built(source, '-ldl');
    execFileSync('cc', ['-w', '-shared', '-fPIC', '-o', 'library.so', 'program.c'], { cwd: folder });
    const run = await runIn(folder, ['/bin/sh', '-c', '/bin/cp library.so /tmp/copy.so && ./program']);
    expect([run.logs('test'), run.caveats]).toEqual([['306c3'], []]);
  });
});

describe('generated code', () => {
  it('stays writable for the program and its system calls, and loses the rights that the program gives up', async () => {
    const source = `#include <setjmp.h>
      #include <signal.h>
      #include <stdio.h>
      #include <sys/mman.h>
      #include <unistd.h>
      sigjmp_buf back;
      void leave(int number) { siglongjmp(back, 1); }
      int main(void) {
        char *code = mmap(0, 4096, 7, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        int ends[2], total = 0;
        pipe(ends);
        for (int round = 0; round < 300; round++) {
          write(ends[1], "\\xb8\\1\\0\\0\\0\\xc3", 6);
          if (read(ends[0], code, 6) != 6) return 1;
          total += ((int (*)(void))code)();
          if (round > 1) code[1] = 0;
          if (round > 0) continue;
          char *other = mmap(0, 4096, 7, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
          mprotect(other, 4096, PROT_READ);
          signal(SIGSEGV, leave);
          if (sigsetjmp(back, 1) == 0) *(volatile char *)other = 0;
          else puts("protected");
        }
        printf("%d\\n", total);
      }`;
    const run = await runIn(built(source));
    expect(run.logs('test'), run.story).toEqual(['protected', '300']);
  });

  it('is not changed where a table only has the bytes of a question', () => {
    const table = Buffer.alloc(1 << 20);
    for (let at = 0, state = 1; at < table.length; at += 4) {
      state = (Math.imul(state ^ (state >>> 15), 0x2c1b_3c6d) + at) | 0;
      table.writeInt32LE(state, at);
    }
    for (let at = 500; at < table.length; at += 1_000) table.set([0x0f, 0xa2], at);
    expect(questionsIn(table, 0)).toEqual([]);
  });

  it.each(['b808000080', 'b80700000031c9', 'b80d000000b901000000'])(
    'is found after %s, wherever decoding begins',
    (leaf) => {
      // These bytes are `mov rax` with a constant of eight bytes, or an invalid instruction.
      const code = Buffer.from(`${'48b806'.repeat(40)}${leaf}0fa2c3`, 'hex');
      expect(questionsIn(code, 0)).toEqual([{ kind: 'cpuid', address: code.length - 3 }]);
    },
  );
});

describe('a run says that it is tied to its machine', () => {
  const PRINTS_BRAND = `#include <cpuid.h>
    #include <stdio.h>
    int main(void) { unsigned w[5] = {0}; __cpuid(0x80000002, w[0], w[1], w[2], w[3]); puts((char *)w); }`;

  it.runIf(hasFlag('avx512f'))(
    'when a binary demands more than x86-64-v3, which then sees the real processor',
    async () => {
      const run = await runIn(built(PRINTS_BRAND, '-Wl,-z,x86-64-v4'));
      expect(run.logs('test')).toEqual([expect.not.stringContaining('firedrill')]);
      expect(run.caveats).toEqual([expect.stringContaining('/app/program needs more than x86-64-v3')]);
    },
  );

  it.runIf(hasFlag('avx512f'))('when one of its libraries does', async () => {
    const folder = built('int one(void) { return 1; }', '-shared', '-Wl,-z,x86-64-v4');
    copyFileSync(join(folder, 'program'), join(folder, 'libone.so'));
    const source = `#include <stdio.h>
      int one(void);
      int main(void) { printf("%d\\n", one()); }`;
    writeFileSync(join(folder, 'user.c'), source);
    execFileSync('cc', ['-w', '-o', 'user', 'user.c', '-L.', '-lone', '-Wl,-rpath,/app'], { cwd: folder });
    const run = await runIn(folder, ['./user']);
    expect(run.logs('test')).toEqual(['1']);
    expect(run.caveats).toEqual([expect.stringContaining('/app/libone.so needs more than x86-64-v3')]);
  });

  it.runIf(hasFlag('avx512f'))('when a binary uses AVX-512 without asking, which a signal leaves intact', async () => {
    const source = `#include <signal.h>
      #include <stdio.h>
      void handle(int number) { __asm__ volatile("vpxord %zmm20, %zmm20, %zmm20"); }
      int main(void) {
        int numbers[16];
        signal(SIGUSR1, handle);
        __asm__ volatile("vpbroadcastd %0, %%zmm1; vmovdqa64 %%zmm1, %%zmm20" : : "r"(7));
        raise(SIGUSR1);
        __asm__ volatile("vmovdqu64 %%zmm20, %0" : "=m"(numbers));
        printf("%d\\n", numbers[15]);
      }`;
    const run = await runIn(built(source));
    expect(run.logs('test')).toEqual(['7']);
    expect(run.caveats).toEqual([expect.stringContaining('has instructions of AVX-512')]);
  });

  it.runIf(hasFlag('cpuid_fault'))('when only the processor has trapped a cpuid', async () => {
    // The jump leads into the middle of an instruction.
    const source = `int main(void) {
      __asm__ volatile("xor %%eax, %%eax; jmp 1f + 1; 1: .byte 0xb8, 0x0f, 0xa2, 0x90, 0x90" : : : "rax", "rbx", "rcx", "rdx");
    }`;
    const run = await runIn(built(source));
    expect(run.caveats).toEqual([expect.stringMatching(/runs cpuid at 0x\w+ in program/)]);
  });
});

it('the real processor is enough only with AVX2, and shows neither rdrand, rdseed nor the core', () => {
  const everything = { identify: (registers) => registers.fill(-1) };
  const withoutAvx2 = { identify: (registers) => registers.fill(registers[0] === 7 ? ~(1 << 5) : -1) };
  expect([hasOurFeatures(everything), hasOurFeatures(withoutAvx2)]).toEqual([true, false]);
  expect(realCpuid(everything, 1, 0).slice(1, 3)).toEqual([0x00ff_ffff, 0xbfff_ffff]);
  expect(realCpuid(everything, 7, 0)[1] & (1 << 18)).toBe(0);
});
