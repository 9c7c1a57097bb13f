// Runs the commands of a checkout of firedrill in small projects.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

export class Commands {
  /** Without `usesProcesses`, all commands and their runs share this process, which takes less than half the time. */
  static async of(checkout, usesProcesses) {
    // Without it, each gate checks all built-in scenarios.
    const prebuilt = join(checkout, 'dist/scenarios/selection/prebuilt.json');
    if (existsSync(prebuilt)) process.env.FIREDRILL_PREBUILT = prebuilt;
    const commands = new Commands(checkout);
    if (usesProcesses) return commands;
    commands.dispatch = (await commands.load('cli/dispatch.ts')).dispatch;
    await commands.replaceWorkers();
    return commands;
  }

  constructor(checkout) {
    this.checkout = checkout;
    this.results = new Map();
  }

  /** A project runs each plan only once, because determinism has tests of its own. */
  async replaceWorkers() {
    const { runPlan } = await this.load('scenarios/run.ts');
    const { planText } = await this.load('plan/read.ts');
    const { Worker } = await this.load('campaign/workers/worker-process.ts');
    const results = this.results;
    Worker.prototype.run = async ({ planJson, coverage = false }, sent) => {
      const keyOf = (plan) => `${process.cwd()} ${coverage} ${planText(plan)}`;
      const result =
        results.get(keyOf(sent)) ?? (await runPlan(JSON.parse(planJson), { recording: false, coverage })).result;
      for (const plan of [sent, result.plan]) results.set(keyOf(plan), result);
      const isRewritten = keyOf(result.plan) !== keyOf(sent);
      const run = isRewritten ? { result, sent } : { result: { ...result, plan: sent } };
      return { kind: 'done', run: { ...run, wallMs: 0 } };
    };
  }

  urlOf(source) {
    return pathToFileURL(join(this.checkout, 'src', source)).href;
  }

  load(source) {
    return import(this.urlOf(source));
  }

  /** Node loads a config only once, so each definition needs a folder of its own. */
  project(folder, definition, files = {}) {
    this.results.clear();
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    const config = [
      `import { defineSystem } from '${this.urlOf('library/node.ts')}';`,
      `export default defineSystem(${JSON.stringify(definition, null, 2)});`,
    ];
    const all = { 'package.json': '{}', 'firedrill.config.mjs': config.join('\n'), ...files };
    for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
    return folder;
  }

  /** Throws unless the command ends with one of the exit `codes`. */
  async run(folder, words, codes = [0]) {
    const ended = this.dispatch ? await this.here(folder, words) : this.apart(folder, words);
    const text = `$ firedrill ${words.join(' ')}\n${ended.stderr}${ended.stdout}`;
    writeFileSync(join(folder, 'commands.log'), text, { flag: 'a' });
    if (!codes.includes(ended.status)) throw new Error(`exit code ${ended.status} in ${folder}:\n${text}`);
    return ended;
  }

  async here(folder, words) {
    const ended = { stdout: '', stderr: '' };
    const into = (stream) => (text) => {
      ended[stream] += text;
    };
    process.chdir(folder);
    const status = await this.dispatch(words, { stdout: into('stdout'), stderr: into('stderr') });
    return { ...ended, status };
  }

  apart(folder, words) {
    const options = { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 28 };
    return spawnSync(process.execPath, [join(this.checkout, 'src/cli/main.ts'), ...words], options);
  }
}
