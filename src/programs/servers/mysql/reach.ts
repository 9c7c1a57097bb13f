import type { Schema } from './catalog.ts';
import { isDynamic, mayWrite } from './sql-text.ts';

/**
 * Which tables a statement may change. It looks for the names of the catalog anywhere in the text, and follows views,
 * routines, triggers and cascading keys. That errs towards too many. Names are in lower case, and without their database.
 */
export class Reach {
  private readonly names: RegExp;
  private readonly leadsTo = new Map<string, Set<string>>();
  private readonly cascadesTo = new Map<string, string[]>();
  private readonly routines = new Set<string>();

  constructor(databases: Iterable<{ readonly schema: Schema }>) {
    const entities = [...databases].flatMap(({ schema }) => [...schema.entities.values()]);
    for (const { name } of entities) this.leadsTo.set(name.toLowerCase(), new Set());
    const patterns = [...this.leadsTo.keys()]
      .sort((one, other) => other.length - one.length)
      .map((name) => name.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&').replace(/[`"]/g, '$&+'));
    this.names = new RegExp(`(?<![\\w$])(?:${patterns.join('|') || '(?!)'})(?![\\w$])`, 'gi');
    for (const { kind, name, sql, triggers, references } of entities) {
      const own = name.toLowerCase();
      const code = kind === 'TABLE' ? triggers.map((each) => each.sql).join('\n') : sql;
      for (const each of isDynamic(code) ? this.all : this.namedIn(code)) this.leadsTo.get(own)!.add(each);
      for (const parent of references.filter(({ cascades }) => cascades).map(({ table }) => table.toLowerCase()))
        this.cascadesTo.set(parent, [...(this.cascadesTo.get(parent) ?? []), own]);
      if (kind === 'FUNCTION' || kind === 'PROCEDURE') this.routines.add(own);
    }
    // Reading a view calls its functions.
    for (const { kind, name } of entities)
      if (kind === 'VIEW' && [...this.from([name.toLowerCase()])].some((each) => this.routines.has(each)))
        this.routines.add(name.toLowerCase());
  }

  get all(): string[] {
    return [...this.leadsTo.keys()];
  }

  namedIn(text: string): string[] {
    return (text.match(this.names) ?? []).map((name) => name.toLowerCase().replace(/([`"])\1/g, '$1'));
  }

  from(names: Iterable<string>, cascades = true): Set<string> {
    const found = new Set(names);
    for (const name of found) {
      const next = [...(this.leadsTo.get(name) ?? [])];
      // An insertion deletes nothing by itself, but its triggers may.
      if (cascades || next.length > 0) next.push(...(this.cascadesTo.get(name) ?? []));
      cascades ||= next.length > 0;
      for (const each of next) found.add(each);
    }
    return found;
  }

  writtenBy(sql: string, shape: string): Set<string> {
    if (isDynamic(shape)) return new Set(this.all);
    if (mayWrite(shape)) return this.from(this.namedIn(sql), !/^INSERT\b(?!.*(\bUPDATE\b|;.))/i.test(shape));
    return this.from(this.routines.size === 0 ? [] : this.namedIn(sql).filter((name) => this.routines.has(name)));
  }
}
