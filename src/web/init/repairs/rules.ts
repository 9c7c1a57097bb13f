/** The rules by which `init` changes the system after a boot. */
import type { Change } from '../setup.ts';
import { hasErrors, hasWrite, lacksRows, type Situation } from '../symptoms.ts';
import { arbitraryValues, variableChanges } from '../variables.ts';
import { emptyAnswers, missingHosts } from './connections.ts';
import { madeUpRoles, migrationChanges, prerequisites, seedRows } from './database.ts';
import { caughtAddons, fatalAddon, olderNode, outsideClients, packageVariables } from './packages.ts';
import {
  builtEntry,
  developmentMode,
  dockerSecrets,
  emptyEnvFiles,
  exampleFiles,
  longerTurns,
  missingFiles,
  missingFolders,
  otherEntries,
} from './start.ts';

type Rule = (situation: Situation) => Change[];

const guess =
  (rule: Rule): Rule =>
  (situation) =>
    rule(situation).map((change) => ({ ...change, isGuess: true }));

const RULES: Readonly<Record<'needed' | 'possible', readonly Rule[]>> = {
  /** These changes follow from what was seen. They are made together. */
  needed: [
    missingHosts,
    emptyEnvFiles,
    missingFiles,
    prerequisites,
    packageVariables,
    fatalAddon,
    olderNode,
    longerTurns,
  ],
  /** These may help, the most likely first. Each change is tried alone, and taken back if it does not. */
  possible: [
    migrationChanges,
    caughtAddons,
    variableChanges,
    exampleFiles,
    guess(dockerSecrets),
    guess(builtEntry),
    guess(missingFolders),
    seedRows,
    madeUpRoles,
    emptyAnswers,
    guess(developmentMode),
    outsideClients,
    otherEntries,
    guess(arbitraryValues),
  ],
};

export const neededChanges: Rule = (situation) => RULES.needed.flatMap((rule) => rule(situation));

export function possibleChanges(situation: Situation): Change[] {
  const { boot } = situation;
  const works = hasWrite(boot) && !hasErrors(boot) && !lacksRows(boot);
  return works ? [] : RULES.possible.flatMap((rule) => rule(situation));
}
