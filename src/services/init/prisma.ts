/** What only the schema of a Prisma project says. */
import { posix } from 'node:path';
import { readText } from '../../plan/input/text.ts';
import type { Package } from './project.ts';

/** The file that has the datasource, if that is PostgreSQL. */
function schemaOf(own: Package): { readonly file: string; readonly text: string } | undefined {
  const all = own.find('**/*.prisma').map((file) => ({ file, text: readText(file, 'schema') }));
  return all.find(({ text }) => /provider\s*=\s*"postgres/.test(text));
}

/** The variable of the datasource, which no source file needs to mention, with `url` as its value. */
export function prismaVariables(own: Package, url: string): Record<string, string> {
  const name = /^\s*url\s*=\s*env\(\s*"([^"]+)"/m.exec(schemaOf(own)?.text ?? '')?.[1];
  return name === undefined ? {} : { [name]: url };
}

/** For a project without migrations. `prisma db push` needs a native program, so it cannot make the tables in a run. */
export function prismaSchemaAdvice(own: Package): string | undefined {
  const file = schemaOf(own)?.file;
  if (file === undefined) return undefined;
  const manifest = own.installed('prisma');
  const version = manifest === undefined ? '' : JSON.parse(readText(`${manifest}/package.json`, 'package')).version;
  const option = Number.parseInt(version, 10) >= 7 ? '--to-schema' : '--to-schema-datamodel';
  const command = `npx prisma migrate diff --from-empty ${option} ${file} --script > ${posix.dirname(file)}/schema.sql`;
  return `Prisma has no migrations here, so the database is empty. Run ${command}, and then init again.`;
}
