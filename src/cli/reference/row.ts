import { UserError } from '../../plan/user-error.ts';
import { isSet, JSON_FLAG, type Row, text, value } from '../row.ts';
import type { ReferenceOptions } from './reference.ts';

const TOPICS: readonly ReferenceOptions['topic'][] = ['commands', 'metrics', 'marks', 'faults'];

export const REFERENCE: Row<{ readonly name: 'reference'; readonly options: ReferenceOptions }> = {
  name: 'reference',
  usage: 'reference <topic>',
  summary: 'list the commands, metrics, marks or faults that a scenario can use',
  positionals: [['topic', TOPICS.join(', ')]],
  scenarios: { namedBy: 'scenario', only: true },
  options: [value('system', "whose they are (default: the config's)"), JSON_FLAG],
  examples: [['$0 reference faults --system aitbc', 'what can be injected, with the parameters']],
  notes: 'The metrics are those that the healthy system exports; an incident may add others.',
  read: (values) => {
    const topic = TOPICS.find((each) => each === text(values, 'topic'));
    if (topic === undefined)
      throw new UserError(`there is no topic ${text(values, 'topic')}`, `use one of ${TOPICS.join(', ')}`);
    return {
      name: 'reference',
      options: { topic, system: text(values, 'system') ?? null, json: isSet(values, 'json') },
    };
  },
};
