/** The messages of a first set-up name the true cause, and an edit that works. */
import { expect, it } from 'vitest';
import { bootOnce } from '../../src/commands/assembly/boot.ts';
import { type Cost, withLongerStall } from '../../src/commands/assembly/boot-cost.ts';
import { preparePrograms } from '../../src/commands/assembly/prepare.ts';
import { explainChecked } from '../../src/commands/investigate/causes/checks.ts';
import { answerOf } from '../../src/replicated/states/status-requests.ts';
import { explanationLines } from '../../src/report/explanation.ts';
import { outputMatch } from '../../src/report/tui/match.ts';
import { ROW_KINDS } from '../../src/report/tui/recording/words.ts';
import type { SystemDefinition } from '../../src/system/definition/programs.ts';
import { withHostNames } from '../../src/system/explain/narrator.ts';
import { runOn } from '../../src/system/prepare/system.ts';
import { needs } from '../programs/linux/kit.ts';
import { program } from '../programs/node/programs.ts';
import { scratch } from '../support/scratch.ts';

const SHORT = { faults: [], finalRestart: false, durationMs: 500, timeoutMs: 2_000, requireWork: false } as const;

async function problemOf(source: string, more: Partial<SystemDefinition> = {}): Promise<string> {
  const definition = { ...SHORT, services: { n1: { entry: program(source) } }, ...more };
  return (await bootOnce('app', definition, 0, () => {})).problem;
}

it('a server for HTTP/2 is sent to the real Node', async () => {
  expect(await problemOf("(await import('node:http2')).createServer(() => {}).listen(80)")).toMatch(
    /http2.createServer is not simulated.*command: \['node', 'main.mjs'\], root: new URL/s,
  );
});

it('a gauge may come late, and one that never comes is named', async () => {
  const source = `let page = 'up 1'; setTimeout(() => (page = 'term 1'), 700);
    (await import('node:http')).createServer((_, out) => out.end(page)).listen(80)`;
  const reading = (name: string) =>
    problemOf(source, { state: { port: 80, path: '/', read: ({ metric }) => ({ term: metric(name) }) } });
  expect(await reading('term')).toBe('');
  expect(await reading('trem')).toContain('no such sample of the metric trem');
  expect(answerOf('n1', 'up 1').metric('term', {}, 0)).toBe(0);
});

it('a fault that only scenarios name is translated', async () => {
  await expect(problemOf('', { faults: ['disk.no-space' as never] })).rejects.toThrow('write disk.full here');
});

it('the cost of a stuck run follows the timeout of the config', () => {
  const cost = { work: { cpuSeconds: 1, simulatedSeconds: 2 }, stall: { cpuSeconds: 5, timeoutMs: 10_000 } } as Cost;
  expect(withLongerStall(cost, 50_000).stall).toEqual({ cpuSeconds: 30, timeoutMs: 60_000 });
});

it('an address in a path stays', () => {
  const paths = '/app/data/10.0.0.1:9000/open-1 10.0.0.1:9000/meta';
  expect(withHostNames(`${paths} 10.0.0.1:80 http://10.0.0.1/a`, () => 'n1')).toBe(`${paths} n1:80 http://n1/a`);
});

it("the nodes' output has the starts of no other hosts", () => {
  const { accepts } = outputMatch({ layout: { parts: { serverCount: 1 } }, facts: {} } as never);
  const chunk = { kindAt: () => ROW_KINDS.indexOf('start'), hostAt: (row: number) => row } as never;
  expect([0, 1].map((row) => accepts(chunk, row))).toEqual([true, false]);
});

it.skipIf(!needs())('the lost file that a panic names comes first, with a remedy that works', async () => {
  const script = `files='data1 data2 data3 data4 node_key'
    [ -e node_key ] || { touch $files; sync; for f in $files; do echo x >>$f; done; }
    for f in $files; do read value <$f; done
    [ "$value" ] && exec sleep 999
    echo '== PANIC =='; echo 'Corrupt node_key file'; exit 1`;
  const explained = async (bootMs: number) => {
    const system = await preparePrograms('app', {
      ...SHORT,
      root: scratch(),
      services: { n1: { command: ['sh', '-c', script] } },
      strikes: [{ fault: 'host.power-loss', host: 'n1', atMs: bootMs + 300 }],
      bootMs,
    });
    const plan = system.draw(1);
    const run = await runOn(system, { ...plan, settings: { ...plan.settings, unsynced: 'lost' } }, { recording: true });
    return explainChecked(system, run, (each, how) => runOn(system, each, how));
  };
  expect(explanationLines((await explained(0))!).join('\n')).toMatch(
    /never synced: a write to node_key.*too: data3, data4.*bootMs: 40_000/s,
  );
  expect(await explained(40_000)).toBeNull();
});
