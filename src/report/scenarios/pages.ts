import { systemOf } from '../../cluster/registry/registry.ts';
import { faultKind } from '../../faults/kinds.ts';
import type { Classified, Judgement } from '../../plan/classified.ts';
import type { AlertRule } from '../../platform/alerts/rule.ts';
import { loadRuleSet, type RuleFileText } from '../../platform/alerts/rule-file.ts';
import { instructionOf, procedureOf } from '../../scenarios/controls/procedure.ts';
import { clusterOf, toPlan } from '../../scenarios/format/expand.ts';
import { type CatalogueSection, readSections, ruleFiles } from '../../scenarios/format/files.ts';
import type { Scenario, ScenarioFault, ScenarioStep, ScenarioVariant } from '../../scenarios/format/schema.ts';
import { type Range, unitOfName, type Words } from '../../scenarios/format/units.ts';
import { readShelf, type Shelf, type Shelved } from '../../scenarios/selection/shelf.ts';
import { storedClasses } from '../../scenarios/selection/stored-controls.ts';
import { classText, controlText, judgedText, procedureText } from '../class-words.ts';
import { durationText } from '../duration.ts';
import { propertyMeaning } from '../findings.ts';
import { traceHostName } from '../recording/host-names.ts';
import type { PageAlert, PageFault, PageLiteral, PageStep, ScenarioPage } from '../scenario-page.ts';
import { subjectOf } from '../subject.ts';

type Found = Classified & Partial<Judgement>;

/** The pages of `firedrill explain`. */
export interface ScenarioPages {
  readonly ids: readonly string[];
  page(id: string): ScenarioPage | null;
}

/** The pages of a shelf's scenarios, by id or path. */
export function ownPages({ scenarios }: Shelf = readShelf({}, () => {})): ScenarioPages {
  const sections = new Map<string, ReadonlyMap<string, CatalogueSection>>();
  const stored = storedClasses();
  return {
    ids: scenarios.map(({ scenario }) => scenario.id),
    page: (name) => {
      const shelved = scenarios.find(({ scenario, own }) => scenario.id === name || own?.file === name);
      if (shelved === undefined) return null;
      const { system } = shelved.scenario;
      if (!sections.has(system)) sections.set(system, readSections(system));
      const { scenario, own } = shelved;
      const literal = own === undefined ? scenario.variants.literal : undefined;
      const found = literal && stored((seed) => toPlan(scenario, 'literal', seed), literal.grounds ?? {});
      return pageOf(shelved, sectionOf(scenario, sections.get(system)!), found);
    },
  };
}

function pageOf({ scenario, own }: Shelved, source: CatalogueSection | null, found?: Found): ScenarioPage {
  const safe = scenario.variants.safe ?? {};
  const { system, id, title, severity, why } = scenario;
  const signals = safe.signals ?? scenario.signals;
  const must = signals?.must_fire ?? [];
  const may = signals?.may_fire ?? [];
  const resolve = safe.resolve ?? scenario.resolve;
  const hasSteps = [...(safe.diagnose ?? scenario.diagnose), ...resolve].length > 0;
  const elsewhere = [...blindTexts(scenario, safe), ...outcomeTexts(scenario)];
  return {
    subject: `Subject: ${subjectOf([{ system, profile: scenario.profile ?? 'intended' }])}.`,
    id,
    system,
    title: safe.title ?? title,
    severity,
    why,
    source,
    breaks: (safe.inject ?? scenario.inject).map((fault) => breaking(scenario, fault)),
    alerts: alertsOf(ruleFiles(system, own?.rules), must),
    mayFire: may,
    silentCount: Math.max(0, (signals?.rules.length ?? 0) - must.length - may.length),
    ...(hasSteps && { procedure: `The safe variant ${procedureText(procedureOf(scenario))}.` }),
    starts: hasSteps ? startText(safe.operator ?? scenario.operator) : 'Nothing: the system must recover by itself.',
    prepare: (safe.prepare ?? scenario.prepare ?? []).map(pageStep),
    diagnose: (safe.diagnose ?? scenario.diagnose).map(pageStep),
    resolve: resolve.map(pageStep),
    gates: (safe.gates ?? scenario.gates ?? []).map(gateText),
    wrong: literalOf(scenario, found),
    ...(elsewhere.length > 0 && { elsewhere }),
    proven: provenOf(scenario, safe, must.length > 0, resolve.length > 0),
  };
}

function breaking(scenario: Scenario, fault: ScenarioFault): PageFault {
  const { label, fault: kind, params = {} } = fault;
  const settings = Object.entries(params).map(([name, value]) => `${name} ${paramText(name, value)}`);
  const lasts =
    fault.for !== undefined
      ? `, for ${spanText(fault.for)}`
      : fault.until !== undefined
        ? `, until ${fault.until.mark}`
        : '';
  const detail = settings.length === 0 ? '' : ` (${settings.join(', ')})`;
  const text = `${targetText(scenario, fault.target)}: ${faultKind(kind, systemOf(scenario.system).faults)?.words ?? kind}${detail}, ${whenText(fault)}${lasts}  [${label}: ${kind}]`;
  return { label, kind, text };
}

function whenText({ at, on }: ScenarioFault): string {
  if (at !== undefined) return `at ${spanText(at)}`;
  if (on === undefined) return 'at the start';
  const nth = on.nth === undefined || on.nth === 1 ? '' : ` for the ${ordinalText(on.nth)} time`;
  const after = on.after === undefined ? '' : `${spanText(on.after)} after `;
  return `${after}${markText(on.mark)}${nth}`;
}

const ENDINGS: Readonly<Record<string, string>> = { one: 'st', two: 'nd', few: 'rd' };

const ordinalText = (nth: number): string =>
  `${nth}${ENDINGS[new Intl.PluralRules('en', { type: 'ordinal' }).select(nth)] ?? 'th'}`;

function markText(mark: string): string {
  if (mark === 'prepared') return 'the scene is set';
  if (mark === 'ack') return 'an operation is acknowledged';
  if (mark.startsWith('operator:')) return `the operator begins step ${mark.slice('operator:'.length)}`;
  if (mark.startsWith('alert:')) return `${mark.slice('alert:'.length)} fires`;
  if (mark.startsWith('fault:')) return `${mark.slice('fault:'.length)} was injected`;
  return `a replica reaches ${mark}`;
}

/** Hosts by the names that the commands on the page use. */
function targetText(scenario: Scenario, target: ScenarioFault['target']): string {
  if (target.kind === 'group') {
    const names = target.groups.join(', ');
    if (target.which === 'any') return `one ${names}`;
    return systemOf(scenario.system).own ? names : `every ${names}`;
  }
  if (target.kind === 'role') return `${target.role}${target.index > 0 ? ` ${target.index}` : ''}`;
  const cluster = clusterOf(scenario);
  const name = (host: number): string =>
    host === scenario.deployment?.joining ? 'new-node' : traceHostName({ system: scenario.system, cluster }, host);
  const clientMin = systemOf(scenario.system)
    .hosts({ cluster })
    .findIndex(({ role }) => role === 'client');
  const servers = target.hosts.filter((host) => host < clientMin).map(name);
  return [...servers, ...rowText(target.hosts.filter((host) => host >= clientMin).map(name))].join(', ');
}

/** Many clients, as the first and the last of them. */
function rowText(names: readonly string[]): readonly string[] {
  return names.length < 3 ? names : [`${names[0]} to ${names.at(-1)}`];
}

function paramText(name: string, value: Range | Words | string): string {
  if (typeof value === 'string') return value;
  if ('words' in value) return value.words.join(' or ');
  const shown = (base: number): string => {
    switch (unitOfName(name)) {
      case 'duration':
        return durationText(base);
      case 'share':
        return `${Math.round(base / 65.536) / 10} %`;
      default:
        return String(base);
    }
  };
  return [...new Set([value.min, value.max].map(shown))].join(' to ');
}

function spanText({ min, max }: Range): string {
  return [...new Set([min, max].map(durationText))].join(' to ');
}

function alertsOf(
  files: readonly RuleFileText[],
  must: readonly { readonly id: string; readonly within: number }[],
): PageAlert[] {
  if (must.length === 0) return [];
  const groups = loadRuleSet(files, new Set(must.map(({ id }) => id))).groups;
  const rules = new Map(groups.flatMap((group) => group.rules.map((rule): [string, AlertRule] => [rule.id, rule])));
  return must.map(({ id, within }) => {
    const rule = rules.get(id);
    const held = rule === undefined || rule.forUs === 0 ? '' : `, held for ${durationText(rule.forUs)}`;
    return {
      id,
      severity: rule?.labels.find(([name]) => name === 'severity')?.[1] ?? 'unstated',
      expr: `${rule?.exprText ?? ''}${held}`,
      text: `within ${durationText(within)} of the first fault`,
    };
  });
}

function startText(operator: Scenario['operator']): string {
  const reaction = operator?.reaction === undefined ? '' : `, after ${durationText(operator.reaction)}`;
  const alerts = operator?.after_alert ?? [];
  if (alerts.length > 0) return `Paged by ${alerts.join(' or ')}${reaction}.`;
  return `Nobody is paged: begins at ${durationText(operator?.start ?? 0)}${reaction}.`;
}

function pageStep({ id, on, run, expect }: ScenarioStep): PageStep {
  const shows = [
    ...(expect?.code === undefined || expect.code === 0 ? [] : [`exits ${expect.code}`]),
    ...(expect?.match ?? []).map((pattern) => `shows ${pattern}`),
    ...(expect?.no_match ?? []).map((pattern) => `does not show ${pattern}`),
  ];
  return { id, on: on ?? '', run, shows };
}

function gateText(gate: NonNullable<Scenario['gates']>[number]): string {
  const about = gate.about === undefined ? '' : ` (${gate.about})`;
  const since = gate.after_step === undefined ? 'of the page' : `of the end of step ${gate.after_step}`;
  const open = gate.while_open === true ? ', if the incident is still open' : '';
  const every =
    gate.repeats === true
      ? `at least every ${durationText(gate.within)}`
      : `within ${durationText(gate.within)} ${since}`;
  return `${gate.id}: ${gate.act}${about} ${every}${open}`;
}

function literalOf(scenario: Scenario, found?: Found): PageLiteral | null {
  const { variants, title } = scenario;
  const { literal } = variants;
  if (literal === undefined) return null;
  const { property, adversary, seeds, reason } = literal.fails;
  return {
    title: literal.title ?? title,
    property,
    meaning: propertyMeaning(property, scenario.system),
    seeds: seeds === 'every' ? 'on every seed' : `on some seeds (${reason ?? ''})`,
    adversary,
    guardsOff: literal.guards_off ?? [],
    instruction: instructionOf(scenario),
    ...(found && {
      class: found.class,
      shown: classText(found),
      controls: found.controls.map((control) => controlText(control, found.property)),
    }),
    ...(found?.standing && { standing: found.standing, judged: judgedText({ ...literal.grounds, ...found }) }),
    steps: [...(literal.prepare ?? []), ...(literal.diagnose ?? []), ...(literal.resolve ?? [])].map(pageStep),
  };
}

function blindTexts(scenario: Scenario, safe: ScenarioVariant): string[] {
  const profiles = (safe.signals ?? scenario.signals)?.blind_in ?? [];
  const start = durationText((safe.operator ?? scenario.operator)?.start ?? 0);
  return profiles.length === 0 ? [] : [`${profiles.join(', ')}: the alerts do not work; the steps begin at ${start}`];
}

function outcomeTexts({ variants }: Scenario): string[] {
  return Object.entries(variants).flatMap(([name, variant]) =>
    Object.entries(variant?.in ?? {}).map(([profile, outcome]) => {
      if (outcome === 'passes') return `${profile}, ${name}: passes`;
      const seeds = outcome.pinned === undefined ? '' : ` on some seeds, such as ${outcome.pinned}`;
      return `${profile}, ${name}: fails ${outcome.fails.join(' or ')}${seeds} (${outcome.because})`;
    }),
  );
}

function provenOf(scenario: Scenario, safe: ScenarioVariant, hasAlerts: boolean, hasRepair: boolean): string[] {
  const properties = safe.properties ?? scenario.properties ?? [];
  const { promise, own } = systemOf(scenario.system);
  const marks = safe.must_reach ?? scenario.must_reach;
  const recovered = `all services run${hasAlerts ? ', requests succeed and the alerts have cleared' : ' and requests succeed'}`;
  const since = hasAlerts ? 'first alert' : 'first fault';
  const control =
    scenario.heals_alone === undefined
      ? 'only a control run with --without resolve shows whether the steps under "resolve" are needed'
      : `it is meant to end well without the steps under "resolve", too: ${scenario.heals_alone}`;
  return [
    `after every event of every run, the properties that apply to all runs${promise === undefined ? '' : `: ${promise}`}`,
    ...properties.map((property) => `${property}, that is, never: ${propertyMeaning(property, scenario.system)}`),
    `${own ? recovered : 'full redundancy'} within ${durationText(scenario.recovered.within)} of the ${since}`,
    ...(marks.length === 0 ? [] : [`a run counts only when it has reached: ${marks.join(', ')}`]),
    ...(hasRepair ? [control] : []),
    ...((safe.guards_off ?? []).length === 0
      ? []
      : [`with these protections of the product switched off: ${(safe.guards_off ?? []).join(', ')}`]),
  ];
}

/** A file that adds a word to the id that it covers has the section of that id. */
function sectionOf({ id, covers }: Scenario, sections: ReadonlyMap<string, CatalogueSection>): CatalogueSection | null {
  return sections.get(id) ?? sections.get(covers.find((each) => id.startsWith(each)) ?? '') ?? null;
}
