import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { needs } from '../kit.ts';
import { debugged, expectReproduced, failureIn, printed, projectFailingBy } from './kit.ts';

const MAIN = `package main

import "time"

var values = map[string]string{"k1": "v7"}

//go:noinline
func waitForCommit(done chan int, index int) { <-done; println(index) }

func neverBegun() { println() }

//go:noinline
func apply() { println(len(values)) }

func main() {
	go waitForCommit(make(chan int), 41)
	for {
		time.Sleep(50 * time.Millisecond)
		go neverBegun()
		apply()
	}
}`;

needs('go', 'gdb');

it('gdb shows the maps and goroutines of a Go program, and the run keeps its hash', { timeout: 600_000 }, async () => {
  const strikes = [{ fault: 'process.crash', host: 'db', atMs: 200 }];
  const cwd = projectFailingBy('db', { services: { db: { command: ['./store'] } }, strikes }, { 'main.go': MAIN });
  execFileSync('go', ['build', '-o', 'store', 'main.go'], { cwd, env: { ...process.env, CGO_ENABLED: '0' } });
  const hash = await failureIn(cwd);
  const script = `break main.apply
    continue
    print 'main.values'
    info goroutines
    goroutine all bt
    goroutine all info args
    backtrace`;
  const session = await debugged(cwd, ['--node', 'db', '--from', '80ms'], script);
  const { gdb } = session;
  expect(printed(gdb), gdb).toEqual(['map[string]string = {["k1"] = "v7"}']);
  expect(gdb).toMatch(/^\* 1 running +main\.apply at \S+main\.go:13$/m);
  expect(gdb).toMatch(/^ +\d+ waiting +main\.waitForCommit at \S+main\.go:8$/m);
  expect(gdb).toMatch(/^ +\d+ runnable main\.neverBegun at /m);
  expect(gdb).toMatch(/runtime\.chanrecv1 .*\n#\d +main\.waitForCommit.*index = 41.*#0 +main\.apply \(\)/s);
  expectReproduced(session, hash);
});
