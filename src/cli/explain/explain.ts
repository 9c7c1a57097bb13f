import { systemOfRandomId } from '../../cluster/registry/random-id.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { scenarioNamed } from '../../plan/incident-names.ts';
import { nearest } from '../../plan/nearest.ts';
import { UserError } from '../../plan/user-error.ts';
import { scenarioPageText } from '../../report/scenario-page.ts';
import type { ScenarioPages } from '../../report/scenarios/pages.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';
import { isPropertyId, propertyPage, propertyPageText } from './property-page.ts';

export interface ExplainOptions {
  readonly scenario: string;
  readonly json: boolean;
}

/** Prints a scenario as a page that somebody on call can read. */
export function explain({ scenario, json }: ExplainOptions, out: CommandOutput, pages: ScenarioPages): number {
  const page = pages.page(scenarioNamed(scenario, pages.ids));
  if (page === null && isPropertyId(scenario)) {
    const property = propertyPage(scenario);
    out.stdout(json ? `${JSON.stringify(property, null, 2)}\n` : propertyPageText(property));
    return EXIT.expected;
  }
  if (page === null && systemOfRandomId(scenario) !== undefined) {
    throw new UserError(
      `${scenario} stands for runs with random faults, which differ for each seed and have no description`,
      `run one with firedrill run ${scenario} --seed 7; docs/internals/strategies.md says where they come from`,
    );
  }
  if (page === null) {
    const near = nearest(scenario, pages.ids);
    throw new UserError(
      `there is no scenario ${scenario}`,
      near === undefined ? 'firedrill list shows them' : `did you mean ${near}?`,
    );
  }
  out.stdout(json ? `${JSON.stringify(page, null, 2)}\n` : scenarioPageText(page, columnsOf(out)));
  return EXIT.expected;
}
