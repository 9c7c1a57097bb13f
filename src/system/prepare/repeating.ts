import { hash } from 'node:crypto';
import { serialize } from 'node:v8';
import type { System } from '../../engine/system.ts';
import { isUserError } from '../../plan/user-error.ts';
import { readCached, writeCached } from '../../programs/node/cache-file.ts';
import type { SystemDefinition } from '../definition/programs.ts';
import { installation } from '../programs/cached-result.ts';
import type { Compiled } from '../programs/compiled.ts';
import { runOn } from './system.ts';

/** More would gain little: most boots that remain are restarts after faults, which every episode has. */
const EPISODES = 6;
/** Services that load fewer files than this boot so fast that fresh runs are the better use of the time. */
const FILES_MIN = 100;

/**
 * How many episodes a run has. Clients are only started again by default where nothing counts on their running once: the
 * definition checks nothing at the end and schedules nothing, and a run of all episodes without faults passes.
 */
export async function episodesFor(
  system: System,
  definition: SystemDefinition,
  hosts: readonly (readonly Compiled[])[],
): Promise<number> {
  const { episodes, services, clients = {}, auditors = {}, strikes = [], faults, atEnd, checks } = definition;
  // The episodes of a workload are among the faults of its plans.
  if (definition.workload !== undefined) return 1;
  if (episodes !== undefined) return episodes;
  const programs = hosts.slice(0, Object.keys(services).length).flat();
  const isJudgedAtEnd = atEnd !== undefined || Boolean(checks) || Object.keys(auditors).length > 0;
  const isScheduled = strikes.length > 0 || faults?.length === 0 || programs.some(({ upgrade }) => upgrade !== null);
  const files = programs.reduce((sum, { image }) => sum + image.code.loadedCount, 0);
  if (isJudgedAtEnd || isScheduled || files < FILES_MIN || Object.keys(clients).length === 0) return 1;
  // The users of a journey are new ones in each episode.
  if (definition.journeys?.length) return EPISODES;
  // The digest covers the first run, the servers and the code. So the same system is not tried again in each process.
  const contents = hosts.flat().map(({ image, given }) => [image.digest, hash('sha1', serialize(given))]);
  const key = JSON.stringify([system.digest, contents, definition, installation()]);
  if (readCached('episodes', key) === true) return EPISODES;
  if (!(await passesAllEpisodes(system))) return 1;
  writeCached('episodes', key, true);
  return EPISODES;
}

async function passesAllEpisodes(system: System): Promise<boolean> {
  const plan = { ...system.draw(0), faults: [], rarities: false, settings: { episodes: EPISODES } };
  try {
    return (await runOn(system, plan, { recording: false })).result.verdict === 'passed';
  } catch (error) {
    if (isUserError(error)) return false;
    throw error;
  }
}
