import { isSet, JSON_FLAG, type Row, SCENARIOS_OPTION, text } from '../row.ts';
import type { ExplainOptions } from './explain.ts';

export const EXPLAIN: Row<{ readonly name: 'explain'; readonly options: ExplainOptions }> = {
  name: 'explain',
  usage: 'explain <scenario>',
  summary: 'describe a scenario for somebody on call, or explain a property',
  positionals: [['scenario', 'an id as firedrill list shows it, the path of a scenario file, or a property (INV-...)']],
  scenarios: { namedBy: 'scenario', only: true },
  options: [SCENARIOS_OPTION, JSON_FLAG],
  examples: [
    ['$0 explain scn1-a-systemd', 'what breaks, what you will see, what to type, what can go wrong'],
    ['$0 explain INV-DURABLE-ACK', 'what the property means, and which bugs it catches'],
  ],
  notes: 'Nothing is run. A pattern after # is a regular expression that the output of the step must match.',
  read: (values) => ({
    name: 'explain',
    options: { scenario: text(values, 'scenario')!, json: isSet(values, 'json') },
  }),
};
