import { parseDocument, valueAt } from '../../../documents.ts';
import { gap } from '../../../tool.ts';

// kubectl's JSONPath is a template language of its own (`range`, texts, `\.`), which no JSONPath library reads.
const KUBECTL = { name: 'kubectl' } as const;
const STEP = /^(?:\.((?:[\w/-]|\\\.)+)|\[(-?\d*|\*)\]|\[\?\(@([\w.[\]]+) ?([=!]=|[<>]=?) ?["']?([^"')]*)["']?\)\])/;

function holds(value: string, relation = '', wanted = ''): boolean {
  if (value === wanted) return relation !== '!=' && relation.endsWith('=');
  return (
    relation === '!=' ||
    relation.startsWith(Number(value) < Number(wanted) ? '<' : Number(value) > Number(wanted) ? '>' : '?')
  );
}

/** The values that a path leads to: names, `[N]`, `[*]` and `[?(@.name=="text")]`. */
export function select(value: unknown, path: string): unknown[] {
  const rest = path.replace(/^[$@]/, '');
  if (value === undefined) return [];
  if (rest === '' || rest === '.') return [value];
  const [step, name, index, inner = '', relation, wanted] = STEP.exec(rest) ?? gap(KUBECTL, `the JSONPath ${path}`);
  let found: unknown[] = Array.isArray(value) ? value : [];
  if (name !== undefined) found = [valueAt(value, name.replaceAll('\\.', '.'))];
  else if (index === undefined) found = found.filter((each) => holds(String(select(each, inner)[0]), relation, wanted));
  else if (index !== '*') found = [found.at(Number(index))];
  return found.flatMap((each) => select(each, rest.slice(step.length)));
}

export const valueText = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

/** Takes the parts of a `range` out of `parts`, with its `end`. */
function takeRange(parts: string[]): string[] {
  let depth = 1;
  const end = parts.findIndex((part) => {
    depth += /^\{ *range /.test(part) ? 1 : /^\{ *end *\}$/.test(part) ? -1 : 0;
    return depth === 0;
  });
  return end < 0 ? parts.splice(0) : parts.splice(0, end + 1).slice(0, -1);
}

/** `-o jsonpath=TEMPLATE`. */
export function fill(template: string, value: unknown): string {
  const parts = template.split(/(\{(?:"[^"]*"|[^}"])*\})/);
  let text = '';
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const action = /^\{ *(.*?) *\}$/.exec(part)?.[1];
    if (action === undefined) text += part.includes('{') ? gap(KUBECTL, `the JSONPath ${part}`) : part;
    else if (/^["']/.test(action))
      text += parseDocument(`"${action.slice(1, -1)}"`) ?? gap(KUBECTL, `the text ${action}`);
    else if (action.startsWith('range ')) {
      const body = takeRange(parts).join('');
      text += select(value, action.slice('range '.length))
        .map((each) => fill(body, each))
        .join('');
    } else text += select(value, action).map(valueText).join(' ');
  }
  return text;
}
