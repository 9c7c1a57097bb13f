// The commands that give a verdict on a pair of bugs. All projects of a group get the same seeds.
// `read` gives the bundle and the signature of each failure that is not accepted, and all reasons why the command has not passed.
// With `listsAll`, a command goes on after a failure. With `nthSeed`, explore runs only that seed of the group.

/** The rules by which a gate says that it has tested too little. Any other that is not a failure stops the script. */
const TOO_LITTLE = /^(too-many-|coverage-too-low|not-read-back|no-fault|no-work|verdict-not-allowed|required-run)/;

const firstSeedOf = ({ group }) => 100 * group;
const factorOf = ({ policy }) => (policy === 'more seeds' ? 4 : 1);

function exploredSeeds(each) {
  const [from, to] = [each.nthSeed ?? 1, each.nthSeed ?? 2 * factorOf(each)];
  return `${firstSeedOf(each) + from}..${firstSeedOf(each) + to}`;
}

export const VERDICTS = {
  gate: {
    line: ({ group }) => `gate --commit group-${group}`,
    read({ reasons }) {
      const odd = reasons.find(({ rule }) => rule !== 'unexpected-failure' && !TOO_LITTLE.test(rule));
      if (odd !== undefined) throw new Error(`the gate failed for another reason: ${odd.text}`);
      const failures = reasons.filter(({ rule }) => rule === 'unexpected-failure');
      return {
        bundles: failures.map(({ replay }) => replay && /\S+\.json/.exec(replay)[0]),
        signatures: failures.map(({ text }) => text.split(/ \(\d+ runs?, first /)[0]),
        reasons: reasons.map(({ rule, text }) => `${rule}: ${text}`),
      };
    },
  },
  fuzz: {
    // This is the search of a night. The limit of runs ends it at the same place on every machine.
    line: (each) =>
      `fuzz --for 1h --seed ${firstSeedOf(each)} --runs ${5 * factorOf(each)}${each.listsAll ? '' : ' --fail-fast'}`,
    read({ signatures, exitCode }) {
      const failures = signatures.filter(({ unexpected }) => unexpected);
      return {
        bundles: failures.map(({ bundle }) => bundle),
        signatures: failures.map(({ signature }) => signature),
        reasons: exitCode === 2 ? ['inconclusive'] : failures.map(({ signature }) => signature),
      };
    },
  },
  explore: {
    line: (each) =>
      `explore --seeds ${exploredSeeds(each)} --shrink-for 0s --reports reports${each.listsAll ? ' --all' : ''}`,
    read: ({ systems: [{ verdict, failure, failures = [] }] }) => ({
      bundles: failures.map(({ bundle }) => bundle),
      signatures: failures.map(({ signature }) => signature),
      reasons: verdict === 'passed' ? [] : [failure ?? verdict],
    }),
  },
};
