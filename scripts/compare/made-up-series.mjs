// Series for any rule: what its selectors ask for, with labels that match and values about the thresholds that it names. Drawn
// from a seed, so that a difference can be looked at again.
import { RE2JS } from 're2js';

const built = new URL('../../dist/', import.meta.url);
const { labelsOf } = await import(`${built}platform/alerts/labels.js`);
const { parsePromql } = await import(`${built}platform/alerts/promql/parse.js`);
const { mix2 } = await import(`${built}sim/mix.js`);

const COPIES = 3;
const BOUNDS = ['0.1', '1', '10', '+Inf'];

/** Selectors, label names and numbers of an expression. */
export function partsOf(text) {
  const found = {
    selectors: [],
    labels: new Set(),
    numbers: new Set([0, 1]),
    rangesUs: [],
    shiftUs: 0,
    hasOpenStep: false,
  };
  const visit = (expr) => {
    if (expr === undefined) return;
    switch (expr.kind) {
      case 'number':
        if (Number.isFinite(expr.value)) found.numbers.add(expr.value);
        return;
      case 'selector':
        found.selectors.push(expr);
        found.shiftUs = Math.max(found.shiftUs, expr.shift.offsetUs);
        return;
      case 'matrix':
        found.rangesUs.push(expr.rangeUs);
        visit(expr.selector);
        return;
      case 'subquery':
        found.shiftUs += expr.rangeUs;
        found.hasOpenStep ||= expr.stepUs === 0;
        visit(expr.operand);
        return;
      case 'negate':
        visit(expr.operand);
        return;
      case 'call':
        for (const arg of expr.args) visit(arg);
        return;
      case 'aggregate':
        for (const label of expr.labels) found.labels.add(label);
        visit(expr.parameter);
        visit(expr.operand);
        return;
      case 'binary':
        for (const label of [...(expr.matching?.labels ?? []), ...(expr.matching?.include ?? [])])
          found.labels.add(label);
        visit(expr.left);
        visit(expr.right);
    }
  };
  visit(parsePromql(text));
  found.labels.delete('__name__');
  return found;
}

/** A text that a pattern matches: its pieces in their simplest form, tried until one fits. */
function matching(pattern, copy) {
  const regex = RE2JS.compile(pattern, RE2JS.DOTALL);
  const alternatives = pattern.replace(/^\(|\)$/g, '').split('|');
  const simple = (text) =>
    text
      .replace(/\(\?:/g, '(')
      .replace(/\[\^[^\]]*\][+*]?/g, 'x')
      .replace(/\[(\\?.)[^\]]*\][+*]?/g, '$1')
      .replace(/\\d[+*]?/g, '1')
      .replace(/\\w[+*]?/g, 'w')
      .replace(/\.[+*]/g, `x${copy}`)
      .replace(/\\(.)/g, '$1')
      .replace(/[()^$?]/g, '');
  const tried = [alternatives[copy % alternatives.length], ...alternatives, pattern].flatMap((text) => [
    simple(text),
    text,
  ]);
  return [...tried, 'x', '1', ''].find((text) => regex.testExact(text));
}

function passes({ op, value }, text) {
  if (op === '=') return text === value;
  if (op === '!=') return text !== value;
  return RE2JS.compile(value, RE2JS.DOTALL).testExact(text) === (op === '=~');
}

/** Labels that pass all matchers of a selector, or undefined when none were found. */
function labelsFor(selector, names, copy) {
  const labels = new Map([...names].map((name) => [name, `${name}-${copy}`]));
  for (const { name, op, value } of selector.matchers) {
    if (name === '__name__') continue;
    if (op === '=') labels.set(name, value);
    else if (op === '=~') labels.set(name, matching(value, copy) ?? '');
    else if (!labels.has(name)) labels.set(name, `${name}-${copy}`);
  }
  const fits = selector.matchers.every(
    (matcher) => matcher.name === '__name__' || passes(matcher, labels.get(matcher.name) ?? ''),
  );
  return fits ? labels : undefined;
}

function metricOf(selector) {
  if (selector.metric !== '') return selector.metric;
  const named = selector.matchers.find(({ name, op }) => name === '__name__' && op === '=~');
  return named === undefined ? 'made_up' : matching(named.value, 0);
}

/** All series of a rule, each with one value a step (null is a gap, 'stale' its end). */
export function madeUpSeries(parts, names, steps, seed) {
  const series = new Map();
  for (const [index, selector] of parts.selectors.entries()) {
    const metric = metricOf(selector);
    const isBucket = parts.labels.has('le') || metric.endsWith('_bucket');
    for (let copy = 0; copy < COPIES; copy++) {
      const labels = labelsFor(selector, names, copy);
      if (labels === undefined) continue;
      const key = mix2(seed, index, copy, 7) >>> 0;
      if (!isBucket) {
        add(series, metric, labels, valuesOf(parts, steps, key));
        continue;
      }
      const base = valuesOf(parts, steps, key, true);
      for (const [rank, le] of BOUNDS.entries()) {
        const share = key % 3 === 0 ? rank / 3 : (rank + 1) / 4;
        add(
          series,
          metric,
          new Map([...labels, ['le', le]]),
          base.map((value) => scaled(value, share)),
        );
      }
    }
  }
  return [...series.values()];
}

function scaled(value, share) {
  return typeof value === 'number' ? Math.round(value * share) : value;
}

function add(series, name, map, values) {
  const labels = labelsOf(map);
  const key = JSON.stringify([name, labels]);
  if (!series.has(key)) series.set(key, { name, labels, values });
}

/** Levels, ramps and jumps about one of the rule's numbers; now and then a gap or an end. */
function valuesOf(parts, steps, key, counts = false) {
  const pick = (salt, list) => list[(mix2(key, salt, 0, 0) >>> 0) % list.length];
  const factor = pick(2, [0, 0.5, 0.9, 1, 1.1, 2, 10, 1_000]);
  const level = Math.round(pick(1, [...parts.numbers]) * factor * 1_000) / 1_000;
  const slope = pick(3, [0, 0, 1, 5, 600, 100_000]);
  const shape = pick(4, [0, 1, 2, 3, 4, 5, 6, 7]);
  const jump = Math.floor(steps * pick(5, [0.2, 0.4, 0.6]));
  return Array.from({ length: steps }, (_each, at) => {
    if (shape === 6 && at % 17 === 5) return null;
    if (shape === 7 && at === jump) return 'stale';
    if (shape === 7 && at > jump) return null;
    if (counts || shape === 1) return at * Math.max(1, slope);
    if (shape === 2) return at < jump ? 0 : level;
    if (shape === 3) return at < jump ? level : level + (at - jump) * slope;
    if (shape === 4) return level + slope * (steps - at);
    if (shape === 5) return (at % (jump + 1)) * Math.max(1, slope);
    return level;
  });
}
