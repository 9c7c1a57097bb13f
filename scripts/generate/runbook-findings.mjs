// Writes docs/findings/runbook-findings.md, what goes wrong when the runbook is followed to the letter (R18, R30), and
// docs/findings/recovery-times.md, how long the corrected procedures take beside the runbook's targets.
//
//   node scripts/generate/runbook-findings.mjs [--undirected 200] [--directed 20] [--safe 500] [--as-built 5] [--jobs 2]
//                                     [--first-seed 1] [--minutes N] [--store FILE] [--fresh] [scenario ...]
//
// Each literal variant runs in three ways. Directed: as its file says, under the smallest faults that make it fail.
// Undirected: the incident's own faults as they are (those that wait for `prepared`), every other one at a time drawn from
// ten minutes and on a drawn replica, as chance would have it. As built: directed, in the profile `as_built`. Safe variants
// run under the same faults, in both profiles. Named scenarios restrict what is measured, never what is written.
//
// A long measurement goes in pieces. Every result is kept in the store, one line a run, and the same plan is never measured
// twice: an interrupted measurement (--minutes, Ctrl+C) goes on where it was, one with more seeds runs the new ones only.
// Seeds come in rounds, so that every scenario has its first seeds soon. A line belongs to the plan and not to the build:
// after a change of the model, start with --fresh.
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';

const built = new URL('../../dist/', import.meta.url);
const { Pool, workerEntry } = await import(`${built}campaign/pool.js`);
const { knownNames } = await import(`${built}scenarios/selection/known-names.js`);
const { failsAsDeclared } = await import(`${built}plan/expected.js`);
const { toPlan } = await import(`${built}scenarios/format/expand.js`);
const { AS_BUILT } = await import(`${built}cluster/kimberlite/subject/profiles.js`);
const { readSections, SCENARIO_ROOT } = await import(`${built}scenarios/format/files.js`);
const { durationText } = await import(`${built}report/duration.js`);
const { loadScenarios } = await import(`${built}scenarios/format/load.js`);
const { mix3 } = await import(`${built}sim/mix.js`);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    undirected: { type: 'string', default: '200' },
    directed: { type: 'string', default: '20' },
    safe: { type: 'string', default: '500' },
    'as-built': { type: 'string', default: '5' },
    'first-seed': { type: 'string', default: '1' },
    jobs: { type: 'string', default: '2' },
    minutes: { type: 'string', default: '100000' },
    store: { type: 'string', default: 'reports/runbook-findings.jsonl' },
    fresh: { type: 'boolean', default: false },
  },
});

/** Span from which the time of an undirected fault is drawn, from the mark `prepared` on. */
const CHANCE_US = 600_000_000;

/** The faults of a plan as chance would have them: see the head of this file. */
function undirected(plan) {
  const { replicaCount } = plan.cluster;
  const faults = plan.faults.map((fault, index) => {
    const { trigger, target } = fault;
    if (trigger.kind === 'on' && trigger.mark === 'prepared') return fault;
    const delayUs = (mix3(plan.seed | 0, 91, index, 0, 0) >>> 0) % CHANCE_US;
    const host = (mix3(plan.seed | 0, 91, index, 1, 0) >>> 0) % replicaCount;
    const drawn = target.kind === 'hosts' && target.hosts.length === 1 && target.hosts[0] < replicaCount;
    return {
      ...fault,
      trigger: { kind: 'on', mark: 'prepared', nth: 1, host: -1, delayUs },
      target: drawn ? { kind: 'hosts', hosts: [host] } : target,
    };
  });
  return { ...plan, faults };
}

/** The runs that a scenario wants, by the ways of the head of this file: `{way, plan}`. */
function plansOf(scenario) {
  const jobs = [];
  const add = (way, variant, count, change) => {
    const first = Number(values['first-seed']);
    for (let seed = first; seed < first + Number(count); seed++)
      jobs.push({ way, plan: change(toPlan(scenario, variant, seed)) });
  };
  const asBuilt = (plan) => ({ ...plan, profile: 'as_built' });
  const same = (plan) => plan;
  if (scenario.variants.literal !== undefined) {
    add('directed', 'literal', values.directed, same);
    add('undirected', 'literal', values.undirected, undirected);
    add('as-built', 'literal', values['as-built'], asBuilt);
  }
  if (scenario.variants.safe !== undefined) {
    add('safe', 'safe', values.safe, same);
    add('safe-as-built', 'safe', values['as-built'], asBuilt);
  }
  return jobs;
}

const digestOf = (plan) => createHash('sha256').update(JSON.stringify(plan)).digest('hex').slice(0, 24);

/** Results of the store by the digest of their plan. A line that a kill cut short is measured again. */
function readStore() {
  const rows = new Map();
  if (!existsSync(values.store)) return rows;
  for (const line of readFileSync(values.store, 'utf8').split('\n')) {
    if (!line.startsWith('{') || !line.endsWith('}')) continue;
    const row = JSON.parse(line);
    rows.set(row.key, row);
  }
  return rows;
}

/** Runs what is wanted and not known yet, in rounds of seeds, until it is done or the time is up. */
async function measure(wanted, known) {
  const missing = new Map();
  for (const { key, plan } of wanted) if (!known.has(key)) missing.set(key, plan);
  const plans = [...missing.values()].sort((one, other) => one.seed - other.seed);
  process.stderr.write(`${wanted.length} runs wanted, ${plans.length} of them not in ${values.store}\n`);
  if (plans.length === 0) return;
  let done = 0;
  const keep = ({ result }) => {
    const { plan, verdict, reason, property, findings, faultsFired: fired, events } = result;
    const { alertToRecoveryUs: recoveryUs } = result;
    const asDeclared = failsAsDeclared(result);
    const { scenario, seed } = plan;
    const row = {
      key: digestOf(plan),
      scenario,
      seed,
      verdict,
      reason,
      property,
      site: findings.find((found) => found.property === property)?.site ?? '',
      fired,
      events,
      recoveryUs,
      asDeclared,
    };
    known.set(row.key, row);
    appendFileSync(values.store, `${JSON.stringify(row)}\n`);
    done++;
    if (done % 20 === 0) process.stderr.write(`${done} of ${plans.length}\n`);
  };
  const end = Date.now() + Number(values.minutes) * 60_000;
  // Small orders, so that the time is looked at between them, to processes that stay.
  const size = 8 * Number(values.jobs);
  const pool = new Pool({ jobs: Number(values.jobs), worker: workerEntry(), watchdogMs: 600_000, onRun: keep });
  try {
    for (let at = 0; at < plans.length && Date.now() < end; at += size) await pool.run(plans.slice(at, at + size));
  } finally {
    pool.close();
  }
  if (done < plans.length) process.stderr.write(`${plans.length - done} runs are left: run the same command again\n`);
}

const scenarios = loadScenarios(`${SCENARIO_ROOT}kimberlite`, knownNames());
const sections = readSections('kimberlite');
if (values.fresh) rmSync(values.store, { force: true });
mkdirSync(dirname(values.store), { recursive: true });
const known = readStore();
// Equal plans are run once, whatever for: where every fault begins the incident, chance is what the file says.
const all = scenarios.flatMap((scenario) => plansOf(scenario).map((job) => ({ ...job, key: digestOf(job.plan) })));
const isChosen = ({ plan }) => positionals.length === 0 || positionals.includes(plan.scenario);
await measure(all.filter(isChosen), known);
const rowsOf = (id, way) =>
  all.filter((job) => job.plan.scenario === id && job.way === way).flatMap(({ key }) => known.get(key) ?? []);

/** Wilson's 95 % interval of a share, in percent. */
function interval(hits, count) {
  if (count === 0) return 'not measured';
  const z = 1.96;
  const share = hits / count;
  const middle = share + (z * z) / (2 * count);
  const half = z * Math.sqrt((share * (1 - share)) / count + (z * z) / (4 * count * count));
  const bound = (value) => `${Math.round((1000 * value) / (1 + (z * z) / count)) / 10}`;
  return `${hits} of ${count} (${bound(Math.max(0, middle - half))} to ${bound(middle + half)} %)`;
}

const cell = (text) => text.replaceAll('|', '\\|').replaceAll('\n', ' ').replaceAll(/\s+/g, ' ').trim();

/** What its file says of the correction; else the guard that makes the difference; else what the safe variant is about. */
function correctionOf({ why, title, variants }) {
  const said =
    /[^.:]*smallest correction[^.]*\./i.exec(why) ??
    /[^.:]*\b(?:correction|corrected|safe means|safe one)\b[^.]*\./i.exec(why);
  if (said !== null) return said[0].trim();
  const off = new Set(variants.safe?.guards_off ?? []);
  const guards = (variants.literal.guards_off ?? []).filter((guard) => !off.has(guard));
  if (guards.length > 0)
    return `The guard${guards.length > 1 ? 's' : ''} ${guards.map((guard) => `\`${guard}\``).join(', ')}: ${title}`;
  return variants.safe?.title ?? title;
}

/** `3 failed by INV-A, 2 passed`. */
function verdicts(rows) {
  if (rows.length === 0) return 'not measured';
  const counts = new Map();
  for (const { verdict, property, site, reason } of rows) {
    const failed = `failed by ${property} (${site})`;
    const words = verdict === 'failed' ? failed : verdict === 'inconclusive' ? reason : verdict;
    counts.set(words, (counts.get(words) ?? 0) + 1);
  }
  const list = [...counts].sort(([, one], [, other]) => other - one);
  return list.map(([words, count]) => `${count} ${words}`).join(', ');
}

/** `12 of 12`, with what the others ended with. */
function asWanted(rows, isWanted) {
  const others = rows.filter((row) => !isWanted(row));
  return `${rows.length - others.length} of ${rows.length}${others.length > 0 ? `; ${verdicts(others)}` : ''}`;
}

/** The failing run with the fewest faults, then events, as a command line. */
function smallestOf(id, rows) {
  const failing = rows.filter(({ asDeclared, fired }) => asDeclared && fired !== undefined);
  failing.sort((one, other) => one.fired.length - other.fired.length || one.events - other.events);
  const [smallest] = failing;
  if (smallest === undefined) return 'none found';
  return `${smallest.fired.join(', ') || 'no fault'}: \`npx firedrill run ${id} --variant literal --seed ${smallest.seed}\``;
}

function literalRow(scenario) {
  const { id, variants } = scenario;
  const section = sections.get(id);
  const where = section === undefined ? '' : ` (${section.section})`;
  const chance = rowsOf(id, 'undirected');
  return [
    `\`${id}\``,
    section?.literal ?? '',
    `${variants.literal.title ?? scenario.title}${where}`,
    variants.literal.fails.property,
    asWanted(rowsOf(id, 'directed'), ({ asDeclared }) => asDeclared),
    interval(chance.filter(({ asDeclared }) => asDeclared).length, chance.length),
    asWanted(rowsOf(id, 'safe'), ({ verdict }) => verdict === 'passed'),
    verdicts(rowsOf(id, 'as-built')),
    smallestOf(id, rowsOf(id, 'directed')),
    correctionOf(scenario),
  ];
}

/** Shortest, median and longest time from the first alert to full redundancy, beside the target. */
function timesRow({ id, title, recovered }) {
  const times = rowsOf(id, 'safe')
    .map(({ recoveryUs }) => recoveryUs)
    .filter((us) => us >= 0);
  times.sort((one, other) => one - other);
  const words = [0, (times.length - 1) >> 1, times.length - 1].map((at) => durationText(times[at] ?? -1));
  const withinUs = recovered?.within ?? -1;
  const late = times.filter((us) => withinUs >= 0 && us > withinUs).length;
  return [`\`${id}\``, title, `${times.length}`, ...words, durationText(withinUs), `${late}`];
}

const literalRows = scenarios.filter(({ variants }) => variants.literal !== undefined).map(literalRow);
const safe = scenarios.filter(({ variants }) => variants.safe !== undefined);
const builtRows = safe.map(({ id }) => [`\`${id}\``, verdicts(rowsOf(id, 'safe-as-built'))]);

function table(head, rows) {
  const line = (cells) => `| ${cells.map(cell).join(' | ')} |`;
  return [line(head), `|${head.map(() => '---').join('|')}|`, ...rows.map(line)].join('\n');
}

/** Of what a page is true, and how it was made. */
function head(title, profiles) {
  const sizes = ['first-seed', 'directed', 'undirected', 'safe', 'as-built'].map((name) => `--${name} ${values[name]}`);
  return `# ${title}

Subject: firedrill's model of Kimberlite, ${profiles}, at commit 221c1b3. It is
[not the shipped binary](../models/kimberlite.md). Each row gives its number of runs. Do not edit this page, because it is generated by
\`node scripts/generate/runbook-findings.mjs ${sizes.join(' ')}\`.`;
}

const findings = `${head("How often Kimberlite's literal variants fail", 'profiles `intended` and `as_built`')}

## The runbook as written

Each row is one literal variant. Its instruction names a section of Kimberlite's
[Operational Runbook](https://github.com/kimberlitedb/kimberlite/blob/221c1b3/docs/operating/runbook.md) or
[Troubleshooting guide](https://github.com/kimberlitedb/kimberlite/blob/221c1b3/docs/operating/troubleshooting.md).

- "Prediction" is what we expected from reading the text, before any run.
- "Directed" runs use the scenario's own faults. They should fail on every seed, unless the scenario says \`some\`.
- "Undirected" runs move every fault that does not start the incident to a random replica and a random time within ten minutes. The rate
  comes with its 95 % interval.
- "Corrected" runs use the safe variant with the directed faults.
- \`as_built\` shows the directed runs on the product as its code was read. That profile has no expected results.

[The findings](findings.md) give the class of each row.

${table(
  [
    'id',
    'prediction',
    'instruction',
    'property (profile `intended`)',
    'directed: fails',
    'undirected: fails',
    'corrected: passes',
    '`as_built`',
    'smallest counter-example',
    'correction',
  ],
  literalRows,
)}

## The corrected procedures on the product as it was read

The table gives the results of the safe variants in the profile \`as_built\`. A failure here is caused by the product, and not
by the procedure. Nearly every procedure restarts a replica, and every run ends with a restart of all of them. In this profile a
restarted replica is blank, so it loses commits that it had stored, and INV-COMMIT-MONOTONIC fails before anything else can.
The profile differs from the intended one in these ways:

${AS_BUILT.map(({ id, source, what }) => `- \`${id}\`: ${what} (${source})`).join('\n')}

${table(['id', 'safe variant'], builtRows)}
`;
const times = `${head('How long recovery takes', 'profile `intended`')}

The table gives the virtual time from the first required alert to full redundancy, in the corrected (safe) variants.
The target is the scenario's \`recovered: {within}\`, which is the runbook's where it gives one. A run that is later than
its target fails INV-RECOVERS.

${table(['id', 'incident', 'seeds', 'shortest', 'median', 'longest', 'target', 'later'], safe.map(timesRow))}
`;
writeFileSync('docs/findings/runbook-findings.md', findings);
writeFileSync('docs/findings/recovery-times.md', times);
process.stderr.write(
  `docs/findings/runbook-findings.md: ${literalRows.length} literal and ${builtRows.length} safe variants\n`,
);
