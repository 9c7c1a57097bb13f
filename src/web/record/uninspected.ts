/** Moves the bodies and uploads that cannot be searched for secrets into the file that git ignores. */
import type { Block } from './blocks.ts';
import { isUnderstood, mapParts, VARIABLE } from './formats.ts';
import type { Hidden } from './secrets.ts';

/** Also returns the routes that have such a body. */
export function withoutUninspected(hidden: Hidden): { hidden: Hidden; routes: string[] } {
  const names = new Map<string, string>();
  const routes = new Set<string>();
  const changed = (block: Block): Block => ({
    ...block,
    body: bodyOf(block, (bytes) => {
      const value = bytes.toString('base64');
      if (!names.has(value)) names.set(value, `UNINSPECTED_BODY_${names.size + 1}`);
      routes.add(block.title);
      return `<base64 {{$dotenv ${names.get(value)}}}`;
    }),
  });
  const journeys = hidden.material.journeys.map((each) => ({ ...each, blocks: each.blocks.map(changed) }));
  const kept = new Map(hidden.kept);
  for (const [value, name] of names) kept.set(name, value);
  return { hidden: { material: { ...hidden.material, journeys }, kept }, routes: [...routes] };
}

/** `keep` returns the line that stands for some bytes. */
function bodyOf({ body, headers }: Block, keep: (bytes: Buffer) => string): string {
  if (typeof body !== 'string') return keep(body);
  const type = new Map(headers).get('content-type') ?? '';
  const moved = (text: string): string => {
    const line = keep(Buffer.from(/^multipart/i.test(type) ? text.replaceAll('\n', '\r\n') : text));
    return VARIABLE.test(text) ? line.replace('<', '<@') : line;
  };
  const part = (content: string, head: string): string =>
    isUnderstood(content, '') || (/\bname=/i.test(head) && !/\bfilename|transfer-encoding/i.test(head))
      ? content
      : moved(content);
  return mapParts(body, type, part) ?? (isUnderstood(body, type) ? body : moved(body));
}
