import { FILE_KINDS } from '../../plan/input/file-kind.ts';
import { isSet, JSON_FLAG, list, type Row, SCENARIOS_OPTION, text, value } from '../row.ts';
import type { LintOptions } from './lint.ts';

export const LINT: Row<{ readonly name: 'lint'; readonly options: LintOptions }> = {
  name: 'lint',
  usage: 'lint <files..>',
  summary: 'report every error in these files, without running them',
  positionals: [
    ['files', 'scenarios, alert rules, policies, accepted failures, configurations, plans, bundles or histories'],
  ],
  options: [
    value('kind', 'the kind of the files (default: recognised by their keys)', FILE_KINDS),
    SCENARIOS_OPTION,
    JSON_FLAG,
  ],
  examples: [['$0 lint drills/*.yaml gate.yaml', 'print each error with its place and a remedy']],
  notes:
    'The exit code is 0 or 64. A valid alert rule that firedrill cannot evaluate causes a warning, and so does an accepted failure that names only a symptom.',
  read: (values) => ({
    name: 'lint',
    options: {
      files: list(values, 'files'),
      kind: FILE_KINDS.find((kind) => kind === text(values, 'kind')),
      json: isSet(values, 'json'),
    },
  }),
};
