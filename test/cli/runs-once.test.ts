/** `replay` saves what it has simulated, and `report` reads that. */
import { cpSync, existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { recordingPath } from '../../src/campaign/storage/bundles/recording-file.ts';
import { Engine } from '../../src/engine/engine.ts';
import { needs } from '../programs/linux/kit.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

const SCRIPT = `#!/bin/sh
[ -e count ] && kill -ABRT $$
for i in 1 2 3; do echo $i >count; sync; echo tick $i; sleep 1; done; exec sleep 999\n`;
const CONFIG = `import { defineSystem } from 'firedrill/node';
  export default defineSystem({
    services: { n1: { command: ['sh', 'node.sh'] } },
    faults: [], finalRestart: false, requireWork: false, durationMs: 5000,
    strikes: [{ fault: 'process.pause', host: 'n1', atMs: 200, forMs: 10 }, { fault: 'process.crash', host: 'n1', atMs: 2500 }],
  });`;
const FILES = { 'firedrill.config.mjs': CONFIG, 'node.sh': SCRIPT };

afterEach(() => void vi.restoreAllMocks());

/** A command, with the simulated time at which each of its runs with faults has ended. */
async function counted(cwd: string, ...words: string[]) {
  const take = vi.spyOn(Engine.prototype, 'take');
  const ended = await inProcess(cwd, ...words);
  const engines = take.mock.contexts as Engine[];
  const endsUs = engines.filter(({ plan }) => !plan.isBaseline).map(({ world }) => world.nowUs);
  take.mockRestore();
  return { ...ended, endsUs };
}

describe.skipIf(!needs())('after a night', () => {
  async function project() {
    const cwd = userProject(FILES);
    const { code, out, err } = await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1');
    expect(code, out + err).toBe(1);
    for (const path of globSync(join(cwd, 'reports/runs/*-shrunk.*'))) rmSync(path);
    return { cwd, bundle: globSync(join(cwd, 'reports/runs/*.json'))[0]! };
  }

  it('a report makes no run, and names the command after which it has the steps', async () => {
    const { cwd, bundle } = await project();
    new Database(join(cwd, 'reports/campaigns.db')).exec('DELETE FROM explained').close();
    rmSync(recordingPath(bundle), { force: true });
    const report = (...words: string[]) => counted(cwd, 'report', 'reports/campaigns.db', ...words);
    expect(await report('--format', 'html')).toMatchObject({ code: 0, endsUs: [] });
    const before = JSON.parse((await report('--format', 'json')).out);
    expect(before.signatures[0].detail).toBeNull();
    const [, command] = /adds its steps: npx firedrill (.*)/.exec(before.problems[0])!;
    expect((await inProcess(cwd, ...command!.split(' '))).code).toBe(0);
    const after = await report('--format', 'json');
    expect([JSON.parse(after.out).problems, after.endsUs]).toEqual([[], []]);
    expect(JSON.parse(after.out).signatures[0].detail.explanation.headline).toContain('SIGABRT');
    expect((await report('--format', 'json', '--rerun')).endsUs.length).toBeGreaterThan(1);
  });

  it('a replay keeps its recording, which the views then read', async () => {
    const { cwd, bundle } = await project();
    await inProcess(cwd, 'replay', bundle);
    rmSync(recordingPath(bundle));
    expect((await counted(cwd, 'replay', bundle)).endsUs).toHaveLength(1);
    expect(await counted(cwd, 'replay', bundle, '--logs')).toMatchObject({
      out: expect.stringMatching(/tick 3.*Nothing was run/s),
      endsUs: [],
    });
  });

  it.each(['reports/runs', 'saved'])('the failure of another build can be opened by its hash: %s', async (folder) => {
    const { cwd, bundle } = await project();
    const given = join(cwd, folder, 'bug.json');
    cpSync(bundle, given);
    writeFileSync(join(cwd, 'node.sh'), SCRIPT.replace('echo tick', 'sync; echo tock'));
    const replayed = await counted(cwd, 'replay', given, '--runs', '1');
    expect([replayed.code, replayed.endsUs.length], replayed.out + replayed.err).toEqual([1, 1]);
    const hash = /^Run +(\w+)/m.exec(replayed.out)![1]!;
    expect(bundle).not.toContain(hash);
    expect(replayed.out).toMatch(new RegExp(`^Next .* ${hash}`, 'm'));
    expect(await counted(cwd, 'replay', hash, '--logs')).toMatchObject({
      code: 1,
      out: expect.stringContaining('tock 3'),
      endsUs: [],
    });
    const page = await counted(cwd, 'report', hash, '--format', 'json');
    expect([page.endsUs, page.out]).toEqual([[], expect.stringContaining('No further run has checked')]);
    await inProcess(cwd, 'report', hash, '--format', 'json', '--rerun');
    expect((await inProcess(cwd, 'report', hash, '--format', 'json')).out).not.toContain('No further run has checked');
  });

  it('--until ends the only run there, and claims nothing about the end of another build', async () => {
    const { cwd, bundle } = await project();
    await inProcess(cwd, 'replay', bundle);
    const until = (...words: string[]) => counted(cwd, 'replay', bundle, '--until', '1.5s', '--node', 'n1', ...words);
    const ending = /STOPPED at 1\.500000 s, after \d+ events\. That is too few to compare with the saved run/;
    const once = { code: 1, endsUs: [1_500_000], out: expect.stringMatching(ending) };
    expect(await until('--core', 'core', '--export', 'files')).toMatchObject(once);
    expect([existsSync(join(cwd, 'core')), readFileSync(join(cwd, 'files/n1/app/count'), 'utf8')]).toEqual([
      true,
      '2\n',
    ]);
    expect(await until('--kind', 'fault')).toMatchObject(once);
    const { logs, exec, reproduced } = JSON.parse(
      (await until('--logs', '--exec', 'sleep 1; cat count', '--json')).out,
    );
    expect([logs.at(-1).text, exec.stdout, reproduced]).toEqual(['tick 2', '3\n', null]);
    writeFileSync(join(cwd, 'node.sh'), SCRIPT.replace('-e count', '-e nothing'));
    expect(await until('--raw')).toMatchObject({ code: 2, out: expect.stringContaining('only a whole run shows') });
  });
});
