/** Stands in for GitHub and GitLab. Each job gets a fresh checkout, and only artifacts and caches pass between jobs. */
import { execSync, spawnSync } from 'node:child_process';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parse } from 'yaml';
import { scratch } from '../../support/scratch.ts';
import { ROOT } from '../../tidy/source.ts';

type Variables = Readonly<Record<string, string>>;

interface Step {
  readonly if?: string;
  readonly uses?: string;
  readonly with?: Variables;
  readonly run?: string;
}

const ADDED_TO_PATH = 'test ! -e "$GITHUB_PATH" || PATH=$(cat "$GITHUB_PATH"):$PATH';
const SHARDS = [1, 2];
/** Nothing is installed. A night has two runs in the place of its time. */
const TOOLS = `sudo() { :; }; apt-get() { :; }; docker() { :; }; skopeo() { :; }; debconf-set-selections() { :; }
firedrill() {
  case "$*" in *" --for "*) set -- "$@" --runs 2 ;; esac
  case "$*" in *--shard*) set -- "$@" --jobs 1 ;; esac
  command firedrill "$@"
}
`;

/** The address of the release that FIREDRILL_RELEASE names, or else of an archive whose command runs the sources. */
export function releaseAddress(): string {
  const named = process.env['FIREDRILL_RELEASE'];
  if (named) return pathToFileURL(named).href;
  const cwd = scratch({
    'firedrill/bin/firedrill': `#!/bin/sh\nFIREDRILL_ON_PATH=1 exec "${process.execPath}" "${ROOT}/src/cli/main.ts" "$@"`,
  });
  execSync('chmod +x firedrill/bin/* && tar -czf a.tar.gz firedrill && sha256sum a.tar.gz > a.tar.gz.sha256', { cwd });
  return pathToFileURL(join(cwd, 'a.tar.gz')).href;
}

function copy(from: string, patterns: string[], to: string, below = ''): void {
  for (const path of globSync(patterns, { cwd: from }))
    cpSync(join(from, path), join(to, path.slice(below.length)), { recursive: true });
}

export class CiRunner {
  readonly artifacts = scratch();
  log = '';
  private readonly cache = scratch();
  private readonly home = scratch();
  private readonly project: string;
  private readonly variables: Variables;

  constructor(project: string, variables: Variables) {
    this.project = project;
    this.variables = variables;
  }

  /** Returns the jobs that have failed. */
  github(file: string): string[] {
    const { jobs, env } = parse(readFileSync(join(this.project, file), 'utf8'));
    return Object.keys(jobs).flatMap((name) => {
      if (jobs[name].uses) return this.github(jobs[name].uses);
      const ends = (jobs[name].strategy ? SHARDS : [0]).map((shard) => {
        const text = JSON.stringify(jobs[name]).replace(/\$\{\{ matrix.shard }}/g, `${shard}`);
        const job = JSON.parse(text.replace(/\$\{\{ strategy.job-total }}/g, `${SHARDS.length}`));
        const temporary = { RUNNER_TEMP: this.emptyHome(), GITHUB_PATH: join(this.home, 'path') };
        return this.steps(this.checkout(), name, job.steps, { ...env, ...job.env, ...temporary });
      });
      return ends.includes(false) ? [name] : [];
    });
  }

  gitlab(file: string): string[] {
    const all = parse(readFileSync(join(this.project, file), 'utf8'));
    const jobOf = (name: string): typeof all => ({ ...(all[name].extends && jobOf(all[name].extends)), ...all[name] });
    const names = Object.keys(all).filter((name) => !name.startsWith('.'));
    return names.filter((name) => {
      const job = jobOf(name);
      const isOptional = job.rules[0].if.includes('$FIREDRILL_RACE == "on"');
      if (isOptional && { ...job.variables, ...this.variables }.FIREDRILL_RACE !== 'on') return false;
      const ends = (job.parallel ? SHARDS : [0]).map((shard) => {
        const folder = this.checkout();
        const env = { ...job.variables, HOME: this.emptyHome(), CI_NODE_INDEX: shard, CI_NODE_TOTAL: SHARDS.length };
        for (const needed of job.needs ?? []) copy(join(this.artifacts, needed), ['*'], folder);
        for (const { paths } of job.cache) copy(this.cache, paths, folder);
        const isGreen = this.shell(folder, [...job.before_script, ...job.script], env);
        this.shell(folder, job.after_script ?? [], env);
        copy(folder, job.artifacts.paths, join(this.artifacts, name));
        return isGreen;
      });
      return ends.includes(false) && !job.allow_failure;
    });
  }

  has(path: string): boolean {
    return existsSync(join(this.artifacts, path));
  }

  private steps(folder: string, job: string, steps: readonly Step[], env: Variables): boolean {
    const skipped = ['job.container.id', `github.job != '${job}'`];
    let isGreen = true;
    for (const { if: condition = '', uses, with: inputs = {}, run = '' } of steps) {
      if (skipped.includes(condition) || (!isGreen && !condition.startsWith('always()'))) continue;
      if (uses?.startsWith('./')) {
        const { runs } = parse(readFileSync(join(folder, uses, 'action.yml'), 'utf8'));
        isGreen = this.steps(folder, job, runs.steps, env);
      } else if (uses) this.action(folder, uses, inputs);
      else if (!this.shell(folder, [ADDED_TO_PATH, run], env)) isGreen = false;
    }
    return isGreen;
  }

  /** As on real runners, it has the same path in each job. */
  private emptyHome(): string {
    rmSync(this.home, { recursive: true });
    mkdirSync(this.home);
    return this.home;
  }

  private action(folder: string, uses: string, { name, pattern, path = '' }: Variables): void {
    const paths = path.trim().split('\n');
    if (uses.includes('cache/restore')) copy(this.cache, paths, folder);
    if (uses.includes('cache/save')) copy(folder, paths, this.cache);
    // An artifact begins at the folder that its paths have in common.
    if (uses.includes('upload')) copy(folder, paths, join(this.artifacts, name!), paths.length > 1 ? 'reports' : path);
    if (uses.includes('download')) copy(this.artifacts, [name ?? pattern!], join(folder, path), name);
  }

  private checkout(): string {
    const folder = scratch();
    cpSync(this.project, folder, { recursive: true, verbatimSymlinks: true });
    return folder;
  }

  private shell(cwd: string, lines: readonly string[], own: Variables): boolean {
    const files = { GITHUB_STEP_SUMMARY: join(this.artifacts, 'summary.md'), GITHUB_OUTPUT: '/dev/null' };
    const env = { ...process.env, ...files, ...own, ...this.variables };
    const { status, stdout, stderr } = spawnSync('bash', ['-e', '-c', TOOLS + lines.join('\n')], {
      cwd,
      env,
      encoding: 'utf8',
    });
    this.log += `$ ${lines.join('\n')}\n${stderr}${stdout}`;
    return status === 0;
  }
}
