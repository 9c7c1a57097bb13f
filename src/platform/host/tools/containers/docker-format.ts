import { tabbed } from '../../columns.ts';
import { type CommandResult, ok } from '../../command.ts';
import { type Document, valueAt } from '../../documents.ts';
import { type Call, gap, lines } from '../../tool.ts';

/** A Go template, as far as it names fields: `{{.State.Status}}`, `{{json .State}}`. */
export function fill({ args }: Call, template: string, document: Document): string {
  return template.replace(/\{\{ *(.*?) *\}\}/g, (all, action: string) => {
    const [, json, path = ''] = /^(json )?\.([\w.]*)$/.exec(action) ?? gap(args, all);
    const value = valueAt(document, ...path.split('.').filter((name) => name !== '')) ?? gap(args, all);
    if (json !== undefined) return JSON.stringify(value);
    return typeof value === 'object' ? gap(args, all) : String(value);
  });
}

/** Rows by `--format`, or as a table of the `usual` fields. */
export function listing(call: Call, titles: Document, usual: string, rows: readonly Document[]): CommandResult {
  const { args } = call;
  const format = args.has('-q')
    ? '{{.ID}}'
    : (args.text('--format')?.replaceAll('\\t', '\t') ?? `table {{.${usual.replaceAll(' ', '}}\t{{.')}}}`);
  if (!format.startsWith('table '))
    return ok(lines(rows.map((row) => fill(call, format === 'json' ? '{{json .}}' : format, row))));
  return ok(
    tabbed(
      [titles, ...rows].map((row) => fill(call, format.slice('table '.length), row).split('\t')),
      10,
    ),
  );
}
