import { collecting, type Diagnostic, InputError } from '../../plan/input/diagnostics.ts';
import type { Us } from '../../sim/time.ts';
import { type Labels, labelsOf } from './labels.ts';
import { type LocatedMap, LocatedYaml } from './located.ts';
import { PromqlError, UnsupportedPromql } from './promql/ast.ts';
import { type CompiledExpr, compilePromql } from './promql/compile.ts';
import { parseDuration } from './promql/literals.ts';
import type { AlertRule, RecordingRule, RefusedRule, RuleGroup, RuleSet } from './rule.ts';
import { selectRules } from './rule-selection.ts';
import { SCRAPE_INTERVAL_US } from './scrape.ts';
import { compileTemplate, queryTexts, type Template } from './template/template.ts';

/** A rule file as its reader hands it in; this layer opens no files. */
export interface RuleFileText {
  readonly file: string;
  readonly text: string;
  /** Its alerts take the place of those with their ids in later files that do not say so. */
  readonly overrides?: boolean;
}

const GROUP_KEYS = ['name', 'interval', 'limit', 'query_offset', 'labels', 'rules'];
const ALERT_KEYS = ['alert', 'expr', 'for', 'keep_firing_for', 'labels', 'annotations'];
const RECORD_KEYS = ['record', 'expr', 'labels'];
const REMEDIES: ReadonlyMap<string, string> = new Map([
  ['partial_response_strategy', 'leave it out: it belongs to Thanos'],
]);

interface Reading {
  readonly file: string;
  /** The rule that has each id which stands in a label. */
  readonly ids: Map<string, string>;
  readonly refused: RefusedRule[];
  readonly overridden: ReadonlySet<string>;
}

/**
 * Loads Prometheus rule files as people have them. Every rule is compiled, selected or not, so that no mistake hides; a rule that is
 * right but beyond this evaluator goes to `refused`. Then only the alerts whose `id` is in `ids` are kept (all without `ids`),
 * with the rules whose results they read.
 *
 * @throws InputError with all mistakes, and an Error for an id in `ids` that no rule has
 */
export function loadRuleSet(files: readonly RuleFileText[], ids?: ReadonlySet<string>): RuleSet {
  const groups: RuleGroup[] = [];
  const known = new Map<string, string>();
  const refused: RefusedRule[] = [];
  const mistakes: Diagnostic[] = [];
  const overridden = new Set<string>();
  for (const { file, text, overrides } of files) {
    const reading = { file, ids: known, refused, overridden: overrides === true ? new Set<string>() : overridden };
    const own = collecting(mistakes, () => readGroups(reading, new LocatedYaml(file, text, mistakes).top())) ?? [];
    if (overrides === true) for (const { rules } of own) for (const { id } of rules) overridden.add(id);
    groups.push(...own);
  }
  if (mistakes.length > 0) throw new InputError(mistakes);
  return selectRules(groups, refused, ids);
}

function readGroups(reading: Reading, file: LocatedMap): RuleGroup[] {
  // A PrometheusRule of Kubernetes has the same under `spec`.
  const top = file.has('apiVersion') && file.has('spec') ? file.inner('spec') : file;
  top.onlyKeys(['groups'], REMEDIES);
  const names = new Set<string>();
  return top
    .maps('groups', 'write groups: as a list of rule groups')
    .flatMap((map) => map.attempt(() => readGroup(reading, map, names)) ?? []);
}

function readGroup(reading: Reading, map: LocatedMap, names: Set<string>): RuleGroup {
  map.onlyKeys(GROUP_KEYS, REMEDIES);
  const name = map.requiredText('name', 'give the group a name');
  if (names.has(name)) map.fail('name', `group ${name} stands twice in this file`, 'give each group its own name');
  names.add(name);
  const intervalUs = readDuration(map, 'interval') ?? SCRAPE_INTERVAL_US;
  if (intervalUs <= 0) map.fail('interval', 'interval is 0', 'write a duration such as 15s');
  const limit = map.text('limit') ?? '0';
  if (!/^\d+$/.test(limit)) map.fail('limit', `limit ${limit} is no count`, 'write a number such as 10, or 0 for none');
  readTemplates(map, 'labels');
  const labels = map.texts('labels').pairs;
  const sequence = map
    .maps('rules', 'write rules: as a list of rules')
    .map((rule) => rule.attempt(() => (rule.has('record') ? readRecord : readAlert)(reading, rule, labels)))
    .filter((rule) => rule !== undefined);
  return {
    name,
    intervalUs,
    limit: Number(limit),
    queryOffsetUs: readDuration(map, 'query_offset') ?? 0,
    rules: sequence.filter((rule) => rule.kind === 'alert'),
    sequence,
  };
}

type Pairs = readonly (readonly [string, string])[];

function readRecord(reading: Reading, map: LocatedMap, groupLabels: Pairs): RecordingRule | undefined {
  map.onlyKeys(RECORD_KEYS, REMEDIES);
  const record = map.requiredText('record', 'name the metric that the rule makes');
  if (!/^[A-Za-z_:][A-Za-z0-9_:]*$/.test(record)) {
    map.fail('record', `${JSON.stringify(record)} is no metric name`, 'use letters, digits, _ and :');
  }
  const expr = readExpr(reading, map, record, record);
  const labels = readLabels(map, groupLabels);
  return expr === undefined ? undefined : { kind: 'record', record, expr, labels };
}

function readAlert(reading: Reading, map: LocatedMap, groupLabels: Pairs): AlertRule | undefined {
  map.onlyKeys(ALERT_KEYS, REMEDIES);
  const { file, ids } = reading;
  const alert = map.requiredText('alert', 'give the rule a name: alert: ReplicaUnhealthy');
  const forUs = readDuration(map, 'for') ?? 0;
  const keepFiringForUs = readDuration(map, 'keep_firing_for') ?? 0;
  const labels = readLabels(map, groupLabels);
  const written = labels.find(([name]) => name === 'id')?.[1];
  const id = written ?? alert;
  if (reading.overridden.has(id)) return undefined;
  const exprText = map.requiredText('expr', 'give the rule an expression: expr: up == 0');
  const expr = map.attempt(() => readExpr(reading, map, alert, id));
  const labelTemplates = readTemplates(map, 'labels');
  const annotations = readTemplates(map, 'annotations');
  const other = written === undefined ? undefined : ids.get(id);
  if (other !== undefined) {
    map.fail('labels', `alert id ${id} is already that of ${other}`, 'give each rule its own id');
  }
  if (written !== undefined) ids.set(id, `${alert} in ${file}`);
  if (expr === undefined) return undefined;
  const own = new Set(labelTemplates.map(([name]) => name));
  const inherited = groupLabels
    .filter(([name]) => !own.has(name))
    .map(([name, text]): [string, Template] => [name, compileTemplate(text)]);
  const queries = [...map.texts('labels').pairs, ...map.texts('annotations').pairs].flatMap(([, text]) =>
    text.includes('query') ? queryTexts(text) : [],
  );
  return {
    kind: 'alert',
    file,
    line: map.line,
    alert,
    id,
    exprText,
    expr,
    forUs,
    keepFiringForUs,
    labels,
    labelTemplates: [...inherited, ...labelTemplates],
    annotations,
    queries,
  };
}

function readLabels(map: LocatedMap, groupLabels: Pairs): Labels {
  return labelsOf(new Map([...groupLabels, ...map.texts('labels').pairs]));
}

/** Compiles the expression; undefined for one that is right and not supported, which is noted under its name. */
function readExpr(reading: Reading, map: LocatedMap, name: string, id: string): CompiledExpr | undefined {
  const text = map.requiredText('expr', 'give the rule an expression: expr: up == 0');
  try {
    return compilePromql(text);
  } catch (error) {
    if (error instanceof UnsupportedPromql) {
      reading.refused.push({ file: reading.file, line: map.line, name, id, reason: error.message });
      return undefined;
    }
    if (!(error instanceof PromqlError)) throw error;
    const before = text.slice(0, error.offset).split('\n');
    const place = `line ${before.length} column ${before.at(-1)!.length + 1} of ${JSON.stringify(text.trim())}`;
    return map.fail('expr', `${error.message} (${place})`, 'fix the expression there');
  }
}

function readTemplates(map: LocatedMap, key: string): [string, Template][] {
  const { map: inner, pairs } = map.texts(key);
  return pairs.map(([name, text]): [string, Template] => {
    if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(name) || name === '__name__' || (key === 'labels' && name === 'alertname')) {
      return inner!.fail(
        name,
        `${JSON.stringify(name)} cannot be set here`,
        'use letters, digits and _ and no reserved name',
      );
    }
    try {
      return [name, compileTemplate(text)];
    } catch (error) {
      return inner!.fail(name, (error as Error).message, 'fix the template, or write the text out');
    }
  });
}

function readDuration(map: LocatedMap, key: string): Us | undefined {
  const text = map.text(key);
  if (text === undefined) return undefined;
  const us = text === '0' ? 0 : parseDuration(text);
  if (us === undefined)
    map.attempt(() => map.fail(key, `duration ${JSON.stringify(text)} cannot be read`, 'write it as 30s, 5m or 1h30m'));
  return us;
}
