import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { Image } from '../../programs/node/realm/image.ts';
import type { GivenFile } from './files.ts';

/** In /node_modules they would hide the packages above the project. */
const FOLDER = '/firedrill/node_modules';

/**
 * The program with the image of the user's file, but it starts in `main`, a file of firedrill's that imports its first
 * argument. `imported` are the files beside `main` that it loads. Traces show neither the lines of these files nor their
 * loading. They are TypeScript until firedrill is built.
 */
export function hosted<Compiled extends { readonly image: Image; readonly given: readonly GivenFile[] }>(
  program: Compiled,
  main: URL,
  args: readonly string[] = [],
  imported: readonly URL[] = [],
): Compiled {
  const { image } = program;
  const placeOf = (url: URL): string => `${FOLDER}/${basename(url.pathname)}`;
  const path = placeOf(main);
  const files = new Map([main, ...imported].map((url) => [placeOf(url), readFileSync(url, 'utf8')]));
  const text: Image['project']['text'] = (file) => files.get(file) ?? image.project.text(file);
  const locate: Image['locate'] = (script, ...place) => (files.has(script) ? null : image.locate(script, ...place));
  const project = Object.create(image.project, { text: { value: text } });
  return {
    ...program,
    image: Object.create(image, { path: { value: path }, project: { value: project }, locate: { value: locate } }),
    args: [image.path, ...args],
    given: [
      ...program.given,
      [dirname(FOLDER), 'folder'],
      [FOLDER, 'folder'],
      ...[...files].map(([at, source]) => [at, Buffer.from(source)]),
    ],
  };
}
