import type { ReportGroup } from '../model.ts';
import type { PageModel } from '../overview.ts';

type Scripted = Pick<ReportGroup, 'scenario' | 'variant' | 'profile'>;

/** The scenario of a run or a group, as the terminal names it. */
export function groupName({ groups, groupNames }: PageModel, { scenario, variant, profile }: Scripted): string {
  const place = groups.findIndex(
    (each) => each.scenario === scenario && each.variant === variant && each.profile === profile,
  );
  return groupNames[place] ?? scenario;
}
