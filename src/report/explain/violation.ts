import { MEANINGS } from '../../engine/meanings.ts';
import type { FailedRun } from '../../engine/narrator.ts';
import type { DescribedSystem } from '../../engine/system.ts';
import { argNamed, readFacts, writeFacts } from '../../plan/finding-facts.ts';
import { pendingWords } from '../../plan/named-hosts.ts';
import { type Finding, shownArgs } from '../../plan/result.ts';
import { RECORD } from '../../sim/trace.ts';
import { factsOf, factText } from '../findings.ts';
import { type Detail, detailLines } from './detail-lines.ts';
import { eventsOf } from './events-of.ts';
import { cut } from './words.ts';

/** Sentences for the checks that every system has, by property and site, or by property alone. */
const COMMON: Readonly<Record<string, string>> = {
  'INV-RECOVERS not-within-mttr': 'the system had not recovered within the {mttrS} s allowed: {pending}',
  'INV-RECOVERS not-converged': 'the system did not recover after all faults had ended: {pending}',
  'INV-RECOVERS client-does-not-end': 'a client did not finish after all faults had ended: {pending}',
  'INV-RECOVERS service-stays-down': 'a service did not come back after all faults had ended: {pending}',
  'INV-ALERT-FIRES': 'the alert {alert} did not fire in time',
  'INV-ALERT-CLEARS': 'the incident is over, but {alerts} still fires',
  'INV-NO-FALSE-ALERT not-listed': 'the alert {alert} fired although it has nothing to do with this incident',
  'INV-NO-FALSE-ALERT before-the-incident': 'the alert {alert} fired before anything was broken',
  'INV-STEP-AS-EXPECTED': 'the step "{step}" did not end as the scenario expects',
  'INV-NO-EXCEPTION uncaught': '{@replica} ended with an uncaught exception: {error}',
};

const ABOUT_MAX = 140;
/** A fact has two lines on the short screen. */
const END_MAX = 115;

/** Arguments that tell a reader nothing new. */
const SILENT: readonly string[] = ['incarnation', 'epoch', 'atS', 'circumstance'];

/** The violated property in plain words, and the facts of the finding that the sentence does not use. */
export function violationOf(
  system: DescribedSystem,
  finding: Finding,
  nameOf: FailedRun['nameOf'],
): [string, string[]] {
  const { property, site, args } = finding;
  const { breach, hint, on, pending, error } = readFacts(args);
  const [check = site] = site.split(':');
  const own = system.narrator?.violations ?? {};
  // A broken rule of a log brings its own sentence.
  if (property === 'INV-ALWAYS' && breach !== undefined) return [breach, factsOf(writeFacts({ hint: hint ?? '' }))];
  const template = [own[`${property} ${check}`], own[property], COMMON[`${property} ${check}`], COMMON[property]].find(
    (each) => each !== undefined && namesIn(each).every((name) => name in args || name === 'site'),
  );
  const used = [...namesIn(template ?? ''), ...(pendingWords(finding).includes(`${on}`) ? ['on'] : [])];
  const rest = Object.fromEntries(shownArgs(args).filter(([name]) => ![...used, ...SILENT].includes(name)));
  const facts = factsOf(rest, nameOf).map((fact) => cut(fact.trim(), 300));
  const [, program, code] = /^(.+) exits with (\d+)$/.exec(site) ?? [];
  if (program !== undefined) {
    const why = code === '13' ? ', because its top-level await can never settle' : '';
    return [`${program} on ${on} exited with code ${code}${why}`, []];
  }
  if (template === undefined) {
    const meaning = system.meanings[property] ?? MEANINGS[property] ?? `${property} does not hold`;
    if (pending !== undefined) return [`${meaning}: ${factText('pending', pending, nameOf)}`, []];
    return [meaning, [site.replaceAll('-', ' '), ...facts]];
  }
  // Rust's message begins with a verb of its own.
  const hasVerb = used.includes('error') && used.includes('on') && /^panicked\b/.test(`${error}`);
  const sentence = (hasVerb ? '{on} {error}' : template).replace(
    /\{(@?)(\w+)\}/g,
    (_, isHost: string, name: string) => {
      const value = argNamed(args, name) ?? site;
      return isHost !== '' && typeof value === 'number' ? nameOf(value) : cut(factText(name, value, nameOf), 300);
    },
  );
  if (property === 'INV-STEP-AS-EXPECTED') return [sentence, stepFacts(rest)];
  if (!used.includes('site')) return [sentence, facts];
  // The details that a user gave to an assertion say which order or message it is about, so they belong in the headline.
  const unused = readFacts(rest);
  const given = writeFacts({ on: undefined, at: undefined, assumes: undefined, hint: undefined }, rest);
  const details = Object.entries(given).map(
    ([name, value]): Detail => [name.replace(/Us$/, ''), factText(name, value)],
  );
  const about = details.map(([name, text]) => `${name}: ${text}`).join(', ');
  const where = on === undefined ? '' : ` on ${on}`;
  const isShort = about.length <= ABOUT_MAX;
  const below = [
    ...(isShort ? [] : detailLines(details)),
    ...(unused.assumes === undefined ? [] : [`this assumes that ${unused.assumes}`]),
    ...factsOf(writeFacts({ hint: unused.hint })),
  ];
  return [`${sentence}${where}${isShort && about !== '' ? ` (${about})` : ''}`, below];
}

/** The last lines of a step's output say why it has failed. */
function stepFacts(args: Finding['args']): string[] {
  const { output = '' } = readFacts(args);
  const end = output
    .trim()
    .split(/\s*\n\s*/)
    .slice(-2)
    .join(' \u21b5 ');
  // The rest of a cut word could be the end of a secret, which nothing would recognise.
  const shown = end.length > END_MAX ? end.slice(-END_MAX).replace(/^[\p{L}\p{N}]*/u, '...') : end;
  const ending = end === '' ? [] : [`its output ends with: ${shown}`];
  return [cut(factsOf(writeFacts({ output: undefined }, args)).join(', '), 600), ...ending];
}

/** A finding quotes its node's last error. That misleads if the node has since restarted, and run until its symptom. */
export function withoutOldError({ records, finding }: FailedRun, sinceUs = 0): Finding {
  const { printed } = readFacts(finding.args);
  const line = printed === undefined ? undefined : records.findLast(({ text }) => text.includes(printed));
  const isOld =
    line &&
    records.some(
      ({ kind, host, atUs }) => kind === RECORD.start && host === line.host && atUs > line.atUs && atUs < sinceUs,
    );
  return isOld ? { ...finding, args: writeFacts({ printed: undefined }, finding.args) } : finding;
}

function namesIn(template: string): string[] {
  return [...template.matchAll(/\{@?(\w+)\}/g)].map(([, name]) => name as string);
}

/** What the monitor noted about the rules of the alerts that a finding names. */
export function ruleLines({ records, finding }: FailedRun): string[] {
  return eventsOf({ records }, 'rule')
    .filter(({ atUs }) => atUs === finding.atUs)
    .map(({ event }) => cut(event.words, 260))
    .slice(0, 4);
}
