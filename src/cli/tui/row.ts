import type { Variant } from '../../plan/plan.ts';
import { readSeeds } from '../argument-values.ts';
import { flag, isSet, RERUN_FLAG, type Row, SCENARIOS_OPTION, text, value } from '../row.ts';
import type { TuiOptions } from './tui.ts';

export const TUI: Row<{ readonly name: 'tui'; readonly options: TuiOptions }> = {
  name: 'tui',
  usage: 'tui [what]',
  summary: 'step through a run on the terminal, forwards and backwards',
  positionals: [['what', 'a bundle (default: the newest), a plan file, or a scenario as firedrill list shows it']],
  scenarios: { namedBy: 'what', only: true },
  options: [
    SCENARIOS_OPTION,
    value('variant', 'the variant of the scenario (default: the literal one if there is one)', ['safe', 'literal']),
    value('seed', 'the seed of the scenario or of swarm (default: 1, or the pinned one)'),
    flag('compare', 'also show the most similar run that passes'),
    value('with', 'also show this bundle or plan'),
    RERUN_FLAG,
  ],
  examples: [
    ['$0 tui reports/runs/scn3-clock-literal-1-0123abcd.json', 'open a failure'],
    ['$0 tui scn1-a-systemd --variant safe --seed 7', 'step through a scenario from its beginning'],
    ['$0 tui reports/runs/b.json --compare', 'compare the failing run with the most similar one that passes'],
  ],
  notes: [
    'The terminal must have at least 60 columns and 17 rows. Press ? for the keys. docs/reference/views.md explains the',
    'screen.',
  ].join(' '),
  read: (values) => ({
    name: 'tui',
    options: {
      what: text(values, 'what') ?? '',
      variant: (text(values, 'variant') as Variant | undefined) ?? null,
      seed: readSeeds(text(values, 'seed'), undefined),
      compare: isSet(values, 'compare'),
      other: text(values, 'with') ?? null,
      ...(isSet(values, 'rerun') && { rerun: true }),
    },
  }),
};
