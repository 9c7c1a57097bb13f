import { readFileSync } from 'node:fs';
import { extname } from 'node:path';
import type { Image } from '../../node/realm/image.ts';

/**
 * The program with the image of the user's file, but it starts in `main`, a file of firedrill's that imports its first
 * argument. Traces show neither the lines of that file nor its loading. It is TypeScript until firedrill is built.
 */
export function hosted<Compiled extends { readonly image: Image }>(
  program: Compiled,
  name: string,
  main: URL,
  args: readonly string[] = [],
): Compiled {
  const { image } = program;
  const path = `/node_modules/firedrill-${name}.m${extname(main.href).slice(1)}`;
  const source = readFileSync(main);
  const mainText = source.toString();
  const text: Image['project']['text'] = (file) => (file === path ? mainText : image.project.text(file));
  const locate: Image['locate'] = (script, ...place) => (script === path ? null : image.locate(script, ...place));
  const project = Object.create(image.project, { text: { value: text } });
  return {
    ...program,
    image: Object.create(image, { path: { value: path }, project: { value: project }, locate: { value: locate } }),
    args: [image.path, ...args],
    given: [
      ['/node_modules', 'folder'],
      [path, source],
    ],
  };
}
