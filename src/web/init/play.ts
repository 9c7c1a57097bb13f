/** Runs without faults for the commands that write journeys. A request that fails is a result here, and no error. */

import { isUserError } from '../../plan/user-error.ts';
import { REPLICATION } from '../../replicated/replication.ts';
import { wholeParts } from '../../replicated/run/whole-parts.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { type Parts, runnableOf } from '../../system/prepare/prepare.ts';
import { type Builder, runBaseline } from '../../system/prepare/system.ts';
import { pathOf } from '../../system/programs/images.ts';
import { WEB_PARTS } from '../parts.ts';
import { earlyEndOf } from '../races/journeys/failure.ts';
import type { Journey, Played } from '../races/journeys/journey.ts';
import { parseJourney } from '../races/journeys/parse.ts';
import type { JourneyRun } from '../races/journeys/run.ts';
import { type JourneySubject, journeyBuilder } from '../races/journeys/subject.ts';
import { readJourneys } from '../races/journeys/system.ts';

interface PlayedJourney {
  readonly journey: Journey;
  /** It is shorter than the journey only if the run ended early. */
  readonly played: readonly Played[];
  /** Why the run ended early, such as a crash or an error in the starting data; '' if it did not. */
  readonly failure: string;
  logs(host: string): string[];
}

/** A system whose programs are compiled and whose servers run. Each call boots it once. */
export interface OpenSystem {
  play(journey: Journey): Promise<PlayedJourney>;
  /** `action` begins at time 0 and must be synchronous. `journey` gives the starting data, and the first request to wait for. */
  drive<Result>(action: (run: JourneyRun, subject: JourneySubject) => Result, journey?: Journey): Promise<Result>;
  /** Stops its real servers. */
  close(): void;
}

/** The definition's own clients, auditors, checks and journeys take no part. */
export async function openSystem(definition: SystemDefinition): Promise<OpenSystem> {
  const { clients: _, auditors: _auditors, atEnd: _atEnd, checks: _checks, strikes: _strikes, ...rest } = definition;
  const parts = await wholeParts(definition.name ?? 'app', { ...rest, clientFaults: [] }, true, WEB_PARTS);
  return {
    play: (journey) => play(parts, journey),
    drive: (action, journey = parseJourney('requests.http', 'GET http://localhost/')) => drive(parts, journey, action),
    close() {
      for (const { server } of parts.servers) server.close?.();
    },
  };
}

/** Plays each journey once, alone, and goes on after a request that fails. `texts` take the place of the definition's files. */
export async function playJourneys(
  definition: SystemDefinition,
  texts?: readonly { readonly file: string; readonly text: string }[],
): Promise<PlayedJourney[]> {
  const journeys =
    texts?.map(({ file, text }) => parseJourney(file, text)) ?? readJourneys((definition.journeys ?? []).map(pathOf));
  const system = await openSystem(definition);
  try {
    const results: PlayedJourney[] = [];
    for (const journey of journeys) results.push(await system.play(journey));
    return results;
  } finally {
    system.close();
  }
}

async function play(parts: Parts, journey: Journey): Promise<PlayedJourney> {
  const played: Played[] = [];
  let seen: JourneySubject | undefined;
  const logs = (host: string): string[] => seen?.evidence.logs(seen.evidence.machine(host).id) ?? [];
  try {
    await drive(parts, journey, (run, subject) => {
      const player = run.player(0);
      seen = subject;
      run.awaitServices();
      for (const { index } of journey.steps) if (run.engine.running) played.push(...run.play(player, index, index + 1));
      if (subject.evidence.mistake !== null) throw subject.evidence.mistake;
    });
    return { journey, played, failure: earlyEndOf(seen!), logs };
  } catch (error) {
    if (!isUserError(error)) throw error;
    return { journey, played, failure: error.message, logs };
  }
}

async function drive<Result>(
  parts: Parts,
  journey: Journey,
  action: (run: JourneyRun, subject: JourneySubject) => Result,
): Promise<Result> {
  let result: Result | undefined;
  const build: Builder = (...args) => {
    const subject = journeyBuilder(parts, journey, false)(...args);
    subject.drive = () => {
      result = subject.guarded(() => action(subject.journeys, subject));
      return '';
    };
    return subject;
  };
  await runBaseline({ ...runnableOf(parts, REPLICATION), build });
  return result as Result;
}
