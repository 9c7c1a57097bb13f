/** What only the schema of a Prisma project says. */
import { posix } from 'node:path';
import { readText } from '../../plan/input/text.ts';
import type { Package } from '../../system/project/package.ts';
import type { Generated } from './companions.ts';
import { prismaStatements } from './prisma-tables.ts';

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

/** For a project that makes its tables with `prisma db push`. That needs a native program, so it cannot be part of a run. */
export function tablesFromPrisma(own: Package): { sql: string; generated: Generated }[] {
  const main = schemaOf(own);
  if (main === undefined) return [];
  // A schema may be spread over the files of a folder, unless it stands in that of the package.
  const folder = posix.dirname(main.file);
  const files = own.find('**/*.prisma').filter((each) => each.startsWith(`${folder}/`) && folder !== own.folder);
  const others = files.map((each) => readText(each, 'schema')).filter((text) => !/^\s*datasource\s/m.test(text));
  const statements = prismaStatements([main.text, ...others].join('\n'));
  const [file, title] = ['firedrill.prisma.sql', `the models in ${main.file}`];
  const heading = `-- firedrill init has made these tables from ${title.replace(/\s/g, ' ')}, without plain indexes and views.`;
  const text = `${heading}\n-- After a change of the models, delete this file and run init again.\n\n${statements.join(';\n\n')};\n`;
  return statements.length === 0 ? [] : [{ sql: own.path(file), generated: { title, file, text } }];
}

/** For a project whose models could not be turned into tables. */
export function prismaSchemaAdvice(own: Package): string | undefined {
  const file = schemaOf(own)?.file;
  if (file === undefined) return undefined;
  const manifest = own.installed('prisma');
  const version = manifest === undefined ? '' : JSON.parse(readText(`${manifest}/package.json`, 'package')).version;
  const option = Number.parseInt(version, 10) >= 7 ? '--to-schema' : '--to-schema-datamodel';
  const command = `npx prisma migrate diff --from-empty ${option} ${file} --script > ${posix.dirname(file)}/schema.sql`;
  return `Prisma has no migrations here, so the database is empty. Run ${command}, and then init again.`;
}
