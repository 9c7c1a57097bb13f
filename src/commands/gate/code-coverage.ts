/** What the runs of a gate have reached in the binaries of the user's services. */

import { BinaryFolder } from '../../campaign/code-coverage/binary-folder.ts';
import type { SentNews } from '../../campaign/code-coverage/reached.ts';
import { addedSystems } from '../../cluster/registry/registry.ts';
import type { BinaryCoverage } from '../../plan/own-code.ts';
import { type Reason, reason } from '../verdict/rules.ts';
import type { GatePolicy } from './policy/policy.ts';

export interface GateCoverage {
  readonly binaries: readonly BinaryCoverage[];
  readonly lcov: readonly string[];
  readonly reasons: readonly Reason[];
}

export function coverageOf({ coverage }: GatePolicy, runs: readonly SentNews[]): GateCoverage {
  const folder = new BinaryFolder(addedSystems());
  try {
    const demanded = coverage?.functions ?? [];
    for (const news of runs) folder.add(news);
    const tallies = folder.read();
    const checked = demanded.length > 0 ? folder.read(({ isCutShort }) => !isCutShort) : [];
    const reasons = demanded
      .filter((name) => !checked.some((tally) => tally.hasReached(name)))
      .map((name): Reason => {
        const text = tallies.some((tally) => tally.hasReached(name))
          ? `${name} was reached only in runs that failed before their data was read back`
          : `no run reached ${name}`;
        return reason('coverage-too-low', text);
      });
    return { binaries: tallies.map((each) => each.summary()), lcov: tallies.flatMap((each) => each.lcov()), reasons };
  } finally {
    folder.close();
  }
}
