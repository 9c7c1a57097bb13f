// Searches released packages for their reported bugs as `explore` does, and prints the CPU time to each finding. Build first.
// Exits with 1 if a bug is missed, or if its cause shows in a release that has the fix.
//   node scripts/measure/reported-bugs.mjs [OPTION...] [REPORT...]
//     --packages DIR     has a folder for each release that is not Debian 12's (default: /opt; may be repeated), made by
//                        micromamba create -p DIR/etcd-3.4.3 -c conda-forge etcd=3.4.3
//                        or, for the set kept-back, by reported-bugs/install.sh
//     --set A,B          tuned (the default), hard and kept-back: see reported-bugs/table.mjs
//     --first-seeds A,B  one search from each (default: 1,1001)
//     --minutes N        CPU minutes for each bug (default: as the table says)
//     --fixed            search the fixed releases instead
//     --schedules        do not search, but run the scenarios in reported-bugs/schedules, which show each bug
//     --seeds N          the most seeds for each of those scenarios (default: 5)
//     --strategy NAME    only this strategy, and no variations
//     --whole            use all the time, to count how often each strategy finds each bug, and the crash points tried
//     --system NAME      another system of reported-bugs/systems.mjs than the table names
//     --plans DIR        keep the plan and the logs of each failed run there, or with --verbose of every run
//     --verbose          a line for each run, with the CPU seconds and the crash points so far
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { built } from './reported-bugs/built.mjs';
import { BUGS, MINUTES, VERSION_COMMANDS } from './reported-bugs/table.mjs';

const { workerFlags } = await built('campaign/workers/worker-flags');

const text = { type: 'string' };
const flag = { type: 'boolean' };
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    packages: { ...text, multiple: true, default: ['/opt'] },
    set: { ...text, default: 'tuned' },
    'first-seeds': { ...text, default: '1,1001' },
    minutes: text,
    strategy: text,
    system: text,
    plans: text,
    seeds: text,
    schedules: flag,
    fixed: flag,
    whole: flag,
    verbose: flag,
  },
});

const folderOf = (release) => values.packages.map((each) => resolve(each, release)).find(existsSync);

/** The environment in which this release is the one in PATH, or undefined if it is not installed. */
function environmentOf(release) {
  const [product, version] = release.split('-');
  const folders = values.packages.map((each) => resolve(each, release, 'bin')).filter(existsSync);
  const env = { ...process.env, PATH: [...folders, process.env.PATH].join(delimiter) };
  if (values.packages.some((each) => existsSync(join(each, release, `build/jars/${release}.jar`)))) return env;
  const [command, ...args] = VERSION_COMMANDS[product];
  const printed = spawnSync(command, args, { env, encoding: 'utf8' }).stdout ?? '';
  return printed.match(/\d+\.\d+\.\d+/)?.[0] === version ? env : undefined;
}

const chosen = BUGS.filter(({ report, set }) =>
  positionals.length > 0 ? positionals.includes(report) : values.set.split(',').includes(set),
);
if (chosen.length < Math.max(1, positionals.length)) {
  console.error(
    `The sets are ${Object.keys(MINUTES).join(', ')}, and the reports ${BUGS.map(({ report }) => report).join(', ')}.`,
  );
  process.exit(64);
}

const releaseOf = (bug) => (values.fixed ? bug.fixed : bug.release);
// One search looks for all bugs of a release at once, and goes on after each failure.
for (const bugs of Map.groupBy(chosen, (bug) => `${values.system ?? bug.system} ${releaseOf(bug)}`).values()) {
  const system = values.system ?? bugs[0].system;
  const [release, reports] = [releaseOf(bugs[0]), bugs.map(({ report }) => report)];
  const env = release === undefined && !values.fixed ? process.env : release && environmentOf(release);
  const folder = release && folderOf(release);
  if (env === undefined || (system === 'example' && folder === undefined)) {
    console.log(
      `\n${reports.join(', ')}: not run, because ${release ? `${release} is not installed` : 'the table has no fixed package'}`,
    );
    if (release) process.exitCode = 1;
    continue;
  }
  for (const firstSeed of values['first-seeds'].split(',').map(Number)) {
    console.log(`\n${system} on ${release ?? 'its own release'}, from seed ${firstSeed}`);
    const task = {
      ...values,
      plans: values.plans && resolve(values.plans),
      system,
      release,
      folder,
      reports,
      firstSeed,
    };
    const script = values.schedules ? 'schedule.mjs' : 'search.mjs';
    const args = [...workerFlags(), join(import.meta.dirname, 'reported-bugs', script), JSON.stringify(task)];
    if (spawnSync(process.execPath, args, { env, stdio: 'inherit' }).status !== 0) process.exitCode = 1;
  }
}
