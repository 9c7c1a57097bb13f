// Any rule files against promtool: each alert alone, on made-up series that make it fire where some draw does. Recording rules are
// tried as alerts on their expressions.
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { madeUpSeries, partsOf } from './made-up-series.mjs';

const built = new URL('../../dist/', import.meta.url);
const { loadRuleSet } = await import(`${built}platform/alerts/rule-file.js`);
const { RuleEngine } = await import(`${built}platform/alerts/rules.js`);
const { SeriesStore } = await import(`${built}platform/alerts/series.js`);
const { parseDuration } = await import(`${built}platform/alerts/promql/literals.js`);

const DRAWS = 60;
const STEPS_MAX = 1_500;
const CHECKS = 40;
const BATCH = 20;
const MINUTE_US = 60_000_000;

/** Compares all rules of `files`; returns how many differ. */
export function compareRuleFiles(files, { promtool, major, folder, seed }) {
  let differing = 0;
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    const { refused } = loadRuleSet([{ file, text }]);
    for (const { line, name, reason } of refused) console.log(`${file}:${line}: ${name} is refused: ${reason}`);
    const rules = parse(text).groups.flatMap((group) => group.rules);
    const cases = rules.flatMap((rule, index) => caseOf(rule, rules, `${index}`, { major, folder, seed }) ?? []);
    const fired = cases.filter(({ firings }) => firings > 0).length;
    let wrong = 0;
    for (let at = 0; at < cases.length; at += BATCH) wrong += judge(cases.slice(at, at + BATCH), promtool);
    const agreeing = cases.length - wrong;
    console.log(
      `${file}: ${agreeing} of ${rules.length} rules agree with promtool, ${fired} of them fired, ${refused.length} refused`,
    );
    differing += wrong;
  }
  return differing;
}

/** One rule with what it reads of others, its series, and what our evaluator sees; undefined for one that is refused. */
function caseOf(rule, rules, name, { major, folder, seed }) {
  const feeders = feedersOf(rule, rules);
  const { record, ...rest } = rule;
  const tried = record === undefined ? rule : { ...rest, alert: record, annotations: { value: '{{ $value }}' } };
  const groups = [{ name: 'g', rules: [...feeders, tried] }];
  const rulesText = stringify({ groups }, { lineWidth: 0, aliasDuplicateObjects: false });
  const set = loadRuleSet([{ file: name, text: rulesText }]);
  if (set.refused.length > 0) return undefined;
  const parts = merged(
    [...feeders, rule].map(({ expr }) => partsOf(String(expr))),
    new Set(feeders.map((each) => each.record)),
  );
  const names = new Set([...parts.labels, ...labelsRead(rule)]);
  names.delete('le');
  const forUs = parseDuration(String(rule.for ?? '0s')) ?? 0;
  // A subquery without a step takes the evaluation interval, which is 15 s in our runs.
  const shortest = parts.hasOpenStep ? 0 : Math.min(MINUTE_US, ...parts.rangesUs.map((us) => us / 4));
  const stepUs = Math.max(15_000_000, shortest);
  const steps = Math.min(
    STEPS_MAX,
    Math.ceil((Math.max(0, ...parts.rangesUs) + parts.shiftUs + 1.5 * forUs) / stepUs) + 40,
  );
  let best;
  for (let draw = 0; draw < DRAWS; draw++) {
    const series = madeUpSeries(parts, names, steps, seed * 1_000 + draw);
    const evaluations = evaluate(set, series, steps, stepUs, major, tried.alert);
    const firings = evaluations.reduce((sum, { alerts }) => sum + alerts.length, 0);
    if (best === undefined || firings > 0) best = { series, evaluations, firings };
    if (firings > 0) break;
  }
  const rulesFile = join(folder, `${name}-rules.yml`);
  const testFile = join(folder, `${name}-test.yml`);
  writeFileSync(rulesFile, rulesText);
  writeFileSync(testFile, testText(rulesFile, best, stepUs, tried.alert));
  return { testFile, alert: tried.alert, firings: best.firings };
}

/** The recording rules, in order, whose metrics a rule reads, and those that they read. */
function feedersOf(rule, rules) {
  const wanted = new Set([rule]);
  for (let size = 0; size !== wanted.size;) {
    size = wanted.size;
    for (const each of rules) {
      if (each.record !== undefined && [...wanted].some(({ expr }) => String(expr).includes(each.record)))
        wanted.add(each);
    }
  }
  wanted.delete(rule);
  return rules.filter((each) => wanted.has(each) && each.record !== rule.record);
}

function merged(all, recorded) {
  return {
    selectors: all.flatMap(({ selectors }) => selectors).filter(({ metric }) => !recorded.has(metric)),
    labels: new Set(all.flatMap(({ labels }) => [...labels])),
    numbers: new Set(all.flatMap(({ numbers }) => [...numbers])),
    rangesUs: all.flatMap(({ rangesUs }) => rangesUs),
    hasOpenStep: all.some(({ hasOpenStep }) => hasOpenStep),
    shiftUs: all.reduce((sum, { shiftUs }) => sum + shiftUs, 0),
  };
}

function labelsRead({ annotations = {}, labels = {} }) {
  const texts = Object.values({ ...annotations, ...labels }).join(' ');
  return [...texts.matchAll(/\$labels\.(\w+)/g)].map((match) => match[1]).filter((name) => name !== '__name__');
}

function evaluate(set, series, steps, stepUs, major, alert) {
  const store = new SeriesStore(Math.max(set.retentionUs, 2 * steps * stepUs));
  const engine = new RuleEngine(set, store, 0, major);
  const evaluations = [];
  for (let at = 0; at < steps; at++) {
    const timeUs = at * stepUs;
    for (const { name, labels, values } of series) {
      const value = values[at];
      if (value === 'stale') {
        const known = store.find(name, labels);
        if (known !== undefined) store.markStale(known, timeUs);
      } else if (value !== null) store.append(name, labels, timeUs, value);
    }
    engine.evaluate(timeUs);
    evaluations.push({
      at,
      alerts: engine.states().filter((state) => state.phase === 'firing' && state.alert === alert),
    });
  }
  return evaluations;
}

function testText(rulesFile, { series, evaluations }, stepUs, alertname) {
  // Every change of what fires, the evaluation before it, and some between them.
  const counts = evaluations.map(({ alerts }) => alerts.length);
  const changes = counts.flatMap((count, at) => (at > 0 && count !== counts[at - 1] ? [at - 1, at] : []));
  const spread = Array.from({ length: CHECKS / 2 }, (_each, index) =>
    Math.floor((index * (counts.length - 1)) / (CHECKS / 2 - 1)),
  );
  const chosen = [...new Set([...changes.slice(0, CHECKS / 2), ...spread])].sort((one, other) => one - other);
  const interval = `${stepUs / 1_000}ms`;
  const alertTests = chosen.map((at) => ({
    eval_time: `${(at * stepUs) / 1_000}ms`,
    alertname,
    exp_alerts: evaluations[at].alerts.map(({ labels, annotations }) => ({
      exp_labels: Object.fromEntries(labels),
      exp_annotations: Object.fromEntries(annotations),
    })),
  }));
  const input = series.map(({ name, labels, values }) => ({
    series: `${name}{${labels.map(([key, text]) => `${key}=${JSON.stringify(text)}`).join(',')}}`,
    values: values.map((value) => value ?? '_').join(' '),
  }));
  const tests = [{ interval, input_series: input, alert_rule_test: alertTests }];
  return stringify({ rule_files: [rulesFile], evaluation_interval: interval, tests }, { lineWidth: 0 });
}

/** How many of the cases promtool sees otherwise; numbers may differ in their last digits, as sums run in another order. */
function judge(cases, promtool) {
  // One file for both streams: the name of each test goes to the one, what failed in it to the other.
  const log = `${cases[0].testFile}.log`;
  const out = openSync(log, 'w');
  const { status } = spawnSync(promtool, ['test', 'rules', ...cases.map(({ testFile }) => testFile)], {
    stdio: ['ignore', out, out],
  });
  closeSync(out);
  if (status === 0) return 0;
  const parts = readFileSync(log, 'utf8').split('Unit Testing:').slice(1);
  let wrong = 0;
  for (const part of parts) {
    const differing = part
      .split(/alertname: /)
      .slice(1)
      .filter((each) => !equalButForDigits(each));
    const isWrong = part.includes('FAILED') && (differing.length > 0 || !part.includes('alertname: '));
    if (!isWrong) continue;
    wrong++;
    console.log(
      `DIFFERS: ${part.trim().split('\n')[0]}\n${(differing[0] ?? part).split('\n').slice(0, 30).join('\n')}`,
    );
  }
  return wrong;
}

function equalButForDigits(text) {
  const [wanted = '', got = ''] = text.split(/\bgot:/);
  const plain = (part) =>
    part
      .replace(/^[\s\S]*?exp:/, '')
      .replace(/-?\d+(?:\.\d+)?(?:e[+-]\d+)?/g, (number) => Number(number).toPrecision(10))
      .replace(/FAILED:|[\s,]/g, '');
  return plain(wanted) === plain(got);
}
