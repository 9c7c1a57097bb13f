/** Results of preparing a system that are kept between processes. */
import { ownBuild } from '../../campaign/workers/bullmq/build.ts';
import { readCached, writeCached } from '../../programs/node/cache-file.ts';

/** All that a result may depend on beside its own inputs. */
export const installation = () => [ownBuild('').build, process.platform, process.arch, process.versions];

/** `make` must give plain data that depends only on `inputs`. An error that it throws is not kept. */
export function cachedResult<Result>(kind: string, inputs: unknown, make: () => Result): Result {
  const key = JSON.stringify([inputs, installation()]);
  const known = readCached<Result>(kind, key);
  if (known !== undefined) return known;
  const made = make();
  writeCached(kind, key, made);
  return made;
}
