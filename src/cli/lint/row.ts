import { FILE_KINDS } from '../../input/file-kind.ts';
import { isSet, JSON_FLAG, list, type Row, SCENARIOS_OPTION, text, value } from '../row.ts';
import type { LintOptions } from './lint.ts';

export const LINT: Row<{ readonly name: 'lint'; readonly options: LintOptions }> = {
  name: 'lint',
  usage: 'lint <files..>',
  summary: 'tell all mistakes of files, without running anything',
  positionals: [['files', 'scenarios, alert rules, policies, configurations, plans, bundles or histories']],
  options: [value('kind', 'what the files are; without it their keys say', FILE_KINDS), SCENARIOS_OPTION, JSON_FLAG],
  examples: [['$0 lint drills/*.yaml gate.yaml', 'file:line:column, what is wrong, what to do']],
  notes: 'Exit code 0 or 64. An alert rule that is right and cannot be evaluated here is a warning.',
  read: (values) => ({
    name: 'lint',
    options: {
      files: list(values, 'files'),
      kind: FILE_KINDS.find((kind) => kind === text(values, 'kind')),
      json: isSet(values, 'json'),
    },
  }),
};
