/** Sets firedrill up for a Node web service: finds a system that boots, generates a journey for it, and checks both. */
import { basename } from 'node:path';
import { shellWord } from '../../plan/shell-word.ts';
import type { Program, SystemDefinition } from '../../system/definition/programs.ts';
import { asDraft, Files, mayWrite, withEarlierAnswers } from '../../system/project/files.ts';
import { commandOf, JOURNEY, POLICY } from '../../system/project/names.ts';
import type { Ask, InitOptions } from '../../system/project/options.ts';
import { type Answers, answersOf } from '../../web/init/answers.ts';
import { type Boot, boot, Systems, serviceHostOf } from '../../web/init/boot.ts';
import { type Entry, entriesOf, journeyText, verified } from '../../web/init/journey-text.ts';
import { blockersOf, bootObstacles, notGenerated, otherGaps, requestObstacles } from '../../web/init/obstacles.ts';
import { neededChanges } from '../../web/init/repairs/rules.ts';
import { type Settled, settle } from '../../web/init/settle.ts';
import { companionsOf, configText, definitionFor, firstSetup, SERVICE, type Setup } from '../../web/init/setup.ts';
import { nameOfMigration } from '../../web/init/stores.ts';
import { CLIENT, clientText, testFile } from '../../web/init/templates.ts';
import { ciFiles, example } from './ci-files.ts';
import { definitionIn, firstRun } from './first-run.ts';
import type { InitReport, Tell } from './report.ts';

/** What trying the service out has given. */
interface BootOutcome extends Omit<Settled, 'boot'> {
  readonly seen?: Boot;
  readonly entries: readonly Entry[];
}

export async function initialiseNode(config: string, given: InitOptions, ask: Ask, tell: Tell): Promise<InitReport> {
  const answers = await answersOf(withEarlierAnswers(given, config), ask);
  const files = new Files();
  for (const [path, text] of [testFile(answers), [POLICY, example(POLICY)], ...ciFiles(answers)])
    files.write(path!, text!);
  const blockers = blockersOf(answers);
  const isOurs = mayWrite(config);
  const theirs = isOurs || blockers.length > 0 ? undefined : await definitionIn(config);
  const hasJourney = isOurs || (theirs?.journeys ?? []).some((each) => basename(String(each)) === JOURNEY);
  const wantsJourney = hasJourney && mayWrite(JOURNEY);
  const untried: BootOutcome = { setup: firstSetup(answers), entries: [], changes: [], obstacles: [] };
  const mayTry = blockers.length === 0 && (isOurs || wantsJourney);
  let tried = mayTry ? await tryOut(answers, theirs, wantsJourney, files, tell) : untried;
  const { setup, entries } = tried;
  // Without a database, an invariant needs a client that prints what the service has confirmed.
  const hasClient = isOurs && setup.sqlite === undefined && Object.keys(setup.servers).every((kind) => kind === 'mail');
  const texts = new Map([[config, configText(setup, hasClient)]]);
  if (hasJourney) texts.set(JOURNEY, journeyText(entries, tried.seen?.values ?? new Map(), setup.port));
  for (const [path, text] of texts)
    files.write(path, asDraft(path, text, path === config ? answers.options : undefined));
  if (hasClient) files.write(CLIENT, clientText(openReads(entries)));
  const mayRun = blockers.length === 0 && tried.obstacles.length === 0;
  if (mayRun) tell('starting the run without faults ...');
  const run = mayRun ? await firstRun(config, SERVICE) : undefined;
  const verdict = run?.verdict ?? (blockers.length > 0 ? 'not run' : 'failed');
  if (verdict === 'passed') for (const [path, text] of texts) files.write(path, text);
  if (verdict === 'failed' && !mayTry && theirs !== undefined)
    tried = await tryOut(answers, theirs, false, files, tell);
  const missing = [
    ...blockers,
    ...notGenerated(answers),
    ...(tried.obstacles.length > 0 ? tried.obstacles : (run?.problems ?? [])),
    ...(wantsJourney && tried.seen?.reached === 'answers' ? requestObstacles(entries) : []),
    ...(run?.warnings ?? []),
    ...otherGaps(answers, files.written, verdict === 'passed', tried.seen, tried.setup.service.env),
  ];
  const routes = entries
    .filter(({ name }) => name !== 'mail')
    .map(({ route, response, leftOut }) => ({ route, status: response.status, inJourney: leftOut === '' }));
  const { written, kept } = files;
  return {
    found: foundOf(answers, tried),
    written,
    kept,
    changes: tried.changes,
    routes,
    firstRun: verdict,
    writes: run?.writes ?? [],
    missing,
    notes: [...(tried.undone ?? []), ...(run?.notes ?? [])],
    next: nextCommand(answers, verdict),
  };
}

/** `theirs` is a config that somebody has edited. It is booted as it is, and changes to it are only advice. */
async function tryOut(
  answers: Answers,
  theirs: SystemDefinition | undefined,
  wantsJourney: boolean,
  files: Files,
  tell: Tell,
): Promise<BootOutcome> {
  const unused = new Set<string>();
  const systems = new Systems();
  try {
    const definitionWith = (setup: Setup): SystemDefinition => {
      for (const [path, text] of companionsOf(setup)) {
        files.write(path, text);
        unused.add(path);
      }
      return theirs ?? definitionFor(setup);
    };
    let boots = 0;
    const bootWith = (setup: Setup): Promise<Boot> => {
      if (setup.turnSeconds !== undefined) process.env['FIREDRILL_TURN_SECONDS'] ??= String(setup.turnSeconds);
      tell(`boot ${++boots} of the simulated service ...`);
      return boot(systems, definitionWith(setup), answers);
    };
    const settled = theirs === undefined ? await settle(answers, bootWith) : await advised(answers, systems, theirs);
    const { setup, boot: seen, changes, obstacles, undone = [] } = settled;
    const definition = definitionWith(setup);
    for (const [path] of companionsOf(setup)) unused.delete(path);
    const found = wantsJourney ? entriesOf(seen.visits) : [];
    const all = [...obstacles, ...bootObstacles(seen, answers)];
    if (all.length > 0 || found.length === 0) return { setup, seen, entries: found, changes, obstacles: all, undone };
    tell('playing the journey ...');
    const entries = await verified(
      found,
      (each) => journeyText(each, seen.values, setup.port),
      await systems.open(definition),
    );
    return { setup, seen, entries, changes, obstacles: [], undone };
  } finally {
    await systems.close();
    files.takeBack(unused);
  }
}

async function advised(answers: Answers, systems: Systems, theirs: SystemDefinition): ReturnType<typeof settle> {
  const seen = await boot(systems, theirs, answers);
  const first = firstSetup(answers);
  const { env = {} } = Object([theirs.services[serviceHostOf(theirs)]].flat()[0]) as Partial<Program>;
  const setup = {
    ...first,
    service: { ...first.service, env },
    port: seen.listens?.port ?? first.port,
    unreachable: Object.keys(theirs.outside ?? {}),
  };
  const needed = neededChanges({ setup: { ...setup, servers: {} }, boot: seen, answers });
  const advice = [...new Set(needed.flatMap((each) => each.advice ?? []))];
  // A connection to an unknown host ends a run, although the observer has let the service go on.
  const isFatal = seen.failure !== '' || seen.observed.some(({ fails }) => fails?.isUnknown && fails.port > 0);
  return { setup, boot: seen, changes: [], obstacles: isFatal ? advice : [] };
}

/** The reads that need no earlier request. */
function openReads(entries: readonly Entry[]): string[] {
  return entries.flatMap(({ method, target, headers, works }) =>
    works && method === 'GET' && headers.length === 0 && /^\/[^{]*$/.test(target) ? target : [],
  );
}

function foundOf({ runner, tooling }: Answers, { setup, seen }: BootOutcome): InitReport['found'] {
  const { service, port, servers, migrations } = setup;
  const schema = migrations.map(nameOfMigration).join(' and ');
  return {
    service: `${service.entry}, port ${port}`,
    postgres: servers.postgres ? `yes, schema from ${schema || 'nowhere'}` : 'no',
    ...(setup.sqlite && { sqlite: `${setup.sqlite.file ?? 'yes'}, schema from ${schema || 'the service itself'}` }),
    redis: servers.redis ? 'yes' : 'no',
    ...(servers.mongodb && { mongodb: 'yes' }),
    ...(servers.mysql && { mysql: servers.postgres ? 'yes' : `yes, schema from ${schema || 'nowhere'}` }),
    requests: seen?.source ?? 'the service was not asked for its routes',
    tests: `${runner === 'node' ? 'node:test' : runner}, ${tooling.manager}`,
  };
}

function nextCommand(answers: Answers, verdict: InitReport['firstRun']): string {
  const command = commandOf(answers);
  if (verdict !== 'no write') return `${command} ${verdict === 'passed' ? 'explore' : 'init'}`;
  const { own, tooling } = answers;
  const { scripts = {} } = own.manifest;
  const hasTests = own.uses('supertest', 'newman', 'chai-http', 'pactum', '@cucumber/cucumber') !== undefined;
  const script =
    Object.keys(scripts).find((name) => /^(test.)?(e2e|integration|api)$/.test(name)) ??
    (hasTests && 'test' in scripts ? 'test' : 'start');
  // Without a script, `npm start` runs server.js.
  if (!(script in scripts) && answers.service.entry !== 'server.js')
    return `${command} record -- node ${shellWord(answers.service.entry)}`;
  return `${command} record -- ${tooling.manager} ${/^(test|start)$/.test(script) ? script : `run ${script}`}`;
}
